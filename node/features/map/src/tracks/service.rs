//! The trackers that this node knows, and the one way in which a report is taken.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::watch;
use tokio::time::Instant;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random::wall;
use weir_core::records::RecordChange;
use weir_core::state::Core;
use weir_model::id::{Hash, PersonId, RecordId, SiteId};
use weir_model::record::RecordState;

use super::record::{FieldDuty, Tracker, TrackerChange, TrackerRecord};
use super::report::{DeviceClock, FixAge, PositionReport};
use super::sighting::{ReportFault, Sighting};

pub(super) const TRACKERS_MAX: usize = 1_024;
/// Most sites at which one tracker reports.
const REPORTING_SITES_MAX: usize = 16;
/// The room that a fact has for the names of the sites that are sent it.
const AUDIENCE_BYTES_MAX: usize = 2_400;
/// A fix may be this much older than its duty, because devices take a moment to send it.
const BEFORE_DUTY_MAX_MS: u64 = 10_000;

pub(super) type Trackers = Arc<BTreeMap<RecordId, Tracker>>;

/// What became of a report.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ReportOutcome {
    Taken,
    NoFix,
    WrongTime,
    OffDuty,
    Refused,
    Malformed,
}

/// The label of each [`ReportOutcome`], in its order.
pub(super) const OUTCOMES: [&str; 6] =
    ["taken", "no_fix", "wrong_time", "off_duty", "refused", "malformed"];

/// What is known of one duty of one tracker. It is forgotten when the duty ends.
#[derive(Debug, Default)]
pub(super) struct DutyTrack {
    /// From reports to this site. Only this is passed on, so nothing travels in a circle.
    pub(super) own: Sighting,
    /// From other nodes. It outlasts a cut, and grows old.
    pub(super) remote: Sighting,
    /// The loop that drops ended duties has looked at it.
    pub(super) has_been_seen: bool,
    clock: DeviceClock,
}

#[derive(Debug, Default)]
pub(super) struct TrackState {
    pub(super) last_read: Trackers,
    /// By [`duty_key`].
    pub(super) tracks: BTreeMap<String, DutyTrack>,
    pub(super) outcomes: [u64; OUTCOMES.len()],
    /// When somebody last asked this node for positions.
    pub(super) asked: Option<Instant>,
    /// Sites whose positions the satellite has no room for.
    pub(super) unwatched: BTreeSet<SiteId>,
    /// For each tracker, the report of the last SOS that this node has raised an alarm for.
    pub(super) last_sos: BTreeMap<RecordId, PositionReport>,
    /// When each tracker's alarm for an SOS was last seen to stand.
    pub(super) sos_seen: BTreeMap<RecordId, Instant>,
}

pub struct Tracks {
    pub(super) core: Arc<Core>,
    /// How often trackers had changed when they were last read.
    read_at: tokio::sync::Mutex<Option<u64>>,
    /// Held from reading a tracker to writing its change, so that no revision is given twice.
    pub(super) changing: tokio::sync::Mutex<()>,
    state: Mutex<TrackState>,
    /// Whether every site that is watched for a reader has answered.
    pub(super) is_current: watch::Sender<bool>,
    began: Instant,
}

weir_core::extends!(Tracks, core: Core);

/// Names a duty in few bytes, so that no position of an earlier duty is shown in a later one.
pub(super) fn duty_key(id: RecordId, duty: FieldDuty) -> String {
    Hash::of(&[&id.0, &duty.from.0.to_be_bytes()]).to_string().chars().take(12).collect()
}

impl Tracks {
    pub fn new(core: &Arc<Core>) -> Arc<Self> {
        let (read_at, changing, state, is_current) = Default::default();
        let (core, began) = (core.clone(), Instant::now());
        Arc::new(Self { core, read_at, changing, state, is_current, began })
    }

    pub(super) fn state(&self) -> MutexGuard<'_, TrackState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn now_ms(&self) -> i64 {
        i64::try_from(self.began.elapsed().as_millis()).unwrap_or(i64::MAX)
    }

    /// All that have not ended. It reads the disk only after one of them has changed.
    pub(super) async fn trackers(&self) -> Result<Trackers, RecordError> {
        let (table, mut read_at) = (self.records.table()?, self.read_at.lock().await);
        let version = table.changes().borrow().get(TrackerRecord::KIND).copied().unwrap_or(0);
        if *read_at != Some(version) {
            // Sites that are cut off from each other may together exceed the limit.
            let open = table.open::<TrackerRecord>(None, 2 * TRACKERS_MAX).await?;
            let all = open.into_iter().filter_map(|(id, record)| Some((id, record.tracker?)));
            self.state().last_read = Arc::new(all.collect());
            *read_at = Some(version);
        }
        Ok(self.state().last_read.clone())
    }

    /// A leaver's tracker is not found, even before its end is written.
    pub(super) async fn find(
        &self,
        fits: impl Fn(RecordId, &Tracker) -> bool,
    ) -> Result<Option<(RecordId, Tracker)>, RecordError> {
        let (all, directory) = (self.trackers().await?, self.directory());
        let found = all.iter().find(|(id, one)| fits(**id, one) && !one.has_left(&directory));
        Ok(found.map(|(id, one)| (*id, one.clone())))
    }

    /// The duty that lasts now. A person's duty ends with the node at which it began, because a
    /// withdrawal may have been lost with that node's disk.
    pub(super) fn duty(&self, tracker: &Tracker) -> Option<FieldDuty> {
        let duty = tracker.duty.value.filter(|duty| wall() < duty.until)?;
        let is_known = tracker.of.person.is_none() || self.sites.site_of(duty.node).is_some();
        (is_known && !tracker.has_left(&self.directory())).then_some(duty)
    }

    pub(super) async fn write(
        &self,
        id: RecordId,
        tracker: &Tracker,
        change: TrackerChange,
        who: Option<PersonId>,
    ) -> Result<(), RecordError> {
        let change = RecordChange::<TrackerRecord>::new(id, tracker.event(change));
        let mut change = change.by(who).to(self.audience(tracker));
        change.texts = vec![tracker.label.clone(), tracker.terminal.clone()];
        let written = self.records.write_as_addressed(change).await;
        *self.read_at.lock().await = None;
        written
    }

    /// Every site with a node, as far as a fact has room. Those that matter most come first.
    fn audience(&self, tracker: &Tracker) -> Vec<SiteId> {
        let members = self.sites.agreed.borrow().state.members.clone();
        let all: BTreeSet<_> = members.values().map(|node| &node.site).collect();
        let (mut all, directory, mut bytes) = (Vec::from_iter(all), self.directory(), 0);
        all.sort_by_key(|site| (!tracker.sites.contains(*site), !directory.is_centre(site)));
        let fitting = all.into_iter().take_while(|site| {
            bytes += site.as_str().len() + 3;
            bytes <= AUDIENCE_BYTES_MAX
        });
        fitting.cloned().collect()
    }

    pub(super) fn count(&self, outcome: ReportOutcome) -> ReportOutcome {
        self.state().outcomes[outcome as usize] += 1;
        outcome
    }

    /// Nothing is kept of a report outside a duty, or of a fix from before it.
    pub(super) async fn take(
        &self,
        id: RecordId,
        tracker: &Tracker,
        report: PositionReport,
    ) -> ReportOutcome {
        let Some(duty) = self.duty(tracker) else { return self.count(ReportOutcome::OffDuty) };
        let outcome = self.note(duty_key(id, duty), duty, report);
        if !tracker.sites.contains(&self.sites.own) && tracker.sites.len() < REPORTING_SITES_MAX {
            // The next report tries again.
            let _failed = self.write(id, tracker, TrackerChange::Heard, None).await;
        }
        self.count(outcome)
    }

    fn note(&self, key: String, duty: FieldDuty, report: PositionReport) -> ReportOutcome {
        let (mut state, now) = (self.state(), wall());
        let track = state.tracks.entry(key).or_default();
        let is_in_duty = |age: &FixAge| age.ms <= now.since(duty.from) + BEFORE_DUTY_MAX_MS;
        let judged = report.fix.ok_or(ReportFault::NoFix).and_then(|fix| {
            let age = track.clock.age(now, report.time).filter(is_in_duty);
            Ok((fix, age.ok_or(ReportFault::WrongTime)?))
        });
        track.own.merge(Sighting::of(self.now_ms(), judged));
        match judged {
            Ok(_) => ReportOutcome::Taken,
            Err(ReportFault::NoFix) => ReportOutcome::NoFix,
            Err(ReportFault::WrongTime) => ReportOutcome::WrongTime,
        }
    }

    pub(super) fn sighting(&self, key: &str) -> Sighting {
        let state = self.state();
        let Some(track) = state.tracks.get(key) else { return Sighting::default() };
        let mut sighting = track.remote;
        sighting.merge(track.own);
        sighting
    }
}
