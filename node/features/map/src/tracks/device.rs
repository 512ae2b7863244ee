//! Reports of GB/T 28181 devices, which have shown their password on a port of their own.

use weir_consensus::site::RecordError;
use weir_model::id::{Hash, RecordId};

use super::record::{Tracker, TrackerChange};
use super::report::PositionReport;
use super::service::{ReportOutcome, Tracks};

impl Tracks {
    /// Gives the report to the vehicle whose terminal is the first of `ids` that has one.
    pub async fn take_from_device(&self, ids: &[String], report: PositionReport) {
        for id in ids {
            if let Ok(Some((id, tracker))) = self.bound_to(id.trim_start_matches('0')).await {
                self.take(id, &tracker, report).await;
                return;
            }
        }
        self.count(ReportOutcome::Refused);
    }

    /// The first report binds the vehicle by a hash that no code has, so that no JT/T 808 terminal
    /// can register under the device's id.
    async fn bound_to(&self, number: &str) -> Result<Option<(RecordId, Tracker)>, RecordError> {
        let hash = Hash::of(&[b"GB/T 28181 device"]);
        let _alone = self.changing.lock().await;
        let fits = |_, one: &Tracker| {
            let is_free = one.key.value.is_none_or(|key| key == hash);
            !number.is_empty() && one.terminal == number && is_free
        };
        if let Some((id, tracker)) = self.find(fits).await?
            && tracker.key.value.is_none()
        {
            self.write(id, &tracker, TrackerChange::KeyIssued { hash }, None).await?;
        }
        self.find(fits).await
    }
}
