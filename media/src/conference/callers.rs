//! Callers who dial into a conference: let in, or refused with the reason.

use weir_media_rules::conference::{ConferenceInput, LegId, MemberState};
use weir_media_rules::sip::reason::Reason;
use weir_model::both;

use super::calls::read_offer;
use super::legs::{BrowserCall, ConferenceLeg, LineEnd};
use super::parts::Guest;
use super::task::ConferenceTask;
use crate::leg::RoomCall;

const LOCKED: &str =
    both!("会商已锁定，请联系发起人", "the conference is locked; ask whoever called it");
const REMOVED: &str = both!(
    "您已被移出本会商，请联系发起人",
    "you were removed from this conference; ask whoever called it"
);

/// What a caller is told who is not let in.
fn words(code: u16) -> &'static str {
    match code {
        403 => {
            both!(
                "您未受邀参加本会商，请让与会者邀请您",
                "you are not invited to this conference; ask somebody in it to invite you"
            )
        }
        486 => both!("会商人数已满，请稍后再拨", "the conference is full; try again later"),
        480 => both!("会商已结束", "the conference has ended"),
        _ => both!("暂时无法加入会商，请稍后再拨", "you cannot join now; try again later"),
    }
}

impl ConferenceTask {
    /// Somebody calls the room.
    pub(super) async fn call_in(&mut self, incoming: RoomCall) -> Option<ConferenceInput> {
        let from = incoming.from.clone();
        let leg = self.add_caller(incoming).await?;
        let (number, enters) = self.known_as(from);
        Some(ConferenceInput::CallIn { leg, number, enters })
    }

    pub(super) async fn seat(&mut self, seat: BrowserCall) -> Option<ConferenceInput> {
        let who = seat.call.from.clone();
        let leg = self.add_caller(seat.call).await?;
        self.legs.get_mut(leg)?.seat = Some(seat.member);
        Some(ConferenceInput::Seat { leg, who })
    }

    /// Tells a seat why the conference ends or refuses its line.
    pub(super) fn end_seat(&self, leg: &mut ConferenceLeg, reason: Option<Reason>) {
        let (Some(seat), rules) = (leg.seat.take(), self.focus.rules()) else { return };
        let end = match reason {
            Some(Reason::CompletedElsewhere) => LineEnd::Replaced,
            _ if rules.ended => LineEnd::Ended,
            _ if rules.removed.contains(&leg.number) => LineEnd::Removed,
            _ => return,
        };
        let _gone = seat.end.send(end);
    }

    /// `None`: it was refused.
    async fn add_caller(&mut self, incoming: RoomCall) -> Option<LegId> {
        let RoomCall { from, offer, address, leg: call, .. } = incoming;
        if self.finished {
            call.refuse(480, words(480)).await;
            return None;
        }
        let offer = match read_offer(&offer) {
            Ok(offer) => offer,
            Err(error) => {
                self.conferences.report_refused(
                    &from,
                    &self.about.number,
                    error.code(),
                    &error.to_string(),
                );
                call.refuse_media(error).await;
                return None;
            }
        };
        let place = match self.open_input() {
            Ok(place) => place,
            Err(error) => {
                let reason = error.to_string();
                self.conferences.report_refused(&from, &self.about.number, 503, &reason);
                call.refuse(503, &reason).await;
                return None;
            }
        };
        let mut leg = ConferenceLeg::new(call, address, &from, place);
        leg.offer = offer;
        Some(self.legs.add(leg))
    }

    /// By what name a caller takes part, and whether it may without an invitation.
    pub(super) fn known_as(&self, from: String) -> (String, bool) {
        let Guest { person, enters } = (self.conferences.guest)(&from, &self.about.number);
        let invited = |who: &String| {
            let seen = self.focus.members().into_iter().find(|seen| seen.who == *who);
            // Its own site may not have told of it yet.
            let named = || self.about.members.iter().any(|one| one.who == *who);
            seen.map(|seen| seen.state).or_else(|| named().then_some(MemberState::Invited))
        };
        match person.and_then(|who| Some((invited(&who)?, who))) {
            // Beside the first telephone.
            Some((MemberState::Joined, _)) => (from, true),
            // By another one than was rung.
            Some((_, who)) => (who, true),
            None => (from, enters),
        }
    }

    fn why_not(&self, code: u16, number: &str) -> &'static str {
        let person = (self.conferences.guest)(number, &self.about.number).person;
        let rules = self.focus.rules();
        let is_removed = |who: &str| rules.removed.contains(who);
        match code {
            403 if is_removed(number) || person.as_deref().is_some_and(is_removed) => REMOVED,
            403 if rules.locked => LOCKED,
            _ => words(code),
        }
    }

    pub(super) async fn refuse(&mut self, leg: LegId, code: u16) {
        if self.give_back(leg) {
            return;
        }
        self.leg_members.remove(&leg);
        if let Some(mut leg) = self.legs.remove(leg) {
            self.end_seat(&mut leg, None);
            let reason = self.why_not(code, &leg.number);
            self.conferences.report_refused(&leg.number, &self.about.number, code, reason);
            leg.call.refuse(code, reason).await;
        }
    }
}
