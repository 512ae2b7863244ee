//! A metric that a feature declares where it measures it, with no type of its own in this crate.

use prometheus::Registry;

use crate::media::{Counted, by_word, gauge};

/// Names begin with `weir_` and end in a base unit; those of counters end in `_total`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum FeatureMetric {
    /// A value that rises and falls.
    Gauge { name: &'static str, help: &'static str, value: u64 },
    /// Counts since the node started, one for each value of `label`.
    Counter { name: &'static str, help: &'static str, label: &'static str, counts: Vec<Counted> },
}

impl FeatureMetric {
    pub(crate) fn register(&self, registry: &Registry) -> prometheus::Result<()> {
        match self {
            Self::Gauge { name, help, value } => gauge(registry, name, help, *value),
            Self::Counter { name, help, label, counts } => {
                by_word(registry, name, help, label, counts)
            }
        }
    }
}
