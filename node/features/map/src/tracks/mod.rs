//! People and vehicles that report their positions. Consent, duty and keys are records, so they
//! work at a cut-off site. Positions are live values; only that of an SOS reaches a disk.

mod api;
pub mod cli;
mod device;
mod feature;
pub mod jt808;
mod listeners;
pub mod osmand;
mod record;
pub mod report;
mod routes;
mod service;
mod sharing;
mod sighting;
mod sos;
mod terminal;
#[cfg(test)]
mod tests;
mod view;

pub use feature::TracksFeature;
pub use service::Tracks;
pub use sighting::LastPosition;
