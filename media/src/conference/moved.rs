//! Somebody who talks in a call is moved into a conference without being rung: a re-INVITE offers
//! the mixer's port. A party that the conference or its own telephone refuses is given back.

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;
use weir_media_rules::call::StayingParty;
use weir_media_rules::conference::{ConferenceInput, LegId, MemberState};

use super::legs::{ConferenceLeg, OfferedInput};
use super::site_conferences::ConferenceMessage;
use super::task::ConferenceTask;
use crate::leg::Leg;
use crate::rtp::mixer::negotiation;

/// A re-INVITE that nobody answers has failed by then (RFC 3261 timer B).
const MOVE_TIMEOUT: Duration = Duration::from_secs(40);

/// Somebody on the line, taken out of a call.
#[derive(Debug)]
pub(crate) struct MovedParty {
    pub(crate) leg: Leg,
    pub(crate) number: String,
    pub(crate) staying: StayingParty,
    /// The last RTP sequence number that it was sent. Some telephones take no lower ones.
    pub(crate) seq: u16,
}

/// Where parties of calls enter one conference.
#[derive(Debug, Clone)]
pub struct ConferenceInlet(pub(super) mpsc::Sender<ConferenceMessage>);

impl ConferenceInlet {
    /// Returns the leg if it was not taken. `None`: it is in the conference, or has hung up.
    pub(crate) async fn admit(&self, party: MovedParty) -> Option<Leg> {
        let Ok(permit) = self.0.try_reserve() else { return Some(party.leg) };
        let (give_back, given_back) = oneshot::channel();
        permit.send(ConferenceMessage::MoveIn(Box::new(party), give_back));
        timeout(MOVE_TIMEOUT, given_back).await.ok()?.ok()
    }
}

impl ConferenceTask {
    pub(super) fn move_in(
        &mut self,
        MovedParty { leg: call, number, staying, seq }: MovedParty,
        give_back: oneshot::Sender<Leg>,
    ) -> Option<ConferenceInput> {
        let tag = self.tag();
        let input = self.room.add_continued(tag, seq).ok().filter(|_| !self.finished);
        let Some((at, input)) = input.and_then(|input| Some((input.address()?, input))) else {
            // A leg that nobody waits for is hung up.
            let _ = give_back.send(call);
            return None;
        };
        input.deafen(true);
        input.mute(true);
        let writer = staying.writer_at(at);
        let offered = negotiation::offered(&writer);
        let input = OfferedInput { mixer_input: Arc::new(input), tag, writer, offered };
        let peer = call.peer();
        let mut leg = ConferenceLeg::new(call, peer, &number, input);
        leg.give_back = Some(give_back);
        let leg = self.legs.add(leg);
        let (number, _) = self.known_as(number);
        Some(ConferenceInput::CallIn { leg, number: self.unused_name(number), enters: true })
    }

    /// Callers through a gateway may all show its number, and one would replace the other.
    fn unused_name(&self, number: String) -> String {
        let members = self.focus.members();
        let is_used = |name: &String| {
            members.iter().any(|one| one.who == *name && one.state == MemberState::Joined)
        };
        let mut name = number.clone();
        for nth in 2..=members.len() + 1 {
            if is_used(&name) {
                name = format!("{number} ({nth})");
            }
        }
        name
    }

    /// Whether it was being moved in; it is taken out then.
    pub(super) fn give_back(&mut self, id: LegId) -> bool {
        let Some(give_back) = self.legs.get_mut(id).and_then(|leg| leg.give_back.take()) else {
            return false;
        };
        if let Some(leg) = self.take_leg(id) {
            // As above.
            let _ = give_back.send(leg.call);
        }
        true
    }
}
