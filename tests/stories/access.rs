//! Who may decide and take away what: a site's node and a site's duty officer do so for their own
//! site, and what somebody was refused stands in the node's record.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use hyper::{Method, StatusCode};
use serde_json::{Value, json};
use weir_tests::browser::Browser;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::program::{Finished, run, weir_binary};
use weir_tests::wait::eventually;

const PATIENCE: Duration = Duration::from_secs(20);
pub(super) const PASSWORD: &str = "long-enough-2026";
pub(super) const DIRECTORY: &str = r#"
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
id = "ma.xiaolan"
name = "马晓岚"
roles = [{ role = "dispatcher", sites = ["HQ"] }]
contacts = { extension = "1011", mobile = "+8619900000104" }
[[person]]
id = "li.qingsong"
name = "李青松"
roles = [{ role = "site_duty", sites = ["R3"] }]
contacts = { extension = "5001", mobile = "+8619900000115" }
[[extension]]
number = "1011"
site = "HQ"
kind = "desk_phone"
[[extension]]
number = "5001"
site = "R3"
kind = "desk_phone"
"#;

/// As an administrator does at a node's own shell.
pub(super) async fn passwd(cluster: &mut Cluster, at: &str, person: &str) -> Result<Finished> {
    let weir = weir_binary()?.to_string_lossy().into_owned();
    let socket = cluster.node(at)?.socket().to_string_lossy().into_owned();
    let line = r#"printf '%s\n' "$0" | "$1" person passwd "$2" -s "$3""#;
    run("sh", ["-c", line, PASSWORD, &weir, person, &socket]).await
}

/// The directory with one name written otherwise, applied at a node.
async fn rename(cluster: &mut Cluster, at: &str, name: &str, new: &str) -> Result<Finished> {
    let file = cluster.folder().join("renamed.toml");
    std::fs::write(&file, DIRECTORY.replace(name, new))?;
    cluster.ask(at, &["apply", "-f", &file.to_string_lossy()]).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_does_not_vote_decides_for_its_own_site_and_no_other() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    cluster.join(Place { name: "r3", site: "R3" }, "learner").await?;
    let file = cluster.folder().join("directory.toml");
    std::fs::write(&file, DIRECTORY)?;
    let file = file.to_string_lossy().into_owned();
    let why = ["voters decide this", "由投票节点决定"];
    cluster.ask("r3", &["apply", "-f", &file]).await?.ended_with(3)?.said(&why)?;
    cluster.ask("hq1", &["apply", "-f", &file]).await?.ended_with(0)?;
    cluster.directory_everywhere().await?;

    eventually("r3 sets a password of its own site", PATIENCE, async || {
        passwd(&mut cluster, "r3", "li.qingsong").await?.ended_with(0)
    })
    .await?;
    cluster.ask("r3", &["secret", "make", "--number", "5001"]).await?.ended_with(0)?;
    rename(&mut cluster, "r3", "李青松", "李青").await?.ended_with(0)?;

    passwd(&mut cluster, "r3", "ma.xiaolan").await?.ended_with(3)?.said(&why)?;
    let words = ["secret", "make", "--number", "1011"];
    cluster.ask("r3", &words).await?.ended_with(3)?.said(&why)?;
    cluster.directory_everywhere().await?;
    rename(&mut cluster, "r3", "马晓岚", "马岚").await?.ended_with(3)?.said(&why)?;
    passwd(&mut cluster, "hq1", "ma.xiaolan").await?.ended_with(0)?;
    cluster.ask("hq1", &words).await?.ended_with(0)?;
    cluster.end()
}

async fn status(browser: &Browser, method: Method, path: &str, body: Value) -> Result<StatusCode> {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    Ok(browser.ask(method, path, body).await?.status)
}

/// Whether the record of a node has this, from this machine's own address.
fn is_noted(log: &str, (what, person, path): (&str, &str, &str)) -> Result<()> {
    let lines: Vec<Value> = log.lines().map(serde_json::from_str).collect::<Result<_, _>>()?;
    let known =
        |one: &&Value| one["what"] == what && one["person"] == person && one["path"] == path;
    let line = lines.iter().find(known).with_context(|| format!("no {what} {path} in {log}"))?;
    ensure!(line["from"] == "127.0.0.1" && line["at_ms"].is_u64(), "{line}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn refused_acts_and_personal_data_that_was_taken_stand_in_the_nodes_record() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    let site = Node::new(cluster.folder(), Place { name: "r3", site: "R3" })?;
    site.serves_https()?;
    cluster.admit(site, "learner").await?;
    let file = cluster.folder().join("directory.toml");
    std::fs::write(&file, DIRECTORY)?;
    cluster.ask("hq1", &["apply", "-f", &file.to_string_lossy()]).await?.ended_with(0)?;
    for person in ["li.qingsong", "ma.xiaolan"] {
        passwd(&mut cluster, "hq1", person).await?.ended_with(0)?;
    }
    let node = cluster.node("r3")?;
    let (door, data) = (node.ports.https, node.data());
    let (mut duty, mut dispatcher) = {
        let open = || Browser::open(door, &data.join("https/cert.pem"));
        (open()?, open()?)
    };
    eventually("both sign in", PATIENCE, async || {
        duty.sign_in("li.qingsong", PASSWORD).await?;
        dispatcher.sign_in("ma.xiaolan", PASSWORD).await
    })
    .await?;

    let (board, people, export) =
        ("/api/v1/board", "/api/v1/people", "/api/v1/journal/export?node=1");
    let line = |text: &str| json!({ "key": "gate", "text": text });
    let written = status(&dispatcher, Method::POST, board, line("30%")).await?;
    ensure!(written.is_success(), "a dispatcher's line: {written}");
    eventually("r3 knows of the line", PATIENCE, async || {
        let page = duty.ask(Method::GET, board, String::new()).await?;
        let shown: Value = serde_json::from_slice(&page.body)?;
        ensure!(shown[0]["text"] == "30%", "{shown}");
        Ok(())
    })
    .await?;
    let wiped = status(&duty, Method::POST, board, line("")).await?;
    ensure!(wiped == StatusCode::FORBIDDEN, "a duty officer wipes it: {wiped}");
    let corrected = status(&duty, Method::POST, board, line("35%")).await?;
    ensure!(corrected.is_success(), "a duty officer corrects it: {corrected}");
    let taken = status(&duty, Method::GET, export, Value::Null).await?;
    ensure!(taken == StatusCode::FORBIDDEN, "the journal of headquarters: {taken}");
    let read = status(&duty, Method::GET, people, Value::Null).await?;
    ensure!(read.is_success(), "whom to call: {read}");
    ensure!(duty.sign_in("li.qingsong", "not-this-one").await.is_err(), "any password will do");

    eventually("all of it is recorded", PATIENCE, async || {
        let log = std::fs::read_to_string(data.join("access.log"))?;
        ensure!(!log.contains("not-this-one"), "a password in {log}");
        for noted in [
            ("refused", "li.qingsong", board),
            ("refused", "li.qingsong", "/api/v1/journal/export"),
            ("refused", "li.qingsong", "/api/v1/session"),
            ("read", "li.qingsong", people),
        ] {
            is_noted(&log, noted)?;
        }
        Ok(())
    })
    .await?;
    cluster.end()
}
