//! What this crate stores and sends, each variant once, as it was first written.

use record_samples::check;
use weir_model::codec::{decode, encode};

use crate::membership::admission::{JoinAsk, JoinGrant};

#[test]
fn files_and_messages_read_as_they_were_written() {
    check("join-request", encode::<JoinAsk>, decode);
    check("join-answer", encode::<JoinGrant>, decode);
}
