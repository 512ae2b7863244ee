//! What passes between the platform and its driver. The driver owns SIP's transactions, dialogs
//! and digest, so each request comes here once, and a REGISTER only after its password was right.

use core::net::{IpAddr, SocketAddr};

use super::fault::{LiveFault, OfflineReason, TalkFault};
use super::sender::SenderFilter;
use crate::id::GbId;
use crate::manscdp::{CatalogItem, DeviceAlarm, DeviceInfo, Manscdp, MobilePosition, PtzPreset};
use crate::ptz::PtzCommand;
use crate::sdp::{GbPayload, GbSdp, GbTransport};

/// The driver's number for a request that waits for its answer.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct RequestId(pub u64);

/// One media port and its dialog. A machine never uses a number twice.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct SessionId(pub u64);

/// Where a request really came from. Behind a NAT, Via and Contact lead nowhere.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DeviceFlow {
    pub address: SocketAddr,
    /// `None` over UDP.
    pub connection: Option<u64>,
}

/// When a device is ready for the sound of talk-back.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TalkOrder {
    /// Dahua: as soon as the 200 is sent.
    AfterAnswer,
    /// Hikvision, and the standard.
    AfterAck,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DeviceSettings {
    /// As set in the device.
    pub keepalive_s: u32,
    /// Our side of its streams. `None`: TCP is tried first, then UDP.
    pub transport: Option<GbTransport>,
    /// A lower platform's media server, if it sends from an address that its SDP does not name.
    pub media_host: Option<IpAddr>,
    pub position_interval_s: Option<u32>,
    /// Most devices report alarms unasked.
    pub subscribes_alarms: bool,
    /// `None` goes by the maker.
    pub talk_order: Option<TalkOrder>,
    pub talk_packet_ms: u16,
}

impl Default for DeviceSettings {
    fn default() -> Self {
        Self {
            keepalive_s: 60,
            transport: None,
            media_host: None,
            position_interval_s: None,
            subscribes_alarms: false,
            talk_order: None,
            talk_packet_ms: 20,
        }
    }
}

#[derive(Debug, Clone, Copy)]
pub struct DeviceRegistration {
    pub device: GbId,
    pub flow: DeviceFlow,
    /// As granted; 0 ends the registration.
    pub expires_s: u32,
    /// Its Via names another address than it came from.
    pub is_behind_nat: bool,
    /// Its Call-ID is new, so it may have restarted and lost our subscriptions.
    pub is_fresh: bool,
}

/// A channel's id is unique only in its device: makers ship the same one in every camera.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct ChannelKey {
    pub device: GbId,
    pub channel: GbId,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct LiveKey {
    pub channel: ChannelKey,
    /// 0 is the main stream.
    pub stream: u8,
}

#[derive(Debug, Clone, PartialEq)]
pub struct ListedChannel {
    pub item: CatalogItem,
    /// The device no longer lists it.
    pub is_absent: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum SubscriptionTopic {
    Catalog,
    Alarms,
    Positions,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ChannelCommand {
    Steer(PtzCommand),
    KeyFrame,
    ListPresets,
}

#[derive(Debug, Clone)]
pub enum PlatformInput {
    Tick,
    /// Admits a device, or changes its settings.
    Configure(GbId, DeviceSettings),
    /// A configured device's channels, as they were stored.
    Restore(GbId, Vec<ListedChannel>),
    Remove(GbId),
    /// Its registration holds no longer, as when its password has changed.
    Expire(GbId),
    Registered(DeviceRegistration),
    ConnectionClosed(u64),
    /// A MESSAGE or NOTIFY. `from` is the user in its From.
    Message {
        request: RequestId,
        from: GbId,
        flow: DeviceFlow,
        message: Box<Manscdp>,
    },
    /// The answer to a SUBSCRIBE; `None` if it was refused or timed out.
    Subscribed {
        device: GbId,
        topic: SubscriptionTopic,
        granted_s: Option<u32>,
    },
    RefreshCatalog(GbId),
    Command(ChannelKey, ChannelCommand),
    /// The stream is wanted until [`Self::Unwatch`], and is tried again after each failure.
    Watch(LiveKey),
    Unwatch(LiveKey),
    Talk(ChannelKey),
    StopTalk(ChannelKey),
    /// The address as the device can reach it; `None` if no port is free.
    PortOpened(SessionId, Option<SocketAddr>),
    /// Our INVITE got a 200, which the driver acknowledges. `None` if its SDP is unreadable.
    Answered(SessionId, Option<GbSdp>),
    Refused(SessionId, u16),
    /// The port's filter admits packets: said at the first, then about once a second.
    Heard {
        session: SessionId,
        ssrc: u32,
    },
    /// The port's filter turns packets away: said at most once a second.
    Stranger(SessionId, IpAddr),
    /// What the device sends is not RTP, or its connection has lost its framing.
    Garbled(SessionId),
    /// A device fetches talk-back. `channel` is from its Subject, if that names one.
    Invite {
        request: RequestId,
        from: GbId,
        flow: DeviceFlow,
        channel: Option<GbId>,
        offer: GbSdp,
    },
    Acked(SessionId),
    /// BYE, CANCEL, or the end of the media connection.
    Ended(SessionId),
}

/// Where and how the sound of talk-back is sent.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TalkMedia {
    pub to: SocketAddr,
    /// Our side of it.
    pub transport: GbTransport,
    pub format: (u8, GbPayload),
    pub ssrc: Option<u32>,
    pub packet_ms: u16,
}

/// To be carried out in order.
#[derive(Debug, Clone, PartialEq)]
pub enum PlatformOutput {
    Reply(RequestId, u16),
    Message {
        to: GbId,
        flow: DeviceFlow,
        message: Box<Manscdp>,
    },
    /// The driver keeps a dialog for each device and topic, and begins another if `is_new`.
    Subscribe {
        topic: SubscriptionTopic,
        flow: DeviceFlow,
        expires_s: u32,
        is_new: bool,
        query: Box<Manscdp>,
    },
    /// An empty line, which keeps a NAT's mapping.
    Ping(DeviceFlow),
    /// `request` is the INVITE that the session will answer, if it is the device that calls.
    OpenPort {
        session: SessionId,
        request: Option<RequestId>,
        transport: GbTransport,
        toward: DeviceFlow,
        filter: SenderFilter,
    },
    /// For [`SenderFilter::allow`].
    AllowSender(SessionId, IpAddr),
    Invite {
        session: SessionId,
        key: LiveKey,
        flow: DeviceFlow,
        offer: GbSdp,
    },
    Accept {
        session: SessionId,
        request: RequestId,
        answer: GbSdp,
    },
    SendSound {
        session: SessionId,
        channel: ChannelKey,
        media: TalkMedia,
    },
    /// Closes the port and ends what there is of the dialog, by CANCEL or BYE. It may come twice.
    Close(SessionId),
    Event(PlatformEvent),
}

/// What the rest of the node is told.
#[derive(Debug, Clone, PartialEq)]
pub enum PlatformEvent {
    Online(GbId),
    Offline(GbId, OfflineReason),
    /// Not admitted, because the platform holds all the devices that it can.
    TooManyDevices(GbId),
    Described(GbId, DeviceInfo),
    /// A channel is new or has changed.
    Channel(GbId, Box<ListedChannel>),
    CatalogEnded {
        device: GbId,
        received: u32,
        total: Option<u32>,
        is_whole: bool,
    },
    SubscriptionFailed(GbId, SubscriptionTopic),
    Alarm(ChannelKey, DeviceAlarm),
    Position(ChannelKey, MobilePosition),
    Presets(ChannelKey, Vec<PtzPreset>),
    /// The device is offline.
    CommandNotSent(ChannelKey, ChannelCommand),
    Playing {
        key: LiveKey,
        transport: GbTransport,
        ssrc: u32,
    },
    /// A fault for each transport that was tried, in order.
    LiveFailed(LiveKey, Vec<LiveFault>),
    TalkFailed(ChannelKey, TalkFault),
}
