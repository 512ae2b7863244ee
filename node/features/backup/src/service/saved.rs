//! A daily backup as it is read with the secret key. It refuses to write anything before every file
//! of the backup was found whole, and to write outside the folder that it is given.

use std::collections::{BTreeMap, BTreeSet};
use std::fs::{DirBuilder, File, OpenOptions};
use std::os::unix::fs::{DirBuilderExt, FileExt, OpenOptionsExt};
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, bail, ensure};
use bytes::Bytes;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::{self, Newest};
use weir_consensus::store::PackedState;
use weir_model::id::Hash;
use weir_model::{Text, const_text, text};

use super::destination::{Destination, paths_in, sync_folder};
use super::format::{Manifest, Pack, chunk_id};
use super::scope::BackupScope;
use super::{age, chunks, files};

const MISFIT: Text = const_text!(
    "备份的索引与内容不符；请用 --number 换用另一次备份",
    "the backup is damaged: its index does not fit its contents; use another one, with --number"
);

pub(crate) struct SavedBackup {
    destination: Destination,
    key: PathBuf,
    pub(crate) number: u64,
    packs: Vec<Pack>,
    manifest: Manifest,
}

/// A node's own folder, or the one that `[backup]` names if only one node has written there.
fn find(folder: &Path) -> Result<Destination> {
    let named = Destination(folder.to_owned());
    if named.has_backups() {
        return Ok(named);
    }
    let shown = folder.display();
    let below = paths_in(folder).with_context(|| text!("读不了 {shown}", "cannot read {shown}"))?;
    let mut below: Vec<_> =
        below.into_iter().map(Destination).filter(Destination::has_backups).collect();
    if below.len() > 1 {
        let names: BTreeSet<_> = below.iter().map(|one| one.0.display().to_string()).collect();
        let names = Vec::from_iter(names).join("\n");
        bail!(text!([
            ("这里有多个节点的备份，请指明其一", "several nodes have backups here; name one:"),
            "\n{names}"
        ]));
    }
    below.pop().with_context(|| {
        text!(
            "{shown} 中没有备份，请核对目录",
            "there is no backup in {shown}; check which folder it is"
        )
    })
}

impl SavedBackup {
    /// Checks every file of one backup: the newest, unless `number` names another.
    pub(crate) async fn open(folder: &Path, key: &Path, number: Option<u64>) -> Result<Self> {
        let destination = find(folder)?;
        let all = destination.backups()?;
        let name = all.iter().rfind(|(one, _)| number.is_none_or(|number| number == *one));
        let name = *name.with_context(|| {
            let numbers: Vec<u64> = all.iter().map(|(number, _)| *number).collect();
            text!("没有这一次备份，现有 {numbers:?}", "there is no such backup, only {numbers:?}")
        })?;
        let index = destination.index(name)?;
        let manifest = age::decrypt(key, &destination.pack(index.manifest)?).await?;
        let manifest: Manifest = serde_json::from_slice(&manifest).context(MISFIT)?;
        for pack in &index.packs {
            destination.pack(pack.file)?;
        }
        let (key, packs) = (key.to_owned(), index.packs);
        let saved = Self { destination, key, number: name.0, packs, manifest };
        let (lengths, Manifest { state, rows, files, .. }) = (saved.lengths(), &saved.manifest);
        let mut needed = state.iter().chain(rows).chain(files.iter().flat_map(|(_, ids)| ids));
        ensure!(needed.all(|id| lengths.contains_key(id)), MISFIT);
        ensure!(files.iter().all(|(path, _)| files::is_held(path)), MISFIT);
        Ok(saved)
    }

    /// Its journals are known only once they lie on a disk.
    pub(crate) fn about(&self) -> BackupScope {
        let Manifest { node, site, version, taken_ms, files, .. } = &self.manifest;
        let sounds = files.iter().filter_map(|(path, _)| path.strip_prefix("sounds/"));
        let sounds = sounds.filter(|name| name.parse::<Hash>().is_ok());
        BackupScope {
            node: node.clone(),
            site: site.clone(),
            version: version.clone(),
            taken_ms: *taken_ms,
            journals: Vec::new(),
            sounds: sounds.map(str::to_owned).collect(),
            // They are among its files.
            master_keys: Vec::new(),
        }
    }

    pub(crate) fn file_count(&self) -> usize {
        self.manifest.files.len()
    }

    fn lengths(&self) -> BTreeMap<Hash, u32> {
        self.packs.iter().flat_map(|pack| pack.chunks.iter().copied()).collect()
    }

    /// The chunks of a pack, each checked against its id.
    async fn chunks(&self, pack: &Pack) -> Result<Vec<(Hash, Bytes)>> {
        let sealed = self.destination.pack(pack.file)?;
        let mut rest = Bytes::from(age::decrypt(&self.key, &sealed).await?);
        let mut chunks = Vec::new();
        for (id, length) in &pack.chunks {
            let chunk = rest.split_to(rest.len().min(usize::try_from(*length)?));
            ensure!(chunk.len() == *length as usize, MISFIT);
            ensure!(chunk_id(self.manifest.salt, &chunk) == *id, MISFIT);
            chunks.push((*id, chunk));
        }
        Ok(chunks)
    }

    pub(crate) async fn state(&self) -> Result<PackedState> {
        let wanted: BTreeSet<&Hash> = self.manifest.state.iter().collect();
        let mut found = BTreeMap::new();
        for pack in &self.packs {
            if pack.chunks.iter().any(|(id, _)| wanted.contains(id)) {
                let chunks = self.chunks(pack).await?.into_iter();
                let chunks = chunks.filter(|(id, _)| wanted.contains(id));
                found.extend(chunks.map(|(id, chunk)| (id, chunk.to_vec())));
            }
        }
        let mut bytes = Vec::new();
        for id in &self.manifest.state {
            bytes.extend_from_slice(found.get(id).context(MISFIT)?);
        }
        Ok(PackedState::read(&bytes)?)
    }

    /// Writes the files into `data`, synced, and the rows onto `disk`. Each pack is read once.
    pub(crate) async fn lay(&self, data: &Path, disk: &RocksDisk) -> Result<Newest> {
        let (lengths, mut places) = (self.lengths(), BTreeMap::<Hash, Vec<(&str, u64)>>::new());
        for (path, ids) in &self.manifest.files {
            open(&data.join(path))?.set_len(0)?;
            let mut offset = 0;
            for id in ids {
                places.entry(*id).or_default().push((path, offset));
                offset += u64::from(*lengths.get(id).context(MISFIT)?);
            }
        }
        let rows: BTreeSet<&Hash> = self.manifest.rows.iter().collect();
        let mut newest = Newest::default();
        for pack in &self.packs {
            for (id, chunk) in self.chunks(pack).await? {
                if rows.contains(&id) {
                    let rows = chunks::read_rows(&chunk).context(MISFIT)?;
                    newest = newest.and(site::lay_rows(disk, rows).await?);
                }
                for (path, offset) in places.remove(&id).unwrap_or_default() {
                    let path = data.join(path);
                    open(&path)?.write_all_at(&chunk, offset).with_context(|| unwritten(&path))?;
                }
            }
        }
        let mut folders = BTreeSet::new();
        for (path, _) in &self.manifest.files {
            open(&data.join(path))?.sync_all()?;
            folders.extend(Path::new(path).ancestors().skip(1));
        }
        folders.into_iter().try_for_each(|folder| sync_folder(&data.join(folder)))?;
        Ok(newest)
    }
}

fn unwritten(path: &Path) -> Text {
    text!(
        "写不了 {path}，请检查磁盘空间",
        "cannot write {path}; check the room on its disk",
        path = path.display()
    )
}

/// For nobody else to read: some hold passwords.
fn open(path: &Path) -> Result<File> {
    let made = DirBuilder::new().recursive(true).mode(0o700).create(path.parent().unwrap_or(path));
    let mut options = OpenOptions::new();
    let options = options.write(true).create(true).truncate(false).mode(0o600);
    made.and_then(|()| options.open(path)).with_context(|| unwritten(path))
}
