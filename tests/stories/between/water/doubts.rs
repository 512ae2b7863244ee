//! A doubted level wakes people without starting anything, and a flood that came late is not lost.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use weir_tests::people::{Does, Way};
use weir_tests::scrape::Metrics;
use weir_tests::sms::Gateway;
use weir_tests::station::now_s;
use weir_tests::wait::eventually;

use super::super::sites::{HQ, PATIENCE, R3};
use super::messages::gateway;
use super::{Basin, list};

const BOOK: &str = r#"
[[station]]
id = "river"
name = "上湾"
site = "R3"
limit = [{ kind = "guarantee", value = 73, alarm = "red", plan = "P-30" }]

[[station]]
id = "late"
name = "下湾"
site = "R3"
datum = "吴淞"
limit = [{ kind = "guarantee", value = 73, alarm = "red", plan = "P-30", datum = "吴淞高程" }]

[[duty]]
site = "R3"
alarm_after_s = 1

[[escalation]]
site = "R3"
auto_start = ["blue", "red"]

[[recipient]]
id = "town"
name = "镇防办"
address = "13900000008"
topics = ["alarm"]
from_level = "orange"

[[plan]]
id = "P-30"
name_zh = "蓝色响应"
name_en = "Blue response"
level = "blue"
authority = ["commander"]
step = [{ id = "wait", kind = "delay", s = 600 }]
"#;

/// `levels`: each with its age in minutes.
async fn report(basin: &mut Basin, station: &str, levels: &[(u64, f64)]) -> Result<()> {
    let reading = |(minutes, value): &(u64, f64)| {
        let at_ms = (now_s() - minutes * 60) * 1_000;
        json!({ "station": station, "element": "level", "at_ms": at_ms, "value": value })
    };
    let readings: Vec<Value> = levels.iter().map(reading).collect();
    basin.sites.cluster.node(R3.node)?.api().add_readings(&readings).await?;
    Ok(())
}

/// Waits until the officer has acknowledged it on the telephone.
async fn acknowledged(basin: &mut Basin, station: &str, kind: &str) -> Result<Value> {
    let find = |shown: &Value| {
        let is_it = |one: &&Value| one["station"] == station && one["kind"] == kind;
        list(&shown["alarms"]).iter().find(is_it).cloned().unwrap_or_default()
    };
    let is_seen = |shown: &Value| find(shown)["acknowledged"]["who"] == "li";
    Ok(find(&basin.until(&R3, &["alarm", "list"], is_seen).await?))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_doubted_level_rings_without_a_plan_and_a_late_flood_rings_though_it_is_over()
-> Result<()> {
    let (sms, table, _folder) = gateway(Gateway::new("doubts")).await?;
    let mut basin = Basin::open(&[HQ, R3], BOOK, |_| table.clone()).await?;
    let officer = basin.sites.person("5111", &vec![Does::presses("1", Way::Rfc4733); 4])?;
    let _people = basin.sites.gather("people", &[officer], &[]).await?;

    report(&mut basin, "late", &[(90, 72.0), (80, 73.4), (70, 72.5), (40, 72.0), (3, 72.0)])
        .await?;
    let is_there = |shown: &Value| shown["alarms"][0]["cleared_ms"].is_u64();
    let late = basin.until(&R3, &["alarm", "list"], is_there).await?["alarms"][0].take();
    ensure!(late["level"] == "red" && late["started_plan"] == false, "{late}");
    // Only the officer's key takes it off the list.
    basin.until(&R3, &["alarm", "list"], |shown| shown["alarms"] == json!([])).await?;

    report(&mut basin, "river", &[(12, 70.0), (7, 75.0)]).await?;
    let doubted = acknowledged(&mut basin, "river", "reading_doubted").await?;
    ensure!(doubted["unverified"] == true && doubted["at_stake"] == "red", "{doubted}");
    ensure!(doubted["level"].is_null() && doubted["plan"].is_null(), "{doubted}");
    eventually("the town is told", PATIENCE, async || {
        let told = sms.deliveries()?;
        ensure!(told.iter().any(|one| one.text.contains("待核实：上湾水位 75 m")), "{told:?}");
        Ok(())
    })
    .await?;
    let metrics = Metrics::of(basin.sites.cluster.node(R3.node)?.metrics()).await?;
    let count = metrics.sum("weir_station_alarms", "reading_doubted");
    ensure!(count == 1, "{}", metrics.shown("weir_station"));

    report(&mut basin, "river", &[(2, 75.1)]).await?;
    let is_red = |shown: &Value| match list(&shown["alarms"]) {
        [one] => one["level"] == "red" && one["started_plan"] == true,
        _ => false,
    };
    basin.until(&R3, &["alarm", "list"], is_red).await?;

    basin.is_refused(&R3, "li", "reading add late level 72 --datum 1985", "convert it").await?;
    let other = json!({ "station": "late", "element": "level", "value": 74, "datum": "1985" });
    basin.sites.cluster.node(R3.node)?.api().add_readings(&[other]).await?;
    let is_asked = |shown: &Value| {
        let of_late = list(&shown["alarms"]).iter().filter(|one| one["station"] == "late");
        of_late.map(|one| one["kind"].as_str()).eq([Some("station_datum")])
    };
    basin.until(&R3, &["alarm", "list"], is_asked).await?;
    a_station_that_moves_leaves_no_alarm_behind(&mut basin).await?;
    basin.sites.end()
}

async fn a_station_that_moves_leaves_no_alarm_behind(basin: &mut Basin) -> Result<()> {
    let file = basin.sites.folder("directory.toml");
    let moved = std::fs::read_to_string(&file)?
        .replace("name = \"上湾\"\nsite = \"R3\"", "name = \"上湾\"\nsite = \"HQ\"");
    std::fs::write(&file, moved)?;
    basin.sites.json(HQ.node, &["apply", "-f", &file.to_string_lossy()]).await?;
    let is_over = |shown: &Value| {
        let own = list(&shown["alarms"]).iter().filter(|one| one["site"] == R3.id);
        let lasting = own.filter(|one| one["cleared_ms"].is_null());
        lasting.filter_map(|one| one["station"].as_str()).eq(["late"])
    };
    basin.until(&R3, &["alarm", "list"], is_over).await.map(drop)
}
