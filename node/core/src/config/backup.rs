//! `[backup]`: where the daily backup goes, and whose keys open it.

use std::num::NonZeroU8;
use std::path::{Path, PathBuf};

use anyhow::{Result, bail, ensure};
use serde::Deserialize;
use weir_model::text;

const USUAL_KEEP: usize = 14;

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct BackupConfig {
    /// It must exist: one that the node made itself would hide a disk that is not mounted.
    pub folder: PathBuf,
    /// Lines `age1…`; the secret key of any of them opens the backup.
    pub public_keys: Vec<String>,
    keep: Option<NonZeroU8>,
}

impl BackupConfig {
    /// How many backups stay at the destination.
    pub fn keep(&self) -> usize {
        self.keep.map_or(USUAL_KEEP, |keep| keep.get().into())
    }

    /// # Errors
    /// Why no backup can be made. It never quotes a key, which may be a secret one by mistake.
    pub fn check(&self, data: &Path) -> Result<()> {
        let is_public = |key: &String| {
            let key = key.trim();
            key.starts_with("age1") && key.bytes().all(|byte| byte.is_ascii_alphanumeric())
        };
        ensure!(
            !self.public_keys.is_empty() && self.public_keys.iter().all(is_public),
            text!(
                "public_keys 应为 age-keygen 显示的公钥（age1…），不是私钥；请改正，然后重启节点",
                "public_keys takes the public keys that age-keygen prints (age1…), never a secret \
                 one; correct it, then restart the node"
            )
        );
        let shown = self.folder.display();
        let Some(folder) = self.folder.canonicalize().ok().filter(|folder| folder.is_dir()) else {
            bail!(text!(
                "找不到备份目录 {shown}；请挂载其磁盘，或建立该目录并交给 weir 用户",
                "the folder {shown} is missing; mount its disk, or make it and give it to the \
                 user weir"
            ));
        };
        ensure!(
            !data.canonicalize().is_ok_and(|data| folder.starts_with(data)),
            text!(
                "备份目录 {shown} 在数据目录之内；请改用另一块磁盘上的目录",
                "the folder {shown} lies inside the data folder; choose one on another disk"
            )
        );
        Ok(())
    }
}
