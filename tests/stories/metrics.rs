//! What Prometheus reads off a node.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;
use weir_ops::{FeatureMetric, Reading, render, sample_reading};
use weir_tests::capability;
use weir_tests::cluster::Cluster;
use weir_tests::program::run;
use weir_tests::wait::eventually;

const PATIENCE: Duration = Duration::from_secs(30);

/// As a scraper does: over TCP, from the metrics address.
pub(crate) async fn scrape(at: std::net::SocketAddr, path: &str) -> Result<String> {
    let exchange = async {
        let mut stream = TcpStream::connect(at).await?;
        let request = format!("GET {path} HTTP/1.1\r\nhost: {at}\r\nconnection: close\r\n\r\n");
        stream.write_all(request.as_bytes()).await?;
        let mut text = String::new();
        stream.read_to_string(&mut text).await?;
        anyhow::Ok(text)
    };
    timeout(PATIENCE, exchange).await.context("no answer to a scrape")?
}

#[tokio::test(flavor = "multi_thread")]
async fn promtool_finds_nothing_to_say_about_a_running_node() -> Result<()> {
    let promtool = capability::tool("promtool", "prometheus")?;
    let mut cluster = Cluster::three_voters_and_a_learner("lan").await?;
    let mut silent = TcpStream::connect(cluster.node("r5")?.metrics()).await?;
    cluster.ask("r5", &["board", "set", "gate", "30%"]).await?.ended_with(0)?;
    let answer = scrape(cluster.node("r5")?.metrics(), "/metrics").await?;
    let (head, text) = answer.split_once("\r\n\r\n").context("no body")?;
    ensure!(head.starts_with("HTTP/1.1 200") && !head.contains("chunked"), "{head}");
    for series in [
        "weir_raft_leader_known 1",
        "weir_journal_seq 1",
        "weir_journal_unrecorded 0",
        "weir_proposals_total{outcome=\"decided\"} 1",
        "weir_link_connected{peer=\"hq1\"} 1",
    ] {
        ensure!(text.lines().any(|line| line == series), "no {series} in {text}");
    }
    let sample = render(&sample_reading())?;
    for metric in text.lines().filter(|line| line.starts_with("# TYPE ")) {
        ensure!(sample.contains(metric), "ops/src/sample.rs, and so the manual, lacks {metric}");
    }
    let file = cluster.folder().join("metrics.txt");
    std::fs::write(&file, text)?;
    let judge = "exec \"$0\" check metrics < \"$1\"";
    let words = ["-c", judge, &promtool.to_string_lossy(), &file.to_string_lossy()];
    let judged = run("sh", words).await?.ended_with(0)?;
    ensure!(judged.err.is_empty() && judged.out.is_empty(), "{judged:?}");

    // What changes something is not to be had from there.
    let answer = scrape(cluster.node("r5")?.metrics(), "/api/v1/board").await?;
    ensure!(answer.starts_with("HTTP/1.1 404"), "{answer}");
    // Nor does anybody keep a place there who asks for nothing.
    let ended = timeout(PATIENCE, silent.read_to_end(&mut Vec::new())).await;
    ensure!(ended.is_ok(), "a silent connection stays");

    // Who was removed is nobody's silent peer.
    cluster.ask("hq1", &["member", "remove", "r5"]).await?.ended_with(0)?;
    let hq1 = cluster.node("hq1")?.metrics();
    eventually("hq1 tells of two peers", PATIENCE, async || {
        let text = scrape(hq1, "/metrics").await?;
        let peers = text.lines().filter(|line| line.starts_with("weir_link_connected{"));
        let peers: Vec<&str> = peers.collect();
        ensure!(peers.len() == 2, "{peers:?}");
        Ok(())
    })
    .await?;
    cluster.end()
}

/// Each fires in the tests beside the rules; they and the dashboards go by what nodes tell.
#[tokio::test]
async fn every_alert_fires() -> Result<()> {
    let promtool = capability::tool("promtool", "prometheus")?;
    let tests = std::env::var("CARGO_MANIFEST_DIR").context("run this with make test")?;
    let file = |name: &str| format!("{tests}/../ops/deploy/{name}");
    for (word, name) in [("check", "alerts.yml"), ("test", "alerts.test.yml")] {
        run(&promtool, [word, "rules", &file(name)]).await?.ended_with(0)?;
    }
    let told = render(&sample_reading())?;
    for named in ["alerts.yml", "grafana/cluster.json", "grafana/media.json"] {
        let rules = std::fs::read_to_string(file(named))?;
        let words = rules.split(|c: char| !c.is_ascii_alphanumeric() && c != '_');
        for name in words.filter(|word| word.starts_with("weir_")) {
            ensure!(told.contains(&format!("# TYPE {name} ")), "{named}: no node tells {name}");
        }
    }
    Ok(())
}

#[test]
fn a_metric_that_a_feature_declares_is_scraped_unless_its_name_is_taken() -> Result<()> {
    let scraped = |declared| render(&Reading { declared, ..Reading::default() });
    let gauge = |name| FeatureMetric::Gauge { name, help: "In stock.", value: 7 };
    let (name, counts) = ("weir_sandbags_moved_total", vec![("out", 2)]);
    let counter = FeatureMetric::Counter { name, help: "Moved.", label: "way", counts };
    let text = scraped(vec![gauge("weir_sandbags"), counter])?;
    ensure!(text.contains("\nweir_sandbags 7\n"), "{text}");
    ensure!(text.contains("\nweir_sandbags_moved_total{way=\"out\"} 2\n"), "{text}");
    ensure!(scraped(vec![gauge("weir_members")]).is_err());
    Ok(())
}
