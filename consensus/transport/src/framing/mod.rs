//! Frames on a QUIC stream, whichever connection it belongs to.

pub(crate) mod frame;
pub(crate) mod stream;
