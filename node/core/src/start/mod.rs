//! How a `Core` is built, by the program and by the tests of features alike.
//!
//! The steps return boxed futures. An `async fn` is compiled again in each crate that awaits it,
//! and these contain all of Raft and the site's task.

pub mod base;
pub mod cluster;
mod effects;
pub mod inbound;
