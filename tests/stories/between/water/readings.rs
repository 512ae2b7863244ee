//! Readings from stations, people and files count once, and bad input gives no alarm a colour.

use anyhow::{Result, ensure};
use serde_json::Value;
use weir_tests::scrape::Metrics;
use weir_tests::station::{Channel, Report, beijing, now_s, sealed};

use super::super::sites::{HQ, PATIENCE, R3};
use super::super::supervision::desk;
use super::{Basin, list};
use crate::calls::{heard_s, hears};

const STATION: &str = "0062310103";
const NOISY: &str = "0062310104";
const BOOK: &str = r#"
[[station]]
id = "0062310103"
name = "青峰水库"
site = "R3"
also_at = ["HQ"]
dial = "3"
limit = [{ kind = "flood_limit", value = 72.5, alarm = "blue" }]

[[station]]
id = "0062310104"
name = "石门水库"
site = "R3"
"#;

/// Each as value, source and mark.
fn levels(shown: &Value) -> Vec<String> {
    let line = |one: &Value| {
        format!("{} {} {}", one["value"], one["source"], one["mark"]).replace('"', "")
    };
    list(&shown["readings"]).iter().map(line).collect()
}

/// None of it is answered, so the next answer is that to the next sound frame.
async fn send_what_is_turned_away(tcp: &mut Channel, now: u64) -> Result<()> {
    let high = Report::new(STATION, now, 73.0).frame();
    let (mut flipped, mut stranger) = (high.clone(), high);
    flipped[41] ^= 1;
    stranger[9] ^= 1;
    for bytes in
        [flipped, sealed(stranger), Report::new("0062319999", now, 73.0).frame(), b"hello".into()]
    {
        tcp.send(&bytes).await?;
    }
    Ok(())
}

async fn stations_report(basin: &mut Basin, now: u64) -> Result<()> {
    let (mut tcp, mut udp) =
        (Channel::tcp(basin.listens["R3"]).await?, Channel::udp(basin.listens["HQ"]).await?);
    let first = Report::new(STATION, now - 1_800, 72.0);
    for _ in 0..3 {
        tcp.report(&first).await?;
    }
    udp.report(&first).await?;
    send_what_is_turned_away(&mut tcp, now).await?;
    tcp.report(&Report::new(STATION, now - 1_200, 122.0)).await?;
    let last_year = now - 365 * 86_400;
    tcp.report(&Report { sent_s: last_year, ..Report::new(STATION, last_year, 73.0) }).await?;
    let mut test = Report::new(STATION, now - 900, 73.0).frame();
    test[10] = 0x30;
    let test = sealed(test);
    tcp.send(&test).await?;
    tcp.confirms(&test).await?;
    let mut noisy = Channel::udp(basin.listens["R3"]).await?;
    for minute in 0..40 {
        noisy.send(&Report::new(NOISY, now - 60 * minute, 221.0).frame()).await?;
    }
    udp.report(&Report::new(STATION, now - 600, 72.1)).await?;
    let reasons =
        ["checksum", "password", "unknown_station", "implausible", "clock", "test", "limited"];
    let has_all = |shown: &Value| {
        reasons
            .iter()
            .all(|reason| list(&shown["remarks"]).iter().any(|one| one["reason"] == *reason))
    };
    basin.until(&R3, &["reading", "intake"], has_all).await?;
    let metrics = Metrics::of(basin.sites.cluster.node(R3.node)?.metrics()).await?;
    ensure!(
        metrics.sum("weir_station_frames_total", "repeated") == 2,
        "{}",
        metrics.shown("weir_station")
    );
    tcp.report(&Report::new(STATION, now - 300, 72.2)).await
}

async fn people_report(basin: &mut Basin) -> Result<()> {
    let add = ["reading", "add", STATION, "水位", "７２７", "--as", "li"];
    basin.sites.cluster.ask(R3.node, &add).await?.ended_with(3)?.said(&["相差很大"])?;
    basin
        .sites
        .cluster
        .ask(R3.node, &[&add[..4], &["72.3", "--as", "wu"]].concat())
        .await?
        .ended_with(3)?;
    let rain = ["reading", "add", STATION, "rain", "0", "--as", "li", "--minutes", "60"];
    for (words, is_warned) in [(&rain[..7], true), (&rain[..], false)] {
        let shown = basin.sites.json(R3.node, words).await?;
        ensure!(shown["warning"].is_string() == is_warned, "{shown}");
    }
    let mut phone = desk(&mut basin.sites, "5111").await?;
    phone.dial("*26*3")?;
    phone.talks(PATIENCE).await?;
    hears("the question", 0.5, || heard_s(&phone)).await?;
    "72*35#1".chars().try_for_each(|key| phone.press(key))?;
    let is_there = |shown: &Value| {
        list(&shown["readings"])
            .iter()
            .any(|one| one["by"]["name"] == "李青松" && one["value"] == 72.35)
    };
    basin.until(&HQ, &["reading", "list", STATION], is_there).await.map(drop)
}

async fn a_wrong_file_is_shown_first_and_withdrawn(basin: &mut Basin, now: u64) -> Result<()> {
    let (file, then) = (basin.sites.folder("wrong.csv"), beijing(now - 9 * 86_400));
    std::fs::write(&file, format!("站名,时间,库水位(m),天气\n青峰水库,{then},74.3,雨\n"))?;
    let path = file.to_string_lossy().into_owned();
    let import = ["reading", "import", &path, "--dry-run"];
    let shown = basin.sites.json(HQ.node, &import).await?;
    let (preview, value) = (&shown["preview"], &shown["preview"]["values"][0]);
    ensure!(value["value"] == 74.3 && value["replaces"]["value"] == 74.2, "{shown}");
    ensure!(preview["remarks"][0]["place"] == "D2" && shown["import"].is_null(), "{shown}");
    let number = basin.sites.json(HQ.node, &import[..3]).await?["import"].to_string();
    basin.sites.json(HQ.node, &["reading", "withdraw", &number]).await?;
    let from = beijing(now - 10 * 86_400);
    let counts_again = |shown: &Value| {
        let all = list(&shown["readings"]);
        all.iter().any(|one| one["value"] == 74.2 && one["is_replaced"] == false)
            && all.iter().any(|one| one["value"] == 74.3 && one["mark"] == "withdrawn")
    };
    basin
        .until(&HQ, &["reading", "list", STATION, "--from", &from[..10]], counts_again)
        .await
        .map(drop)
}

async fn a_file_is_imported_and_sealed(basin: &mut Basin, now: u64) -> Result<()> {
    let file = basin.sites.folder("history.csv");
    std::fs::write(
        &file,
        format!("站名,时间,库水位(m)\n青峰水库,{},74.2\n", beijing(now - 9 * 86_400)),
    )?;
    for added in [1, 0] {
        let said =
            basin.sites.json(HQ.node, &["reading", "import", &file.to_string_lossy()]).await?;
        ensure!(said["found"] == 1 && said["added"] == added, "{said}");
    }
    basin
        .until(&HQ, &["station", "verify", STATION], |shown| shown["days"][0]["state"] == "intact")
        .await
        .map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_reading_counts_once_and_bad_input_is_only_to_be_verified() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let passwords = folder.path().join("stations.toml");
    std::fs::write(&passwords, "\"*\" = \"1A2B\"")?;
    let more = |_: &_| format!("passwords = {passwords:?}\nframes_per_minute = 3");
    let (mut basin, now) = (Basin::open(&[HQ, R3], BOOK, more).await?, now_s() / 60 * 60);
    stations_report(&mut basin, now).await?;
    // What was answered has to outlast this.
    basin.sites.cluster.node(R3.node)?.kill()?;
    basin.sites.cluster.node(R3.node)?.start().await?;
    let expected = [
        "72.0 station good",
        "122.0 station jump",
        "72.1 station good",
        "72.2 station good",
        "73.0 station clock",
    ];
    for site in [&R3, &HQ] {
        basin.until(site, &["reading", "list", STATION], |shown| levels(shown) == expected).await?;
    }
    people_report(&mut basin).await?;
    a_file_is_imported_and_sealed(&mut basin, now).await?;
    a_wrong_file_is_shown_first_and_withdrawn(&mut basin, now).await?;
    for site in [&R3, &HQ] {
        let shown = basin.sites.json(site.node, &["alarm", "list"]).await?;
        let alarms = list(&shown["alarms"]);
        ensure!(alarms.iter().all(|one| one["level"].is_null()), "{shown}");
        ensure!(alarms.iter().any(|one| one["kind"] == "reading_doubted"), "{shown}");
    }
    basin.sites.end()
}
