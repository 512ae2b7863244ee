//! How reading or changing a record fails, and how long it waits for the disk.

use std::io;
use std::time::Duration;

use tokio::time::timeout;
use weir_model::text;

use super::inbox::InboxFull;
use super::journal::JournalError;

const DISK_TIMEOUT: Duration = Duration::from_secs(5);

/// Why a record was not read or changed.
#[derive(Debug, thiserror::Error)]
pub enum RecordError {
    #[error("{}", text!(
        "集群尚未完成升级，请先执行 weir upgrade finish",
        "the cluster's upgrade is not finished; run weir upgrade finish first"
    ))]
    NotUpgraded,
    #[error(transparent)]
    Busy(#[from] InboxFull),
    #[error("{}", text!(
        "日志无法写入，未作改动；请检查磁盘，并改用电话和纸面记录",
        "the journal cannot be written, and nothing was changed; check the disk, and use \
         telephone and paper meanwhile"
    ))]
    Unrecorded,
    #[error("{}", text!(
        "日志无法写入，此项尚未生效，但可能在磁盘修复、节点重启后生效；请改用电话和纸面记录，\
         重启后先查看再补录",
        "the journal cannot be written. This is not in force, but may be once the disk is mended \
         and the node restarted; use telephone and paper, and look before you enter it again"
    ))]
    Deferred,
    #[error("{}", text!(
        "磁盘读写失败（{error}），请检查磁盘",
        "the disk has failed ({error}); check it",
        error = .0
    ))]
    Disk(#[from] io::Error),
    #[error(transparent)]
    Journal(#[from] JournalError),
}

pub(super) async fn in_time<T>(work: impl Future<Output = io::Result<T>>) -> io::Result<T> {
    timeout(DISK_TIMEOUT, work).await.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()))
}
