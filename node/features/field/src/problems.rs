//! The problems that only this crate's routes answer with.

use axum::http::StatusCode;
use weir_http::problem::Problem;
use weir_model::{Text, text};

use crate::link::LinkRefusal;

/// A revoked link gets the same answer as one that never was.
pub(crate) fn refused(why: LinkRefusal) -> Problem {
    let (name, title, detail) = match why {
        LinkRefusal::Unconfirmed => {
            return Problem::busy(text!(
                "站点更换了磁盘，此链接待值班室确认；请保持页面打开，有险情请立即打电话",
                "a disk was replaced, and the duty room has to confirm this link; keep the page \
                 open, and telephone a danger now"
            ));
        }
        LinkRefusal::Expired => (
            "field-link-expired",
            text!("链接已过期", "the link has run out"),
            text!("此链接已过期；请向值班室要一个新的", "this link has run out; ask for a new one"),
        ),
        LinkRefusal::Invalid => (
            "field-link-invalid",
            text!("链接无效", "the link is not valid"),
            text!(
                "此链接无效；请打开完整的链接，或向值班室要一个新的",
                "this link is not valid; open the whole link, or ask for a new one"
            ),
        ),
    };
    Problem::new(StatusCode::UNAUTHORIZED, name, title, detail)
}

pub(crate) fn stands_by() -> Problem {
    Problem::busy(text!(
        "本站现由另一节点服务；请稍后再试，或向值班室要一个新的链接",
        "the site's other node serves now; try again, or ask for a new link"
    ))
}

pub(crate) fn unknown(id: &str) -> Problem {
    let detail = text!(
        "本节点没有单兵链接 {id}；见 weir field list",
        "this node knows no field link {id}; see weir field list"
    );
    let title = text!("链接不存在", "no such link");
    Problem::new(StatusCode::NOT_FOUND, "field-link-unknown", title, detail)
}

pub(crate) fn not_now(detail: Text) -> Problem {
    Problem::new(StatusCode::CONFLICT, "field-link", text!("现在不行", "not now"), detail)
}
