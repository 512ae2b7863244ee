//! What all commands share: the client, common options and output.

pub mod client;
pub mod output;
pub mod secret_input;
pub mod target;
pub mod values;
