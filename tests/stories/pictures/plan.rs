//! A plan pulls a camera that nobody watches.

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::camera::Camera;
use weir_tests::wait::eventually_every;

use super::basin::{Basin, LOOK, PATIENCE, PERSON};

pub(super) const ID: &str = "P-42-look";
/// For the directory. Headquarters looks at the spillway.
pub(super) const PLAN: &str = r#"
[[plan]]
id = "P-42-look"
name_zh = "查看溢洪道"
name_en = "Look at the spillway"
level = "yellow"
authority = ["commander"]

[[plan.step]]
id = "s1"
kind = "video.pull"
cameras = ["R5-spillway"]
wait_s = 60
hold_s = 5
island_ok = true
"#;

async fn json(basin: &mut Basin, words: &[&str]) -> Result<Value> {
    let words = [words, &["-o", "json"]].concat();
    let said = basin.cluster.ask("hq1", &words).await?.ended_with(0)?;
    serde_json::from_str(&said.out).with_context(|| format!("not JSON: {}", said.out))
}

/// The step is done once the picture moved, the journal says so, and the camera is let
/// go when its time is over.
pub(super) async fn pulled_and_let_go(basin: &mut Basin, camera: &Camera) -> Result<()> {
    let served = camera.served()?;
    ensure!(served == 0, "it was pulled {served} times before");
    let words = ["plan", "start", ID, "--site", "HQ", "--mode", "real", "--as", PERSON];
    let sent = json(basin, &words).await?;
    ensure!(sent["status"] == "started", "{sent}");
    let run = sent["activation"].as_str().context("no activation")?.to_owned();
    let step = eventually_every(LOOK * 4, "the step is over", PATIENCE * 2, async || {
        let picture = json(basin, &["plan", "status"]).await?;
        let runs = picture["activations"].as_array().context("no runs")?;
        let found = runs.iter().find(|one| one["id"] == run.as_str()).context("no such run")?;
        let step = found["steps"].as_array().and_then(|steps| steps.first()).context("no step")?;
        let state = step["state"].as_str().unwrap_or_default();
        ensure!(!["running", "pending", "waiting"].contains(&state), "it is {step}");
        Ok(step.clone())
    })
    .await?;
    ensure!(step["state"] == "done", "{step}");
    let told = json(basin, &["journal", "tail", "--limit", "100"]).await?;
    ensure!(told.to_string().contains("moving"), "the journal does not say that it moved: {told}");
    eventually_every(LOOK, "the spillway is let go", PATIENCE, async || {
        let open = camera.connections()?;
        ensure!(open == 0, "{open} still pull it");
        Ok(())
    })
    .await
}

/// A moving picture becomes a JPEG of an incident, which another node fetches.
pub(super) async fn added_to_an_incident(basin: &mut Basin) -> Result<()> {
    let opened =
        json(basin, &["incident", "open", "溢洪道", "--site", "R5", "--as", PERSON]).await?;
    let id = opened["id"].as_str().context("no id")?;
    eventually_every(LOOK, "a picture is taken", PATIENCE * 2, async || {
        json(basin, &["incident", "picture", id, "R5-spillway", "--as", PERSON]).await
    })
    .await?;
    let file = basin.cluster.folder().join("report.pdf");
    eventually_every(LOOK * 4, "R5's report has the picture", PATIENCE * 2, async || {
        let export = ["incident", "export", id, &file.to_string_lossy()];
        basin.cluster.ask("r5", &export).await?.ended_with(0)?;
        let has_jpeg = std::fs::read(&file)?.windows(9).any(|part| part == b"DCTDecode");
        ensure!(has_jpeg, "it has none");
        Ok(())
    })
    .await
}
