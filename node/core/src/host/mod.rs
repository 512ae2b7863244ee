//! What the node asks of the machine that it runs on: files, users, memory, systemd.

pub mod access_log;
mod clock;
pub mod local_socket;
pub mod log_output;
pub mod memory;
pub mod ownership;
pub mod private_file;
pub mod secret_files;
pub mod service;
pub mod storage;
