//! The photographs and voice notes of reports. They are stored as they came and never decoded.

use std::collections::BTreeMap;

use axum::body::Bytes;
use weir_consensus::blob::BlobError;
use weir_consensus::site::RecordError;
use weir_core::files::site_files::{ATTACHMENTS_MAX_BYTES, FileKind, SiteFile, make_room};
use weir_core::records::Records;
use weir_http::problem::Problem;
use weir_model::id::{Hash, SiteId, WallMs};
use weir_model::record::RecordState;
use weir_model::text;

use crate::records::report::{AttachmentSlot, ReportRecord};
use crate::state::{Patrols, REPORTS_MAX, listed};

/// The kind of the records that name attachments.
pub const RECORD_KIND: &str = ReportRecord::KIND;
pub(crate) const ATTACHMENT_MAX_BYTES: usize = 2 << 20;
pub(crate) const PHOTOS_MAX: u8 = 6;

/// The media type by the file's first bytes. `None`: it does not belong into this slot.
pub(crate) fn media_type(slot: AttachmentSlot, file: &[u8]) -> Option<&'static str> {
    match (slot, file) {
        (AttachmentSlot::Photo(_), [0xFF, 0xD8, 0xFF, ..]) => Some("image/jpeg"),
        (AttachmentSlot::Voice, [0x1A, 0x45, 0xDF, 0xA3, ..]) => Some("audio/webm"),
        (AttachmentSlot::Voice, [b'O', b'g', b'g', b'S', ..]) => Some("audio/ogg"),
        (AttachmentSlot::Voice, [_, _, _, _, b'f', b't', b'y', b'p', ..]) => Some("audio/mp4"),
        _ => None,
    }
}

/// The files of the newest `most` reports that a site holds and keeps, each with its report's time.
/// They fill at most half of its store, so that what it removes for room is not fetched again.
pub async fn kept(
    records: &Records,
    site: &SiteId,
    most: usize,
) -> Result<Vec<(WallMs, SiteFile)>, RecordError> {
    let (always, mut files, mut bytes) = ((WallMs(0), WallMs(u64::MAX)), BTreeMap::new(), 0_u64);
    for (made, id) in listed::<ReportRecord>(records, always, most.min(REPORTS_MAX)).await? {
        let report: ReportRecord = records.get(id).await?;
        for (file, holder) in report.slots().filter_map(|slot| report.file(slot)) {
            if holder == site && files.insert(file, made).is_none() {
                bytes = bytes.saturating_add(file.bytes);
            }
        }
        if bytes >= ATTACHMENTS_MAX_BYTES / 2 {
            break;
        }
    }
    Ok(files.into_iter().map(|(file, made)| (made, file)).collect())
}

fn disk_problem(error: BlobError) -> Problem {
    tracing::warn!(%error, "巡查附件读写失败 / a patrol's file was not read or written");
    Problem::busy(text!(
        "照片或语音读写失败，请稍后重试，并请管理员检查磁盘",
        "the file cannot be read or written; try again later, and have the disk checked"
    ))
}

impl Patrols {
    /// Durable on return.
    pub(crate) async fn store_file(&self, file: Bytes) -> Result<Hash, Problem> {
        let store = self.files.store(FileKind::Attachment).await.map_err(disk_problem)?;
        if !self.files.has_room_for(file.len() as u64).await {
            return Err(Problem::busy(text!(
                "节点磁盘将满，请稍后重试，并请管理员清理磁盘",
                "the node's disk is nearly full; try again later, and have room made"
            )));
        }
        match store.put(file.clone()).await {
            Err(BlobError::Full { .. }) => self.make_room().await?,
            stored => return stored.map_err(disk_problem),
        }
        store.put(file).await.map_err(disk_problem)
    }

    async fn make_room(&self) -> Result<(), Problem> {
        let store = self.files.store(FileKind::Attachment).await.map_err(disk_problem)?;
        let needed = kept(&self.records, &self.sites.own, REPORTS_MAX).await?;
        let needed = needed.into_iter().map(|(_, file)| file.sha256).collect();
        make_room(&store, needed).await.map_err(|error| disk_problem(error.into()))
    }

    /// From this disk, from the site that holds it, or from that site's keeper.
    pub(crate) async fn read_file(
        &self,
        report: &ReportRecord,
        slot: AttachmentSlot,
    ) -> Result<Bytes, Problem> {
        let (file, holder) = report.file(slot).ok_or_else(Problem::nothing_here)?;
        let mut read = self.files.get(file, holder).await;
        if matches!(read, Err(BlobError::Full { .. })) {
            self.make_room().await?;
            read = self.files.get(file, holder).await;
        }
        read.map_err(disk_problem)?.ok_or_else(|| {
            Problem::busy(text!(
                "暂时无法从站点 {holder} 取得该文件，请稍后再试；很早的文件可能已被清理",
                "the file cannot be had from {holder} now; try again later, unless it is very old"
            ))
        })
    }
}
