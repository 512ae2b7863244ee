//! The problems that only this crate's routes answer with.

use std::fmt::Display;

use axum::http::StatusCode;
use weir_http::problem::Problem;
use weir_model::text;

/// Nobody is tried once more.
pub(crate) fn not_again(why: impl Display) -> Problem {
    Problem::new(StatusCode::CONFLICT, "not-again", text!("未再联系", "nobody is tried again"), why)
}

pub(crate) fn no_console_phones() -> Problem {
    let detail = text!(
        "本节点不提供控制台话机；请在配置中加 [sip] 和 [webrtc]，或连接另一节点",
        "this node serves no console telephones; give it [sip] and [webrtc], or use another node"
    );
    let title = text!("没有控制台话机", "no console telephones");
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "no-console-phones", title, detail)
}

pub(crate) fn no_extension(person: &impl Display) -> Problem {
    let detail = text!(
        "{person} 没有可在本站使用的分机；请管理员在目录中登记，或登录所在站点的节点",
        "{person} has no extension to use here; have one entered in the directory, or sign in at \
         your own site"
    );
    Problem::new(StatusCode::CONFLICT, "no-extension", text!("没有分机", "no extension"), detail)
}

pub(crate) fn line_unknown(detail: impl Display) -> Problem {
    Problem::new(StatusCode::NOT_FOUND, "line-unknown", text!("线路不存在", "no such line"), detail)
}

pub(crate) fn not_sdp() -> Problem {
    let detail = text!("请以 application/sdp 发送会话描述", "send the offer as application/sdp");
    let title = text!("类型不符", "content type");
    Problem::new(StatusCode::UNSUPPORTED_MEDIA_TYPE, "content-type", title, detail)
}

pub(crate) fn nothing_plays(zone: &str) -> Problem {
    let detail = text!(
        "{zone} 现在没有这种模式的广播；请刷新",
        "nothing of that mode plays in {zone}; reload"
    );
    Problem::new(StatusCode::CONFLICT, "nothing-plays", text!("没有广播", "nothing plays"), detail)
}

pub(crate) fn sign_in_refused() -> Problem {
    let detail = text!(
        "人员或密码不对；忘记密码请管理员用 weir person passwd 重设",
        "wrong person or password; an administrator sets a new one with weir person passwd"
    );
    Problem::new(
        StatusCode::UNAUTHORIZED,
        "sign-in-refused",
        text!("登录被拒绝", "refused"),
        detail,
    )
}

pub(crate) fn no_role(person: &impl Display) -> Problem {
    let detail = text!(
        "{person} 在目录中没有角色；请管理员授予",
        "{person} holds no role in the directory; an administrator may grant one"
    );
    Problem::new(StatusCode::FORBIDDEN, "denied", text!("没有权限", "not permitted"), detail)
}

pub(crate) fn too_many_tries(wait_s: u64) -> Problem {
    let detail = text!("尝试过多，请 {wait_s} 秒后再试", "too many tries; try again in {wait_s} s");
    let title = text!("请稍后再试", "wait");
    let problem = Problem::new(StatusCode::TOO_MANY_REQUESTS, "too-many-tries", title, detail);
    Problem { retry_after_s: Some(wait_s), ..problem }
}

pub(crate) fn other_origin() -> Problem {
    let detail = text!(
        "请求来自其他网页或未加密的网址，未执行；请用 https:// 打开控制台，反向代理也须提供 HTTPS",
        "the request came from another site's page, or from one without https; nothing was done. \
         Open the console by https://, which a reverse proxy must offer, too"
    );
    Problem::new(StatusCode::FORBIDDEN, "other-origin", text!("来源不符", "other origin"), detail)
}
