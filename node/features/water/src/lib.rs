//! Gauging stations, readings and their limits.

pub mod api;
pub mod cli;
mod endpoints;
pub mod feature;
mod metrics;
pub mod records;
pub mod routes;
mod rules;
pub mod service;
pub mod state;
#[cfg(test)]
mod tests;
