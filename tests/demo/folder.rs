//! The nodes' folder, gone with the demo. One that was killed could not clear up:
//! the next demo does it for those whose process is no more.

use std::fs::{File, TryLockError};
use std::path::Path;

use anyhow::{Result, bail};
use tempfile::TempDir;

const PREFIX: &str = "weir-demo-";

/// Keeps other demos out of the folder of evidence and report, until the result is dropped.
pub(crate) fn lock(folder: &str) -> Result<File> {
    std::fs::create_dir_all(folder)?;
    let file = File::create(Path::new(folder).join("lock"))?;
    match file.try_lock() {
        Ok(()) => Ok(file),
        Err(TryLockError::WouldBlock) => bail!(
            "已有一个演示在使用 {folder}，请先结束它 / another demo is using {folder}; end it first"
        ),
        Err(TryLockError::Error(error)) => Err(error.into()),
    }
}

pub(crate) fn fresh() -> Result<TempDir> {
    let above = std::env::temp_dir();
    for entry in std::fs::read_dir(&above)?.flatten() {
        let name = entry.file_name();
        let owner = name.to_str().and_then(|name| name.strip_prefix(PREFIX)?.split('-').next());
        let owner: Option<u32> = owner.and_then(|owner| owner.parse().ok());
        if owner.is_some_and(|owner| !Path::new(&format!("/proc/{owner}")).exists()) {
            // Another person's, then: it stays.
            let _ = std::fs::remove_dir_all(entry.path());
        }
    }
    let prefix = format!("{PREFIX}{}-", std::process::id());
    Ok(tempfile::Builder::new().prefix(&prefix).tempdir_in(above)?)
}
