//! What anybody may send to an edge, and what an edge and a node may send each other.
#![no_main]

use std::time::Instant;

use bytes::{Bytes, BytesMut};
use libfuzzer_sys::fuzz_target;
use tokio_util::codec::Decoder;
use weir_edge::Fingerprint;
use weir_edge::rules::flows::{FlowTable, GuestPath, SessionKey};
use weir_edge::rules::wire::{self, EdgeMessage, Frame, NodeMessage, StreamHead};
use weir_edge::rules::{routing, stun};

fuzz_target!(|bytes: &[u8]| {
    if let Ok(text) = str::from_utf8(bytes) {
        if let Some(site) = routing::site_of(text) {
            assert!(text.starts_with(&format!("/g/{site}/")) && !text.contains("/../"));
        }
        let _ = (routing::origin(text), text.parse::<Fingerprint>());
    }
    let whole = Bytes::copy_from_slice(bytes);
    let _ = Frame::<NodeMessage>::decode(whole.clone());
    let _ = Frame::<EdgeMessage>::decode(whole.clone());
    let _ = Frame::<StreamHead>::decode(whole);
    let _ = stun::requested_ufrag(bytes);

    // An ICE-TCP connection that no node answers gets nothing but its checks through.
    let (now, mut flows) = (Instant::now(), FlowTable::default());
    flows.register(now, SessionKey { tunnel: 0, session: 0 }, "aaaa");
    let (mut decoder, mut stream) = (wire::frame_decoder(2_000), BytesMut::from(bytes));
    while let Ok(Some(packet)) = decoder.decode(&mut stream) {
        if flows.inbound(now, GuestPath::Tcp(0), &packet).is_some() {
            assert_eq!(stun::requested_ufrag(&packet), Some("aaaa"));
        }
    }
});
