//! The keys from which those that seal each site's settings are derived: this cluster's, and those
//! from before it was restored. Voters have them and backups hold them. None of them leads back to
//! an authority's key, so whoever finds a backup does not become a member by it.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::OnceLock;
use std::time::Duration;

use tokio::task::spawn_blocking;
use tokio::time::sleep;
use weir_core::files::sealed::MasterKey;
use weir_core::host::private_file;
use weir_core::wakeup::next_tick;
use weir_transport::Ca;

use super::Copies;

const FILE: &str = "master-keys.json";
/// One is added by each restore.
const MASTER_KEYS_MAX: usize = 16;
const LOOK_INTERVAL: Duration = Duration::from_millis(250);
const RETRY_DELAY: Duration = Duration::from_secs(60);

/// The file of a data folder that holds them. Its methods wait for the disk.
#[derive(Clone)]
pub(crate) struct MasterKeys(PathBuf);

impl MasterKeys {
    pub(crate) fn in_folder(data: &Path) -> Self {
        Self(data.join(weir_core::files::site_files::FOLDER).join(FILE))
    }

    /// The newest first. A damaged file counts as empty.
    pub(crate) fn read(&self) -> io::Result<Vec<MasterKey>> {
        match std::fs::read(&self.0) {
            Ok(bytes) => Ok(serde_json::from_slice(&bytes).unwrap_or_default()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(Vec::new()),
            Err(error) => Err(error),
        }
    }

    /// `keys`: the newest first.
    pub(crate) fn add(&self, keys: &[MasterKey]) -> io::Result<()> {
        let known = self.read()?;
        let mut all: Vec<_> = keys.iter().filter(|key| !known.contains(key)).copied().collect();
        if all.is_empty() {
            return Ok(());
        }
        all.extend(known);
        all.truncate(MASTER_KEYS_MAX);
        private_file::replace(&self.0, &serde_json::to_vec(&all)?)
    }
}

impl Copies {
    /// Those that this node has written down.
    pub(crate) async fn master_keys(&self) -> io::Result<Vec<MasterKey>> {
        let keys = self.master_keys.clone();
        spawn_blocking(move || keys.read()).await.map_err(io::Error::other)?
    }

    /// Returns once this node votes and has written the cluster's key where backups find it.
    pub(crate) async fn save_master_key(&self, ca: &OnceLock<Ca>) {
        loop {
            let Some(ca) = ca.get().filter(|_| self.files.places().is_upgraded) else {
                // Nothing announces that the cluster's key has arrived.
                next_tick(LOOK_INTERVAL).await;
                continue;
            };
            let (keys, key) = (self.master_keys.clone(), MasterKey::derive(ca.secret_pkcs8()));
            if matches!(spawn_blocking(move || keys.add(&[key])).await, Ok(Ok(()))) {
                return;
            }
            tracing::warn!(
                "副本的密钥未能写入，请检查磁盘 / the key of copies was not written; check the disk"
            );
            sleep(RETRY_DELAY).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_restore_keeps_the_earlier_keys_and_only_the_oldest_go() {
        let data = std::env::temp_dir().join(format!("weir-master-keys-{}", std::process::id()));
        let (file, key) = (MasterKeys::in_folder(&data), |nth: u8| MasterKey::derive(&[nth]));
        file.add(&[]).unwrap();
        assert!(!data.exists(), "a backup without keys leaves a file");
        for nth in [1, 2, 1] {
            file.add(&[key(nth)]).unwrap();
        }
        assert_eq!(file.read().unwrap(), [key(2), key(1)]);
        (3..=17).for_each(|nth| file.add(&[key(nth)]).unwrap());
        assert_eq!(file.read().unwrap(), (2..=17).rev().map(key).collect::<Vec<_>>());
        std::fs::remove_dir_all(data).unwrap();
    }
}
