//! The legs of this site's members: from the order to call to the last word.

use serde::{Deserialize, Serialize};

use super::member::outcome;
use super::order::{
    AbsenceReason, ConferenceOutput, ConferenceRecord, DialId, LegId, MEMBERS_MAX, MemberEvent,
    MemberState, NotPlaced,
};
use super::{Focus, Member};
use crate::sip::reason::Reason;

/// One dialog with a member.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct MemberLeg {
    pub(super) who: String,
    #[serde(rename = "stage")]
    pub(super) state: MemberLegState,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum MemberLegState {
    Ringing {
        until_ms: u64,
    },
    /// Spoken to; a key is waited for.
    Asked {
        until_ms: u64,
    },
    /// In the room; `None`: it has no seat yet.
    In {
        mute: Option<bool>,
    },
}

impl Focus {
    /// All numbers of a member ring.
    pub(super) fn ring(&mut self, who: &str) {
        let Some(member) = self.members.get_mut(who) else { return };
        member.begin_try();
        if member.dials.is_empty() {
            member.end_try(self.now_ms, &self.limits);
            member.due_ms = None;
            return;
        }
        let ring_ms = self.limits.ring_ms;
        // Somewhat longer than the INVITE itself is patient.
        let until_ms =
            self.now_ms.saturating_add(ring_ms).saturating_add(self.limits.placing_timeout_ms);
        for dial in member.rings_now() {
            let id = DialId(self.next_dial);
            self.next_dial = self.next_dial.wrapping_add(1);
            self.placing.insert(id, (who.to_owned(), until_ms));
            self.out.push(ConferenceOutput::Dial { id, who: who.to_owned(), dial, ring_ms });
        }
    }

    pub(super) fn placed(&mut self, dial: DialId, legs: Vec<LegId>) {
        let known = self.placing.remove(&dial).map(|(who, _)| who);
        let state = known.as_ref().and_then(|who| Some(self.members.get(who)?.state));
        let Some(who) = known.filter(|_| state == Some(MemberState::Ringing)) else {
            // Joined by another way meanwhile, or nobody wants it any more.
            let joined = matches!(state, Some(MemberState::Joined | MemberState::Elsewhere));
            let reason = joined.then_some(Reason::CompletedElsewhere);
            self.out.extend(legs.into_iter().map(|leg| ConferenceOutput::HangUp { leg, reason }));
            return;
        };
        let until_ms = self.now_ms.saturating_add(self.limits.ring_ms);
        for leg in legs {
            let stage = MemberLegState::Ringing { until_ms };
            self.legs.entry(leg).or_insert_with(|| MemberLeg { who: who.clone(), state: stage });
        }
        self.is_try_over(&who);
    }

    pub(super) fn not_placed(&mut self, dial: DialId, why: NotPlaced) {
        let Some((who, _)) = self.placing.remove(&dial) else { return };
        match why {
            NotPlaced::UnknownNumber
            | NotPlaced::NotRegistered
            | NotPlaced::Unreachable
            | NotPlaced::Full
            | NotPlaced::DoNotDisturb => {}
        }
        self.is_try_over(&who);
    }

    /// Nothing rings any more, and nobody has joined.
    pub(super) fn is_try_over(&mut self, who: &str) {
        let legs = self.legs.values().any(|leg| leg.who == who);
        let placing = self.placing.values().any(|(of, _)| of == who);
        if let Some(member) = self.members.get_mut(who)
            && member.state == MemberState::Ringing
            && !legs
            && !placing
        {
            member.end_try(self.now_ms, &self.limits);
        }
    }

    pub(super) fn handle_event(&mut self, leg: LegId, event: MemberEvent) {
        let Some(MemberLeg { who, state }) = self.legs.get(&leg).cloned() else { return };
        match (event, state) {
            (MemberEvent::Answered, MemberLegState::Ringing { .. }) => self.answered(leg, &who),
            (MemberEvent::Key(key), MemberLegState::Asked { .. }) if Some(key) == self.confirm => {
                self.join(leg, &who);
            }
            (MemberEvent::Refused { code }, _) => {
                self.gone(leg, &who, outcome(code), AbsenceReason::HungUp)
            }
            (MemberEvent::NoAnswer, _) => {
                self.gone(leg, &who, MemberState::NoAnswer, AbsenceReason::HungUp)
            }
            (MemberEvent::Ended, _) => {
                self.gone(leg, &who, MemberState::NoAnswer, AbsenceReason::HungUp)
            }
            (MemberEvent::Lost, _) => {
                self.gone(leg, &who, MemberState::NoAnswer, AbsenceReason::Lost)
            }
            (MemberEvent::Ringing | MemberEvent::Answered | MemberEvent::Key(_), _) => {}
        }
    }

    fn answered(&mut self, leg: LegId, who: &str) {
        let Some(key) = self.confirm else { return self.join(leg, who) };
        let until_ms = self.now_ms.saturating_add(self.limits.confirm_ms);
        if let Some(leg) = self.legs.get_mut(&leg) {
            leg.state = MemberLegState::Asked { until_ms };
        }
        self.out.push(ConferenceOutput::AskForKey { leg, key });
    }

    /// By whichever way, once: other ways of the same person end.
    fn join(&mut self, leg: LegId, who: &str) {
        self.drop_legs(who, Some(leg), Some(Reason::CompletedElsewhere));
        if let Some(leg) = self.legs.get_mut(&leg) {
            leg.state = MemberLegState::In { mute: None };
        }
        let Some(member) = self.members.get_mut(who) else { return };
        member.due_ms = None;
        let before = std::mem::replace(&mut member.state, MemberState::Joined);
        if before != MemberState::Joined {
            if member.may_record() {
                let record = ConferenceRecord::Joined { who: who.to_owned(), at_ms: self.now_ms };
                self.out.push(ConferenceOutput::Record(record));
            }
            self.has_joined(who.to_owned());
        }
    }

    pub(super) fn drop_legs(&mut self, who: &str, but: Option<LegId>, reason: Option<Reason>) {
        let legs = self.legs.iter().filter(|(leg, of)| of.who == who && Some(**leg) != but);
        let legs: Vec<LegId> = legs.map(|(leg, _)| *leg).collect();
        for leg in legs {
            self.legs.remove(&leg);
            self.out.push(ConferenceOutput::HangUp { leg, reason });
        }
    }

    /// A leg has ended by itself.
    fn gone(&mut self, leg: LegId, who: &str, outcome: MemberState, why: AbsenceReason) {
        let Some(MemberLeg { state, .. }) = self.legs.remove(&leg) else { return };
        let Some(member) = self.members.get_mut(who) else { return };
        match state {
            MemberLegState::Ringing { .. } | MemberLegState::Asked { .. } => {
                member.failed(outcome);
                self.is_try_over(who);
            }
            MemberLegState::In { .. } => {
                member.state = MemberState::Left;
                if why == AbsenceReason::Lost && !member.dials.is_empty() {
                    member.again_at(self.now_ms);
                }
                self.left(who, why);
            }
        }
    }

    fn left(&mut self, who: &str, why: AbsenceReason) {
        if self.members.get_mut(who).is_some_and(Member::may_record) {
            let record = ConferenceRecord::Left { who: who.to_owned(), at_ms: self.now_ms, why };
            self.out.push(ConferenceOutput::Record(record));
        }
    }

    /// Out with a member, whatever it is doing.
    pub(super) fn take_out(&mut self, who: &str, state: MemberState, why: AbsenceReason) {
        let elsewhere = state == MemberState::Elsewhere;
        self.drop_legs(who, None, elsewhere.then_some(Reason::CompletedElsewhere));
        let Some(member) = self.members.get_mut(who) else { return };
        member.due_ms = None;
        let before = std::mem::replace(&mut member.state, state);
        if before == MemberState::Joined {
            self.left(who, why);
        }
    }

    pub(super) fn call_in(&mut self, leg: LegId, number: String, enters: bool) {
        if self.legs.contains_key(&leg) {
            return;
        }
        let mut members = self.members.iter();
        let known = members.find(|(who, member)| **who == number || member.has(&number));
        let known = known.map(|(who, member)| (who.clone(), member.state));
        let locked = self.rules.locked;
        let (who, refused) = match known {
            Some((who, _)) if self.rules.removed.contains(&who) => (who, Some(403)),
            // Another telephone of somebody who is in it.
            Some((who, MemberState::Joined)) => (who, None),
            Some((who, _)) => (who, locked.then_some(403)),
            None if locked || !self.open || !enters || self.rules.removed.contains(&number) => {
                (number, Some(403))
            }
            None if self.members.len() >= MEMBERS_MAX && !self.forget_a_guest() => {
                (number, Some(486))
            }
            None => (number, None),
        };
        if let Some(code) = refused {
            self.out.push(ConferenceOutput::Refuse { leg, code });
            return;
        }
        self.let_in(leg, &who);
    }

    pub(super) fn let_in(&mut self, leg: LegId, who: &str) {
        self.members.entry(who.to_owned()).or_insert_with(|| Member::new(Vec::new(), None));
        let state = MemberLegState::In { mute: None };
        self.legs.insert(leg, MemberLeg { who: who.to_owned(), state });
        self.out.push(ConferenceOutput::Answer { leg, who: who.to_owned() });
        self.join(leg, who);
    }

    /// One who came by itself and has left makes room.
    pub(super) fn forget_a_guest(&mut self) -> bool {
        let mut members = self.members.iter();
        let left = members.find(|(_, one)| one.dials.is_empty() && one.state == MemberState::Left);
        let left = left.map(|(who, _)| who.clone());
        left.is_some_and(|who| self.members.remove(&who).is_some())
    }

    /// Legs that were waited for long enough.
    pub(super) fn give_up(&mut self) {
        let now_ms = self.now_ms;
        let over = |stage: MemberLegState| match stage {
            MemberLegState::Ringing { until_ms } | MemberLegState::Asked { until_ms } => {
                now_ms >= until_ms
            }
            MemberLegState::In { .. } => false,
        };
        let late = self.legs.iter().filter(|(_, leg)| over(leg.state));
        let late: Vec<(LegId, String)> = late.map(|(leg, of)| (*leg, of.who.clone())).collect();
        for (leg, who) in late {
            self.out.push(ConferenceOutput::HangUp { leg, reason: None });
            self.gone(leg, &who, MemberState::NoAnswer, AbsenceReason::HungUp);
        }
        let lost = self.placing.iter().filter(|(_, (_, until_ms))| now_ms >= *until_ms);
        let lost: Vec<DialId> = lost.map(|(dial, _)| *dial).collect();
        for dial in lost {
            self.not_placed(dial, NotPlaced::Unreachable);
        }
    }
}
