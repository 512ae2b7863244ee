//! A file for each device, with its catalogue. Devices tell all of it again when they register, so
//! these files are not synced, and a damaged one is passed over.

use std::collections::BTreeSet;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use weir_gb28181::id::GbId;

use super::table::{Channels, DeviceFacts, KnownDevice, SavedChannel};

const FILE_BYTES_MAX: u64 = 64 << 20;

#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub(super) struct DeviceFile {
    facts: DeviceFacts,
    channels: Vec<SavedChannel>,
}

/// The folder `gb28181` in the data folder. Its methods wait for the disk.
#[derive(Debug, Clone)]
pub(super) struct DeviceFiles(PathBuf);

impl DeviceFiles {
    pub(super) fn new(data: &Path) -> Self {
        Self(data.join("gb28181"))
    }

    pub(super) fn folder(&self) -> &Path {
        &self.0
    }

    fn path(&self, id: GbId) -> PathBuf {
        self.0.join(format!("{id}.json"))
    }

    pub(super) fn read(&self, id: GbId) -> KnownDevice {
        let path = self.path(id);
        let Ok(about) = std::fs::metadata(&path) else { return KnownDevice::default() };
        let bytes = (about.len() <= FILE_BYTES_MAX).then(|| std::fs::read(&path).ok()).flatten();
        let file = bytes.and_then(|bytes| serde_json::from_slice(&bytes).ok());
        let DeviceFile { facts, channels } = file.unwrap_or_else(|| {
            let path = path.display();
            tracing::warn!(%path, "设备目录文件不可读，将重新查询 / a catalogue is learnt anew");
            DeviceFile::default()
        });
        let channels = channels.into_iter().filter_map(|one| Some((GbId::parse(&one.id)?, one)));
        KnownDevice { facts, channels: Arc::new(channels.collect()), ..KnownDevice::default() }
    }

    pub(super) fn write(&self, id: GbId, facts: DeviceFacts, all: &Channels) -> io::Result<()> {
        let file = DeviceFile { facts, channels: all.values().cloned().collect() };
        let (path, fresh) = (self.path(id), self.path(id).with_extension("new"));
        std::fs::create_dir_all(&self.0)?;
        std::fs::write(&fresh, serde_json::to_vec(&file)?)?;
        std::fs::rename(fresh, path)
    }

    /// Removes the files of devices that have left the directory.
    pub(super) fn keep_only(&self, listed: &BTreeSet<GbId>) {
        for file in std::fs::read_dir(&self.0).into_iter().flatten().flatten() {
            let path = file.path();
            let id = path.file_stem().and_then(|stem| GbId::parse(stem.to_str()?));
            if id.is_some_and(|id| !listed.contains(&id)) {
                // The next change of the list tries again.
                let _left = std::fs::remove_file(path);
            }
        }
    }
}
