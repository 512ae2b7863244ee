//! The journal as people read it, and incidents with their reports.

pub mod api;
pub mod cli;
pub mod feature;
pub mod records;
mod review;
pub mod routes;
mod service;
pub mod state;
#[cfg(test)]
mod tests;
