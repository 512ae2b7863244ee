//! What anybody may send to the port for RTMP after the handshake.
#![no_main]

use libfuzzer_sys::fuzz_target;
use weir_media_rules::rtmp::{RtmpOutput, RtmpServer};

fuzz_target!(|bytes: &[u8]| {
    let mut server = RtmpServer::default();
    server.push(&[3; 1 + 2 * 1_536]);
    for piece in bytes.chunks(61) {
        server.push(piece);
        loop {
            match server.poll() {
                Ok(Some(RtmpOutput::Publish { .. })) => server.accept(),
                Ok(Some(RtmpOutput::Tag { .. })) => {}
                Ok(None) => break,
                Err(_) => return,
            }
        }
        server.unsent();
    }
});
