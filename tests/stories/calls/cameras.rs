//! Cameras beside calls.

use anyhow::{Context, Result, ensure};
use weir_tests::camera::{Camera, CameraOptions};
use weir_tests::census::workers;
use weir_tests::node::Secret;
use weir_tests::phones::Answers;
use weir_tests::program::run;
use weir_tests::wait::eventually_every;

use super::{LOOK, PATIENCE, Site, decoded_s, directory, heard_all, hears};

const CAMERA: &str = "R3-gates";

/// Keeps the camera watched, and waits until it moves after so many connections to it. Returns the
/// node's worker that unpacks it.
async fn moves(site: &mut Site, camera: &Camera, connections: usize) -> Result<u32> {
    eventually_every(LOOK, "the camera moves", PATIENCE, async || {
        let node = site.cluster.node("r3")?;
        node.api().plain(&format!("/api/v1/cameras/{CAMERA}/still")).await?;
        let unpacks = |pid: &u32| {
            let line = std::fs::read_to_string(format!("/proc/{pid}/cmdline"));
            line.is_ok_and(|line| line.contains("unpack-worker"))
        };
        let worker = workers(node.pid()?)?.into_iter().find(unpacks).context("no worker")?;
        let shown = site.json(&["camera", "list"]).await?;
        ensure!(camera.served()? == connections && shown["cameras"][0]["state"] == "moving");
        Ok(worker)
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_goes_on_whole_while_the_cameras_worker_is_killed_and_replaced() -> Result<()> {
    let camera = Camera::start(CameraOptions { kbit_s: 300, ..CameraOptions::default() }).await?;
    let CameraOptions { user, password, .. } = camera.options();
    let mut site = Site::open_with(|node| {
        node.knows_cameras(&[Secret { camera: CAMERA, user, password }])?;
        // Its table comes last, because the site adds a key to it.
        node.speaks_sip()
    })
    .await?;
    let entry =
        format!("id = {CAMERA:?}\nsite = \"R3\"\nname = \"闸下\"\nurl = {:?}", camera.url());
    site.apply(&format!("{}\n[[camera]]\n{entry}\n", directory(&["r3"]))).await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let mut callee = site.baresip("5102", Answers::ByHand).await?;
    let worker = moves(&mut site, &camera, 1).await?;
    caller.dial("5102")?;
    callee.called(PATIENCE).await?;
    callee.answer()?;
    hears("5101", 0.5, || decoded_s(&caller)).await?;

    run("kill", ["-9", &worker.to_string()]).await?.ended_with(0)?;
    ensure!(moves(&mut site, &camera, 2).await? != worker, "the worker has survived");
    let talked_s = decoded_s(&caller)? + 0.5;
    hears("5101", talked_s, || decoded_s(&caller)).await?;
    hears("5102", talked_s, || decoded_s(&callee)).await?;
    caller.hang_up()?;
    caller.over(PATIENCE).await?;
    callee.over(PATIENCE).await?;
    heard_all(&caller, talked_s - 0.2)?;
    heard_all(&callee, talked_s - 0.2)?;
    site.cluster.end()
}
