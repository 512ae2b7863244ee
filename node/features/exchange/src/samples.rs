//! What this crate stores and sends, each variant once, as it was first written.

use record_samples::check;
use weir_model::codec::{decode, encode};

use crate::broadcast::evidence::ZoneEvidence;
use crate::telephony::hotline::message::{QueueReply, QueueRequest};

#[test]
fn files_and_messages_read_as_they_were_written() {
    check("queue-request", encode::<QueueRequest>, decode);
    check("queue-reply", encode::<QueueReply>, decode);
    check("zone-evidence", encode::<ZoneEvidence>, decode);
}
