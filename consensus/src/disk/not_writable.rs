//! Why a folder takes no write: each cause has a remedy of its own. RocksDB passes the
//! system's words on and no number, so those are looked for.

use std::fmt;
use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::Path;

use weir_model::cluster::refusal::BilingualText;

/// Why a folder cannot be written. Each cause has its own remedy.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NotWritable {
    Full,
    ReadOnly,
    Forbidden,
    /// Another process has it.
    InUse,
    /// A newer program wrote it, in a format that this one does not read.
    Newer,
}

/// What a start writes at least.
const ROOM_BYTES: usize = 256 << 10;
const PROBE: &str = "room.unfinished";

impl NotWritable {
    pub(super) fn of(error: &io::Error) -> Option<Self> {
        match error.kind() {
            ErrorKind::StorageFull | ErrorKind::QuotaExceeded => Some(Self::Full),
            ErrorKind::ReadOnlyFilesystem => Some(Self::ReadOnly),
            ErrorKind::PermissionDenied => Some(Self::Forbidden),
            ErrorKind::ResourceBusy => Some(Self::InUse),
            _ => None,
        }
    }

    /// Out of what RocksDB says.
    pub(super) fn from_message(error: &str) -> Option<Self> {
        const WORDS: [(&str, NotWritable); 6] = [
            ("No space left on device", NotWritable::Full),
            ("quota exceeded", NotWritable::Full),
            ("Read-only file system", NotWritable::ReadOnly),
            ("Permission denied", NotWritable::Forbidden),
            ("Resource temporarily unavailable", NotWritable::InUse),
            ("lock hold by current process", NotWritable::InUse),
        ];
        WORDS.iter().find(|(words, _)| error.contains(words)).map(|(_, why)| *why)
    }

    /// Tries whether `folder` takes what a start writes.
    pub(super) fn probe(folder: &Path) -> io::Result<()> {
        let path = folder.join(PROBE);
        let written = File::create(&path).and_then(|mut file| {
            file.write_all(&vec![0x5a; ROOM_BYTES])?;
            file.sync_all()
        });
        // There may be none.
        let _ = fs::remove_file(&path);
        written
    }
}

impl NotWritable {
    /// The cause, and what to do.
    pub fn message(self) -> BilingualText {
        let (zh, en) = match self {
            Self::Full => ("磁盘已满，请腾出空间", "the disk is full; make room on it"),
            Self::ReadOnly => (
                "磁盘为只读，请检查磁盘，并以可写方式重新挂载",
                "the disk is read-only; check it and mount it writable",
            ),
            Self::Forbidden => (
                "没有写权限，请把数据目录交给运行 weir 的用户，如 chown -R weir:weir /var/lib/weir",
                "no permission to write; give the data folder to the user that runs weir, as in \
                 chown -R weir:weir /var/lib/weir",
            ),
            Self::InUse => (
                "另一个 weir 进程正在使用它，请先停止该进程，如 systemctl stop weir",
                "another weir process uses it; stop that first, as in systemctl stop weir",
            ),
            Self::Newer => (
                "数据由较新版本的 weir 写入，请升级本节点的 weir",
                "a newer weir wrote this data; upgrade weir on this node",
            ),
        };
        BilingualText { zh: zh.into(), en: en.into() }
    }
}

impl fmt::Display for NotWritable {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message().fmt(f)
    }
}
