//! Browsers that come to look at the camera for a while and go: chromium, told what to
//! do by `tests/browser/pictures.mjs`. What counts is the pictures that were decoded.

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};
use tokio::sync::Mutex;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use weir_tests::capability;

use crate::directory::{CAMERA, PASSWORD, PERSON};
use crate::pass;
use crate::stage::Stage;
use crate::tally::SipMetrics;

pub(crate) const KIND: &str = "viewers";
const ANSWER: Duration = Duration::from_secs(30);
const WATCHES: Duration = Duration::from_secs(20);
/// Between one viewer's going and the next one's coming.
const REST: Duration = Duration::from_secs(2);
/// Where they sit: at the camera's own site, and at another.
const SCREENS: [&str; 2] = ["hq1", "rc1"];

struct Wire {
    process: Child,
    orders: ChildStdin,
    answers: Lines<BufReader<ChildStdout>>,
    ordered: u64,
}

/// A Chromium process in which viewers watch the camera for a while.
pub(crate) struct Browser {
    wire: Mutex<Wire>,
    complaints: PathBuf,
}

impl Browser {
    pub(crate) async fn ready(stage: &Stage) -> Result<Arc<Self>> {
        let chromium = capability::tool("chromium", "chromium")?;
        let here = std::env::var("CARGO_MANIFEST_DIR")
            .context("请用 make accept-soak 运行 / run this with make accept-soak")?;
        let script = Path::new(&here).join("browser/pictures.mjs");
        let complaints = stage.folder().join("browser.log");
        let mut command = Command::new("node");
        command.arg(script).env("PICTURES_CHROMIUM", chromium).kill_on_drop(true);
        command.env("PICTURES_PERSON", PERSON).env("PICTURES_PASSWORD", PASSWORD);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(File::create(&complaints)?);
        let process = command.spawn();
        let mut process = process
            .context("缺少 Node.js，请执行 make setup / Node.js is missing; run make setup")?;
        let orders = process.stdin.take().context("no standard input")?;
        let out = process.stdout.take().context("no standard output")?;
        let answers = BufReader::new(out).lines();
        let wire = Mutex::new(Wire { process, orders, answers, ordered: 0 });
        let browser = Self { wire, complaints };
        for screen in SCREENS {
            let url = format!("https://{}/", stage.door(screen)?.https);
            let said = browser.obeys(json!({ "do": "open", "screen": screen, "url": url })).await?;
            ensure!(said["status"] == 200, "signing in at {screen}: {said}");
        }
        Ok(Arc::new(browser))
    }

    async fn obeys(&self, order: Value) -> Result<Value> {
        let mut wire = self.wire.lock().await;
        let said = timeout(ANSWER, wire.exchange(order.clone())).await;
        let complaints = || std::fs::read_to_string(&self.complaints).unwrap_or_default();
        let said = said.with_context(|| format!("no answer to {order}: {}", complaints()))?;
        said.with_context(|| format!("{order}: {}", complaints()))
    }

    /// One viewer; how many pictures it was shown.
    async fn watch(&self, screen: &str, name: &str) -> Result<u64> {
        let order = json!({ "do": "watch", "screen": screen, "viewer": name, "camera": CAMERA });
        let said = self.obeys(order).await?;
        ensure!(said["status"] == 201, "{name} at {screen}: {said}");
        pass(WATCHES).await;
        let order = json!({ "do": "seen", "screen": screen, "viewer": name });
        let seen = self.obeys(order).await?;
        let frames = seen["frames"].as_array().map_or(0, Vec::len);
        let order = json!({ "do": "leave", "screen": screen, "viewer": name });
        let left = self.obeys(order).await?;
        ensure!(left["status"] == 200, "{name} leaves: {left}");
        ensure!(frames > 0, "{name} at {screen} saw nothing: {}", seen["states"]);
        Ok(u64::try_from(frames)?)
    }

    pub(crate) fn work(
        self: &Arc<Self>,
        all: &mut JoinSet<()>,
        tally: &SipMetrics,
        stop: &CancellationToken,
    ) {
        for (nth, screen) in (0..).zip(SCREENS) {
            let (browser, tally, stop) = (self.clone(), tally.clone(), stop.clone());
            all.spawn_local(async move {
                pass(WATCHES / 2 * nth).await;
                let mut number = 0;
                while !stop.is_cancelled() {
                    number += 1;
                    tally.tried(KIND);
                    let came = browser.watch(screen, &format!("{screen}-{number}")).await;
                    tally.units(KIND, *came.as_ref().unwrap_or(&0));
                    tally.ended(KIND, came.map(drop));
                    pass(REST).await;
                }
            });
        }
    }
}

impl Wire {
    async fn exchange(&mut self, mut order: Value) -> Result<Value> {
        self.ordered += 1;
        order["number"] = self.ordered.into();
        self.orders.write_all(format!("{order}\n").as_bytes()).await?;
        loop {
            let Some(line) = self.answers.next_line().await? else {
                bail!("the browser ended: {:?}", self.process.try_wait()?);
            };
            let mut said: Value = serde_json::from_str(&line).with_context(|| line.clone())?;
            // An answer that nobody waited for any more, or the browser's greeting.
            if said["number"] != order["number"] {
                continue;
            }
            if let Some(failed) = said["failed"].as_str() {
                bail!("{failed}");
            }
            return Ok(said["ok"].take());
        }
    }
}
