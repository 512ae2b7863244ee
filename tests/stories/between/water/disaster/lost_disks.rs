//! Disks are lost: at a site, during a cut, at headquarters, and at every voter.

use anyhow::{Result, ensure};
use serde_json::Value;
use weir_tests::station::{beijing, now_s};

use super::super::super::sites::{HQ, R3, R5, RC, Site};
use super::super::{list, text};
use super::clock::NodeClock;
use super::judge::Fate;
use super::stage::Stage;
use super::{has_active, is_broken, old_days};
use crate::backup::make_key;

/// A machine from the shelf seldom has the right time.
#[tokio::test(flavor = "multi_thread")]
async fn a_site_has_all_back_on_a_new_machine_whose_clock_is_behind() -> Result<()> {
    let mut stage = Stage::open(&[HQ, RC, R3], R3, "").await?;
    let scene = stage.play_scene().await?;
    let clock = NodeClock::for_next_start(&mut stage, -240)?;
    stage.replace_disk().await?;
    clock.step(&mut stage, 0).await?;
    stage.judge(&scene, Fate::Lost).await?;
    drop(clock);
    stage.basin.sites.end()
}

/// After a restart the same is unknown. The site's own officer confirms it, and work goes on.
async fn confirm_all(stage: &mut Stage, open_order: &str, report: &str) -> Result<()> {
    let before = stage.show("recovery show").await?;
    let node = stage.basin.sites.cluster.node(R5.node)?;
    node.kill()?;
    node.start().await?;
    let again = stage.is_back().await?;
    let ids = |shown: &Value| -> Result<Vec<String>> {
        list(&shown["unknown"]).iter().map(|one| text(&one["id"])).collect()
    };
    ensure!(ids(&again)? == ids(&before)?, "{again}");
    let confirm = format!("recovery confirm {} --last-order 0", ids(&again)?.join(" "));
    let basin = &mut stage.basin;
    basin.is_refused(&R5, "li", &confirm, "R5").await?;
    basin.run(&R5, "wu", &confirm).await?;
    basin.run(&R5, "wu", report).await?;
    basin.until_order(&HQ, open_order, "done").await?;
    let is_over = |shown: &Value| {
        let all = list(&shown["alarms"]).iter();
        all.filter(|one| one["kind"] == "disk_replaced" && !one["cleared_ms"].is_null()).count()
            == 1
    };
    basin.until(&HQ, &["alarm", "list"], is_over).await?;
    ensure!(!basin.findings(&R5).await?.contains(&"unconfirmed".into()), "doctor goes on");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cut_off_site_with_a_new_disk_has_its_night_back_and_repeats_nothing() -> Result<()> {
    let mut stage = Stage::open(&[HQ, R5], R5, "").await?;
    old_days::report_old_days(&mut stage.basin).await?;
    old_days::has_old_days(&mut stage.basin, &HQ).await?;
    let scene = stage.play_scene().await?;
    // During the cut the open order is carried out, and nobody else ever hears of it.
    stage.basin.link("cut").await?;
    let report = format!("order report {} --outflow 260", scene.open_order);
    let reported = stage.basin.run(&R5, "wu", &report).await?;
    let recovery = stage.replace_disk().await?;
    if is_broken("send-again") {
        stage
            .basin
            .until_message(&R5, &scene.waiting_message, serde_json::json!({ "unknown": 1 }))
            .await?;
        stage.sms.start_again().await?;
        stage.basin.send(&R5, &format!("resend {} --addressee 0", scene.waiting_message)).await?;
    }
    stage.judge(&scene, Fate::Lost).await?;

    let at = list(&reported["trail"]).iter().filter_map(|line| line["at_ms"].as_u64()).max();
    let lost = ["from_ms", "until_ms"].map(|end| recovery["lost"][end].as_u64());
    ensure!(lost[0] <= at && at < lost[1], "the report at {at:?} is not within {lost:?}");
    let shown = stage.basin.run(&R5, "wu", &format!("order show {}", scene.open_order)).await?;
    ensure!(shown["is_unknown"] == true && list(&shown["steps"]).is_empty(), "{shown}");
    stage.basin.is_refused(&R5, "wu", &report, "may have been carried out").await?;
    ensure!(stage.basin.findings(&R5).await?.contains(&"unconfirmed".into()), "doctor is silent");
    stage.basin.until(&HQ, &["alarm", "list"], |shown| has_active(shown, "disk_replaced")).await?;
    stage
        .until("journal search 泄洪时间", |shown| shown.to_string().contains("县防办来电"))
        .await?;
    confirm_all(&mut stage, &scene.open_order, &report).await?;
    old_days::old_days_raised_nothing_and_were_sealed_once(&mut stage.basin).await?;
    stage.basin.sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn headquarters_with_a_new_disk_gives_no_number_twice() -> Result<()> {
    let mut stage = Stage::open(&[HQ, RC, R3, R5], HQ, "").await?;
    let scene = stage.play_scene().await?;
    let basin = &mut stage.basin;
    basin.link("cut").await?;
    let undelivered = basin.issue("R5 --outflow 260").await?;
    basin.until(&HQ, &["order", "show", &undelivered], |one| one["is_undelivered"] == true).await?;
    basin.until(&HQ, &["duty", "show"], |one| one["open"].to_string().contains("未送达")).await?;
    let delivered = basin.until_order(&HQ, &scene.open_order, "signed_for").await?;
    ensure!(delivered["is_undelivered"] == false, "{delivered}");
    basin.is_kept_elsewhere(&HQ).await?;
    let recovery = stage.replace_disk().await?;
    stage.judge(&scene, Fate::Lost).await?;

    let (year, suffix) = (beijing(now_s())[..4].to_owned(), text(&recovery["number_suffix"])?);
    let marked = format!("青水调〔{year}〕4号{suffix}");
    stage
        .until("order list", |all| list(&all["orders"]).iter().any(|one| one["number"] == marked))
        .await?;
    // The paper log knows of two more than any journal.
    let basin = &mut stage.basin;
    basin.run(&HQ, "chief", "recovery confirm --last-order 6").await?;
    let next = basin.issue("R3 --outflow 320").await?;
    let shown = basin.until_order(&R3, &next, "issued").await?;
    ensure!(shown["number"] == format!("青水调〔{year}〕7号"), "{shown}");
    basin.link("heal").await?;
    let shown = basin.until_order(&R5, &undelivered, "issued").await?;
    ensure!(shown["number"] == format!("青水调〔{year}〕3号"), "{shown}");
    stage.basin.sites.end()
}

/// By the manual. Only headquarters has a daily backup, and only R5 is left.
async fn lose_every_voter(site: Site) -> Result<()> {
    let elsewhere = tempfile::tempdir()?;
    let file = |name: &str| elsewhere.path().join(name).to_string_lossy().into_owned();
    let (folder, key, left) = (file("usb"), file("backup.key"), file("r5.backup"));
    std::fs::create_dir(&folder)?;
    let to = make_key(&key).await?;
    let daily = format!("[backup]\nfolder = {folder:?}\npublic_keys = [{to:?}]\n");
    // Without another centre, all that R3 sends away is in the backup.
    let all: &[Site] = if site.id == HQ.id { &[HQ, RC, R3, R5] } else { &[HQ, R3, R5] };
    let mut stage = Stage::open(all, site, &daily).await?;
    let scene = stage.play_scene().await?;
    stage.basin.sites.json(HQ.node, &["backup", "run"]).await?;
    let safety = &stage.basin.sites.json(HQ.node, &["recovery", "show"]).await?["safety"];
    ensure!(safety["backup_age_s"].is_u64() && safety["has_backup_failed"] == false, "{safety}");
    for voter in all.iter().filter(|one| one.id != R5.id) {
        stage.destroy(voter)?;
    }

    let sites = &mut stage.basin.sites;
    sites.json(R5.node, &["backup", "create", &left, "--to", &to]).await?;
    let hq = sites.cluster.node(HQ.node)?;
    hq.command(&["backup", "restore", &folder, "--key", &key, "--with", &left]).await?;
    ensure!(stage.secrets.0.exists() == (site.id == HQ.id), "the restore and the password file");
    hq.start().await?;
    stage.join(&R3, &["token", "create", "--role", "voter"]).await?;
    let cluster = &mut stage.basin.sites.cluster;
    let token = cluster.token(HQ.node, "learner", None).await?;
    let survivor = cluster.node(R5.node)?;
    survivor.terminate().await?;
    survivor.command(&["join", "--keep-data", "--token", &token]).await?;
    survivor.start().await?;
    stage.is_back().await?;
    stage.judge(&scene, Fate::Lost).await?;
    stage.basin.sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn after_every_voter_is_lost_headquarters_has_all_back_from_its_backup() -> Result<()> {
    Box::pin(lose_every_voter(HQ)).await
}

/// Its settings and secrets lie in that backup only as sealed copies.
#[tokio::test(flavor = "multi_thread")]
async fn after_every_voter_is_lost_a_site_has_all_back_from_its_keepers_backup() -> Result<()> {
    Box::pin(lose_every_voter(R3)).await
}
