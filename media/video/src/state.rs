//! How it stands with a picture, in words for whoever looks at it.

use weir_model::cluster::refusal::BilingualText;

use super::message::{CameraFault, CameraFaultKind, SendMode, SendStatus};

/// A moving picture without a new frame for so long is lost.
const MOVING_PICTURE_MAX_AGE_MS: u64 = 3_000;
/// A still may be so late, beside the time that it is on its way: as long as until the
/// next.
const STILL_DELAY_MAX_MS: u64 = 15_000;

/// What the node knows of a picture's source.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum SourceState {
    NoCamera,
    /// Nobody is known who drives the camera's site.
    NoRoute,
    Asking,
    Refused(BilingualText),
    Fed(SendStatus),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum WatchState {
    Connecting,
    Moving,
    Still {
        every_ms: u64,
    },
    /// The link has no room for any picture now.
    NoRoom,
    /// The last picture is so old.
    Lost {
        for_ms: u64,
    },
    Camera {
        kind: CameraFaultKind,
        said: BilingualText,
    },
    NoSuchCamera,
    /// The camera's site has no node that we know.
    NoRoute,
    Refused {
        why: BilingualText,
    },
}

impl SourceState {
    /// `age_ms`, `still_ms`: of the last picture and of the last still, if there was one.
    pub(super) fn state(&self, age_ms: Option<u64>, still_ms: Option<u64>) -> WatchState {
        let trouble = match self {
            Self::Fed(SendStatus { trouble: Some(CameraFault { kind, said }), .. }) => {
                Some(WatchState::Camera { kind: *kind, said: said.clone() })
            }
            Self::Refused(why) => Some(WatchState::Refused { why: why.clone() }),
            Self::NoCamera => return WatchState::NoSuchCamera,
            _ => None,
        };
        let (sends, most_ms) = match self {
            Self::Fed(SendStatus { sends: SendMode::Still { every_ms }, .. }) => {
                let late_ms = every_ms.saturating_mul(2).saturating_add(STILL_DELAY_MAX_MS);
                // A still that is promised is none: until the first is there, what moved
                // last is told, and for how long it has not moved.
                let there =
                    still_ms.is_some_and(|still_ms| still_ms <= late_ms) && still_ms == age_ms;
                let most_ms = if there { late_ms } else { MOVING_PICTURE_MAX_AGE_MS };
                (WatchState::Still { every_ms: *every_ms }, most_ms)
            }
            Self::Fed(SendStatus { sends: SendMode::NoRoom, .. }) => {
                (WatchState::NoRoom, MOVING_PICTURE_MAX_AGE_MS)
            }
            _ => (WatchState::Moving, MOVING_PICTURE_MAX_AGE_MS),
        };
        match (age_ms, trouble) {
            (Some(age_ms), None) if age_ms <= most_ms => sends,
            (_, Some(trouble)) => trouble,
            (_, None) if sends == WatchState::NoRoom => sends,
            (Some(for_ms), None) => WatchState::Lost { for_ms },
            (None, None) if *self == Self::NoRoute => WatchState::NoRoute,
            (None, None) => WatchState::Connecting,
        }
    }
}

/// The step on a picture's way that has failed, in the order of the way.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FailedStep {
    Directory,
    /// Between the camera's site and this node.
    Link,
    Connect,
    SignIn,
    Request,
    Receive,
    Unpack,
    Process,
}

impl WatchState {
    /// `is_own`: the camera is of this site, so that no link is to blame.
    pub fn failed_step(&self, is_own: bool) -> Option<FailedStep> {
        Some(match self {
            Self::Connecting | Self::Moving | Self::Still { .. } => return None,
            Self::NoSuchCamera => FailedStep::Directory,
            Self::Lost { .. } if is_own => FailedStep::Receive,
            Self::Refused { .. } if is_own => FailedStep::Process,
            Self::NoRoom | Self::Lost { .. } | Self::NoRoute | Self::Refused { .. } => {
                FailedStep::Link
            }
            Self::Camera { kind, .. } => match kind {
                CameraFaultKind::Unreachable => FailedStep::Connect,
                CameraFaultKind::Unauthorized => FailedStep::SignIn,
                CameraFaultKind::NoStream => FailedStep::Request,
                CameraFaultKind::Lost => FailedStep::Receive,
                CameraFaultKind::Unsupported => FailedStep::Unpack,
                CameraFaultKind::Broken => FailedStep::Process,
            },
        })
    }

    pub fn message(&self) -> BilingualText {
        let (zh, en) = match self {
            Self::Connecting => ("正在连接".into(), "connecting".into()),
            Self::Moving => ("画面正常".into(), "moving picture".into()),
            Self::Still { every_ms } => {
                let seconds = every_ms.div_ceil(1_000);
                (
                    format!("链路带宽不足，每 {seconds} 秒一张静止画面"),
                    format!("the link is thin: one still every {seconds} s"),
                )
            }
            Self::NoRoom => (
                "链路带宽不足，暂无画面；带宽恢复后自动继续".into(),
                "the link has no room for pictures now; they go on when it has".into(),
            ),
            Self::Lost { for_ms } => {
                let seconds = for_ms / 1_000;
                (
                    format!("画面已中断 {seconds} 秒，正在自动恢复；如持续请检查站点链路"),
                    format!(
                        "no picture for {seconds} s, trying again by itself; \
                         if it lasts, look at the site's link"
                    ),
                )
            }
            Self::Camera { said, .. } | Self::Refused { why: said } => return said.clone(),
            Self::NoSuchCamera => (
                "目录中没有这个摄像机；请核对编号".into(),
                "the directory has no such camera; check its id".into(),
            ),
            Self::NoRoute => (
                "该站点未接入，暂无画面；请检查该站点的节点".into(),
                "the camera's site is not connected, so there is no picture; look at its nodes"
                    .into(),
            ),
        };
        BilingualText { zh, en }
    }
}
