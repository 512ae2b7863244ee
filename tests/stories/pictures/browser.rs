//! The browser in which pictures are watched (`tests/browser/pictures.mjs`), and what it
//! saw. It orders and reports; it judges nothing.

use std::collections::BTreeSet;
use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use serde::Deserialize;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};
use tokio::sync::Mutex;
use tokio::time::timeout;
use weir_tests::camera::Camera;
use weir_tests::capability;
use weir_tests::wait::eventually_every;

use super::basin::{Basin, LOOK, PASSWORD, PERSON};

/// For one order; the first waits for the browser to start.
const ANSWER: Duration = Duration::from_secs(60);

/// What a request was answered with.
#[derive(Debug, Clone, Deserialize)]
pub(super) struct Answered {
    pub(super) status: u16,
    pub(super) body: Value,
    pub(super) session: Option<String>,
}

/// A picture that was decoded.
#[derive(Debug, Clone, Copy, Deserialize)]
#[serde(from = "(u64, Option<u16>, u32)")]
pub(super) struct Frame {
    /// Wall clock.
    pub(super) at_ms: u64,
    /// What the camera drew into it; `None`: it cannot be read.
    pub(super) number: Option<u16>,
    pub(super) lines: u32,
}

impl From<(u64, Option<u16>, u32)> for Frame {
    fn from((at_ms, number, lines): (u64, Option<u16>, u32)) -> Self {
        Self { at_ms, number, lines }
    }
}

#[derive(Debug, Deserialize)]
struct Seen {
    frames: Vec<Frame>,
    bytes: u64,
    shown: u64,
    connection: String,
    states: Vec<(u64, String)>,
}

/// A still as a browser gets it.
#[derive(Debug, Clone, Deserialize)]
pub(super) struct Still {
    pub(super) status: u16,
    /// When it was here: wall clock.
    pub(super) at_ms: u64,
    pub(super) number: Option<u16>,
    pub(super) age_ms: Option<u64>,
    #[serde(rename = "type")]
    pub(super) kind: Option<String>,
    pub(super) cache: Option<String>,
}

struct Wire {
    process: Child,
    orders: ChildStdin,
    answers: Lines<BufReader<ChildStdout>>,
    ordered: u64,
}

/// A browser that watches cameras and reports what it saw. It ends with its story.
pub(super) struct Browser {
    wire: Mutex<Wire>,
    complaints: PathBuf,
}

fn equipped() -> Result<(PathBuf, PathBuf)> {
    let chromium = capability::tool("chromium", "chromium")?;
    let here = std::env::var("CARGO_MANIFEST_DIR")
        .context("请用 make test 运行 / run this with make test")?;
    let here = Path::new(&here).join("browser");
    ensure!(
        here.join("node_modules/playwright-core").is_dir(),
        "缺少 npm 包 playwright-core，请执行 make setup / the npm package playwright-core is \
         missing; run make setup, or: bash ops/scripts/browser.sh"
    );
    Ok((chromium, here.join("pictures.mjs")))
}

impl Browser {
    pub(super) fn begin(folder: &Path) -> Result<Self> {
        let (chromium, script) = equipped()?;
        let complaints = folder.join("browser.log");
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
        Ok(Self { wire, complaints })
    }

    /// Gives an order and waits for what came of it.
    async fn obeys<T: DeserializeOwned>(&self, order: Value) -> Result<T> {
        let mut wire = self.wire.lock().await;
        let said = timeout(ANSWER, wire.exchange(order.clone())).await;
        let complaints = || std::fs::read_to_string(&self.complaints).unwrap_or_default();
        let said = said.with_context(|| format!("no answer to {order}: {}", complaints()))?;
        let said = said.with_context(|| format!("{order}: {}", complaints()))?;
        serde_json::from_value(said.clone()).with_context(|| format!("{order}: {said}"))
    }

    /// A window at a node, in which the story's person signs in.
    pub(super) async fn open(&self, basin: &Basin, node: &str) -> Result<()> {
        let order = json!({ "do": "open", "screen": node, "url": basin.console(node)? });
        let said: Value = self.obeys(order).await?;
        ensure!(said["before"] == 401, "whoever is not signed in is answered: {said}");
        ensure!(said["status"] == 200, "signing in at {node}: {said}");
        Ok(())
    }

    pub(super) async fn ask(&self, node: &str, path: &str) -> Result<Answered> {
        self.obeys(json!({ "do": "ask", "screen": node, "method": "GET", "path": path })).await
    }

    /// Asks for a picture without being sure that it is given.
    pub(super) async fn asks_for(&self, node: &str, camera: &str) -> Result<Answered> {
        let order = json!({ "do": "watch", "screen": node, "viewer": "refused", "camera": camera });
        self.obeys(order).await
    }

    pub(super) async fn still(&self, node: &str, camera: &str) -> Result<Still> {
        self.obeys(json!({ "do": "still", "screen": node, "camera": camera })).await
    }

    /// Watches a camera at a node, under a name of its own.
    pub(super) async fn watch(&self, node: &str, name: &str, camera: &str) -> Result<Viewer<'_>> {
        let order = json!({ "do": "watch", "screen": node, "viewer": name, "camera": camera });
        let said: Answered = self.obeys(order).await?;
        let session = said.session.clone().unwrap_or_default();
        ensure!(said.status == 201, "{name}: {said:?}");
        let id = session.strip_prefix("/api/v1/viewers/").unwrap_or_default();
        let named = id.len() == 16 && id.bytes().all(|byte| byte.is_ascii_hexdigit());
        ensure!(named, "{name}: no viewer's place: {said:?}");
        Ok(Viewer {
            browser: self,
            node: node.to_owned(),
            name: name.to_owned(),
            frames: Vec::new(),
            bytes: 0,
            shown: 0,
            connection: String::new(),
            states: Vec::new(),
        })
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

/// Somebody in front of one picture.
pub(super) struct Viewer<'a> {
    browser: &'a Browser,
    pub(super) node: String,
    pub(super) name: String,
    /// All that were decoded so far.
    pub(super) frames: Vec<Frame>,
    /// The bytes of video received, as the browser counts them.
    pub(super) bytes: u64,
    /// Pictures that reached the screen.
    pub(super) shown: u64,
    connection: String,
    states: Vec<(u64, String)>,
}

impl Viewer<'_> {
    /// Learns what was shown meanwhile; says how many pictures those were.
    pub(super) async fn look(&mut self) -> Result<usize> {
        let order = json!({ "do": "seen", "screen": self.node, "viewer": self.name });
        let Seen { frames, bytes, shown, connection, states } = self.browser.obeys(order).await?;
        let fresh = frames.len();
        self.frames.extend(frames);
        self.shown = shown;
        (self.bytes, self.connection, self.states) = (bytes, connection, states);
        Ok(fresh)
    }

    /// Waits until a picture was shown that is as wanted.
    pub(super) async fn sees(
        &mut self,
        what: &str,
        patience: Duration,
        wanted: impl Fn(&Frame) -> bool,
    ) -> Result<Frame> {
        let what = format!("{} sees {what}", self.name);
        let mut from = 0;
        eventually_every(LOOK, &what, patience, async || {
            self.look().await?;
            let found = self.frames.iter().skip(from).find(|frame| wanted(frame)).copied();
            from = self.frames.len();
            let (count, last) = (self.frames.len(), self.frames.last());
            found.with_context(|| format!("{count} so far, last {last:?}, {:?}", self.states))
        })
        .await
    }

    pub(super) fn between(&self, from_ms: u64, to_ms: u64) -> Vec<Frame> {
        let within = |frame: &&Frame| (from_ms..to_ms).contains(&frame.at_ms);
        self.frames.iter().filter(within).copied().collect()
    }

    /// The browser's own session is what it was when it began.
    pub(super) fn kept(&self) -> Result<()> {
        let ways: Vec<&str> = self.states.iter().map(|(_, state)| state.as_str()).collect();
        let kept = self.connection == "connected" && ways == ["connecting", "connected"];
        ensure!(kept, "{}'s session is {}: {:?}", self.name, self.connection, self.states);
        Ok(())
    }

    pub(super) async fn leave(self) -> Result<()> {
        let order = json!({ "do": "leave", "screen": self.node, "viewer": self.name });
        let said: Answered = self.browser.obeys(order).await?;
        ensure!(said.status == 200, "{} leaves: {said:?}", self.name);
        Ok(())
    }
}

/// So many different pictures were seen, each newer than the one before it.
pub(super) fn advance(frames: &[Frame]) -> Result<usize> {
    let numbers: Vec<u16> = frames.iter().filter_map(|frame| frame.number).collect();
    let read = numbers.len() * 100 >= frames.len() * 95;
    ensure!(read, "only {} of {} could be read", numbers.len(), frames.len());
    let back = numbers.windows(2).find(|two| two[1].wrapping_sub(two[0]) > u16::MAX / 2);
    ensure!(back.is_none(), "an older picture came after a newer one: {back:?}");
    Ok(numbers.into_iter().collect::<BTreeSet<_>>().len())
}

/// From a picture's drawing to its being seen.
#[derive(Debug, Clone, Copy)]
pub(super) struct Delay {
    pub(super) median_ms: u64,
    pub(super) worst_ms: u64,
}

/// By the camera's own ledger; both clocks are this machine's.
pub(super) fn delay(camera: &Camera, frames: &[Frame]) -> Result<Delay> {
    let drawn = camera.drawn()?;
    let one = |frame: &Frame| Some(frame.at_ms.saturating_sub(*drawn.get(&frame.number?)?));
    let mut delays: Vec<u64> = frames.iter().filter_map(one).collect();
    ensure!(delays.len() * 100 >= frames.len() * 90, "most were never drawn: {delays:?}");
    delays.sort_unstable();
    let median_ms = *delays.get(delays.len() / 2).context("nothing was seen")?;
    Ok(Delay { median_ms, worst_ms: *delays.last().context("nothing was seen")? })
}
