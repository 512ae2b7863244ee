//! The fake camera (`tests/camera/camera.py`) as a process of its own, and what its
//! ledger says: who came, who was refused, and when each numbered frame was drawn. It
//! reports what the camera saw and refuses to add to it.

use std::collections::BTreeMap;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use serde::Deserialize;
use tempfile::TempDir;

use crate::wait::eventually;

/// For Python and GStreamer to be loaded, on a busy machine.
const START: Duration = Duration::from_secs(60);
/// Debian's own, which GStreamer's bindings belong to.
const PYTHON: &str = "/usr/bin/python3";

/// What the camera is like. Its picture is H.264 at 16:9.
#[derive(Debug, Clone)]
pub struct CameraOptions {
    /// 0: any that is free, and that one again when it comes back.
    pub port: u16,
    pub path: String,
    pub user: String,
    pub password: String,
    /// Digest rather than basic.
    pub digest: bool,
    pub width: u32,
    pub height: u32,
    pub fps: u32,
    pub kbit_s: u32,
    /// Frames from one key frame to the next.
    pub key_every: u32,
}

impl Default for CameraOptions {
    fn default() -> Self {
        Self {
            port: 0,
            path: "/live".into(),
            user: "viewer".into(),
            password: "water-4711".into(),
            digest: true,
            width: 640,
            height: 360,
            fps: 15,
            kbit_s: 1_000,
            key_every: 30,
        }
    }
}

/// A line of the ledger.
#[derive(Debug, Clone, Deserialize)]
pub struct Entry {
    /// Wall clock.
    pub at_ms: u64,
    #[serde(flatten)]
    pub event: Event,
}

/// What the camera saw or did.
#[derive(Debug, Clone, PartialEq, Eq, Deserialize)]
#[serde(tag = "event", rename_all = "kebab-case")]
pub enum Event {
    Ready {
        port: u16,
    },
    Connected {
        from: String,
    },
    Gone {
        from: String,
    },
    Refused {
        status: u16,
    },
    Playing,
    /// Whoever is shown its picture said that they are still there.
    Alive,
    /// The picture with this number went into the encoder.
    Frame {
        frame: u16,
    },
}

/// A fake camera's process and its ledger. It ends with its story.
pub struct Camera {
    options: CameraOptions,
    folder: TempDir,
    process: Option<Child>,
}

impl Camera {
    /// Waits until it can be asked for its picture.
    ///
    /// # Errors
    /// When Python or GStreamer's plugins are missing, or the port is taken.
    pub async fn start(options: CameraOptions) -> Result<Self> {
        let folder = tempfile::Builder::new().prefix("weir-camera-").tempdir()?;
        let mut camera = Self { options, folder, process: None };
        camera.switch_on().await?;
        Ok(camera)
    }

    /// As the directory names it: without name and password.
    pub fn url(&self) -> String {
        format!("rtsp://127.0.0.1:{}{}", self.options.port, self.options.path)
    }

    pub fn options(&self) -> &CameraOptions {
        &self.options
    }

    /// Power is cut: connections break, nobody answers any more.
    ///
    /// # Errors
    /// When it was off already.
    pub fn switch_off(&mut self) -> Result<()> {
        let mut process = self.process.take().context("the camera is off already")?;
        process.kill()?;
        process.wait()?;
        Ok(())
    }

    /// Power is back: at the same address, counting from the beginning.
    ///
    /// # Errors
    /// When it does not come up.
    pub async fn switch_on(&mut self) -> Result<()> {
        ensure!(self.process.is_none(), "the camera is on already");
        let before = self.starts()?.len();
        self.process = Some(self.spawn()?);
        let process = self.process.as_mut().context("just started")?;
        let (folder, mut port) = (self.folder.path().to_owned(), 0);
        eventually("the camera is ready", START, async || {
            if let Some(ended) = process.try_wait()? {
                bail!("the camera did not stay, {ended}; run make setup: {}", said(&folder));
            }
            let starts = starts(&folder)?;
            ensure!(starts.len() > before, "it has said nothing yet");
            port = *starts.last().context("no start")?;
            Ok(())
        })
        .await?;
        self.options.port = port;
        Ok(())
    }

    fn spawn(&self) -> Result<Child> {
        let here = std::env::var("CARGO_MANIFEST_DIR")
            .context("请用 make test 运行 / run this with make test")?;
        let ledger = self.folder.path().join("camera.ledger");
        let ledger = File::options().create(true).append(true).open(ledger)?;
        let complaints = File::create(self.folder.path().join("camera.log"))?;
        let options = &self.options;
        let mut command = Command::new(PYTHON);
        command.arg(Path::new(&here).join("camera/camera.py"));
        for (name, value) in [
            ("--port", options.port.to_string()),
            ("--path", options.path.clone()),
            ("--user", options.user.clone()),
            ("--password", options.password.clone()),
            ("--width", options.width.to_string()),
            ("--height", options.height.to_string()),
            ("--fps", options.fps.to_string()),
            ("--kbit-s", options.kbit_s.to_string()),
            ("--key-every", options.key_every.to_string()),
        ] {
            command.arg(name).arg(value);
        }
        if options.digest {
            command.arg("--digest");
        }
        // It ends with this process, whatever becomes of that.
        command.stdin(Stdio::piped()).stdout(ledger).stderr(complaints);
        command.spawn().with_context(|| {
            format!("缺少 {PYTHON}，请执行 make setup / {PYTHON} is missing; run make setup")
        })
    }

    fn starts(&self) -> Result<Vec<u16>> {
        starts(self.folder.path())
    }

    /// Everything it saw and did so far, in order.
    ///
    /// # Errors
    /// When the ledger cannot be read or holds what no camera writes.
    pub fn ledger(&self) -> Result<Vec<Entry>> {
        entries(self.folder.path())
    }

    /// How often somebody was shown its picture.
    ///
    /// # Errors
    /// When the ledger cannot be read.
    pub fn served(&self) -> Result<usize> {
        let played = |entry: &Entry| entry.event == Event::Playing;
        Ok(self.ledger()?.into_iter().filter(played).count())
    }

    /// How often somebody was turned away, and with what.
    ///
    /// # Errors
    /// When the ledger cannot be read.
    pub fn refusals(&self) -> Result<Vec<u16>> {
        let refused = |entry: Entry| match entry.event {
            Event::Refused { status } => Some(status),
            _ => None,
        };
        Ok(self.ledger()?.into_iter().filter_map(refused).collect())
    }

    /// Whose connections are open.
    ///
    /// # Errors
    /// When the ledger cannot be read.
    pub fn connections(&self) -> Result<usize> {
        let mut open: usize = 0;
        for entry in self.ledger()? {
            match entry.event {
                Event::Ready { .. } => open = 0,
                Event::Connected { .. } => open += 1,
                Event::Gone { .. } => open = open.saturating_sub(1),
                Event::Refused { .. } | Event::Playing | Event::Alive | Event::Frame { .. } => {}
            }
        }
        Ok(open)
    }

    /// When it drew each frame, by number, since it was last switched on: wall clock.
    ///
    /// # Errors
    /// When the ledger cannot be read.
    pub fn drawn(&self) -> Result<BTreeMap<u16, u64>> {
        let mut drawn = BTreeMap::new();
        for Entry { at_ms, event } in self.ledger()? {
            match event {
                Event::Ready { .. } => drawn.clear(),
                Event::Frame { frame } => drop(drawn.insert(frame, at_ms)),
                _ => {}
            }
        }
        Ok(drawn)
    }
}

fn entries(folder: &Path) -> Result<Vec<Entry>> {
    let ledger: PathBuf = folder.join("camera.ledger");
    let text = match std::fs::read_to_string(&ledger) {
        Ok(text) => text,
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => String::new(),
        Err(error) => return Err(error).context("the camera's ledger cannot be read"),
    };
    // A line in the making has no end yet.
    let whole = text.rfind('\n').map_or("", |end| &text[..end]);
    let entry = |line| serde_json::from_str(line).with_context(|| format!("ledger: {line}"));
    whole.lines().map(entry).collect()
}

fn starts(folder: &Path) -> Result<Vec<u16>> {
    let port = |entry: Entry| match entry.event {
        Event::Ready { port } => Some(port),
        _ => None,
    };
    Ok(entries(folder)?.into_iter().filter_map(port).collect())
}

fn said(folder: &Path) -> String {
    std::fs::read_to_string(folder.join("camera.log")).unwrap_or_default()
}

impl Drop for Camera {
    fn drop(&mut self) {
        if self.process.is_some() {
            // Already gone, then.
            let _ = self.switch_off();
        }
    }
}
