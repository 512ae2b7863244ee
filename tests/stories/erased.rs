//! Somebody's telephone number has to leave the record: it is then on no disk of the cluster, and
//! every journal still verifies.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::cluster::Cluster;
use weir_tests::node::Place;
use weir_tests::wait::eventually;

const PATIENCE: Duration = Duration::from_secs(30);
const NUMBER: &str = "13812345678";

async fn json(cluster: &mut Cluster, node: &str, words: &[&str]) -> Result<Value> {
    let words = [words, &["-o", "json"]].concat();
    let said = cluster.ask(node, &words).await?.ended_with(0)?;
    serde_json::from_str(&said.out).with_context(|| format!("not JSON: {}", said.out))
}

/// Files below `folder` that hold the number.
fn holders(folder: &Path) -> Result<Vec<String>> {
    let mut found = Vec::new();
    for entry in std::fs::read_dir(folder)?.flatten() {
        let path = entry.path();
        if path.is_dir() {
            found.extend(holders(&path)?);
        // RocksDB may have removed it meanwhile.
        } else if std::fs::read(&path).is_ok_and(|bytes| has_number(&bytes)) {
            found.push(path.display().to_string());
        }
    }
    Ok(found)
}

/// The first check passes quickly over the many megabytes of zeros that a node reserves.
fn has_number(bytes: &[u8]) -> bool {
    let number = NUMBER.as_bytes();
    bytes.contains(&number[0]) && bytes.windows(number.len()).any(|part| part == number)
}

#[tokio::test]
async fn a_number_that_is_erased_is_on_no_disk_and_the_record_stands() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    cluster.join(Place { name: "r3", site: "R3" }, "voter").await?;
    cluster.settled().await?;
    let text = format!("村民来电 {NUMBER}，水已进屋 / a villager called");
    let noted = json(&mut cluster, "r3", &["journal", "note", &text]).await?;
    let id = noted["id"].as_str().context("not noted")?.to_owned();
    let folders = [cluster.node("hq1")?.data(), cluster.node("r3")?.data()];
    eventually("both sites keep it", PATIENCE, async || {
        for folder in &folders {
            ensure!(!holders(folder)?.is_empty(), "not at {}", folder.display());
        }
        Ok(())
    })
    .await?;

    for (node, fact, word) in [("hq1", id.as_str(), "R3"), ("r3", "n2.1", "n4.1.17")] {
        let refused = cluster.ask(node, &["journal", "erase", fact]).await?;
        ensure!(refused.code != Some(0) && refused.err.contains(word), "{refused:?}");
    }
    let erased = json(&mut cluster, "r3", &["journal", "erase", &id]).await?;
    ensure!(erased["erased"] == 1, "{erased}");
    eventually("it is nowhere", PATIENCE, async || {
        for folder in &folders {
            let found = holders(folder)?;
            ensure!(found.is_empty(), "still in {found:?}");
        }
        Ok(())
    })
    .await?;

    // The same after a start, which reads everything back.
    cluster.node("hq1")?.kill()?;
    cluster.node("hq1")?.start().await?;
    for node in ["hq1", "r3"] {
        cluster.ask(node, &["journal", "verify", "--node", "2"]).await?.ended_with(0)?;
        let tail = json(&mut cluster, node, &["journal", "tail"]).await?;
        let facts = tail.as_array().context("no facts")?;
        let fact = facts.iter().find(|fact| fact["id"] == id).context("the fact is gone")?;
        ensure!(fact["body"]["DutyNote"]["text"] == "已删除 / erased", "{fact}");
        ensure!(facts.iter().any(|fact| fact["kind"] == "TextsErased"), "nobody is told: {tail}");
    }
    cluster.end()
}
