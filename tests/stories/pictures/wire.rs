//! What passes between nodes, counted from outside of them (`tests/camera/wire.py`). It
//! counts and judges nothing.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use anyhow::{Context, Result};
use serde::Deserialize;
use weir_tests::wait::eventually;

use super::basin::PATIENCE;

/// So often it says how much it was, in seconds.
const EVERY: &str = "0.1";
/// Debian's own.
const PYTHON: &str = "/usr/bin/python3";

/// How much had passed by then, by the receiving port: packets and bytes.
#[derive(Debug, Deserialize)]
struct Line {
    at_ms: u64,
    to: BTreeMap<u16, (u64, u64)>,
}

/// Counts the traffic between nodes from outside. It ends with its story.
pub(super) struct Wire {
    process: Child,
    lines: PathBuf,
    complaints: PathBuf,
}

impl Wire {
    /// Counts what leaves from these ports, from now on.
    pub(super) async fn tap(folder: &Path, (first, last): (u16, u16)) -> Result<Self> {
        let here = std::env::var("CARGO_MANIFEST_DIR")
            .context("请用 make test 运行 / run this with make test")?;
        let (lines, complaints) = (folder.join("wire.lines"), folder.join("wire.log"));
        let mut command = Command::new(PYTHON);
        command.arg(Path::new(&here).join("camera/wire.py"));
        command.args([&first.to_string(), &last.to_string(), EVERY]);
        command.stdin(Stdio::piped()).stdout(File::create(&lines)?);
        command.stderr(File::create(&complaints)?);
        let process = command.spawn().context("python3 could not be started")?;
        let wire = Self { process, lines, complaints };
        eventually("the wire is tapped", PATIENCE, async || wire.bytes(u64::MAX)).await?;
        Ok(wire)
    }

    /// Bytes that had passed by then.
    pub(super) fn bytes(&self, at_ms: u64) -> Result<u64> {
        let text = std::fs::read_to_string(&self.lines)?;
        let whole = text.rfind('\n').map_or("", |end| &text[..end]);
        let mut bytes = None;
        for line in whole.lines() {
            let line: Line = serde_json::from_str(line).with_context(|| line.to_owned())?;
            if line.at_ms > at_ms {
                break;
            }
            bytes = Some(line.to.values().map(|(_, bytes)| bytes).sum());
        }
        bytes.with_context(|| {
            let said = std::fs::read_to_string(&self.complaints).unwrap_or_default();
            format!("线路计数须以 root 运行 / counting on the wire needs root: {said}")
        })
    }
}

impl Drop for Wire {
    fn drop(&mut self) {
        // Already gone, then.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
