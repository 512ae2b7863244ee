//! A fault on a quiet day: every screen says that it is a drill, and it is over by itself.

use std::time::Duration;

use anyhow::{Result, ensure};
use weir_tests::cluster::Cluster;
use weir_tests::wait::{eventually, eventually_every};

const PATIENCE: Duration = Duration::from_secs(30);
const LOOK: Duration = Duration::from_millis(200);
/// How long a drill lasts.
const SECONDS: &str = "6";

async fn shows(cluster: &mut Cluster, node: &str, words: &str) -> Result<()> {
    let what = format!("{node} shows {words:?}");
    eventually_every(LOOK, &what, PATIENCE, async || {
        let said = cluster.ask(node, &["journal", "tail"]).await?.ended_with(0)?;
        ensure!(said.out.contains(words), "{}", said.out);
        Ok(())
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cut_is_announced_felt_and_over_by_itself() -> Result<()> {
    let mut cluster = Cluster::three_voters_and_a_learner("lan").await?;
    cluster.ask("r5", &["rehearse", "link", "--for", SECONDS]).await?.ended_with(0)?;
    let again = cluster.ask("r5", &["rehearse", "link"]).await?;
    ensure!(again.code != Some(0) && again.err.contains("rehearse end"), "{}", again.err);
    let mut api = cluster.node("r5")?.api();
    eventually("it is cut off", PATIENCE, async || {
        let status = api.status().await?;
        ensure!(status.peers.iter().all(|peer| !peer.connected), "{:?}", status.peers);
        Ok(())
    })
    .await?;
    cluster.ask("r5", &["journal", "note", "独自值守"]).await?.ended_with(0)?;
    // Said before it began, or nobody there would know.
    shows(&mut cluster, "hq1", "DRILL: the links of r5 are cut").await?;
    shows(&mut cluster, "hq1", "DRILL over: r5 is as before").await?;
    shows(&mut cluster, "hq1", "独自值守").await?;
    cluster.settled().await?;
    cluster.end()
}

/// Whoever leads stands still as if it were dead: another leads, and it follows when it is
/// back.
#[tokio::test(flavor = "multi_thread")]
async fn a_node_stands_still_and_goes_on_by_itself() -> Result<()> {
    let mut cluster = Cluster::three_voters_and_a_learner("lan").await?;
    let first = cluster.leader(&[]).await?.leader.unwrap_or_default();
    cluster.ask(&first, &["rehearse", "node", "--for", SECONDS]).await?.ended_with(0)?;
    let second = cluster.leader(&[&first]).await?.leader.unwrap_or_default();
    ensure!(second != first, "{first} still leads");
    shows(&mut cluster, &second, &format!("DRILL: {first} stands still")).await?;
    shows(&mut cluster, &second, &format!("DRILL over: {first} is as before")).await?;
    cluster.settled().await?;
    cluster.end()
}
