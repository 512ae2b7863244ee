//! Talk-back through a camera's loudspeaker. On request, the camera's site has the device fetch a
//! broadcast and opens a line under a random number. Dialling that number makes an ordinary call,
//! which the node answers for the camera. Pages reach the same loudspeakers.

mod api;
mod feature;
mod line;
mod packer;
mod pages;
mod refusal;
#[cfg(test)]
mod tests;

pub use feature::CameraTalkFeature;
pub use line::Loudspeakers;
