//! The alarms for a danger and for a missed round. Their ids follow from what they are about, so
//! that no repeat, restart or second node raises one twice.

use weir_consensus::site::RecordError;
use weir_core::fact_text::context::message;
use weir_core::local_time::site_time;
use weir_core::records::alarms::NewAlarm;
use weir_dispatch::alarm::AlarmCause;
use weir_model::directory::Level;
use weir_model::id::{RecordId, WallMs};

use crate::records::derived_id;
use crate::records::patrol::PatrolTerms;
use crate::records::report::ReportWords;
use crate::state::Patrols;

pub(crate) const DANGER: &str = "dyke_danger";
pub(crate) const MISSED: &str = "patrol_missed";

/// As with all alarms, a later `at` sorts first.
pub(crate) fn alarm_id(about: RecordId, at: WallMs) -> RecordId {
    let mut id = derived_id(&[b"patrol alarm", &about.0]);
    id.0[..8].copy_from_slice(&(!at.0).to_be_bytes());
    id
}

pub(crate) fn missed_alarm_id(patrol: RecordId, terms: &PatrolTerms, round: u64) -> RecordId {
    alarm_id(patrol, terms.timetable.judged_at(round))
}

impl Patrols {
    /// Does nothing for a report without a danger, or whose alarm was raised before.
    pub(crate) async fn raise_danger(
        &self,
        report: RecordId,
        words: &ReportWords,
    ) -> Result<(), RecordError> {
        let Some(id) = words.finding.alarm else { return Ok(()) };
        let cause = AlarmCause {
            key: format!("{DANGER}/{report}"),
            level: words.finding.danger.level(),
            home: Some(words.finding.site.clone()).filter(|home| *home != self.sites.own),
            ..AlarmCause::default()
        };
        self.raise(id, NewAlarm { kind: DANGER, text: words.summary(), cause }).await
    }

    pub(crate) async fn raise_missed(
        &self,
        patrol: RecordId,
        terms: &PatrolTerms,
        section: &str,
        round: u64,
    ) -> Result<(), RecordError> {
        let (directory, span) = (self.directory(), terms.timetable.span(round));
        let [from, until] =
            [span.start, span.end].map(|at| site_time(&directory, &terms.site, at, "%H:%M"));
        let leader = directory.people.get(&terms.leader);
        let leader = leader.map_or(terms.leader.as_str(), |one| one.name.as_str());
        let text = message(
            format!("{section} 在 {from}–{until} 没有巡查报告，请联系负责人 {leader}"),
            format!("no patrol report from {section} for {from}–{until}; contact {leader}"),
        );
        let (key, level) = (format!("{MISSED}/{patrol}"), Some(Level::Yellow));
        let cause = AlarmCause { key, level, ..AlarmCause::default() };
        let id = missed_alarm_id(patrol, terms, round);
        self.raise(id, NewAlarm { kind: MISSED, text, cause }).await
    }

    async fn raise(&self, id: RecordId, alarm: NewAlarm) -> Result<(), RecordError> {
        let is_raised = self.records.raise_with(id, alarm, &self.directory()).await;
        is_raised.then_some(()).ok_or(RecordError::Unrecorded)
    }
}
