//! A reservoir's node starts in its worst night on a disk that takes nothing: others filled it,
//! or it can only be read. The village is paged all the same, and afterwards nothing is missing
//! and nothing is done again. The relay box is the judge.

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::capability;
use weir_tests::cluster::Cluster;
use weir_tests::disk;
use weir_tests::program::{run, weir};
use weir_tests::relay::Relay;
use weir_tests::wait::eventually_every;

use super::faults::{
    IMAGE_MIB, LOOK, PASSWORD, PATIENCE, PERSON, SCREEN, is_paged, may_sign_in, reservoir,
    unrecorded,
};

/// When each run ended that the node shows; `None`: it goes on.
async fn ends(cluster: &mut Cluster) -> Result<Vec<Option<u64>>> {
    let said = cluster.ask("r5", &["plan", "status", "-o", "json"]).await?.ended_with(0)?;
    let shown: Value = serde_json::from_str(&said.out)?;
    let runs = shown["activations"].as_array().context("no runs")?;
    Ok(runs.iter().map(|run| run["ended"][1].as_u64()).collect())
}

/// How many runs the node shows, and whether any goes on.
async fn runs(cluster: &mut Cluster) -> Result<(usize, bool)> {
    let ends = ends(cluster).await?;
    Ok((ends.len(), ends.contains(&None)))
}

async fn restarted(cluster: &mut Cluster) -> Result<Option<String>> {
    cluster.node("r5")?.kill()?;
    Ok(cluster.node("r5")?.start().await?.stopped)
}

/// Twice over: a node that is started again while the disk is still full knows what it did.
#[tokio::test(flavor = "multi_thread")]
async fn a_start_on_a_full_disk_pages_and_nothing_is_lost_or_done_again() -> Result<()> {
    capability::loop_mounts().await?;
    let mut cluster = Cluster::empty()?;
    let image = disk::image(&cluster.folder().join("r5.ext4"), IMAGE_MIB).await?;
    let relay = reservoir(&mut cluster, Some(&image)).await?;
    is_paged(&mut cluster, &relay).await?;
    let (disk, data) = (cluster.node("r5")?.disk(), cluster.node("r5")?.disk().join("node"));
    disk::fill_wholly(&disk, &data)?;

    let why = restarted(&mut cluster).await?.context("it does not say that it takes no part")?;
    ensure!(
        why.contains("磁盘已满，请腾出空间") && why.contains("the disk is full; make room"),
        "{why}"
    );
    is_paged(&mut cluster, &relay).await?;
    ensure!(unrecorded(&mut cluster).await?, "it does not say that nothing is recorded");
    let refused = cluster.ask("r5", &["board", "set", "gate", "30%"]).await?.ended_with(5)?;
    refused.said(&["the disk is full", "磁盘已满"])?;
    ensure!(runs(&mut cluster).await? == (2, false), "the runs of both lives");
    let ended_ms = ends(&mut cluster).await?.into_iter().flatten().max().context("no end")?;

    // Somebody makes room; what happened is written down before anybody restarts the node.
    let disk = cluster.node("r5")?.disk();
    std::fs::remove_file(disk.join("filler"))?;
    eventually_every(LOOK, "what happened is in a file", PATIENCE, async || {
        let file = std::fs::metadata(disk.join("node/store/files/unrecorded"))?;
        let written = file.modified()?.duration_since(std::time::UNIX_EPOCH)?;
        ensure!(written.as_millis() > ended_ms.into(), "it lacks the last run");
        Ok(())
    })
    .await?;
    let played = relay.plays()?.len();
    ensure!(restarted(&mut cluster).await?.is_none(), "it takes no part on a disk with room");
    cluster.leader(&[]).await?;
    ensure!(runs(&mut cluster).await? == (2, false), "a run is missing, or goes on");
    ensure!(relay.plays()?.len() == played, "the siren sounded again");
    ensure!(!unrecorded(&mut cluster).await?, "it still records nothing");
    cluster.ask("r5", &["journal", "verify"]).await?.ended_with(0)?;
    cluster.ask("r5", &["board", "set", "gate", "30%"]).await?.ended_with(0)?;
    is_paged(&mut cluster, &relay).await?;
    cluster.end()
}

/// Pages the dam area from the console.
const PAGE: &str = r#"
import http.client, json, ssl, sys
door, person, password = sys.argv[1:]
anybody = ssl._create_unverified_context()
door = http.client.HTTPSConnection(door, timeout=15, context=anybody)
def ask(path, body, headers={}):
    door.request("POST", path, json.dumps(body), {"Content-Type": "application/json", **headers})
    answer = door.getresponse()
    print(path, answer.status, answer.read().decode())
    return answer
who = ask("/api/v1/session", {"person": person, "password": password})
cookie = {"Cookie": who.getheader("Set-Cookie").split(";")[0]}
page = {"audio": "aud-red", "repeat": 1, "mode": "real"}
sys.exit(ask("/api/v1/zones/7401/page", page, cookie).status != 200)
"#;

async fn is_paged_from_the_console(cluster: &mut Cluster, relay: &Relay) -> Result<()> {
    let (before, door) = (relay.plays()?.len(), cluster.node("r5")?.ports.https.to_string());
    let asked = async |words| run("/usr/bin/python3", ["-c", words, &door, PERSON, PASSWORD]).await;
    asked(SCREEN).await?.ended_with(0).context("the console does not say why")?;
    asked(PAGE).await?.ended_with(0)?;
    eventually_every(LOOK, "the siren sounds", PATIENCE, async || {
        ensure!(relay.plays()?.len() > before, "the box was told nothing");
        Ok(())
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_start_on_a_disk_that_can_only_be_read_answers_commands_and_pages() -> Result<()> {
    capability::loop_mounts().await?;
    let mut cluster = Cluster::empty()?;
    let image = disk::image(&cluster.folder().join("r5.ext4"), IMAGE_MIB).await?;
    let relay = reservoir(&mut cluster, Some(&image)).await?;
    may_sign_in(&mut cluster).await?;
    let node = cluster.node("r5")?;
    node.terminate().await?;
    node.spawn_after("mount -o remount,ro \"$1\"")?;
    eventually_every(LOOK, "the console answers", PATIENCE, async || {
        let door = cluster.node("r5")?.ports.https;
        Ok(tokio::net::TcpStream::connect(door).await.map(drop)?)
    })
    .await?;
    let shown = cluster.ask("r5", &["status"]).await?.ended_with(0)?.out;
    ensure!(shown.contains("磁盘为只读") && shown.contains("the disk is read-only"), "{shown}");
    ensure!(shown.contains("请执行 weir doctor"), "{shown}");
    is_paged_from_the_console(&mut cluster, &relay).await?;
    let log = cluster.node("r5")?.log()?;
    ensure!(log.contains("磁盘为只读") && log.contains("the disk is read-only"), "{log}");
    cluster.end()
}

/// Two that use one folder would ruin it.
#[tokio::test(flavor = "multi_thread")]
async fn a_second_node_on_the_same_folder_is_told_that_the_first_one_runs() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    let config = cluster.node("hq1")?.config().to_string_lossy().into_owned();
    let second = weir(["run", "-c", &config]).await?.ended_with(1)?;
    second.said(&["另一个 weir 进程正在使用它", "another weir process uses it"])?;
    ensure!(!second.err.contains("damaged"), "{}", second.err);
    cluster.end()
}
