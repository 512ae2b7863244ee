//! A station with relative levels, an unknown element and a slow clock loses no flood.

use anyhow::{Result, ensure};
use serde_json::Value;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::timeout;
use weir_tests::station::{Channel, Report, beijing, bytes, now_s, sealed};

use super::super::sites::{HQ, PATIENCE};
use super::{Basin, list};

const HIGH: &str = "0062310103";
const SLOW: &str = "0062310104";
const BOOK: &str = r#"
[[station]]
id = "0062310103"
name = "青峰水库"
site = "HQ"
limit = [{ kind = "design", value = 730, alarm = "orange" }]

[[station]]
id = "0062310104"
name = "石门水库"
site = "HQ"
set_clock = true
limit = [{ kind = "design", value = 76, alarm = "orange" }]
"#;

fn digits(unix_s: u64) -> String {
    beijing(unix_s)[2..].replace(['-', ' ', ':'], "")
}

/// Twelve relative levels of 29 m, 95 m³/s through a gate, and a velocity.
fn hourly(observed_s: u64) -> Vec<u8> {
    let (sent, observed, levels) = (digits(now_s()), digits(observed_s), "0B54".repeat(12));
    let body = format!(
        "0001{sent}F1F1{HIGH}4BF0F0{}F5C0{levels}312B0000095000371B000110",
        &observed[..10]
    );
    sealed(bytes(&format!("7E7E01{HIGH}1A2B34{:04X}02{body}030000", body.len() / 2)))
}

async fn a_slow_clock_is_set(basin: &Basin) -> Result<()> {
    let (mut stream, before_s) = (TcpStream::connect(basin.listens["HQ"]).await?, now_s());
    let shown_s = before_s - 2 * 86_400;
    stream
        .write_all(&Report { sent_s: shown_s, ..Report::new(SLOW, shown_s, 77.0) }.frame())
        .await?;
    let mut answers = [0; 50];
    timeout(PATIENCE, stream.read_exact(&mut answers)).await??;
    let command =
        |at_s| sealed(bytes(&format!("7E7E{SLOW}011A2B4A8008020000{}050000", digits(at_s))));
    let is_set = (before_s..=now_s()).any(|at_s| answers[25..] == command(at_s));
    ensure!(answers[22] == 0x1b && is_set, "{answers:02X?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn relative_levels_and_a_slow_clock_hide_no_flood_and_are_remarked_on() -> Result<()> {
    let mut basin = Basin::open(&[HQ], BOOK, |_| String::new()).await?;
    let (mut tcp, now) = (Channel::tcp(basin.listens["HQ"]).await?, now_s());
    let frame = hourly(now - 1_200);
    tcp.send(&frame).await?;
    tcp.confirms(&frame).await?;
    tcp.report(&Report::new(HIGH, now, 730.5)).await?;
    a_slow_clock_is_set(&basin).await?;
    let intake = basin.sites.json(HQ.node, &["reading", "intake"]).await?;
    for words in ["give the station a level_base", "37H left out", "its clock is wrong"] {
        ensure!(intake["remarks"].to_string().contains(words), "{words}: {intake}");
    }
    for (element, value) in [("level", 730.5), ("gate_flow", 95.0)] {
        let shown =
            basin.sites.json(HQ.node, &["reading", "list", HIGH, "--element", element]).await?;
        let is_right = |one: &Value| one["value"] == value && one["mark"] == "good";
        ensure!(matches!(list(&shown["readings"]), [one] if is_right(one)), "{shown}");
    }
    let both_ring = |shown: &Value| {
        let alarms = list(&shown["alarms"]);
        let names_value =
            |one: &Value| one["text_en"].as_str().is_some_and(|en| en.contains("77 m"));
        alarms.iter().any(|one| one["station"] == HIGH && one["level"] == "orange")
            && alarms.iter().any(|one| one["station"] == SLOW && names_value(one))
    };
    basin.until(&HQ, &["alarm", "list"], both_ring).await?;
    basin.sites.end()
}
