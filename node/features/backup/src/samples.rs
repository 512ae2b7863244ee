//! What this crate stores and sends, each variant once, as it was first written.

use record_samples::{check, read_json};
use weir_consensus::site::{EarlierReply, EarlierRequest, Replacement};
use weir_model::codec::{decode, encode};

use crate::recovery::faults::DiskFailureReport;
use crate::service::scope::BackupScope;

#[test]
fn files_and_messages_read_as_they_were_written() {
    assert_eq!(read_json::<BackupScope>("backup-about").len(), 3);
    check("disk-failure-report", encode::<DiskFailureReport>, decode);
    check("earlier-request", encode::<EarlierRequest>, decode);
    check("earlier-reply", encode::<EarlierReply>, decode);
    check("replacement", encode::<Replacement>, decode);
}
