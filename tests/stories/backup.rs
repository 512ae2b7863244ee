//! A backup is worth what a restore shows: on another machine, with nothing left of the
//! first.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use hyper::Method;
use serde_json::Value;
use weir_tests::browser::Browser;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::program::{demo_directory, run, weir};
use weir_tests::wait::eventually;

const PATIENCE: Duration = Duration::from_secs(20);

/// The hash after the word `state`, or at the beginning of a running node's answer.
fn state_hash(said: &str) -> Result<String> {
    let named = said.lines().find_map(|line| line.strip_prefix("state "));
    let hash = named.unwrap_or(said).split_whitespace().next().context("no state hash")?;
    ensure!(hash.len() == 64, "this is no hash: {said}");
    Ok(hash.to_owned())
}

/// A new key in `file`; returns what a backup is encrypted to.
pub(super) async fn make_key(file: &str) -> Result<String> {
    let made = run("age-keygen", ["-o", file]).await?.ended_with(0)?;
    let public = made.err.split_whitespace().find(|word| word.starts_with("age1"));
    Ok(public.context("no public key")?.to_owned())
}

async fn has_all_sounds(cluster: &mut Cluster) -> Result<()> {
    let sounds = cluster.ask("hq9", &["sound", "list", "-o", "json"]).await?.ended_with(0)?;
    let sounds: Value = serde_json::from_str(&sounds.out)?;
    let nodes = sounds["nodes"].as_object().context("no nodes")?;
    ensure!(nodes.keys().all(|name| name == "hq9"), "a former member is listed: {nodes:?}");
    let sounds = sounds["sounds"].as_array().context("no sounds")?;
    ensure!(!sounds.is_empty() && sounds.iter().all(|one| one["here"] == true), "{sounds:?}");
    Ok(())
}

async fn takes_token(node: &Node, secret: &str) -> Result<()> {
    eventually("a request with the API token", PATIENCE, async || {
        let browser = Browser::open(node.ports.https, &node.data().join("https/cert.pem"))?;
        let program = browser.with_token(secret);
        let page = program.ask(Method::GET, "/api/v1/board", String::new()).await?;
        ensure!(page.status.is_success(), "{}", page.status);
        Ok(())
    })
    .await
}

fn text(path: &Path) -> String {
    path.to_string_lossy().into_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_goes_on_from_its_backup_on_another_machine() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    cluster.ask("hq1", &["apply", "-f", &demo_directory()?]).await?.ended_with(0)?;
    cluster.ask("hq1", &["board", "set", "gate", "30%"]).await?.ended_with(0)?;
    cluster.ask("hq1", &["journal", "note", "开闸 30%"]).await?.ended_with(0)?;
    let issue = ["api-token", "create", "wall", "--for", "tang.yue"];
    let secret = cluster.ask("hq1", &issue).await?.ended_with(0)?.out;
    // More than one part of the backup holds.
    let mut api = cluster.node("hq1")?.api();
    for number in 0..300 {
        api.note(&format!("水位 {number}")).await?;
    }

    let folder = cluster.folder().to_owned();
    let (key, file) = (text(&folder.join("backup.key")), text(&folder.join("hq1.backup")));
    let to = make_key(&key).await?;
    let create = ["backup", "create", &file, "--to", &to];
    let hash = state_hash(&cluster.ask("hq1", &create).await?.ended_with(0)?.out)?;
    let running = cluster.ask("hq1", &["backup", "hash"]).await?.ended_with(0)?;
    ensure!(state_hash(&running.out)? == hash, "{hash} is not of this state: {}", running.out);
    let directory = cluster.node("hq1")?.api().directory().await?;

    // What stands in it is nobody's but the key's, and a changed byte is found.
    let bytes = std::fs::read(&file)?;
    let stranger = text(&folder.join("stranger.key"));
    make_key(&stranger).await?;
    let shut = weir(["backup", "verify", &file, "--key", &stranger]).await?.ended_with(1)?;
    shut.said(&["check that the key is the right one"])?;
    let mut changed = bytes.clone();
    *changed.get_mut(bytes.len() / 2).context("an empty backup")? ^= 1;
    let damaged = text(&folder.join("damaged.backup"));
    std::fs::write(&damaged, changed)?;
    let refused = weir(["backup", "verify", &damaged, "--key", &key]).await?.ended_with(1)?;
    refused.said(&["is damaged", "its part sound-", "use another one", "请换用另一份备份"])?;

    // The first machine is lost.
    cluster.node("hq1")?.kill()?;
    std::fs::remove_dir_all(cluster.node("hq1")?.data())?;
    let mut other = Node::new(&folder, Place { name: "hq9", site: "HQ" })?;
    other.serves_https()?;
    let refused = other.command(&["backup", "restore", &damaged, "--key", &key]).await;
    ensure!(refused.is_err(), "a damaged backup was restored");
    let config = text(other.config());
    let restored = weir(["backup", "restore", &file, "--key", &key, "-c", &config]).await?;
    restored.ended_with(0)?.said(&["even if they were revoked", "wall (tang.yue)"])?;
    other.start().await?;
    cluster.adopt(other);
    cluster.leader(&["hq1"]).await?;

    let running = cluster.ask("hq9", &["backup", "hash"]).await?.ended_with(0)?;
    ensure!(state_hash(&running.out)? == hash, "{hash} became {}", running.out);
    let mut api = cluster.node("hq9")?.api();
    ensure!(api.directory().await? == directory, "the directory is another");
    ensure!(api.board().await?.iter().any(|line| line.text == "30%"), "the board is another");
    let members: Vec<_> = api.members().await?.into_iter().map(|member| member.name).collect();
    ensure!(members == ["hq9"], "old members are let in: {members:?}");
    has_all_sounds(&mut cluster).await?;
    takes_token(cluster.node("hq9")?, secret.trim()).await?;
    // The old node's journal is whole, and the new one goes on in its own.
    cluster.ask("hq9", &["journal", "verify", "--node", "1"]).await?.ended_with(0)?;
    let old = text(&folder.join("old.journal"));
    cluster.ask("hq9", &["journal", "export", &old, "--node", "1"]).await?.ended_with(0)?;
    let old = std::fs::read(&old)?;
    for note in ["开闸 30%", "水位 299"].map(str::as_bytes) {
        ensure!(old.windows(note.len()).any(|bytes| bytes == note), "a note is gone");
    }
    cluster.ask("hq9", &["board", "set", "gate", "35%"]).await?.ended_with(0)?;
    cluster.ask("hq9", &["token", "create"]).await?.ended_with(0)?;
    cluster.end()
}

/// Nobody who votes is left, and no backup: whoever only listened has everything that was
/// agreed on, passwords and the board too.
#[tokio::test(flavor = "multi_thread")]
async fn a_cluster_without_voters_goes_on_from_what_a_learner_holds() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    let r3 = Node::new(cluster.folder(), Place { name: "r3", site: "R3" })?;
    cluster.admit(r3, "learner").await?;
    cluster.ask("hq1", &["apply", "-f", &demo_directory()?]).await?.ended_with(0)?;
    cluster.ask("hq1", &["board", "set", "gate", "30%"]).await?.ended_with(0)?;
    let hash = state_hash(&cluster.ask("hq1", &["backup", "hash"]).await?.ended_with(0)?.out)?;
    eventually("r3 knows all of it", PATIENCE, async || {
        let there = cluster.ask("r3", &["backup", "hash"]).await?.ended_with(0)?;
        ensure!(state_hash(&there.out)? == hash, "{}", there.out);
        Ok(())
    })
    .await?;
    // The learner would miss the only voter, which says so.
    let told = ["nothing can be decided", "only emergency calls", "weir node drain --undo"];
    cluster.ask("hq1", &["node", "drain", "--wait", "0"]).await?.ended_with(3)?.said(&told)?;
    cluster.node("hq1")?.kill()?;

    let folder = cluster.folder().to_owned();
    let (key, file) = (text(&folder.join("backup.key")), text(&folder.join("r3.backup")));
    let to = make_key(&key).await?;
    cluster.ask("r3", &["backup", "create", &file, "--to", &to]).await?.ended_with(0)?;
    let mut other = Node::new(&folder, Place { name: "hq9", site: "HQ" })?;
    other.command(&["backup", "restore", &file, "--key", &key]).await?;
    other.start().await?;
    cluster.adopt(other);
    // The old cluster's learner still runs, and leads nobody.
    eventually("hq9 decides alone", PATIENCE, async || {
        cluster.ask("hq9", &["board", "set", "pump", "on"]).await?.ended_with(0)
    })
    .await?;
    let board = cluster.node("hq9")?.api().board().await?;
    ensure!(board.iter().any(|line| line.text == "30%"), "the board is another: {board:?}");
    cluster.end()
}
