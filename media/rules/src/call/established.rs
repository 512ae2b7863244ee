//! Two legs that talk: hold, resume and every other change goes through to the
//! other side before it is agreed to. Refuses two changes at once, and to aim
//! sound by anything that was not agreed.

use core::net::IpAddr;

use serde::{Deserialize, Serialize};

use super::CallState;
use super::context::CallContext;
use super::convert::audible_to;
use super::failure::declined;
use super::order::{CallInput, CallOutput, CallSide, Side};
use super::party::Party;
use super::record::{CallEndReason, CallRecord};
use crate::dtmf::DtmfFormat;
use crate::leg::{LegEvent, LegId};
use crate::sip::reason::Reason;
use crate::sip::sdp::{Audio, Session, agree, read, read_answer};

/// Longest INFO that is passed on, in bytes.
const INFO_MAX_BYTES: usize = 2 << 10;
/// Most times that a side is told again how things stand.
const RESTORES_MAX: u8 = 8;

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Talking {
    leg: LegId,
    by: String,
    callee: Party,
    since_ms: u64,
    /// The journal knows of a hold.
    #[serde(rename = "hold_told")]
    is_hold_notified: bool,
    exchange: Option<SdpExchange>,
    restores: u8,
    /// After a change of hands: who is still to be told how the other stands.
    untold: Vec<Side>,
    resumed: bool,
}

/// A change under way. There is never a second one.
#[derive(Debug, Clone, Serialize, Deserialize)]
enum SdpExchange {
    /// `from` wants it; the other side was asked.
    Passed { from: Side, session: Box<Session>, until_ms: u64 },
    /// `to` had us offer, and has not answered yet. `first`: nothing was ever
    /// agreed with it.
    Offered { to: Side, offered: Box<Audio>, first: bool, until_ms: u64 },
    /// `to` was asked because of what the other side confirmed.
    Ours { to: Side, offered: Box<Audio>, until_ms: u64 },
}

impl SdpExchange {
    fn until_ms(&self) -> u64 {
        match self {
            Self::Passed { until_ms, .. }
            | Self::Offered { until_ms, .. }
            | Self::Ours { until_ms, .. } => *until_ms,
        }
    }
}

/// Why the call cannot go on.
struct Over {
    why: CallEndReason,
    /// The side that knows already.
    left: Option<Side>,
}

impl Over {
    fn both(why: CallEndReason) -> Self {
        Self { why, left: None }
    }
}

fn opposite(side: Side) -> Side {
    match side {
        Side::A => Side::B,
        Side::B => Side::A,
    }
}

impl Talking {
    /// The callee picked up; the caller is answered.
    pub(super) fn begin(
        shared: &mut CallContext,
        leg: LegId,
        by: String,
        callee: Party,
        offers_late: bool,
    ) -> Self {
        let since_ms = shared.now_ms;
        let mut talking = Self {
            leg,
            by,
            callee,
            since_ms,
            is_hold_notified: false,
            exchange: None,
            restores: 0,
            untold: Vec::new(),
            resumed: false,
        };
        let Some(said) = talking.callee.description().cloned() else { return talking };
        let said = talking.audible_to(shared, Side::A, &said);
        let sdp = shared.caller.writer.write(&said);
        if offers_late {
            let until_ms = shared.after(shared.limits.confirm_ms);
            let offered = Box::new(said);
            let first = SdpExchange::Offered { to: Side::A, offered, first: true, until_ms };
            talking.exchange = Some(first);
        } else {
            if shared.caller.is_misled(&said) {
                talking.untold.push(Side::A);
            }
            shared.caller.remote_audio = Some(said);
        }
        talking.update_target(shared);
        shared.push(CallOutput::Answer { sdp });
        talking
    }

    pub(super) fn callee(&self) -> &Party {
        &self.callee
    }

    pub(super) fn by(&self) -> &str {
        &self.by
    }

    /// Whom the caller talks to, while nothing is being changed.
    pub(super) fn settled(&self) -> Option<LegId> {
        (self.exchange.is_none() && self.untold.is_empty()).then_some(self.leg)
    }

    pub(super) fn takes_keys(&self, shared: &CallContext, side: Side) -> Option<DtmfFormat> {
        match side {
            Side::A => shared.caller.takes_keys(),
            Side::B => self.callee.takes_keys(),
        }
    }

    pub(super) fn move_to(&mut self, before: IpAddr, ip: IpAddr) {
        self.callee.move_to(before, ip);
    }

    pub(super) fn since_ms(&self) -> u64 {
        self.since_ms
    }

    pub(super) fn is_held(&self, shared: &CallContext) -> bool {
        self.callee.is_holding() || shared.caller.is_holding()
    }

    /// Whether this side hears nothing because the other one wants that.
    pub(super) fn is_on_hold(&self, shared: &CallContext, side: Side) -> bool {
        match side {
            Side::A => self.callee.is_holding() && !shared.caller.is_holding(),
            Side::B => shared.caller.is_holding() && !self.callee.is_holding(),
        }
    }

    pub(super) fn next_ms(&self, shared: &CallContext) -> u64 {
        let end_ms = self.since_ms.saturating_add(shared.limits.talk_ms);
        self.exchange.as_ref().map_or(end_ms, |exchange| exchange.until_ms().min(end_ms))
    }

    pub(super) fn step(mut self, shared: &mut CallContext, input: CallInput) -> CallState {
        let over = match input {
            CallInput::Leg { leg, event } => match self.side(leg) {
                Some(side) => self.handle_event(shared, side, event),
                // Another device of the group: it was told to hang up.
                None => None,
            },
            CallInput::Placed { dial, mut legs } => {
                legs.retain(|leg| *leg != self.leg);
                super::stray(shared, dial, legs, Some(Reason::CompletedElsewhere));
                None
            }
            CallInput::NotPlaced { dial, .. } => {
                shared.placing.remove(&dial);
                None
            }
            CallInput::HangUp => Some(Over::both(CallEndReason::Operator)),
            CallInput::MediaLost => Some(Over::both(CallEndReason::MediaLost)),
            CallInput::Stop => Some(Over::both(CallEndReason::NodeStopped)),
            CallInput::Resumed => {
                self.resume(shared);
                None
            }
            // Somebody else was quicker.
            CallInput::PickedUp { leg, .. } => {
                shared.hang_up(CallSide::Callee(leg), Some(Reason::CompletedElsewhere));
                None
            }
            CallInput::Begin | CallInput::Tick | CallInput::Redirected { .. } => None,
        };
        match over.or_else(|| self.due(shared)) {
            Some(over) => self.end(shared, &over),
            None => {
                if let Some(side) = self.untold.pop_if(|_| self.exchange.is_none()) {
                    self.restore(shared, side);
                }
                CallState::Talking(Box::new(self))
            }
        }
    }

    /// Each is offered what the other wants, and says by its answer what it wants itself;
    /// after a change that is under way.
    fn resume(&mut self, shared: &mut CallContext) {
        (self.restores, self.resumed) = (0, true);
        self.untold = vec![Side::B, Side::A];
        shared.caller.writer.skip_versions();
        self.callee.writer.skip_versions();
    }

    fn side(&self, leg: CallSide) -> Option<Side> {
        match leg {
            CallSide::Caller => Some(Side::A),
            CallSide::Callee(id) => (id == self.leg).then_some(Side::B),
        }
    }

    fn leg(&self, side: Side) -> CallSide {
        match side {
            Side::A => CallSide::Caller,
            Side::B => CallSide::Callee(self.leg),
        }
    }

    fn party<'a>(&'a mut self, shared: &'a mut CallContext, side: Side) -> &'a mut Party {
        match side {
            Side::A => &mut shared.caller,
            Side::B => &mut self.callee,
        }
    }

    /// What this side is told when the other says `audio`.
    fn audible_to(&self, shared: &CallContext, side: Side, audio: &Audio) -> Audio {
        let (a, b) = (shared.caller.description(), self.callee.description());
        match side {
            Side::A => audible_to(a, b, audio),
            Side::B => audible_to(b, a, audio),
        }
    }

    fn update_target(&self, shared: &mut CallContext) {
        shared.set_target(Side::A, shared.caller.target(CallSide::Caller));
        shared.set_target(Side::B, self.callee.target(CallSide::Callee(self.leg)));
    }

    fn handle_event(
        &mut self,
        shared: &mut CallContext,
        side: Side,
        event: LegEvent,
    ) -> Option<Over> {
        match event {
            LegEvent::Reinvite { sdp } => self.changed(shared, side, &sdp),
            LegEvent::ReinviteAccepted { sdp } => self.agreed(shared, side, &sdp),
            LegEvent::ReinviteRejected { code } => self.declined(shared, side, code),
            LegEvent::Acked { sdp } => return self.confirmed(shared, side, &sdp),
            LegEvent::Info { content_type, body } => {
                if content_type.len() + body.len() <= INFO_MAX_BYTES {
                    shared.push(CallOutput::Info {
                        leg: self.leg(opposite(side)),
                        content_type,
                        body,
                    });
                }
            }
            LegEvent::Lost | LegEvent::Forgotten => {
                return Some(Over { why: CallEndReason::MediaLost, left: Some(side) });
            }
            LegEvent::Ended
            | LegEvent::CompletedElsewhere
            | LegEvent::Refused { .. }
            | LegEvent::NoAnswer => {
                let why = match side {
                    Side::A => CallEndReason::CallerHungUp,
                    Side::B => CallEndReason::CalleeHungUp,
                };
                return Some(Over { why, left: Some(side) });
            }
            // These events matter only before the answer.
            LegEvent::Trying | LegEvent::Ringing { .. } | LegEvent::Answered { .. } => {}
        }
        None
    }

    fn decline(&self, shared: &mut CallContext, side: Side, code: u16) {
        shared.push(CallOutput::RejectReinvite { leg: self.leg(side), code });
    }

    fn changed(&mut self, shared: &mut CallContext, from: Side, sdp: &str) {
        if self.exchange.is_some() {
            return self.decline(shared, from, 491);
        }
        if sdp.trim().is_empty() {
            return self.offer_to(shared, from);
        }
        let session = match read(sdp) {
            Ok(session) => session,
            Err(error) => {
                return shared.push(CallOutput::RefuseMedia { leg: self.leg(from), error });
            }
        };
        let other = opposite(from);
        let offer = self.audible_to(shared, other, &session.audio);
        if let Some(answer) = self.known_answer(shared, other, &offer) {
            return self.settle(shared, from, &session, answer);
        }
        let sdp = self.party(shared, other).writer.write(&offer);
        shared.push(CallOutput::Reinvite { leg: self.leg(other), sdp });
        let until_ms = shared.after(shared.limits.change_ms);
        let session = Box::new(session);
        self.exchange = Some(SdpExchange::Passed { from, session, until_ms });
    }

    /// What `other` would say to an offer in which nothing is new to it: only our
    /// address is shown there, so one who merely moved concerns nobody else.
    fn known_answer(
        &mut self,
        shared: &mut CallContext,
        other: Side,
        offer: &Audio,
    ) -> Option<Audio> {
        let party = self.party(shared, other);
        let said = party.description().filter(|_| party.is_up_to_date(offer))?;
        agree(offer, said).ok()
    }

    /// `from` offered, and the other side is content with `answer`.
    fn settle(&mut self, shared: &mut CallContext, from: Side, session: &Session, answer: Audio) {
        let other = opposite(from);
        let offer = self.audible_to(shared, other, &session.audio);
        self.party(shared, other).answers(answer.clone(), offer);
        let party = self.party(shared, from);
        party.writer.follow_offer(session);
        party.offers(session.audio.clone());
        let answer = self.audible_to(shared, from, &answer);
        let party = self.party(shared, from);
        let sdp = party.writer.write(&answer);
        party.remote_audio = Some(answer);
        self.update_target(shared);
        shared.push(CallOutput::AcceptReinvite { leg: self.leg(from), sdp });
        self.notify_hold(shared);
    }

    fn notify_hold(&mut self, shared: &mut CallContext) {
        if !self.is_hold_notified && self.is_held(shared) {
            self.is_hold_notified = true;
            let changed = CallRecord::Changed { held: true, at_ms: shared.now_ms };
            shared.push(CallOutput::Record(changed));
        }
    }

    /// re-INVITE without SDP: `to` wants to hear all that there is.
    fn offer_to(&mut self, shared: &mut CallContext, to: Side) {
        let Some(offered) = self.party(shared, opposite(to)).offer() else {
            return self.decline(shared, to, 500);
        };
        let offered = self.audible_to(shared, to, &offered);
        let sdp = self.party(shared, to).writer.write(&offered);
        shared.push(CallOutput::AcceptReinvite { leg: self.leg(to), sdp });
        let until_ms = shared.after(shared.limits.confirm_ms);
        let offered = Box::new(offered);
        self.exchange = Some(SdpExchange::Offered { to, offered, first: false, until_ms });
    }

    fn confirmed(&mut self, shared: &mut CallContext, side: Side, sdp: &str) -> Option<Over> {
        let (offered, first) = match self.exchange.take() {
            Some(SdpExchange::Offered { to, offered, first, .. }) if to == side => (offered, first),
            // An ACK as any other.
            exchange => {
                self.exchange = exchange;
                return None;
            }
        };
        let Ok(session) = read_answer(sdp, &offered) else {
            if first && shared.route.emergency && sdp.trim().is_empty() {
                // It had made an offer itself, which was of no use: it is asked for another.
                self.send_reinvite(shared, side, *offered);
                return None;
            }
            // Else all stays as it was agreed before.
            return first.then_some(Over::both(CallEndReason::Refused { code: 488 }));
        };
        let party = self.party(shared, side);
        let willed = party.direction();
        party.answers(session.audio, *offered);
        let turned = party.direction() != willed;
        let offer = party.offer();
        self.update_target(shared);
        self.notify_hold(shared);
        let other = opposite(side);
        let offer = offer.map(|offer| self.audible_to(shared, other, &offer));
        let party = self.party(shared, other);
        if let Some(offer) = offer.filter(|offer| turned || party.missends_to(offer)) {
            self.send_reinvite(shared, other, offer);
        }
        None
    }

    /// Whether this is the answer to a change that was given up.
    fn is_late(&mut self, shared: &mut CallContext, side: Side) -> bool {
        let party = self.party(shared, side);
        let late = party.stale_answers > 0;
        party.stale_answers = party.stale_answers.saturating_sub(1);
        late
    }

    fn agreed(&mut self, shared: &mut CallContext, side: Side, sdp: &str) {
        if self.is_late(shared, side) {
            return self.restore(shared, side);
        }
        match self.exchange.take() {
            Some(SdpExchange::Passed { from, session, .. }) if from != side => {
                let offer = self.audible_to(shared, side, &session.audio);
                match read_answer(sdp, &offer) {
                    Ok(answer) => self.settle(shared, from, &session, answer.audio),
                    Err(_) => {
                        self.decline(shared, from, 488);
                        self.restore(shared, side);
                    }
                }
            }
            Some(SdpExchange::Ours { to, offered, .. }) if to == side => {
                if let Ok(answer) = read_answer(sdp, &offered) {
                    let party = self.party(shared, side);
                    let willed = party.direction();
                    party.answers(answer.audio, *offered);
                    let other = opposite(side);
                    let turned = self.resumed && self.party(shared, side).direction() != willed;
                    if turned && !self.untold.contains(&other) {
                        self.untold.push(other);
                    }
                    self.update_target(shared);
                    self.notify_hold(shared);
                }
            }
            exchange => self.exchange = exchange,
        }
    }

    /// `side` agreed to what its opposite was refused by then: it is on hold, say,
    /// and nobody would ever bring it back. It is told how things stand.
    fn restore(&mut self, shared: &mut CallContext, side: Side) {
        let offer = self.party(shared, opposite(side)).offer();
        let Some(offer) = offer.filter(|_| self.exchange.is_none()) else { return };
        if self.restores < RESTORES_MAX {
            self.restores += 1;
            self.send_reinvite(shared, side, offer);
        }
    }

    /// A change of our own.
    fn send_reinvite(&mut self, shared: &mut CallContext, to: Side, offer: Audio) {
        let offer = self.audible_to(shared, to, &offer);
        let sdp = self.party(shared, to).writer.write(&offer);
        shared.push(CallOutput::Reinvite { leg: self.leg(to), sdp });
        let until_ms = shared.after(shared.limits.change_ms);
        self.exchange = Some(SdpExchange::Ours { to, offered: Box::new(offer), until_ms });
    }

    fn declined(&mut self, shared: &mut CallContext, side: Side, code: u16) {
        if self.is_late(shared, side) {
            return;
        }
        match self.exchange.take() {
            Some(SdpExchange::Passed { from, .. }) if from != side => {
                self.decline(shared, from, declined(code));
            }
            // It goes on as it was.
            Some(SdpExchange::Ours { to, .. }) if to == side => {}
            exchange => self.exchange = exchange,
        }
    }

    fn due(&mut self, shared: &mut CallContext) -> Option<Over> {
        if shared.now_ms >= self.since_ms.saturating_add(shared.limits.talk_ms) {
            return Some(Over::both(CallEndReason::TimedOut));
        }
        let due = |exchange: &mut SdpExchange| shared.now_ms >= exchange.until_ms();
        match self.exchange.take_if(due)? {
            SdpExchange::Passed { from, .. } => {
                self.party(shared, opposite(from)).stale_answers += 1;
                self.decline(shared, from, 500);
            }
            SdpExchange::Ours { to, .. } => self.party(shared, to).stale_answers += 1,
            SdpExchange::Offered { first: true, .. } => {
                return Some(Over::both(CallEndReason::Refused { code: 488 }));
            }
            SdpExchange::Offered { first: false, .. } => {}
        }
        None
    }

    fn end(self, shared: &mut CallContext, over: &Over) -> CallState {
        shared.clear_targets();
        for side in [Side::A, Side::B] {
            if over.left != Some(side) {
                shared.hang_up(self.leg(side), over.why.reason());
            }
        }
        let talked_ms = Some(shared.now_ms.saturating_sub(self.since_ms));
        let (why, by) = (over.why, Some(self.by));
        shared.push(CallOutput::Record(CallRecord::Ended { why, by, talked_ms, missed: false }));
        super::end(shared)
    }
}
