//! The problems that only this crate's routes answer with.

use std::fmt::Display;

use axum::http::StatusCode;
use weir_http::problem::Problem;
use weir_model::text;

pub(crate) fn trunk_unknown(number: &str) -> Problem {
    let detail =
        text!("目录中没有外线 {number}；见 weir trunk list", "no line {number}; see trunk list");
    Problem::new(
        StatusCode::NOT_FOUND,
        "trunk-unknown",
        text!("外线不存在", "no such line"),
        detail,
    )
}

pub(crate) fn telephone_unknown(number: &str) -> Problem {
    let detail = text!(
        "目录中没有话机 {number}；见 weir telephone list",
        "no telephone {number}; see weir telephone list"
    );
    Problem::new(
        StatusCode::NOT_FOUND,
        "telephone-unknown",
        text!("话机不存在", "no such telephone"),
        detail,
    )
}

pub(crate) fn not_forwarded(why: impl Display) -> Problem {
    let title = text!("设置未更改", "the settings were not changed");
    Problem::new(StatusCode::CONFLICT, "telephone-settings", title, why)
}

pub(crate) fn voice_message(is_unknown: bool, why: impl Display) -> Problem {
    match is_unknown {
        true => {
            let title = text!("留言不存在", "no such message");
            Problem::new(StatusCode::NOT_FOUND, "voice-message-unknown", title, why)
        }
        false => {
            let title = text!("语音信箱出错", "voicemail failed");
            Problem::new(StatusCode::SERVICE_UNAVAILABLE, "voicemail", title, why)
        }
    }
}

pub(crate) fn nobody_to_invite(named: &str) -> Problem {
    let detail = text!(
        "{named} 不是目录中的人员或分机，本站也没有中继可以外呼；请核对号码",
        "{named} is no person and no number of the directory, and this site has no trunk to call \
         out; check the number"
    );
    Problem::new(
        StatusCode::BAD_REQUEST,
        "nobody-to-invite",
        text!("无法邀请", "cannot invite"),
        detail,
    )
}

pub(crate) fn conference(error: &impl Display) -> Problem {
    let title = text!("会商未召集", "the conference was not opened");
    Problem::new(StatusCode::CONFLICT, "conference", title, error)
}

pub(crate) fn no_telephones() -> Problem {
    let detail =
        text!("本节点未接电话；请在配置中加 [sip]", "this node has no telephones; give it [sip]");
    Problem::new(StatusCode::CONFLICT, "no-telephones", text!("未接电话", "no telephones"), detail)
}
