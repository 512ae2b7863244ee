//! The metrics of recordings.

use std::sync::atomic::{AtomicU64, Ordering};

use weir_ops::{Counted, Metrics, Scrape};

use crate::state::RecordingsApi;

#[derive(Debug, Default)]
pub struct RecordingMetrics {
    /// Parts that are being recorded now.
    recording: u64,
    recording_bytes: u64,
    /// By what became of them.
    parts: Vec<Counted>,
}

impl Metrics for RecordingMetrics {
    fn report(&self, scrape: &mut Scrape) {
        scrape.gauge("weir_recording_active_parts", "Parts being recorded.", self.recording);
        let help = "What recordings take of this node's disk.";
        scrape.gauge("weir_recording_bytes", help, self.recording_bytes);
        let help = "Parts of recordings, by what became of them.";
        scrape.counter_by("weir_recording_parts_total", help, "fate", &self.parts);
    }
}

pub(crate) fn measure(api: &RecordingsApi) -> RecordingMetrics {
    let counters = &api.recordings.counters;
    let load = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
    RecordingMetrics {
        recording: load(&counters.active),
        recording_bytes: load(&counters.bytes),
        parts: vec![
            ("saved", load(&counters.saved)),
            ("incomplete", load(&counters.incomplete)),
            ("copied", load(&counters.copied)),
            ("removed", load(&counters.removed)),
        ],
    }
}
