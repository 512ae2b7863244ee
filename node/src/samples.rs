//! Small files of the data folder and what newcomers say, each variant once, as they were first
//! written. How to add one: CONTRIBUTING.md.

use record_samples::{check, check_json, read_json};
use weir_model::codec::{decode, encode};

use crate::api::backup::BackupScope;
use crate::copies::older::{BlobPiece, BlobRequest};
use crate::folder::SavedMembership;
use crate::membership::admission::{JoinAsk, JoinGrant};
use crate::records::delivery::RecordDelivery;
use crate::sounds::staging::{SoundPiece, SoundRequest};
use crate::telephony::hotline::message::{QueueReply, QueueRequest};

#[test]
fn files_read_as_they_were_written() {
    check_json::<SavedMembership>("cluster");
    assert_eq!(read_json::<BackupScope>("backup-about").len(), 3);
}

#[test]
fn messages_read_as_they_were_written() {
    check("join-request", encode::<JoinAsk>, decode);
    check("join-answer", encode::<JoinGrant>, decode);
    check("sound-request", encode::<SoundRequest>, decode);
    check("sound-piece", encode::<SoundPiece>, decode);
    check("record-delivery", encode::<RecordDelivery>, decode);
    check("disk-failure-report", encode::<crate::recovery::faults::DiskFailureReport>, decode);
    check("earlier-request", encode::<weir_consensus::site::EarlierRequest>, decode);
    check("earlier-reply", encode::<weir_consensus::site::EarlierReply>, decode);
    check("replacement", encode::<weir_consensus::site::Replacement>, decode);
    check("blob-request", encode::<BlobRequest>, decode);
    check("blob-piece", encode::<BlobPiece>, decode);
    check("console-address", encode::<crate::web::other_consoles::ConsoleMessage>, decode);
    check("fax-pdf-request", encode::<crate::copies::older::FaxPdfRequest>, decode);
    check("still-request", encode::<crate::copies::older::StillRequest>, decode);
    check("copy-request", encode::<crate::copies::message::CopyRequest>, decode);
    check("copy-reply", encode::<crate::copies::message::CopyReply>, decode);
    check("sealed-settings", encode::<crate::copies::sealed::SealedSettings>, decode);
    check("queue-request", encode::<QueueRequest>, decode);
    check("queue-reply", encode::<QueueReply>, decode);
    check("zone-evidence", encode::<crate::broadcast::evidence::ZoneEvidence>, decode);
}
