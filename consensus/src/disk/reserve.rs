//! Room for the log on a disk that others fill: files that take a little of it while there is
//! enough. One is given back when the disk is nearly full, so that the log goes on while
//! somebody makes room; one when a node starts on a full disk, so that it starts; the last
//! when the log takes nothing any more, for a file of what happens then. It refuses to take
//! much of a small disk.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use rustix::fs::{FallocateFlags, fallocate, statvfs};

/// Most that a file takes.
const PART_BYTES: u64 = 32 << 20;
/// Neither takes more than this part of what is free.
const SHARE: u64 = 12;
/// Less than this is a full disk.
const LOW_BYTES: u64 = 8 << 20;

const LOG: &str = "reserve-log";
const START: &str = "reserve-start";
const UNRECORDED: &str = "reserve-unrecorded";

/// Files that hold disk space and give it back to the log when the disk is nearly full.
pub(super) struct Reserve {
    folder: PathBuf,
    /// The log's part has not been given back.
    held: bool,
}

/// Nothing is known to be low where the file system does not say.
fn free(folder: &Path) -> u64 {
    statvfs(folder).map_or(u64::MAX, |said| said.f_bavail.saturating_mul(said.f_frsize))
}

impl Reserve {
    /// Before a database in `folder` is opened: gives everything back on a full disk, and
    /// sets aside what is missing on any other.
    pub(super) fn open(folder: &Path) -> Self {
        let mut reserve = Self { folder: folder.to_owned(), held: true };
        let free = free(folder);
        if free < LOW_BYTES {
            reserve.give_back(&[LOG, START]);
            return reserve;
        }
        for name in [LOG, START, UNRECORDED] {
            if let Err(error) = set_aside(&folder.join(name), PART_BYTES.min(free / SHARE)) {
                tracing::debug!(%error, "no room is kept for the log");
            }
        }
        reserve
    }

    /// Before something is written.
    pub(super) fn look(&mut self) {
        if self.held && free(&self.folder) < LOW_BYTES {
            self.give_back(&[LOG]);
        }
    }

    pub(super) fn folder(&self) -> &Path {
        &self.folder
    }

    fn give_back(&mut self, names: &[&str]) {
        self.held = false;
        tracing::error!(
            "磁盘将满，已动用为日志预留的空间；请立即腾出磁盘空间 / the disk is nearly full and the room kept \
             for the log is in use; make room on it now"
        );
        for name in names {
            // There was none, then.
            let _ = fs::remove_file(self.folder.join(name));
        }
    }
}

/// For what happens while the log takes nothing.
pub(super) fn give_all_back(folder: &Path) {
    for name in [LOG, START, UNRECORDED] {
        // There was none, then.
        let _ = fs::remove_file(folder.join(name));
    }
}

fn set_aside(path: &Path, bytes: u64) -> io::Result<()> {
    if path.exists() || bytes == 0 {
        return Ok(());
    }
    let file = File::create_new(path)?;
    fallocate(&file, FallocateFlags::empty(), 0, bytes).map_err(|error| {
        let _ = fs::remove_file(path);
        error.into()
    })
}
