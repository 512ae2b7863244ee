//! Any text, cut up as a sentence is when it is searched for ids. No piece is empty, and together
//! they are the text.
#![no_main]

use libfuzzer_sys::fuzz_target;

// One file is taken by its path, so that the fuzzer need not build all of `weir-core`.
#[path = "../../../node/core/src/names/pieces.rs"]
mod pieces;

fuzz_target!(|text: &str| {
    let all: Vec<&str> = pieces::pieces(text).collect();
    assert!(all.iter().all(|piece| !piece.is_empty()));
    assert_eq!(all.concat(), text);
});
