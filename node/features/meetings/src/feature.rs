//! What this crate gives the program: records, routes, endpoints, tasks and metrics.

use std::sync::Arc;

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::served;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_http::user_task::TaskSource;
use weir_ops::doctor::Snapshot;
use weir_ops::{Counted, Metrics, Scrape};

use crate::links::{self, SmsEndpoint};
use crate::rules::notice::ParticipantPhase;
use crate::rules::scene::Showing;
use crate::state::Meetings;
use crate::telling::{self, SeatsEndpoint};
use crate::{inviting, keeping, opening, staging};

#[derive(Debug, Default)]
pub struct MeetingMetrics {
    running: u64,
    seats: Vec<Counted>,
    lines: u64,
    slots: Vec<Counted>,
    refused: Vec<Counted>,
}

impl Metrics for MeetingMetrics {
    fn report(&self, scrape: &mut Scrape) {
        scrape.gauge("weir_meetings", "Video meetings that run at this node.", self.running);
        let help = "Browsers in meetings at this node: in, lobby or refused.";
        scrape.gauge_by("weir_meeting_seats", help, "phase", &self.seats);
        scrape.gauge("weir_meeting_lines", "Seats whose sound this node carries.", self.lines);
        let help = "Slots of this node's seats by what they show: moving, still or sound.";
        scrape.gauge_by("weir_meeting_slots", help, "how", &self.slots);
        let help = "Guests' requests whose meeting link was expired or invalid.";
        scrape.counter_by("weir_meeting_refused_total", help, "reason", &self.refused);
    }
}

pub struct MeetingsFeature;

impl Feature for MeetingsFeature {
    type State = Meetings;
    type Metrics = MeetingMetrics;

    const RECORDS: &'static [RecordKind] = crate::journal::RECORDS;

    fn routes() -> Vec<Route<Meetings>> {
        crate::routes::routes()
    }

    fn user_tasks() -> Vec<TaskSource<Meetings>> {
        crate::user_tasks::sources()
    }

    fn endpoints(meetings: &Arc<Meetings>, registry: &mut Registry) {
        registry.request(served!(SeatsEndpoint), meetings, telling::answer);
        registry.request(served!(SmsEndpoint), meetings, links::answer);
    }

    fn start(meetings: &Arc<Meetings>, tasks: &Tasks) {
        tasks.spawn_until_stopped(opening::run(meetings.clone()));
        tasks.spawn_until_stopped(keeping::run(meetings.clone()));
        tasks.spawn_until_stopped(staging::run(meetings.clone()));
        tasks.spawn_until_stopped(inviting::run(meetings.clone()));
    }

    fn maintain(_: &Arc<Meetings>, _: &Tasks) {}

    async fn metrics(meetings: &Meetings) -> MeetingMetrics {
        let rooms = meetings.rooms();
        let seats = || rooms.values().flat_map(|room| room.seats.values());
        let in_phase = |phase| seats().filter(|seat| seat.note.phase == phase).count() as u64;
        let tiles = || seats().flat_map(|seat| seat.layout.iter().flatten());
        let showing = |how| tiles().filter(|tile| tile.how == how).count() as u64;
        let [expired, invalid] = *meetings.refusals.borrow();
        MeetingMetrics {
            running: rooms.values().filter(|room| room.has_sound()).count() as u64,
            seats: vec![
                ("in", in_phase(ParticipantPhase::In)),
                ("lobby", in_phase(ParticipantPhase::Lobby)),
                ("refused", in_phase(ParticipantPhase::Refused)),
            ],
            lines: meetings.lines.count() as u64,
            slots: vec![
                ("moving", showing(Showing::Moving)),
                ("still", showing(Showing::Still)),
                ("sound", showing(Showing::Sound)),
            ],
            refused: vec![("expired", expired), ("invalid", invalid)],
        }
    }

    async fn findings(_: &Meetings, _: &mut Snapshot) {}
}
