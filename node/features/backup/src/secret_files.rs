//! The files with passwords and tokens that the node's file names, as settings of the site. A node
//! with a new disk gets back those that are not there, from a keeper or from its daily backup. It
//! never overwrites one.

use std::os::unix::fs::{MetadataExt, chown};
use std::path::{Path, PathBuf};

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use weir_core::config::Config;
use weir_core::files::sealed::{Setting, SettingContent, SettingVersion};
use weir_core::host::private_file;
use weir_core::host::secret_files::password_files;
use weir_model::id::{Hash, WallMs};
use weir_model::text;

const RETURNED_FOLDER: &str = "returned";
const TABLE: &str = "files";
const FILE_MAX_BYTES: u64 = 1 << 20;

#[derive(Clone)]
pub(crate) struct SecretFiles {
    /// A partner may have other passwords under the same paths.
    node: String,
    paths: Vec<PathBuf>,
    /// Holds those that could not be written to their place.
    returned: PathBuf,
}

impl SecretFiles {
    pub(crate) fn new(config: &Config) -> Self {
        let paths = password_files(config).map(Path::to_owned).collect();
        let returned = config.data.join(weir_core::files::site_files::FOLDER).join(RETURNED_FOLDER);
        Self { node: config.name.to_string(), paths, returned }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.paths.is_empty()
    }

    fn key(&self, path: &Path) -> String {
        format!("{} {}", self.node, path.display())
    }

    fn stand_in(&self, path: &Path) -> PathBuf {
        self.returned.join(Hash::of_file(self.key(path).as_bytes()).short())
    }

    /// Each file with its name in a backup, which is that of its stand-in in the data folder: a
    /// backup never says where else to write.
    pub(crate) fn for_backup(&self) -> Vec<(String, PathBuf)> {
        let named = |path: &PathBuf| {
            let name = self.stand_in(path).file_name()?.to_str()?.to_owned();
            Some((
                format!("{}/{RETURNED_FOLDER}/{name}", weir_core::files::site_files::FOLDER),
                path.clone(),
            ))
        };
        // One in a folder that is closed to the node stays, so that the backup reports it.
        let may_be_file = |path: &&PathBuf| match path.metadata() {
            Ok(about) => about.is_file(),
            Err(error) => error.kind() == std::io::ErrorKind::PermissionDenied,
        };
        self.paths.iter().filter(may_be_file).filter_map(named).collect()
    }

    /// Waits for the disk. After a restore it moves stand-ins to places that are empty, as files
    /// of the data folder's owner. Returns what a person still has to do: `中文 / English`.
    pub(crate) fn put_in_place(&self) -> Vec<String> {
        let mut left = Vec::new();
        for path in self.paths.iter().filter(|path| path.symlink_metadata().is_err()) {
            let (stand_in, to) = (self.stand_in(path), path.display());
            if !stand_in.is_file() {
                left.push(
                    text!(
                        "备份中没有 {to}；若节点启动后也未能从其他站点取回，请手工放回",
                        "the backup lacks {to}; unless the running node gets it back from another \
                         site, put it there by hand"
                    )
                    .to_string(),
                );
            } else if let Err(error) = copy_with_owner(&stand_in, path) {
                let command = format!("cp -p '{}' '{to}'", stand_in.display());
                left.push(
                    text!(
                        "写不了 {to}；请以 root 执行 {command}",
                        "cannot write {to} ({error}); as root, run {command}"
                    )
                    .to_string(),
                );
            }
        }
        let _named_above = self.waiting();
        left
    }

    /// Waits for the disk. A file's version is the time of its inode's last change, which grows
    /// even when an older file is put in its place.
    pub(crate) fn read(&self) -> Vec<Setting> {
        let setting = |path: &PathBuf| {
            let about =
                path.metadata().ok().filter(|one| one.is_file() && one.len() <= FILE_MAX_BYTES)?;
            let ms =
                about.ctime().saturating_mul(1_000).saturating_add(about.ctime_nsec() / 1_000_000);
            let version = SettingVersion { is_final: false, set_ms: WallMs(ms.try_into().ok()?) };
            let value = STANDARD.encode(std::fs::read(path).ok()?).into();
            let content = SettingContent { table: TABLE.into(), key: self.key(path), value };
            Some(Setting { version, voice: None, content })
        };
        self.paths.iter().filter_map(setting).collect()
    }

    /// Waits for the disk. The service may not write below `/etc`; such a file waits in the data
    /// folder for a person.
    pub(crate) fn take_back(&self, copies: &[SettingContent]) -> std::io::Result<()> {
        for path in self.paths.iter().filter(|path| path.symlink_metadata().is_err()) {
            let copy = copies.iter().find(|one| one.table == TABLE && one.key == self.key(path));
            let Some(bytes) = copy.and_then(|one| STANDARD.decode(one.value.as_str()?).ok()) else {
                continue;
            };
            match private_file::replace(path, &bytes) {
                Ok(()) => tracing::warn!(
                    "{0} 已从副本恢复；除摄像机和测站的密码外，重启节点后生效 / {0} is back from its copy; \
                     unless it is for cameras or stations, restart the node to use it",
                    path.display()
                ),
                Err(_) => private_file::replace(&self.stand_in(path), &bytes)?,
            }
        }
        Ok(())
    }

    /// Waits for the disk. Files that a person has to put in place, each with that place. Those
    /// whose place is taken are removed.
    pub(crate) fn waiting(&self) -> Vec<(String, String)> {
        let mut waiting = Vec::new();
        for path in &self.paths {
            let stand_in = self.stand_in(path);
            if path.exists() {
                let _none = std::fs::remove_file(stand_in);
            } else if stand_in.is_file() {
                waiting.push((stand_in.display().to_string(), path.display().to_string()));
            }
        }
        waiting
    }
}

fn copy_with_owner(from: &Path, to: &Path) -> std::io::Result<()> {
    let about = from.metadata()?;
    let missing: Vec<_> = to.ancestors().take_while(|one| !one.exists()).collect();
    private_file::replace(to, &std::fs::read(from)?)?;
    let mut made = missing.into_iter().filter(|one| !one.as_os_str().is_empty());
    made.try_for_each(|one| chown(one, Some(about.uid()), Some(about.gid())))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lost_file_comes_back_a_new_one_stays_and_one_without_a_place_waits() {
        let folder = std::env::temp_dir().join(format!("weir-returned-{}", std::process::id()));
        let paths = ["lost", "new", "etc/barred"].map(|name| folder.join(name)).to_vec();
        paths.iter().for_each(|path| private_file::replace(path, b"old").unwrap());
        let files = SecretFiles {
            node: "r3".into(),
            paths: paths.clone(),
            returned: folder.join("returned"),
        };
        let copies: Vec<_> = files.read().into_iter().map(|one| one.content).collect();
        std::fs::remove_dir_all(&folder).unwrap();
        private_file::replace(&paths[1], b"new").unwrap();
        private_file::replace(&folder.join("etc"), b"no folder").unwrap();

        SecretFiles { node: "r3b".into(), ..files.clone() }.take_back(&copies).unwrap();
        assert!(!paths[0].exists(), "it is the partner's");
        files.take_back(&copies).unwrap();
        let [(stand_in, place)] = files.waiting().try_into().unwrap();
        assert_eq!(Path::new(&place), paths[2]);
        let texts = [&paths[0], &paths[1], Path::new(&stand_in)]
            .map(|path| std::fs::read_to_string(path).unwrap());
        assert_eq!(texts, ["old", "new", "old"]);

        std::fs::remove_file(&paths[0]).unwrap();
        let [lacking, barred] = files.put_in_place().try_into().unwrap();
        assert!(lacking.contains("the backup lacks") && barred.contains("cp -p"), "{barred}");
        std::fs::remove_file(folder.join("etc")).unwrap();
        assert_eq!(files.put_in_place(), [lacking]);
        assert_eq!(std::fs::read_to_string(&paths[2]).unwrap(), "old");
        assert!(!Path::new(&stand_in).exists(), "the password lies in two places");
        std::fs::remove_dir_all(&folder).unwrap();
    }
}
