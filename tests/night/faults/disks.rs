//! Three voters on disks of their own, under clients that write: the power fails, a disk is
//! full, fails, flips a bit or is lost, clocks are wrong, memory is short, a member goes and
//! another comes while the links are cut. What was acknowledged must be there once in the end.

use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use tokio::time::Instant;
use weir_tests::api::Api;
use weir_tests::cluster::Cluster;
use weir_tests::follow::{Follower, Taken};
use weir_tests::node::{Node, Place};
use weir_tests::wait::{eventually, eventually_every};
use weir_tests::writers::{Writers, shows_each_once};
use weir_tests::{capability, disk};

use super::field::PATIENCE;
use super::memory::Limited;
use crate::report::Report;

const CLIENTS: usize = 8;
const IMAGE_MIB: u64 = 256;
const VOTERS: [(&str, &str); 3] = [("hq1", "HQ"), ("rc1", "RC"), ("r3", "R3")];
const LOOK: Duration = Duration::from_millis(200);
/// For one try to write.
const TRY: Duration = Duration::from_millis(100);
/// Until somebody writes again after a fault of a minority.
const MINORITY: Duration = Duration::from_secs(2);
const ALL: Duration = Duration::from_secs(15);
/// A disk that is full, or fails, is noticed by writing to it.
const DISK: Duration = Duration::from_secs(10);
/// How long a disk stays full.
const FULL: Duration = Duration::from_secs(8);
const MEMORY_BYTES: u64 = 256 << 20;
const FOLLOWERS: usize = 60;

/// Writes over the middle of the longest file with this ending.
fn spoil(ending: &str) -> String {
    format!(
        "f=$(ls -S \"$1\"/node/store/db/*.{ending} | head -n 1); \
         n=$(($(stat -c %s \"$f\") / 2)); \
         printf 'these bytes are not what was written here' | \
         dd of=\"$f\" bs=1 seek=$n conv=notrunc status=none"
    )
}

struct Ground {
    cluster: Cluster,
    writers: Writers,
    images: u32,
    probes: u64,
}

fn image(cluster: &Cluster, number: u32) -> PathBuf {
    cluster.folder().join(format!("disk-{number}.ext4"))
}

impl Ground {
    async fn open() -> Result<Self> {
        capability::loop_mounts().await?;
        let mut cluster = Cluster::empty()?;
        for (number, (name, site)) in (0..).zip(VOTERS) {
            let mut node = Node::new(cluster.folder(), Place { name, site })?;
            node.live_on(disk::image(&image(&cluster, number), IMAGE_MIB).await?);
            if number > 0 {
                cluster.admit(node, "voter").await?;
                continue;
            }
            node.command(&["init", "--profile", "lan"]).await?;
            cluster.adopt(node);
            cluster.node(name)?.start().await?;
            cluster.leader(&[]).await?;
        }
        cluster.settled().await?;
        let writers = Writers::start(CLIENTS, cluster.doors(), 60);
        Ok(Self { cluster, writers, images: 3, probes: 0 })
    }

    async fn leader(&self) -> Result<String> {
        self.cluster.leader(&[]).await?.leader.context("nobody leads")
    }

    fn others(name: &str) -> Vec<&'static str> {
        VOTERS.iter().map(|(other, _)| *other).filter(|other| *other != name).collect()
    }

    /// How long from `since` until a write through one of these is acknowledged.
    async fn writes(&mut self, doors: &[&str], since: Instant) -> Result<Duration> {
        self.probes += 1;
        let probe = self.probes;
        let mut sockets = Vec::new();
        for name in doors {
            sockets.push(self.cluster.node(name)?.socket());
        }
        eventually("somebody writes", PATIENCE, async || {
            // A key that was refused once, as when time leaps, is refused for good.
            let once = format!("disk-probe-{probe}-{}", since.elapsed().as_micros());
            let mut why = Vec::new();
            for socket in &sockets {
                match Api::new(socket, TRY).post("probe", "is anybody there?", &once).await {
                    Ok(_) => return Ok(since.elapsed()),
                    Err(error) => why.push(error.to_string()),
                }
            }
            anyhow::bail!("nobody does: {why:?}")
        })
        .await
    }

    /// Everybody is there, has caught up, and clients write on.
    async fn together(&mut self) -> Result<()> {
        self.cluster.settled().await?;
        self.writers.redirect(self.cluster.doors());
        self.writers.progress(5, PATIENCE).await
    }

    /// These lose their power at once; what their disks had not written is lost.
    async fn lose_power(&mut self, names: &[&str]) -> Result<Duration> {
        for name in names {
            self.cluster.node(name)?.freeze().await?;
        }
        let mut copies = Vec::new();
        for name in names {
            let (from, to) = (self.image_of(name)?, image(&self.cluster, self.images));
            self.images += 1;
            disk::copy(&from, &to).await?;
            copies.push((from, to));
        }
        let since = Instant::now();
        for (name, (from, to)) in names.iter().zip(copies) {
            let node = self.cluster.node(name)?;
            node.kill()?;
            std::fs::remove_file(from)?;
            node.live_on(to);
            node.spawn()?;
        }
        let all: Vec<&str> = VOTERS.iter().map(|(name, _)| *name).collect();
        let serving = self.writes(&all, since).await?;
        for name in names {
            self.cluster.node(name)?.answers().await?;
        }
        self.together().await?;
        Ok(serving)
    }

    fn image_of(&mut self, name: &str) -> Result<PathBuf> {
        Ok(self.cluster.node(name)?.image().context("it has no disk of its own")?.to_owned())
    }

    /// A voter whose disk is worth nothing gets a new one and joins again.
    async fn replace(&mut self, name: &str) -> Result<()> {
        let other = Self::others(name)[0];
        self.cluster.node(name)?.kill()?;
        let fresh = disk::image(&image(&self.cluster, self.images), IMAGE_MIB).await?;
        self.images += 1;
        let words = ["node", "replace", name];
        let made = eventually_every(LOOK, "it may be replaced", PATIENCE, async || {
            Ok(self.cluster.ask(other, &words).await?.ended_with(0)?.out)
        })
        .await?;
        let node = self.cluster.node(name)?;
        node.live_on(fresh);
        node.command(&["join", "--role", "voter", "--token", made.trim()]).await?;
        node.start().await?;
        self.together().await
    }

    /// Waits until consensus has stopped at a node because of its disk.
    async fn stops(&mut self, name: &str) -> Result<()> {
        let mut api = Api::new(self.cluster.node(name)?.socket(), PATIENCE);
        eventually_every(LOOK, "consensus stops there", PATIENCE, async || {
            ensure!(api.status().await?.stopped.is_some(), "it goes on");
            Ok(())
        })
        .await
    }
}

/// One line: how often, and the longest time without a write.
fn told(report: &Report, name: &str, times: &[Duration], within: Duration) {
    let most = times.iter().max().copied().unwrap_or_default();
    let figure = format!(
        "×{}: written again after {:.2} s at most (asked {:.0})",
        times.len(),
        most.as_secs_f64(),
        within.as_secs_f64()
    );
    match times.is_empty() {
        true => report.line(false, name, "it was never tried"),
        false => report.timing(most <= within, name, &figure),
    }
}

/// All of it, line by line.
pub(super) async fn run(quick: bool, report: &Report) -> Result<()> {
    let mut ground = Ground::open().await?;
    let often = |times: u32| if quick { 1 } else { times };
    power(&mut ground, often(5), report).await?;
    disks(&mut ground, often(2), often(3), report).await?;
    clocks(&mut ground, report).await?;
    memory(&mut ground, report).await?;
    members(&mut ground, report).await?;
    ground.together().await?;
    let Ground { cluster, writers, .. } = ground;
    let written = writers.finish(PATIENCE).await?;
    for node in cluster.nodes() {
        shows_each_once(node, &written, PATIENCE).await?;
    }
    let writes: u64 = written.iter().map(|one| one.revision).sum();
    let name = "after all of that every acknowledged write is there once";
    report.line(writes > 0, name, &format!("{writes} writes"));
    cluster.end()
}

async fn power(ground: &mut Ground, times: u32, report: &Report) -> Result<()> {
    let (mut one, mut all) = (Vec::new(), Vec::new());
    for _ in 0..times {
        let leader = ground.leader().await?;
        one.push(ground.lose_power(&[&leader]).await?);
        let names: Vec<&str> = VOTERS.iter().map(|(name, _)| *name).collect();
        all.push(ground.lose_power(&names).await?);
    }
    told(report, "the leader loses its power", &one, MINORITY);
    told(report, "all lose their power", &all, ALL);
    Ok(())
}

async fn disks(ground: &mut Ground, full: u32, failed: u32, report: &Report) -> Result<()> {
    let mut times = Vec::new();
    for _ in 0..full {
        let leader = ground.leader().await?;
        let filler = ground.cluster.node(&leader)?.disk().join("filler");
        disk::fill(&filler)?;
        // It goes on with the room it kept, or another leads.
        let all: Vec<&str> = VOTERS.iter().map(|(name, _)| *name).collect();
        let began = Instant::now();
        while began.elapsed() < FULL {
            times.push(ground.writes(&all, Instant::now()).await?);
            ground.writers.progress(1, PATIENCE).await?;
            disk::fill(&filler)?;
        }
        let node = ground.cluster.node(&leader)?;
        node.kill()?;
        node.spawn_after("rm \"$1/filler\"")?;
        node.answers().await?;
        ground.together().await?;
    }
    told(report, "the leader's disk is full", &times, DISK);

    let mut times = Vec::new();
    for _ in 0..failed {
        let leader = ground.leader().await?;
        let image = ground.image_of(&leader)?;
        let node = ground.cluster.node(&leader)?;
        let since = Instant::now();
        disk::shrink(&image, node.pid()?, node.mount(), 16).await?;
        ground.stops(&leader).await?;
        times.push(ground.writes(&Ground::others(&leader), since).await?);
        ground.replace(&leader).await?;
    }
    told(report, "the leader's disk fails, and is replaced", &times, DISK);

    for (ending, name) in [("log", "a bit of the log flips"), ("sst", "a bit of a table flips")] {
        let node = ground.cluster.node("rc1")?;
        // Every start makes a table of what the log holds.
        node.kill()?;
        node.start().await?;
        ground.together().await?;
        let node = ground.cluster.node("rc1")?;
        node.kill()?;
        node.spawn_after(&spoil(ending))?;
        node.answers().await?;
        let status = Api::new(node.socket(), PATIENCE).status().await?;
        let why = status.stopped.unwrap_or_default();
        report.line(why.contains("was damaged"), name, &format!("refused by name: {why:.60}…"));
        ground.replace("rc1").await?;
    }
    Ok(())
}

/// The node lives at another time from now on, and its clock runs fast, or slow.
async fn live_off(ground: &mut Ground, name: &str, seconds: i64, permille: i64) -> Result<()> {
    let node = ground.cluster.node(name)?;
    let file = std::fs::read_to_string(node.config())?;
    let plain = file.split("[trial]").next().unwrap_or_default();
    let year = 365 * 24 * 3600;
    let trial = format!(
        "[trial]\ncertificate_life_s = {year}\nclock_ahead_s = {seconds}\n\
         clock_fast_permille = {permille}\n"
    );
    std::fs::write(node.config(), format!("{plain}{trial}"))?;
    node.kill()?;
    node.start().await?;
    Ok(())
}

async fn clocks(ground: &mut Ground, report: &Report) -> Result<()> {
    let now = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH)?.as_secs();
    let back = -i64::try_from(now)?;
    for (name, seconds, permille) in [
        ("a clock is an hour ahead", 3_600, 0),
        ("a clock is an hour behind", -3_600, 0),
        ("a clock begins in 1970", back, 0),
        ("a clock runs 5 % fast", 0, 50),
        ("a clock runs 5 % slow", 0, -50),
    ] {
        let leader = ground.leader().await?;
        let since = Instant::now();
        live_off(ground, &leader, seconds, permille).await?;
        let all: Vec<&str> = VOTERS.iter().map(|(name, _)| *name).collect();
        let took = ground.writes(&all, since).await?;
        ground.together().await?;
        told(report, name, &[took], MINORITY);
        live_off(ground, &leader, 0, 0).await?;
        ground.together().await?;
    }
    Ok(())
}

/// Programs follow and never read, while their node has a quarter of a GiB.
async fn memory(ground: &mut Ground, report: &Report) -> Result<()> {
    let limited = Limited::to(MEMORY_BYTES)?;
    let leader = ground.leader().await?;
    let node = ground.cluster.node(&leader)?;
    node.kill()?;
    node.spawn_after(&limited.enter())?;
    node.answers().await?;
    ground.together().await?;
    // Whoever leads is followed by the others, whoever has little memory by programs.
    let node = ground.cluster.node(&leader)?;
    let mut followers = Vec::new();
    while followers.len() < FOLLOWERS {
        match Follower::open(&node.socket(), None).await? {
            Taken::Follows(follower) => followers.push(follower),
            Taken::Refused(problem) => anyhow::bail!("{problem:?}"),
        }
    }
    ground.writers.progress(300, PATIENCE).await?;
    let still = ground.cluster.node(&leader)?.runs();
    let most = limited.most()? >> 20;
    ground.cluster.node(&leader)?.kill()?;
    ground.cluster.node(&leader)?.start().await?;
    let figure = format!("{FOLLOWERS} that never read; {most} MiB at most of 256, files in");
    report.line(still, "memory is short and readers are slow", &figure);
    drop(followers);
    Ok(())
}

/// A voter is removed while it is cut off, and another one joins; it comes back as a stranger
/// and is let in anew.
async fn members(ground: &mut Ground, report: &Report) -> Result<()> {
    let leader = ground.leader().await?;
    let away = Ground::others(&leader)[0];
    ground.cluster.ask(away, &["rehearse", "link", "--for", "15"]).await?.ended_with(0)?;
    let since = Instant::now();
    ground.cluster.ask(&leader, &["member", "remove", away]).await?.ended_with(0)?;
    let doors: Vec<&str> = Ground::others(away);
    let took = ground.writes(&doors, since).await?;
    let mut api = Api::new(ground.cluster.node(away)?.socket(), PATIENCE);
    eventually_every(LOOK, "it learns that it was removed", PATIENCE, async || {
        let peers = api.status().await?.peers;
        let told = |why: &String| why.contains("removed");
        let told = peers.iter().any(|peer| peer.last_failure.as_ref().is_some_and(told));
        ensure!(told, "{peers:?}");
        Ok(())
    })
    .await?;
    told(report, "a voter is removed while it is cut off", &[took], MINORITY);
    let fresh = disk::image(&image(&ground.cluster, ground.images), IMAGE_MIB).await?;
    ground.images += 1;
    let token = ground.cluster.token(&leader, "voter", None).await?;
    let node = ground.cluster.node(away)?;
    node.kill()?;
    node.live_on(fresh);
    node.command(&["join", "--role", "voter", "--token", &token]).await?;
    node.start().await?;
    ground.together().await
}
