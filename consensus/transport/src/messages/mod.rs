//! What a node sends over its connections: calls with an answer, streams, and datagrams.

pub(crate) mod call;
pub(crate) mod datagram;
