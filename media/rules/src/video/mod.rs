//! How a picture crosses a thin, lossy link: frames become blocks of symbols that
//! survive the loss of some (RaptorQ, RFC 6330), blocks are bounded in time, and
//! what the link can carry chooses the rung of the picture. Knows neither cameras
//! nor sockets nor a clock. It refuses to send more than it was given, to pass on
//! what cannot be decoded, and to hold the picture up for what is lost for good.

mod format;
mod ladder;
mod late_repair;
mod receiver;
mod sender;
#[cfg(test)]
mod tests;
mod unit;

pub use format::{
    DATAGRAM_MAX, HEAD_BYTES, KIND, SYMBOL_BYTES_MAX, Symbol, VERSION, VideoDatagram,
    VideoDatagramError, VideoReport, read,
};
pub use ladder::{Ladder, Rung, encoder_kbit_s, fitting_kbit_s};
pub use receiver::{Receiver, ReceiverConfig, ReceiverCounters};
pub use sender::{Sender, SenderConfig, SenderCounters};
pub use unit::{UNIT_MAX, UnitCodec, UnitKind, VideoUnit, unit_code, unit_of_code};
