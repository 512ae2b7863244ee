//! Why a camera was not steered or read.

use std::fmt;

use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use weir_http::problem::Problem;
use weir_media_rules::camera::steering::SteerRefusal;
use weir_model::bilingual::BilingualText;
use weir_model::text;

/// It travels between nodes, so variants are only added at the end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SteerFailure {
    NoCamera,
    /// The directory does not say that it steers.
    Fixed,
    Denied,
    Held {
        by: String,
    },
    Late,
    Satellite,
    Invalid,
    SiteUnreachable,
    Busy,
    /// The camera refused, or was not reached.
    Camera(BilingualText),
}

impl SteerFailure {
    pub(crate) fn camera(why: impl fmt::Display) -> Self {
        Self::Camera(BilingualText::read(&why.to_string()))
    }

    pub(crate) fn unanswered() -> Self {
        Self::camera(text!(
            "摄像机没有及时应答；请检查其供电和网络",
            "the camera did not answer in time; check its power and its network"
        ))
    }
}

impl From<SteerRefusal> for SteerFailure {
    fn from(refusal: SteerRefusal) -> Self {
        match refusal {
            SteerRefusal::Held { by } => Self::Held { by },
            SteerRefusal::Late => Self::Late,
            SteerRefusal::Satellite => Self::Satellite,
            SteerRefusal::Invalid => Self::Invalid,
        }
    }
}

impl fmt::Display for SteerFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = match self {
            Self::Held { by } => return SteerRefusal::Held { by: by.clone() }.fmt(f),
            Self::Late => return SteerRefusal::Late.fmt(f),
            Self::Satellite => return SteerRefusal::Satellite.fmt(f),
            Self::Invalid => return SteerRefusal::Invalid.fmt(f),
            Self::Camera(why) => return why.fmt(f),
            Self::NoCamera => text!(
                "目录中没有该摄像机；请刷新后重选",
                "the directory has no such camera; reload and choose"
            ),
            Self::Fixed => text!(
                "该摄像机未设为可控；如有云台，请管理员在目录中设置 steers",
                "this camera is not set to steer; if it can, have `steers` set in the directory"
            ),
            Self::Denied => text!(
                "无权控制该站点的摄像机；请联系该站值班员",
                "you may not do this with the cameras of that site; ask its duty officer"
            ),
            Self::SiteUnreachable => text!(
                "联系不上摄像机所在站点；请检查链路后重试",
                "the camera's site does not answer; check the link and try again"
            ),
            Self::Busy => text!(
                "该站点正在搜索或读取其他摄像机；请稍后再试",
                "the site is busy searching or reading cameras; try again shortly"
            ),
        };
        write!(f, "{text}")
    }
}

impl std::error::Error for SteerFailure {}

impl From<SteerFailure> for Problem {
    fn from(failure: SteerFailure) -> Self {
        let (status, name) = match failure {
            SteerFailure::Denied => return Self::denied(failure),
            SteerFailure::Invalid => return Self::bad_request(failure),
            SteerFailure::Busy => return Self::busy(failure),
            SteerFailure::NoCamera => (StatusCode::NOT_FOUND, "camera-unknown"),
            SteerFailure::Fixed => (StatusCode::CONFLICT, "camera-fixed"),
            SteerFailure::Held { .. } => (StatusCode::CONFLICT, "camera-held"),
            SteerFailure::Late => (StatusCode::CONFLICT, "steering-late"),
            SteerFailure::Satellite => (StatusCode::CONFLICT, "steps-only"),
            SteerFailure::SiteUnreachable => (StatusCode::SERVICE_UNAVAILABLE, "site-unreachable"),
            SteerFailure::Camera(_) => (StatusCode::BAD_GATEWAY, "camera-failed"),
        };
        Self::new(status, name, text!("摄像机未执行", "the camera did not do it"), failure)
    }
}
