//! Cameras and their viewers.

pub mod api;
pub mod cli;
mod endpoints;
pub mod feature;
#[cfg(test)]
mod field_tests;
#[cfg(test)]
mod guest_tests;
mod metrics;
pub mod passwords;
mod problems;
pub mod planned_turn;
pub mod pulls;
pub mod routes;
pub mod service;
pub mod state;
#[cfg(test)]
mod tests;
