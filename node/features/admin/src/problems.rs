//! The problems that only this crate's routes answer with.

use std::fmt::Display;

use axum::http::StatusCode;
use weir_http::problem::Problem;
use weir_model::text;

pub(crate) fn no_ca() -> Problem {
    let detail = text!(
        "本节点没有 CA 密钥；请在投票节点上执行",
        "this node holds no CA key; run this on a voter"
    );
    Problem::new(StatusCode::CONFLICT, "no-ca", text!("无法签发", "cannot issue"), detail)
}

/// What the nodes, as they are now, do not allow.
pub(crate) fn member(name: &str, detail: impl Display) -> Problem {
    Problem::new(StatusCode::CONFLICT, name, text!("未作更改", "nothing changed"), detail)
}

pub(crate) fn no_emulation() -> Problem {
    let detail = text!("配置中没有 [emulate]", "the configuration has no [emulate] section");
    Problem::new(
        StatusCode::CONFLICT,
        "no-emulation",
        text!("无链路模拟", "no emulated link"),
        detail,
    )
}

pub(crate) fn rehearsed() -> Problem {
    let detail = text!(
        "已有演练在进行；请等它结束，或用 weir rehearse end 提前恢复",
        "a rehearsal runs already; wait for its end, or weir rehearse end"
    );
    Problem::new(StatusCode::CONFLICT, "rehearsed", text!("演练进行中", "rehearsing"), detail)
}

pub(crate) fn no_line(key: &str) -> Problem {
    let detail = text!("白板上没有 {key}；见 weir board list", "the board has no line {key}");
    Problem::new(
        StatusCode::NOT_FOUND,
        "line-unwritten",
        text!("没有这一行", "no such line"),
        detail,
    )
}

/// Whoever was away for too long reads everything anew.
pub(crate) fn compacted(oldest: u64) -> Problem {
    let detail = text!(
        "修订 {oldest} 及以前的变化已不保留；请重新读取全部内容，再从其 Weir-Revision 续订",
        "changes up to revision {oldest} are not kept any more; read everything anew, and follow \
         from the Weir-Revision of that answer"
    );
    Problem::new(StatusCode::GONE, "compacted", text!("变化已不保留", "not kept any more"), detail)
}

pub(crate) fn password_length() -> Problem {
    let detail =
        text!("密码须为 8 个字符以上、512 字节以内", "a password takes 8 characters to 512 bytes");
    Problem::new(
        StatusCode::BAD_REQUEST,
        "password-length",
        text!("密码长度不符", "length"),
        detail,
    )
}
