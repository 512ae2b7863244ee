//! What a source that has recorded by itself may still deliver.

use std::io;
use std::ops::Range;

use weir_model::id::CameraId;

use super::Footage;
use super::lookup::{FootageWindow, WINDOW_DURATION_MAX_MS};
use crate::rules::index::uncovered;
use crate::rules::part::FootageGap;

impl Footage {
    /// The times within `window` of which this site has no footage of a source, the earliest first.
    /// What was removed on purpose is not missing, and what lies beyond the index's reach is.
    ///
    /// # Errors
    /// When the journal or the disk cannot be read.
    pub async fn missing(
        &self,
        source: &CameraId,
        window: Range<u64>,
    ) -> io::Result<Vec<Range<u64>>> {
        let asked = FootageWindow {
            site: self.sites.own.clone(),
            source: source.clone(),
            from_ms: window.start,
            until_ms: window.end.min(window.start.saturating_add(WINDOW_DURATION_MAX_MS)),
            shows_other: false,
        };
        let index = self.index_here(&asked, true).await;
        let stretches = index.map_err(|error| io::Error::other(error.to_string()))?.stretches;
        let settled = stretches.into_iter().filter(|one| {
            matches!(one.gap, None | Some(FootageGap::Expired | FootageGap::OverQuota))
        });
        Ok(uncovered(window, settled.map(|one| one.from_ms..one.until_ms)))
    }
}
