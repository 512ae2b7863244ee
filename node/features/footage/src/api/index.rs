//! Which footage there is, and whether it is as the journal says.

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::sync::Semaphore;
use weir_consensus::blob::BlobName;
use weir_http::problem::Problem;
use weir_model::bilingual::BilingualText;
use weir_model::id::{CameraId, SiteId};

use super::{FootageWhen, Shared, WindowQuery};
use crate::rules::index::{FootageRoom, Stretch, uncovered};
use crate::rules::part::FootageGap;
use crate::rules::retention::USUAL_DAYS;
use crate::service::clips::clip_times;
use crate::service::error::FootageError;
use crate::service::lookup::WINDOW_DURATION_MAX_MS;

/// It reads gigabytes.
static VERIFIERS: Semaphore = Semaphore::const_new(1);

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FootageCamera {
    pub(crate) id: CameraId,
    pub(crate) site: SiteId,
    pub(crate) name: String,
    /// A mobile that has or had a link, and no camera of the directory.
    pub(crate) is_field_unit: bool,
    pub(crate) when: FootageWhen,
    /// How long its footage is kept, unless an incident pins it.
    pub(crate) days: u32,
    /// `null` unless this node serves its site.
    pub(crate) is_recording: Option<bool>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FootageOverview {
    pub(crate) cameras: Vec<FootageCamera>,
    /// At this node.
    pub(crate) used_bytes: u64,
    pub(crate) quota_bytes: u64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FootageStretch {
    pub(crate) from_ms: u64,
    pub(crate) until_ms: u64,
    /// `null`: there is footage.
    pub(crate) gap: Option<FootageGap>,
    /// It was delivered after its time.
    pub(crate) is_late: bool,
    /// An incident keeps it from being removed.
    pub(crate) is_pinned: bool,
    pub(crate) is_h265: bool,
    pub(crate) has_sound: bool,
    /// It is behind a satellite, and only its stills can be seen until it is fetched.
    pub(crate) needs_clip: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FootageTimes {
    pub(crate) camera: CameraId,
    pub(crate) site: SiteId,
    pub(crate) when: FootageWhen,
    /// The earliest first. After the 2,000th, ask again from its end.
    pub(crate) stretches: Vec<FootageStretch>,
    /// Some time has footage twice: the clock was set back, or more was delivered later.
    pub(crate) has_other: bool,
    /// `false`: the site's node is out of reach, and this is what its journal last said.
    pub(crate) is_current: bool,
    /// At the node of its site, over all cameras; `null` while that is out of reach.
    pub(crate) oldest_ms: Option<u64>,
    pub(crate) used_bytes: Option<u64>,
    pub(crate) quota_bytes: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct VerifiedPart {
    /// Below `footage/parts` in its node's data folder.
    pub(crate) file: String,
    pub(crate) from_ms: u64,
    pub(crate) until_ms: u64,
    pub(crate) bytes: u64,
    /// As the journal has it.
    pub(crate) sha256: String,
    /// `null`: it is intact.
    pub(crate) fault: Option<BilingualText>,
    /// The first block that is not as it was written.
    pub(crate) damaged_from_byte: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FootageVerdict {
    pub(crate) parts: Vec<VerifiedPart>,
}

pub(crate) async fn list(State(footage): Shared) -> Json<FootageOverview> {
    let (directory, recording) = (footage.directory(), footage.recording());
    let served = footage.sites.has_devices().then_some(&footage.sites.own);
    let units = footage.video.field_sources().into_iter().map(|one| (one.camera(), true));
    let cameras = directory.cameras.values().map(|camera| (camera.clone(), false)).chain(units);
    let cameras = cameras.map(|(camera, is_field_unit)| FootageCamera {
        id: camera.id.clone(),
        site: camera.site.clone(),
        name: camera.name.clone(),
        is_field_unit,
        when: FootageWhen::of(&footage, &camera.id),
        days: directory.camera_settings(camera.id.as_str()).footage_days.unwrap_or(USUAL_DAYS),
        is_recording: (served == Some(&camera.site)).then(|| recording.contains(&camera.id)),
    });
    let FootageRoom { used_bytes, quota_bytes, .. } = footage.room();
    Json(FootageOverview { cameras: cameras.collect(), used_bytes, quota_bytes })
}

fn described(stretch: &Stretch, from_ms: u64, until_ms: u64, needs_clip: bool) -> FootageStretch {
    let traits = stretch.footage().map(|part| part.traits).unwrap_or_default();
    FootageStretch {
        from_ms,
        until_ms,
        gap: stretch.gap,
        is_late: traits.is_late,
        is_pinned: traits.is_pinned,
        is_h265: traits.is_h265,
        has_sound: traits.has_sound,
        needs_clip,
    }
}

pub(crate) async fn show(
    State(footage): Shared,
    Path(camera): Path<String>,
    Query(query): Query<WindowQuery>,
    headers: HeaderMap,
) -> Result<Json<FootageTimes>, Problem> {
    let window = query.window(&footage, &headers, &camera, WINDOW_DURATION_MAX_MS)?;
    let (index, is_current) = footage.index(&window, true).await?;
    let (clips, mut stretches) = (footage.clips_of(&window).await.unwrap_or_default(), Vec::new());
    for stretch in &index.stretches {
        let is_far = stretch.footage().is_some_and(|part| footage.is_behind_satellite(part.holder));
        let times = stretch.from_ms..stretch.until_ms;
        let far = if is_far {
            uncovered(times.clone(), clips.iter().map(clip_times))
        } else {
            Vec::new()
        };
        let near = uncovered(times, far.iter().cloned());
        stretches.extend(far.iter().map(|one| described(stretch, one.start, one.end, true)));
        stretches.extend(near.iter().map(|one| described(stretch, one.start, one.end, false)));
    }
    stretches.sort_by_key(|one| one.from_ms);
    let (when, has_other) = (FootageWhen::of(&footage, &window.source), index.has_other);
    Ok(Json(FootageTimes {
        camera: window.source,
        site: window.site,
        when,
        stretches,
        has_other,
        is_current,
        oldest_ms: index.room.and_then(|room| room.oldest_ms),
        used_bytes: index.room.map(|room| room.used_bytes),
        quota_bytes: index.room.map(|room| room.quota_bytes),
    }))
}

pub(crate) async fn verify(
    State(footage): Shared,
    Path(camera): Path<String>,
    Query(query): Query<WindowQuery>,
    headers: HeaderMap,
) -> Result<Json<FootageVerdict>, Problem> {
    let window = query.window(&footage, &headers, &camera, WINDOW_DURATION_MAX_MS)?;
    let _turn = VERIFIERS.try_acquire().map_err(|_| FootageError::Busy)?;
    let parts = footage.verify(&window).await?.into_iter().map(|(part, fault)| VerifiedPart {
        file: part.blob.path().display().to_string(),
        from_ms: part.blob.began.0,
        until_ms: part.blob.began.plus_ms(part.ms.into()).0,
        bytes: part.bytes,
        sha256: part.sha256.unwrap_or_default().to_string(),
        damaged_from_byte: match &fault {
            Some(FootageError::Damaged(_, damage)) => Some(damage.offset),
            _ => None,
        },
        fault: fault.map(|fault| BilingualText::read(&fault.to_string())),
    });
    Ok(Json(FootageVerdict { parts: parts.collect() }))
}
