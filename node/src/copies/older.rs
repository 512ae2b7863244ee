//! Requests for files as nodes make them below format level 3.

use serde::{Deserialize, Serialize};
use weir_consensus::blob::BlobId;
use weir_model::id::Hash;

/// How a part is asked for before format level 3.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub(crate) struct BlobRequest {
    pub(crate) blob: BlobId,
    pub(crate) offset: u64,
}

/// Empty: it is not here, or not to be had today.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct BlobPiece {
    pub(crate) bytes: Vec<u8>,
}

weir_model::stored! {
    BlobRequest, 82, 128, "request for a blob";
    BlobPiece, 83, 128 << 10, "piece of a blob";
}

/// How pages are asked for before format level 3.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct FaxPdfRequest {
    pub(crate) sha256: Hash,
    pub(crate) offset: u64,
}

weir_model::stored! {
    FaxPdfRequest, 99, 128, "request for a fax's pages";
}

/// How a picture is asked for before format level 3.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct StillRequest {
    pub(crate) sha256: Hash,
    pub(crate) offset: u64,
}

weir_model::stored! {
    StillRequest, 92, 128, "request for an incident's picture";
}
