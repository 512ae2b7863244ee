//! Any bytes as a name server's response: its servers and its addresses are read from it.
#![no_main]

use libfuzzer_sys::fuzz_target;

fuzz_target!(|bytes: &[u8]| {
    weir_sip::trial::dns_response(bytes);
});
