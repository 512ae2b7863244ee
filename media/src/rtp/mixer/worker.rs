//! The thread that mixes. It looks at its sockets when a tick is due, so packets
//! wake nobody; a participant costs one write and mostly one read a tick, and no lock
//! and no allocation.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::mpsc;
use weir_media_host::thread::{SupervisedThread, notify_reliably};

use super::commands::{InputIndex, MixerCommandQueue, RoomIndex};
use super::config::MixerConfig;
use super::event::MixerEvent;
use super::mix::Mix;
use super::network_participant::TickContext;
use super::participant::Participant;
use super::stats::add;
use super::ticks::TickClock;

/// How often silences are looked for, in ticks.
const SILENCE_CHECK_TICKS: u32 = 50;

struct MixerRoom {
    id: u64,
    participants: Vec<(InputIndex, Box<Participant>)>,
}

/// The state of one mixer thread.
pub(super) struct MixerWorker {
    queue: Arc<MixerCommandQueue>,
    rooms: BTreeMap<RoomIndex, MixerRoom>,
    context: TickContext,
    pending_events: Vec<MixerEvent>,
    events: mpsc::Sender<MixerEvent>,
    began: Instant,
    clock: TickClock,
    silence_ms: u64,
    ticks: u32,
}

fn ms(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}

impl MixerWorker {
    pub(super) fn new(
        queue: Arc<MixerCommandQueue>,
        config: MixerConfig,
        began: Instant,
        events: mpsc::Sender<MixerEvent>,
    ) -> Self {
        Self {
            queue,
            rooms: BTreeMap::new(),
            context: TickContext::default(),
            pending_events: Vec::new(),
            events,
            began,
            clock: TickClock::default(),
            silence_ms: ms(config.silence),
            ticks: 0,
        }
    }

    /// A tick, if one is due.
    pub(super) fn step(&mut self, now: Duration) {
        self.context.now_ms = ms(now);
        self.take_commands();
        if self.rooms.is_empty() {
            return;
        }
        let Some(skipped) = self.clock.due(now) else { return };
        let mixes = self.tick(skipped);
        let busy = self.began.elapsed().saturating_sub(now);
        let counters = &self.queue.counters;
        add(&counters.ticks, 1);
        add(&counters.skipped, u64::from(skipped));
        add(&counters.mixes, mixes);
        add(&counters.busy_us, u64::try_from(busy.as_micros()).unwrap_or(0));
        self.send_events();
    }

    fn tick(&mut self, skipped: u32) -> u64 {
        let Self { queue, rooms, context, pending_events, .. } = self;
        let mut mixes = 0;
        for room in rooms.values_mut() {
            for (_, chair) in &mut room.participants {
                if skipped > 0 {
                    chair.skip(skipped);
                }
                chair.receive(context, &queue.counters);
                let (room, participant) = (room.id, chair.id);
                let key = |(digit, method)| MixerEvent::Digit { room, participant, digit, method };
                pending_events.extend(context.keys.drain(..).map(key));
            }
            let mut mix = Mix::of(room.participants.iter().filter_map(|(_, chair)| chair.sound()));
            for (_, chair) in &mut room.participants {
                chair.send(&mut mix, context, &queue.counters);
                mixes += 1;
            }
        }
        self.ticks = self.ticks.wrapping_add(1);
        if self.ticks.is_multiple_of(SILENCE_CHECK_TICKS) {
            self.find_silent();
        }
        mixes
    }

    fn find_silent(&mut self) {
        for room in self.rooms.values_mut() {
            for (_, participant) in &mut room.participants {
                if participant.is_quiet(self.context.now_ms, self.silence_ms) {
                    self.pending_events
                        .push(MixerEvent::Silent { room: room.id, participant: participant.id });
                }
            }
        }
    }

    /// What handles have ordered since.
    fn take_commands(&mut self) {
        for (input, command) in self.queue.read() {
            if let Some((id, participant)) = command.open {
                let new = || MixerRoom { id, participants: Vec::new() };
                let room = self.rooms.entry(command.room).or_insert_with(new);
                room.id = id;
                room.participants.push((input, participant));
            }
            let room = self.rooms.get_mut(&command.room);
            let at =
                |room: &MixerRoom| room.participants.iter().position(|(index, _)| *index == input);
            let Some((room, at)) = room.and_then(|room| at(room).map(|at| (room, at))) else {
                if command.close {
                    // It was lost with all the others.
                    self.queue.release(input);
                }
                continue;
            };
            if command.close {
                // The sockets close before the place can be given out again.
                let (_, participant) = room.participants.swap_remove(at);
                participant.send_bye(&mut self.context);
                drop(participant);
                if room.participants.is_empty() {
                    self.rooms.remove(&command.room);
                }
                self.queue.release(input);
            } else if let Some((_, participant)) = room.participants.get_mut(at) {
                if let Some(target) = command.target {
                    participant.set_target(target);
                }
                if let Some(prompt) = command.prompt {
                    participant.prompt(prompt);
                }
            }
        }
    }

    fn send_events(&mut self) {
        for event in self.pending_events.drain(..) {
            if self.events.try_send(event).is_err() {
                add(&self.queue.counters.events_dropped, 1);
            }
        }
    }
}

impl SupervisedThread for MixerWorker {
    fn live(&mut self) {
        while !self.queue.is_stopped() {
            #[cfg(test)]
            self.queue.restarts.panic_if_tripped();
            self.step(self.began.elapsed());
            if self.rooms.is_empty() {
                self.clock.reset();
                std::thread::park();
            } else {
                std::thread::park_timeout(self.clock.timeout(self.began.elapsed()));
            }
        }
    }

    fn is_stopped(&self) -> bool {
        self.queue.is_stopped()
    }

    fn give_up(&mut self) {
        // The sockets close before a place can be given out again.
        self.rooms.clear();
        self.pending_events.clear();
        self.context = TickContext::default();
        self.clock.reset();
        let lost = self.queue.drop_all().into_iter().map(|room| MixerEvent::Lost { room });
        let untold = notify_reliably(&self.events, lost, || self.queue.is_stopped());
        add(&self.queue.counters.events_dropped, untold);
    }

    fn end(&mut self) {
        for (_, participant) in self.rooms.values().flat_map(|room| &room.participants) {
            participant.send_bye(&mut self.context);
        }
        self.rooms.clear();
        self.queue.end();
    }
}
