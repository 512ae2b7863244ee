//! How new a read is, and how a program follows what is decided: from any node, whatever
//! falls, without a gap, a double or a step back.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use weir_tests::api::Api;
use weir_tests::cluster::Cluster;
use weir_tests::follow::{Event, Follower, Taken};
use weir_tests::node::Node;
use weir_tests::wait::eventually;
use weir_tests::writers::Writers;

const PATIENCE: Duration = Duration::from_secs(30);
/// A read that nobody can confirm is refused within this time.
const REFUSED: Duration = Duration::from_secs(7);
/// For any answer.
const ANSWER: Duration = Duration::from_secs(40);
/// Events that a node keeps.
const KEPT: u64 = 4_096;
/// What each client writes while one node is followed. The follower reads less and falls behind,
/// but all turns together are fewer events than [`KEPT`].
const WRITES_PER_TURN: u64 = 30;
const FOLLOWERS: usize = 64;

/// Writes at one node and reads at another, again and again.
async fn read_after_write(cluster: &mut Cluster, at: &[&str], from: u64, turns: u64) -> Result<()> {
    for turn in from..from + turns {
        let place = |shift: u64| at.get(usize::try_from(turn + shift)? % at.len()).context("none");
        let (writes, reads) = (*place(0)?, *place(1)?);
        let (key, text) = (format!("read-{turn}"), turn.to_string());
        eventually("a write is answered", PATIENCE, async || {
            let mut api = cluster.node(writes)?.api();
            Ok(api.post("gate", &text, &key).await?)
        })
        .await?;
        let mut reader = cluster.node(reads)?.api();
        let board = reader.board_as("linearizable").await?;
        let line = board.iter().find(|line| line.key == "gate").context("no line")?;
        ensure!(line.text == text, "{reads} shows {} after {writes} wrote {text}", line.text);
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_read_is_as_new_as_it_was_asked_to_be_or_refused() -> Result<()> {
    let mut cluster = Cluster::three_voters_and_a_learner("lan").await?;
    let names: Vec<String> = cluster.nodes().iter().map(|node| node.name.clone()).collect();
    let all: Vec<&str> = names.iter().map(String::as_str).collect();
    read_after_write(&mut cluster, &all, 0, 60).await?;

    let first = cluster.leader(&[]).await?.leader.context("no leader")?;
    cluster.node(&first)?.kill()?;
    let second = cluster.leader(&[&first]).await?.leader.context("no leader")?;
    let left: Vec<&str> = all.iter().copied().filter(|name| *name != first).collect();
    read_after_write(&mut cluster, &left, 60, 30).await?;

    // One voter and a learner: nobody can vouch for anything.
    let last = left.iter().copied().find(|name| *name != second).context("nobody is left")?;
    let mut api = Api::new(cluster.node(last)?.socket(), ANSWER);
    // A follower learns that a write is committed a moment after its client does.
    api.board_as("linearizable").await?;
    cluster.node(&second)?.kill()?;
    let asked = Instant::now();
    let refused = api.board_as("linearizable").await;
    let refused = refused.err().context("a minority vouches for its state")?;
    let problem = refused.problem().context("refused without words")?;
    ensure!(problem.name() == "unconfirmed" && problem.status == 503, "{problem:?}");
    ensure!(problem.detail.contains("consistency=local"), "{problem:?}");
    timing::at_most("until an unconfirmed read is refused", asked.elapsed(), REFUSED);
    let board = api.board_as("local").await?;
    ensure!(board.iter().any(|line| line.key == "gate" && line.text == "89"), "{board:?}");
    eventually("it says how old its state is", PATIENCE, async || {
        let age = api.status().await?.age_ms.context("it does not know")?;
        ensure!(age > 5_000, "{age} ms");
        Ok(())
    })
    .await?;
    let refused = api.board_as("newest").await.err().context("any word will do")?;
    ensure!(refused.problem().is_some_and(|problem| problem.status == 400), "{refused}");
    cluster.end()
}

async fn follow(node: &Node, last: Option<u64>) -> Result<Follower> {
    match Follower::open(&node.socket(), last).await? {
        Taken::Follows(follower) => Ok(follower),
        Taken::Refused(problem) => bail!("{problem:?}"),
    }
}

/// What a follower has seen: of every line its last revision.
#[derive(Default)]
struct Seen {
    last: u64,
    lines: BTreeMap<String, u64>,
}

impl Seen {
    fn see(&mut self, event: &Event) -> Result<()> {
        if event.name == "bookmark" {
            ensure!(event.id >= self.last, "it steps back from {} to {}", self.last, event.id);
            self.last = event.id;
            return Ok(());
        }
        ensure!(event.id > self.last, "{} comes after {}", event.id, self.last);
        self.last = event.id;
        for change in event.data["changes"].as_array().context("no changes")? {
            if change["kind"] != "line" {
                continue;
            }
            let key = change["key"].as_str().context("no key")?;
            let revision = change["revision"].as_u64().context("no revision")?;
            let before = self.lines.insert(key.to_owned(), revision).unwrap_or(0);
            ensure!(revision == before + 1, "{key}: revision {revision} after {before}");
        }
        Ok(())
    }

    async fn read(&mut self, follower: &mut Follower, more: u64) -> Result<()> {
        for _ in 0..more {
            self.see(&follower.next(PATIENCE).await?)?;
        }
        Ok(())
    }
}

/// A program follows one node, which is killed, then another, then the first again, while
/// sixteen clients write.
#[tokio::test(flavor = "multi_thread")]
async fn who_follows_misses_nothing_and_hears_nothing_twice() -> Result<()> {
    let mut cluster = Cluster::three_voters_and_a_learner("lan").await?;
    let names: Vec<String> = cluster.nodes().iter().map(|node| node.name.clone()).collect();
    let mut seen = Seen::default();
    let mut writers = Writers::limited(16, cluster.doors(), 20);
    for (turn, name) in (0_u64..).zip(names.iter().chain(&names)) {
        let last = (turn > 0).then_some(seen.last);
        let mut follower = follow(cluster.node(name)?, last).await?;
        // Where it begins, before anybody writes.
        seen.read(&mut follower, 1).await?;
        writers.allow((turn + 1) * WRITES_PER_TURN);
        seen.read(&mut follower, 300).await?;
        cluster.node(name)?.kill()?;
        cluster.node(name)?.start().await?;
        writers.progress(1, PATIENCE).await?;
    }
    let more = (KEPT + 500).saturating_sub(writers.acknowledged()) / 16 + 1;
    writers.progress(more, PATIENCE).await?;
    let written = writers.finish(PATIENCE).await?;
    let first = names.first().context("no nodes")?;
    let mut follower = follow(cluster.node(first)?, Some(seen.last)).await?;
    let is_whole =
        |seen: &Seen| written.iter().all(|line| seen.lines.get(&line.key) == Some(&line.revision));
    while !is_whole(&seen) {
        seen.read(&mut follower, 1).await?;
    }

    // Too long ago, and one too many.
    match Follower::open(&cluster.node(first)?.socket(), Some(1)).await? {
        Taken::Refused(problem) => {
            ensure!(problem.status == 410 && problem.name() == "compacted", "{problem:?}");
        }
        Taken::Follows(_) => bail!("it goes on behind a gap"),
    }
    let mut others = Vec::new();
    while others.len() + 1 < FOLLOWERS {
        others.push(follow(cluster.node(first)?, None).await?);
    }
    match Follower::open(&cluster.node(first)?.socket(), None).await? {
        Taken::Refused(problem) => ensure!(problem.status == 503, "{problem:?}"),
        Taken::Follows(_) => bail!("more than {FOLLOWERS} follow"),
    }
    drop(others);
    eventually("there is room again", PATIENCE, async || {
        follow(cluster.nodes().first().context("no nodes")?, None).await.map(drop)
    })
    .await?;
    cluster.end()
}
