//! Steering cameras from any site, by ONVIF or GB/T 28181, and finding ONVIF cameras. The node
//! that serves a camera's site decides who holds it, and stops a movement that is not renewed.

mod api;
mod automatic;
pub mod cli;
mod driver;
mod failure;
pub mod feature;
mod head;
mod message;
mod metrics;
mod onvif;
mod presets;
mod queue;
mod records;
mod routes;
mod service;
mod serving;
mod site_clocks;
#[cfg(test)]
mod tests;

pub use driver::GbHeads;
pub use failure::SteerFailure;
pub use message::{Preset, Steerer};
pub use service::{Steered, SteeringApi};
