//! What SIP, voice and video need from the operating system: sockets, supervised threads, random
//! numbers and the environment of worker processes.

pub mod bind;
pub mod random;
pub mod thread;
pub mod worker_env;
