//! Two nodes of a site, and which of them serves its telephones and loudspeakers.
//! Beats go both ways every 50 ms; who hears none for 300 ms, and whom a witness on the
//! site's network still answers, takes over with the next epoch. Pure. It refuses to
//! take over when it may be the one that is cut off, and to speak after a pause before
//! it knows that its partner did not take over meanwhile. One of the two may stand at
//! another site, as a guardian: it serves only while the site's own node is dead.

#[cfg(test)]
mod tests;
mod wire;

use core::cmp::Reverse;

use serde::{Deserialize, Serialize};
pub use wire::{HandoverMessage, NoAddress, ServiceAddress, SignedHeartbeat};

/// From one beat to the next.
pub const HEARTBEAT_INTERVAL_MS: u64 = 50;
/// A partner that is silent for so long is dead, or cut off, or we are.
pub const PARTNER_TIMEOUT_MS: u64 = 300;
/// From then on witnesses are asked, so that their answer is there in time.
const WITNESS_QUERY_DELAY_MS: u64 = 100;
/// Who sent nothing for so long may have been given up by now.
const OWN_PAUSE_MAX_MS: u64 = PARTNER_TIMEOUT_MS - HEARTBEAT_INTERVAL_MS;
/// One who has just started lets a partner that serves speak first.
const START_DELAY_MS: u64 = 1_000;
/// Nobody answers, neither partner nor witness: whoever is left on this side of the cut
/// is better served by us than by nobody.
const ISOLATED_TAKEOVER_DELAY_MS: u64 = 5_000;
/// Networks between sites are silent for a moment more often than nodes die.
const GUARDIAN_TIMEOUT_MS: u64 = 2_000;
/// So long after the site's own node is back, its guardian gives the site back.
const GIVE_BACK_DELAY_MS: u64 = 10_000;

/// Pings that answer go on for so long before a guardian believes them: after an outage of
/// the way, one may be back before the partner's next beat.
const WITNESS_STEADY_DURATION_MS: u64 = 1_000;
/// From one answer to the next at most.
const WITNESS_ANSWER_MAX_AGE_MS: u64 = 1_500;
/// How often one who serves asks the witnesses, while its partner elsewhere is silent: not
/// before the wait for one that does not answer, a second, is over.
const WITNESS_QUERY_INTERVAL_MS: u64 = 1_200;
/// A guardian that hears neither partner nor witness for so long serves nobody.
const GUARDIAN_ISOLATED_TIMEOUT_MS: u64 = 20_000;
/// Who slept and heard nothing for so long may have been given up by a partner elsewhere.
const GUARDED_PAUSE_MAX_MS: u64 = GUARDIAN_TIMEOUT_MS - 500;

/// Where the two stand.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PairPlacement {
    /// Side by side at the site.
    Beside,
    /// This one at the site, its partner elsewhere.
    Guarded,
    /// This one elsewhere. Devices that it does not reach are better served by the site's
    /// own node, or by nobody.
    Guardian,
}

/// A later one takes a number that says in the same way whether the node serves: a partner with an
/// older program reads no more of it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum PairRole {
    /// Has just started and knows of no calls.
    Waiting,
    /// Knows what its partner knows.
    Standby,
    Serving,
    /// Serves until its partner does.
    Leaving,
}

impl PairRole {
    /// The bit that is set in the number of each part that serves.
    const SERVES: u32 = 2;

    pub const fn serves(self) -> bool {
        matches!(self, Self::Serving | Self::Leaving)
    }
}

/// What the two tell each other.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Heartbeat {
    /// A random id that is unique to this run of the process.
    pub life: u64,
    pub number: u64,
    /// The last number heard of the other.
    pub heard: u64,
    pub claim: ServiceClaim,
    pub part: PairRole,
    /// It serves, but slept, and does not know whether the other took over.
    pub doubts: bool,
}

/// By what right somebody serves.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
pub struct ServiceClaim {
    /// Grows with every change of hands; CSeqs begin at `epoch` × 100,000.
    pub epoch: u64,
    /// The last epoch that began before a witness. One who took over without any was
    /// perhaps alone, and gives way to who went on serving.
    pub witnessed: u64,
}

impl ServiceClaim {
    /// Odd epochs are the first node's, even ones the second's: two that never heard of
    /// each other begin none twice.
    fn next(self, other: Self, first: bool, witnessed: bool) -> Self {
        let last = self.epoch.max(other.epoch);
        let epoch = last + if last.is_multiple_of(2) == first { 1 } else { 2 };
        let before = self.witnessed.max(other.witnessed);
        Self { epoch, witnessed: if witnessed { epoch } else { before } }
    }

    fn newest(self, other: Self) -> Self {
        let witnessed = self.witnessed.max(other.witnessed);
        Self { epoch: self.epoch.max(other.epoch), witnessed }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FailoverInput {
    /// Every [`HEARTBEAT_INTERVAL_MS`].
    Tick,
    Beat(Heartbeat),
    /// A heartbeat from a newer program with an unknown role. It tells only whether the partner
    /// serves.
    NewerBeat(Heartbeat),
    /// The gateway, a switch or another device of the site's network answers us.
    Witness,
    /// The node is to stop, or to be looked after.
    Leave,
}

/// Carried out in order.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FailoverOutput {
    Beat(Heartbeat),
    /// Ask the witnesses.
    Ask,
    /// Write the epoch down; then the site's address, its calls and pages are ours.
    Serve {
        epoch: u64,
        /// The other one served last: what it had under way goes on here.
        inherits: bool,
    },
    /// Say nothing to any device: the partner may do so.
    Hold,
    /// It does not.
    GoOn,
    /// The partner serves: let go of the address and of every call, without a word.
    StandDown,
    /// Somebody else has just answered to the site's address: say again where it is.
    Announce,
    /// The site's own node is back: tell it everything, then [`Input::Leave`].
    GiveBack,
}

/// One node's half of a pair.
#[derive(Debug, Clone)]
pub struct Pair {
    /// Whether this is the node that has the odd epochs and starts when neither serves.
    first: bool,
    post: PairPlacement,
    life: u64,
    part: PairRole,
    claim: ServiceClaim,
    number: u64,
    began_ms: u64,
    /// Since when the partner is silent, or we are here.
    silent_since_ms: u64,
    partner: Option<Heartbeat>,
    /// Since when a witness answers us, and when it did last.
    witnessed_ms: Option<(u64, u64)>,
    /// When one who serves asked last.
    asked_ms: u64,
    /// Since when both are there and neither serves.
    idle_ms: Option<u64>,
    beat_ms: u64,
    announced_ms: u64,
    /// The beat whose answer tells whether we still serve, and when it left.
    doubt: Option<(u64, u64)>,
    /// A newer partner serves, too: the beat that told it that we do.
    objection: Option<u64>,
    /// A guardian serves, and since then its partner could.
    ready_ms: Option<u64>,
    out: Vec<FailoverOutput>,
}

impl Pair {
    /// `claim` is what was written down last; `first` is true at one of the two.
    pub fn new(
        now_ms: u64,
        first: bool,
        post: PairPlacement,
        life: u64,
        claim: ServiceClaim,
    ) -> Self {
        Self {
            first,
            post,
            life,
            part: PairRole::Waiting,
            claim,
            number: 0,
            began_ms: now_ms,
            silent_since_ms: now_ms,
            partner: None,
            witnessed_ms: None,
            asked_ms: now_ms,
            idle_ms: None,
            beat_ms: now_ms,
            announced_ms: now_ms,
            doubt: None,
            objection: None,
            ready_ms: None,
            out: Vec::new(),
        }
    }

    pub fn part(&self) -> PairRole {
        self.part
    }

    pub fn claim(&self) -> ServiceClaim {
        self.claim
    }

    /// Whether it may speak to devices.
    pub fn speaks(&self) -> bool {
        self.part.serves() && self.doubt.is_none()
    }

    /// `now_ms` counts from anywhere and never goes back.
    pub fn step(&mut self, now_ms: u64, input: FailoverInput) -> Vec<FailoverOutput> {
        self.notice_a_pause(now_ms);
        match input {
            FailoverInput::Tick => self.send_heartbeat(now_ms),
            FailoverInput::Beat(beat) => self.receive_heartbeat(now_ms, beat),
            FailoverInput::NewerBeat(beat) => self.notice_partner(now_ms, beat),
            FailoverInput::Witness => {
                let goes_on =
                    |(_, last_ms): &(u64, u64)| now_ms < last_ms + WITNESS_ANSWER_MAX_AGE_MS;
                let since_ms = self.witnessed_ms.filter(goes_on).map_or(now_ms, |(since, _)| since);
                self.witnessed_ms = Some((since_ms, now_ms));
            }
            FailoverInput::Leave => self.leave(now_ms),
        }
        self.judge(now_ms);
        core::mem::take(&mut self.out)
    }

    fn notice_a_pause(&mut self, now_ms: u64) {
        if now_ms.saturating_sub(self.beat_ms) < OWN_PAUSE_MAX_MS {
            return;
        }
        // One elsewhere waits for longer, from the last beat that it heard.
        let far = self.part.serves() && self.post != PairPlacement::Beside;
        if far && now_ms.saturating_sub(self.silent_since_ms) < GUARDED_PAUSE_MAX_MS {
            return;
        }
        if self.part.serves() && self.doubt.is_none() {
            self.doubt = Some((self.number + 1, now_ms));
            self.out.push(FailoverOutput::Hold);
        }
        // What the partner sent meanwhile is still to be read.
        self.silent_since_ms = self.silent_since_ms.max(now_ms);
    }

    fn send_heartbeat(&mut self, now_ms: u64) {
        self.beat_ms = now_ms;
        self.number += 1;
        let heard = self.partner.map_or(0, |beat| beat.number);
        let Self { life, number, claim, part, doubt, .. } = *self;
        let doubts = doubt.is_some();
        self.out.push(FailoverOutput::Beat(Heartbeat { life, number, heard, claim, part, doubts }));
    }

    fn leave(&mut self, now_ms: u64) {
        if self.part == PairRole::Serving {
            self.part = PairRole::Leaving;
            self.send_heartbeat(now_ms);
        }
    }

    /// Whether somebody plays back what one of the two sent before.
    fn is_old(&self, life: u64, number: u64) -> bool {
        let old = |last: Heartbeat| last.life == life && number <= last.number;
        life == self.life || self.partner.is_some_and(old)
    }

    /// A partner with a newer program understands us, and sees to it that one of the two serves.
    /// Nothing changes here for as long as it is there, unless it goes on serving beside us.
    fn notice_partner(&mut self, now_ms: u64, beat: Heartbeat) {
        if self.is_old(beat.life, beat.number) {
            return;
        }
        let stayed = self.stayed(now_ms);
        let was_cut_off = now_ms >= self.silent_since_ms + PARTNER_TIMEOUT_MS;
        (self.silent_since_ms, self.witnessed_ms) = (now_ms, None);
        self.partner = Some(beat);
        if was_cut_off || !self.part.serves() || !beat.part.serves() {
            self.objection = None;
        }
        if self.part.serves() {
            self.idle_ms = None;
            if self.doubt.is_some() {
                // It may have followed us. If not, it does when it hears that nobody serves.
                self.stand_down(now_ms);
            } else if beat.part.serves() {
                self.object(now_ms, &beat, stayed);
            } else {
                self.outdo(beat.claim);
            }
        } else if self.post == PairPlacement::Guarded
            && now_ms >= *self.idle_ms.get_or_insert(now_ms) + ISOLATED_TAKEOVER_DELAY_MS
        {
            // A guardian does not: it leaves the site to us, and gives way if it serves.
            self.serve(now_ms, true);
        }
    }

    /// Both serve, and the newer one decides: by the same rights as ever, or by others. If it goes
    /// on once it has heard of us, this node gives way.
    fn object(&mut self, now_ms: u64, beat: &Heartbeat, stayed: bool) {
        match self.objection {
            None if self.part == PairRole::Serving => {
                if stayed {
                    self.claim = self.claim.next(beat.claim, self.first, true);
                }
                self.send_heartbeat(now_ms);
                self.objection = Some(self.number);
            }
            Some(number) if !(number..=self.number).contains(&beat.heard) => {}
            Some(_) | None => {
                self.objection = None;
                self.claim = self.claim.newest(beat.claim);
                self.stand_down(now_ms);
            }
        }
    }

    fn receive_heartbeat(&mut self, now_ms: u64, beat: Heartbeat) {
        if self.is_old(beat.life, beat.number) {
            return;
        }
        let stayed = self.stayed(now_ms);
        self.silent_since_ms = now_ms;
        self.witnessed_ms = None;
        self.partner = Some(beat);
        if self.part.serves() || beat.part.serves() {
            self.idle_ms = None;
        }
        match (self.part.serves(), beat.part) {
            (true, PairRole::Serving | PairRole::Leaving) => self.both_serve(now_ms, &beat, stayed),
            (true, PairRole::Waiting | PairRole::Standby) => {
                // It has heard of us, or had long enough to take over, and did not.
                let knows = |(number, since_ms): (u64, u64)| {
                    beat.heard >= number || now_ms >= since_ms + 2 * GUARDIAN_TIMEOUT_MS
                };
                if self.doubt.is_some_and(knows) {
                    self.go_on();
                }
                // Said while we slept, it may be old: the other one may serve by now.
                if self.doubt.is_none() {
                    self.outdo(beat.claim);
                }
                self.give_back(now_ms, beat.part);
            }
            (false, PairRole::Serving) => {
                self.part = PairRole::Standby;
                self.claim = self.claim.newest(beat.claim);
            }
            // It is alive, and asks for it; of one that has just started, in vain.
            (false, PairRole::Leaving) if self.part == PairRole::Standby => {
                self.serve(now_ms, true)
            }
            (false, PairRole::Leaving) => {
                self.claim = self.claim.newest(beat.claim);
                if now_ms >= self.began_ms + START_DELAY_MS {
                    self.part = PairRole::Standby;
                }
            }
            // It has lost what we know. What a site's own node wrote down itself will do.
            (false, PairRole::Waiting)
                if self.part == PairRole::Standby && self.post != PairPlacement::Guardian =>
            {
                self.serve(now_ms, true);
            }
            (false, PairRole::Waiting | PairRole::Standby) => {
                let follows = (self.part, beat.part) == (PairRole::Waiting, PairRole::Standby);
                let begins = match self.post {
                    PairPlacement::Beside => self.first && !follows,
                    PairPlacement::Guarded => true,
                    PairPlacement::Guardian => false,
                };
                // Their files may not agree on who begins.
                let idle_ms = now_ms - *self.idle_ms.get_or_insert(now_ms);
                if begins
                    || self.post != PairPlacement::Guardian && idle_ms >= ISOLATED_TAKEOVER_DELAY_MS
                {
                    self.serve(now_ms, true);
                }
            }
        }
    }

    /// A guardian serves only as long as it has to.
    fn give_back(&mut self, now_ms: u64, partner: PairRole) {
        match (self.post, self.part, partner) {
            (PairPlacement::Guardian, PairRole::Serving, PairRole::Standby) => {
                if now_ms >= *self.ready_ms.get_or_insert(now_ms) + GIVE_BACK_DELAY_MS {
                    self.ready_ms = None;
                    self.out.push(FailoverOutput::GiveBack);
                }
            }
            (PairPlacement::Guardian, PairRole::Leaving, PairRole::Waiting) => self.stay(),
            _ => self.ready_ms = None,
        }
    }

    /// Whoever was to take the site back is not there, or has lost what it was told.
    fn stay(&mut self) {
        (self.part, self.ready_ms) = (PairRole::Serving, None);
    }

    /// Whether this is the site's own node, and has served on with the site's network behind
    /// it: then nothing but the way to the guardian was cut, whoever answered that one.
    fn stayed(&self, now_ms: u64) -> bool {
        let always = |(since_ms, last_ms): (u64, u64)| {
            since_ms < self.silent_since_ms + WITNESS_ANSWER_MAX_AGE_MS
                && now_ms < last_ms + WITNESS_ANSWER_MAX_AGE_MS
        };
        let serves = self.part.serves() && self.doubt.is_none();
        serves && self.post == PairPlacement::Guarded && self.witnessed_ms.is_some_and(always)
    }

    /// One of the two was cut off, or slept.
    fn both_serve(&mut self, now_ms: u64, beat: &Heartbeat, stayed: bool) {
        if stayed {
            self.claim = self.claim.next(beat.claim, self.first, true);
            // The other learns of it at once.
            self.send_heartbeat(now_ms);
        }
        let right = |claim: ServiceClaim, doubts: bool, first: bool| {
            // With equal witnesses, a node that was suspended yields to its successor. Otherwise
            // the earlier epoch wins.
            (claim.witnessed, !doubts, Reverse(claim.epoch), first)
        };
        let ours = right(self.claim, self.doubt.is_some(), self.first);
        if ours < right(beat.claim, beat.doubts, !self.first) {
            self.claim = self.claim.newest(beat.claim);
            self.stand_down(now_ms);
            return;
        }
        self.outdo(beat.claim);
        if self.doubt.is_none() && now_ms >= self.announced_ms + HEARTBEAT_INTERVAL_MS {
            // In doubt it waits until the other has heard of it and stands down.
            self.announced_ms = now_ms;
            self.out.push(FailoverOutput::Announce);
        }
    }

    /// Other sites believe the newest, and the other one may have served unheard by us.
    fn outdo(&mut self, other: ServiceClaim) {
        if other.epoch > self.claim.epoch {
            self.claim = self.claim.next(other, self.first, true);
        }
    }

    fn stand_down(&mut self, now_ms: u64) {
        (self.part, self.doubt) = (PairRole::Standby, None);
        self.out.push(FailoverOutput::StandDown);
        self.send_heartbeat(now_ms);
    }

    fn go_on(&mut self) {
        if self.doubt.take().is_some() {
            self.out.push(FailoverOutput::GoOn);
        }
    }

    fn serve(&mut self, now_ms: u64, witnessed: bool) {
        let other = self.partner.map(|beat| beat.claim).unwrap_or_default();
        let last = self.claim.epoch.max(other.epoch);
        // Odd epochs are the first node's.
        let ours = last > 0 && last.is_multiple_of(2) != self.first;
        self.claim = self.claim.next(other, self.first, witnessed);
        self.part = PairRole::Serving;
        self.out.push(FailoverOutput::Serve { epoch: self.claim.epoch, inherits: !ours });
        self.send_heartbeat(now_ms);
    }

    /// What silence says.
    fn judge(&mut self, now_ms: u64) {
        let silent_ms = now_ms.saturating_sub(self.silent_since_ms);
        if self.part.serves() {
            let waited =
                self.doubt.is_some_and(|(_, since_ms)| now_ms >= since_ms + PARTNER_TIMEOUT_MS);
            if waited && silent_ms >= PARTNER_TIMEOUT_MS {
                self.go_on();
            }
            if (self.post, self.part) == (PairPlacement::Guardian, PairRole::Leaving)
                && silent_ms >= PARTNER_TIMEOUT_MS
            {
                self.stay();
            }
            if self.post != PairPlacement::Beside && silent_ms >= WITNESS_QUERY_DELAY_MS {
                self.make_sure(now_ms);
            }
            return;
        }
        if silent_ms >= WITNESS_QUERY_DELAY_MS
            && self.out.iter().any(|out| matches!(out, FailoverOutput::Beat(_)))
        {
            self.out.push(FailoverOutput::Ask);
        }
        let asked_ms = self.silent_since_ms + WITNESS_QUERY_DELAY_MS;
        let witnessed = self.witnessed_ms.is_some_and(|(since_ms, last_ms)| {
            let steady = now_ms < last_ms + WITNESS_ANSWER_MAX_AGE_MS
                && last_ms >= since_ms + WITNESS_STEADY_DURATION_MS;
            last_ms >= asked_ms && (steady || self.post != PairPlacement::Guardian)
        });
        let patience_ms = match (self.part, self.post) {
            (PairRole::Waiting, PairPlacement::Beside | PairPlacement::Guarded) => START_DELAY_MS,
            (_, PairPlacement::Beside) => PARTNER_TIMEOUT_MS,
            (_, PairPlacement::Guarded | PairPlacement::Guardian) => GUARDIAN_TIMEOUT_MS,
        };
        if silent_ms >= patience_ms && witnessed {
            self.serve(now_ms, true);
        } else if silent_ms >= ISOLATED_TAKEOVER_DELAY_MS && self.post != PairPlacement::Guardian {
            self.serve(now_ms, false);
        }
    }

    /// The partner elsewhere is silent: asks who still answers, and lets go of a site of which
    /// a guardian hears nothing. Its own node may be there and hear us.
    fn make_sure(&mut self, now_ms: u64) {
        if now_ms >= self.asked_ms + WITNESS_QUERY_INTERVAL_MS {
            self.asked_ms = now_ms;
            self.out.push(FailoverOutput::Ask);
        }
        let heard_ms = self.witnessed_ms.map_or(self.silent_since_ms, |(_, last_ms)| last_ms);
        if self.post == PairPlacement::Guardian && now_ms >= heard_ms + GUARDIAN_ISOLATED_TIMEOUT_MS
        {
            self.stand_down(now_ms);
        }
    }
}
