//! A camera's footage outlives its node and its disk, and crosses a satellite. The judge is the
//! number that the camera draws into each frame, as GStreamer decodes it from an exported file.

use anyhow::{Context, Result, ensure};
use hyper::StatusCode;
use serde_json::Value;
use weir_consensus::blob::BlobName;
use weir_model::id::Hash;
use weir_tests::camera::{Camera, CameraOptions};
use weir_tests::cluster::Cluster;
use weir_tests::program::run;
use weir_tests::wait::eventually_every;

use super::basin::people as basin;
use super::copies::{contents, replace_the_disk};
use super::outlived::now_ms;
use super::sites::{COMMANDER, HQ, LOOK, PATIENCE, R3, R5, RC, Site, Sites};
use crate::backup::make_key;

const CAMERA: &str = "gates";
const WIDTH: usize = 320;
const HEIGHT: usize = 180;
const LOST_MAX_MS: u64 = 1_000;

fn ms(stretch: &Value, name: &str) -> u64 {
    stretch[name].as_u64().unwrap_or_default()
}

/// The number in the squares of a picture's top row; see `camera.py`.
fn number(picture: &[u8]) -> u16 {
    let side = WIDTH / 20;
    let is_white = |square: usize| picture[side / 2 * WIDTH + square * side + side / 2] > 128;
    (2..18).fold(0, |number, square| (number << 1) | u16::from(is_white(square)))
}

/// The numbers of all frames that a site exports.
async fn exported(sites: &mut Sites, site: &Site) -> Result<Vec<u16>> {
    let file = sites.folder("clip.mp4").display().to_string();
    sites.cluster.ask(site.node, &["footage", "export", CAMERA, &file]).await?.ended_with(0)?;
    decoded(&file).await
}

async fn decoded(file: &str) -> Result<Vec<u16>> {
    let raw = format!("{file}.yuv");
    let line = format!(
        "-q filesrc location={file} ! qtdemux ! avdec_h264 ! video/x-raw,format=I420 ! \
         filesink location={raw}"
    );
    run("gst-launch-1.0", line.split(' ')).await?.ended_with(0)?;
    Ok(std::fs::read(raw)?.chunks_exact(WIDTH * HEIGHT * 3 / 2).map(number).collect())
}

/// Waits for so much footage in one stretch after a time. Returns the index up to that stretch.
async fn is_recorded(
    sites: &mut Sites,
    site: &Site,
    after_ms: u64,
    length_ms: u64,
) -> Result<Vec<Value>> {
    eventually_every(LOOK, "the camera is recorded", PATIENCE, async || {
        let shown = sites.json(site.node, &["footage", "show", CAMERA]).await?;
        let all = shown["stretches"].as_array().context("no stretches")?;
        let is_it = |one: &Value| {
            let from_ms = ms(one, "from_ms");
            one["gap"].is_null() && from_ms > after_ms && ms(one, "until_ms") > from_ms + length_ms
        };
        let last = all.iter().position(is_it).with_context(|| shown.to_string())?;
        Ok(all[..=last].to_vec())
    })
    .await
}

/// Returns the frames from before its death.
async fn the_node_is_killed(sites: &mut Sites, camera: &Camera) -> Result<Vec<u16>> {
    is_recorded(sites, &R3, 0, 2_000).await?;
    // The node has just written when it shows more, so it is killed at some other moment.
    let frames = camera.drawn()?.len() + usize::try_from(now_ms()? % 10)?;
    eventually_every(LOOK / 5, "the camera draws on", PATIENCE, async || {
        ensure!(camera.drawn()?.len() >= frames);
        Ok(())
    })
    .await?;
    let (node, killed_ms) = (sites.cluster.node(R3.node)?, now_ms()?);
    node.kill()?;
    node.start().await?;
    let index = is_recorded(sites, &R3, killed_ms, 500).await?;
    let last = index.iter().rposition(|one| one["gap"].is_null() && ms(one, "from_ms") < killed_ms);
    let gap = &index[last.context("nothing is left from before")? + 1];
    ensure!(gap["gap"] == "node_down", "the index says {index:?}");
    ensure!(index.windows(2).all(|two| two[0]["until_ms"] == two[1]["from_ms"]), "{index:?}");

    let (all, drawn) = (exported(sites, &HQ).await?, camera.drawn()?);
    let is_before = |frame: &u16| drawn.get(frame).is_some_and(|at_ms| *at_ms < killed_ms);
    let before: Vec<u16> = all.iter().copied().take_while(is_before).collect();
    let (first, last) = before.first().zip(before.last()).context("no frame from before")?;
    let sent: Vec<u16> = drawn.range(first..=last).map(|(frame, _)| *frame).collect();
    ensure!(before == sent && all.len() > before.len(), "{sent:?} were sent, {all:?} are kept");
    let (lost_ms, off_ms) = (killed_ms - drawn[last], ms(gap, "from_ms").abs_diff(drawn[last]));
    ensure!(lost_ms.max(off_ms) < 5 * LOST_MAX_MS, "{lost_ms} ms are lost, and it says {gap}");
    timing::at_most("footage lost with its node, ms", lost_ms, LOST_MAX_MS);
    timing::at_most("from the last frame to the stated gap, ms", off_ms, 300);
    Ok(before)
}

/// Returns the first part's file below the data folder, and its bytes.
async fn an_incident_pins_it(sites: &mut Sites) -> Result<(String, Vec<u8>)> {
    let file = eventually_every(LOOK, "its hash is in the journal", PATIENCE, async || {
        let verdict = sites.json(R3.node, &["footage", "verify", CAMERA]).await?;
        let file = verdict["parts"][0]["file"].as_str().with_context(|| verdict.to_string())?;
        let path = sites.cluster.node(R3.node)?.data().join("footage/parts").join(file);
        let sum = run("sha256sum", [&path]).await?.ended_with(0)?.out;
        ensure!(verdict["parts"][0]["sha256"] == sum[..64], "{sum} is not in {verdict}");
        Ok((file.to_owned(), std::fs::read(path)?))
    })
    .await?;
    let kept = sites.cluster.node(HQ.node)?.data().join("footage/copies");
    ensure!(contents(&kept).is_empty(), "footage is copied that nothing pins");
    let open = ["incident", "open", "溢洪道", "--site", R3.id, "--as", COMMANDER];
    sites.json(R3.node, &open).await?;
    eventually_every(LOOK, "headquarters keeps a copy", PATIENCE, async || {
        ensure!(contents(&kept).contains(&file.1));
        Ok(())
    })
    .await?;
    Ok(file)
}

async fn a_changed_byte_is_named(sites: &mut Sites, file: &str, mut bytes: Vec<u8>) -> Result<()> {
    let changed = bytes.len() * 2 / 3;
    bytes[changed] ^= 1;
    std::fs::write(sites.cluster.node(R3.node)?.data().join("footage/parts").join(file), bytes)?;
    let verify = ["footage", "verify", CAMERA, "-o", "json"];
    let said = sites.cluster.ask(R3.node, &verify).await?.ended_with(1)?.out;
    let verdict = serde_json::Deserializer::from_str(&said).into_iter::<Value>().next();
    let part = &verdict.context("no verdict")??["parts"][0];
    let from = usize::try_from(ms(part, "damaged_from_byte"))?;
    ensure!(part["file"] == file && (changed / 2..=changed).contains(&from), "{changed}: {part}");
    let found = sites.cluster.ask(R3.node, &["doctor"]).await?.out;
    ensure!(found.contains(file), "{found}");
    Ok(())
}

/// The last of these sites records a camera continuously, and has these tables in its file.
async fn open(sites: &[Site], tables: &str) -> Result<(Sites, Camera)> {
    let (width, height) = (WIDTH.try_into()?, HEIGHT.try_into()?);
    let small = CameraOptions { width, height, kbit_s: 100, key_every: 5, ..Default::default() };
    let (cluster, camera) = (Cluster::empty()?, Camera::start(small).await?);
    let (secrets, CameraOptions { user, password, .. }) =
        (cluster.folder().join("cameras.toml"), camera.options());
    std::fs::write(&secrets, format!("[{CAMERA}]\nuser = {user:?}\npassword = {password:?}\n"))?;
    let (own, url) = (sites.last().context("no site")?.id, camera.url());
    let more = |site: &Site| match site.id == own {
        true => format!("[cameras]\nsecrets = {secrets:?}\n{tables}"),
        false => String::new(),
    };
    let mut sites = Sites::open_in(cluster, sites, &basin()?, more).await?;
    let entry = format!(
        "\n[[camera]]\nid = {CAMERA:?}\nsite = {own:?}\nname = '闸下'\nurl = {url:?}\n\
         footage = 'continuous'\n"
    );
    let file = sites.folder("camera.toml");
    std::fs::write(&file, basin()? + &entry)?;
    sites.json(HQ.node, &["apply", "-f", &file.to_string_lossy()]).await?;
    Ok((sites, camera))
}

#[tokio::test(flavor = "multi_thread")]
async fn a_killed_node_loses_a_second_at_most_and_pinned_footage_outlives_its_disk() -> Result<()> {
    let (mut sites, camera) = open(&[HQ, RC, R3], "").await?;
    let before = the_node_is_killed(&mut sites, &camera).await?;
    let (file, bytes) = an_incident_pins_it(&mut sites).await?;

    replace_the_disk(&mut sites).await?;
    let path = sites.cluster.node(R3.node)?.data().join("footage/parts").join(&file);
    eventually_every(LOOK, "the part is back", PATIENCE, async || {
        ensure!(std::fs::read(&path)? == bytes);
        Ok(())
    })
    .await?;
    let now = exported(&mut sites, &R3).await?;
    ensure!(now.starts_with(&before), "it was {before:?}, and is {now:?}");
    a_changed_byte_is_named(&mut sites, &file, bytes).await?;
    sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_satellite_carries_the_index_and_stills_and_a_clip_only_when_asked() -> Result<()> {
    let (mut sites, mut camera) = open(&[HQ, R5], "").await?;
    is_recorded(&mut sites, &R5, 0, 1_500).await?;
    camera.switch_off()?;
    let index = is_recorded(&mut sites, &HQ, 0, 1_500).await?;
    let stretch = index.last().context("no stretch")?;
    ensure!(stretch["needs_clip"] == true, "{stretch}");
    let mut api = sites.cluster.node(HQ.node)?.api();
    let at = |what| format!("/api/v1/footage/{CAMERA}/{what}?at_ms={}", ms(stretch, "from_ms"));
    eventually_every(LOOK, "a still crosses", PATIENCE, async || {
        let (status, still) = api.plain(&at("still")).await?;
        ensure!(status == StatusCode::OK && still.contains("JFIF"), "{status}: {still:.200}");
        Ok(())
    })
    .await?;
    ensure!(api.plain(&at("piece")).await?.0 == StatusCode::CONFLICT, "it plays unasked");

    let file = sites.folder("fetched.mp4").display().to_string();
    let export = ["footage", "export", CAMERA, &file, "--fetch"];
    sites.cluster.ask(HQ.node, &export[..4]).await?.ended_with(1)?.said(&["--fetch"])?;
    sites.cluster.ask(HQ.node, &export).await?.ended_with(0)?;
    let sent = exported(&mut sites, &R5).await?;
    let fetched = decoded(&file).await?;
    ensure!(sent.len() > 15 && fetched == sent, "{fetched:?} have come of {sent:?}");
    ensure!(api.plain(&at("piece")).await?.0 == StatusCode::OK, "the clip does not play");
    sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_only_node_has_pinned_footage_and_patrol_files_back_from_its_backup() -> Result<()> {
    let elsewhere = tempfile::tempdir()?;
    let [folder, key] =
        ["usb", "key"].map(|name| elsewhere.path().join(name).display().to_string());
    std::fs::create_dir(&folder)?;
    let daily =
        format!("[backup]\nfolder = {folder:?}\npublic_keys = [{:?}]\n", make_key(&key).await?);
    let (mut sites, mut camera) = open(&[HQ], &daily).await?;
    sites
        .json(HQ.node, &["incident", "open", "溢洪道", "--site", HQ.id, "--as", COMMANDER])
        .await?;
    is_recorded(&mut sites, &HQ, 0, 2_000).await?;
    camera.switch_off()?;
    // A part ends when its node stops, and is finished soon after the next start.
    let node = sites.cluster.node(HQ.node)?;
    node.terminate().await?;
    node.start().await?;
    eventually_every(LOOK, "its hash is in the journal", PATIENCE, async || {
        let verdict = sites.json(HQ.node, &["footage", "verify", CAMERA]).await?;
        let file = verdict["parts"][0]["file"].as_str().with_context(|| verdict.to_string())?;
        ensure!(sites.cluster.node(HQ.node)?.data().join("footage/parts").join(file).is_file());
        Ok(())
    })
    .await?;
    // A backup after a start waits for the list of what is pinned.
    let node = sites.cluster.node(HQ.node)?;
    node.terminate().await?;
    let photograph = node.data().join("attachments").join(Hash::of_file(b"a boil").path());
    std::fs::create_dir_all(photograph.parent().context("no folder")?)?;
    std::fs::write(&photograph, b"a boil")?;
    node.start().await?;
    let before = exported(&mut sites, &HQ).await?;
    sites.json(HQ.node, &["backup", "run"]).await?;

    let node = sites.cluster.node(HQ.node)?;
    node.kill()?;
    std::fs::remove_dir_all(node.data())?;
    node.command(&["backup", "restore", &folder, "--key", &key]).await?;
    node.start().await?;
    let after = eventually_every(LOOK, "it is exported again", PATIENCE, async || {
        exported(&mut sites, &HQ).await
    });
    let after = after.await?;
    ensure!(before.len() > 15 && after == before, "it was {before:?}, and is {after:?}");
    sites.cluster.ask(HQ.node, &["footage", "verify", CAMERA]).await?.ended_with(0)?;
    ensure!(std::fs::read(photograph)? == b"a boil", "the photograph has changed");
    sites.end()
}
