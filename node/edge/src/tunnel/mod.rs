//! The tunnel between a node and an edge: one QUIC connection, over UDP or inside TLS over TCP.

pub(crate) mod control;
pub(crate) mod dial;
pub(crate) mod key;
pub(crate) mod node_end;
pub(crate) mod over_tcp;
pub(crate) mod session;
pub(crate) mod tls;
