//! What nodes ask each other for pictures, and what they answer. Asking is
//! holding: who does not ask again in time is sent nothing more.

use serde::{Deserialize, Serialize};
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::{CameraId, NodeId};

/// How often a watching node renews its lease on a stream.
pub const RENEW_INTERVAL_MS: u64 = 3_000;
pub const LEASE_DURATION_MS: u64 = 10_000;
/// Words of one language in an answer.
const WORDS_MAX: usize = 300;

/// `stream`: the number that the asking side chose; symbols and reports carry it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum VideoRequest {
    Watch {
        camera: CameraId,
        stream: u16,
        /// The asking site's own way out is a satellite: it is a poor place to
        /// serve others from.
        behind_satellite: bool,
    },
    Renew {
        camera: CameraId,
        stream: u16,
    },
    Leave {
        camera: CameraId,
        stream: u16,
    },
    /// In place of `Watch` from format level 3 on: the asking node also takes H.265, B-frames,
    /// sound and units in pieces.
    WatchAll {
        camera: CameraId,
        stream: u16,
        behind_satellite: bool,
        /// The camera's second stream.
        is_second: bool,
    },
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum VideoAnswer {
    Sent {
        show: SendStatus,
    },
    /// The picture crosses the satellite to that node already: take it from there.
    Follow {
        node: NodeId,
    },
    /// No such stream goes out (any more): ask for it anew.
    Gone,
    Left,
    Refused {
        why: BilingualText,
    },
    /// In place of `Sent`, only after `WatchAll`: the camera's sound is not understood.
    SentWithoutSound {
        show: SendStatus,
        codec: String,
    },
}

/// What is sent at the moment.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SendStatus {
    pub sends: SendMode,
    pub trouble: Option<CameraFault>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum SendMode {
    /// Nothing yet.
    Coming,
    Moving,
    Still {
        every_ms: u64,
    },
    /// The link has no room for any picture.
    NoRoom,
}

/// What is wrong with a camera.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct CameraFault {
    pub kind: CameraFaultKind,
    pub said: BilingualText,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum CameraFaultKind {
    /// It was there and went away.
    Lost,
    Unreachable,
    Unauthorized,
    NoStream,
    Unsupported,
    /// The camera's node cannot process its picture.
    Broken,
}

weir_model::stored! {
    VideoRequest, 67, 256, "request for a picture";
    VideoAnswer, 68, 4_096, "answer about a picture";
}

impl VideoRequest {
    pub fn camera(&self) -> &CameraId {
        match self {
            Self::Watch { camera, .. }
            | Self::WatchAll { camera, .. }
            | Self::Renew { camera, .. }
            | Self::Leave { camera, .. } => camera,
        }
    }
}

impl CameraFault {
    /// Long words are cut, so that every answer fits its record.
    pub fn new(kind: CameraFaultKind, said: &BilingualText) -> Self {
        let cut = |text: &str| text.chars().take(WORDS_MAX).collect();
        Self { kind, said: BilingualText { zh: cut(&said.zh), en: cut(&said.en) } }
    }
}

pub(super) fn refused(zh: &str, en: &str) -> VideoAnswer {
    VideoAnswer::Refused { why: BilingualText { zh: zh.into(), en: en.into() } }
}
