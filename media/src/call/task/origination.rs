//! Somebody is rung in order to be connected once he has answered: an agent for a caller who waits,
//! or whoever wanted to be called back. His own forwarding does not count.

use std::time::Duration;

use tokio::time::{Instant, timeout_at};
use weir_media_rules::call::{Dial, StayingParty};
use weir_media_rules::leg::{LegEvent, NotPlaced};
use weir_media_rules::queue::RingOutcome;
use weir_media_rules::sip::sdp::{Audio, SdpWriter, read_answer};
use weir_model::id::CallId;
use weir_sip::ReinvitePolicy;

use crate::call::order::OriginationOrder;
use crate::call::parted::{Parted, PartedLeg, RecordedBy};
use crate::call::parts::CallParts;
use crate::leg::{DialOrder, Leg, SavedLeg, Telephones, random_call_id};
use crate::rtp::MediaPort;

pub(super) const MAX_FORWARDS: u8 = 70;
/// The other site gives up later than this one.
const ANSWER_MARGIN_DELAY: Duration = Duration::from_secs(5);

/// Dropped, it rings no more.
pub(super) struct Origination {
    order: OriginationOrder,
    id: CallId,
    telephones: Telephones,
    writer: SdpWriter,
    until: Instant,
    /// What is offered; his call goes on there.
    port: MediaPort,
}

pub(super) enum OriginationEvent {
    Rings,
    Answered(Audio),
    Failed(RingOutcome),
}

impl Origination {
    pub(super) async fn start(
        parts: &CallParts,
        order: OriginationOrder,
    ) -> Result<Self, RingOutcome> {
        let port = parts.relay.port().map_err(|_| RingOutcome::Withdrawn)?;
        let id = random_call_id();
        let [a, b, c, d, ..] = id.0;
        let session = u32::from_be_bytes([a, b, c, d]) >> 1;
        let mut writer = SdpWriter::new(session.into(), port.address());
        // Another site believes this one about its own numbers only.
        let (from, from_name) = match order.at.as_ref().and(order.line.clone()) {
            Some(line) => (line, order.from.clone()),
            None => (order.from.clone(), order.from_name.clone()),
        };
        let dial = DialOrder {
            id,
            conversation: order.conversation,
            dial: Dial { number: order.number.clone(), dial: None, at: order.at.clone() },
            from,
            from_name,
            came_through: String::new(),
            offer: writer.own_offer(),
            fallback_offer: None,
            answer_within: order.ring_timeout + ANSWER_MARGIN_DELAY,
            max_forwards: MAX_FORWARDS,
            reinvites: ReinvitePolicy::Ask,
            emergency: false,
            is_intercom: false,
            is_ordered: false,
            diversion: None,
        };
        let telephones = match Telephones::ring(&parts.dialler, dial, &parts.tasks).await {
            Ok(telephones) => telephones,
            Err(why) if why == NotPlaced::Full || order.at.is_some() => {
                return Err(RingOutcome::Withdrawn);
            }
            Err(_) => return Err(RingOutcome::Missed),
        };
        let until = Instant::now() + order.ring_timeout;
        Ok(Self { order, id, telephones, writer, until, port })
    }

    /// Dropping an unfinished wait loses nothing.
    pub(super) async fn next(&mut self) -> OriginationEvent {
        let is_remote = self.order.at.is_some();
        match timeout_at(self.until, self.telephones.next()).await {
            Ok(LegEvent::Answered { sdp }) => match read_answer(&sdp, &self.writer.own_audio()) {
                Ok(session) => OriginationEvent::Answered(session.audio),
                Err(_) => OriginationEvent::Failed(RingOutcome::Missed),
            },
            Ok(LegEvent::Refused { code: 403 | 500..=599 }) if is_remote => {
                OriginationEvent::Failed(RingOutcome::Refused)
            }
            Ok(LegEvent::Lost) if is_remote => OriginationEvent::Failed(RingOutcome::Withdrawn),
            Ok(event) if !event.is_last() => OriginationEvent::Rings,
            _ => OriginationEvent::Failed(RingOutcome::Missed),
        }
    }

    /// Whoever has answered, or why nobody has.
    pub(super) async fn wait(mut self, parts: &CallParts) -> Result<PartedLeg, RingOutcome> {
        loop {
            match self.next().await {
                OriginationEvent::Rings => {}
                OriginationEvent::Answered(audio) => return self.into_party(parts, audio),
                OriginationEvent::Failed(outcome) => {
                    self.withdraw(parts);
                    return Err(outcome);
                }
            }
        }
    }

    pub(super) fn into_party(
        self,
        parts: &CallParts,
        audio: Audio,
    ) -> Result<PartedLeg, RingOutcome> {
        let leg = self.telephones.into_answered().ok_or(RingOutcome::Missed)?;
        let OriginationOrder { number, at, conversation, .. } = self.order;
        let who = Parted {
            staying: StayingParty::answered(self.writer, audio),
            seq: 0,
            name: (parts.names)(&number),
            number,
            line: None,
            at,
            known_as: matches!(leg, Leg::Console(_)).then_some(self.id),
            conversation,
            recorded: RecordedBy::default(),
        };
        Ok(PartedLeg { leg, who, port: Some(self.port) })
    }

    pub(super) fn withdraw(self, parts: &CallParts) {
        parts.tasks.spawn(self.telephones.hang_up());
    }

    /// What the next life has to silence.
    pub(super) async fn saved(&self) -> Vec<SavedLeg> {
        let mut saved = Vec::new();
        for leg in self.telephones.legs() {
            saved.extend(leg.saved(true).await);
        }
        saved
    }
}
