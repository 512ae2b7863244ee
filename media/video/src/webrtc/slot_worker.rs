//! The part of the viewers' thread that serves slots. A turn of a session costs more than a small
//! frame does, so the frames of all pictures are collected and sent to each browser together.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::commands::{SlotPictures, ViewerId};
use super::pack::PackedFrame;
use super::session::SessionEvents;
use super::slot::LOOK_DELAY;
use super::slot_viewer::SlotViewer;
use super::stats::add;
use super::worker::{ViewerEnd, ViewerWorker, shown};

/// How long the frame of a small slot waits for others.
const COLLECT_DELAY: Duration = Duration::from_millis(40);
/// Between two bursts of a long frame or a past.
const BURST_INTERVAL: Duration = Duration::from_millis(10);

impl ViewerWorker {
    fn serve_slots_by(&mut self, at: Instant) {
        self.slots_due = Some(self.slots_due.map_or(at, |due| due.min(at)));
    }

    fn connected(&mut self) -> impl Iterator<Item = &mut SlotViewer> {
        self.slot_viewers.values_mut().filter(|viewer| viewer.session.connected())
    }

    /// Gives slots other pictures. A slot for which `pictures` has none is emptied.
    pub(super) fn switch(&mut self, now: Instant, id: ViewerId, pictures: SlotPictures) {
        let Some(viewer) = self.slot_viewers.get_mut(&id) else { return };
        let (mut pictures, mut changed) = (pictures.into_iter(), Vec::new());
        for line in &mut viewer.lines {
            let new = pictures.next().flatten();
            if new.as_ref().map(|picture| picture.id) == line.picture_id() {
                continue;
            }
            line.slot.clear();
            if let Some(new) = &new {
                line.slot.wait(now);
                shown(&mut self.feeds, new).slots += 1;
                changed.push(new.clone());
            }
            if let Some(old) = std::mem::replace(&mut line.picture, new) {
                let slots = &mut shown(&mut self.feeds, &old).slots;
                *slots = slots.saturating_sub(1);
                changed.push(old);
            }
        }
        changed.iter().for_each(|picture| self.count(picture));
        self.serve_slots_by(now + LOOK_DELAY);
    }

    /// A part of the picture is missing.
    pub(super) fn interrupt_slots(&mut self, now: Instant, picture: u64) {
        let lines = self.connected().flat_map(|viewer| &mut viewer.lines);
        let showing = lines.filter(|line| line.picture_id() == Some(picture));
        showing.for_each(|line| line.slot.wait(now));
        self.serve_slots_by(now + LOOK_DELAY);
    }

    pub(super) fn show_in_slots(
        &mut self,
        now: Instant,
        picture: u64,
        frame: &Arc<PackedFrame>,
        ticks: u32,
    ) {
        let mut due = now + COLLECT_DELAY;
        for viewer in self.connected() {
            let lines = viewer.lines.iter_mut().enumerate();
            for (place, line) in lines.filter(|(_, line)| line.picture_id() == Some(picture)) {
                line.slot.show(now, frame, ticks);
                if line.slot.has_packets() {
                    let at = if place == 0 { now } else { now + COLLECT_DELAY };
                    viewer.send_at = Some(viewer.send_at.map_or(at, |before| before.min(at)));
                }
                due =
                    line.slot.looks_at().into_iter().chain(viewer.send_at).fold(due, Instant::min);
            }
        }
        self.serve_slots_by(due);
    }

    /// Starts the slots that wait, and sends what was collected.
    pub(super) fn serve_slots(&mut self, now: Instant) {
        let is_due = self.slots_due.take_if(|due| *due <= now).is_some();
        let (mut heard, mut next) = (Vec::new(), self.slots_due);
        for (id, viewer) in &mut self.slot_viewers {
            if is_due && viewer.session.connected() {
                for line in viewer.lines.iter_mut().filter(|line| line.slot.looks_at().is_some()) {
                    let Some(picture) = &line.picture else { continue };
                    let buffer = &mut shown(&mut self.feeds, picture).buffer;
                    line.slot.look(now, buffer, viewer.bandwidth.kbit_s());
                    next = next.into_iter().chain(line.slot.looks_at()).min();
                    if line.slot.has_packets() {
                        viewer.send_at = Some(now);
                    }
                }
            }
            if viewer.send_at.is_some_and(|at| at <= now) {
                heard.push((*id, viewer.send(now, &self.wire)));
                viewer.send_at = viewer.has_packets().then_some(now + BURST_INTERVAL);
            } else if viewer.session.due <= now {
                heard.push((*id, viewer.session.tick(now, &self.wire)));
            }
            next = next.into_iter().chain(viewer.send_at).min();
        }
        self.slots_due = next;
        for (id, events) in heard {
            self.heed_slots(now, id, &events);
        }
    }

    pub(super) fn heed_slots(&mut self, now: Instant, id: ViewerId, events: &SessionEvents) {
        if let Some(why) = ViewerEnd::of(events) {
            return self.remove_slots(now, id, why);
        }
        let Some(viewer) = self.slot_viewers.get_mut(&id) else { return };
        viewer.measure(now, &events.sent);
        for line in viewer.lines.iter().filter(|line| events.key_requests.contains(&line.mid)) {
            let Some(picture) = &line.picture else { continue };
            shown(&mut self.feeds, picture).buffer.want_key();
        }
        if events.connected {
            add(&self.queue.counters.connected, 1);
            let used = viewer.lines.iter_mut().filter(|line| line.picture.is_some());
            used.for_each(|line| line.slot.wait(now));
            self.serve_slots_by(now + LOOK_DELAY);
        }
    }

    pub(super) fn welcome_slots(&mut self, id: ViewerId, viewer: SlotViewer) {
        self.demultiplexer.enter(&viewer.session, id);
        self.slot_viewers.insert(id, viewer);
    }

    pub(super) fn remove_slots(&mut self, now: Instant, id: ViewerId, why: ViewerEnd) {
        self.switch(now, id, Vec::new());
        let Some(mut viewer) = self.slot_viewers.remove(&id) else { return };
        viewer.session.close(now, &self.wire);
        self.demultiplexer.leave(&viewer.session, id);
        self.note_end(id, why);
    }
}
