//! Members who take part by a browser's seat in a video meeting. A seat's line takes the place of
//! the person's telephone at every site. The telephone is rung again on request, and when the line
//! is lost, as for any lost leg; a line that is hung up rings nothing.

use super::Focus;
use super::order::{AbsenceReason, ConferenceOutput, LegId, MEMBERS_MAX, MemberState};

/// How long a request to ring a seated member waits for the news that his line has ended.
const RECALL_TIMEOUT_MS: u64 = 15_000;

impl Focus {
    /// The host has admitted the seat, so neither a lock nor a missing invitation keeps it out.
    pub(super) fn take_seat(&mut self, leg: LegId, who: String) {
        if self.legs.contains_key(&leg) {
            return;
        }
        let is_full = self.members.len() >= MEMBERS_MAX && !self.members.contains_key(&who);
        if self.rules.removed.contains(&who) {
            self.out.push(ConferenceOutput::Refuse { leg, code: 403 });
        } else if is_full && !self.forget_a_guest() {
            self.out.push(ConferenceOutput::Refuse { leg, code: 486 });
        } else {
            self.recalls.remove(&who);
            self.seats.insert(who.clone(), leg);
            self.let_in(leg, &who);
            self.urgent = true;
        }
    }

    /// The person behind a member who is known by number has taken a seat under his own name.
    pub(super) fn displace(&mut self, who: &str) {
        if self.members.get(who).is_some_and(|member| member.state != MemberState::Removed) {
            self.take_out(who, MemberState::Elsewhere, AbsenceReason::Elsewhere);
        }
    }

    pub(super) fn has_seat_here(&self, who: &str) -> bool {
        self.seats.get(who).is_some_and(|leg| self.legs.contains_key(leg))
    }

    fn has_seat(&self, who: &str) -> bool {
        let mut elsewhere = self.seen().filter(|seen| seen.who == who && seen.is_seat);
        self.has_seat_here(who) || elsewhere.any(|seen| !self.missing().contains(&seen.site))
    }

    /// "Call my telephone" ends the line and asks for the call, and the request may arrive first.
    pub(super) fn recall_if_seated(&mut self, who: &str) {
        if self.members.contains_key(who) && self.has_seat(who) {
            self.recalls.insert(who.to_owned(), self.now_ms.saturating_add(RECALL_TIMEOUT_MS));
        }
    }

    pub(super) fn settle_seats(&mut self) {
        let (now_ms, legs) = (self.now_ms, &self.legs);
        self.seats.retain(|_, leg| legs.contains_key(leg));
        self.recalls.retain(|_, until_ms| now_ms < *until_ms);
        let due = self.recalls.keys().filter(|who| !self.has_seat(who));
        for who in due.cloned().collect::<Vec<String>>() {
            self.recalls.remove(&who);
            let member = self.members.get_mut(&who);
            if let Some(member) = member.filter(|member| member.state == MemberState::Left) {
                member.again_at(now_ms);
            }
        }
    }
}
