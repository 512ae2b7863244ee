//! A `fake-radio` process: a radio, a satellite telephone or a telephone with keys. It passes on
//! commands and reads the ledger; it judges nothing.

use std::io::Write;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde::Deserialize;

use crate::phones::Account;
use crate::program::{fake, weir_binary};
use crate::wait::eventually_every;

const POLL_INTERVAL: Duration = Duration::from_millis(40);

/// A line of the ledger.
#[derive(Debug, Clone, Deserialize)]
pub struct RadioEntry {
    /// Wall clock.
    pub t_ms: u64,
    #[serde(flatten)]
    pub event: RadioEvent,
}

/// What the device did or heard. A radio hears what it sends on the air.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(tag = "event", rename_all = "kebab-case")]
pub enum RadioEvent {
    Registered,
    RegisterRefused {
        code: u16,
    },
    RegistrarSilent,
    Called {
        to: String,
        is_auto: bool,
    },
    Connected,
    Refused {
        code: u16,
    },
    Ended,
    /// Packets of any kind came after a pause.
    FlowBegan,
    FlowEnded {
        packets: u64,
    },
    Keyed,
    Unkeyed,
    KeySent {
        key: char,
    },
    KeyReceived {
        key: Option<char>,
    },
    /// Anything audible, after silence.
    Sound,
    /// Up to 50 ms of silence within sound.
    Dropout,
    Syllable {
        voice: u8,
        contour: u8,
    },
    Tone {
        hz: u32,
        ms: u32,
    },
    Selcall {
        digit: u8,
    },
    Mark {
        mark: u64,
    },
}

/// A `fake-radio` process and its ledger. It ends with its story.
pub struct Radio {
    pub number: String,
    ledger: PathBuf,
    process: Child,
    marks: AtomicU64,
}

impl Radio {
    /// `options` are those of `fake-radio`, separated by blanks.
    ///
    /// # Errors
    /// When the binary was not built.
    pub fn start(folder: &Path, account: &Account, options: &str) -> Result<Self> {
        let Account { number, password, registrar } = account;
        let ledger = folder.join(format!("radio-{number}.ledger"));
        std::fs::write(&ledger, "")?;
        let mut command = fake(weir_binary()?.with_file_name("fake-radio"));
        command.args([
            "--node",
            &registrar.to_string(),
            "--number",
            number,
            "--password",
            password,
        ]);
        command.arg("--ledger").arg(&ledger).args(options.split_whitespace());
        let process = command.stdin(Stdio::piped()).spawn();
        let process =
            process.context("没有 fake-radio 程序 / no fake-radio binary; run make test")?;
        Ok(Self { number: number.clone(), ledger, process, marks: AtomicU64::new(0) })
    }

    /// `commands` are separated by commas.
    ///
    /// # Errors
    /// When the process has ended.
    pub fn send(&self, commands: &str) -> Result<()> {
        let mut input = self.process.stdin.as_ref().context("it has no input")?;
        let lines = commands.replace(", ", "\n") + "\n";
        input.write_all(lines.as_bytes()).with_context(|| format!("{} has ended", self.number))
    }

    /// As [`Self::send`], and waits until they are done.
    ///
    /// # Errors
    /// When that takes longer than `timeout`.
    pub async fn perform(&self, commands: &str, timeout: Duration) -> Result<()> {
        let mark = self.marks.fetch_add(1, Ordering::Relaxed);
        self.send(&format!("{commands}, mark {mark}"))?;
        let is_done = |events: &[RadioEvent]| events.contains(&RadioEvent::Mark { mark });
        self.until(0, &format!("has done {commands}"), timeout, is_done).await
    }

    /// # Errors
    /// When the ledger cannot be read.
    pub fn entries(&self) -> Result<Vec<RadioEntry>> {
        let text = std::fs::read_to_string(&self.ledger)?;
        // The last line may be incomplete.
        let whole = text.rfind('\n').map_or("", |end| &text[..end]);
        let entry = |line| serde_json::from_str(line).with_context(|| format!("ledger: {line}"));
        whole.lines().map(entry).collect()
    }

    /// What happened at this time of the wall clock, or later.
    ///
    /// # Errors
    /// When the ledger cannot be read.
    pub fn events(&self, since_ms: u64) -> Result<Vec<RadioEvent>> {
        let entries = self.entries()?.into_iter().filter(|entry| entry.t_ms >= since_ms);
        Ok(entries.map(|entry| entry.event).collect())
    }

    /// Waits until [`Self::events`] fit.
    ///
    /// # Errors
    /// When they do not in time; shows them.
    pub async fn until(
        &self,
        since_ms: u64,
        what: &str,
        timeout: Duration,
        fits: impl Fn(&[RadioEvent]) -> bool,
    ) -> Result<()> {
        eventually_every(POLL_INTERVAL, &format!("{} {what}", self.number), timeout, async || {
            let events = self.events(since_ms)?;
            ensure!(fits(&events), "its ledger has {events:?}");
            Ok(())
        })
        .await
    }
}

impl Drop for Radio {
    fn drop(&mut self) {
        // It may have ended by itself.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
