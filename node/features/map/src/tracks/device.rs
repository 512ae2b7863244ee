//! Reports of GB/T 28181 devices, which have shown their password on a port of their own.

use std::collections::BTreeSet;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_consensus::site::RecordError;
use weir_http::problem::{Problem, conflict};
use weir_model::directory::{Camera, Directory};
use weir_model::id::{CameraId, Hash, RecordId};
use weir_model::text;

use super::record::{Tracker, TrackerChange};
use super::report::PositionReport;
use super::service::{ReportOutcome, Tracks};

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct BodyCamera {
    id: CameraId,
    name: String,
}

pub(super) fn body_cameras(directory: &Directory) -> Vec<BodyCamera> {
    let asked = directory.gb_devices().filter(|(_, device)| device.position_interval_s.is_some());
    let asked: BTreeSet<_> = asked.map(|(id, _)| id).collect();
    let moves = |one: &&Camera| one.gb_channel().is_some_and(|gb| asked.contains(&gb.device));
    let moving = directory.cameras.values().filter(moves);
    moving.map(|one| BodyCamera { id: one.id.clone(), name: one.name.clone() }).collect()
}

impl Tracks {
    /// The body camera of the duty that lasts now.
    pub(super) fn camera_of<'a>(&self, tracker: &'a Tracker) -> Option<&'a CameraId> {
        tracker.camera.value.as_ref().filter(|_| self.duty(tracker).is_some())
    }

    /// It must be a body camera, which no tracker but `wanted_by` carries.
    pub(super) async fn require_free(
        &self,
        camera: &CameraId,
        wanted_by: RecordId,
    ) -> Result<(), Problem> {
        if !body_cameras(&self.directory()).iter().any(|one| one.id == *camera) {
            return Err(Problem::bad_request(text!(
                "摄像机 {camera} 不上报位置；请为其国标设备设置 position_interval_s",
                "the camera {camera} reports no position; set position_interval_s for its \
                 GB/T 28181 device"
            )));
        }
        let carries = |id, one: &Tracker| id != wanted_by && self.camera_of(one) == Some(camera);
        let Some((_, other)) = self.find(carries).await? else { return Ok(()) };
        let name = other.name(&self.directory());
        Err(conflict(text!(
            "{name} 正携带该设备出勤；请先结束其出勤",
            "{name} carries this camera; end that duty first"
        )))
    }

    /// Gives the report to the tracker that carries one of `cameras`, or else to the vehicle whose
    /// terminal is the first of `ids` that has one.
    pub async fn take_from_device(
        &self,
        cameras: &[CameraId],
        ids: &[String],
        report: PositionReport,
    ) {
        let carries = |_, one: &Tracker| self.camera_of(one).is_some_and(|it| cameras.contains(it));
        if let Ok(Some((id, tracker))) = self.find(carries).await {
            self.take(id, &tracker, report).await;
            return;
        }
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
