//! ONVIF as a client speaks it, without a clock or a socket: finding cameras, learning their
//! streams and presets, and steering them. A login goes only to the host that a person named,
//! whatever addresses the camera gives.

mod address;
mod answers;
mod call;
mod client;
mod discovery;
mod failure;
mod session;
#[cfg(test)]
mod tests;
mod xml;

pub use answers::{CameraDescription, CameraPreset, CameraProfile, StreamAddress};
pub use client::{OnvifClient, OnvifProgress};
pub use discovery::{DISCOVERY_GROUP, Discovery, FoundCamera};
pub use failure::OnvifFailure;
pub use session::{SoapAnswer, SoapRequest};
pub use xml::ANSWER_BYTES_MAX;
