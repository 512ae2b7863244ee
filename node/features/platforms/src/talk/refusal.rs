//! Why a dispatcher cannot talk through a camera.

use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use weir_http::problem::Problem;
use weir_model::bilingual::BilingualText;
use weir_model::text;

/// It travels between nodes, so variants are only added at the end.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum CameraTalkRefusal {
    NoLoudspeaker,
    Denied,
    NotSetUp,
    Busy,
    Full,
    SiteUnreachable,
    /// The step at which the device failed.
    Device(BilingualText),
}

impl From<CameraTalkRefusal> for Problem {
    fn from(refusal: CameraTalkRefusal) -> Self {
        let (status, name, detail) = match refusal {
            CameraTalkRefusal::NoLoudspeaker => (
                StatusCode::NOT_FOUND,
                "camera-no-loudspeaker",
                text!(
                    "目录中没有这台带喇叭的国标摄像机；若有喇叭，请管理员设置 talks",
                    "the directory has no such GB/T 28181 camera with a loudspeaker; if it has \
                     one, ask the administrator to set talks"
                ),
            ),
            CameraTalkRefusal::Denied => {
                return Self::denied(text!(
                    "喊话需要摄像机所在站点的广播权限，请联系该站值班员",
                    "talking needs the right to page at the camera's site; ask its duty officer"
                ));
            }
            CameraTalkRefusal::NotSetUp => (
                StatusCode::CONFLICT,
                "camera-no-telephones",
                text!(
                    "摄像机所在站点的节点未开通喊话，请管理员配置 [gb28181]、[sip] 和 [webrtc]",
                    "the node at the camera's site cannot talk; ask the administrator for \
                     [gb28181], [sip] and [webrtc]"
                ),
            ),
            CameraTalkRefusal::Busy => (
                StatusCode::CONFLICT,
                "camera-busy",
                text!(
                    "有人正在用该摄像机喊话，请稍后再试",
                    "somebody is talking through this camera; try again later"
                ),
            ),
            CameraTalkRefusal::Full => {
                return Self::busy(text!(
                    "同时喊话的摄像机过多，请先结束一路",
                    "too many cameras are talking at once; end one of these calls first"
                ));
            }
            CameraTalkRefusal::SiteUnreachable => (
                StatusCode::SERVICE_UNAVAILABLE,
                "site-unreachable",
                text!(
                    "联系不上摄像机所在站点，请稍后再试",
                    "the camera's site cannot be reached; try again later"
                ),
            ),
            CameraTalkRefusal::Device(BilingualText { zh, en }) => {
                (StatusCode::BAD_GATEWAY, "camera-failed", text!("{zh}", "{en}"))
            }
        };
        Self::new(status, name, text!("无法喊话", "cannot talk through the camera"), detail)
    }
}
