//! What was tried and what came of it, counted by those who tried. It judges nothing.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};

/// Most failures that are shown in their own words.
const TOLD: usize = 20;

/// Attempts and successes for one kind of work.
#[derive(Debug, Clone, Default)]
pub(crate) struct Count {
    pub(crate) tried: u64,
    pub(crate) well: u64,
    pub(crate) failed: u64,
    /// The amount of work done, in its own unit: packets, frames or events.
    pub(crate) units: u64,
}

#[derive(Debug, Default)]
struct All {
    counts: BTreeMap<&'static str, Count>,
    told: Vec<String>,
}

/// Counts what was tried and what came of it. Clones share the counts.
#[derive(Debug, Clone, Default)]
pub(crate) struct SipMetrics(Arc<Mutex<All>>);

impl SipMetrics {
    fn with<T>(&self, change: impl FnOnce(&mut All) -> T) -> T {
        change(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    pub(crate) fn tried(&self, kind: &'static str) {
        self.with(|all| all.counts.entry(kind).or_default().tried += 1);
    }

    pub(crate) fn units(&self, kind: &'static str, more: u64) {
        self.with(|all| all.counts.entry(kind).or_default().units += more);
    }

    /// What came of one try.
    pub(crate) fn ended(&self, kind: &'static str, outcome: anyhow::Result<()>) {
        self.with(|all| {
            let count = all.counts.entry(kind).or_default();
            match outcome {
                Ok(()) => count.well += 1,
                Err(error) => {
                    count.failed += 1;
                    if all.told.len() < TOLD {
                        all.told.push(format!("{kind}: {error:#}"));
                    }
                }
            }
        });
    }

    pub(crate) fn count(&self, kind: &str) -> Count {
        self.with(|all| all.counts.get(kind).cloned().unwrap_or_default())
    }

    pub(crate) fn told(&self) -> Vec<String> {
        self.with(|all| all.told.clone())
    }
}
