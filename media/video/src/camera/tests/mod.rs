//! Stories of a camera: the real worker process and a camera that is a program of
//! its own. What came out is decoded by a process of GStreamer's own tools and the
//! frame counter read from the picture.

mod away;
mod invited;
mod picture;
mod recorded;
mod rungs;
mod sources;
pub(crate) mod vp8;
mod watching;

use std::io::{BufRead as _, BufReader};
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::sync::{Arc, Mutex};
use std::thread;

use serde_json::Value;
use tempfile::TempDir;
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::video::{UnitCodec, UnitKind};

use super::*;

/// Nobody waits longer for a picture.
const PICTURE: Duration = Duration::from_secs(2);
/// Only ends a hang.
const PATIENCE: Duration = Duration::from_secs(60);

/// The workers alone, built beside this test.
pub(crate) fn workers(folder: &Path) -> CameraWorkers {
    let here = std::env::current_exe().unwrap();
    let [unpacker, converter] = ["unpack-worker", "media-worker"].map(|name| {
        let program = here.parent().unwrap().parent().unwrap().join("examples").join(name);
        let shown = program.display();
        assert!(program.exists(), "{shown} is missing: cargo build --profile weir --examples");
        let (args, folder) = (Vec::new(), folder.to_owned());
        WorkerProgram { program, args, folder, memory_mib: Some(1_024), answers_within: PATIENCE }
    });
    CameraWorkers { unpacker, converter }
}

pub(crate) fn address(port: u64, password: &str) -> RtspAddress {
    let (user, password) = (Some("site".into()), Some(password.into()));
    RtspAddress { url: format!("rtsp://127.0.0.1:{port}/live"), user, password, other_host: None }
}

/// The camera program: `tests/camera/camera.py`.
pub(crate) struct FakeCamera {
    process: Child,
    pub(crate) port: u64,
    ledger: Arc<Mutex<Vec<Value>>>,
}

impl FakeCamera {
    pub(crate) fn start(port: u64, settings: &[&str]) -> Self {
        let here = std::env::var("CARGO_MANIFEST_DIR").expect("run this with make test");
        // Debian's own Python, which GStreamer's bindings belong to.
        let mut process = Command::new("/usr/bin/python3")
            .arg(format!("{here}/../../tests/camera/camera.py"))
            .args(["--port", &port.to_string()])
            .args(settings)
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .spawn()
            .expect("/usr/bin/python3 is missing; run make setup");
        let mut lines = BufReader::new(process.stdout.take().unwrap()).lines();
        let first = lines.next().and_then(Result::ok).expect(
            "the camera does not start, its reason stands above; run make setup \
             (gir1.2-gst-rtsp-server-1.0, gstreamer1.0-plugins-ugly, python3-gi)",
        );
        let port = serde_json::from_str::<Value>(&first).unwrap()["port"].as_u64().unwrap();
        let ledger = Arc::new(Mutex::new(Vec::new()));
        let written = ledger.clone();
        thread::spawn(move || {
            for line in lines.map_while(Result::ok) {
                written.lock().unwrap().push(serde_json::from_str(&line).unwrap());
            }
        });
        Self { process, port, ledger }
    }

    pub(crate) fn said(&self, event: &str) -> Vec<Value> {
        let ledger = self.ledger.lock().unwrap();
        ledger.iter().filter(|line| line["event"] == event).cloned().collect()
    }

    /// The frames that it drew, from the first to the last of these, and when.
    async fn drew(&self, counters: &[u64]) -> Vec<(u64, i64)> {
        let (first, last) = (counters[0], *counters.last().unwrap());
        let told = || self.said("frame").iter().any(|frame| frame["frame"] == last);
        until(told).await;
        let frames = self
            .said("frame")
            .into_iter()
            .map(|frame| (frame["frame"].as_u64().unwrap(), frame["at_ms"].as_i64().unwrap()));
        frames.filter(|(number, _)| (first..=last).contains(number)).collect()
    }

    fn signal(&self, signal: &str) {
        kill(self.process.id(), signal);
    }
}

impl Drop for FakeCamera {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

fn kill(pid: u32, signal: &str) {
    let done = Command::new("kill").args([signal, &pid.to_string()]).status().unwrap();
    assert!(done.success());
}

/// A node's side of a camera, and its end.
struct Node {
    folder: TempDir,
    tasks: TaskTracker,
    stop: CancellationToken,
    sources: Arc<Sources>,
    /// The key of every camera that pushes.
    key: Arc<Mutex<Option<String>>>,
}

impl Node {
    fn new() -> Self {
        let (folder, key) = (TempDir::new().unwrap(), Arc::<Mutex<Option<String>>>::default());
        let (tasks, stop, known) = (TaskTracker::new(), CancellationToken::new(), key.clone());
        let push_key: PushKeyOf = Arc::new(move |_| known.lock().unwrap().clone());
        let sources = Sources::new(workers(folder.path()), 1, push_key, &tasks, &stop);
        Self { folder, tasks, stop, sources, key }
    }

    fn config(&self, port: u64) -> CameraConfig {
        let address = CameraAddress::Rtsp(address(port, "water-4711"));
        CameraConfig { address, rung: CameraRung::ORIGINAL, silent: PATIENCE }
    }

    fn camera(&self, port: u64) -> Camera {
        self.start(&self.config(port))
    }

    fn start(&self, config: &CameraConfig) -> Camera {
        Camera::start(config, &self.sources).unwrap()
    }

    async fn close(self) {
        self.stop.cancel();
        self.tasks.close();
        within(self.tasks.wait()).await;
    }
}

async fn within<T>(future: impl Future<Output = T>) -> T {
    timeout(PATIENCE, future).await.expect("it never came")
}

/// Waits for what the camera says.
async fn until(so: impl Fn() -> bool) {
    let mut tick = tokio::time::interval(Duration::from_millis(5));
    within(async {
        while !so() {
            tick.tick().await;
        }
    })
    .await;
}

/// The status, as soon as it is so.
async fn status(camera: &Camera, so: impl FnMut(&Status) -> bool) -> Status {
    let mut watched = camera.watch_status();
    within(watched.wait_for(so)).await.unwrap().clone()
}

async fn playing(camera: &Camera) {
    status(camera, |status| status.state == CameraState::Playing).await;
}

/// The next so many pictures that follow this order, from a key frame on.
async fn units(viewer: &mut CameraSubscriber, order: u32, count: usize) -> Vec<Arc<Unit>> {
    let mut units = Vec::new();
    while units.len() < count {
        let unit = within(viewer.next()).await.expect("the camera ended");
        if unit.order == order && unit.kind != UnitKind::Sound {
            units.push(unit);
        }
    }
    assert_ne!(units[0].kind, UnitKind::Delta);
    units
}

/// Decoded pictures, each as bytes of grey.
struct Seen {
    width: usize,
    frames: Vec<Vec<u8>>,
}

fn seen(units: &[Arc<Unit>]) -> Seen {
    let folder = TempDir::new().unwrap();
    for (at, unit) in units.iter().enumerate() {
        std::fs::write(folder.path().join(format!("unit-{at:05}")), &unit.bytes).unwrap();
    }
    let (caps, decoder) = match units[0].codec {
        UnitCodec::Jpeg => ("image/jpeg", "jpegdec"),
        UnitCodec::H265 => ("video/x-h265,stream-format=byte-stream,alignment=au", "avdec_h265"),
        _ => ("video/x-h264,stream-format=byte-stream,alignment=au", "avdec_h264 max-threads=1"),
    };
    let grey = folder.path().join("grey");
    let line = format!(
        "multifilesrc location={} caps={caps} ! {decoder} ! videoconvert ! \
         video/x-raw,format=GRAY8 ! filesink location={}",
        folder.path().join("unit-%05d").display(),
        grey.display(),
    );
    let out = Command::new("gst-launch-1.0")
        .arg("-q")
        .args(line.split_whitespace())
        .stdin(Stdio::null())
        .output()
        .expect("gst-launch-1.0 is missing; run make setup");
    assert!(out.status.success(), "{line}: {}", String::from_utf8_lossy(&out.stderr));
    let grey = std::fs::read(grey).unwrap();
    assert_eq!(grey.len() % units.len(), 0, "not every unit was a picture");
    let pixels = grey.len() / units.len();
    // The camera's own shape: 16 to 9.
    let width = (1..200).map(|by| by * 16).find(|width| width * width / 16 * 9 == pixels).unwrap();
    Seen { width, frames: grey.chunks(pixels).map(<[u8]>::to_vec).collect() }
}

impl Seen {
    /// What the camera drew; fails where it cannot be read.
    fn counters(&self) -> Vec<u64> {
        let side = self.width / 20;
        let number = |picture: &Vec<u8>| {
            let square =
                |at: usize| u64::from(picture[side / 2 * self.width + at * side + side / 2]);
            let bits: Vec<u64> = (0..20).map(|at| square(at) / 128).collect();
            assert_eq!(bits[..2], [1, 0], "no counter in the picture");
            assert_eq!(bits[2..18].iter().sum::<u64>() % 4, bits[18] * 2 + bits[19]);
            bits[2..18].iter().fold(0, |number, bit| number * 2 + bit)
        };
        self.frames.iter().map(number).collect()
    }
}

fn rises(counters: &[u64]) -> bool {
    counters.windows(2).all(|two| two[0] < two[1])
}
