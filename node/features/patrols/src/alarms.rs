//! The alarms for a danger and for a missed round. Their ids follow from what they are about, so
//! that no repeat, restart or second node raises one twice.

use weir_consensus::site::RecordError;
use weir_core::fact_text::context::message;
use weir_core::local_time::site_time;
use weir_core::records::alarms::NewAlarm;
use weir_dispatch::alarm::AlarmCause;
use weir_model::bilingual::BilingualText;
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

/// The round for which the alarm with this id was raised.
pub(crate) fn missed_round(alarm: RecordId, terms: &PatrolTerms) -> u64 {
    let at = !u64::from_be_bytes(alarm.0.first_chunk().copied().unwrap_or_default());
    terms.timetable.judged(WallMs(at))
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
        let BilingualText { zh, en } = self.remedy(terms).await;
        let text = message(
            format!("{section} 在 {from}–{until} 没有巡查报告，{zh}"),
            format!("no patrol report from {section} for {from}–{until}; {en}"),
        );
        let (key, level) = (format!("{MISSED}/{patrol}"), Some(Level::Yellow));
        let cause = AlarmCause { key, level, ..AlarmCause::default() };
        let id = alarm_id(patrol, terms.timetable.judged_at(round));
        self.raise(id, NewAlarm { kind: MISSED, text, cause }).await
    }

    /// What to do about a missed round. The team may be unable to report, or have no leader left.
    async fn remedy(&self, terms: &PatrolTerms) -> BilingualText {
        let (directory, mut can_report) = (self.directory(), false);
        for link in &terms.links {
            can_report |= !matches!(self.open_unit(*link).await, Ok(None));
        }
        let leader = directory.people.get(&terms.leader);
        let name = leader.map_or(terms.leader.as_str(), |one| one.name.as_str());
        let (mut zh, mut en) = match leader.is_some_and(|one| !one.callable().is_empty()) {
            true => (format!("请联系负责人 {name}"), format!("contact {name}")),
            false => (
                format!("负责人 {name} 在目录中已无号码，未能呼叫；请另选负责人重新安排"),
                format!("{name} has no number left and was not rung; choose another leader"),
            ),
        };
        if !can_report {
            zh.push_str("。该队已没有可用的单兵链接，请到“单兵”页查看");
            en.push_str(". None of the team's links is open; see Field units");
        } else if self.is_cut_from(&terms.links).await {
            zh.push_str("。接收上报的站点失联，上报可能还未传到");
            en.push_str(
                ". The site that takes the reports is cut off, so one may be waiting there",
            );
        }
        message(zh, en)
    }

    async fn raise(&self, id: RecordId, alarm: NewAlarm) -> Result<(), RecordError> {
        let is_raised = self.records.raise_with(id, alarm, &self.directory()).await;
        is_raised.then_some(()).ok_or(RecordError::Unrecorded)
    }
}
