//! A site's disk fills, and a machine runs from an older copy of its data.

use anyhow::{Result, ensure};
use serde_json::Value;
use weir_tests::people::Does;
use weir_tests::program::run;
use weir_tests::receivers::Receivers;
use weir_tests::scrape::Metrics;
use weir_tests::station::{Channel, Report, now_s};
use weir_tests::wait::eventually;
use weir_tests::{capability, disk};

use super::super::super::sites::{COMMANDER, HQ, PATIENCE, R3, RC};
use super::super::{Basin, list, text};
use super::has_active;

const IMAGE_MIB: u64 = 256;
const INPUT: &str = r#"
[[alarm_input]]
id = "seepage"
name = "渗流"
site = "R3"
alarm = "orange"

[[station]]
id = "staff"
name = "水尺"
site = "R3"
"#;

const STATION: &str = "0062310103";
const FLOOD: &str = r#"
[[station]]
id = "0062310103"
name = "青峰水库"
site = "R3"
clear_after_s = 0
limit = [{ kind = "flood_limit", value = 72.5, alarm = "blue", plan = "P-30" }]

[[recipient]]
id = "county"
name = "县防办"
channel = "sms"
address = "13900000101"
topics = ["alarm"]
from_level = "blue"

[[duty]]
site = "R3"
alarm_after_s = 1

[[escalation]]
site = "R3"
auto_start = ["blue"]

[[plan]]
id = "P-30"
name_zh = "蓝色响应"
name_en = "Blue response"
level = "blue"
authority = ["commander"]
step = [{ id = "wait", kind = "delay", s = 1 }]
"#;

pub(super) async fn move_r3_to_a_small_disk(basin: &mut Basin) -> Result<()> {
    capability::loop_mounts().await?;
    let image = disk::image(&basin.sites.folder("r3.ext4"), IMAGE_MIB).await?;
    let node = basin.sites.cluster.node(R3.node)?;
    node.terminate().await?;
    let (from, image_name) = (node.mount().to_string_lossy().into_owned(), image.to_string_lossy());
    std::fs::remove_file(node.socket()).ok();
    run("mkfs.ext4", ["-q", "-F", "-m", "0", "-d", &from, &image_name]).await?.ended_with(0)?;
    node.live_on(&image);
    node.start().await.map(drop)
}

/// R3 starts again when its disk has no byte left.
pub(super) async fn fill_disk(basin: &mut Basin) -> Result<()> {
    let node = basin.sites.cluster.node(R3.node)?;
    let folder = node.disk();
    disk::fill_wholly(&folder, &folder.join("node"))?;
    node.kill()?;
    node.start().await.map(drop)
}

async fn the_sms_is_on_record(basin: &mut Basin) -> Result<()> {
    let is_sent = |all: &Value| {
        let is_it = |one: &&Value| one.to_string().contains("72.8");
        let messages: Vec<_> = list(&all["messages"]).iter().filter(is_it).collect();
        matches!(messages[..], [one] if one["counts"]["sent"] == 1)
    };
    basin.until(&HQ, &["message", "list"], is_sent).await.map(drop)
}

async fn runs_of_the_plan(basin: &mut Basin) -> Result<usize> {
    let runs = basin.sites.json(R3.node, &["plan", "status"]).await?;
    Ok(list(&runs["activations"]).iter().filter(|run| run["plan"] == "P-30").count())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_flood_on_a_full_disk_rings_and_starts_its_plan_once() -> Result<()> {
    let outside = Receivers::start().await?;
    let sms = format!(
        "[sms]\nurl = '{}/limited'\nfields = {{ phone = '{{mobile}}', msg = '{{text}}' }}\n\
         success = {{ field = 'code', is = 0 }}\n",
        outside.sms_url()?
    );
    let (mut basin, now) = (Basin::open(&[HQ, R3], FLOOD, |_| sms.clone()).await?, now_s());
    let mut station = Channel::tcp(basin.listens["R3"]).await?;
    station.report(&Report::new(STATION, now - 600, 72.0)).await?;
    move_r3_to_a_small_disk(&mut basin).await?;
    fill_disk(&mut basin).await?;
    let officer = basin.sites.person("5111", &[Does::NeverAnswers {}])?;
    let people = basin.sites.gather("people", &[officer], &[]).await?;

    let flood = Report::new(STATION, now - 300, 72.8).frame();
    let mut station = Channel::tcp(basin.listens["R3"]).await?;
    station.send(&flood).await?;
    // Frames are answered in their order, so an answer to the flood would come before this one.
    let mut test = Report::new(STATION, now, 72.0).frame();
    test[10] = 0x30;
    let test = weir_tests::station::sealed(test);
    station.send(&test).await?;
    station.confirms(&test).await?;
    let metrics = Metrics::of(basin.sites.cluster.node(R3.node)?.metrics()).await?;
    ensure!(metrics.sum("weir_station_frames_total", "not_stored") == 1, "it counts as stored");
    people.rings("5111", PATIENCE).await?;
    let alarms = ["alarm", "list"];
    let of_station = |shown: &Value| -> Vec<Value> {
        list(&shown["alarms"]).iter().filter(|one| one["station"] == STATION).cloned().collect()
    };
    let has_plan = |shown: &Value| of_station(shown).iter().any(|one| one["started_plan"] == true);
    let id = text(&of_station(&basin.until(&R3, &alarms, has_plan).await?)[0]["id"])?;
    basin.run(&R3, "li", &format!("alarm acknowledge {id}")).await?;
    people.over("5111", PATIENCE).await?;
    let of_flood = || -> Result<usize> {
        Ok(outside.taken("limited")?.iter().filter(|one| one.to_string().contains("72.8")).count())
    };
    eventually("the county is told", PATIENCE, async || {
        ensure!(of_flood()? == 1, "no SMS names the level");
        Ok(())
    })
    .await?;

    let node = basin.sites.cluster.node(R3.node)?;
    let folder = node.disk();
    std::fs::remove_file(folder.join("filler"))?;
    eventually("the readings are saved", PATIENCE, async || {
        Ok(std::fs::metadata(folder.join("node/store/files/unstored-readings"))?)
    })
    .await?;
    node.terminate().await?;
    node.start().await?;
    let is_as_it_was = |shown: &Value| match &of_station(shown)[..] {
        [one] => {
            one["id"] == id && one["acknowledged"]["who"] == "li" && one["cleared_ms"].is_null()
        }
        _ => false,
    };
    let has_flood = |shown: &Value| list(&shown["readings"]).iter().any(|one| one["value"] == 72.8);
    for site in [&HQ, &R3] {
        basin.until(site, &["reading", "list", STATION], has_flood).await?;
        basin.until(site, &alarms, is_as_it_was).await?;
    }
    ensure!(runs_of_the_plan(&mut basin).await? == 1, "the plan did not run once");
    the_sms_is_on_record(&mut basin).await?;
    ensure!(of_flood()? == 1, "the SMS left twice");
    basin.sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn what_a_full_disk_refuses_has_not_happened_and_the_centre_is_told() -> Result<()> {
    let mut basin = Basin::open(&[HQ, RC, R3], INPUT, |_| String::new()).await?;
    basin.run(&R3, "li", "alarm input seepage on").await?;
    move_r3_to_a_small_disk(&mut basin).await?;
    fill_disk(&mut basin).await?;

    let spoken =
        format!("order spoken R3 --from HQ --speaker {COMMANDER} --outflow 400 --read-back");
    for line in [&spoken, "duty write 县防办来电"] {
        basin.is_refused(&R3, "li", line, "nothing was changed").await?;
    }
    basin
        .is_refused(
            &R3,
            "li",
            "reading add staff level 72",
            "note them on paper, and see weir status",
        )
        .await?;
    // An input that could not end would not ring when it comes on again.
    basin.run(&R3, "li", "alarm input seepage off").await?;
    ensure!(!has_active(&basin.run(&R3, "li", "alarm list").await?, "input"), "it goes on");
    basin.until(&HQ, &["alarm", "list"], |shown| has_active(shown, "disk_failed")).await?;

    let node = basin.sites.cluster.node(R3.node)?;
    std::fs::remove_file(node.disk().join("filler"))?;
    node.terminate().await?;
    node.start().await?;
    let shift = basin.run(&R3, "li", "duty write 磁盘已清理").await?;
    ensure!(list(&shift["entries"]).len() == 1, "{shift}");
    let orders = basin.run(&R3, "li", "order list").await?;
    ensure!(orders["orders"].as_array().is_some_and(Vec::is_empty), "{orders}");
    let is_ended = |one: &Value| one["kind"] == "input" && one["cleared_ms"].is_u64();
    basin
        .until(&R3, &["alarm", "list"], |shown| list(&shown["alarms"]).iter().any(is_ended))
        .await?;
    let is_over = |shown: &Value| {
        let all = list(&shown["alarms"]).iter();
        all.filter(|one| one["kind"] == "disk_failed" && !one["cleared_ms"].is_null()).count() == 1
    };
    basin.until(&HQ, &["alarm", "list"], is_over).await?;
    basin.sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clone_of_a_node_is_named_by_doctor_and_an_alarm() -> Result<()> {
    let mut basin = Basin::open(&[HQ, RC, R3], "", |_| String::new()).await?;
    let (clone, node) = (basin.sites.folder("clone"), basin.sites.cluster.node(R3.node)?);
    node.terminate().await?;
    let data = node.data();
    run("cp", ["-a".as_ref(), data.as_os_str(), clone.as_os_str()]).await?.ended_with(0)?;
    node.start().await?;
    for nth in 0..20 {
        basin.run(&R3, "li", &format!("journal note 第{nth}条")).await?;
    }
    basin.is_kept_elsewhere(&R3).await?;
    ensure!(!basin.findings(&R3).await?.contains(&"identity-shared".into()), "there is no clone");

    let node = basin.sites.cluster.node(R3.node)?;
    node.kill()?;
    std::fs::remove_dir_all(&data)?;
    std::fs::rename(&clone, &data)?;
    node.start().await?;
    basin.until(&HQ, &["alarm", "list"], |shown| has_active(shown, "identity_shared")).await?;
    ensure!(basin.findings(&R3).await?.contains(&"identity-shared".into()), "doctor is silent");
    basin.sites.end()
}
