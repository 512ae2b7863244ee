//! All that a cluster of format level 2 stored is there, and is acted on. The judge is the one that
//! was saved with the data (tests/compatibility/README.md).

use std::process::{Command, Stdio};

use anyhow::{Result, ensure};
use weir_tests::program::weir_binary;

use super::opened::Opened;
use crate::compatibility::{LEVEL_2, nothing_lost};

const FILES: [&str; 8] =
    ["killed", "export", "hq1.backup", "backup.key", "known.json", "check.py", "ask.py", "rig.py"];
/// The fewest checks that any set has.
const CHECKS_MIN: usize = 20;

async fn is_whole(set: &str) -> Result<()> {
    let stored = Opened::unpack_of(LEVEL_2, "clean", &FILES).await?;
    let mut judge = Command::new("/usr/bin/python3");
    judge.args(["-B", "check.py"]).arg(weir_binary()?).arg(set);
    judge.current_dir(stored.file("")).stdin(Stdio::null());
    let done = stored.network.enter(|| Ok(judge.output()?))?;
    let (said, failed) = (String::from_utf8_lossy(&done.stdout), &done.stderr);
    let wrong: Vec<_> =
        said.lines().filter(|one| one.starts_with("WRONG")).map(Into::into).collect();
    nothing_lost("what level 2 stored", &wrong)?;
    let checks = said.lines().filter(|line| line.starts_with("ok ")).count();
    ensure!(
        done.status.success() && checks >= CHECKS_MIN,
        "{checks} checks hold: {}",
        String::from_utf8_lossy(failed)
    );
    stored.end().await
}

#[tokio::test(flavor = "multi_thread")]
async fn nodes_that_were_stopped_have_everything() -> Result<()> {
    is_whole("clean").await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_was_killed_has_everything() -> Result<()> {
    is_whole("killed").await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_backup_begins_a_cluster_again() -> Result<()> {
    is_whole("backup").await
}
