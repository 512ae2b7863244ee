//! Cameras, and how it stands with each.

use axum::Json;
use axum::extract::State;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_http::problem::Problem;
use weir_media_rules::video::UnitCodec;
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::CameraId;
use weir_model::vocabulary;
use weir_video::webrtc::OfferError;
use weir_video::{CameraFaultKind, FailedStep, RenditionWay, WatchState};

use crate::problems;
use crate::service::{CameraStatus, CameraUnavailable};
use crate::state::{Shared, VideoApi};

/// One camera, as `weir camera list` prints it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Camera")]
pub struct CameraAnswer {
    pub id: String,
    pub site: String,
    pub name: String,
    /// Present where it is a mobile that was given a link, and no camera of the directory.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(default, with = "bool")]
    pub is_field_unit: Option<bool>,
    /// `idle` (nobody watches it at this node), `connecting`, `moving`, `still`,
    /// `no_room`, `lost`, `camera`, `refused`, `no_way` or `no_such_camera`.
    #[schemars(with = "CameraStateWord")]
    pub state: String,
    pub said: Option<BilingualText>,
    /// What to set at a camera whose picture comes in, such as a sound that is understood.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(default, with = "BilingualText")]
    pub remark: Option<BilingualText>,
    /// Between two stills.
    pub(crate) every_ms: Option<u64>,
    /// Age of the last picture that arrived.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(with = "u64")]
    pub age_ms: Option<u64>,
    /// Whether there is one.
    pub still: bool,
    /// In browsers, of this node.
    pub viewers: u32,
    /// Where on its way the picture is held up.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(default, with = "CameraStepWord")]
    pub failed_step: Option<String>,
    /// The codec in which the picture reaches this node.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(default, with = "CameraCodecWord")]
    pub codec: Option<String>,
    /// Present where the picture has B-frames: MP4 carries it unchanged, WebRTC only converted.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(default, with = "bool")]
    pub b_frames: Option<bool>,
    /// The codec of its sound, while there is any.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(default, with = "CameraCodecWord")]
    pub sound: Option<String>,
    /// How the viewers of this node get it that are worst off.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    #[schemars(default, with = "CameraWayWord")]
    pub way: Option<String>,
}

vocabulary! {
    CameraStateWord: "idle" "connecting" "moving" "still" "no_room" "lost" "camera" "refused"
    "no_way" "no_such_camera"
}

vocabulary! {
    CameraStepWord: "directory" "link" "connect" "sign_in" "request" "receive" "unpack" "process"
}

vocabulary! {
    CameraCodecWord: "h264" "h265" "jpeg" "opus" "g711" "aac" "vp8"
}

vocabulary! {
    CameraWayWord: "direct" "other_stream" "transcoded" "stills"
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct CamerasAnswer {
    pub(crate) cameras: Vec<CameraAnswer>,
}

fn word(state: &WatchState) -> &'static str {
    match state {
        WatchState::Connecting => "connecting",
        WatchState::Moving => "moving",
        WatchState::Still { .. } => "still",
        WatchState::NoRoom => "no_room",
        WatchState::Lost { .. } => "lost",
        WatchState::Camera { .. } => "camera",
        WatchState::NoSuchCamera => "no_such_camera",
        WatchState::NoRoute => "no_way",
        WatchState::Refused { .. } => "refused",
    }
}

fn step_word(step: FailedStep) -> &'static str {
    match step {
        FailedStep::Directory => "directory",
        FailedStep::Link => "link",
        FailedStep::Connect => "connect",
        FailedStep::SignIn => "sign_in",
        FailedStep::Request => "request",
        FailedStep::Receive => "receive",
        FailedStep::Unpack => "unpack",
        FailedStep::Process => "process",
    }
}

fn codec_word(codec: UnitCodec) -> &'static str {
    match codec {
        UnitCodec::H264 => "h264",
        UnitCodec::H265 => "h265",
        UnitCodec::Vp8 => "vp8",
        UnitCodec::Jpeg => "jpeg",
        UnitCodec::Opus => "opus",
        UnitCodec::Alaw | UnitCodec::Mulaw => "g711",
        UnitCodec::Aac => "aac",
    }
}

fn way_word(way: RenditionWay) -> &'static str {
    match way {
        RenditionWay::Direct => "direct",
        RenditionWay::OtherStream => "other_stream",
        RenditionWay::Transcoded => "transcoded",
        RenditionWay::Stills => "stills",
    }
}

/// A field unit has no address, key or port that a dispatcher could check.
fn said_of(state: &WatchState, is_field_unit: bool) -> BilingualText {
    match state {
        WatchState::Camera { kind: CameraFaultKind::Unreachable, .. } if is_field_unit => {
            BilingualText {
                zh: "单兵未在回传；请对方打开链接并按下按钮，或等待其恢复信号".into(),
                en: "the field unit is not sending; have them open the link and press its button, \
                     or wait for their coverage"
                    .into(),
            }
        }
        _ => state.message(),
    }
}

fn answer(shown: CameraStatus) -> CameraAnswer {
    let every_ms = match &shown.state {
        Some(WatchState::Still { every_ms }) => Some(*every_ms),
        _ => None,
    };
    let said = shown.state.as_ref().map(|state| said_of(state, shown.is_field_unit));
    let said = shown.remark.clone().or(said);
    CameraAnswer {
        id: shown.camera.id.to_string(),
        site: shown.camera.site.to_string(),
        name: shown.camera.name,
        is_field_unit: shown.is_field_unit.then_some(true),
        state: shown.state.as_ref().map_or("idle", word).into(),
        said,
        remark: shown.remark,
        every_ms,
        age_ms: shown.age_ms,
        still: shown.still,
        viewers: shown.viewers,
        failed_step: shown.failed_step.map(|step| step_word(step).into()),
        codec: shown.codec.map(|codec| codec_word(codec).into()),
        b_frames: shown.has_b_frames.then_some(true),
        sound: shown.sound.map(|codec| codec_word(codec).into()),
        way: shown.way.map(|way| way_word(way).into()),
    }
}

pub(crate) fn shown(api: &VideoApi) -> Vec<CameraAnswer> {
    api.video.shown().into_iter().map(answer).collect()
}

/// What changes with time alone is no news: a screen counts for itself.
pub fn essence(api: &VideoApi) -> Vec<CameraAnswer> {
    let lost = |state: &Option<WatchState>| matches!(state, Some(WatchState::Lost { .. }));
    let shown = api.video.shown().into_iter();
    shown
        .map(|mut one| {
            one.age_ms = None;
            let timed = lost(&one.state);
            let line = answer(one);
            CameraAnswer { said: line.said.filter(|_| !timed), ..line }
        })
        .collect()
}

pub fn unseen(camera: &str, why: CameraUnavailable) -> Problem {
    match why {
        CameraUnavailable::NoCamera => problems::camera_unknown(camera),
        CameraUnavailable::NoBrowsers => problems::no_pictures(),
        CameraUnavailable::OtherNode => problems::other_node(),
        CameraUnavailable::Picture(full) => Problem::busy(full),
        CameraUnavailable::Offer(error) => match error {
            OfferError::Full(_) | OfferError::Busy | OfferError::Stopped => Problem::busy(error),
            OfferError::NoPicture(_) => Problem::busy(error),
            OfferError::TooLong
            | OfferError::Broken(_)
            | OfferError::NoVideo
            | OfferError::NoAudio
            | OfferError::NoOpus
            | OfferError::NothingPushed
            | OfferError::NoSlotCodec
            | OfferError::NoH264 => Problem::bad_request(error),
        },
    }
}

pub fn named(camera: &str) -> Result<CameraId, Problem> {
    camera.parse().map_err(|_| problems::camera_unknown(camera))
}

pub(crate) async fn list(State(api): Shared) -> Json<CamerasAnswer> {
    Json(CamerasAnswer { cameras: shown(&api) })
}
