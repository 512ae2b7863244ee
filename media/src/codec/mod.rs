//! Voice of calls to another site: the codec that a thin link asks for, and both
//! ends of one direction of a call, from a telephone's RTP to frames and back.
//! Bundles, second sendings and the jitter buffer are rules and lie in
//! [`weir_media_rules::intersite::audio`]; sockets and the link lie with whoever drives this. It
//! refuses G.722 over thin links: there a telephone is to be offered G.711.

pub mod conceal;
mod decoder;
mod effort;
mod encoder;
pub(crate) mod format;
pub mod g711;
mod keys;
mod laws;
pub mod libopus;
mod path;
pub mod resample;
mod stretch;
#[cfg(test)]
mod tests;
mod voice;

pub use decoder::{Decoder, DecoderCounters};
pub use effort::EncodingEffort;
pub use encoder::{EncodedItem, Encoder, EncoderCounters, PACKING_INTERVAL_MS};
pub(crate) use keys::KeyPlayer;
pub use libopus::{CodecError, Frames, OpusDecoder, OpusEncoder};
pub use path::{SitePath, TelephoneAudio};
pub(crate) use voice::{VoiceDecoder, VoiceEncoder};
