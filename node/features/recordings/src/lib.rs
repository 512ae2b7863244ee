//! Recordings of calls and conferences.

pub mod api;
pub mod cli;
pub mod feature;
mod metrics;
pub mod records;
pub mod routes;
pub mod service;
pub mod state;
#[cfg(test)]
mod tests;
