//! Any text as a place along a dyke.
#![no_main]

use libfuzzer_sys::fuzz_target;
use weir_patrols::rules::chainage::Chainage;

fuzz_target!(|bytes: &[u8]| {
    if let Some(chainage) = Chainage::read(&String::from_utf8_lossy(bytes)) {
        assert_eq!(Chainage::read(&chainage.to_string()), Some(chainage));
    }
});
