//! What passes between the cascade and its driver, which answers digest challenges itself.

use core::net::{IpAddr, SocketAddr};
use std::collections::BTreeMap;

use crate::id::GbId;
use crate::manscdp::{CatalogItem, DeviceAlarm, DeviceInfo, Manscdp, PtzPreset};
use crate::platform::{ChannelCommand, RequestId, SessionId};
use crate::sdp::GbSdp;

#[derive(Debug, Clone)]
pub struct CascadeConfig {
    /// Our id at the upper platform.
    pub id: GbId,
    pub info: DeviceInfo,
    /// Only this host's requests are served.
    pub upper_host: IpAddr,
    /// The other hosts to which it may have pictures sent.
    pub media_hosts: Vec<IpAddr>,
    pub is_tcp: bool,
    pub expires_s: u32,
    pub keepalive_s: u32,
    pub streams_max: usize,
    pub allows_steering: bool,
}

/// The cascade's number for a request of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct UpwardId(pub u64);

#[derive(Debug, Clone)]
pub enum CascadeInput {
    Tick,
    /// All chosen channels, under the ids by which the upper platform knows them.
    Offer(Vec<CatalogItem>),
    /// The presets of those channels that have any.
    OfferPresets(BTreeMap<GbId, Vec<PtzPreset>>),
    /// The final answer. A transaction that timed out is a 408.
    Answered {
        request: UpwardId,
        code: u16,
        expires_s: Option<u32>,
    },
    ConnectionClosed,
    /// `local_time` is ours, in MANSCDP's form.
    Message {
        request: RequestId,
        from: IpAddr,
        message: Box<Manscdp>,
        local_time: String,
    },
    Subscribe {
        request: RequestId,
        from: IpAddr,
        expires_s: u32,
        message: Box<Manscdp>,
    },
    Invite {
        request: RequestId,
        from: IpAddr,
        channel: GbId,
        offer: GbSdp,
    },
    /// Our address for the stream; `None` if there is no picture or no port.
    SourceOpened(SessionId, Option<SocketAddr>),
    Acked(SessionId),
    /// BYE, CANCEL, or the end of the source or of the media connection.
    Ended(SessionId),
    Alarm(GbId, DeviceAlarm),
    /// Ends the streams and the registration for good.
    Stop,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CascadeState {
    Registering,
    Registered,
    /// The SIP status of the failure: 408 for silence, 503 for a lost connection.
    Failed(u16),
    Stopped,
}

/// To be carried out in order.
#[derive(Debug, Clone, PartialEq)]
pub enum CascadeOutput {
    Register {
        request: UpwardId,
        expires_s: u32,
    },
    Message(UpwardId, Box<Manscdp>),
    /// In the dialog of the catalogue's subscription.
    Notify(UpwardId, Box<Manscdp>),
    Reply(RequestId, u16),
    /// A 200 to a SUBSCRIBE.
    Grant {
        request: RequestId,
        expires_s: u32,
        outcome: Box<Manscdp>,
    },
    OpenSource {
        session: SessionId,
        request: RequestId,
        channel: GbId,
        offer: GbSdp,
    },
    Accept {
        session: SessionId,
        request: RequestId,
        answer: GbSdp,
    },
    /// Send PS as the offer asked, beginning with a key frame.
    SendPicture(SessionId),
    /// Closes the source and the port, and ends the dialog if there is one. It may come twice.
    Close(SessionId),
    Command(GbId, ChannelCommand),
    State(CascadeState),
}
