//! A cluster goes from one program to the next, node after node, while people talk, clients
//! write and a site behind a satellite is paged; and back again, until a person says that the
//! upgrade is finished. `make accept-upgrade` names the older program in `WEIR_OLD_PROGRAM`;
//! without one the program follows itself.

mod wan;

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::phones::{Conduct, Pjsua};
use weir_tests::program::demo_with;
use weir_tests::relay::Relay;
use weir_tests::wait::eventually;
use weir_tests::writers::{Writers, shows_each_once};

use crate::calls::{PCMA, Site, hear_on, hears, recorded_s};

const CLIENTS: usize = 8;
/// Behind the satellite all of them together fill half of the link.
const WRITE_PAUSE: Duration = Duration::from_millis(250);
const PATIENCE: Duration = Duration::from_secs(60);
const TALK_S: f64 = 1.0;
const SATELLITE: &str = "[satellite]\nup_kbps = 384\n[emulate]\nrtt_ms = 640\nup_kbps = 384\n\
                         down_kbps = 128\nloss_ppm = 10000\n";

/// What goes on meanwhile.
struct Night {
    site: Site,
    relay: Relay,
    writers: Writers,
    caller: Pjsua,
    callee: Pjsua,
    pages: usize,
}

impl Night {
    /// Voters hq1, rc1 and r3, where two people talk; r5 behind a satellite, with a siren.
    async fn fall(program: Option<&Path>) -> Result<Self> {
        let mut cluster = Cluster::empty()?;
        let relay = Relay::start(cluster.folder(), false)?;
        let new = |name, site| -> Result<Node> {
            let mut node = Node::new(cluster.folder(), Place { name, site })?;
            node.becomes(program);
            Ok(node)
        };
        let (first, rc1, r3, r5) =
            (new("hq1", "HQ")?, new("rc1", "RC")?, new("r3", "R3")?, new("r5", "R5")?);
        r3.speaks_sip_apart()?;
        r5.configure(&format!("relay = \"{}\"\n{SATELLITE}", relay.address))?;
        first.command(&["init", "--profile", "lan"]).await?;
        cluster.adopt(first);
        cluster.node("hq1")?.start().await?;
        cluster.leader(&[]).await?;
        for (node, role) in [(rc1, "voter"), (r3, "voter"), (r5, "learner")] {
            cluster.admit(node, role).await?;
        }
        cluster.settled().await?;
        let mut site = Site::furnished(cluster, "r3", &demo_with(&["P-38-page"])?).await?;
        site.cluster.directory_everywhere().await?;
        let writers = Writers::paced(CLIENTS, site.cluster.doors(), 40, WRITE_PAUSE);
        let conduct = Conduct::answers(&[PCMA], Some(100));
        let mut caller = site.pjsua("5102", &conduct).await?;
        let callee = site.pjsua("5101", &conduct).await?;
        caller.dial("5101")?;
        caller.talks(PATIENCE).await?;
        hears("5101", TALK_S, || recorded_s(&callee)).await?;
        Ok(Self { site, relay, writers, caller, callee, pages: 0 })
    }

    /// One node ends and is another program from then on. Where people talk it dies, because a
    /// stop would wait for them; all others are stopped as an upgrade stops them.
    async fn replace(&mut self, name: &str, program: Option<&Path>) -> Result<()> {
        let node = self.site.cluster.node(name)?;
        if name == "r3" {
            node.kill()?;
        } else {
            let ended = node.terminate().await?;
            ensure!(ended.success(), "{name} ended with {ended}");
        }
        node.becomes(program);
        node.start().await?;
        Ok(())
    }

    /// Writes are acknowledged, and the two on the telephone hear each other.
    async fn goes_on(&mut self) -> Result<()> {
        self.writers.progress(5, PATIENCE).await?;
        hear_on([&self.caller, &self.callee], TALK_S).await
    }

    /// A page from `node` sounds at R5, once.
    async fn is_paged(&mut self, node: &str) -> Result<()> {
        let page = ["page", "7401", "--audio", "aud-red", "--mode", "real", "--as", "lin.guodong"];
        self.site.cluster.ask(node, &page).await?.ended_with(0)?;
        self.pages += 1;
        let (relay, pages) = (&self.relay, self.pages);
        eventually("the siren was told once more", PATIENCE, async || {
            let plays = relay.plays()?;
            ensure!(plays.len() == pages, "{pages} were ordered: {plays:?}");
            Ok(())
        })
        .await
    }

    async fn json(&mut self, node: &str, words: &[&str]) -> Result<Value> {
        let words = [words, &["-o", "json"]].concat();
        let said = self.site.cluster.ask(node, &words).await?.ended_with(0)?;
        serde_json::from_str(&said.out).with_context(|| format!("not JSON: {}", said.out))
    }
}

fn older_program() -> Option<PathBuf> {
    std::env::var_os("WEIR_OLD_PROGRAM").map(PathBuf::from)
}

#[tokio::test(flavor = "multi_thread")]
async fn nobody_notices_that_one_node_after_the_other_is_upgraded() -> Result<()> {
    let old = older_program();
    let mut night = Night::fall(old.as_deref()).await?;
    // There, back again, and there for good; r5 comes last.
    let rounds = [None, old.as_deref(), None];
    let rounds = if old.is_some() { &rounds[..] } else { &rounds[..1] };
    for (number, program) in rounds.iter().enumerate() {
        for name in ["rc1", "hq1", "r3", "r5"] {
            if number == 2 && name == "r5" {
                break;
            }
            night.replace(name, *program).await?;
            night.site.cluster.settled().await?;
            night.goes_on().await?;
        }
        night.is_paged("hq1").await?;
    }

    let finish = ["upgrade", "finish"];
    if old.is_some() {
        let status = night.json("hq1", &["upgrade", "status"]).await?;
        ensure!(status["level"] == 1 || status["level"] == 2, "{status}");
        if status["level"] == 1 {
            let early = night.site.cluster.ask("hq1", &["journal", "erase", "n1.1.1"]).await?;
            ensure!(early.err.contains("weir upgrade finish"), "{early:?}");
        }
        let refused = night.site.cluster.ask("hq1", &finish).await?;
        ensure!(refused.code == Some(3), "{refused:?}");
        ensure!(refused.err.contains("weir upgrade finish --without r5"), "{refused:?}");
        let without = [&finish[..], &["--without", "r5"]].concat();
        night.site.cluster.ask("hq1", &without).await?.ended_with(0)?;
        // Left behind, it pages on by itself.
        night.writers.progress(5, PATIENCE).await?;
        night.is_paged("r5").await?;
        night.replace("r5", None).await?;
    } else {
        night.site.cluster.ask("hq1", &finish).await?.ended_with(0)?;
    }
    night.site.cluster.settled().await?;
    night.goes_on().await?;
    night.is_paged("hq1").await?;
    let status = night.json("r5", &["upgrade", "status"]).await?;
    ensure!(status["level"] == status["newest"], "{status}");
    eventually("runs from before the upgrade are read from the disk", PATIENCE, async || {
        let live = night.json("r5", &["plan", "status"]).await?;
        let stored = night.json("r5", &["plan", "status", "--site", "R5"]).await?;
        let (live, stored) = (&live["activations"][0], &stored["activations"][0]);
        ensure!(!live.is_null() && stored == live, "{stored}, not {live}");
        Ok(())
    })
    .await?;
    eventually("the cluster knows how far the journal of R5 has come", PATIENCE, async || {
        let kept = night.json("r5", &["journal", "kept"]).await?;
        ensure!(kept["heads"]["n4"] == kept["head"], "{kept}");
        Ok(())
    })
    .await?;

    let Night { mut site, writers, caller, mut callee, .. } = night;
    callee.hang_up()?;
    caller.over(PATIENCE).await?;
    site.is_quiet().await?;
    let written = writers.finish(PATIENCE).await?;
    for node in site.cluster.nodes() {
        shows_each_once(node, &written, PATIENCE).await?;
    }
    site.cluster.end()
}
