//! One node's folder at the destination: `index/NUMBER-HASH.json` for each backup, and encrypted
//! files in `packs/`. Every file is named by its SHA-256, so it is checked without a key, and none
//! is ever changed. It refuses to remove a file that it did not name itself.

use std::collections::BTreeSet;
use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{self, ErrorKind, Read, Write};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow, ensure};
use rustix::fs::{Advice, fadvise};
use weir_model::id::Hash;
use weir_model::{Text, text};

use super::format::{BackupIndex, FORMAT};

const INDEXES: &str = "index";
const PACKS: &str = "packs";
/// The file that is being written; one at a time.
const UNFINISHED: &str = "unfinished";
/// The index or the manifest of several terabytes.
const FILE_MAX_BYTES: u64 = 1 << 30;

/// A file that is not what its name says.
#[derive(Debug, thiserror::Error)]
#[error("{}", text!(
    "备份文件 {path} 已损坏或缺失（{why}）；请用 --number 换用另一次备份",
    "the backup is damaged in its file {path} ({why}); use another one, with --number",
    path = .path.display(),
    why = Text::read(.why)
))]
pub(crate) struct DamagedFile {
    pub(crate) path: PathBuf,
    why: String,
    /// It could not be read, so it may be whole.
    is_unread: bool,
}

/// A backup's number, and the hash of its index.
pub(crate) type IndexName = (u64, Hash);

pub(crate) struct Destination(pub(crate) PathBuf);

impl Destination {
    pub(crate) fn has_backups(&self) -> bool {
        self.backups().is_ok_and(|all| !all.is_empty())
    }

    /// The oldest first.
    pub(crate) fn backups(&self) -> Result<Vec<IndexName>> {
        let read = |path: PathBuf| {
            let (number, hash) =
                path.file_name()?.to_str()?.strip_suffix(".json")?.split_once('-')?;
            Some((number.parse().ok()?, hash.parse().ok()?))
        };
        let paths = paths_in(&self.0.join(INDEXES)).map_err(|error| self.unusable(&error))?;
        let mut all: Vec<IndexName> = paths.into_iter().filter_map(read).collect();
        all.sort_unstable();
        Ok(all)
    }

    fn index_path(&self, (number, hash): IndexName) -> PathBuf {
        self.0.join(INDEXES).join(format!("{number:06}-{hash}.json"))
    }

    fn pack_path(&self, file: Hash) -> PathBuf {
        // Some file systems take only a few thousand long names in one folder.
        self.0.join(PACKS).join(format!("{:02x}", file.0[0])).join(format!("{file}.age"))
    }

    /// # Errors
    /// [`DamagedFile`], or it is of a later release.
    pub(crate) fn index(&self, name: IndexName) -> Result<BackupIndex> {
        let index = serde_json::from_slice(&read_checked(self.index_path(name), name.1)?).ok();
        index.filter(|index: &BackupIndex| index.format == FORMAT).context(text!(
            "这份备份由更新的 weir 写成；请先升级",
            "this backup was written by a newer weir; upgrade first"
        ))
    }

    pub(crate) fn pack(&self, file: Hash) -> Result<Vec<u8>, DamagedFile> {
        read_checked(self.pack_path(file), file)
    }

    pub(crate) fn put_pack(&self, sealed: &[u8]) -> Result<Hash> {
        let file = Hash::of_file(sealed);
        self.put(&self.pack_path(file), file, sealed).map(|()| file)
    }

    /// With this a backup exists.
    pub(crate) fn put_index(&self, number: u64, index: &BackupIndex) -> Result<()> {
        let bytes = serde_json::to_vec(index)?;
        let hash = Hash::of_file(&bytes);
        self.put(&self.index_path((number, hash)), hash, &bytes)
    }

    /// Writes, syncs, and reads back.
    fn put(&self, path: &Path, hash: Hash, bytes: &[u8]) -> Result<()> {
        let (unfinished, parent) = (self.0.join(UNFINISHED), path.parent().unwrap_or(&self.0));
        let write = || {
            DirBuilder::new().recursive(true).mode(0o700).create(parent)?;
            let mut open = OpenOptions::new();
            let open = open.write(true).create(true).truncate(true).mode(0o600);
            let mut file = open.open(&unfinished)?;
            file.write_all(bytes)?;
            file.sync_all()?;
            forget_cached(&file);
            fs::rename(&unfinished, path)?;
            // Up to the one that the node's folder was made in.
            let above = self.0.parent().unwrap_or(&self.0);
            let mut folders = parent.ancestors().take_while(|folder| folder.starts_with(above));
            folders.try_for_each(sync_folder)
        };
        write().map_err(|error| self.unusable(&error))?;
        ensure!(
            read_checked(path.to_owned(), hash).is_ok(),
            text!(
                "{path} 写入后读回不符；请更换备份盘",
                "{path} reads back otherwise than it was written; replace the backup's disk",
                path = path.display()
            )
        );
        Ok(())
    }

    /// Removes all but the newest `keep` backups, and the files that none of these needs.
    pub(crate) fn prune(&self, keep: usize) -> Result<()> {
        let all = self.backups()?;
        let (old, kept) = all.split_at(all.len().saturating_sub(keep));
        let mut needed = BTreeSet::new();
        for name in kept {
            match self.index(*name) {
                Ok(index) => needed.extend(index.files()),
                // Without its index that backup is lost in any case.
                Err(error)
                    if error.downcast_ref().is_some_and(|it: &DamagedFile| !it.is_unread) => {}
                Err(error) => return Err(error),
            }
        }
        let remove = || {
            old.iter().try_for_each(|name| fs::remove_file(self.index_path(*name)))?;
            for folder in paths_in(&self.0.join(PACKS))?.iter().filter(|one| one.is_dir()) {
                for path in paths_in(folder)? {
                    let file = path.file_stem().and_then(|stem| stem.to_str()?.parse().ok());
                    if file
                        .is_some_and(|file| !needed.contains(&file) && path == self.pack_path(file))
                    {
                        fs::remove_file(path)?;
                    }
                }
            }
            let _none = fs::remove_file(self.0.join(UNFINISHED));
            io::Result::Ok(())
        };
        remove().map_err(|error| self.unusable(&error))
    }

    fn unusable(&self, error: &io::Error) -> anyhow::Error {
        let (zh, en) = match error.kind() {
            ErrorKind::StorageFull | ErrorKind::QuotaExceeded => (
                "所在的磁盘已满；请腾出空间，或调低 [backup] keep",
                "is on a disk that is full; make room, or lower [backup] keep",
            ),
            ErrorKind::ReadOnlyFilesystem => (
                "所在的磁盘是只读的；请检查它，并以可写方式挂载",
                "is on a disk that is read-only; check it, and mount it for writing",
            ),
            ErrorKind::PermissionDenied => (
                "不允许运行 weir 的用户读写；请用 chown 把它交给该用户",
                "is closed to the user that runs weir; give it to that user with chown",
            ),
            _ => ("无法读写；请检查其磁盘", "cannot be read or written; check its disk"),
        };
        anyhow!(text!([("{path} {zh}", "{path} {en}"), " ({error})"], path = self.0.display()))
    }
}

/// A folder that is not there is empty.
pub(crate) fn paths_in(folder: &Path) -> io::Result<Vec<PathBuf>> {
    match fs::read_dir(folder) {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
        entries => entries?.map(|entry| Ok(entry?.path())).collect(),
    }
}

pub(crate) fn sync_folder(folder: &Path) -> io::Result<()> {
    match File::open(folder)?.sync_all() {
        // Network file systems do not sync folders.
        Err(error) if matches!(error.kind(), ErrorKind::InvalidInput | ErrorKind::Unsupported) => {
            Ok(())
        }
        synced => synced,
    }
}

/// The next read then comes from the disk, and the node's own files stay in memory.
fn forget_cached(file: &File) {
    let _only_advice = fadvise(file, 0, None, Advice::DontNeed);
}

fn read_checked(path: PathBuf, hash: Hash) -> Result<Vec<u8>, DamagedFile> {
    let mut bytes = Vec::new();
    let read = File::open(&path).and_then(|file| {
        (&file).take(FILE_MAX_BYTES).read_to_end(&mut bytes)?;
        forget_cached(&file);
        Ok(())
    });
    match read {
        Ok(()) if Hash::of_file(&bytes) == hash => Ok(bytes),
        Ok(()) => Err(DamagedFile { path, why: "wrong SHA-256".into(), is_unread: false }),
        Err(error) => Err(DamagedFile { path, why: error.to_string(), is_unread: true }),
    }
}

#[cfg(test)]
mod tests {
    use rustix::io::Errno;

    use super::*;

    #[test]
    fn a_destination_that_is_full_or_read_only_says_so() {
        let said = |errno: Errno| Destination("usb".into()).unusable(&errno.into()).to_string();
        for (errno, zh, en) in [
            (Errno::NOSPC, "已满", "is full"),
            (Errno::ROFS, "只读", "is read-only"),
            (Errno::ACCESS, "chown", "is closed to the user"),
        ] {
            assert!(said(errno).contains(zh) && said(errno).contains(en), "{}", said(errno));
        }
    }
}
