//! The directory's cameras and a drone: one process that shows a river and a clock for each.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use crate::crew::PYTHON;
use crate::makers;
use crate::place::{PLACES, R1, R2, R3, R4, R5, R6, RTMP};
use crate::process::{Order, Process};
use crate::wait::until;

const SCRIPT: &str = "tests/camera/river.py";
const START_TIMEOUT: Duration = Duration::from_secs(60);
pub(crate) const CAMERA_USER: &str = "viewer";
pub(crate) const CAMERA_WORD: &str = "qingfeng";
/// This camera sends H.265 and sound.
const H265: &str = "R2-gates";
/// It pushes to the node of its site by RTMP.
pub(crate) const DRONE: &str = "R3-drone";
pub(crate) const DRONE_KEY: &str = "qingfeng-demo-drone";
/// Few are recorded, since each of these is drawn and encoded all the time.
const RECORDED: [(&str, &str); 4] = [
    ("R1-gauge", "continuous"),
    ("R5-gauge", "continuous"),
    ("R2-gauge", "events"),
    ("R3-gauge", "events"),
];

/// Each camera's node and id. A site's two are in the order of their addresses in the directory.
pub(crate) const CAMERAS: [(usize, [&str; 2]); 6] = [
    (R1, ["R1-gauge", "R1-gates"]),
    (R2, ["R2-gauge", "R2-gates"]),
    (R3, ["R3-gauge", "R3-gates"]),
    (R4, ["R4-gauge", "R4-gates"]),
    (R5, ["R5-gauge", "R5-spillway"]),
    (R6, ["R6-gauge", "R6-spillway"]),
];

pub(crate) struct Cameras {
    port: u64,
    log: PathBuf,
    _process: Process,
    _makers: Vec<Process>,
}

impl Cameras {
    pub(crate) async fn start(folder: &Path) -> Result<Self> {
        let drone = format!("rtmp://{}/{DRONE}/{DRONE_KEY}", PLACES[R3].at(RTMP));
        let words = [
            "-B",
            SCRIPT,
            "--port",
            "0",
            "--user",
            CAMERA_USER,
            "--password",
            CAMERA_WORD,
            "--h265",
            H265,
            "--drone",
            &drone,
            "--keep",
        ];
        let streams = CAMERAS.iter().flat_map(|(_, ids)| ids).map(Into::into);
        let args = words.into_iter().map(Into::into).chain(streams).collect();
        let log = folder.join("cameras.log");
        let process =
            Process::start(Order { program: Path::new(PYTHON), args, env: Vec::new(), log: &log })?;
        let port = until("the cameras are there", START_TIMEOUT, async || {
            let said = std::fs::read_to_string(&log)?;
            let port = |line| serde_json::from_str::<Value>(line).ok()?["port"].as_u64();
            said.lines().find_map(port).with_context(|| format!("not ready: {said}"))
        })
        .await?;
        let makers = makers::start(folder, |id| format!("rtsp://127.0.0.1:{port}/{id}"))?;
        Ok(Self { port, log, _process: process, _makers: makers })
    }

    /// Writes these cameras' addresses into the text of the directory.
    pub(crate) fn enter_into(&self, mut directory: String) -> Result<String> {
        for (node, ids) in CAMERAS {
            for (nth, id) in (1..).zip(ids) {
                let listed = format!("camera-{nth}.{}.example/stream1\"", PLACES[node].name);
                let mode = RECORDED.iter().find(|(recorded, _)| *recorded == id);
                let footage = mode.map(|(_, mode)| format!("\nfootage = {mode:?}"));
                let footage = footage.unwrap_or_default();
                let here = format!("127.0.0.1:{}/{id}\"{footage}", self.port);
                directory = directory.replace(&listed, &here);
            }
        }
        ensure!(!directory.contains("rtsp://camera"), "the demo lacks a camera of its directory");
        let drone = format!("id = {DRONE:?}\nsite = \"R3\"\nname = \"青峰无人机\"\nurl = \"push\"");
        Ok(makers::enter_into(&format!("{directory}\n[[camera]]\n{drone}\n")))
    }

    /// Whether somebody takes the camera's picture, by its own word.
    pub(crate) fn is_filmed(&self, id: &str) -> bool {
        let said = std::fs::read_to_string(&self.log).unwrap_or_default();
        said.lines().any(|line| line.contains("\"playing\"") && line.contains(id))
    }
}
