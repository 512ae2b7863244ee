//! The problems that only this crate's routes answer with.

use axum::http::StatusCode;
use weir_http::problem::Problem;
use weir_model::{Text, text};

pub(crate) fn link_expired() -> Problem {
    let detail = text!(
        "会商已结束，或此链接已过期；如仍需参加，请向值班室要一个新的链接",
        "the meeting has ended, or this link has run out; ask for a new one if you are needed"
    );
    let title = text!("链接已过期", "the link has run out");
    Problem::new(StatusCode::UNAUTHORIZED, "meeting-link-expired", title, detail)
}

/// A revoked link gets the same answer as one that never was.
pub(crate) fn link_invalid() -> Problem {
    let detail = text!(
        "此链接无效；请打开完整的链接，或向值班室要一个新的",
        "this link is not valid; open the whole link, or ask for a new one"
    );
    let title = text!("链接无效", "the link is not valid");
    Problem::new(StatusCode::UNAUTHORIZED, "meeting-link-invalid", title, detail)
}

pub(crate) fn unknown(id: &str) -> Problem {
    let detail = text!(
        "本节点没有视频会商 {id}；见 weir meeting list",
        "this node knows no video meeting {id}; see weir meeting list"
    );
    let title = text!("视频会商不存在", "no such meeting");
    Problem::new(StatusCode::NOT_FOUND, "meeting-unknown", title, detail)
}

pub(crate) fn ended() -> Problem {
    let detail = text!("会商已结束；如有需要请重新发起", "the meeting has ended; open a new one");
    Problem::new(StatusCode::GONE, "meeting-ended", text!("会商已结束", "it has ended"), detail)
}

pub(crate) fn seat_unknown() -> Problem {
    let detail = text!("连接已中断；请重新加入", "this seat has lapsed; join again");
    Problem::new(StatusCode::NOT_FOUND, "seat-unknown", text!("未在会中", "no such seat"), detail)
}

pub(crate) fn seat_replaced() -> Problem {
    let detail = text!(
        "您已在另一个页面或设备上加入；要回到这里，请重新加入",
        "you have joined on another page or device; join again to come back here"
    );
    let title = text!("已在别处加入", "joined elsewhere");
    Problem::new(StatusCode::CONFLICT, "seat-replaced", title, detail)
}

pub(crate) fn not_admitted() -> Problem {
    let detail = text!("请等主持人准许入会", "wait until a host admits you");
    Problem::new(StatusCode::FORBIDDEN, "not-admitted", text!("尚未入会", "not admitted"), detail)
}

pub(crate) fn not_host() -> Problem {
    Problem::denied(text!(
        "只有主持人可以这样做；请找会商的主席、发起人或发起站点的调度员",
        "only a host may do this; ask the chair, who opened it, or a dispatcher of its site"
    ))
}

/// A link, a guest, a member or a camera that an order names.
pub(crate) fn not_there(what: &str) -> Problem {
    let detail = text!(
        "会商中没有 {what}；请重新查看会商",
        "the meeting has no {what}; look at the meeting again"
    );
    Problem::new(StatusCode::NOT_FOUND, "not-in-meeting", text!("没有找到", "not found"), detail)
}

pub(crate) fn not_now(detail: Text) -> Problem {
    Problem::new(StatusCode::CONFLICT, "meeting", text!("现在不行", "not now"), detail)
}
