//! One backup from its start to its end: check what the destination has, copy what it lacks, remove
//! what is too old. All of it blocks, so it has a thread of its own.

use std::fs::{self, File};
use std::io::{self, Read};
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::Result;
use bytes::Bytes;
use tokio_util::sync::CancellationToken;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::Reader;
use weir_core::config::Config;
use weir_core::config::backup::BackupConfig;
use weir_core::files::site_files::SiteFiles;
use weir_model::id::Hash;

use super::chunks::{self, CHUNK_MAX_BYTES, RowChunker};
use super::destination::{DamagedFile, Destination, IndexName};
use super::files::FileList;
use super::footage;
use super::format::{Manifest, Pack};
use super::packer::{PackTarget, Packer, must_go_on};
use super::status::BackupReport;
use crate::secret_files::SecretFiles;

/// How many damaged or unread files a report names.
const NAMED_MAX: usize = 10;

pub(crate) struct BackupJob {
    pub(crate) node: Config,
    pub(crate) settings: BackupConfig,
    /// This node's own, inside that of the settings.
    pub(crate) folder: PathBuf,
    pub(crate) salt: Hash,
    pub(crate) now_ms: u64,
    /// Taken before the rows are: journals may then know more than it, never less.
    pub(crate) state: Bytes,
    pub(crate) rows: Reader<RocksDisk>,
    pub(crate) files: Arc<SiteFiles>,
    pub(crate) stop: CancellationToken,
}

impl BackupJob {
    pub(crate) fn take(&self) -> Result<BackupReport> {
        self.settings.check(&self.node.data)?;
        let destination = Destination(self.folder.clone());
        // What a backup that was cut off has left goes first, and so does what a lower `keep`
        // frees: the disk may be full. Whatever is wrong with it is met again below.
        let _later = destination.prune(self.settings.keep());
        let taken = self.write(&destination);
        let pruned = destination.prune(self.settings.keep());
        taken.map(|report| BackupReport { unpruned: pruned.err().map(|e| e.to_string()), ..report })
    }

    fn write(&self, destination: &Destination) -> Result<BackupReport> {
        let earlier = destination.backups()?;
        let number = earlier.last().map_or(1, |(number, _)| number.saturating_add(1));
        let (whole, mut damaged) = self.check(destination, &earlier)?;
        let Self { salt, now_ms, .. } = *self;
        let (public_keys, stop) = (self.settings.public_keys.as_slice(), &self.stop);
        let target = PackTarget { destination, public_keys, salt, now_ms, stop };
        let mut packer = Packer::new(target, whole)?;
        let state = chunks::cut(&self.state).into_iter().map(|chunk| packer.put(chunk));
        let state = state.collect::<Result<_>>()?;
        let rows = self.pack_rows(&mut packer)?;
        // Rows change every day and files hardly ever, so they share no pack.
        packer.close_pack()?;
        let mut list = FileList::of(&self.node.data, &self.settings.folder);
        if rows.is_empty() {
            // Every journal has a first fact: the node runs without its database.
            list.unread.push("store".into());
        }
        let (mut files, secrets) = (Vec::new(), SecretFiles::new(&self.node).for_backup());
        let mut own = std::mem::take(&mut list.files);
        own.retain(|path| secrets.iter().all(|(name, _)| name != path));
        let own = own.into_iter().map(|path| (path.clone(), self.node.data.join(path)));
        for (path, source) in own.chain(secrets) {
            match pack_file(&source, &mut packer, |_, _| true)? {
                Ok(chunks) => files.push((path, chunks)),
                Err(error) => list.note(&source.to_string_lossy(), &error),
            }
        }
        files.extend(self.pack_footage(&mut packer, &mut list)?);
        let (node, site) = (self.node.name.to_string(), self.node.site.to_string());
        let version = env!("CARGO_PKG_VERSION").into();
        let manifest = Manifest { node, site, version, taken_ms: now_ms, salt, state, rows, files };
        let bytes = packer.finish(number, &manifest)?;
        damaged.truncate(NAMED_MAX);
        list.unread.truncate(NAMED_MAX);
        let device = |path: &Path| fs::metadata(path).map(|about| about.dev()).ok();
        Ok(BackupReport {
            folder: self.folder.display().to_string(),
            number,
            taken_ms: now_ms,
            files: manifest.files.len(),
            bytes: bytes.held,
            copied_bytes: bytes.copied,
            on_data_disk: device(&self.folder) == device(&self.node.data),
            damaged,
            unread: list.unread,
            unpruned: None,
        })
    }

    /// Reads every file of the newest backup whose index is whole. Returns the packs that this one
    /// may refer to, and the files that are damaged.
    fn check(
        &self,
        destination: &Destination,
        earlier: &[IndexName],
    ) -> Result<(Vec<Pack>, Vec<String>)> {
        let (mut whole, mut damaged) = (Vec::new(), Vec::new());
        let mut note = |file: DamagedFile| damaged.push(file.path.display().to_string());
        for name in earlier.iter().rev() {
            let index = match destination.index(*name) {
                Ok(index) => index,
                Err(error) => {
                    note(error.downcast()?);
                    continue;
                }
            };
            if let Err(file) = destination.pack(index.manifest) {
                note(file);
            }
            for pack in index.packs {
                must_go_on(&self.stop)?;
                match destination.pack(pack.file) {
                    Ok(_) if pack.is_worth_keeping(self.now_ms) => whole.push(pack),
                    Ok(_) => {}
                    Err(file) => note(file),
                }
            }
            break;
        }
        Ok((whole, damaged))
    }

    /// It comes last and only while there is room, so that it never costs the rest its backup.
    fn pack_footage(
        &self,
        packer: &mut Packer<'_>,
        list: &mut FileList,
    ) -> Result<Vec<(String, Vec<Hash>)>> {
        packer.close_pack()?;
        let mut files = Vec::new();
        for path in footage::paths(&self.files.footage, &mut list.unread) {
            match pack_file(&self.node.data.join(&path), packer, Packer::has_room_for)? {
                Ok(chunks) => files.push((path, chunks)),
                Err(error) => list.note(&path, &error),
            }
        }
        Ok(files)
    }

    fn pack_rows(&self, packer: &mut Packer<'_>) -> Result<Vec<Hash>> {
        let (mut chunker, mut ids) = (RowChunker::default(), Vec::new());
        self.rows.each_row(|key, value| {
            if let Some(chunk) = chunker.push(key, value) {
                ids.push(packer.put(&chunk).map_err(io::Error::other)?);
            }
            Ok(())
        })?;
        if let Some(chunk) = chunker.rest() {
            ids.push(packer.put(&chunk)?);
        }
        Ok(ids)
    }
}

/// The outer error is the destination's, and ends the backup; the inner one is this file's.
fn pack_file<'a>(
    path: &Path,
    packer: &mut Packer<'a>,
    fits: fn(&Packer<'a>, &[u8]) -> bool,
) -> Result<io::Result<Vec<Hash>>> {
    // A file that grows is taken as far as it has come.
    let opened = File::open(path).and_then(|file| Ok((file.metadata()?.len(), file)));
    let mut file = match opened {
        Ok((length, file)) => file.take(length),
        Err(error) => return Ok(Err(error)),
    };
    let (mut ids, mut chunk) = (Vec::new(), Vec::new());
    loop {
        chunk.clear();
        match (&mut file).take(CHUNK_MAX_BYTES as u64).read_to_end(&mut chunk) {
            Ok(0) => return Ok(Ok(ids)),
            Ok(_) if !fits(packer, &chunk) => return Ok(Err(io::ErrorKind::StorageFull.into())),
            Ok(_) => ids.push(packer.put(&chunk)?),
            Err(error) => return Ok(Err(error)),
        }
    }
}
