//! Datagrams and connections, both ways (RFC 3261 §18).

mod body_end;
pub(crate) mod connect;
pub(crate) mod frame;
pub(crate) mod hop;
pub(crate) mod input;
pub(crate) mod listen;
pub(crate) mod open;
pub(crate) mod outbound;
pub(crate) mod throttle;
