//! The bodies that anybody may send to the port for GB/T 28181, and a media port's bytes.
#![no_main]

use libfuzzer_sys::fuzz_target;
use weir_gb28181::framing::{PacketSieve, take_frame};
use weir_gb28181::manscdp::{Charset, Manscdp};
use weir_gb28181::sdp::GbSdp;

fuzz_target!(|bytes: &[u8]| {
    let head = b"<Response><DeviceID>34020000001180000001</DeviceID><CmdType>Catalog</CmdType>";
    for body in [bytes.to_vec(), [head.as_slice(), bytes].concat()] {
        if let Ok(message) = Manscdp::read(&body) {
            for charset in [Charset::Gb2312, Charset::Utf8] {
                if let Ok(again) = Manscdp::read(&message.write(charset)) {
                    assert_eq!((again.sn, again.device), (message.sn, message.device));
                }
            }
        }
    }
    if let Ok(sdp) = GbSdp::read(bytes) {
        assert_eq!(GbSdp::read(sdp.write().as_bytes()), Ok(sdp));
    }
    let (mut rest, mut sieve, mut now_ms) = (bytes, PacketSieve::default(), 0);
    let mut unread = rest.len();
    while let Some(frame) = take_frame(&mut rest) {
        assert!(matches!(unread - rest.len() - frame.len(), 2 | 4), "bytes are lost");
        (unread, now_ms) = (rest.len(), now_ms + 500);
        sieve.judge(now_ms, frame);
    }
    assert!(rest.len() == unread && unread <= 0x1_0001, "it waits for more than a packet");
});
