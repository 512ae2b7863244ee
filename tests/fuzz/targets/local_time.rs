//! Any text, read as a time on the command line: what is one does not end before it begins.
#![no_main]

use libfuzzer_sys::fuzz_target;

// One file is taken by its path, so that the fuzzer need not build all of `weir-core`.
#[path = "../../../node/core/src/local_time.rs"]
mod local_time;

fuzz_target!(|text: &str| {
    if let (Ok(from_ms), Ok(until_ms)) = (local_time::from_ms(text), local_time::until_ms(text)) {
        assert!(from_ms <= until_ms, "{}", local_time::shown(from_ms));
    }
});
