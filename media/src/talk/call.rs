//! The call of one terminal: how it is rung or answered, and its offers and answers (RFC 3264).
//! Like a conference it speaks G.711 only.

use std::net::SocketAddr;
use std::time::Duration;

use tokio::time::{Instant, timeout_at};
use tokio_util::task::TaskTracker;
use weir_media_rules::dtmf;
use weir_media_rules::leg::{Dial, LegEvent, NotPlaced};
use weir_sip::ReinvitePolicy;

use crate::leg::{DialOrder, Dialler, Leg, TalkMedia, Telephones, random_call_id};

/// The other site and SIP give up later than we do.
const ANSWER_MARGIN_DELAY: Duration = Duration::from_secs(5);

/// Who is rung, and what he is shown.
#[derive(Debug, Clone)]
pub struct TalkDial {
    /// Tried one after the other while none takes the call: lines to the public network.
    pub dials: Vec<Dial>,
    pub from: String,
    pub from_name: String,
    pub ring_timeout: Duration,
    /// Telephones are asked to answer by themselves.
    pub is_intercom: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RingFailure {
    NotRegistered,
    /// No line, port or link is to be had.
    Unreachable,
    Busy,
    NoAnswer,
    Refused,
}

/// What an event of the leg amounts to.
pub(super) enum CallChange {
    None,
    Media,
    Key { digit: char, held_ms: u64 },
    Ended { is_lost: bool },
}

pub(super) struct TalkCallLeg {
    pub(super) leg: Leg,
    pub(super) media: TalkMedia,
}

impl TalkCallLeg {
    pub(super) async fn ring(
        dialler: &Dialler,
        tasks: &TaskTracker,
        order: &TalkDial,
        at: SocketAddr,
    ) -> Result<Self, RingFailure> {
        let mut failure = RingFailure::Unreachable;
        for dial in &order.dials {
            match Self::ring_one(dialler, tasks, order, dial.clone(), at).await {
                Err(next @ (RingFailure::NotRegistered | RingFailure::Unreachable)) => {
                    failure = next
                }
                decided => return decided,
            }
        }
        Err(failure)
    }

    async fn ring_one(
        dialler: &Dialler,
        tasks: &TaskTracker,
        order: &TalkDial,
        dial: Dial,
        at: SocketAddr,
    ) -> Result<Self, RingFailure> {
        let id = random_call_id();
        let mut media = TalkMedia::new(at);
        let call = DialOrder {
            id,
            conversation: id.into(),
            is_intercom: order.is_intercom && dial.dial.is_none(),
            dial,
            from: order.from.clone(),
            from_name: order.from_name.clone(),
            came_through: String::new(),
            offer: media.offer(),
            fallback_offer: None,
            answer_within: order.ring_timeout + ANSWER_MARGIN_DELAY,
            max_forwards: 70,
            reinvites: ReinvitePolicy::Ask,
            emergency: false,
            is_ordered: true,
            diversion: None,
        };
        let mut rung = Telephones::ring(dialler, call, tasks).await.map_err(|why| match why {
            NotPlaced::NotRegistered => RingFailure::NotRegistered,
            _ => RingFailure::Unreachable,
        })?;
        let (until, mut has_rung) = (Instant::now() + order.ring_timeout, false);
        let answer = loop {
            return Err(match timeout_at(until, rung.next()).await {
                Ok(LegEvent::Answered { sdp }) => break sdp,
                Ok(LegEvent::Ringing { .. }) => {
                    has_rung = true;
                    continue;
                }
                // The reject key of most telephones says "busy".
                Ok(LegEvent::Refused { code: 486 | 600 }) if !has_rung => RingFailure::Busy,
                Ok(LegEvent::Refused { code: 408 | 480 | 487 }) => RingFailure::NoAnswer,
                Ok(LegEvent::Refused { code: 500..=599 } | LegEvent::Lost) => {
                    RingFailure::Unreachable
                }
                Ok(LegEvent::Refused { .. }) => RingFailure::Refused,
                Ok(event) if !event.is_last() => continue,
                Ok(_) | Err(_) => RingFailure::NoAnswer,
            });
        };
        let leg = rung.into_answered().filter(|_| media.take_answer(&answer));
        let leg = leg.ok_or(RingFailure::Refused)?;
        Ok(Self { media: TalkMedia { signals_from: leg.peer(), ..media }, leg })
    }

    /// Waits for the answer to our offer, or for the code of a refusal.
    pub(super) async fn answered(&mut self) -> Result<(), u16> {
        loop {
            match self.leg.next().await {
                LegEvent::Answered { sdp } => {
                    return self.media.take_answer(&sdp).then_some(()).ok_or(488);
                }
                LegEvent::Refused { code } => return Err(code),
                event if event.is_last() => return Err(480),
                _ => {}
            }
        }
    }

    /// `None`: it has no G.711, and was refused.
    pub(super) async fn answer(leg: Leg, offer: &str, at: SocketAddr) -> Option<Self> {
        let mut media = TalkMedia { signals_from: leg.peer(), ..TalkMedia::new(at) };
        match media.answer(offer) {
            Ok(answer) => leg.answer(answer).await,
            Err(error) => {
                leg.refuse_media(error).await;
                return None;
            }
        }
        Some(Self { leg, media })
    }

    pub(super) async fn handle(&mut self, event: LegEvent) -> CallChange {
        self.media.signals_from = self.leg.peer();
        match event {
            LegEvent::Reinvite { sdp } => match self.media.answer(&sdp) {
                Ok(answer) => self.leg.accept_reinvite(answer).await,
                Err(error) => self.leg.refuse_media(error).await,
            },
            LegEvent::Acked { sdp } | LegEvent::ReinviteAccepted { sdp } if !sdp.is_empty() => {
                if !self.media.take_answer(&sdp) && self.media.theirs.is_none() {
                    return CallChange::Ended { is_lost: false };
                }
            }
            LegEvent::Acked { .. } => {}
            LegEvent::Info { content_type, body } => {
                return dtmf::info::read(&content_type, &body).map_or(CallChange::None, |key| {
                    CallChange::Key { digit: key.digit, held_ms: key.duration_ms.into() }
                });
            }
            LegEvent::Lost | LegEvent::Forgotten => return CallChange::Ended { is_lost: true },
            event if event.is_last() => return CallChange::Ended { is_lost: false },
            _ => return CallChange::None,
        }
        CallChange::Media
    }
}
