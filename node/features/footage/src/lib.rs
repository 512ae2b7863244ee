//! Footage (录像): what cameras have seen. `rules` decides, `service` reads and writes.
//!
//! A source that is no camera of the directory is recorded by [`service::Footage::attach`], and
//! hands in what it has kept for later by [`service::Footage::deliver`].

mod api;
pub mod cli;
pub mod feature;
mod records;
mod routes;
pub mod rules;
pub mod service;
#[cfg(test)]
mod tests;
