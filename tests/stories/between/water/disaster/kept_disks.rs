//! Disasters that leave the disk: it fills, the clock steps, or entries are edited and the node is
//! killed. What was under way goes on.

use anyhow::{Result, ensure};
use serde_json::Value;

use super::super::super::sites::{HQ, R3, RC};
use super::super::list;
use super::clock::NodeClock;
use super::failed_disk::{fill_disk, move_r3_to_a_small_disk};
use super::has_active;
use super::judge::Fate;
use super::stage::Stage;

#[tokio::test(flavor = "multi_thread")]
async fn a_disk_that_fills_loses_nothing_and_what_it_refused_has_not_happened() -> Result<()> {
    let mut stage = Stage::open(&[HQ, RC, R3], R3, "").await?;
    move_r3_to_a_small_disk(&mut stage.basin).await?;
    let scene = stage.play_scene().await?;
    let basin = &mut stage.basin;
    fill_disk(basin).await?;
    let report = format!("order report {} --outflow 260", scene.open_order);
    for line in [&report, "duty write 磁盘已满"] {
        basin.is_refused(&R3, "li", line, "nothing was changed").await?;
    }
    basin.until(&HQ, &["alarm", "list"], |shown| has_active(shown, "disk_failed")).await?;
    let node = basin.sites.cluster.node(R3.node)?;
    std::fs::remove_file(node.disk().join("filler"))?;
    node.terminate().await?;
    node.start().await?;
    stage.judge(&scene, Fate::Kept).await?;
    let shift = stage.show("duty show").await?;
    ensure!(list(&shift["entries"]).len() == 1, "{shift}");
    stage.basin.sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn all_goes_on_as_it_began_after_edits_and_a_kill() -> Result<()> {
    let mut stage = Stage::open(&[HQ, RC, R3], R3, "").await?;
    let scene = stage.play_scene().await?;
    let edits = [
        ("respnose", "response"),
        ("水库超汛限水位", "另一段话"),
        ("坝前水位", "坝上水位"),
        ("防汛热线", "防汛值班热线"),
        ("渗流", "坝后渗流"),
        ("下游各村", "下游村组"),
        ("李青松", "李清松"),
        ("闸下", "闸门下游"),
    ];
    stage.edit(&edits).await?;
    // What is applied is synced with the next fact.
    stage.run("journal note 已更正名称").await?;
    let node = stage.basin.sites.cluster.node(R3.node)?;
    node.kill()?;
    node.start().await?;
    stage.judge(&scene, Fate::Kept).await?;
    stage.basin.sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clock_that_steps_an_hour_ahead_and_back_repeats_and_hides_nothing() -> Result<()> {
    let mut stage = Stage::open(&[HQ, RC, R3], R3, "").await?;
    let clock = NodeClock::for_next_start(&mut stage, 0)?;
    let node = stage.basin.sites.cluster.node(R3.node)?;
    node.terminate().await?;
    node.start().await?;
    let scene = stage.play_scene().await?;

    clock.step(&mut stage, 3_600).await?;
    stage.run("duty write 钟快了").await?;
    stage.run("reading add 0062310105 level 339.1").await?;
    stage.show("telephone set 5124 --busy 5120").await?;
    let is_told = |shown: &Value| {
        list(&shown["alarms"]).iter().any(|one| one["message"] == scene.waiting_message)
    };
    stage.until("alarm list", is_told).await?;
    clock.step(&mut stage, 0).await?;
    stage.run("duty write 钟准了").await?;
    stage.run("reading add 0062310105 level 339.15").await?;
    stage.show("telephone set 5124 --busy 5121").await?;

    stage.judge(&scene, Fate::ClockStepped).await?;
    for (line, wanted) in [
        ("duty show", "钟快了"),
        ("duty show", "钟准了"),
        ("station list", "339.15"),
        ("telephone list", r#""busy":"5121""#),
    ] {
        stage.until(line, |shown| shown.to_string().contains(wanted)).await?;
    }
    drop(clock);
    stage.basin.sites.end()
}
