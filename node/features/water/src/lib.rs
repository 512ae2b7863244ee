//! Gauging stations, readings and their limits.

pub mod api;
pub mod cli;
mod endpoints;
pub mod feature;
pub mod records;
pub mod routes;
pub mod service;
pub mod state;
#[cfg(test)]
mod tests;
