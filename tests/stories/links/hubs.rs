//! A dish is paid by the byte: it carries standing connections to two hubs and to who leads,
//! and everybody knows all the same how the site behind it is, and reaches it at once.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::api::Peer;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::program::demo_with;
use weir_tests::relay::Relay;
use weir_tests::wait::eventually;

/// What is dialled and not needed any more is closed after a minute of rest.
const PATIENCE: Duration = Duration::from_secs(90);
const DISH: &str = "[satellite]\nup_kbps = 512\n[emulate]\nrtt_ms = 600\nup_kbps = 512\n\
                    down_kbps = 512\n";

/// Voters hq1, rc1 and r3; r2 listens on the ground, r5 with its relay box and r7 behind
/// dishes.
async fn basin() -> Result<(Cluster, Relay)> {
    let mut cluster = Cluster::found("lan").await?;
    for (name, site, role) in
        [("rc1", "RC", "voter"), ("r3", "R3", "voter"), ("r2", "R2", "learner")]
    {
        cluster.join(Place { name, site }, role).await?;
    }
    let relay = Relay::start(cluster.folder(), false)?;
    for (name, site) in [("r5", "R5"), ("r7", "R7")] {
        let node = Node::new(cluster.folder(), Place { name, site })?;
        node.configure(&match name {
            "r5" => format!("relay = \"{}\"\n{DISH}", relay.address),
            _ => DISH.to_owned(),
        })?;
        cluster.admit(node, "learner").await?;
    }
    let file = cluster.folder().join("directory.toml");
    std::fs::write(&file, demo_with(&["P-38-page"])?)?;
    cluster.ask("hq1", &["apply", "-f", &file.to_string_lossy()]).await?.ended_with(0)?;
    cluster.directory_everywhere().await?;
    // Nothing is left of what was dialled while the cluster came together.
    for name in ["r2", "r5", "r7"] {
        cluster.node(name)?.terminate().await?;
        cluster.node(name)?.start().await?;
    }
    Ok((cluster, relay))
}

/// How `node` stands with `other`.
async fn peer(cluster: &mut Cluster, node: &str, other: &str) -> Result<Peer> {
    let status = cluster.node(node)?.api().status().await?;
    let found = status.peers.into_iter().find(|peer| peer.node == other);
    found.with_context(|| format!("{node} does not know {other}"))
}

async fn knows(cluster: &mut Cluster, node: &str, other: &str, heard: bool) -> Result<()> {
    let what = format!("{node} knows through a hub whether {other} lives: {heard}");
    eventually(&what, PATIENCE, async || {
        let peer = peer(cluster, node, other).await?;
        ensure!(!peer.connected && peer.on_demand == heard, "{peer:?}");
        Ok(())
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dish_keeps_few_connections_and_its_site_is_known_and_reached() -> Result<()> {
    let (mut cluster, relay) = basin().await?;
    for (node, other) in [("r2", "r5"), ("r5", "r7"), ("r7", "r2")] {
        knows(&mut cluster, node, other, true).await?;
    }
    eventually("r5 is connected to its second hub", PATIENCE, async || {
        let hub = peer(&mut cluster, "r5", "rc1").await?;
        ensure!(hub.connected, "{hub:?}");
        Ok(())
    })
    .await?;

    // A click at r2 goes through a hub: no connection is dialled for it.
    let words = ["plan", "start", "P-38-page", "--site", "R5", "--as", "lin.guodong"];
    let words = [&words[..], &["--mode", "real", "-o", "json"]].concat();
    let said = cluster.ask("r2", &words).await?.ended_with(0)?;
    let started: Value = serde_json::from_str(&said.out)?;
    ensure!(started["status"] == "started", "{started}");
    eventually("the sirens sound", PATIENCE, async || {
        ensure!(!relay.plays()?.is_empty(), "none yet");
        Ok(())
    })
    .await?;
    knows(&mut cluster, "r2", "r5", true).await?;

    // The hub dies, and the other one says how the site is.
    cluster.node("hq1")?.kill()?;
    eventually("r2 misses the hub and still knows of r5", PATIENCE, async || {
        let hub = peer(&mut cluster, "r2", "hq1").await?;
        ensure!(!hub.connected && !hub.on_demand, "{hub:?}");
        let site = peer(&mut cluster, "r2", "r5").await?;
        ensure!(site.on_demand, "{site:?}");
        Ok(())
    })
    .await?;
    cluster.node("r5")?.kill()?;
    knows(&mut cluster, "r2", "r5", false).await?;
    knows(&mut cluster, "r2", "r7", true).await?;
    cluster.end()
}
