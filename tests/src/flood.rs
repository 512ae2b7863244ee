//! The fake flooder as a process of its own, and what it says that it sent and was
//! answered. It reports what the flooder saw and refuses to add to it.

use std::collections::BTreeMap;
use std::fs::File;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use serde::Deserialize;

use crate::program::{fake, weir_binary};

/// What a flooder is told to do; `fake-flood` says what each kind means.
#[derive(Debug, Clone)]
pub struct Order {
    pub kind: &'static str,
    pub to: SocketAddr,
    pub from: Vec<Ipv4Addr>,
    pub rate: u32,
    pub lasting: Duration,
    pub aims: Vec<SocketAddr>,
    /// Number and password of a telephone that was broken into, and whom it calls.
    pub account: Option<(String, String)>,
    pub callee: String,
}

/// What it counted.
#[derive(Debug, Clone, Default, Deserialize)]
pub struct Seen {
    /// Since it began.
    pub ms: u64,
    pub sent: u64,
    /// By status code, or by a word.
    pub answers: BTreeMap<String, u64>,
    pub over: bool,
}

impl Seen {
    /// All answers together.
    pub fn answered(&self) -> u64 {
        self.answers.values().sum()
    }
}

/// A fake flooder's process and its ledger. It ends with its story.
pub struct Flood {
    ledger: PathBuf,
    log: PathBuf,
    process: Child,
}

fn joined<T: ToString>(all: &[T]) -> String {
    all.iter().map(T::to_string).collect::<Vec<_>>().join(",")
}

impl Flood {
    /// # Errors
    /// When the binary was not built or the folder cannot be written.
    pub fn begin(folder: &Path, order: &Order) -> Result<Self> {
        let program = weir_binary()?.with_file_name("fake-flood");
        ensure!(
            program.is_file(),
            "没有 fake-flood 程序，请执行 make test / no fake-flood binary; run make test"
        );
        std::fs::create_dir_all(folder)?;
        let (ledger, log) = (folder.join("flood.ledger"), folder.join("flood.log"));
        let mut command = fake(program);
        command.arg(order.kind).arg("--ledger").arg(&ledger).stdin(Stdio::null());
        for (name, value) in [
            ("--to", order.to.to_string()),
            ("--from", joined(&order.from)),
            ("--rate", order.rate.to_string()),
            ("--seconds", order.lasting.as_secs().to_string()),
            ("--aims", joined(&order.aims)),
            ("--callee", order.callee.clone()),
        ] {
            command.arg(name).arg(value);
        }
        if let Some((number, password)) = &order.account {
            command.arg("--account").arg(format!("{number}:{password}"));
        }
        let process = command.stdout(Stdio::null()).stderr(File::create(&log)?).spawn()?;
        Ok(Self { ledger, log, process })
    }

    /// What it counted so far.
    ///
    /// # Errors
    /// When its ledger holds what it never writes.
    pub fn seen(&self) -> Result<Seen> {
        let text = match std::fs::read_to_string(&self.ledger) {
            Ok(text) => text,
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => String::new(),
            Err(error) => return Err(error).context("the ledger cannot be read"),
        };
        // A line in the making has no end yet.
        let whole = text.rfind('\n').map_or("", |end| &text[..end]);
        let Some(line) = whole.lines().last() else { return Ok(Seen::default()) };
        serde_json::from_str(line).with_context(|| format!("ledger: {line}"))
    }

    /// What it counted, once it is through; `None`: it goes on.
    ///
    /// # Errors
    /// When it failed.
    pub fn over(&mut self) -> Result<Option<Seen>> {
        let Some(ended) = self.process.try_wait()? else { return Ok(None) };
        let seen = self.seen()?;
        if !ended.success() || !seen.over {
            let said = std::fs::read_to_string(&self.log).unwrap_or_default();
            bail!("the flooder ended with {ended}: {said}");
        }
        Ok(Some(seen))
    }
}

impl Drop for Flood {
    fn drop(&mut self) {
        // It may have ended by itself; either way it is gone afterwards.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
