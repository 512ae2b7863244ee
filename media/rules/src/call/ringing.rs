//! A call that is looking for somebody: groups of numbers rung one after the
//! other, all devices of a group at once. Refuses to let two devices answer, and
//! to leave any ringing that was not chosen.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::CallState;
use super::context::CallContext;
use super::convert::{audible_to, instead_of};
use super::established::Talking;
use super::failure::{LegFailure, better};
use super::order::{CallInput, CallOutput, CallSide, Group, GroupKind, Side};
use super::party::Party;
use super::record::{CallEndReason, CallRecord};
use crate::callout::{BUSY_LINE_DELAY_MAX_MS, GATEWAY_TIMEOUT_MS, GIVE_UP_RING_MIN_MS};
use crate::leg::{Dial, DialId, LegEvent, LegId, NotPlaced};
use crate::sip::reason::Reason;
use crate::sip::sdp::{Audio, Session, read, read_answer};

/// Most devices rung at once, and most numbers of a group.
pub const LEGS_MAX: usize = 32;
/// A group rings at least this long, so that none is passed over in a blink.
const RING_MIN_MS: u64 = 1_000;

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Ringing {
    /// What every callee is offered, in our words and as it was said.
    offer: String,
    pub(super) offered: Audio,
    /// The caller came without an offer.
    offers_late: bool,
    /// A callee as it stands before it said anything.
    pub(super) blank: Party,
    pub(super) next_group: usize,
    group_ends_ms: u64,
    /// When the first group was rung, the last time.
    round_began_ms: u64,
    /// An emergency call is about to begin again.
    pause_ends_ms: Option<u64>,
    #[serde(rename = "last_place")]
    last_dial: u32,
    pub(super) placing: BTreeMap<DialId, Dial>,
    pub(super) forks: BTreeMap<LegId, Fork>,
    /// The one whose early media the caller hears.
    early: Option<(LegId, Party)>,
    /// It was told last that it rings, not of sound.
    #[serde(rename = "caller_knows")]
    is_ringing_notified: bool,
    best: Option<LegFailure>,
    /// Until its group's time is over.
    #[serde(default)]
    is_parked: bool,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Fork {
    pub(super) number: String,
    /// It said 180; at a 183 there may be nobody.
    rang: bool,
    /// Through a line: whom it calls.
    outside: Option<String>,
    /// A line that has said nothing by then is dead.
    dead_ms: Option<u64>,
    /// When it was called.
    #[serde(default)]
    since_ms: u64,
}

/// The INVITE is here.
pub(super) fn begin(shared: &mut CallContext, offer: &str, mut callee: Party) -> CallState {
    if shared.route.groups.is_empty() && !shared.route.emergency {
        return give_up(shared, LegFailure::NotPlaced(NotPlaced::UnknownNumber));
    }
    let session = read(offer);
    // Somebody in need is rung for whatever the telephone offers, and offered what we have.
    let offers_late = offer.trim().is_empty() || (shared.route.emergency && session.is_err());
    let offered = match session {
        _ if offers_late => callee.writer.own_audio(),
        Ok(session) => {
            shared.caller.writer.follow_offer(&session);
            shared.caller.offers(session.audio.clone());
            session.audio
        }
        Err(error) => {
            shared.push(CallOutput::RefuseMedia { leg: CallSide::Caller, error });
            shared.unanswered(CallEndReason::Refused { code: error.code() });
            return super::end(shared);
        }
    };
    let emergency = shared.route.emergency;
    if emergency {
        shared.push(CallOutput::Ring { code: 180, sdp: None });
    }
    let ringing = Ringing {
        offer: callee.writer.write(&offered),
        offered,
        offers_late,
        blank: callee,
        next_group: 0,
        group_ends_ms: shared.now_ms,
        round_began_ms: shared.now_ms,
        pause_ends_ms: None,
        last_dial: 0,
        placing: BTreeMap::new(),
        forks: BTreeMap::new(),
        early: None,
        is_ringing_notified: emergency,
        best: None,
        is_parked: false,
    };
    ringing.go_on(shared)
}

fn give_up(shared: &mut CallContext, failure: LegFailure) -> CallState {
    // Whoever calls for help is never told that help is busy.
    let failure = if shared.route.emergency { LegFailure::Silent } else { failure };
    shared.refuse(failure.code());
    shared.unanswered(failure.why());
    super::end(shared)
}

impl Ringing {
    pub(super) fn step(mut self, shared: &mut CallContext, input: CallInput) -> CallState {
        match input {
            CallInput::Placed { dial, legs } => return self.placed(shared, dial, legs),
            CallInput::NotPlaced { dial, why } => return self.not_placed(shared, dial, why),
            CallInput::Leg { leg: CallSide::Caller, event } => {
                return self.caller(shared, &event);
            }
            CallInput::Leg { leg: CallSide::Callee(leg), event } => {
                return self.callee(shared, leg, event);
            }
            CallInput::Redirected { from, groups } => {
                return self.redirected(shared, &from, groups);
            }
            CallInput::PickedUp { leg, number, sdp } => {
                return self.picked_up(shared, leg, number, &sdp);
            }
            CallInput::HangUp => return self.stop(shared, Some(480), CallEndReason::Operator),
            CallInput::MediaLost => return self.stop(shared, Some(503), CallEndReason::MediaLost),
            CallInput::Stop => return self.stop(shared, Some(503), CallEndReason::NodeStopped),
            CallInput::Begin | CallInput::Resumed | CallInput::Tick => {}
        }
        self.drop_dead_lines(shared);
        let over = !self.is_idle() && shared.now_ms >= self.group_ends_ms;
        if over {
            self.pass_over(shared);
        }
        let next = shared.route.groups.get(self.next_group).cloned();
        if let (true, true, Some(next)) = (over, shared.route.emergency, next) {
            // Who is rung already may be on the way to the telephone.
            self.next_group += 1;
            self.make_room(shared, next.numbers.len());
            self.ring(shared, next);
        } else if over {
            self.best = Some(better(self.best, LegFailure::Silent));
            self.is_parked = false;
            self.placing.clear();
            self.dismiss(shared);
            if shared.route.emergency {
                self.notify_ringing(shared);
            }
        }
        self.go_on(shared)
    }

    fn gives_up_ms(&self, shared: &CallContext) -> u64 {
        shared.began_ms.saturating_add(shared.limits.ring_ms)
    }

    pub(super) fn next_ms(&self, shared: &CallContext) -> u64 {
        let group = self.pause_ends_ms.unwrap_or(self.group_ends_ms);
        let lines = self.forks.values().filter_map(|fork| fork.dead_ms);
        lines.fold(group.min(self.gives_up_ms(shared)), u64::min)
    }

    fn is_idle(&self) -> bool {
        self.placing.is_empty() && self.forks.is_empty() && !self.is_parked
    }

    /// Rings the next group, if nobody is left of this one and there is time.
    pub(super) fn go_on(mut self, shared: &mut CallContext) -> CallState {
        if shared.now_ms >= self.gives_up_ms(shared) {
            self.dismiss(shared);
            let failure = better(self.best, LegFailure::Silent);
            return give_up(shared, failure);
        }
        if self.pause_ends_ms.is_some_and(|until| shared.now_ms < until) {
            return CallState::Ringing(Box::new(self));
        }
        if self.pause_ends_ms.take().is_some() {
            self.next_group = 0;
            self.round_began_ms = shared.now_ms;
        }
        while self.is_idle() {
            let Some(group) = shared.route.groups.get(self.next_group).cloned() else {
                return self.all_through(shared);
            };
            self.next_group += 1;
            self.ring(shared, group);
        }
        CallState::Ringing(Box::new(self))
    }

    fn all_through(mut self, shared: &mut CallContext) -> CallState {
        if !shared.route.emergency {
            let nobody = LegFailure::NotPlaced(NotPlaced::UnknownNumber);
            return give_up(shared, self.best.unwrap_or(nobody));
        }
        let again_ms = self.round_began_ms.saturating_add(shared.limits.retry_delay_ms.max(1));
        self.pause_ends_ms = Some(again_ms.max(shared.after(1)));
        CallState::Ringing(Box::new(self))
    }

    pub(super) fn ring(&mut self, shared: &mut CallContext, group: Group) {
        let left_ms = self.gives_up_ms(shared).saturating_sub(shared.now_ms);
        let ring_ms = group.ring_ms.max(RING_MIN_MS).min(left_ms);
        self.group_ends_ms = shared.after(ring_ms);
        if group.kind == GroupKind::Parked {
            self.is_parked = true;
            return;
        }
        let mut rung: Vec<Dial> = Vec::new();
        for dial in group.numbers.into_iter().take(LEGS_MAX) {
            if rung.contains(&dial) {
                continue;
            }
            self.last_dial = self.last_dial.wrapping_add(1);
            let id = DialId(self.last_dial);
            self.placing.insert(id, dial.clone());
            shared.placing.insert(id);
            let (offer, fallback_offer) = (self.offer.clone(), self.offer_instead());
            let ring_ms = if shared.route.emergency { left_ms } else { ring_ms };
            shared.push(CallOutput::Dial {
                id,
                dial: dial.clone(),
                offer,
                fallback_offer,
                ring_ms,
                kind: group.kind,
            });
            rung.push(dial);
        }
    }

    /// What a telephone is offered that refuses all the caller has.
    pub(super) fn instead(&self) -> Option<Audio> {
        // Without an offer there was nothing to refuse.
        let own = (!self.offers_late).then(|| self.blank.writer.own_audio())?;
        instead_of(&self.offered, &own)
    }

    fn offer_instead(&self) -> Option<String> {
        Some(self.blank.writer.clone().write(&self.instead()?))
    }

    /// What a callee answered, to whichever offer, and the callee from then on.
    fn read(&self, mut callee: Party, sdp: &str) -> Option<(Session, Party)> {
        if let Ok(session) = read_answer(sdp, &self.offered) {
            callee.answers(session.audio.clone(), self.offered.clone());
            return Some((session, callee));
        }
        let instead = self.instead()?;
        let session = read_answer(sdp, &instead).ok()?;
        callee.writer.write(&instead);
        // It knows of no other codecs of ours.
        let formats = session.audio.formats.clone();
        callee.answers(session.audio.clone(), Audio { formats, ..instead });
        Some((session, callee))
    }

    fn drop_dead_lines(&mut self, shared: &mut CallContext) {
        let (now_ms, best) = (shared.now_ms, &mut self.best);
        self.forks.retain(|leg, fork| {
            let dead = fork.dead_ms.is_some_and(|dead_ms| now_ms >= dead_ms);
            if dead {
                *best = Some(better(*best, LegFailure::NotPlaced(NotPlaced::Unreachable)));
                shared.hang_up(CallSide::Callee(*leg), None);
            }
            !dead
        });
    }

    /// Whose telephone rings, or rang in vain, is not called through the next line as well.
    fn pass_over(&mut self, shared: &CallContext) {
        let rang = |dial: &Dial| {
            let mut forks = self.forks.values().filter(|fork| fork.rang);
            dial.dial.is_some() && forks.any(|fork| fork.outside == dial.dial)
        };
        let next = shared.route.groups.iter().skip(self.next_group);
        let again = next.take_while(|group| group.numbers.iter().all(rang)).count();
        self.next_group += again;
    }

    /// A number that does not exist does not exist behind the next line either, and that says more
    /// than why an earlier line has failed.
    fn pass_over_wrong_number(&mut self, shared: &CallContext, number: &str) {
        let dials_it = |group: &&Group| {
            let mut dials = group.numbers.iter().map(|dial| dial.dial.as_deref());
            !group.numbers.is_empty() && dials.all(|dial| dial == Some(number))
        };
        let groups = &shared.route.groups;
        self.next_group += groups.iter().skip(self.next_group).take_while(dials_it).count();
        self.best.take_if(|_| groups.iter().all(|group| dials_it(&group)));
    }

    /// A large site has more telephones than may ring at once: those that rang longest
    /// stop. The first group rings on; it has the duty.
    fn make_room(&mut self, shared: &mut CallContext, more: usize) {
        let first = shared.route.groups.first().map(|group| group.numbers.clone());
        let first = first.unwrap_or_default();
        let has_duty = |fork: &Fork| first.iter().any(|dial| dial.number == fork.number);
        while self.forks.len() + more > LEGS_MAX {
            let other = self.forks.iter().find(|(_, fork)| !has_duty(fork)).map(|(leg, _)| *leg);
            let Some(leg) = other else { return };
            self.forks.remove(&leg);
            if self.early.as_ref().is_some_and(|(early_media, _)| *early_media == leg) {
                self.drop_early_media(shared);
                self.notify_ringing(shared);
            }
            shared.hang_up(CallSide::Callee(leg), None);
        }
    }

    fn placed(mut self, shared: &mut CallContext, dial: DialId, legs: Vec<LegId>) -> CallState {
        if legs.is_empty() {
            return self.not_placed(shared, dial, NotPlaced::NotRegistered);
        }
        let Some(Dial { number, dial: outside, .. }) = self.placing.remove(&dial) else {
            // Its group's time was up before it was on its way.
            super::stray(shared, dial, legs, None);
            return CallState::Ringing(Box::new(self));
        };
        shared.placing.remove(&dial);
        let others = shared.route.groups.len() > self.next_group;
        let dead_ms = (others && outside.is_some()).then(|| shared.after(GATEWAY_TIMEOUT_MS));
        let since_ms = shared.now_ms;
        for leg in legs {
            if self.forks.len() < LEGS_MAX {
                let (number, outside) = (number.clone(), outside.clone());
                let fork = Fork { number, rang: false, outside, dead_ms, since_ms };
                self.forks.entry(leg).or_insert(fork);
            } else if !self.forks.contains_key(&leg) {
                shared.hang_up(CallSide::Callee(leg), None);
            }
        }
        self.failed(shared, None)
    }

    fn not_placed(mut self, shared: &mut CallContext, dial: DialId, why: NotPlaced) -> CallState {
        shared.placing.remove(&dial);
        let waited = self.placing.remove(&dial).is_some();
        self.failed(shared, waited.then_some(LegFailure::NotPlaced(why)))
    }

    fn failed(mut self, shared: &mut CallContext, failure: Option<LegFailure>) -> CallState {
        if let Some(failure) = failure {
            self.best = Some(better(self.best, failure));
        }
        self.go_on(shared)
    }

    fn caller(self, shared: &mut CallContext, event: &LegEvent) -> CallState {
        match event {
            LegEvent::Ended
            | LegEvent::Lost
            | LegEvent::Forgotten
            | LegEvent::Refused { .. }
            | LegEvent::NoAnswer => self.stop(shared, None, CallEndReason::Cancelled),
            LegEvent::CompletedElsewhere => self.completed_elsewhere(shared),
            // Nothing of this can come before the answer.
            LegEvent::Trying
            | LegEvent::Ringing { .. }
            | LegEvent::Answered { .. }
            | LegEvent::Acked { .. }
            | LegEvent::Reinvite { .. }
            | LegEvent::ReinviteAccepted { .. }
            | LegEvent::ReinviteRejected { .. }
            | LegEvent::Info { .. } => CallState::Ringing(Box::new(self)),
        }
    }

    fn callee(mut self, shared: &mut CallContext, leg: LegId, event: LegEvent) -> CallState {
        let Some(fork) = self.forks.get_mut(&leg) else {
            // It was told to hang up, and that ends a 200 that crossed it, too.
            return CallState::Ringing(Box::new(self));
        };
        fork.dead_ms = None;
        let rang_ms = shared.now_ms.saturating_sub(fork.since_ms);
        let in_vain = rang_ms >= GIVE_UP_RING_MIN_MS;
        match event {
            LegEvent::Ringing { code, sdp } => {
                self.rings(shared, leg, code, &sdp);
                CallState::Ringing(Box::new(self))
            }
            LegEvent::Answered { sdp } => self.answered(shared, leg, &sdp),
            LegEvent::Refused { code } => {
                // Mobile networks ring by early media, and say "busy" for who declines.
                let has_sounded = self.early.as_ref().is_some_and(|(early, _)| *early == leg);
                // Most people decline within seconds. A 486 at once is a gateway without a channel.
                let is_personal =
                    matches!(code, 600 | 603) || (code == 486 && rang_ms >= BUSY_LINE_DELAY_MAX_MS);
                let is_declined = is_personal
                    && fork.outside.is_some()
                    && (fork.rang || has_sounded)
                    && (in_vain || !shared.route.emergency);
                fork.rang |= is_declined;
                // A call for help tries every line, whatever one says.
                let is_wrong = matches!(code, 404 | 484 | 604) && !shared.route.emergency;
                if let Some(number) = fork.outside.clone().filter(|_| is_wrong) {
                    self.pass_over_wrong_number(shared, &number);
                }
                // What networks say for a person who does not come; sooner, the line failed.
                if is_declined || (in_vain && matches!(code, 408 | 480 | 486 | 600 | 603)) {
                    self.pass_over(shared);
                }
                self.lost(shared, leg, LegFailure::Refused { code })
            }
            LegEvent::NoAnswer => self.lost(shared, leg, LegFailure::Silent),
            LegEvent::Ended
            | LegEvent::Lost
            | LegEvent::Forgotten
            | LegEvent::CompletedElsewhere => {
                self.lost(shared, leg, LegFailure::Refused { code: 480 })
            }
            LegEvent::Trying
            | LegEvent::Acked { .. }
            | LegEvent::Reinvite { .. }
            | LegEvent::ReinviteAccepted { .. }
            | LegEvent::ReinviteRejected { .. }
            | LegEvent::Info { .. } => CallState::Ringing(Box::new(self)),
        }
    }

    /// One device is out; the others ring on, even after its 603.
    fn lost(mut self, shared: &mut CallContext, leg: LegId, failure: LegFailure) -> CallState {
        self.remove_fork(shared, leg);
        self.failed(shared, Some(failure))
    }

    pub(super) fn remove_fork(&mut self, shared: &mut CallContext, leg: LegId) {
        self.forks.remove(&leg);
        if self.early.as_ref().is_some_and(|(early_media, _)| *early_media == leg) {
            self.drop_early_media(shared);
            if shared.route.emergency || self.forks.values().any(|fork| fork.rang) {
                self.notify_ringing(shared);
            }
        }
    }

    fn drop_early_media(&mut self, shared: &mut CallContext) {
        if self.early.take().is_some() {
            // What it hears next is silence, unless it is told of ringing anew.
            self.is_ringing_notified = false;
        }
        shared.clear_targets();
    }

    fn notify_ringing(&mut self, shared: &mut CallContext) {
        if !self.is_ringing_notified {
            self.is_ringing_notified = true;
            shared.push(CallOutput::Ring { code: 180, sdp: None });
        }
    }

    fn rings(&mut self, shared: &mut CallContext, leg: LegId, code: u16, sdp: &str) {
        let rang = code == 180;
        if let Some(fork) = self.forks.get_mut(&leg) {
            fork.rang |= rang;
        }
        let early_media = self.early.as_ref().map(|(early_media, _)| *early_media);
        if early_media.is_some_and(|early_media| early_media != leg) {
            // A 180 now would drown what the caller hears.
            return;
        }
        // Without an offer there is nothing that an early answer could answer.
        let callee = self.early.as_ref().map_or(&self.blank, |(_, callee)| callee).clone();
        let early = if self.offers_late { None } else { self.read(callee, sdp) };
        match early {
            Some((session, callee)) => self.handle_early_media(shared, leg, session, callee, rang),
            None if rang => self.notify_ringing(shared),
            None => {}
        }
    }

    fn handle_early_media(
        &mut self,
        shared: &mut CallContext,
        leg: LegId,
        session: Session,
        callee: Party,
        rang: bool,
    ) {
        let audio = audible_to(shared.caller.description(), callee.description(), &session.audio);
        let new = !shared.caller.writer.is_refresh(&audio);
        let sdp = shared.caller.writer.write(&audio);
        // A caller may ignore all but the first until it is offered another (RFC 3261 §13.2.1).
        shared.caller.remote_audio.get_or_insert(audio);
        shared.set_target(Side::A, shared.caller.target(CallSide::Caller));
        shared.set_target(Side::B, callee.target(CallSide::Callee(leg)));
        if new || rang != self.is_ringing_notified {
            self.is_ringing_notified = rang;
            // Some describe sound and send none: at a 180 the caller's own telephone makes the
            // ringing tone until there is any (RFC 3960 §3.2), at a 183 nobody does.
            let code = if rang { 180 } else { 183 };
            shared.push(CallOutput::Ring { code, sdp: Some(sdp) });
        }
        self.early = Some((leg, callee));
    }

    fn answered(mut self, shared: &mut CallContext, leg: LegId, sdp: &str) -> CallState {
        let Some(callee) = self.answerer(leg, sdp) else {
            // Picked up, and cannot talk. The others may.
            shared.hang_up(CallSide::Callee(leg), Some(Reason::NotAcceptable));
            return self.lost(shared, leg, LegFailure::Refused { code: 488 });
        };
        let Some(Fork { number, .. }) = self.forks.remove(&leg) else {
            return CallState::Ringing(Box::new(self));
        };
        self.answered_by(shared, leg, number, callee)
    }

    pub(super) fn answered_by(
        mut self,
        shared: &mut CallContext,
        leg: LegId,
        number: String,
        callee: Party,
    ) -> CallState {
        let talking = Talking::begin(shared, leg, number.clone(), callee, self.offers_late);
        self.hang_up_forks(shared, Some(Reason::CompletedElsewhere));
        shared.push(CallOutput::Record(CallRecord::Answered { by: number, at_ms: shared.now_ms }));
        CallState::Talking(Box::new(talking))
    }

    /// The callee with what it answered; some answer early, and then say nothing
    /// more.
    fn answerer(&self, leg: LegId, sdp: &str) -> Option<Party> {
        let early = self.early.as_ref().filter(|(early_media, _)| *early_media == leg);
        let early = early.map(|(_, callee)| callee);
        if let (Some(callee), true) = (early, sdp.trim().is_empty()) {
            return Some(callee.clone());
        }
        let callee = early.unwrap_or(&self.blank).clone();
        self.read(callee, sdp).map(|(_, callee)| callee)
    }

    fn hang_up_forks(&mut self, shared: &mut CallContext, reason: Option<Reason>) {
        for leg in std::mem::take(&mut self.forks).into_keys() {
            shared.hang_up(CallSide::Callee(leg), reason);
        }
    }

    /// Nobody of this group rings any more.
    fn dismiss(&mut self, shared: &mut CallContext) {
        self.drop_early_media(shared);
        self.hang_up_forks(shared, None);
    }

    fn stop(
        mut self,
        shared: &mut CallContext,
        code: Option<u16>,
        why: CallEndReason,
    ) -> CallState {
        self.dismiss(shared);
        if let Some(code) = code {
            shared.refuse(code);
        }
        shared.unanswered(why);
        super::end(shared)
    }

    /// The caller's own exchange found somebody: nobody has missed anything here.
    fn completed_elsewhere(mut self, shared: &mut CallContext) -> CallState {
        self.drop_early_media(shared);
        self.hang_up_forks(shared, Some(Reason::CompletedElsewhere));
        let why = CallEndReason::Cancelled;
        shared.push(CallOutput::Record(CallRecord::Ended {
            why,
            by: None,
            talked_ms: None,
            missed: false,
        }));
        super::end(shared)
    }
}
