//! The thread that owns all viewers and their one socket. It sleeps until there
//! is a datagram, a command or something due. A datagram finds its viewer by its
//! source; STUN by the name that it carries, and only STUN that proves to know our
//! password makes a source known. To anything else it does not answer at all.

use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::{Duration, Instant};

use rustix::event::{PollFd, PollFlags, Timespec, poll};
use weir_media_host::random::random_u32;
use weir_media_host::thread::SupervisedThread;

use super::commands::{NewViewer, QueuedFrame, ViewerCommandQueue, ViewerQueue};
use super::commands::{ViewerId, ViewerLimits};
use super::demultiplexer;
use super::demultiplexer::{Demultiplexer, NextDatagram};
use super::picture::PictureShared;
use super::publisher::{Publisher, read_delay};
use super::session::{SessionEvents, WebrtcSocket};
use super::slot_viewer::SlotViewer;
use super::stage::PictureBuffer;
use super::stats::add;
use super::viewer::BrowserViewer;

/// A longer key frame would overflow a browser's socket, so it is paced as for a late viewer.
const BURST_PACKETS_MAX: usize = 256;
/// How often the silent are looked for.
const SILENCE_CHECK_INTERVAL: Duration = Duration::from_millis(500);
/// A publisher's timers only send reports, so the thread does not wake for each of them.
const PUBLISHER_TIMER_DELAY: Duration = Duration::from_millis(10);

/// A picture and who watches it.
pub(super) struct ShownPicture {
    picture: Weak<PictureShared>,
    pub(super) buffer: PictureBuffer,
    watchers: Vec<ViewerId>,
    /// How many slots show it.
    pub(super) slots: usize,
}

/// The thread that serves all viewers over one socket.
pub(crate) struct ViewerWorker {
    pub(super) queue: Arc<ViewerCommandQueue>,
    pub(super) wire: WebrtcSocket,
    limits: ViewerLimits,
    viewers: HashMap<ViewerId, BrowserViewer>,
    pub(super) slot_viewers: HashMap<ViewerId, SlotViewer>,
    /// When slots have something to send or to look at.
    pub(super) slots_due: Option<Instant>,
    publishers: HashMap<ViewerId, Publisher>,
    pub(super) demultiplexer: Demultiplexer<ViewerId>,
    pub(super) feeds: HashMap<u64, ShownPicture>,
    looked: Instant,
    /// The port is not read before this.
    reads_at: Instant,
}

/// Why a viewer goes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum ViewerEnd {
    Left,
    Expired,
    Failed,
}

impl ViewerEnd {
    pub(super) fn of(events: &SessionEvents) -> Option<Self> {
        if events.failed { Some(Self::Failed) } else { events.left.then_some(Self::Left) }
    }
}

/// A picture is known from its first viewer or its first frame on.
pub(super) fn shown<'a>(
    feeds: &'a mut HashMap<u64, ShownPicture>,
    picture: &Arc<PictureShared>,
) -> &'a mut ShownPicture {
    feeds.entry(picture.id).or_insert_with(|| ShownPicture {
        picture: Arc::downgrade(picture),
        buffer: PictureBuffer::new(random_u32()),
        watchers: Vec::new(),
        slots: 0,
    })
}

impl ViewerWorker {
    pub(crate) fn new(
        queue: Arc<ViewerCommandQueue>,
        wire: WebrtcSocket,
        limits: ViewerLimits,
        now: Instant,
    ) -> Self {
        Self {
            queue,
            wire,
            limits,
            viewers: HashMap::new(),
            slot_viewers: HashMap::new(),
            slots_due: None,
            publishers: HashMap::new(),
            demultiplexer: Demultiplexer::default(),
            feeds: HashMap::new(),
            looked: now,
            reads_at: now,
        }
    }

    fn wait(&self) {
        let due = self.viewers.values().map(|viewer| viewer.session.due);
        let slots = self.slot_viewers.values().map(|viewer| viewer.session.due);
        let pushed = self.publishers.values().map(|publisher| publisher.session.due).min();
        let due = due.chain(slots).chain(self.slots_due);
        let due = due.chain(pushed.map(|due| due + PUBLISHER_TIMER_DELAY));
        let asks = self.feeds.values().filter_map(|shown| shown.buffer.asks_at());
        let now = Instant::now();
        let reads_at = (self.reads_at > now).then_some(self.reads_at);
        let due = due.chain(asks).chain(reads_at);
        let next = due.fold(self.looked + SILENCE_CHECK_INTERVAL, Instant::min);
        let timeout = next.saturating_duration_since(now);
        let timeout = Timespec {
            tv_sec: i64::try_from(timeout.as_secs()).unwrap_or(1),
            tv_nsec: i64::from(timeout.subsec_nanos()),
        };
        let mut both = [
            PollFd::new(&self.queue.bell, PollFlags::IN),
            PollFd::new(&self.wire.socket, PollFlags::IN),
        ];
        let watched = if reads_at.is_some() { &mut both[..1] } else { &mut both[..] };
        // Interrupted, it comes back here at once.
        let _ = poll(watched, Some(&timeout));
    }

    fn handle_commands(&mut self, now: Instant, commands: ViewerQueue) {
        for newcomer in commands.newcomers {
            self.welcome(now, newcomer);
        }
        for (id, viewer) in commands.slot_viewers {
            self.welcome_slots(id, viewer);
        }
        for (id, pictures) in commands.switches {
            self.switch(now, id, pictures);
        }
        for (id, publisher) in commands.publishers {
            self.demultiplexer.enter(&publisher.session, id);
            self.publishers.insert(id, publisher);
        }
        for id in commands.ended {
            self.end_publisher(now, id);
            self.remove_slots(now, id, ViewerEnd::Left);
            if let Some(viewer) = self.viewers.get_mut(&id) {
                viewer.session.close(now, &self.wire);
                self.remove(id, ViewerEnd::Left);
            }
        }
        for parcel in commands.parcels {
            self.parcel(now, parcel);
        }
    }

    fn end_publisher(&mut self, now: Instant, id: ViewerId) {
        if let Some(mut publisher) = self.publishers.remove(&id) {
            publisher.session.close(now, &self.wire);
            self.demultiplexer.leave(&publisher.session, id);
        }
    }

    fn welcome(&mut self, now: Instant, newcomer: NewViewer) {
        let [first, second, ..] = random_u32().to_be_bytes();
        let viewer = BrowserViewer::new(newcomer, u16::from_be_bytes([first, second]), now);
        shown(&mut self.feeds, &viewer.picture).watchers.push(viewer.id);
        self.demultiplexer.enter(&viewer.session, viewer.id);
        self.viewers.insert(viewer.id, viewer);
    }

    fn parcel(&mut self, now: Instant, mut parcel: QueuedFrame) {
        let shown = shown(&mut self.feeds, &parcel.picture);
        if parcel.gap {
            shown.buffer.forget();
            for id in &shown.watchers {
                if let Some(viewer) = self.viewers.get_mut(id) {
                    viewer.wait();
                }
            }
        }
        let frame = parcel.frame.take().and_then(|frame| match frame.is_sound() {
            true => Some((shown.buffer.hear(&frame)?, frame)),
            false => Some((shown.buffer.show(now, &frame), frame)),
        });
        let mut events = Vec::new();
        for id in &shown.watchers {
            let Some(viewer) = self.viewers.get_mut(id) else { continue };
            if let Some((ticks, frame)) = &frame {
                let is_long = frame.key && frame.payloads.len() > BURST_PACKETS_MAX;
                if is_long && viewer.session.connected() {
                    viewer.begin(now, &mut shown.buffer);
                } else {
                    events.push((*id, viewer.show(now, &self.wire, frame, *ticks)));
                }
            }
            if viewer.waits() {
                shown.buffer.want_key();
            }
        }
        if shown.slots > 0 {
            if parcel.gap {
                self.interrupt_slots(now, parcel.picture.id);
            }
            if let Some((ticks, frame)) = frame.filter(|(_, frame)| !frame.is_sound()) {
                self.show_in_slots(now, parcel.picture.id, &frame, ticks);
            }
        }
        for (id, events) in events {
            self.heed(now, id, &events);
        }
    }

    /// Returns how many there were.
    fn datagrams(&mut self, now: Instant) -> usize {
        let mut buffer = demultiplexer::BUFFER;
        for count in 0..demultiplexer::DATAGRAMS_PER_READ_MAX {
            let (call, length) = match self.demultiplexer.next(&self.wire, &mut buffer) {
                NextDatagram::Nothing => return count,
                NextDatagram::Nobody => continue,
                NextDatagram::Of(call, length) => (call, length),
            };
            let datagram = buffer.get(..length).unwrap_or_default();
            if let Some(publisher) = self.publishers.get_mut(&call.id) {
                let session = &mut publisher.session;
                let (accepted, events) = session.receive(now, &self.wire, call.from, datagram);
                self.demultiplexer.answered(&self.wire, &call, session, accepted);
                if !publisher.heed(now, &self.wire, &events) {
                    self.end_publisher(now, call.id);
                }
            }
            if let Some(viewer) = self.slot_viewers.get_mut(&call.id) {
                let session = &mut viewer.session;
                let (accepted, events) = session.receive(now, &self.wire, call.from, datagram);
                self.demultiplexer.answered(&self.wire, &call, session, accepted);
                self.heed_slots(now, call.id, &events);
            }
            let Some(viewer) = self.viewers.get_mut(&call.id) else { continue };
            let (accepted, events) = viewer.receive(now, &self.wire, call.from, datagram);
            self.demultiplexer.answered(&self.wire, &call, &mut viewer.session, accepted);
            self.heed(now, call.id, &events);
        }
        demultiplexer::DATAGRAMS_PER_READ_MAX
    }

    fn due(&mut self, now: Instant) {
        let mut over = Vec::new();
        for (id, publisher) in self.publishers.iter_mut().filter(|one| one.1.session.due <= now) {
            let events = publisher.session.tick(now, &self.wire);
            over.extend((!publisher.heed(now, &self.wire, &events)).then_some(*id));
        }
        over.into_iter().for_each(|id| self.end_publisher(now, id));
        let due = self.viewers.values().filter(|viewer| viewer.session.due <= now);
        let due: Vec<ViewerId> = due.map(|viewer| viewer.id).collect();
        for id in due {
            let Some(viewer) = self.viewers.get_mut(&id) else { continue };
            let shown = self.feeds.get_mut(&viewer.picture.id);
            let events = match shown.filter(|_| viewer.is_catching_up()) {
                Some(shown) => viewer.catch_up(now, &self.wire, &mut shown.buffer),
                None => viewer.tick(now, &self.wire),
            };
            self.heed(now, id, &events);
        }
    }

    fn heed(&mut self, now: Instant, id: ViewerId, events: &SessionEvents) {
        if let Some(why) = ViewerEnd::of(events) {
            return self.remove(id, why);
        }
        let Some(viewer) = self.viewers.get_mut(&id) else { return };
        let Some(shown) = self.feeds.get_mut(&viewer.picture.id) else { return };
        if !events.key_requests.is_empty() {
            shown.buffer.want_key();
        }
        if events.connected {
            add(&self.queue.counters.connected, 1);
            viewer.begin(now, &mut shown.buffer);
            let picture = viewer.picture.clone();
            self.count(&picture);
        }
    }

    /// Tells a picture how many watch it.
    pub(super) fn count(&self, picture: &PictureShared) {
        let Some(shown) = self.feeds.get(&picture.id) else { return };
        let watchers = shown.watchers.iter().filter_map(|id| self.viewers.get(id));
        let connected = watchers.filter(|viewer| viewer.session.connected()).count();
        picture.set_viewers(connected + shown.slots);
    }

    fn remove(&mut self, id: ViewerId, why: ViewerEnd) {
        if let Some(viewer) = self.viewers.remove(&id) {
            shown(&mut self.feeds, &viewer.picture).watchers.retain(|watcher| *watcher != id);
            self.count(&viewer.picture);
            self.demultiplexer.leave(&viewer.session, id);
        }
        self.note_end(id, why);
    }

    pub(super) fn note_end(&self, id: ViewerId, why: ViewerEnd) {
        let counters = &self.queue.counters;
        match why {
            ViewerEnd::Left => {}
            ViewerEnd::Expired => add(&counters.expired, 1),
            ViewerEnd::Failed => add(&counters.failed, 1),
        }
        self.queue.gone(id);
    }

    fn look(&mut self, now: Instant) {
        let (connect, silence) = (self.limits.connect, self.limits.silence);
        let gone =
            self.viewers.values().filter(|viewer| viewer.session.expired(now, connect, silence));
        let gone: Vec<ViewerId> = gone.map(|viewer| viewer.id).collect();
        for id in gone {
            self.remove(id, ViewerEnd::Expired);
        }
        let gone =
            self.slot_viewers.iter().filter(|one| one.1.session.expired(now, connect, silence));
        for id in gone.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.remove_slots(now, id, ViewerEnd::Expired);
        }
        let gone = self.publishers.iter().filter(|(_, publisher)| publisher.has_expired(now));
        for id in gone.map(|(id, _)| *id).collect::<Vec<_>>() {
            self.end_publisher(now, id);
        }
        self.feeds.retain(|_, shown| shown.picture.strong_count() > 0);
    }

    fn close_sessions(&mut self) {
        let now = Instant::now();
        let sessions = (self.viewers.values_mut().map(|viewer| &mut viewer.session))
            .chain(self.slot_viewers.values_mut().map(|viewer| &mut viewer.session))
            .chain(self.publishers.values_mut().map(|publisher| &mut publisher.session));
        sessions.for_each(|session| session.close(now, &self.wire));
    }

    /// Tells pictures that a key frame is wanted.
    fn ask(&mut self, now: Instant) {
        for shown in self.feeds.values_mut() {
            if shown.buffer.ask(now)
                && let Some(picture) = shown.picture.upgrade()
            {
                picture.ask_for_key();
                add(&self.queue.counters.keys_asked, 1);
            }
        }
    }
}

impl SupervisedThread for ViewerWorker {
    fn live(&mut self) {
        while !self.queue.is_stopped() {
            #[cfg(test)]
            self.queue.restarts.panic_if_tripped();
            self.wait();
            let now = Instant::now();
            let commands = self.queue.read();
            self.handle_commands(now, commands);
            if now >= self.reads_at {
                let count = self.datagrams(now);
                self.reads_at = now + read_delay(self.publishers.len(), count);
            }
            self.due(now);
            self.serve_slots(now);
            if now.saturating_duration_since(self.looked) >= SILENCE_CHECK_INTERVAL {
                self.looked = now;
                self.look(now);
            }
            self.ask(now);
        }
    }

    fn is_stopped(&self) -> bool {
        self.queue.is_stopped()
    }

    /// Browsers are told, and come again by themselves.
    fn give_up(&mut self) {
        self.close_sessions();
        for shown in self.feeds.values() {
            shown.picture.upgrade().inspect(|picture| picture.set_viewers(0));
        }
        self.viewers.clear();
        self.slot_viewers.clear();
        self.publishers.clear();
        self.feeds.clear();
        self.demultiplexer = Demultiplexer::default();
        let gone = self.queue.give_up();
        add(&self.queue.counters.failed, u64::try_from(gone).unwrap_or(u64::MAX));
    }

    fn end(&mut self) {
        self.close_sessions();
        self.queue.close();
    }
}
