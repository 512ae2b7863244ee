//! The handlers of this feature's routes, and the shapes of their requests and answers.

pub(crate) mod index;
pub(crate) mod pins;
pub(crate) mod playing;
pub(crate) mod requests;

use std::sync::Arc;

use axum::extract::State;
use axum::http::{HeaderMap, StatusCode};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_cameras::api::cameras::{named, unseen};
use weir_cameras::service::{CameraUnavailable, is_seat_source};
use weir_core::clock_and_random;
use weir_http::decision::author;
use weir_http::input::known_site;
use weir_http::problem::Problem;
use weir_model::directory::FootageMode;
use weir_model::id::{CameraId, SiteId};
use weir_model::text;

use crate::rules::record::{DAY_MS, HOUR_DURATION_MS};
use crate::service::Footage;
use crate::service::error::FootageError;
use crate::service::lookup::FootageWindow;

type Shared = State<Arc<Footage>>;

/// The year 10000.
const TIME_MAX_MS: u64 = 253_402_300_800_000;

/// When a camera is recorded.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum FootageWhen {
    Continuous,
    Events,
    Sending,
    Never,
}

impl FootageWhen {
    fn of(footage: &Footage, camera: &CameraId) -> Self {
        let mode = footage.directory().camera_settings(camera.as_str()).footage;
        match (footage.video.camera(camera), mode) {
            (Some(known), _) if known.pushes() => Self::Sending,
            (Some(_), Some(FootageMode::Continuous)) => Self::Continuous,
            (Some(_), Some(FootageMode::Events)) => Self::Events,
            (None, _) if is_seat_source(camera) => Self::Sending,
            _ => Self::Never,
        }
    }
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct WindowQuery {
    /// Without it, the longest time before `until_ms`, up to a day.
    from_ms: Option<u64>,
    /// Without it, now.
    until_ms: Option<u64>,
    /// Where a time has footage twice, the second.
    #[serde(default)]
    other: bool,
    /// Where it was recorded, if the directory says another site or none.
    site: Option<String>,
}

impl WindowQuery {
    fn window(
        &self,
        footage: &Footage,
        headers: &HeaderMap,
        camera: &str,
        most_ms: u64,
    ) -> Result<FootageWindow, Problem> {
        let (site, source) = source(footage, camera, self.site.as_deref())?;
        may_see(footage, headers, &site, &source)?;
        let until_ms = self.until_ms.unwrap_or_else(|| clock_and_random::wall().0);
        let from_ms = self.from_ms.unwrap_or(until_ms.saturating_sub(most_ms.min(DAY_MS)));
        if from_ms >= until_ms || until_ms - from_ms > most_ms || until_ms > TIME_MAX_MS {
            let hours = most_ms / HOUR_DURATION_MS;
            return Err(Problem::bad_request(text!(
                "结束时间须晚于开始时间，且相隔不超过 {hours} 小时；请改正",
                "it must end after it begins, and within {hours} h; correct the times"
            )));
        }
        Ok(FootageWindow { site, source, from_ms, until_ms, shows_other: self.other })
    }
}

/// The pictures of a meeting are as private as its sound.
fn may_see(
    footage: &Footage,
    headers: &HeaderMap,
    site: &SiteId,
    source: &CameraId,
) -> Result<(), Problem> {
    let directory = footage.directory();
    let is_private = is_seat_source(source) && !directory.cameras.contains_key(source);
    match author(footage, headers)?.person {
        Some(who) if is_private && !directory.hears_recordings(&who, site) => {
            Err(Problem::denied(text!(
                "会商录像只有可收听 {site} 录音的人才能查看；请联系管理员",
                "a meeting's pictures are shown only to those who may hear the recordings of \
                 {site}; ask an administrator"
            )))
        }
        _ => Ok(()),
    }
}

/// Footage outlives its camera's entry in the directory.
fn source(
    footage: &Footage,
    camera: &str,
    site: Option<&str>,
) -> Result<(SiteId, CameraId), Problem> {
    let (directory, id) = (footage.directory(), named(camera)?);
    let former = || directory.last_known(|all| all.cameras.get(&id)).cloned();
    let site = match (site, footage.video.camera(&id).or_else(former)) {
        (Some(site), _) => known_site(&directory, site)?,
        (None, Some(known)) => known.site,
        (None, None) => return Err(unseen(camera, CameraUnavailable::NoCamera)),
    };
    Ok((site, id))
}

impl From<FootageError> for Problem {
    fn from(error: FootageError) -> Self {
        let (status, name) = match error {
            FootageError::Busy => return Self::busy(error),
            FootageError::ClipTooLong => return Self::bad_request(error),
            FootageError::Failed(_) => return Self::internal(error),
            FootageError::Nothing => (StatusCode::NOT_FOUND, "no-footage"),
            FootageError::NeedsClip => (StatusCode::CONFLICT, "footage-needs-clip"),
            FootageError::Unreachable => (StatusCode::SERVICE_UNAVAILABLE, "footage-unreachable"),
            FootageError::NoConverter | FootageError::NoVp8Converter => {
                (StatusCode::SERVICE_UNAVAILABLE, "footage-no-converter")
            }
            FootageError::Damaged(..) | FootageError::Missing(_) => {
                (StatusCode::INTERNAL_SERVER_ERROR, "footage-damaged")
            }
        };
        Self::new(status, name, text!("取不到录像", "no footage"), error)
    }
}
