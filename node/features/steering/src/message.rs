//! What a node asks the node that serves a camera's site.

use std::fmt;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::endpoint;
use weir_core::sites::SITE_CALL_OPTIONS;
use weir_media_rules::camera::steering::{SteerCommand, SteerRank};
use weir_model::bilingual::BilingualText;
use weir_model::id::{CameraId, PersonId};

use crate::failure::SteerFailure;

/// A console, an upper platform or an alarm that wants a camera.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Steerer {
    /// Tells it from all others, in at most 128 bytes.
    pub holder: String,
    /// What those are told who find the camera held.
    pub name: String,
    pub rank: SteerRank,
    pub person: Option<PersonId>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "SteeringPreset")]
pub struct Preset {
    /// The camera's own word for it; 1 to 255 in GB/T 28181.
    pub token: String,
    pub name: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct SteeringPresets {
    /// Those that the directory names, then the camera's others.
    pub(crate) presets: Vec<Preset>,
    /// Why the camera's own list is missing.
    pub(crate) said: Option<BilingualText>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct OnvifFound {
    /// Its device service.
    pub(crate) address: String,
    pub(crate) name: String,
    pub(crate) hardware: String,
    /// A camera of the site's directory on the same host.
    pub(crate) camera: Option<CameraId>,
}

/// A lens, or a recorder's channel: one camera of the directory.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct OnvifChannel {
    pub(crate) source: String,
    pub(crate) name: String,
    /// For the directory's `onvif_profile`.
    pub(crate) profile: String,
    pub(crate) url: String,
    pub(crate) second_url: Option<String>,
    /// As the camera says; older ones call H.265 `H264`.
    pub(crate) codec: String,
    pub(crate) width: Option<u16>,
    pub(crate) height: Option<u16>,
    pub(crate) has_sound: bool,
    pub(crate) steers: bool,
    /// The first 32.
    pub(crate) presets: Vec<Preset>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct OnvifDescription {
    /// For the directory's `onvif`.
    pub(crate) address: String,
    pub(crate) maker: String,
    pub(crate) model: String,
    pub(crate) firmware: String,
    pub(crate) serial: String,
    /// How far its clock is ahead of the node's.
    pub(crate) clock_ahead_s: Option<i64>,
    pub(crate) channels: Vec<OnvifChannel>,
    pub(crate) remarks: Vec<BilingualText>,
}

/// A device service, and the login for it.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct OnvifAccess {
    pub(crate) address: String,
    pub(crate) login: Option<(String, String)>,
}

impl fmt::Debug for OnvifAccess {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("OnvifAccess").finish_non_exhaustive()
    }
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct SiteOrder {
    pub(crate) by: Steerer,
    pub(crate) sequence: u64,
    /// By the clock of the node that is asked.
    pub(crate) expires_ms: u64,
    pub(crate) command: SteerCommand,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum SteeringRequest {
    Show { camera: CameraId },
    Order { camera: CameraId, order: SiteOrder },
    Release { camera: CameraId, holder: String },
    Presets { camera: CameraId },
    Save { camera: CameraId, by: Steerer, sequence: u64, name: String, token: Option<String> },
    Search { who: Option<PersonId> },
    Describe { who: Option<PersonId>, access: OnvifAccess },
}

#[derive(Debug, Default, Serialize, Deserialize)]
pub(crate) struct HeadView {
    /// With the milliseconds for which it still holds the camera.
    pub(crate) holder: Option<(Steerer, u64)>,
    /// The order was an alarm's, and waits for a commander to let go.
    pub(crate) is_waiting: bool,
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum SiteAnswer {
    Head(HeadView),
    Presets(SteeringPresets),
    Saved(Preset),
    Found(Vec<OnvifFound>),
    Described(OnvifDescription),
}

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct SteeringReply {
    /// The answering node's clock, by which later orders expire.
    pub(crate) now_ms: u64,
    pub(crate) answer: Result<SiteAnswer, SteerFailure>,
}

weir_model::stored! {
    SteeringRequest, 172, 4 << 10, "request about steering";
    SteeringReply, 173, 256 << 10, "reply about steering";
}

endpoint! {
    pub(crate) SteeringEndpoint: SteeringRequest => SteeringReply, SITE_CALL_OPTIONS;
}
