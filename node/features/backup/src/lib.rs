//! Backups, copies at other sites, and a site's recovery.

pub mod api;
pub mod cli;
pub mod copies;
mod endpoints;
pub mod feature;
mod metrics;
pub mod recovery;
pub mod routes;
#[cfg(test)]
mod samples;
mod secret_files;
pub mod service;
pub mod state;
#[cfg(test)]
mod tests;
