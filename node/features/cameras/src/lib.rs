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
pub mod planned_turn;
mod problems;
pub mod pulls;
pub mod routes;
#[cfg(test)]
mod seat_tests;
pub mod service;
pub mod state;
#[cfg(test)]
mod tests;
