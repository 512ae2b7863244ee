//! Why a dispatcher cannot talk to a unit.

use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use weir_http::problem::Problem;
use weir_model::text;

/// It travels between nodes, so variants are only added at the end.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub(super) enum TalkRefusal {
    LinkNotOpen,
    Denied,
    NoTelephones,
    NoCoverage,
    Busy,
    Full,
    SiteUnreachable,
}

impl From<TalkRefusal> for Problem {
    fn from(refusal: TalkRefusal) -> Self {
        let (conflict, unavailable) = (StatusCode::CONFLICT, StatusCode::SERVICE_UNAVAILABLE);
        let (status, name, detail) = match refusal {
            TalkRefusal::LinkNotOpen => (
                conflict,
                "field-link-not-open",
                text!(
                    "该链接已失效或尚未送达，请重新发一个链接",
                    "this link has ended or has not arrived yet; issue a new one"
                ),
            ),
            TalkRefusal::Denied => {
                return Self::denied(text!(
                    "对讲需要单兵所属站点的广播权限，请联系该站值班员",
                    "talking needs the right to page at the unit's site; ask its duty officer"
                ));
            }
            TalkRefusal::NoTelephones => (
                conflict,
                "field-no-telephones",
                text!(
                    "接入该单兵的节点未开通电话；请拨打其手机，并请管理员配置 [sip] 和 [webrtc]",
                    "the unit's node has no telephones; ring the mobile's own number, and ask the \
                     administrator for [sip] and [webrtc]"
                ),
            ),
            TalkRefusal::NoCoverage => (
                conflict,
                "field-no-coverage",
                text!(
                    "单兵没有信号或未在回传；请稍后再试，或拨打其手机",
                    "the unit has no coverage or is not sending; try again later, or ring the \
                     mobile's own number"
                ),
            ),
            TalkRefusal::Busy => (
                conflict,
                "field-busy",
                text!(
                    "单兵正在对讲，请稍后再试",
                    "somebody is talking to this unit; try again later"
                ),
            ),
            TalkRefusal::Full => {
                return Self::busy(text!(
                    "同时对讲的单兵过多，请先结束一路",
                    "too many units are talking at once; end one of these calls first"
                ));
            }
            TalkRefusal::SiteUnreachable => (
                unavailable,
                "site-unreachable",
                text!(
                    "联系不上接入该单兵的站点，请拨打其手机",
                    "the site that serves the unit cannot be reached; ring the mobile's own number"
                ),
            ),
        };
        Self::new(status, name, text!("无法对讲", "cannot talk to the unit"), detail)
    }
}
