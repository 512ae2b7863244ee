//! Why a description is of no use, in words for people and as a SIP status.

use weir_model::bilingual::halves;
use weir_model::text;

/// In the order of how near it came to being of use.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, thiserror::Error)]
pub enum SdpError {
    #[error("{}", text!(
        "媒体描述无法识别，请检查话机固件",
        "the media description is unreadable; check the phone's firmware"
    ))]
    Unparsable,
    #[error("{}", text!(
        "媒体描述过长，请检查话机设置",
        "the media description is too long; check the phone"
    ))]
    TooLong,
    #[error("{}", text!(
        "媒体描述中的媒体过多，请减少话机的媒体种类",
        "too many media; have the phone offer fewer"
    ))]
    TooManyMedia,
    #[error("{}", text!(
        "没有音频，请检查话机设置",
        "there is no audio; check the phone's settings"
    ))]
    NoAudio,
    #[error("{}", text!(
        "对方拒收音频，请检查其设置",
        "the phone declines the audio; check its settings"
    ))]
    Declined,
    #[error("{}", text!(
        "话机要求加密音频，请关闭 SRTP",
        "the phone wants encrypted audio; switch SRTP off"
    ))]
    Encrypted,
    #[error("{}", text!(
        "没有共同的编码，请在话机上启用 G.711、G.722 或 Opus",
        "no codec in common; enable G.711, G.722 or Opus on the phone"
    ))]
    NoFormat,
    #[error("{}", text!(
        "会商只使用 G.711 编码，请在话机上启用",
        "conferences use G.711 only; enable it on the phone"
    ))]
    NotMixed,
    #[error("{}", text!(
        "未给出可用的媒体地址，请检查话机网络设置",
        "no usable media address; check the phone's network settings"
    ))]
    NoAddress,
    #[error("{}", text!(
        "媒体地址是主机名，请让话机填写 IP 地址",
        "the media address is a host name; have the phone send an IP address"
    ))]
    HostName,
}

impl SdpError {
    /// The SIP status to answer with (RFC 3261 §21.4).
    pub fn code(self) -> u16 {
        match self {
            Self::Unparsable => 400,
            Self::TooLong => 413,
            Self::TooManyMedia
            | Self::NoAudio
            | Self::Declined
            | Self::Encrypted
            | Self::NoFormat
            | Self::NotMixed
            | Self::NoAddress
            | Self::HostName => 488,
        }
    }

    /// The warning to answer with (RFC 3261 §20.43).
    pub fn warning(self) -> u16 {
        match self {
            Self::NoAddress | Self::HostName => 301,
            Self::Encrypted => 302,
            Self::NoAudio | Self::Declined => 304,
            Self::NoFormat | Self::NotMixed => 305,
            Self::Unparsable | Self::TooLong | Self::TooManyMedia => 399,
        }
    }

    /// Its words in ASCII: not every telephone reads more in a header field.
    pub fn ascii(self) -> String {
        halves(&self.to_string()).1.to_owned()
    }
}
