//! What a call that goes out is made of, and why a call or a message was not sent.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use weir_model::directory::AutoAnswer;
use weir_model::text;

/// A call to one number.
#[derive(Debug, Clone)]
pub struct OutgoingCall {
    /// The number called; it must be registered here.
    pub to: String,
    /// The number shown.
    pub from: String,
    pub from_name: String,
    pub auto_answer: AutoAnswer,
    /// SDP.
    pub offer: String,
    /// What a telephone is offered that refuses `offer` for its codecs.
    pub fallback_offer: Option<String>,
    /// Without a final answer by then the call is given up and cancelled.
    pub answer_within: Duration,
    /// Through a gateway or trunk: this user part in Request-URI and To instead
    /// of `to`.
    pub dial: Option<String>,
    /// The line that the caller came in by: it is not led back there. Empty: none.
    pub came_through: String,
    /// 70 for calls of our own; one less than it came with for those passed on.
    pub max_forwards: u8,
    pub reinvites: ReinvitePolicy,
    /// It is never one too many.
    pub emergency: bool,
    /// A desk telephone is asked to answer by itself, in every way that one may know.
    pub is_intercom: bool,
    /// `from` called through a line, and is led on.
    pub diversion: Option<Diversion>,
}

/// Why a caller from outside is led to another number than the one he dialled (RFC 5806).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Diversion {
    /// The number within the site that leads him on.
    pub by: String,
    pub cause: DiversionCause,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DiversionCause {
    Unconditional,
    Busy,
    NoAnswer,
}

impl DiversionCause {
    /// The `reason` of Diversion, and the `cause` of History-Info (RFC 7544 §5).
    pub(crate) fn reason_and_code(self) -> (&'static str, u16) {
        match self {
            Self::Unconditional => ("unconditional", 302),
            Self::Busy => ("user-busy", 486),
            Self::NoAnswer => ("no-answer", 408),
        }
    }
}

/// What becomes of the far side's wish to change an answered call.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum ReinvitePolicy {
    /// A refresh is agreed to, a change is answered 488.
    Refuse,
    /// A refresh is agreed to; the owner answers [`CallEvent::Reinvite`].
    Ask,
}

/// Why a message was not sent, or nobody knows whether it came.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MessageError {
    #[error("{}", text!(
        "号码未注册；请检查设备是否通电联网",
        "not registered; check its power and network"
    ))]
    NotRegistered,
    #[error("{}", text!(
        "连接已断开，须等设备重新连接",
        "the connection is lost; it must come back by itself"
    ))]
    Unreachable,
    #[error("{}", text!(
        "短信发送过多；请稍后再试",
        "too many messages under way; try again later"
    ))]
    TooMany,
    #[error("{}", text!("短信过长；请分条发送", "the message is too long; send it in parts"))]
    TooLarge,
    #[error("{}", text!("设备未应答，是否收到无从得知", "no answer; whether it came is not known"))]
    Timeout,
    #[error("{}", text!("SIP 正在停止", "SIP is stopping"))]
    Stopped,
}

/// Why a call was not even begun.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum CallError {
    #[error("{}", text!(
        "号码 {what} 未注册；请检查设备是否通电联网",
        "{what} is not registered; check its power and network",
        what = .0
    ))]
    NotRegistered(String),
    #[error("{}", text!(
        "号码 {what} 的连接已断开，须等设备重新连接",
        "the connection to {what} is lost; it must come back by itself",
        what = .0
    ))]
    Unreachable(String),
    #[error("{}", text!(
        "同时通话已达上限 {number}；请稍后再试",
        "{number} calls are under way, the most; try again later",
        number = .0
    ))]
    TooMany(usize),
    #[error("{}", text!("呼叫内容过大", "the call's offer or name is too large"))]
    TooLarge,
    #[error("{}", text!("SIP 正在停止", "SIP is stopping"))]
    Stopped,
}
