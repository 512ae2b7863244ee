//! The daily backup of a site that is in use. What a person can hear and read after the disk is
//! lost is the judge.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::camera::{Camera, CameraOptions};
use weir_tests::node::Secret;
use weir_tests::phones::Answers;
use weir_tests::program::{Finished, weir};
use weir_tests::scrape::Metrics;
use weir_tests::wait::eventually_every;

use super::voicemail::{is_written, message};
use super::{LOOK, PATIENCE, Site, directory};
use crate::backup::make_key;

const STATION: &str = "0062310103";
const OFFICER: &str = "li.qingsong";
/// A file of a function that does not exist yet.
const LATER: &str = "later/function.bin";
const LATER_BYTES: u32 = 3_000_000;

fn text(path: &Path) -> String {
    path.to_string_lossy().into_owned()
}

/// Every file below a folder with its length, the longest last.
fn files(folder: &Path) -> Result<Vec<(u64, PathBuf)>> {
    let mut all = Vec::new();
    for entry in std::fs::read_dir(folder)? {
        let path = entry?.path();
        match path.is_dir() {
            true => all.extend(files(&path)?),
            false => all.push((path.metadata()?.len(), path)),
        }
    }
    all.sort();
    Ok(all)
}

fn later_bytes() -> Vec<u8> {
    (0..LATER_BYTES / 4).flat_map(u32::to_be_bytes).collect()
}

/// A setting, a voice message, a reading and a picture. Returns the picture's incident.
async fn use_it(site: &mut Site, camera: &Camera) -> Result<String> {
    let more = format!(
        "\n[[station]]\nid = {STATION:?}\nname = \"青峰水库\"\nsite = \"R3\"\n\n\
         [[camera]]\nid = \"R3-gates\"\nsite = \"R3\"\nname = \"闸下\"\nurl = {url:?}\n\n\
         [[camera]]\nid = \"R3-locked\"\nsite = \"R3\"\nname = \"坝顶\"\nurl = {url:?}\n",
        url = camera.url()
    );
    site.apply(&(directory(&["r3"]) + &more)).await?;
    site.json(&["telephone", "set", "5102", "--voicemail", "on"]).await?;
    site.json(&["telephone", "set", "5103", "--always", "5104"]).await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    caller.dial("5102")?;
    caller.talks(PATIENCE).await?;
    caller.press('#')?;
    site.json(&["reading", "add", STATION, "level", "71.25", "--as", OFFICER]).await?;
    let opened =
        site.json(&["incident", "open", "溢洪道", "--site", "R3", "--as", OFFICER]).await?;
    let id = opened["id"].as_str().context("no id")?;
    site.json(&["incident", "lesson", id, "开闸太晚", "--as", OFFICER]).await?;
    eventually_every(LOOK, "a picture is taken", PATIENCE * 2, async || {
        site.json(&["incident", "picture", id, "R3-gates", "--as", OFFICER]).await
    })
    .await?;
    is_written(site, 1).await?;
    caller.hang_up()?;
    eventually_every(LOOK, "a camera without a password is named", PATIENCE * 2, async || {
        let words = ["incident", "picture", id, "R3-locked", "--as", OFFICER];
        let said = site.cluster.ask("r3", &words).await?.ended_with(3)?;
        ensure!(said.err.contains("password"), "{}", said.err);
        Ok(())
    })
    .await?;
    let later = site.cluster.node("r3")?.data().join(LATER);
    std::fs::create_dir_all(later.parent().context("no folder")?)?;
    std::fs::write(later, later_bytes())?;
    Ok(id.to_owned())
}

async fn voice(site: &mut Site, file: &str) -> Result<Vec<u8>> {
    let (left, file) = (message(site).await?, text(&site.folder(file)));
    let save = ["voicemail", "save", left["id"].as_str().context("no id")?, &file];
    site.cluster.ask("r3", &save).await?.ended_with(0)?;
    Ok(std::fs::read(file)?)
}

async fn is_back(site: &mut Site, incident: &str) -> Result<()> {
    let report = text(&site.folder("report.pdf"));
    eventually_every(LOOK, "the reading and the picture are back", PATIENCE, async || {
        let shown = site.json(&["reading", "list", STATION]).await?;
        ensure!(shown["readings"][0]["value"] == 71.25, "{shown}");
        let review = site.json(&["incident", "review", incident]).await?;
        ensure!(review["items"][0]["text"] == "开闸太晚", "{review}");
        site.cluster.ask("r3", &["incident", "export", incident, &report]).await?.ended_with(0)
    })
    .await?;
    let has_jpeg = std::fs::read(&report)?.windows(9).any(|part| part == b"DCTDecode");
    ensure!(has_jpeg, "the report has no picture");
    let list = site.json(&["telephone", "list"]).await?;
    let all = list["telephones"].as_array().context("no telephones")?;
    ensure!(all.iter().any(|one| one["number"] == "5103" && one["always"] == "5104"), "{list}");
    let later = std::fs::read(site.cluster.node("r3")?.data().join(LATER))?;
    ensure!(later == later_bytes(), "{LATER} is another");
    Ok(())
}

/// The doctor's findings about backups.
async fn findings(site: &mut Site) -> Result<String> {
    let said = site.cluster.ask("r3", &["doctor", "-o", "json"]).await?;
    let found: Vec<Value> = serde_json::from_str(&said.out)?;
    let found = found.iter().filter(|one| one["code"].to_string().contains("backup"));
    Ok(found.map(Value::to_string).collect())
}

async fn verify(folder: &Path, key: &str) -> Result<Finished> {
    weir(["backup", "verify", &text(folder), "--key", key]).await
}

async fn only_what_is_new_is_copied(site: &mut Site, folder: &Path) -> Result<()> {
    site.json(&["backup", "run"]).await?;
    let before = files(folder)?;
    site.json(&["journal", "note", "巡坝正常"]).await?;
    site.json(&["backup", "run"]).await?;
    let new = files(folder)?.into_iter().filter(|file| !before.contains(file));
    let (all, new): (u64, u64) = (before.iter().map(|it| it.0).sum(), new.map(|it| it.0).sum());
    ensure!(all > u64::from(LATER_BYTES) && new > 0 && new < all / 10, "{new} bytes beside {all}");
    Ok(())
}

/// No other node exists that could keep one.
async fn the_backup_is_the_second_copy(site: &mut Site) -> Result<()> {
    eventually_every(LOOK, "something lies at this node alone", PATIENCE, async || {
        let list = site.json(&["copy", "list"]).await?;
        ensure!(list["single"][0].is_object() || list["single_settings"] != 0, "{list}");
        Ok(())
    })
    .await?;
    let told = Metrics::of(site.cluster.node("r3")?.metrics()).await?;
    ensure!(told.sum("weir_copies_single", "") == 0, "{told:?}");
    let found = site.cluster.ask("r3", &["doctor"]).await?.out;
    ensure!(!found.contains("one copy"), "{found}");
    Ok(())
}

async fn a_changed_byte_is_named(site: &mut Site, folder: &Path, key: &str) -> Result<()> {
    let (_, longest) = files(folder)?.pop().context("no file")?;
    let mut bytes = std::fs::read(&longest)?;
    let clear = &later_bytes()[40_000..40_032];
    ensure!(!bytes.windows(32).any(|part| part == clear), "it is not encrypted");
    bytes[1_000] ^= 1;
    std::fs::write(&longest, bytes)?;
    verify(folder, key).await?.ended_with(1)?.said(&["is damaged", &text(&longest)])?;
    let run = site.json(&["backup", "run"]).await?;
    ensure!(run["last_good"]["damaged"][0] == text(&longest), "{run}");
    let found = findings(site).await?;
    ensure!(found.contains("backup-failed") && found.contains(&text(&longest)), "{found}");
    verify(folder, key).await?.ended_with(0).map(drop)
}

async fn a_missing_destination_is_named(site: &mut Site, folder: &Path) -> Result<()> {
    let away = folder.with_extension("away");
    std::fs::rename(folder, &away)?;
    site.cluster.ask("r3", &["backup", "run"]).await?.ended_with(1)?.said(&["is missing"])?;
    let told = Metrics::of(site.cluster.node("r3")?.metrics()).await?;
    let has_last_good = told.sum("weir_backup_bytes", "") > u64::from(LATER_BYTES);
    ensure!(told.has("weir_backup_failed 1") && has_last_good, "{told:?}");
    ensure!(format!("{told:?}").contains("weir_backup_age_seconds "), "{told:?}");
    ensure!(findings(site).await?.contains("is missing") && !folder.exists());
    std::fs::rename(&away, folder)?;
    site.json(&["backup", "run"]).await?;
    let found = findings(site).await?;
    ensure!(found.is_empty(), "{found}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn all_that_a_site_stores_comes_back_from_its_daily_backup() -> Result<()> {
    // Not the file system of the node's data.
    let elsewhere = tempfile::tempdir_in("/dev/shm")?;
    let (folder, key) = (elsewhere.path().join("usb"), text(&elsewhere.path().join("backup.key")));
    std::fs::create_dir(&folder)?;
    let small = CameraOptions { width: 320, height: 180, key_every: 5, ..CameraOptions::default() };
    let (to, camera) = (make_key(&key).await?, Camera::start(small).await?);
    let CameraOptions { user, password, .. } = camera.options();
    let mut site = Site::open_with(|node| {
        node.configure(&format!(
            "[backup]\nfolder = {folder:?}\npublic_keys = [{to:?}]\nkeep = 2"
        ))?;
        node.knows_cameras(&[Secret { camera: "R3-gates", user, password }])?;
        node.speaks_sip_apart()
    })
    .await?;
    let incident = use_it(&mut site, &camera).await?;
    let spoken = voice(&mut site, "before.wav").await?;
    eventually_every(LOOK, "the first backup is taken unasked", PATIENCE, async || {
        let status = site.json(&["backup", "status"]).await?;
        ensure!(status["last_good"]["number"] == 1, "{status}");
        Ok(())
    })
    .await?;

    only_what_is_new_is_copied(&mut site, &folder).await?;
    the_backup_is_the_second_copy(&mut site).await?;
    a_changed_byte_is_named(&mut site, &folder, &key).await?;
    a_missing_destination_is_named(&mut site, &folder).await?;
    // Two of the five backups are left, and nothing of the damaged copy.
    let left = files(&folder)?;
    let indexes = left.iter().filter(|(_, path)| text(path).ends_with(".json")).count();
    let long = left.iter().filter(|(bytes, _)| *bytes > u64::from(LATER_BYTES)).count();
    ensure!((indexes, long) == (2, 1), "{left:?}");

    let node = site.cluster.node("r3")?;
    node.kill()?;
    std::fs::remove_dir_all(node.data())?;
    node.command(&["backup", "restore", &text(&folder), "--key", &key]).await?;
    node.start().await?;
    is_back(&mut site, &incident).await?;
    let heard = voice(&mut site, "after.wav").await?;
    ensure!(spoken.len() > 4_000 && heard == spoken, "the voice message is another");
    site.cluster.end()
}
