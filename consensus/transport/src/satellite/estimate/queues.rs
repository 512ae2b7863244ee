//! What packets waited on the way of late, beyond the shortest round trip: a queue
//! stands where even the quickest of them had to. Pure. It refuses to take for a queue
//! what a host or a modem held back while it did something else.

use std::collections::VecDeque;
use std::time::{Duration, Instant};

/// A queue is what the fastest of the samples of so long has waited.
pub(super) const QUEUE_WINDOW: Duration = Duration::from_millis(400);
pub(super) const STANDING_SAMPLES: usize = 3;
/// On a thin link so few take longer than that.
const THIN_LINK_QUEUE_WINDOW: Duration = Duration::from_secs(1);
/// A way, or a host, from which nothing comes for so long stands still: what it held back
/// comes at once then, and only who waited least of it says what stands in a queue.
pub(super) const STALL_DURATION_MIN: Duration = Duration::from_millis(200);
const STALL_RELEASE_WINDOW: Duration = Duration::from_millis(15);
pub(super) const SPAN_MAX: Duration = Duration::from_secs(2);
pub(super) const KEPT_MAX: usize = 512;

/// What was acknowledged at once has waited at least so long.
#[derive(Debug, Clone, Copy)]
struct PacketWait {
    at: Instant,
    least: Duration,
    packets: usize,
}

impl PacketWait {
    /// Two as one acknowledgement has them; more were held back together.
    fn samples(&self) -> usize {
        if self.packets == 2 { 2 } else { 1 }
    }
}

/// How long recent packets waited beyond the shortest round trip.
#[derive(Debug, Default)]
pub(super) struct Queues(VecDeque<PacketWait>);

impl Queues {
    pub(super) fn note(&mut self, now: Instant, queue: Duration) {
        let at_once =
            |last: &PacketWait| now.saturating_duration_since(last.at) < STALL_RELEASE_WINDOW;
        match self.0.back_mut().filter(|last| at_once(last)) {
            Some(last) => {
                last.least = queue.min(last.least);
                last.packets += 1;
            }
            None => self.0.push_back(PacketWait { at: now, least: queue, packets: 1 }),
        }
    }

    pub(super) fn forget(&mut self, now: Instant) {
        let old = |wait: &PacketWait| now.saturating_duration_since(wait.at) > SPAN_MAX;
        while self.0.len() > KEPT_MAX || self.0.front().is_some_and(old) {
            self.0.pop_front();
        }
    }

    pub(super) fn clear(&mut self) {
        self.0.clear();
    }

    /// The least that lately waited, and how many did.
    pub(super) fn standing(
        &self,
        now: Instant,
        after: Option<Instant>,
    ) -> Option<(Duration, usize)> {
        let (mut count, mut least) = (0, None);
        let before = self.0.iter().rev().skip(1).map(|wait| Some(wait.at)).chain([None]);
        for (wait, before) in self.0.iter().rev().zip(before) {
            if after.is_some_and(|after| wait.at <= after) {
                break;
            }
            // More of it may come yet.
            let silent = before.is_some_and(|before| {
                wait.at.saturating_duration_since(before) >= STALL_DURATION_MIN
            });
            if silent && now.saturating_duration_since(wait.at) < STALL_RELEASE_WINDOW {
                continue;
            }
            let most = if count < STANDING_SAMPLES { THIN_LINK_QUEUE_WINDOW } else { QUEUE_WINDOW };
            if now.saturating_duration_since(wait.at) > most {
                break;
            }
            count += wait.samples();
            least = Some(least.map_or(wait.least, |least: Duration| least.min(wait.least)));
        }
        least.map(|least| (least, count))
    }
}
