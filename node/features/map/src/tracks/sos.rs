//! The alarm for a tracker's emergency button. It is raised off duty too, and lasts until somebody
//! has acknowledged it.

use std::time::Duration;

use tokio::time::Instant;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random::wall;
use weir_core::fact_text::context::message;
use weir_core::records::Records;
use weir_core::records::alarms::NewAlarm;
use weir_dispatch::alarm::{Alarm, AlarmCause};
use weir_model::bilingual::BilingualText;
use weir_model::directory::Level;
use weir_model::geo::Point;
use weir_model::id::RecordId;

use super::record::Tracker;
use super::report::{FixTime, PositionReport};
use super::service::{Trackers, Tracks, duty_key};

const KIND: &str = "tracker_sos";
/// The search begins when the alarm is acknowledged, so the map marks the tracker for longer.
const MARK_DURATION: Duration = Duration::from_mins(30);

/// The tracker whose SOS a standing alarm is about.
fn sender(alarm: &Alarm) -> Option<RecordId> {
    alarm.active()?.cause.key.strip_prefix(KIND)?.strip_prefix('/')?.parse().ok()
}

/// `place` comes with its age in milliseconds.
fn sos_text(name: &str, place: Option<(Point, u64)>) -> BilingualText {
    let (zh, en) =
        place.map_or(("位置不明".into(), "position unknown".into()), |(at, age_ms)| {
            let at = format!("{:.5}, {:.5}", at.lon(), at.lat());
            match age_ms / 60_000 {
                0 | 1 => (format!("位置 {at}"), format!("at {at}")),
                n => (format!("{n} 分钟前的位置 {at}"), format!("at {at} {n} min ago")),
            }
        });
    message(
        format!("{name} 发出求救（SOS），请立即联系；{zh}"),
        format!("{name} has sent an SOS, {en}; make contact now"),
    )
}

impl Tracks {
    fn sos_place(
        &self,
        id: RecordId,
        tracker: &Tracker,
        report: PositionReport,
    ) -> Option<(Point, u64)> {
        let Some(fix) = report.fix else {
            let sighting = self.sighting(&duty_key(id, self.duty(tracker)?));
            return sighting.position(self.now_ms()).map(|last| (last.at, last.age_ms));
        };
        let age_ms = match report.time {
            FixTime::At(at) | FixTime::Saved(at) => wall().since(at),
            FixTime::Ago(ms) => ms,
            FixTime::Unreadable => 0,
        };
        Some((fix.at, age_ms))
    }

    /// Nothing is raised for a report that is sent again, or while an earlier SOS still rings.
    pub(super) async fn raise_sos(
        &self,
        id: RecordId,
        tracker: &Tracker,
        report: PositionReport,
    ) -> Result<(), RecordError> {
        let _alone = self.changing.lock().await;
        let (open, directory) = (self.records.alarms(), self.directory());
        let rings =
            open.iter().any(|(_, one)| sender(one) == Some(id) && one.acknowledged.is_none());
        // Without a fix and its time, two presses look alike.
        let is_unique =
            report.fix.is_some() && matches!(report.time, FixTime::At(_) | FixTime::Saved(_));
        let is_repeated = is_unique && self.state().last_sos.get(&id) == Some(&report);
        if !rings && !is_repeated {
            let cause = AlarmCause {
                key: format!("{KIND}/{id}"),
                level: Some(Level::Red),
                home: Some(tracker.of.site.clone()).filter(|home| *home != self.sites.own),
                ..AlarmCause::default()
            };
            let text = sos_text(&tracker.name(&directory), self.sos_place(id, tracker, report));
            let alarm = NewAlarm { kind: KIND, text, cause };
            if !self.records.raise_with(Records::new_alarm_id(), alarm, &directory).await {
                return Err(RecordError::Unrecorded);
            }
        }
        let mut state = self.state();
        state.last_sos.extend(is_unique.then_some((id, report)));
        state.sos_seen.extend((!is_repeated).then(|| (id, Instant::now())));
        Ok(())
    }

    /// Ends this site's alarms that are acknowledged. Returns whether any still stands.
    pub(super) async fn follow_sos(&self, all: &Trackers) -> bool {
        let (open, mut stands) = (self.records.alarms(), false);
        for (id, alarm) in open.iter() {
            let Some(tracker) = sender(alarm) else { continue };
            stands = true;
            self.state().sos_seen.insert(tracker, Instant::now());
            let is_own = alarm.active().is_some_and(|one| one.site == self.sites.own);
            if is_own && alarm.acknowledged.is_some() {
                self.records.clear(*id).await;
            }
        }
        let mut state = self.state();
        state.last_sos.retain(|id, _| all.contains_key(id));
        state.sos_seen.retain(|id, _| all.contains_key(id));
        stands
    }

    pub(super) fn shows_sos(&self, id: RecordId) -> bool {
        self.state().sos_seen.get(&id).is_some_and(|seen| seen.elapsed() < MARK_DURATION)
    }
}
