//! Media of a site: SIP devices, RTP and the sounds that pages play. It decides
//! nothing about plans; it carries out what it is ordered and says what was
//! seen of it.

pub mod audio;
mod bind;
pub mod call;
pub mod callout;
pub mod camera;
pub mod codec;
pub mod conference;
pub mod fax;
pub mod intersite;
pub mod ivr;
pub mod leg;
pub mod packet;
pub mod paging;
pub mod recording;
mod refusal;
pub mod rtp;
#[cfg(test)]
mod samples;
pub mod secret;
pub mod sip;
pub mod softphone;
pub mod talk;
mod thread;
pub mod transcode;
pub mod video;
pub mod webrtc;
mod worker_env;

pub use weir_media_rules::failover;
pub use weir_media_rules::paging::{LIVE_MAX_MS, PageStatus, SpeakerState, VoiceFrame, is_quiet};
pub use weir_media_rules::queue;
