//! Voice at a site: calls, conferences, talk groups and pages, with their RTP and their sounds.
//! It decides nothing about plans: it carries out orders and reports what happened.

pub mod audio;
pub mod call;
pub mod callout;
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
pub mod softphone;
pub mod talk;
pub mod transcode;

pub use weir_media_rules::failover;
pub use weir_media_rules::paging::{LIVE_MAX_MS, PageStatus, SpeakerState, VoiceFrame, is_quiet};
pub use weir_media_rules::queue;
