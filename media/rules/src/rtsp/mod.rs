//! The client's side of RTSP 1.0 (RFC 2326) for picture and sound of one camera, over one TCP
//! connection that carries its packets too. It says why a camera gives no picture in the
//! camera's own words, shows a password once a connection, and keeps the session alive. It
//! refuses UDP.

mod client;
mod failure;
mod message;
mod report;
#[cfg(test)]
mod tests;
mod track;
mod uri;

pub use crate::sip::digest::Login;
pub use client::{RtspClient, RtspOutput};
pub use failure::RtspFailure;

/// Host and port of `rtsp://host[:port]/path`; `None`: it is no such address, or holds a
/// name or a password.
pub fn host_and_port(url: &str) -> Option<(String, u16)> {
    let rest = url.strip_prefix("rtsp://")?;
    let place = rest.split(['/', '?', '#']).next()?;
    let strange = |c: char| c.is_control() || c.is_whitespace();
    if place.contains('@') || url.contains(strange) {
        return None;
    }
    let (host, port) = match place.strip_prefix('[') {
        Some(six) => six.split_once(']')?,
        None => place.split_at(place.find(':').unwrap_or(place.len())),
    };
    let port = match port.strip_prefix(':') {
        None | Some("") => 554,
        Some(port) => port.parse().ok()?,
    };
    (!host.is_empty()).then(|| (host.to_lowercase(), port))
}
