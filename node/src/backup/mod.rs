//! The daily backup: all that a node stores, cut into chunks, of which only new ones are copied.
//! The node has public keys only, so it can check what it has written and cannot read it.

pub(crate) mod age;
pub(crate) mod chunks;
pub(crate) mod daily;
pub(crate) mod destination;
pub(crate) mod files;
pub(crate) mod format;
pub(crate) mod packer;
pub(crate) mod saved;
pub(crate) mod status;
pub(crate) mod taking;
