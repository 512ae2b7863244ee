//! Connections between two nodes: dialled, accepted, joined and served, on every path that
//! leads to the peer.

pub(crate) mod answer;
pub(crate) mod bind;
pub(crate) mod dial;
pub(crate) mod handler;
pub(crate) mod hello;
pub(crate) mod inner;
pub(crate) mod join;
pub(crate) mod path_watch;
pub(crate) mod paths;
pub(crate) mod peer;
pub(crate) mod pool;
pub(crate) mod refused;
pub(crate) mod serve;
pub(crate) mod socket;
