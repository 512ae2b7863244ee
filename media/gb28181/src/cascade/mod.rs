//! The cascade to one upper platform, at which we register as a device with the chosen channels.

mod io;
mod queries;
mod streams;
#[cfg(test)]
mod tests;
mod upward;

use std::collections::{BTreeMap, VecDeque};

pub use io::{CascadeConfig, CascadeInput, CascadeOutput, CascadeState, UpwardId};

use crate::id::GbId;
use crate::manscdp::{CatalogItem, Manscdp, ManscdpBody, PtzPreset};
use crate::platform::SessionId;
use streams::UpwardStream;
use upward::PendingRequest;

#[derive(Debug)]
pub struct Cascade {
    config: CascadeConfig,
    now_ms: u64,
    last_number: u64,
    state: CascadeState,
    register_ms: Option<u64>,
    keepalive_ms: Option<u64>,
    register_failures: u32,
    missed_keepalives: u32,
    pending: BTreeMap<UpwardId, PendingRequest>,
    /// The pages of the catalogue that are still to be sent, and notices of its changes.
    pages: VecDeque<Manscdp>,
    /// Alarms also wait here while the upper platform is away.
    alarms: VecDeque<Manscdp>,
    channels: BTreeMap<GbId, CatalogItem>,
    presets: BTreeMap<GbId, Vec<PtzPreset>>,
    subscribed_until_ms: u64,
    /// The channels that are being moved, and when each is stopped.
    moving: BTreeMap<GbId, u64>,
    streams: BTreeMap<SessionId, UpwardStream>,
    out: Vec<CascadeOutput>,
}

impl Cascade {
    /// It registers at its first step.
    pub fn new(config: CascadeConfig) -> Self {
        Self {
            config,
            now_ms: 0,
            last_number: 0,
            state: CascadeState::Registering,
            register_ms: Some(0),
            keepalive_ms: None,
            register_failures: 0,
            missed_keepalives: 0,
            pending: BTreeMap::new(),
            pages: VecDeque::new(),
            alarms: VecDeque::new(),
            channels: BTreeMap::new(),
            presets: BTreeMap::new(),
            subscribed_until_ms: 0,
            moving: BTreeMap::new(),
            streams: BTreeMap::new(),
            out: Vec::new(),
        }
    }

    /// When [`CascadeInput::Tick`] is due.
    pub fn next_ms(&self) -> Option<u64> {
        let requests = self.pending.values().map(|request| request.until_ms);
        let streams = self.streams.values().filter_map(|stream| stream.until_ms);
        let others = self.register_ms.into_iter().chain(self.keepalive_ms);
        requests.chain(streams).chain(others).chain(self.moving.values().copied()).min()
    }

    pub fn step(&mut self, now_ms: u64, input: CascadeInput) -> Vec<CascadeOutput> {
        use CascadeInput as In;
        self.now_ms = self.now_ms.max(now_ms);
        match input {
            In::Tick => {}
            In::Offer(channels) => self.offer(channels),
            In::OfferPresets(presets) => self.presets = presets,
            In::Answered { request, code, expires_s } => self.take_answer(request, code, expires_s),
            In::ConnectionClosed if self.state == CascadeState::Registered => self.fail(503),
            In::ConnectionClosed => {}
            In::Message { request, from, .. }
            | In::Subscribe { request, from, .. }
            | In::Invite { request, from, .. }
                if !self.serves(from) =>
            {
                self.out.push(CascadeOutput::Reply(request, 403));
            }
            In::Message { request, message, local_time, .. } => {
                self.receive(request, *message, local_time);
            }
            In::Subscribe { request, expires_s, message, .. } => {
                self.take_subscription(request, expires_s, *message);
            }
            In::Invite { request, channel, offer, .. } => self.take_invite(request, channel, offer),
            In::SourceOpened(session, address) => self.answer(session, address),
            In::Acked(session) => self.take_ack(session),
            In::Ended(session) => self.close(session, 487),
            In::Alarm(channel, alarm) => self.queue_alarm(channel, alarm),
            In::Stop => self.stop(),
        }
        let now_ms = self.now_ms;
        self.close_streams(|stream| stream.until_ms.is_some_and(|until_ms| until_ms <= now_ms));
        self.stop_moving(|_, until_ms| until_ms <= now_ms);
        self.send_due();
        std::mem::take(&mut self.out)
    }

    /// Not only while registered: the first query may overtake the 200 to our REGISTER.
    fn serves(&self, from: core::net::IpAddr) -> bool {
        let is_upper = from.to_canonical() == self.config.upper_host.to_canonical();
        is_upper && self.state != CascadeState::Stopped
    }

    fn next_number(&mut self) -> u64 {
        self.last_number += 1;
        self.last_number
    }

    fn notice(&mut self, device: GbId, body: ManscdpBody) -> Manscdp {
        Manscdp { sn: (self.next_number() % 0x7fff_ffff) as u32 + 1, device, body }
    }
}
