//! What a dispatcher is asked and told at the console: a script of `tests/browser` looks at the
//! page, this says whether it was content.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use tokio::process::Command;
use tokio::time::timeout;
use weir_tests::capability;

use crate::desk_day::stage;

const PATIENCE: Duration = Duration::from_secs(200);

#[tokio::test(flavor = "multi_thread")]
async fn the_main_jobs_are_done_on_running_nodes() -> Result<()> {
    stage::play("day-main-jobs.mjs").await
}

#[tokio::test]
async fn nothing_at_the_desk_misleads_whoever_is_in_a_hurry() -> Result<()> {
    browse("browser/desk.mjs", "DESK_CHROMIUM").await
}

#[tokio::test]
async fn queues_and_agents_are_shown_as_they_stand() -> Result<()> {
    browse("browser/queues.mjs", "QUEUES_CHROMIUM").await
}

async fn browse(script: &str, variable: &str) -> Result<()> {
    let chromium = capability::tool("chromium", "chromium")?;
    let here = std::env::var("CARGO_MANIFEST_DIR")
        .context("请用 make test 运行 / run this with make test")?;
    let mut command = Command::new("node");
    command.arg(Path::new(&here).join(script)).env(variable, chromium);
    let ended = timeout(PATIENCE, command.kill_on_drop(true).output()).await;
    let ended = ended.context("the browser does not end")??;
    let said = String::from_utf8_lossy(&ended.stderr);
    ensure!(ended.status.success(), "the browser, {}: {said}", ended.status);
    Ok(())
}
