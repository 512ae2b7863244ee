//! A browser at a site, in that site's namespace (`tests/browser/pictures.mjs` in
//! chromium), and what it shows of cameras: the frames that it decoded itself, with the
//! numbers that the camera drew into them. It orders and reports; it judges nothing.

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
use weir_tests::capability::tool;
use weir_tests::wait::eventually_every;

use crate::basin::{COMMANDER, Site};
use crate::stage::{LOOK, Night};

/// For one order; the first waits for the browser to start.
const ANSWER: Duration = Duration::from_secs(60);
/// Its own end, before it is killed.
const END: Duration = Duration::from_secs(5);
/// One window is enough.
const WINDOW: &str = "pictures";

/// A picture that was decoded: when, which number (`None`: it cannot be read), how many
/// lines.
pub(crate) type Frame = (u64, Option<u16>, u32);

#[derive(Debug, Deserialize)]
struct Seen {
    frames: Vec<Frame>,
    connection: String,
    states: Vec<(u64, String)>,
}

/// A still as a browser gets it.
#[derive(Debug, Clone, Deserialize)]
pub(crate) struct Still {
    pub(crate) status: u16,
    /// When it was here: wall clock.
    pub(crate) at_ms: u64,
    pub(crate) number: Option<u16>,
    pub(crate) age_ms: Option<u64>,
}

struct Wire {
    process: Child,
    orders: ChildStdin,
    answers: Lines<BufReader<ChildStdout>>,
    ordered: u64,
}

/// A browser that shows cameras in a site's network namespace. It ends with the night.
pub(crate) struct Screen {
    url: String,
    wire: Mutex<Wire>,
    complaints: PathBuf,
}

fn equipped() -> Result<(PathBuf, PathBuf)> {
    let chromium = tool("chromium", "chromium")?;
    let tests = std::env::var("CARGO_MANIFEST_DIR").unwrap_or_else(|_| "tests".to_owned());
    let here = Path::new(&tests).join("browser");
    ensure!(
        here.join("node_modules/playwright-core").is_dir(),
        "缺少 npm 包 playwright-core，请执行 make setup / the npm package playwright-core is \
         missing; run make setup, or: bash ops/scripts/browser.sh"
    );
    Ok((chromium, here.join("pictures.mjs")))
}

impl Screen {
    /// # Errors
    /// When chromium, Node.js or playwright is missing; says what to do.
    pub(crate) fn begin(night: &Night, site: &Site) -> Result<Self> {
        let (chromium, script) = equipped()?;
        let complaints = night.folder(&format!("{}-browser.log", site.node));
        let mut command = Command::new(tool("nsenter", "util-linux")?);
        command.arg(format!("--net={}", night.wan.at(site.node)?.door()));
        command.arg("node").arg(script).env("PICTURES_CHROMIUM", chromium).kill_on_drop(true);
        command.env("PICTURES_PERSON", COMMANDER).env("PICTURES_PASSWORD", night.password());
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(File::create(&complaints)?);
        let process = command.spawn();
        let mut process = process
            .context("缺少 Node.js，请执行 make setup / Node.js is missing; run make setup")?;
        let orders = process.stdin.take().context("no standard input")?;
        let out = process.stdout.take().context("no standard output")?;
        let answers = BufReader::new(out).lines();
        let wire = Mutex::new(Wire { process, orders, answers, ordered: 0 });
        Ok(Self { url: format!("https://{}/", site.ports().https), wire, complaints })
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

    /// A new window at the site's node, in which the commander signs in: whoever signed in
    /// before the node fell is unknown to it.
    pub(crate) async fn open(&self) -> Result<()> {
        let order = json!({ "do": "open", "screen": WINDOW, "url": self.url });
        let said: Value = self.obeys(order).await?;
        ensure!(said["status"] == 200, "signing in: {said}");
        Ok(())
    }

    pub(crate) async fn still(&self, camera: &str) -> Result<Still> {
        self.obeys(json!({ "do": "still", "screen": WINDOW, "camera": camera })).await
    }

    /// Watches a camera.
    pub(crate) async fn watch(&self, camera: &str) -> Result<Viewer<'_>> {
        let order = json!({ "do": "watch", "screen": WINDOW, "viewer": camera, "camera": camera });
        let said: Value = self.obeys(order).await?;
        ensure!(said["status"] == 201, "{camera} is refused: {said}");
        let (name, frames, states) = (camera.to_owned(), Vec::new(), Vec::new());
        Ok(Viewer { screen: self, name, frames, connection: String::new(), states })
    }

    /// Chromium closes, and the script with it.
    pub(crate) async fn end(self) -> Result<()> {
        let Wire { mut process, orders, .. } = self.wire.into_inner();
        drop(orders);
        if timeout(END, process.wait()).await.is_err() {
            process.kill().await?;
        }
        Ok(())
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
pub(crate) struct Viewer<'a> {
    screen: &'a Screen,
    name: String,
    /// All that were decoded so far.
    frames: Vec<Frame>,
    connection: String,
    states: Vec<(u64, String)>,
}

/// Different pictures, by their numbers, and whether each was newer than the last.
fn advance(frames: &[Frame]) -> (usize, bool) {
    let numbers: Vec<u16> = frames.iter().filter_map(|frame| frame.1).collect();
    let newer = numbers.windows(2).all(|two| two[1].wrapping_sub(two[0]) <= u16::MAX / 2);
    (numbers.into_iter().collect::<BTreeSet<_>>().len(), newer)
}

impl Viewer<'_> {
    /// Learns what was shown meanwhile.
    async fn look(&mut self) -> Result<()> {
        let order = json!({ "do": "seen", "screen": WINDOW, "viewer": self.name });
        let Seen { frames, connection, states } = self.screen.obeys(order).await?;
        self.frames.extend(frames);
        (self.connection, self.states) = (connection, states);
        Ok(())
    }

    /// Waits until so many different pictures were seen since a moment, each newer than
    /// the one before; how long the first took, and all of them.
    pub(crate) async fn moves(
        &mut self,
        from_ms: u64,
        count: usize,
        patience: Duration,
    ) -> Result<(u64, u64)> {
        let what = format!("{count} pictures of {} move", self.name);
        eventually_every(LOOK * 4, &what, patience, async || {
            self.look().await?;
            let since: Vec<_> =
                self.frames.iter().copied().filter(|one| one.0 >= from_ms).collect();
            let (seen, newer) = advance(&since);
            ensure!(newer, "an older picture came after a newer one");
            ensure!(seen >= count, "{seen} so far, {:?}", self.states);
            let at = |frame: Option<&Frame>| frame.map_or(0, |frame| frame.0 - from_ms);
            Ok((at(since.first()), at(since.last())))
        })
        .await
    }

    /// How the browser's own session stands: whether it is the one that began, and how.
    pub(crate) async fn kept(&mut self) -> Result<(bool, String)> {
        self.look().await?;
        let ways: Vec<&str> = self.states.iter().map(|(_, state)| state.as_str()).collect();
        let kept = self.connection == "connected" && ways == ["connecting", "connected"];
        Ok((kept, ways.join(", ")))
    }

    pub(crate) async fn leave(self) -> Result<()> {
        let order = json!({ "do": "leave", "screen": WINDOW, "viewer": self.name });
        let said: Value = self.screen.obeys(order).await?;
        ensure!(said["status"] == 200, "leaving {}: {said}", self.name);
        Ok(())
    }
}
