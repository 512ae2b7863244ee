//! What one other site is still to be told, one thing at a time: its part of the
//! order, an audio link that is closed, orders of people, and the newest picture. What
//! got no answer is said again, ever more seldom, while the site can be reached;
//! an order of a person is not carried out long after it was given.

use std::collections::VecDeque;
use std::time::Duration;

use tokio::time::Instant;
use weir_media_rules::conference::ConferenceSnapshot;

use super::wire::{self, ConferenceAnswer, ConferenceRequest, OpenBranch};

const ORDERS_MAX: usize = 32;
/// A person who ordered something waits no longer.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(30);
const RETRY_DELAY: Duration = Duration::from_secs(1);
const AGAIN_MAX: u32 = 5;

#[derive(Debug, Clone)]
struct QueuedRequest {
    order: wire::ConferenceCommand,
    rank: u8,
    until: Instant,
}

/// What is on its way and not answered.
#[derive(Debug)]
enum PendingRequest {
    Open,
    Closed(u16),
    Order(QueuedRequest),
    Snapshot(Box<ConferenceSnapshot>),
}

/// What an answer means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum AnswerMeaning {
    /// It takes part from now on.
    Opened,
    /// It has heard the end.
    KnowsEnd,
    /// It knows of no such conference.
    Unknown,
    /// It has heard that an audio link is closed.
    Closed,
    Nothing,
}

/// The conference messages that still have to be sent to one other site.
#[derive(Debug, Default)]
pub(super) struct SiteOutbox {
    pub(super) up: bool,
    /// It takes part, as far as is known. A root always does.
    pub(super) opened: bool,
    pub(super) knows_end: bool,
    /// It did when another node held the conference.
    pub(super) took_part: bool,
    snapshot: Option<Box<ConferenceSnapshot>>,
    closed: Option<u16>,
    orders: VecDeque<QueuedRequest>,
    flight: Option<PendingRequest>,
    retry_at: Option<Instant>,
    tries: u32,
}

impl SiteOutbox {
    pub(super) fn new(opened: bool, up: bool) -> Self {
        Self { opened, up, ..Self::default() }
    }

    /// The newest replaces what is unsent.
    pub(super) fn queue_snapshot(&mut self, snapshot: Box<ConferenceSnapshot>) {
        self.snapshot = Some(snapshot);
    }

    /// Nobody listens at this channel of ours any more.
    pub(super) fn audio_link_closed(&mut self, channel: u16) {
        self.closed = Some(channel);
    }

    pub(super) fn order(&mut self, now: Instant, order: wire::ConferenceCommand, rank: u8) {
        if self.orders.len() < ORDERS_MAX {
            self.orders.push_back(QueuedRequest { order, rank, until: now + COMMAND_TIMEOUT });
        }
    }

    /// The way is there again: at once.
    pub(super) fn retry_now(&mut self) {
        (self.retry_at, self.tries) = (None, 0);
    }

    pub(super) fn is_flying(&self) -> bool {
        self.flight.is_some()
    }

    /// Whether nothing more is to be said.
    pub(super) fn is_idle(&self) -> bool {
        let waits = self.snapshot.is_some() || self.closed.is_some() || !self.orders.is_empty();
        self.opened && !waits && self.flight.is_none()
    }

    /// When to ask for [`Self::next`] again.
    pub(super) fn due(&self) -> Option<Instant> {
        let waits = self.up && self.flight.is_none() && !self.knows_end && !self.is_idle();
        self.retry_at.filter(|_| waits)
    }

    /// What to send now. `open` makes the site's part of the order.
    pub(super) fn next(
        &mut self,
        now: Instant,
        room: u64,
        open: impl FnOnce() -> Option<OpenBranch>,
    ) -> Option<ConferenceRequest> {
        self.orders.retain(|ordered| now < ordered.until);
        if !self.up || self.flight.is_some() || self.retry_at.is_some_and(|again| now < again) {
            return None;
        }
        if !self.opened {
            let open = open()?;
            self.flight = Some(PendingRequest::Open);
            return Some(ConferenceRequest::Open(Box::new(open)));
        }
        if let Some(channel) = self.closed.take() {
            self.flight = Some(PendingRequest::Closed(channel));
            return Some(ConferenceRequest::AudioLinkClosed { room, channel });
        }
        if let Some(ordered) = self.orders.pop_front() {
            let QueuedRequest { order, rank, .. } = ordered.clone();
            self.flight = Some(PendingRequest::Order(ordered));
            return Some(ConferenceRequest::Order { room, order, rank });
        }
        let snapshot = self.snapshot.take()?;
        let sent = wire::ConferenceStatus::of((*snapshot).clone());
        self.flight = Some(PendingRequest::Snapshot(snapshot));
        Some(ConferenceRequest::Tell(Box::new(sent)))
    }

    pub(super) fn answered(
        &mut self,
        now: Instant,
        answer: &Result<ConferenceAnswer, String>,
    ) -> AnswerMeaning {
        let Some(flight) = self.flight.take() else { return AnswerMeaning::Nothing };
        match answer {
            Ok(ConferenceAnswer::Done) => {
                self.retry_now();
                self.done(&flight)
            }
            Ok(ConferenceAnswer::Unknown) => {
                self.closed = None;
                match flight {
                    // Said at once, it would be as unknown.
                    PendingRequest::Order(_) => self.later(now, flight),
                    PendingRequest::Open
                    | PendingRequest::Closed(_)
                    | PendingRequest::Snapshot(_) => self.retry_now(),
                }
                AnswerMeaning::Unknown
            }
            Ok(ConferenceAnswer::Refused { .. } | ConferenceAnswer::AudioLink { .. }) | Err(_) => {
                self.later(now, flight);
                AnswerMeaning::Nothing
            }
        }
    }

    fn later(&mut self, now: Instant, flight: PendingRequest) {
        self.retry_at = Some(now + RETRY_DELAY * (1 << self.tries.min(AGAIN_MAX)));
        self.tries = self.tries.saturating_add(1);
        self.put_back(flight);
    }

    fn done(&mut self, flight: &PendingRequest) -> AnswerMeaning {
        match flight {
            PendingRequest::Open => {
                self.opened = true;
                AnswerMeaning::Opened
            }
            PendingRequest::Snapshot(snapshot) if snapshot.rules.ended => AnswerMeaning::KnowsEnd,
            PendingRequest::Closed(_) => AnswerMeaning::Closed,
            PendingRequest::Order(_) | PendingRequest::Snapshot(_) => AnswerMeaning::Nothing,
        }
    }

    fn put_back(&mut self, flight: PendingRequest) {
        match flight {
            PendingRequest::Open => {}
            PendingRequest::Closed(channel) => _ = self.closed.get_or_insert(channel),
            PendingRequest::Order(ordered) => self.orders.push_front(ordered),
            PendingRequest::Snapshot(snapshot) => _ = self.snapshot.get_or_insert(snapshot),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The root has forgotten the conference, and somebody here invites a guest.
    #[test]
    fn an_order_for_a_conference_that_is_unknown_there_waits() {
        let now = Instant::now();
        let mut outbox = SiteOutbox::new(true, true);
        outbox.order(now, wire::ConferenceCommand::Redial("li".into()), 1);
        let mut sent = 0;
        for ms in 0..30_000 {
            let now = now + Duration::from_millis(ms);
            if outbox.next(now, 7, || None).is_some() {
                sent += 1;
                assert_eq!(
                    outbox.answered(now, &Ok(ConferenceAnswer::Unknown)),
                    AnswerMeaning::Unknown
                );
            }
        }
        assert_eq!(sent, 5);
    }
}
