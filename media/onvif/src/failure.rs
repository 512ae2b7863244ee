//! Why a camera did not do as asked, and what a person can do about it.

use std::fmt;

use weir_model::text;

use crate::xml::{Element, shown};

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum OnvifFailure {
    BadAddress,
    BadLogin,
    NoLogin,
    Refused,
    /// It refuses the time in the token.
    Clock,
    Forbidden,
    /// What answered with this status is no ONVIF service, or its answer is broken.
    Garbled {
        status: u16,
    },
    /// It answered 503, or closed the connection, and did so again.
    Busy,
    NoStreams,
    NoSteering,
    NoPreset,
    NoProfile,
    Unsupported,
    /// Its streams and presets are still being asked for.
    NotReady,
    /// Another fault, in the camera's words.
    Fault(String),
}

impl OnvifFailure {
    /// Reads a fault of SOAP 1.2 or 1.1.
    pub(crate) fn from_fault(fault: &Element) -> Self {
        let nested = std::iter::successors(fault.at("Code"), |code| code.at("Subcode"));
        let codes = nested.map(|code| code.text("Value")).chain([fault.text("faultcode")]);
        let codes: Vec<&str> = codes.filter_map(|code| code.rsplit(':').next()).collect();
        let has = |wanted: &[&str]| codes.iter().any(|code| wanted.contains(code));
        let reason = [fault.text("Reason/Text"), fault.text("faultstring")].concat();
        let words = reason.to_lowercase();
        // Dahua says so in words only.
        if has(&["MessageExpired"]) || words.contains("time check failed") {
            Self::Clock
        } else if has(&["NotAuthorized", "FailedAuthentication", "InvalidSecurity"])
            || words.contains("not authorized")
            || words.contains("unauthorized")
        {
            Self::Refused
        } else if has(&["NoToken"]) {
            Self::NoPreset
        } else if has(&["NoProfile"]) {
            Self::NoProfile
        } else if has(&["NoPTZProfile", "PTZNotSupported"]) {
            Self::NoSteering
        } else if has(&["ActionNotSupported"]) {
            Self::Unsupported
        } else {
            let code = codes.iter().rfind(|code| !code.is_empty()).copied().unwrap_or_default();
            Self::Fault(shown(format!("{code} {reason}").trim()))
        }
    }
}

impl fmt::Display for OnvifFailure {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = match self {
            Self::BadAddress => text!(
                "地址有误；请写成 192.0.2.8:80 的形式，用户名和密码另填",
                "the address is wrong; write it like 192.0.2.8:80, and give the login apart"
            ),
            Self::BadLogin => text!(
                "用户名或密码过长，或含控制字符；请重新输入",
                "the name or password is too long or holds a control character; type it again"
            ),
            Self::NoLogin => text!(
                "摄像机要求登录；请填写其 ONVIF 用户名和密码",
                "the camera wants a login; give the name and password of its ONVIF user"
            ),
            Self::Refused => text!(
                "摄像机拒绝登录；请核对其 ONVIF 用户（常与网页用户不同）、权限和时间",
                "the camera refuses the login; check its ONVIF user (often not that of its web \
                 page), that user's rights and its clock"
            ),
            Self::Clock => text!(
                "摄像机认为登录时间不对；请校准其时间和时区",
                "the camera refuses the time of the login; set its clock and time zone"
            ),
            Self::Forbidden => text!(
                "该用户无权操作或已被锁定；请在摄像机上检查",
                "this user lacks the right or is locked out; check it on the camera"
            ),
            Self::Garbled { status } => text!(
                "应答（HTTP {status}）不是可读的 ONVIF；请核对端口并在摄像机上启用 ONVIF",
                "the answer (HTTP {status}) is no readable ONVIF; check the port, and switch \
                 ONVIF on in the camera"
            ),
            Self::Busy => text!(
                "摄像机正忙或中断了连接；请稍后再试，并核对 ONVIF 端口",
                "the camera is busy or closes the connection; try again, and check its ONVIF port"
            ),
            Self::NoStreams => text!(
                "摄像机未给出视频流；请启用 RTSP，或直接填写 RTSP 地址",
                "the camera names no stream; switch RTSP on, or give its RTSP address yourself"
            ),
            Self::NoSteering => text!(
                "该视频流没有云台控制；请在摄像机上启用云台",
                "this stream cannot be steered; switch PTZ on in the camera"
            ),
            Self::NoPreset => text!(
                "摄像机没有该预置位；请重新读取预置位",
                "the camera has no such preset; read its presets again"
            ),
            Self::NoProfile => text!(
                "摄像机没有该视频流；请重新读取视频流",
                "the camera has no such stream; read its streams again"
            ),
            Self::Unsupported => text!(
                "摄像机不支持该操作；请查看是否有新固件",
                "the camera cannot do this; look for newer firmware"
            ),
            Self::NotReady => text!(
                "正在读取摄像机信息；请稍后再试",
                "the camera is still being read; try again shortly"
            ),
            Self::Fault(words) => text!(
                "摄像机报错（{words}）；请查看其日志",
                "the camera reports a fault ({words}); see its log"
            ),
        };
        write!(f, "{text}")
    }
}

impl std::error::Error for OnvifFailure {}
