//! A site's fake camera, and somebody at another site who looks at it all the time. What
//! counts is the pictures that arrive, and what crosses the link for them; a node's own
//! word for a picture is shown beside them.

use std::collections::hash_map::DefaultHasher;
use std::collections::{BTreeMap, BTreeSet};
use std::fs::File;
use std::hash::{Hash, Hasher};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tokio::task::JoinSet;
use weir_tests::wait::eventually_every;

use crate::api::{Door, wall_ms};
use crate::basin::{CAMERA, Site};
use crate::stage::{LOOK, Night};

/// Debian's own, which GStreamer's bindings belong to.
const PYTHON: &str = "/usr/bin/python3";
/// For Python and GStreamer to be loaded, on a busy machine.
const START: Duration = Duration::from_secs(60);
const EVERY: Duration = Duration::from_millis(500);

/// A site's fake camera. Its process ends with the night.
pub(crate) struct Camera {
    process: Child,
    ledger: PathBuf,
}

/// One look at a camera.
#[derive(Debug, Clone)]
pub(crate) struct Look {
    pub(crate) at_ms: u64,
    pub(crate) state: String,
    /// A JPEG and no other than this.
    pub(crate) picture: Option<u64>,
}

/// Watches a camera from another site and records the pictures that arrive.
pub(crate) struct Looker {
    seen: Arc<Mutex<Vec<Look>>>,
    _task: JoinSet<()>,
}

impl Camera {
    /// The camera of a site, in its namespace.
    pub(crate) fn start(night: &Night, site: &Site) -> Result<Self> {
        let tests = std::env::var("CARGO_MANIFEST_DIR").unwrap_or_else(|_| "tests".to_owned());
        let program = PathBuf::from(tests).join("camera/camera.py");
        let folder = night.folder(&format!("{}-camera", site.node));
        std::fs::create_dir_all(&folder)?;
        let ledger = folder.join("camera.ledger");
        let mut command = Command::new(PYTHON);
        command.arg("-u").arg(program).args(["--port", CAMERA.port, "--digest"]);
        command.args(["--user", CAMERA.user, "--password", CAMERA.password]);
        command.args(["--kbit-s", "1000", "--key-every", "30", "--keep"]).stdin(Stdio::null());
        command.stdout(File::create(&ledger)?).stderr(File::create(folder.join("camera.log"))?);
        let child = night.wan.at(site.node)?.enter(|| Ok(command.spawn()?))?;
        Ok(Self { process: child, ledger })
    }

    /// Waits until it can be asked.
    pub(crate) async fn ready(&self) -> Result<()> {
        eventually_every(LOOK, "the camera is ready", START, async || {
            let said = std::fs::read_to_string(&self.ledger)?;
            ensure!(said.contains("ready"), "run make setup if it stays so: {said}");
            Ok(())
        })
        .await
    }

    /// What it wrote down since a moment: when, and what.
    fn wrote(&self, since_ms: u64) -> Result<Vec<(u64, Value)>> {
        let text = std::fs::read_to_string(&self.ledger)?;
        // A line in the making has no end yet.
        let whole = text.rfind('\n').map_or("", |end| &text[..end]);
        let mut entries = Vec::new();
        for line in whole.lines() {
            let entry: Value = serde_json::from_str(line).with_context(|| line.to_owned())?;
            let at = entry["at_ms"].as_u64().unwrap_or_default();
            if at >= since_ms {
                entries.push((at, entry));
            }
        }
        Ok(entries)
    }

    /// Who opened it since a moment, each as often as it came, and how often somebody was
    /// shown its picture.
    pub(crate) fn opened(&self, since_ms: u64) -> Result<(Vec<String>, usize)> {
        let entries = self.wrote(since_ms)?;
        let of = |event: &'static str| entries.iter().filter(move |one| one.1["event"] == event);
        let from = |(_, entry): &(u64, Value)| {
            let from = entry["from"].as_str().unwrap_or_default();
            from.split(':').next().unwrap_or_default().to_owned()
        };
        Ok((of("connected").map(from).collect(), of("playing").count()))
    }

    /// How many are there now.
    pub(crate) fn connections(&self) -> Result<usize> {
        let entries = self.wrote(0)?;
        let count = |event: &str| entries.iter().filter(|one| one.1["event"] == event).count();
        Ok(count("connected").saturating_sub(count("gone")))
    }

    /// When it drew each frame, by number.
    pub(crate) fn drawn(&self) -> Result<BTreeMap<u64, u64>> {
        let frame = |(at, entry): (u64, Value)| Some((entry["frame"].as_u64()?, at));
        Ok(self.wrote(0)?.into_iter().filter_map(frame).collect())
    }

    /// Nothing of it moves any more, though its power is on.
    pub(crate) fn freeze(&self) -> Result<()> {
        let pid = self.process.id().to_string();
        let how = Command::new("kill").args(["-s", "STOP", &pid]).status()?;
        ensure!(how.success(), "kill: {how}");
        Ok(())
    }
}

impl Drop for Camera {
    fn drop(&mut self) {
        // Gone already, then.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

async fn look(door: &Door, camera: &str) -> Result<Look> {
    let picture = door.bytes(&format!("/api/v1/cameras/{camera}/still")).await?;
    let jpeg = picture.filter(|bytes| bytes.starts_with(&[0xff, 0xd8]) && bytes.len() > 500);
    let all = door.get("/api/v1/cameras").await?;
    let all = all["cameras"].as_array().context("no cameras")?;
    let own = all.iter().find(|one| one["id"] == camera).context("no such camera")?;
    let hash = |bytes: Vec<u8>| {
        let mut hasher = DefaultHasher::new();
        bytes.hash(&mut hasher);
        hasher.finish()
    };
    let state = own["state"].as_str().unwrap_or_default().to_owned();
    Ok(Look { at_ms: wall_ms()?, state, picture: jpeg.map(hash) })
}

impl Looker {
    /// Somebody at `site` looks at a camera, wherever that is, from now on.
    pub(crate) fn at(night: &Night, site: &Site, camera: &'static str) -> Result<Self> {
        let (door, seen) = (night.door(site)?, Arc::<Mutex<Vec<Look>>>::default());
        let (write, mut task) = (seen.clone(), JoinSet::new());
        task.spawn(async move {
            let mut ticks = tokio::time::interval(EVERY);
            loop {
                ticks.tick().await;
                // What was not seen is missed by whoever waits for it.
                if let Ok(look) = look(&door, camera).await {
                    write.lock().unwrap_or_else(PoisonError::into_inner).push(look);
                }
            }
        });
        Ok(Self { seen, _task: task })
    }

    fn since(&self, from_ms: u64) -> Vec<Look> {
        let seen = self.seen.lock().unwrap_or_else(PoisonError::into_inner);
        seen.iter().filter(|look| look.at_ms >= from_ms).cloned().collect()
    }

    /// Waits until it is shown in a state; how long that took.
    pub(crate) async fn shows(&self, from_ms: u64, state: &str, patience: Duration) -> Result<u64> {
        eventually_every(LOOK * 2, &format!("the picture is {state}"), patience, async || {
            let looks = self.since(from_ms);
            let found = looks.iter().find(|look| look.state == state);
            let at = found.with_context(|| format!("it shows {:?}", looks.last()))?.at_ms;
            Ok(at - from_ms)
        })
        .await
    }

    /// Waits until so many different pictures were seen; how long that took.
    pub(crate) async fn pictures(
        &self,
        from_ms: u64,
        count: usize,
        patience: Duration,
    ) -> Result<u64> {
        let what = format!("{count} different pictures arrive");
        eventually_every(LOOK * 2, &what, patience, async || {
            let looks = self.since(from_ms);
            let there: BTreeSet<u64> = looks.iter().filter_map(|look| look.picture).collect();
            ensure!(there.len() >= count, "{} so far, {:?}", there.len(), looks.last());
            Ok(wall_ms()? - from_ms)
        })
        .await
    }
}
