//! What this crate stores and sends, each variant once, as it was first written.

use record_samples::{check, check_json};
use weir_model::codec::{decode, encode};

use crate::files::message::{CopyReply, CopyRequest};
use crate::files::older::{BlobPiece, BlobRequest, FaxPdfRequest, StillRequest};
use crate::files::sealed::SealedSettings;
use crate::folder::SavedMembership;
use crate::records::delivery::RecordDelivery;
use crate::sounds::staging::{SoundPiece, SoundRequest};

#[test]
fn files_and_messages_read_as_they_were_written() {
    check_json::<SavedMembership>("cluster");
    check("sound-request", encode::<SoundRequest>, decode);
    check("sound-piece", encode::<SoundPiece>, decode);
    check("record-delivery", encode::<RecordDelivery>, decode);
    check("blob-request", encode::<BlobRequest>, decode);
    check("blob-piece", encode::<BlobPiece>, decode);
    check("fax-pdf-request", encode::<FaxPdfRequest>, decode);
    check("still-request", encode::<StillRequest>, decode);
    check("copy-request", encode::<CopyRequest>, decode);
    check("copy-reply", encode::<CopyReply>, decode);
    check("sealed-settings", encode::<SealedSettings>, decode);
}
