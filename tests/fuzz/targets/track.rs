//! The entries of a recorded part, as another node or an exported file brings them.
#![no_main]

use libfuzzer_sys::fuzz_target;
use weir_media::recording::{Mixdown, PartSurvey};

fuzz_target!(|bytes: &[u8]| {
    let mut survey = PartSurvey::default();
    survey.read(bytes);
    let mut mixdown = Mixdown::new(0..200, survey.is_wide());
    mixdown.add(bytes, 0, [true, false]);
    assert_eq!(mixdown.frames().count(), if survey.is_wide() { 3_200 } else { 1_600 });
});
