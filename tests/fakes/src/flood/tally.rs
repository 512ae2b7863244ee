//! What a flooder sent and how it was answered. It counts, and writes that down.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::Write;
use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use serde::Serialize;

const EVERY: Duration = Duration::from_millis(250);

#[derive(Debug, Default, Serialize)]
struct Seen {
    ms: u64,
    sent: u64,
    /// By what was said: a status code, or a word.
    answers: BTreeMap<String, u64>,
    over: bool,
}

/// Counts what a flooder sent and how it was answered, and writes that to its ledger.
pub(crate) struct SipMetrics {
    ledger: File,
    seen: Seen,
    began: Instant,
    written: Instant,
}

impl SipMetrics {
    pub(crate) fn new(ledger: &Path) -> Result<Self> {
        let ledger = File::create(ledger).context("the ledger cannot be written")?;
        let now = Instant::now();
        Ok(Self { ledger, seen: Seen::default(), began: now, written: now })
    }

    pub(crate) fn sent(&mut self) -> Result<()> {
        self.seen.sent += 1;
        if self.written.elapsed() >= EVERY {
            self.write()?;
        }
        Ok(())
    }

    pub(crate) fn count(&self, what: &str) -> u64 {
        self.seen.answers.get(what).copied().unwrap_or_default()
    }

    pub(crate) fn answered(&mut self, what: &str) {
        *self.seen.answers.entry(what.to_owned()).or_default() += 1;
    }

    pub(crate) fn write(&mut self) -> Result<()> {
        self.written = Instant::now();
        self.seen.ms = u64::try_from(self.began.elapsed().as_millis())?;
        Ok(writeln!(self.ledger, "{}", serde_json::to_string(&self.seen)?)?)
    }

    pub(crate) fn end(mut self) -> Result<()> {
        self.seen.over = true;
        self.write()
    }
}
