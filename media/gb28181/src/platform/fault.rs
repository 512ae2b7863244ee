//! The step at which something failed, and what to do about it.

use core::net::{IpAddr, SocketAddr};

use weir_model::{Text, text};

use crate::sdp::GbTransport;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum OfflineReason {
    Unregistered,
    Expired,
    Silent,
    ConnectionClosed,
    Removed,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LiveFailure {
    Offline,
    TooMany,
    NoPort,
    NoAnswer,
    Refused(u16),
    UnusableAnswer,
    NoMedia,
    /// Packets came, but only from this address.
    Stranger(IpAddr),
    Stalled,
    Garbled,
    HungUp,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LiveFault {
    pub failure: LiveFailure,
    /// Where the device was asked to send.
    pub offered: Option<(GbTransport, SocketAddr)>,
}

impl LiveFault {
    pub fn text(&self) -> Text {
        let step = self.failure.text();
        let Some((transport, address)) = self.offered else { return step };
        let name = if transport == GbTransport::Udp { "UDP" } else { "TCP" };
        text!(
            "{step}（收流地址 {name} {address}）",
            "{step} (offered {name} {address})",
            step = step,
            name = name,
            address = address,
        )
    }
}

impl LiveFailure {
    fn text(self) -> Text {
        match self {
            Self::Offline => text!(
                "设备不在线，请检查其网络和国标设置",
                "the device is offline; check its network and GB/T 28181 settings"
            ),
            Self::TooMany => {
                text!("点播路数已满，请先关闭一些", "too many streams are open; close some")
            }
            Self::NoPort => text!(
                "没有空闲的收流端口，请扩大端口范围",
                "no media port is free; widen the range of ports"
            ),
            Self::NoAnswer => text!(
                "设备未应答点播请求，请检查其网络，或改用 TCP 注册",
                "the device did not answer the INVITE; check its network, or register it by TCP"
            ),
            Self::Refused(code) => text!(
                "设备拒绝点播（{code}），请检查通道编号和设备的并发路数",
                "the device refused with {code}; check the channel's id and its limit of streams",
                code = code,
            ),
            Self::UnusableAnswer => text!(
                "设备应答的 SDP 不可用，请检查其传输方式和编码",
                "the device's SDP is unusable; check its transport and codec"
            ),
            Self::NoMedia => text!(
                "设备已应答但未收到码流，请检查防火墙以及设备能否访问收流地址",
                "the device answered but no stream came; check that it can reach the address"
            ),
            Self::Stranger(host) => text!(
                "码流来自未知地址 {host}，若是该设备的媒体服务器，请填入设备设置",
                "the stream came from {host}; if that is the device's media server, set it so",
                host = host,
            ),
            Self::Garbled => text!(
                "码流已损坏，不是 RTP，请在设备上关闭码流加密，或改用另一种传输方式",
                "the stream is broken and is not RTP; switch off its encryption, or try the other \
                 transport"
            ),
            Self::Stalled => {
                text!(
                    "码流中断，请检查设备的网络",
                    "the stream stopped; check the device's network"
                )
            }
            Self::HungUp => {
                text!("设备结束了点播，请查看其日志", "the device ended the stream; see its log")
            }
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TalkFault {
    Offline,
    Busy,
    Declined,
    NoInvite,
    UnusableOffer,
    NoPort,
    NoAck,
    NoConnection,
    HungUp,
}

impl TalkFault {
    pub fn text(self) -> Text {
        match self {
            Self::Offline => LiveFailure::Offline.text(),
            Self::NoPort => LiveFailure::NoPort.text(),
            Self::Busy => text!("喊话正忙，请稍后再试", "talk-back is busy; try again later"),
            Self::Declined | Self::NoInvite => text!(
                "设备未接受语音广播，请检查其语音输出通道编号",
                "the device did not take the broadcast; check the id of its audio output"
            ),
            Self::UnusableOffer => text!(
                "设备要求的音频格式不受支持，请改为 G.711",
                "the device asks for sound that is not supported; set it to G.711"
            ),
            Self::NoConnection => text!(
                "未能与设备建立声音的 TCP 连接，请检查防火墙，或在设备上改用 UDP",
                "no TCP connection was made for the sound; check the firewall, or use UDP"
            ),
            Self::NoAck => text!(
                "设备未确认应答，请检查其网络，或改为应答后即发送声音",
                "the device sent no ACK; check its network, or send sound right after the answer"
            ),
            Self::HungUp => text!(
                "设备结束了喊话，若每次如此，请调整发送时机或包长",
                "the device ended talk-back; if it always does, change the order or packet length"
            ),
        }
    }
}
