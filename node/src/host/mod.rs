//! What the node asks of the machine that it runs on: files, users, memory, systemd.

pub(crate) mod access_log;
pub(crate) mod clock;
pub(crate) mod local_socket;
pub(crate) mod log_output;
pub(crate) mod memory;
pub(crate) mod ownership;
pub(crate) mod private_file;
pub(crate) mod secret_files;
pub(crate) mod service;
pub(crate) mod storage;
