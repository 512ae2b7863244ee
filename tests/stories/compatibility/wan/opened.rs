//! A copy of what the release stored, opened by today's program. Its nodes know each other by
//! fixed addresses, so they run in a network namespace of their own; paths in their files are
//! relative, so they run in their folder. It refuses to touch the stored data itself.

use std::fs::File;
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context, Result, anyhow, ensure};
use serde_json::Value;
use tempfile::TempDir;
use weir_tests::api::{Api, Status};
use weir_tests::netns::{self, Namespace};
use weir_tests::node::DRAIN;
use weir_tests::program::{Finished, finish, run, weir_binary};
use weir_tests::wait::{eventually, eventually_every};

use crate::compatibility::{LEVEL_1, Release};

pub(super) const NODES: [&str; 3] = ["hq1", "rc1", "r3"];
/// For one question to a node.
const ASK: Duration = Duration::from_secs(20);
/// For nodes to answer, agree and send each other what is missing.
pub(super) const PATIENCE: Duration = Duration::from_secs(40);
pub(super) const LOOK: Duration = Duration::from_millis(200);
/// Lines of a log that a failure shows.
const TAIL: usize = 40;
/// So many by this process.
static OPENED: AtomicUsize = AtomicUsize::new(0);

/// A copy of what a release stored, opened by today's program.
pub(super) struct Opened {
    folder: TempDir,
    set: &'static str,
    running: Vec<(&'static str, Child)>,
    // Last: what still runs in it when a story fails is killed with it.
    pub(super) network: Namespace,
}

impl Opened {
    /// Unpacks one set of nodes, `clean` or `killed`, and what else is named.
    pub(super) async fn unpack(set: &'static str, more: &[&str]) -> Result<Self> {
        Self::unpack_of(LEVEL_1, set, more).await
    }

    pub(super) async fn unpack_of(
        release: Release,
        set: &'static str,
        more: &[&str],
    ) -> Result<Self> {
        netns::sweep()?;
        let number = OPENED.fetch_add(1, Ordering::Relaxed);
        let network = Namespace::new(&format!("{set}-{number}"))?;
        let folder = tempfile::Builder::new().prefix("weir-story-").tempdir()?;
        let archive = release.file("stored.tar.xz")?;
        let (archive, into) = (archive.to_string_lossy(), folder.path().to_string_lossy());
        let words = ["-xf", &archive, "-C", &into, set];
        run("tar", [&words[..], more].concat()).await?.ended_with(0)?;
        Ok(Self { folder, set, running: Vec::new(), network })
    }

    /// A file of the archive.
    pub(super) fn file(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Where its nodes' files and folders lie.
    pub(super) fn nodes(&self) -> PathBuf {
        self.file(self.set).join("nodes")
    }

    /// What a node of the release answered to a question before it was stopped.
    pub(super) fn said(&self, node: &str, question: &str) -> Result<Value> {
        let file = self.file(self.set).join("said").join(node).join(format!("{question}.json"));
        let text = std::fs::read(&file).with_context(|| file.display().to_string())?;
        Ok(serde_json::from_slice(&text)?)
    }

    /// The nodes live on from when they were stopped: ended runs are forgotten after a day.
    pub(super) fn live_then(&self) -> Result<()> {
        let saved = std::fs::read_to_string(self.file(self.set).join("saved-at"))?;
        let now = SystemTime::now().duration_since(UNIX_EPOCH)?.as_secs();
        let ahead = saved.trim().parse::<i64>()? + 30 - i64::try_from(now)?;
        for node in NODES {
            let file = self.nodes().join(format!("{node}.toml"));
            let text = std::fs::read_to_string(&file)?;
            let trial = format!("certificate_life_s = 31536000\nclock_ahead_s = {ahead}\n");
            std::fs::write(&file, format!("{text}\n[trial]\n{trial}"))?;
        }
        Ok(())
    }

    /// Runs these nodes until each answers.
    pub(super) async fn start(&mut self, nodes: &[&'static str]) -> Result<()> {
        for node in nodes {
            let log = File::create(self.nodes().join(format!("{node}.log")))?;
            let mut command = Command::new(weir_binary()?);
            command.args(["run", "-c", &format!("{node}.toml")]).current_dir(self.nodes());
            command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
            let started = self.network.enter(|| Ok(command.spawn()?))?;
            self.running.push((node, started));
        }
        let folder = self.nodes();
        for (node, process) in &mut self.running {
            let mut api = Api::new(folder.join(*node).join("weir.sock"), ASK);
            eventually_every(LOOK, &format!("{node} answers"), PATIENCE, async || {
                match process.try_wait()? {
                    Some(ended) => Ok(Err(ended)),
                    None => Ok(Ok(api.status().await?)),
                }
            })
            .await?
            .map_err(|ended| anyhow!("{node} did not stay: {ended}"))?;
        }
        Ok(())
    }

    pub(super) fn api(&self, node: &str) -> Api {
        Api::new(self.nodes().join(node).join("weir.sock"), ASK)
    }

    /// Waits until these nodes follow one leader and have all that it has.
    pub(super) async fn settled(&self, nodes: &[&str]) -> Result<()> {
        eventually_every(LOOK, "the nodes agree", PATIENCE, async || {
            let mut seen: Vec<Status> = Vec::new();
            for node in nodes {
                seen.push(self.api(node).status().await?);
            }
            let first = seen.first().context("no nodes")?;
            for status in &seen {
                let (node, leader) = (&status.node, &status.leader);
                ensure!(leader.is_some() && *leader == first.leader, "{node} follows {leader:?}");
                ensure!(status.applied == first.applied, "{node} has not all that was agreed");
                ensure!(status.peers.iter().all(|peer| peer.connected), "{node} misses a peer");
            }
            Ok(())
        })
        .await
    }

    /// Runs `weir` with these words in the nodes' folder.
    pub(super) async fn weir(&self, words: &[&str]) -> Result<Finished> {
        self.weir_hears(words, Stdio::null()).await
    }

    /// As [`Self::weir`], with something on its standard input.
    pub(super) async fn weir_hears(&self, words: &[&str], input: Stdio) -> Result<Finished> {
        let mut command = tokio::process::Command::new(weir_binary()?);
        command.args(words).current_dir(self.nodes()).stdin(input);
        finish(command).await
    }

    /// What a running node answers, as JSON.
    pub(super) async fn answer(&self, node: &str, question: &[&str]) -> Result<Value> {
        let socket = format!("{node}/weir.sock");
        let words = [question, &["-s", &socket, "-o", "json"]].concat();
        let told = self.weir(&words).await?.ended_with(0)?;
        serde_json::from_str(&told.out).with_context(|| format!("no JSON: {}", told.out))
    }

    /// Every node ends as asked to, and came through without a panic.
    pub(super) async fn stop(&mut self) -> Result<()> {
        for (_, process) in &self.running {
            run("kill", ["-s", "TERM", &process.id().to_string()]).await?.ended_with(0)?;
        }
        for (node, process) in &mut self.running {
            let ended = eventually(&format!("{node} ends"), DRAIN, async || {
                process.try_wait()?.context("it still runs")
            })
            .await?;
            ensure!(ended.success(), "{node} ended with {ended}");
        }
        for (node, log) in self.logs() {
            ensure!(!log.contains("panicked at"), "{node} panicked");
        }
        self.running.clear();
        Ok(())
    }

    /// The story is told.
    pub(super) async fn end(mut self) -> Result<()> {
        self.stop().await
    }

    fn logs(&self) -> Vec<(&'static str, String)> {
        let read = |node: &'static str| {
            let log = self.nodes().join(format!("{node}.log"));
            Some((node, std::fs::read_to_string(log).ok()?))
        };
        self.running.iter().filter_map(|(node, _)| read(node)).collect()
    }
}

impl Drop for Opened {
    /// Whoever still runs did so when the story failed.
    fn drop(&mut self) {
        for (node, log) in self.logs() {
            let lines: Vec<&str> = log.lines().collect();
            let last = lines[lines.len().saturating_sub(TAIL)..].join("\n");
            eprintln!("--- {node}\n{last}\n");
        }
        for (_, process) in &mut self.running {
            // Already gone, then.
            let _ = process.kill();
            let _ = process.wait();
        }
    }
}
