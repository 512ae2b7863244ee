//! What cameras send and what browsers play. RTP, program streams and FLV tags become units in one
//! form, whatever the source; units become fragmented MP4. Nothing here decodes a picture, and
//! every buffer has a bound.

mod assembler;
mod backlog;
mod clock;
mod flv;
mod format;
mod mp4;
mod mp4_file;
pub mod nal;
pub mod pipe;
mod ps;
mod rtp;
mod sound;
mod sps;
pub mod steering;
#[cfg(test)]
mod tests;
mod timeline;
mod unpacker;
mod vp8;

pub use assembler::{SourceUnit, UnpackReport, Unpacked};
pub use backlog::{CONVERSION_DELAY_MAX_NS, ConversionBacklog, FrameFate};
pub use flv::{FLV_SOUND, FLV_VIDEO, flv_packet, is_flv_config};
pub use format::{RtpCodec, RtpTrack, SourceFormat};
pub use mp4::{Mp4Muxer, Mp4Piece};
pub use mp4_file::Mp4File;
pub use sound::{SoundClock, sound_samples};
pub use unpacker::SourceUnpacker;
