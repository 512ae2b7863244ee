//! Errors as RFC 9457 problems: a type that programs can tell apart, a title
//! and what to do next, in both languages.

use axum::Json;
use axum::body::to_bytes;
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};
use serde::{Deserialize, Serialize};
use weir_consensus::site::RecordError;
use weir_consensus::{ProposeError, ReadError};
use weir_model::cluster::refusal::Refusal;
use weir_model::directory::NotPaged;
use weir_rules::refusal::{RefusalKind, RuleRefusal};

const KIND: &str = "application/problem+json";
/// What the framework says of a refusal is a line.
const FRAMEWORK_BYTES: usize = 4 << 10;

/// RFC 9457 §3.1, with the text in Chinese and English.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Problem {
    /// `urn:weir:problem:` and a stable name.
    #[serde(rename = "type")]
    pub kind: String,
    pub status: u16,
    pub title: String,
    pub detail: String,
    /// The key to ask again with, where the outcome is unknown.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub idempotency_key: Option<String>,
    /// Also said as `Retry-After`.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub retry_after_s: Option<u64>,
}

impl Problem {
    pub fn new(status: StatusCode, name: &str, title: &str, detail: impl Into<String>) -> Self {
        Self {
            kind: format!("urn:weir:problem:{name}"),
            status: status.as_u16(),
            title: title.to_owned(),
            detail: detail.into(),
            idempotency_key: None,
            retry_after_s: None,
        }
    }

    pub fn refused(refusal: &Refusal) -> Self {
        let title = "已拒绝，未作更改 / refused, nothing changed";
        Self::new(StatusCode::CONFLICT, refusal.code(), title, refusal.to_string())
    }

    /// What a rule of `weir_rules` has refused.
    pub fn against_rule(refusal: impl RuleRefusal) -> Self {
        match refusal.kind() {
            RefusalKind::Invalid => Self::bad_request(refusal.to_string()),
            RefusalKind::Denied => Self::denied(refusal.to_string()),
            RefusalKind::Conflict => conflict(refusal.to_string()),
            RefusalKind::UnknownPerson(person) => Self::person_unknown(person.as_str()),
        }
    }

    pub(crate) fn undecided(error: &ProposeError) -> Self {
        let detail = error.to_string();
        match error {
            ProposeError::Unknown { key } => {
                let title = "结果未知 / outcome unknown";
                let mut problem =
                    Self::new(StatusCode::GATEWAY_TIMEOUT, "outcome-unknown", title, detail);
                problem.idempotency_key = Some(key.to_string());
                problem
            }
            ProposeError::NoLeader => {
                let title = "没有领导节点 / no leader";
                Self::new(StatusCode::SERVICE_UNAVAILABLE, "no-leader", title, detail)
            }
            ProposeError::TooLarge(_) => {
                let title = "请求过大 / too large";
                Self::new(StatusCode::PAYLOAD_TOO_LARGE, "too-large", title, detail)
            }
        }
    }

    /// Storage failed earlier: this request surely was not proposed.
    pub(crate) fn stopped(why: &str) -> Self {
        let detail = format!(
            "存储已停止，本次请求未提交；请检查磁盘空间和日志，然后重启 weir；本地呼叫、广播、预案不受\
             影响（{why}） / storage has stopped, this request was not proposed; see to the disk and \
             the log, then restart weir; calls, pages and plans go on ({why})"
        );
        let title = "存储已停止 / storage has stopped";
        Self::new(StatusCode::SERVICE_UNAVAILABLE, "storage-stopped", title, detail)
    }

    pub fn person_unknown(name: &str) -> Self {
        let detail = format!(
            "目录中没有人员 {name:?}；请用 weir apply 添加 / the directory has no person {name:?}; \
             add them with weir apply"
        );
        Self::new(StatusCode::FORBIDDEN, "person-unknown", "人员未知 / unknown person", detail)
    }

    pub fn who() -> Self {
        let detail = "请用 --as 说明是谁 / say who asks with --as PERSON";
        Self::new(StatusCode::FORBIDDEN, "who", "须有具名人员 / a named person is needed", detail)
    }

    pub fn zone_unknown(zone: &impl std::fmt::Display) -> Self {
        let detail = format!("没有广播区 {zone}；请刷新后重选 / no zone {zone}; reload and choose");
        Self::new(StatusCode::NOT_FOUND, "zone-unknown", "广播区不存在 / no such zone", detail)
    }

    pub fn run_unknown(id: &str) -> Self {
        let detail =
            format!("没有执行号 {id}；请刷新执行面板 / there is no run {id}; reload the board");
        Self::new(StatusCode::NOT_FOUND, "activation-unknown", "没有这次执行 / no such run", detail)
    }

    pub fn call_unknown(id: &str) -> Self {
        let detail = format!(
            "本站没有通话 {id}；请刷新，或在其所在站点操作 / no call {id} at this site; list them again, \
             or ask the site that holds it"
        );
        Self::new(StatusCode::NOT_FOUND, "call-unknown", "通话不存在 / no such call", detail)
    }

    pub fn conference_unknown(named: &str) -> Self {
        let detail = format!(
            "本站没有会商 {named}；见 weir conference list，或在其所在站点操作 / this site takes no part in \
             a conference {named}; see weir conference list, or ask a site that does"
        );
        let title = "会商不存在 / no such conference";
        Self::new(StatusCode::NOT_FOUND, "conference-unknown", title, detail)
    }

    /// An order that the call's, or the line's, state does not allow.
    pub fn phone(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::CONFLICT, "phone", "现在不行 / not now", detail)
    }

    /// A recording or a text that cannot become a sound.
    pub fn sound(name: &str, detail: impl Into<String>) -> Self {
        let title = "音频未能就绪，未作更改 / a sound could not be made, nothing changed";
        Self::new(StatusCode::UNPROCESSABLE_ENTITY, name, title, detail)
    }

    pub fn busy(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::SERVICE_UNAVAILABLE, "busy", "繁忙 / busy", detail)
    }

    pub fn no_randomness() -> Self {
        let detail =
            "系统随机数不可用，请检查主机 / the system gives no randomness; check the host";
        Self::new(StatusCode::INTERNAL_SERVER_ERROR, "no-randomness", "内部错误 / internal", detail)
    }

    /// What is asked for needs a format that the cluster does not write yet.
    pub fn not_upgraded(detail: impl Into<String>) -> Self {
        let title = "升级尚未完成 / the upgrade is not finished";
        Self::new(StatusCode::CONFLICT, "not-upgraded", title, detail)
    }

    pub fn bad_request(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::BAD_REQUEST, "bad-request", "请求有误 / bad request", detail)
    }

    pub fn denied(why: impl Into<String>) -> Self {
        Self::new(StatusCode::FORBIDDEN, "denied", "没有权限 / not permitted", why)
    }

    /// A recording that sounds only through its plan, or belongs to one that is not theirs.
    pub fn not_paged(why: &NotPaged) -> Self {
        let title = "此录音随预案播放 / it goes through its plan";
        Self::new(StatusCode::FORBIDDEN, "through-plan", title, why.message().to_string())
    }

    pub fn not_signed_in() -> Self {
        let detail = "请登录 / sign in: POST /api/v1/session";
        Self::new(StatusCode::UNAUTHORIZED, "not-signed-in", "未登录 / not signed in", detail)
    }

    pub fn streams_full() -> Self {
        let detail = "本节点的事件连接已满；请关闭不用的页面，或连接另一节点 / too many browsers \
                      listen to this node; close some, or use another node";
        let title = "连接已满 / streams full";
        let problem = Self::new(StatusCode::SERVICE_UNAVAILABLE, "streams-full", title, detail);
        Self { retry_after_s: Some(10), ..problem }
    }

    /// A read that the cluster could not vouch for.
    pub(crate) fn unread(error: &ReadError) -> Self {
        let (name, title) = match error {
            ReadError::Unconfirmed => ("unconfirmed", "无法确认 / not confirmed"),
            ReadError::Behind => ("behind", "本节点落后 / behind"),
        };
        let problem = Self::new(StatusCode::SERVICE_UNAVAILABLE, name, title, error.to_string());
        Self { retry_after_s: Some(1), ..problem }
    }

    pub fn too_large(most: usize) -> Self {
        let detail = format!(
            "请求超过 {most} 字节，未执行；请缩短，或分几次提交 / the request is longer than {most} bytes \
             and was not carried out; shorten it, or send it in parts"
        );
        let title = "请求过大 / too large";
        Self::new(StatusCode::PAYLOAD_TOO_LARGE, "too-large", title, detail)
    }

    pub fn body_broken() -> Self {
        Self::bad_request("请求没有完整到达；请重发 / the body did not arrive whole; send it again")
    }

    pub fn body_slow() -> Self {
        let detail = "请求到达过慢；请重发 / the body came too slowly; send it again";
        Self::new(StatusCode::REQUEST_TIMEOUT, "too-slow", "请求超时 / timed out", detail)
    }

    pub fn nothing_here() -> Self {
        let detail = "没有这个地址；见 /api/v1/openapi.json / there is nothing here; see \
                      /api/v1/openapi.json";
        Self::new(StatusCode::NOT_FOUND, "not-found", "不存在 / not found", detail)
    }

    pub fn method() -> Self {
        let detail = "此地址不接受这种方法 / this address does not take that method";
        Self::new(StatusCode::METHOD_NOT_ALLOWED, "method", "方法不符 / method", detail)
    }

    pub fn internal(detail: impl Into<String>) -> Self {
        Self::new(StatusCode::INTERNAL_SERVER_ERROR, "internal", "内部错误 / internal", detail)
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let status = StatusCode::from_u16(self.status).unwrap_or(StatusCode::INTERNAL_SERVER_ERROR);
        let kind = [(header::CONTENT_TYPE, KIND)];
        let retry = self.retry_after_s.map(|wait| [(header::RETRY_AFTER, wait.to_string())]);
        (status, kind, retry, Json(self)).into_response()
    }
}

pub async fn not_found() -> Problem {
    let detail = "没有这个地址；见 /api/v1 / there is nothing here; see /api/v1";
    Problem::new(StatusCode::NOT_FOUND, "not-found", "不存在 / not found", detail)
}

/// What the framework refuses by itself (broken JSON, a wrong type, a method)
/// comes as plain text; it leaves as a problem like every other.
pub async fn everywhere(response: Response) -> Response {
    let status = response.status();
    let kind = response.headers().get(header::CONTENT_TYPE);
    let bad = status.is_client_error() || status.is_server_error();
    if !bad || kind.is_some_and(|kind| kind.as_bytes() == KIND.as_bytes()) {
        return response;
    }
    let allow = response.headers().get(header::ALLOW).cloned();
    let text = to_bytes(response.into_body(), FRAMEWORK_BYTES).await.unwrap_or_default();
    let mut answer = foreign(status, &String::from_utf8_lossy(&text)).into_response();
    if let Some(allow) = allow {
        answer.headers_mut().insert(header::ALLOW, allow);
    }
    answer
}

fn foreign(status: StatusCode, text: &str) -> Problem {
    let (name, title, zh) = match status {
        StatusCode::METHOD_NOT_ALLOWED => return Problem::method(),
        StatusCode::PAYLOAD_TOO_LARGE => ("too-large", "请求过大 / too large", "请缩短请求"),
        StatusCode::UNSUPPORTED_MEDIA_TYPE => {
            ("content-type", "类型不符 / content type", "请以 application/json 发送")
        }
        status if status.is_server_error() => ("internal", "内部错误 / internal", "请查看节点日志"),
        _ => ("bad-request", "请求有误 / bad request", "请按接口说明改正后重发"),
    };
    Problem::new(status, name, title, format!("{zh} / {text}"))
}

impl From<RecordError> for Problem {
    fn from(error: RecordError) -> Self {
        match error {
            RecordError::NotUpgraded => Self::not_upgraded(error.to_string()),
            RecordError::Busy(_) => Self::busy(error.to_string()),
            RecordError::Unrecorded
            | RecordError::Deferred
            | RecordError::Disk(_)
            | RecordError::Journal(_) => Self::internal(error.to_string()),
        }
    }
}

pub fn conflict(detail: impl Into<String>) -> Problem {
    Problem::new(StatusCode::CONFLICT, "conflict", "未作改动 / nothing was changed", detail)
}
