//! Alarms, shifts, the duty log and roll calls.

pub mod alarms;
pub mod api;
pub mod cli;
pub mod feature;
mod metrics;
pub mod records;
pub mod routes;
mod rules;
pub mod service;
pub mod state;
mod store;
#[cfg(test)]
mod tests;
