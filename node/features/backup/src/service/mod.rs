//! The daily backup: all that a node stores, cut into chunks, of which only new ones are copied.
//! The node has public keys only, so it can check what it has written and cannot read it.

pub(crate) mod age;
mod chunks;
pub mod daily;
mod destination;
pub(crate) mod files;
mod footage;
pub(crate) mod format;
mod packer;
pub(crate) mod saved;
pub mod scope;
pub mod status;
mod taking;
