//! Facts that the disk did not take, kept in memory. No more than a bad night brings.

use std::io;

use tokio::task::JoinSet;
use tokio::time::Instant;
use weir_model::journal::WrittenFact;

/// Most facts that are kept so: a bad night.
const FACTS_MAX: usize = 20_000;

/// A bounded list, in memory, of the facts that the disk did not take.
pub(super) struct UnwrittenFacts {
    pub(super) facts: Vec<WrittenFact>,
    /// How many of them are in the file.
    pub(super) saved: usize,
    pub(super) due: Instant,
    /// The file that the disk is at, and how many will be in it.
    pub(super) writing: JoinSet<io::Result<usize>>,
}

impl Default for UnwrittenFacts {
    fn default() -> Self {
        Self { facts: Vec::new(), saved: 0, due: Instant::now(), writing: JoinSet::new() }
    }
}

impl UnwrittenFacts {
    pub(super) fn push(&mut self, facts: Vec<WrittenFact>) {
        if self.facts.len() + facts.len() <= FACTS_MAX {
            self.facts.extend(facts);
        }
    }

    /// When the file is to be written; `None`: it holds everything.
    pub(super) fn due(&self) -> Option<Instant> {
        (self.saved < self.facts.len()).then_some(self.due)
    }
}
