//! What openraft keeps, on a [`Disk`](crate::disk::Disk): the log and its vote,
//! the applied state, snapshots; and backups of it.

mod backup;
#[cfg(test)]
mod contract;
mod events;
pub(crate) mod journal_rows;
mod log;
mod machine;
pub mod parts;
mod recent_entries;
mod recover;
mod repair;
mod snapshot;
mod unwritable;
pub mod wire;

pub use backup::{PackedState, forget_membership, pack};
pub use events::{EventBatch, Events, EventsError};
pub use log::LogStore;
pub use machine::{AppliedView, Machine};
pub(crate) use machine::{OutdatedBy, Raft};
pub use recover::{RecoverError, Recovery, recover};
pub use repair::{OpenedDisk, keep_copy, open};
pub use snapshot::SNAPSHOT_BYTES;
pub(crate) use snapshot::{borders, here as snapshots_here, read as read_snapshot};
pub use unwritable::Unwritable;
