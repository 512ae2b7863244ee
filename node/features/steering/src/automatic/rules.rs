//! Which presets an alarm or a plan's step wants, and which of two has the better claim.

use weir_cameras::planned_turn::PlannedRecall;
use weir_dispatch::alarm::{Alarm, RaisedAlarm};
use weir_model::directory::{CameraPreset, Directory};
use weir_model::id::{ActivationId, CameraId, Hash, RecordId, SiteId, StationId, WallMs};
use weir_model::intent::Priority;

/// An older alarm turns nothing: people have looked for themselves by then.
const ALARM_AGE_MAX_MS: u64 = 120_000;
/// How the key of an alarm begins that an alarm input raised.
const INPUT_KEY: &str = "input/";

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum RecallCause {
    Alarm(RecordId),
    Plan(ActivationId),
}

/// One camera is to go to one preset, once.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Recall {
    /// The same on every node and in every life.
    pub(super) id: RecordId,
    pub(super) cause: RecallCause,
    pub(super) camera: CameraId,
    pub(super) preset: CameraPreset,
    pub(super) priority: Priority,
}

pub(super) fn turn_id(cause: &[u8], camera: &CameraId) -> RecordId {
    let hash = Hash::of(&[b"camera_turn".as_slice(), cause, camera.as_str().as_bytes()]);
    RecordId(hash.0.first_chunk().copied().unwrap_or_default())
}

fn priority(alarm: &RaisedAlarm) -> Priority {
    alarm.cause.gravity().map_or(Priority::Routine, Priority::of)
}

fn presets(alarm: &RaisedAlarm, directory: &Directory) -> Vec<(CameraId, CameraPreset)> {
    let cause = &alarm.cause;
    let station = cause.station.as_ref().map(StationId::as_str);
    directory.alarm_presets(station.or(cause.key.strip_prefix(INPUT_KEY)), &cause.cameras)
}

/// What raised the alarm, if it is for this site to turn cameras for it now. It need not last: a
/// contact may close only for a moment.
pub(super) fn fresh<'a>(alarm: &'a Alarm, own: &SiteId, now: WallMs) -> Option<&'a RaisedAlarm> {
    let is_awaited = alarm.acknowledged.is_none() && alarm.shelved(now).is_none();
    alarm.raised.as_ref().filter(|raised| {
        is_awaited
            && raised.site == *own
            && !raised.cause.is_stale
            && now.since(raised.at) <= ALARM_AGE_MAX_MS
    })
}

impl Recall {
    pub(super) fn of_alarm(id: RecordId, alarm: &RaisedAlarm, directory: &Directory) -> Vec<Self> {
        let turn = |(camera, preset)| Self {
            id: turn_id(&id.0, &camera),
            cause: RecallCause::Alarm(id),
            camera,
            preset,
            priority: priority(alarm),
        };
        presets(alarm, directory).into_iter().map(turn).collect()
    }

    /// `None`: the camera has no such preset, and is only shown.
    pub(super) fn of_plan(planned: PlannedRecall, directory: &Directory) -> Option<Self> {
        let PlannedRecall { key, camera, preset, priority } = planned;
        let preset = directory.camera_settings(camera.as_str()).preset(&preset)?.clone();
        let id = turn_id(key.to_string().as_bytes(), &camera);
        Some(Self { id, cause: RecallCause::Plan(key.activation), camera, preset, priority })
    }

    /// Whether a graver alarm, which lasts and which nobody has seen yet, wants the camera.
    pub(super) fn yields(
        &self,
        alarms: &[(RecordId, Alarm)],
        directory: &Directory,
        now: WallMs,
    ) -> bool {
        let all = alarms.iter().map(|(_, alarm)| alarm);
        let unseen = all.filter(|one| one.acknowledged.is_none() && one.shelved(now).is_none());
        let lasting = unseen.filter_map(Alarm::active).filter(|one| !one.cause.is_stale);
        let mut graver = lasting.filter(|one| priority(one) > self.priority);
        graver.any(|one| presets(one, directory).iter().any(|(camera, _)| *camera == self.camera))
    }
}
