//! Which devices are registered, over a restart: a file that is written when that changes.

use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use tokio::io::AsyncWriteExt;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use weir_sip::SavedBinding;

/// Registrations are written down at most so often.
const WRITE_INTERVAL: Duration = Duration::from_secs(1);
/// When the node stops: for SIP to publish what has just changed.
const LAST_CHANGE_TIMEOUT: Duration = Duration::from_millis(200);
/// Most registrations read back; more were never written.
const BINDINGS_BYTES: u64 = 16 << 20;

/// Who was registered in the life before.
pub(crate) async fn read(path: &Path) -> Vec<SavedBinding> {
    match tokio::fs::metadata(path).await {
        Ok(about) if about.len() <= BINDINGS_BYTES => {}
        Ok(_) | Err(_) => return Vec::new(),
    }
    let bytes = match tokio::fs::read(path).await {
        Ok(bytes) => bytes,
        Err(error) if error.kind() == ErrorKind::NotFound => return Vec::new(),
        Err(error) => return unread(&error),
    };
    let read = serde_json::from_slice(&bytes);
    let mut kept: Vec<SavedBinding> = read.unwrap_or_else(|error| unread(&error));
    // By the clock of the life that wrote it; the host's may have been set right since.
    let said = kept.iter().map(|one| one.refreshed_unix_ms).max();
    kept.iter_mut().for_each(|one| one.said_unix_ms = said);
    kept
}

fn unread(error: &dyn std::error::Error) -> Vec<SavedBinding> {
    tracing::warn!(
        %error,
        "重启前的注册信息未能读取，设备重新注册后才能呼叫，急用时请重启设备；并检查数据盘 / \
         registrations could not be read, and no device can be called before it registers again; \
         restart those that are needed now, and see to the data disk"
    );
    Vec::new()
}

/// A device registers for an hour; a node that restarts must still find it.
pub(crate) async fn keep(
    mut bindings: watch::Receiver<Arc<Vec<SavedBinding>>>,
    path: PathBuf,
    stop: CancellationToken,
) {
    loop {
        // Once more when the node stops, if something changed meanwhile.
        let last = tokio::select! {
            () = stop.cancelled() => true,
            changed = bindings.changed() => changed.is_err(),
        };
        let mut is_changed = !last;
        if last {
            let rest = async {
                while bindings.changed().await.is_ok() {
                    is_changed = true;
                }
            };
            let _calls_go_on = timeout(LAST_CHANGE_TIMEOUT, rest).await;
        }
        if is_changed {
            let now = bindings.borrow_and_update().clone();
            if let Err(error) = write(&path, &now).await {
                tracing::warn!(
                    %error,
                    "注册信息未能保存，节点重启后须等设备重新注册；请检查数据盘 / registrations are \
                     not written down, and after a restart devices must register again; see to the \
                     data disk"
                );
            }
        }
        if last {
            return;
        }
        tokio::select! {
            () = stop.cancelled() => {}
            () = sleep(WRITE_INTERVAL) => {}
        }
    }
}

async fn write(path: &Path, bindings: &[SavedBinding]) -> anyhow::Result<()> {
    let bytes = serde_json::to_vec(bindings)?;
    let fresh = path.with_extension("new");
    let mut file = tokio::fs::File::create(&fresh).await?;
    file.write_all(&bytes).await?;
    file.sync_all().await?;
    tokio::fs::rename(&fresh, path).await?;
    if let Some(folder) = path.parent() {
        tokio::fs::File::open(folder).await?.sync_all().await?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_damaged_file_of_registrations_is_told_in_both_languages_with_what_to_do() {
        let path = std::env::temp_dir().join(format!("weir-bindings-{}", std::process::id()));
        std::fs::write(&path, "[{").unwrap();
        let log = path.with_extension("log");
        let writer = Arc::new(std::fs::File::create(&log).unwrap());
        let subscriber = tracing_subscriber::fmt().with_writer(writer).finish();
        let logging = tracing::subscriber::set_default(subscriber);
        assert!(read(&path).await.is_empty());
        drop(logging);
        let said = std::fs::read_to_string(&log).unwrap();
        assert!(said.contains("重启设备") && said.contains("restart those"), "{said}");
        [path, log].iter().for_each(|file| std::fs::remove_file(file).unwrap());
    }
}
