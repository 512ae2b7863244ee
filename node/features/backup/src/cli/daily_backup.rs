//! `weir backup run` and `weir backup status`: the daily backup, which the node takes itself.

use std::time::Duration;

use anyhow::{Result, bail, ensure};
use tokio::time::{Instant, sleep};
use weir_core::clock_and_random;
use weir_http::cli::client::Client;
use weir_http::cli::output::{localized, show};
use weir_http::cli::target::Target;
use weir_http::tr;
use weir_model::text;

use crate::service::daily::BACKUP_TIMEOUT;
use crate::service::status::{BackupStatus, NOT_SET_UP};

const PATH: &str = "/api/v1/daily-backup";
const POLL_INTERVAL: Duration = Duration::from_millis(250);

pub(crate) async fn status(target: &Target) -> Result<()> {
    let status: BackupStatus = Client::new(&target.socket, &target.asking).get(PATH).await?;
    show(target.asking.output, &status, in_words)
}

/// Fails unless the new backup holds everything.
pub(crate) async fn run(target: &Target) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let mut status: BackupStatus = client.post(PATH, &()).await?;
    // One that was under way comes first.
    let (asked, until) = (status.asked, Instant::now() + 2 * BACKUP_TIMEOUT);
    while status.answered < asked {
        ensure!(
            status.asked >= asked && Instant::now() < until,
            text!(
                "节点已重启，或备份迟迟不结束；请查看 weir backup status",
                "the node has restarted, or the backup does not end; see weir backup status"
            )
        );
        sleep(POLL_INTERVAL).await;
        status = client.get(PATH).await?;
    }
    if let Some(why) = &status.failure {
        bail!("{why}");
    }
    show(target.asking.output, &status, in_words)?;
    let is_whole = status.last_good.is_some_and(|last| last.unread.is_empty());
    ensure!(is_whole, text!("备份不完整", "the backup lacks files"));
    Ok(())
}

fn in_words(status: &BackupStatus) -> String {
    if !status.configured {
        return localized(NOT_SET_UP);
    }
    let mut lines = Vec::new();
    match &status.last_good {
        None => lines.push(tr!("尚无成功的备份", "there is no good backup yet")),
        Some(last) => {
            let minutes = clock_and_random::wall().0.saturating_sub(last.taken_ms) / 60_000;
            let [all, new] = [last.bytes, last.copied_bytes].map(|bytes| bytes.div_ceil(1_000));
            let (number, files) = (last.number, last.files);
            lines.push(tr!(
                [
                    (
                        "第 {number} 次备份，{minutes} 分钟前：数据库和 {files} 个文件，共 {all} \
                         kB，新复制 {new} kB",
                        "backup {number}, {minutes} minutes ago: the database and {files} files, \
                         {all} kB, of which {new} kB were copied"
                    ),
                    "\n{folder}"
                ],
                folder = last.folder
            ));
            if last.on_data_disk {
                let said = tr!(
                    "备份与数据在同一块磁盘上，会一同丢失",
                    "it lies on the data's own disk, and would be lost with it"
                );
                lines.push(said);
            }
        }
    }
    lines.extend(status.fault().map(localized));
    lines.extend(status.running.then(|| tr!("正在备份", "a backup is under way")));
    lines.join("\n")
}
