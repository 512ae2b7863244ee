//! The server's side of RTMP for one device that publishes, such as a drone. It hands on FLV tags
//! unread. Before the publisher is accepted only short messages are taken; playing is refused.
//! Not `rtmp-rs`: a stranger can make it reserve 16 MiB on each of 65,000 chunk streams.

mod amf;
mod chunks;
mod server;
#[cfg(test)]
mod tests;

pub use chunks::RtmpFailure;
pub use server::{RtmpOutput, RtmpServer};
