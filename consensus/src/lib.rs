//! Orders and keeps: the only crate that names openraft and RocksDB. It offers
//! concrete types: propose a decision, read what was agreed, keep a journal.
//! It refuses to know what a decision means; `weir_model` does.

pub mod blob;
mod clocks;
mod cluster;
mod consistency;
pub mod crash;
pub mod disk;
mod heads;
pub mod live;
pub mod net;
mod profile;
mod read_index;
mod reads;
mod reconcile;
#[cfg(test)]
mod samples;
pub mod series;
pub mod site;
mod start;
mod status;
pub mod store;
mod substitutes;
#[doc(hidden)]
pub mod trial;
pub mod types;

pub use cluster::{Consensus, ProposalRequest, ProposeError, WallClock, takes_part};
pub use consistency::Consistency;
pub use heads::HeadReports;
pub use profile::{Timing, timing};
pub use reads::ReadError;
pub use start::{Settings, StartError};
pub use status::{Part, Status};
pub use substitutes::replace_silent_voters;

/// The runtime that nodes run on.
pub mod runtime {
    pub use openraft_rt_tokio::TokioRuntime;
}
