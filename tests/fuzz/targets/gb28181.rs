//! The bodies that anybody may send to the port for GB/T 28181.
#![no_main]

use libfuzzer_sys::fuzz_target;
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
});
