//! The telephone exchange: calls, conferences, talk groups, live pages and the pair.

pub mod api;
pub mod broadcast;
pub mod cli;
pub mod conferences;
mod endpoints;
pub mod failover;
pub mod feature;
mod findings;
mod metrics;
mod problems;
pub mod records;
pub mod routes;
#[cfg(test)]
mod samples;
pub mod setup;
pub mod state;
pub mod talk;
pub mod telephony;
#[cfg(test)]
mod tests;
