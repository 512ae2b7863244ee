//! Requests outside of a dialog: who registers, and which devices still answer.

pub(crate) mod ping;
pub(crate) mod request_server;
pub(crate) mod saved;
