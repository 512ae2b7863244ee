//! The rules of GB/T 28181-2016 and -2022, by which Chinese cameras, recorders and video platforms
//! speak. No clock and no sockets.

pub mod cascade;
pub mod framing;
pub mod id;
pub mod manscdp;
pub mod mux;
pub mod platform;
pub mod ptz;
pub mod sdp;
#[cfg(test)]
mod tests;
