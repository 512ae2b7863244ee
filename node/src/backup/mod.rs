//! The daily backup: all that a node stores, cut into chunks, of which only new ones are copied.
//! The node has public keys only, so it can check what it has written and cannot read it.

pub(crate) mod age;
mod chunks;
mod daily;
mod destination;
mod files;
mod format;
mod packer;
mod saved;
mod status;
mod taking;

pub(crate) use daily::{BACKUP_TIMEOUT, BackupSource, DailyBackup};
pub(crate) use saved::SavedBackup;
pub(crate) use status::{BackupStatus, NOT_SET_UP};
