//! Requests that are repeated, and requests that are answered again (RFC 3261 §17).

pub(crate) mod client;
pub(crate) mod output;
pub(crate) mod response_cache;
pub(crate) mod server;
