//! A greeting or a voice message, as the tables of a site refer to it.

use serde::{Deserialize, Serialize};
use weir_core::files::site_files::{FileKind, SiteFile};
use weir_model::id::Hash;

/// Somebody's voice in a file of its own, known by its hash.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StoredRecording {
    pub file: Hash,
    pub bytes: u32,
    pub ms: u32,
}

impl StoredRecording {
    pub(crate) fn as_file(self) -> SiteFile {
        SiteFile { kind: FileKind::Voicemail, sha256: self.file, bytes: self.bytes.into() }
    }
}
