//! The platform at which devices register. A lower platform is a device with many channels.

mod catalog;
mod devices;
mod fault;
mod io;
mod live;
mod reports;
mod sender;
mod talk;
#[cfg(test)]
mod tests;
mod timers;

use std::collections::{BTreeMap, BTreeSet};

pub use fault::{LiveFailure, LiveFault, OfflineReason, TalkFault};
pub use io::{
    ChannelCommand, ChannelKey, DeviceFlow, DeviceRegistration, DeviceSettings, ListedChannel,
    LiveKey, PlatformEvent, PlatformInput, PlatformOutput, RequestId, SessionId, SubscriptionTopic,
    TalkMedia, TalkOrder,
};
pub use sender::{SenderFilter, SenderVerdict};

use crate::id::GbId;
use crate::manscdp::{Manscdp, ManscdpBody};
use catalog::CatalogQueue;
use devices::Device;
use live::LiveStream;
use talk::TalkBack;
use timers::{Timer, Timers};

#[derive(Debug)]
pub struct Platform {
    id: GbId,
    now_ms: u64,
    last_sn: u32,
    last_session: u64,
    devices: BTreeMap<GbId, Device>,
    /// The online devices on each TCP connection.
    connections: BTreeMap<u64, BTreeSet<GbId>>,
    /// Channels in all devices together.
    channel_count: usize,
    catalogs: CatalogQueue,
    streams: BTreeMap<LiveKey, LiveStream>,
    live_sessions: BTreeMap<SessionId, LiveKey>,
    talks: BTreeMap<ChannelKey, TalkBack>,
    timers: Timers,
    out: Vec<PlatformOutput>,
}

impl Platform {
    pub fn new(id: GbId) -> Self {
        Self {
            id,
            now_ms: 0,
            last_sn: 0,
            last_session: 0,
            devices: BTreeMap::new(),
            connections: BTreeMap::new(),
            channel_count: 0,
            catalogs: CatalogQueue::default(),
            streams: BTreeMap::new(),
            live_sessions: BTreeMap::new(),
            talks: BTreeMap::new(),
            timers: Timers::default(),
            out: Vec::new(),
        }
    }

    /// When [`PlatformInput::Tick`] is due.
    pub fn next_ms(&self) -> Option<u64> {
        self.timers.next_ms()
    }

    pub fn step(&mut self, now_ms: u64, input: PlatformInput) -> Vec<PlatformOutput> {
        self.now_ms = self.now_ms.max(now_ms);
        self.handle(input);
        while let Some(timer) = self.timers.take_due(self.now_ms) {
            self.fire(timer);
        }
        std::mem::take(&mut self.out)
    }

    fn handle(&mut self, input: PlatformInput) {
        use PlatformInput as In;
        match input {
            In::Tick => {}
            In::Configure(device, settings) => self.configure(device, settings),
            In::Restore(device, channels) => self.restore(device, channels),
            In::Expire(device) => self.end_registration(device, OfflineReason::Expired),
            In::Remove(device) => self.remove(device),
            In::Registered(registration) => self.register(registration),
            In::ConnectionClosed(connection) => self.lose_connection(connection),
            In::Message { request, from, flow, message } => {
                self.receive(request, from, flow, *message);
            }
            In::Subscribed { device, topic, granted_s } => {
                self.take_grant(device, topic, granted_s);
            }
            In::RefreshCatalog(device) => self.queue_catalog(device),
            In::Command(channel, command) => self.command(channel, command),
            In::Watch(key) => self.watch(key),
            In::Unwatch(key) => self.unwatch(key),
            In::Talk(channel) => self.talk(channel),
            In::StopTalk(channel) => self.end_talk(channel, None),
            In::PortOpened(session, address) => match self.talk_in(session) {
                Some(channel) => self.answer_talk(channel, address),
                None => self.invite(session, address),
            },
            In::Answered(session, answer) => self.take_answer(session, answer),
            In::Refused(session, code) => self.fail_session(session, LiveFailure::Refused(code)),
            In::Heard { session, ssrc } => self.hear(session, ssrc),
            In::Garbled(session) => self.fail_session(session, LiveFailure::Garbled),
            In::Stranger(session, host) => self.note_stranger(session, host),
            In::Invite { request, from, flow, channel, offer } => {
                let named = channel.and_then(|channel| self.notice_for(channel, flow));
                match named.or_else(|| self.notice_for(from, flow)) {
                    Some(key) => self.take_invite(request, key, flow, offer),
                    None => self.out.push(PlatformOutput::Reply(request, 403)),
                }
            }
            In::Acked(session) => self.take_ack(session),
            In::Ended(session) => match self.talk_in(session) {
                Some(channel) => self.end_talk(channel, Some(TalkFault::HungUp)),
                None => self.fail_session(session, LiveFailure::HungUp),
            },
        }
    }

    fn fire(&mut self, timer: Timer) {
        match timer {
            Timer::Presence(device) => self.time_out_presence(device),
            Timer::Ping(device) => self.ping(device),
            Timer::Catalog(device) => self.time_out_catalog(device),
            Timer::CatalogPace => self.query_catalogs(),
            Timer::Subscription(device, topic) => self.subscribe(device, topic),
            Timer::Live(key) => self.time_out_live(key),
            Timer::Talk(channel) => self.time_out_talk(channel),
        }
    }

    fn command(&mut self, key: ChannelKey, command: ChannelCommand) {
        let body = match command {
            ChannelCommand::Steer(steering) => ManscdpBody::Ptz(steering),
            ChannelCommand::KeyFrame => ManscdpBody::KeyFrame,
            ChannelCommand::ListPresets => ManscdpBody::PresetQuery,
        };
        if self.ask(key, body).is_none() {
            self.tell(PlatformEvent::CommandNotSent(key, command));
        }
    }

    /// Returns the `SN` that was sent, or `None` if the device is offline.
    fn ask(&mut self, key: ChannelKey, body: ManscdpBody) -> Option<u32> {
        let flow = self.flow(key.device)?;
        let sn = self.next_sn();
        let message = Box::new(Manscdp { sn, device: key.channel, body });
        self.out.push(PlatformOutput::Message { to: key.channel, flow, message });
        Some(sn)
    }

    /// Never 0, and it fits the signed integer in which devices keep it.
    fn next_sn(&mut self) -> u32 {
        self.last_sn = self.last_sn % 0x7fff_ffff + 1;
        self.last_sn
    }

    fn next_session(&mut self) -> SessionId {
        self.last_session += 1;
        SessionId(self.last_session)
    }

    fn tell(&mut self, event: PlatformEvent) {
        self.out.push(PlatformOutput::Event(event));
    }

    fn wait(&mut self, timer: Timer, delay_ms: u64) {
        self.timers.set(timer, self.now_ms.saturating_add(delay_ms));
    }
}
