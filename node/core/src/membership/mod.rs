//! What a node needs to be a member: founding a cluster, whom it dials, and whom it lets in.

pub(crate) mod admission;
pub mod founding;
pub mod peers;
