//! The thread that carries all sound of consoles. It sleeps until there is a
//! datagram of a browser, a command or something due; while a call talks it looks
//! at the relay's side every 5 ms, and every 20 ms, by an absolute clock, lets
//! telephones hear what browsers said. It refuses to make up for more than a short
//! stall.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use str0m::rtp::RtpPacket;
use weir_media_host::random::random_u32;
use weir_media_host::thread::SupervisedThread;
use weir_video::webrtc::demultiplexer;
use weir_video::webrtc::demultiplexer::{Demultiplexer, NextDatagram};
use weir_video::webrtc::session::{SessionEvents, WebrtcSocket};
use weir_video::webrtc::stats::add;

use super::action::LineId;
use super::browser_audio::TICK_MS;
use super::browser_audio::{BrowserAudio, BrowserPacket};
use super::browser_line::BrowserLine;
use super::commands::SoftphoneLimits;
use super::commands::{
    BrowserConnection, CallAudioPort, NewLine, SoftphoneCommand, SoftphoneCommandQueue,
};
use crate::intersite::audio::wire::DATAGRAM_MAX;

/// Between two looks at the relay's side, while somebody talks.
const RELAY_POLL_INTERVAL_MS: u64 = 5;

/// Ticks that are made up for after a stall: 100 ms.
const CATCH_UP_TICKS_MAX: u64 = 5;
/// How often the silent are looked for.
const SILENCE_CHECK_INTERVAL: Duration = Duration::from_millis(500);

/// The thread that carries the audio of all consoles.
pub(super) struct SoftphoneWorker {
    queue: Arc<SoftphoneCommandQueue>,
    wire: WebrtcSocket,
    limits: SoftphoneLimits,
    lines: BTreeMap<LineId, BrowserLine>,
    demultiplexer: Demultiplexer<LineId>,
    strands: BTreeMap<u64, BrowserAudio>,
    /// When audio is next due; `None` while no call is connected.
    tick_ms: Option<u64>,
    looked: Instant,
}

/// Why a line goes.
#[derive(Clone, Copy, PartialEq, Eq)]
enum LineClosing {
    Left,
    Expired,
    Failed,
}

impl SoftphoneWorker {
    pub(super) fn new(
        queue: Arc<SoftphoneCommandQueue>,
        wire: WebrtcSocket,
        limits: SoftphoneLimits,
        now: Instant,
    ) -> Self {
        Self {
            queue,
            wire,
            limits,
            lines: BTreeMap::new(),
            demultiplexer: Demultiplexer::default(),
            strands: BTreeMap::new(),
            tick_ms: None,
            looked: now,
        }
    }

    fn talks(&self) -> bool {
        self.strands.values().any(|strand| strand.plugged().is_some())
    }

    fn wait(&self) {
        let due = self.lines.values().map(|line| line.session.due);
        let next = due.chain([self.looked + SILENCE_CHECK_INTERVAL]).min();
        let mut timeout =
            next.map_or(SILENCE_CHECK_INTERVAL, |at| at.saturating_duration_since(Instant::now()));
        if self.talks() {
            let now = self.queue.began.elapsed();
            let next_ms =
                (self.queue.now_ms() / RELAY_POLL_INTERVAL_MS + 1) * RELAY_POLL_INTERVAL_MS;
            timeout = timeout.min(Duration::from_millis(next_ms).saturating_sub(now));
        }
        let timeout = Timespec {
            tv_sec: i64::try_from(timeout.as_secs()).unwrap_or(1),
            tv_nsec: i64::from(timeout.subsec_nanos()),
        };
        let mut both = [
            PollFd::new(&self.queue.bell, PollFlags::IN),
            PollFd::new(&self.wire.socket, PollFlags::IN),
        ];
        // Interrupted, it comes back here at once.
        let _ = poll(&mut both, Some(&timeout));
    }

    fn handle_command(&mut self, now: Instant, command: SoftphoneCommand) {
        match command {
            SoftphoneCommand::Welcome(newcomer) => self.welcome(now, newcomer),
            SoftphoneCommand::End(id) => {
                if let Some(line) = self.lines.get_mut(&id) {
                    line.session.close(now, &self.wire);
                    self.remove(id, LineClosing::Left);
                }
            }
            SoftphoneCommand::Open { audio_id, pair, first } => {
                self.strands.insert(audio_id, BrowserAudio::new(pair, first));
            }
            SoftphoneCommand::Join { audio_id, telephone, towards } => {
                let strand = self.strands.get_mut(&audio_id);
                if let Some(Err(error)) = strand.map(|strand| strand.join(telephone, towards)) {
                    tracing::warn!(%error, "a console's call has no sound");
                }
            }
            SoftphoneCommand::Plug { audio_id, plug } => {
                if let Some(strand) = self.strands.get_mut(&audio_id) {
                    strand.plug(plug);
                }
            }
            SoftphoneCommand::Press { audio_id, keys } => {
                if let Some(strand) = self.strands.get_mut(&audio_id) {
                    strand.press(&keys);
                }
            }
            SoftphoneCommand::Close { audio_id } => drop(self.strands.remove(&audio_id)),
        }
    }

    fn welcome(&mut self, now: Instant, newcomer: NewLine) {
        let id = newcomer.id;
        let [first, second, ..] = random_u32().to_be_bytes();
        let line =
            BrowserLine::new(newcomer, u16::from_be_bytes([first, second]), random_u32(), now);
        self.demultiplexer.enter(&line.session, id);
        self.lines.insert(id, line);
    }

    fn datagrams(&mut self, now: Instant) {
        let mut buffer = demultiplexer::BUFFER;
        for _ in 0..demultiplexer::DATAGRAMS_PER_READ_MAX {
            let (call, length) = match self.demultiplexer.next(&self.wire, &mut buffer) {
                NextDatagram::Nothing => return,
                NextDatagram::Nobody => continue,
                NextDatagram::Of(call, length) => (call, length),
            };
            let Some(line) = self.lines.get_mut(&call.id) else { continue };
            let datagram = buffer.get(..length).unwrap_or_default();
            let (accepted, events) = line.receive(now, &self.wire, call.from, datagram);
            self.demultiplexer.answered(&self.wire, &call, &mut line.session, accepted);
            self.heed(call.id, &events);
        }
    }

    /// What relays have sent goes to browsers.
    fn listen(&mut self, now: Instant) {
        let now_ms = self.queue.now_ms();
        let mut datagram = [0; DATAGRAM_MAX + 1];
        let mut packet: Vec<(LineId, u64, BrowserPacket)> = Vec::new();
        for (audio_id, strand) in &mut self.strands {
            let plug = strand.plugged();
            strand.listen(now_ms, &mut datagram, |what| {
                packet.extend(plug.map(|CallAudioPort { line, .. }| (line, *audio_id, what)));
            });
        }
        for (id, audio_id, what) in packet {
            let Some(line) = self.lines.get_mut(&id) else { continue };
            let events = line.hear(now, &self.wire, audio_id, what);
            add(&self.queue.counters.heard, 1);
            self.heed(id, &events);
        }
    }

    /// All 20 ms that are due by now.
    fn ticks(&mut self) {
        if !self.talks() {
            self.tick_ms = None;
            return;
        }
        let now_ms = self.queue.now_ms();
        let next_ms = *self.tick_ms.get_or_insert((now_ms / TICK_MS + 1) * TICK_MS);
        let Some(late_ms) = now_ms.checked_sub(next_ms) else { return };
        let missed = late_ms / TICK_MS;
        for n in missed.saturating_sub(CATCH_UP_TICKS_MAX)..=missed {
            let tick_ms = next_ms + n * TICK_MS;
            self.strands.values_mut().for_each(|strand| strand.tick(tick_ms));
        }
        self.tick_ms = Some(next_ms + (missed + 1) * TICK_MS);
    }

    fn due(&mut self, now: Instant) {
        let due = self.lines.iter().filter(|(_, line)| line.session.due <= now);
        let due: Vec<LineId> = due.map(|(id, _)| *id).collect();
        for id in due {
            let Some(line) = self.lines.get_mut(&id) else { continue };
            let events = line.session.tick(now, &self.wire);
            self.heed(id, &events);
        }
    }

    fn heed(&mut self, id: LineId, events: &SessionEvents) {
        if events.failed || events.left {
            return self
                .remove(id, if events.failed { LineClosing::Failed } else { LineClosing::Left });
        }
        if let Some(line) = self.lines.get_mut(&id) {
            line.measured.update(&events.measured);
            if events.connected {
                add(&self.queue.counters.connected, 1);
                line.connection.send_replace(BrowserConnection::Connected);
            }
        }
        self.spoken(id, &events.rtp);
    }

    fn spoken(&mut self, id: LineId, packets: &[RtpPacket]) {
        if packets.is_empty() {
            return;
        }
        let now_ms = self.queue.now_ms();
        let heard = |plug: CallAudioPort| plug.line == id && plug.is_sending;
        let strand = self.strands.values_mut().find(|one| one.plugged().is_some_and(heard));
        let Some(strand) = strand else { return };
        for packet in packets {
            strand.say(now_ms, packet);
            add(&self.queue.counters.spoken, 1);
        }
    }

    fn remove(&mut self, id: LineId, why: LineClosing) {
        let counters = &self.queue.counters;
        match why {
            LineClosing::Left => {}
            LineClosing::Expired => add(&counters.expired, 1),
            LineClosing::Failed => add(&counters.failed, 1),
        }
        if let Some(line) = self.lines.remove(&id) {
            self.demultiplexer.leave(&line.session, id);
            line.connection.send_replace(BrowserConnection::Gone);
        }
        self.queue.gone(id);
    }

    fn look(&mut self, now: Instant) {
        let (connect, silence) = (self.limits.connect, self.limits.silence);
        let gone =
            self.lines.iter().filter(|(_, line)| line.session.expired(now, connect, silence));
        let gone: Vec<LineId> = gone.map(|(id, _)| *id).collect();
        for id in gone {
            self.remove(id, LineClosing::Expired);
        }
        self.queue.counters.measured(self.lines.values().map(|line| &line.measured));
    }
}

impl SupervisedThread for SoftphoneWorker {
    fn live(&mut self) {
        while !self.queue.is_stopped() {
            #[cfg(test)]
            self.queue.restarts.panic_if_tripped();
            self.wait();
            let now = Instant::now();
            for command in self.queue.read() {
                self.handle_command(now, command);
            }
            self.datagrams(now);
            self.listen(now);
            self.ticks();
            self.due(now);
            if now.saturating_duration_since(self.looked) >= SILENCE_CHECK_INTERVAL {
                self.looked = now;
                self.look(now);
            }
        }
    }

    fn is_stopped(&self) -> bool {
        self.queue.is_stopped()
    }

    /// Browsers are told, and come again by themselves; their calls have ended.
    fn give_up(&mut self) {
        let now = Instant::now();
        self.lines.values_mut().for_each(|line| line.session.close(now, &self.wire));
        // Desks look for their calls' sound when their line goes, so that goes first.
        self.strands.clear();
        let gone = self.queue.give_up();
        self.lines.clear();
        self.demultiplexer = Demultiplexer::default();
        self.tick_ms = None;
        add(&self.queue.counters.failed, u64::try_from(gone).unwrap_or(u64::MAX));
    }

    fn end(&mut self) {
        let now = Instant::now();
        self.lines.values_mut().for_each(|line| line.session.close(now, &self.wire));
        self.lines.clear();
        self.strands.clear();
        self.queue.shut();
    }
}
