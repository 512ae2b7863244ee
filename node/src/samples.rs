//! Small files of the data folder and what newcomers say, each variant once, as they were first
//! written. How to add one: CONTRIBUTING.md.

use record_samples::{check, check_json, read_json};
use weir_admin::membership::admission::{JoinAsk, JoinGrant};
use weir_backup::service::scope::BackupScope;
use weir_core::files::older::{BlobPiece, BlobRequest};
use weir_core::folder::SavedMembership;
use weir_core::records::delivery::RecordDelivery;
use weir_core::sounds::staging::{SoundPiece, SoundRequest};
use weir_exchange::telephony::hotline::message::{QueueReply, QueueRequest};
use weir_model::codec::{decode, encode};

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
    check(
        "disk-failure-report",
        encode::<weir_backup::recovery::faults::DiskFailureReport>,
        decode,
    );
    check("earlier-request", encode::<weir_consensus::site::EarlierRequest>, decode);
    check("earlier-reply", encode::<weir_consensus::site::EarlierReply>, decode);
    check("replacement", encode::<weir_consensus::site::Replacement>, decode);
    check("blob-request", encode::<BlobRequest>, decode);
    check("blob-piece", encode::<BlobPiece>, decode);
    check("console-address", encode::<weir_web::other_consoles::ConsoleMessage>, decode);
    check("fax-pdf-request", encode::<weir_core::files::older::FaxPdfRequest>, decode);
    check("still-request", encode::<weir_core::files::older::StillRequest>, decode);
    check("copy-request", encode::<weir_core::files::message::CopyRequest>, decode);
    check("copy-reply", encode::<weir_core::files::message::CopyReply>, decode);
    check("sealed-settings", encode::<weir_core::files::sealed::SealedSettings>, decode);
    check("queue-request", encode::<QueueRequest>, decode);
    check("queue-reply", encode::<QueueReply>, decode);
    check("zone-evidence", encode::<weir_exchange::broadcast::evidence::ZoneEvidence>, decode);
}
