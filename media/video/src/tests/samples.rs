//! Messages about pictures as they were first written. How to add one: CONTRIBUTING.md.

use record_samples::check;
use weir_model::codec::{decode, encode};

use crate::{VideoAnswer, VideoRequest};

#[test]
fn messages_read_as_they_were_written() {
    check("picture-request", encode::<VideoRequest>, decode);
    check("picture-answer", encode::<VideoAnswer>, decode);
}
