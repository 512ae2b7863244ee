//! This feature's commands: their arguments, and what each does.

pub mod backup;
pub mod backup_args;
pub mod copy;
pub mod copy_args;
mod daily_backup;
pub mod recovery;
pub mod recovery_args;
pub mod rejoin;
mod restore;
