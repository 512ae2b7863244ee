//! Stills that people have added to incidents. Each belongs to the site that took it; other nodes
//! fetch it by bulk transfer on demand.

use bytes::Bytes;
use weir_consensus::blob::BlobError;
use weir_core::files::site_files::{FileKind, SiteFile, SiteFiles};
use weir_model::id::{Hash, SiteId};
use weir_model::text;

const PICTURE_MAX_BYTES: u64 = 4 << 20;

#[derive(Debug, thiserror::Error)]
pub(crate) enum PictureError {
    #[error("{}", text!(
        "图片在另一节点上，暂时取不到，请稍后再试",
        "the picture is at another node and cannot be fetched now; try again later"
    ))]
    Elsewhere,
    #[error("{}", text!(
        "图片读写失败（{error}），请检查磁盘",
        "a picture cannot be read or written ({error}); check the disk",
        error = .0
    ))]
    Disk(#[from] BlobError),
}

pub(crate) async fn put(files: &SiteFiles, jpeg: Bytes) -> Result<Hash, PictureError> {
    Ok(files.store(FileKind::Picture).await?.put(jpeg).await?)
}

/// If it is not here, its site or that site's keeper is asked for it.
pub(crate) async fn get(
    files: &SiteFiles,
    sha256: Hash,
    (bytes, site): &(u64, SiteId),
) -> Result<Bytes, PictureError> {
    let file = SiteFile { kind: FileKind::Picture, sha256, bytes: PICTURE_MAX_BYTES.min(*bytes) };
    files.get(file, site).await?.ok_or(PictureError::Elsewhere)
}
