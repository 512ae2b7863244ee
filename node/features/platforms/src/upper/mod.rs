//! The cascade: a site registers at upper platforms as one device, whose channels are cameras of
//! any site that the directory offers to them.

mod alarms;
mod api;
pub mod cli;
mod feature;
mod heads;
mod link;
mod liveness;
mod offer;
mod packer;
mod picture;
mod service;
mod status;
#[cfg(test)]
pub(crate) mod tests;

pub use feature::UpperFeature;
pub use service::Uppers;
