//! How replays end, and how long they hold the one turn that they share.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use weir_ops::{Counted, Metrics, Scrape};

#[derive(Debug, Clone, Copy)]
pub(super) enum ReplayResult {
    Whole,
    /// A list reached its limit.
    Incomplete,
    /// It did not get its turn.
    Busy,
    Failed,
}

#[derive(Debug, Default)]
pub struct ReplayCounters {
    whole: AtomicU64,
    incomplete: AtomicU64,
    busy: AtomicU64,
    failed: AtomicU64,
    spent_us: AtomicU64,
}

impl ReplayCounters {
    pub(super) fn count(&self, result: ReplayResult, spent: Duration) {
        let counter = match result {
            ReplayResult::Whole => &self.whole,
            ReplayResult::Incomplete => &self.incomplete,
            ReplayResult::Busy => &self.busy,
            ReplayResult::Failed => &self.failed,
        };
        counter.fetch_add(1, Ordering::Relaxed);
        self.spent_us.fetch_add(spent.as_micros().try_into().unwrap_or(0), Ordering::Relaxed);
    }

    pub(crate) fn measure(&self) -> ReplayMetrics {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        ReplayMetrics {
            results: vec![
                ("whole", read(&self.whole)),
                ("incomplete", read(&self.incomplete)),
                ("busy", read(&self.busy)),
                ("failed", read(&self.failed)),
            ],
            spent: Duration::from_micros(read(&self.spent_us)),
        }
    }
}

#[derive(Debug, Default)]
pub(crate) struct ReplayMetrics {
    results: Vec<Counted>,
    spent: Duration,
}

impl Metrics for ReplayMetrics {
    fn report(&self, scrape: &mut Scrape) {
        let help = "Replays that were asked of this node, by how they ended.";
        scrape.counter_by("weir_replays_total", help, "result", &self.results);
        let help = "Time spent reading replays, which take turns.";
        scrape.counter("weir_replay_seconds_total", help, self.spent.as_secs_f64());
    }
}
