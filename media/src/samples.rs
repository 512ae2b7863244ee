//! Calls and conferences as they were first written. How to add one: CONTRIBUTING.md.

use record_samples::read_json;

use super::call::SavedCall;
use crate::conference::SavedConference;

#[test]
fn files_read_as_they_were_written() {
    // Written by hand, since they leave fields out: a new variant in them needs a line.
    assert!(!read_json::<SavedCall>("calls").is_empty());
    assert!(!read_json::<SavedConference>("conferences").is_empty());
}
