//! Every voter is lost, and one site is left. The restore goes as the manual says.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::wait::eventually;

use super::backup::make_key;

const PATIENCE: Duration = Duration::from_secs(30);
const STATION: &str = "0062310103";
const DIRECTORY: &str = r#"
[[site]]
id = "HQ"
name_zh = "总部"
prefix = "1"
class = "headquarters"
nodes = ["hq1"]

[[site]]
id = "R3"
name_zh = "青峰水库"
prefix = "5"
class = "reservoir"
nodes = ["r3"]

[[person]]
id = "li"
name = "李青松"
roles = [{ role = "site_duty", sites = ["R3"] }]

[[extension]]
number = "5101"
site = "R3"
kind = "desk_phone"

[[station]]
id = "0062310103"
name = "青峰水库"
site = "R3"
"#;

async fn json(cluster: &mut Cluster, node: &str, words: &[&str]) -> Result<Value> {
    let said = cluster.ask(node, &[words, &["-o", "json"]].concat()).await?.ended_with(0)?;
    Ok(serde_json::from_str(&said.out)?)
}

/// Waits until a node's answer has these words in it.
async fn shows(cluster: &mut Cluster, node: &str, words: &[&str], wanted: &str) -> Result<()> {
    eventually(&format!("{node} shows {wanted}"), PATIENCE, async || {
        let shown = json(cluster, node, words).await?.to_string();
        ensure!(shown.contains(wanted), "{shown}");
        Ok(())
    })
    .await
}

/// The node is refused, and says why.
async fn is_refused(node: &Node, token: &str, why: &str) -> Result<()> {
    let said = node.command(&["join", "--keep-data", "--token", token]).await;
    let said = format!("{:#}", said.err().context("it has joined")?);
    ensure!(said.contains(why), "{said}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_site_that_outlives_every_voter_keeps_all_that_it_has() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    let folder = cluster.folder().to_owned();
    let file = |name: &str| folder.join(name).to_string_lossy().into_owned();
    let (key, old, left) = (file("backup.key"), file("hq1.backup"), file("r3.backup"));
    let to = make_key(&key).await?;
    // The backup knows neither the site nor its node.
    json(&mut cluster, "hq1", &["backup", "create", &old, "--to", &to]).await?;
    let r3 = Node::new(&folder, Place { name: "r3", site: "R3" })?;
    r3.speaks_sip_apart()?;
    cluster.admit(r3, "learner").await?;
    std::fs::write(file("directory.toml"), DIRECTORY)?;
    json(&mut cluster, "hq1", &["apply", "-f", &file("directory.toml")]).await?;
    cluster.directory_everywhere().await?;
    cluster.node("hq1")?.kill()?;
    std::fs::remove_dir_all(cluster.node("hq1")?.data())?;

    json(&mut cluster, "r3", &["incident", "open", "管涌", "--site", "R3", "--as", "li"]).await?;
    json(&mut cluster, "r3", &["backup", "create", &left, "--to", &to]).await?;
    // What follows is in no backup.
    json(&mut cluster, "r3", &["reading", "add", STATION, "level", "71.25", "--as", "li"]).await?;
    json(&mut cluster, "r3", &["telephone", "set", "5101", "--do-not-disturb", "on"]).await?;
    json(&mut cluster, "r3", &["journal", "note", "开闸 30%"]).await?;
    let settings = json(&mut cluster, "r3", &["telephone", "list"]).await?;
    ensure!(settings["telephones"][0]["do_not_disturb"] == true, "{settings}");

    let hq1 = cluster.node("hq1")?;
    hq1.command(&["backup", "restore", &old, "--key", &key, "--with", &left]).await?;
    hq1.start().await?;
    let token =
        eventually("hq1 decides", PATIENCE, async || cluster.token("hq1", "learner", None).await)
            .await?;
    let r3 = cluster.node("r3")?;
    is_refused(r3, &token, "the node is running").await?;
    r3.terminate().await?;
    let mut stranger = Cluster::found("lan").await?;
    is_refused(r3, &stranger.token("hq1", "learner", None).await?, "another cluster's").await?;
    stranger.end()?;
    r3.command(&["join", "--keep-data", "--token", &token]).await?;
    r3.start().await?;

    for node in ["r3", "hq1"] {
        shows(&mut cluster, node, &["reading", "list", STATION], "71.25").await?;
        shows(&mut cluster, node, &["incident", "list"], "管涌").await?;
    }
    shows(&mut cluster, "r3", &["telephone", "list"], "\"do_not_disturb\":true").await?;
    let journal = file("r3.journal");
    json(&mut cluster, "r3", &["journal", "export", &journal, "--node", "2"]).await?;
    let note = "开闸 30%".as_bytes();
    ensure!(std::fs::read(journal)?.windows(note.len()).any(|part| part == note), "it is gone");
    json(&mut cluster, "r3", &["board", "set", "gate", "30%"]).await?;
    // Neither has the id of a node from before, which the backup never heard of.
    for node in ["hq1", "r3"] {
        let saved = std::fs::read(cluster.node(node)?.data().join("cluster.json"))?;
        let saved: Value = serde_json::from_slice(&saved)?;
        ensure!(saved["node"].as_u64() > Some(2), "{saved}");
    }
    cluster.end()
}
