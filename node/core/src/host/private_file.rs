//! Small files that only the node's user may read, written whole or not at all.

use std::fs::{self, DirBuilder, File, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::{DirBuilderExt, OpenOptionsExt};
use std::path::Path;

/// Durable on return. It makes the folder if there is none.
pub fn replace(file: &Path, bytes: &[u8]) -> io::Result<()> {
    let folder = file.parent().filter(|one| !one.as_os_str().is_empty()).unwrap_or(Path::new("."));
    DirBuilder::new().recursive(true).mode(0o700).create(folder)?;
    let mut fresh = file.as_os_str().to_owned();
    fresh.push(".new");
    // What an earlier attempt left keeps its mode.
    let _ = fs::remove_file(&fresh);
    let mut to = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&fresh)?;
    to.write_all(bytes)?;
    to.sync_all()?;
    fs::rename(&fresh, file)?;
    File::open(folder)?.sync_all()
}
