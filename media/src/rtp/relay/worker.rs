//! The thread that moves packets. It sleeps in epoll; under load it gathers for
//! some milliseconds and then takes a few datagrams of each socket in turn, so
//! that a flood on one starves no other and waking up is shared by many. A
//! packet costs one read and one write; no lock and no allocation.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rustix::buffer::spare_capacity;
use rustix::event::{PollFd, PollFlags, Timespec, epoll, poll};
use tokio::sync::mpsc;
use weir_media_host::thread::{SupervisedThread, notify_reliably};

use super::bridge::{DatagramAction, DatagramArrival, RelayBridge};
use super::commands::{LOCAL_TOKEN, RelayCommandQueue, WAKER_TOKEN, parse_token, token};
use super::config::RelayConfig;
use super::peer::{RelayEvent, Side};
use super::stats::add;
use super::transcoder::TranscoderLimit;
use crate::rtp::media_port::{MediaPort, PortKind};

/// Sockets told of at once.
const EPOLL_EVENTS_MAX: usize = 512;
/// Datagrams of one socket in one turn.
const DATAGRAMS_PER_SOCKET_MAX: usize = 4;
/// The same of what comes from this process.
const LOCAL_DATAGRAMS_MAX: usize = 16;
/// The longest that is passed: what an Ethernet carries. One more byte shows
/// that a datagram was longer.
const DATAGRAM_BYTES_MAX: usize = 1_500;
/// Under load: so many packets in so many milliseconds.
const HIGH_LOAD_PACKETS: u32 = 100;
const LOAD_WINDOW_MS: u64 = 100;
/// How often telephones hear converted sound, and how many ticks may be made up for.
const TICK_MS: u64 = 20;
const LATE_TICKS_MAX: u64 = 3;
/// How often silences are looked for.
const SILENCE_CHECK_INTERVAL_MS: u64 = 1_000;
/// What may be heard in one turn before it is told; more grows the list.
const EVENTS_CAPACITY: usize = 64;

struct RelaySlot {
    bridge: RelayBridge,
    pairs: [MediaPort; 2],
}

impl RelaySlot {
    fn port(&self, side: Side) -> &MediaPort {
        let [a, b] = &self.pairs;
        match side {
            Side::A => a,
            Side::B => b,
        }
    }
}

/// The state of one relay thread.
pub(super) struct RelayWorker {
    queue: Arc<RelayCommandQueue>,
    slots: Vec<Option<Box<RelaySlot>>>,
    datagram: Box<[u8; DATAGRAM_BYTES_MAX + 1]>,
    report: Vec<u8>,
    /// Ports at which something from this process waits.
    local: Vec<u64>,
    pending_events: Vec<RelayEvent>,
    events: mpsc::Sender<RelayEvent>,
    began: Instant,
    batch_delay: Timespec,
    silence_ms: u64,
    silence_check_ms: u64,
    load: Load,
    transcoders: TranscoderLimit,
    /// Somebody hears what nobody has sent, converted sound or music, and when next.
    needs_ticks: bool,
    tick_ms: u64,
}

/// Whether many packets come.
#[derive(Default)]
struct Load {
    since_ms: u64,
    packets: u32,
    high: bool,
}

impl Load {
    fn count(&mut self, now_ms: u64, packets: u32) {
        self.packets = self.packets.saturating_add(packets);
        if now_ms.saturating_sub(self.since_ms) >= LOAD_WINDOW_MS {
            self.high = self.packets >= HIGH_LOAD_PACKETS;
            (self.since_ms, self.packets) = (now_ms, 0);
        }
    }
}

fn timespec(duration: Duration) -> Timespec {
    let tv_sec = i64::try_from(duration.as_secs()).unwrap_or(i64::MAX);
    Timespec { tv_sec, tv_nsec: i64::from(duration.subsec_nanos()) }
}

fn ms(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

impl RelayWorker {
    pub(super) fn new(
        queue: Arc<RelayCommandQueue>,
        config: RelayConfig,
        began: Instant,
        events: mpsc::Sender<RelayEvent>,
        transcoders: TranscoderLimit,
    ) -> Self {
        Self {
            queue,
            slots: Vec::new(),
            datagram: Box::new([0; DATAGRAM_BYTES_MAX + 1]),
            report: Vec::with_capacity(DATAGRAM_BYTES_MAX),
            local: Vec::new(),
            pending_events: Vec::with_capacity(EVENTS_CAPACITY),
            events,
            began,
            batch_delay: timespec(config.batch_delay),
            silence_ms: ms(config.silence),
            silence_check_ms: 0,
            load: Load::default(),
            transcoders,
            needs_ticks: false,
            tick_ms: 0,
        }
    }

    fn now_ms(&self) -> u64 {
        ms(self.began.elapsed())
    }

    /// Waits, then takes what has come; how many packets that were.
    fn step(&mut self, events: &mut Vec<epoll::Event>) -> u32 {
        let mut packets = 0;
        for round in 0..DATAGRAMS_PER_SOCKET_MAX {
            let timeout = if round == 0 { self.timeout() } else { Some(Duration::ZERO) };
            let timeout = timeout.map(timespec);
            events.clear();
            let found = spare_capacity(events);
            // Interrupted, it comes back here at once.
            if epoll::wait(&self.queue.epoll, found, timeout.as_ref()).is_err() {
                return packets;
            }
            let now_ms = self.now_ms();
            // What was ordered before a packet came holds for it.
            let rung = events.iter().any(|event| event.data.u64() == WAKER_TOKEN);
            if rung {
                self.take_commands();
            }
            for event in &*events {
                packets += match event.data.u64() {
                    WAKER_TOKEN => 0,
                    LOCAL_TOKEN => self.receive_local(now_ms),
                    token => self.receive(now_ms, token),
                };
            }
            if rung || events.is_empty() || !self.load.high {
                break;
            }
        }
        packets
    }

    /// With lanes open there is a silence to be noticed.
    fn timeout(&self) -> Option<Duration> {
        if self.needs_ticks {
            return Some(Duration::from_millis(self.tick_ms.saturating_sub(self.now_ms())));
        }
        let any = self.slots.iter().any(Option::is_some);
        any.then(|| Duration::from_millis(SILENCE_CHECK_INTERVAL_MS))
    }

    /// One datagram of one socket.
    fn receive(&mut self, now_ms: u64, token: u64) -> u32 {
        let (slot, side, port) = parse_token(token);
        // Its command is not read yet.
        let Some(Some(entry)) = self.slots.get(slot) else { return 0 };
        let received = entry.port(side).receive_remote(port, &mut self.datagram[..]);
        received.map_or(0, |received| self.pass(now_ms, slot, side, port, received))
    }

    /// What other parts of this process have sent.
    fn receive_local(&mut self, now_ms: u64) -> u32 {
        let mut tokens = std::mem::take(&mut self.local);
        self.queue.arrivals.read(&mut tokens);
        let mut packets = 0;
        for token in &tokens {
            let (slot, side, port) = parse_token(*token);
            for _ in 0..LOCAL_DATAGRAMS_MAX {
                let Some(Some(entry)) = self.slots.get(slot) else { break };
                let received = entry.port(side).receive_local(port, &mut self.datagram[..]);
                let Some(received) = received else { break };
                packets += self.pass(now_ms, slot, side, port, received);
            }
            // It is told again only after it was empty.
            if let Some(Some(entry)) = self.slots.get(slot)
                && entry.port(side).has_local(port)
            {
                self.queue.arrivals.notify(*token);
            }
        }
        self.local = tokens;
        packets
    }

    /// The datagram that was just read, on its way to the other side.
    fn pass(
        &mut self,
        now_ms: u64,
        slot: usize,
        side: Side,
        port: PortKind,
        (length, from): (usize, SocketAddr),
    ) -> u32 {
        let Some(Some(slot)) = self.slots.get_mut(slot) else { return 0 };
        let RelaySlot { bridge, pairs: [a, b] } = &mut **slot;
        let there = match side {
            Side::A => b,
            Side::B => a,
        };
        let counters = &self.queue.counters;
        let datagram = match self.datagram.get_mut(..length) {
            Some(datagram) if length <= DATAGRAM_BYTES_MAX => datagram,
            Some(_) | None => {
                add(&counters.malformed, 1);
                return 1;
            }
        };
        let (report, events) = (&mut self.report, &mut self.pending_events);
        let arrival = DatagramArrival { now_ms, side, port, from };
        let sent = match bridge.handle_datagram(arrival, datagram, report, events) {
            DatagramAction::ForwardRtp(to) => {
                bridge.note_sent(side, datagram);
                there.send(PortKind::Rtp, datagram, to)
            }
            DatagramAction::ForwardKey(to, length) => {
                bridge.note_sent(side, datagram);
                there.send(PortKind::Rtp, datagram.get(..length).unwrap_or_default(), to)
            }
            DatagramAction::ForwardRtcp(to) => there.send(PortKind::Rtcp, report, to),
            DatagramAction::Discarded => return one(&counters.discarded),
            DatagramAction::Transcoded => return one(&counters.forwarded),
            DatagramAction::UnknownSource => return one(&counters.unknown_sources),
            DatagramAction::Malformed => return one(&counters.malformed),
            DatagramAction::UnknownPayload => return one(&counters.unknown_payloads),
        };
        one(if sent { &counters.forwarded } else { &counters.send_errors })
    }

    /// What lanes have ordered since.
    fn take_commands(&mut self) {
        for (number, command) in self.queue.read() {
            let Ok(at) = usize::try_from(number) else { continue };
            if self.slots.len() <= at {
                self.slots.resize_with(at + 1, || None);
            }
            let Some(slot) = self.slots.get_mut(at) else { continue };
            if let Some(open) = command.open {
                let (bridge, pairs) = *open;
                for (side, pair) in [Side::A, Side::B].into_iter().zip(&pairs) {
                    for port in [PortKind::Rtp, PortKind::Rtcp] {
                        pair.set_waker(port, &self.queue.arrivals, token(number, side, port));
                    }
                }
                *slot = Some(Box::new(RelaySlot { bridge, pairs }));
            }
            if command.close {
                // The sockets close before the slot can be given out again.
                *slot = None;
                self.queue.release(number);
                continue;
            }
            if let Some(slot) = slot {
                let targets = command.targets.iter().any(Option::is_some);
                for (side, target) in [Side::A, Side::B].into_iter().zip(command.targets) {
                    if let Some(target) = target {
                        slot.bridge.set_target(side, target);
                    }
                }
                if targets {
                    slot.bridge.update_transcoder(&self.transcoders);
                }
                command.overlay.into_iter().for_each(|command| slot.bridge.overlay(command));
                command.keys.into_iter().for_each(|(side, key)| slot.bridge.send_key(side, key));
                for (side, music) in [Side::A, Side::B].into_iter().zip(command.music) {
                    if let Some(music) = music {
                        slot.bridge.play(side, music);
                    }
                }
            }
        }
        let before = self.needs_ticks;
        self.needs_ticks = self.slots.iter().flatten().any(|slot| slot.bridge.needs_ticks());
        if !before {
            self.tick_ms = self.now_ms();
        }
    }

    /// What telephones hear whose sound is converted, or who wait.
    fn tick(&mut self, now_ms: u64) {
        while self.needs_ticks && self.tick_ms <= now_ms {
            let (tick_ms, late) = (self.tick_ms, (now_ms - self.tick_ms) / TICK_MS);
            let left_out = if late > LATE_TICKS_MAX { late } else { 0 };
            for slot in self.slots.iter_mut().flatten().filter(|slot| slot.bridge.needs_ticks()) {
                if left_out > 0 {
                    slot.bridge.skip_ticks(tick_ms, left_out);
                }
                let RelaySlot { bridge, pairs: [a, b] } = &mut **slot;
                let tick_ms = tick_ms + left_out * TICK_MS;
                for (side, there) in [(Side::A, &*b), (Side::B, &*a)] {
                    if let Some(to) = bridge.tick(tick_ms, side, &mut self.report) {
                        bridge.note_sent(side, &self.report);
                        there.send(PortKind::Rtp, &self.report, to);
                    }
                }
            }
            self.tick_ms += (left_out + 1) * TICK_MS;
        }
    }

    fn find_silent(&mut self, now_ms: u64) {
        for slot in self.slots.iter_mut().flatten() {
            slot.bridge.find_silent(now_ms, self.silence_ms, &mut self.pending_events);
        }
    }

    fn send_events(&mut self) {
        for events in self.pending_events.drain(..) {
            if self.events.try_send(events).is_err() {
                add(&self.queue.counters.events_dropped, 1);
            }
        }
    }
}

impl SupervisedThread for RelayWorker {
    fn live(&mut self) {
        let mut events = Vec::with_capacity(EPOLL_EVENTS_MAX);
        while !self.queue.is_stopped() {
            #[cfg(test)]
            self.queue.restarts.panic_if_tripped();
            if self.load.high {
                let mut bell = [PollFd::new(&self.queue.waker, PollFlags::IN)];
                // Whoever rings is not kept waiting.
                let _ = poll(&mut bell, Some(&self.batch_delay));
            }
            let packets = self.step(&mut events);
            let now_ms = self.now_ms();
            self.load.count(now_ms, packets);
            self.tick(now_ms);
            if now_ms.saturating_sub(self.silence_check_ms) >= SILENCE_CHECK_INTERVAL_MS {
                self.silence_check_ms = now_ms;
                self.find_silent(now_ms);
            }
            self.send_events();
        }
    }

    fn is_stopped(&self) -> bool {
        self.queue.is_stopped()
    }

    fn give_up(&mut self) {
        // The sockets close before a slot can be given out again.
        self.slots.clear();
        self.pending_events.clear();
        let lost = self.queue.drop_all().into_iter().map(|call| RelayEvent::Lost { call });
        let untold = notify_reliably(&self.events, lost, || self.queue.is_stopped());
        add(&self.queue.counters.events_dropped, untold);
    }

    fn end(&mut self) {
        self.slots.clear();
        self.queue.end();
    }
}

fn one(counter: &std::sync::atomic::AtomicU64) -> u32 {
    add(counter, 1);
    1
}
