//! The rules of telephony, pure: who may register, where a phone is to be
//! reached, how a call goes, how people are rung, how a text is said. Nothing here reads a clock,
//! rolls dice, opens a socket or knows a SIP stack: time and random bytes are
//! arguments, and the same inputs give the same outputs.

pub mod busy_tone;
pub mod call;
pub mod call_back;
pub mod callout;
pub mod camera;
pub mod conference;
pub mod dtmf;
pub mod failover;
pub mod fax;
pub mod intersite;
pub mod leg;
pub mod normalize;
pub mod paging;
pub mod queue;
pub mod recording;
pub mod rtmp;
pub mod rtsp;
#[cfg(test)]
mod samples;
pub mod sip;
pub mod steady_tone;
pub mod talk;
pub mod video;
