//! What opens an incident's report: the summary as the leader's page, then lessons and actions.

use weir_model::directory::{Keyword, Level};
use weir_model::text;
use weir_report::{Brief, Chart, Colour, Item, Section};

use super::report::ReportContext;
use super::summary::hydrograph::Hydrograph;
use super::summary::{IncidentSummary, SummarySection};
use super::timeline::IncidentAnswer;
use crate::review::record::{IncidentReview, ItemState, ReviewItem};

const TICKS_MAX: u64 = 8;
/// From a minute to two weeks.
const TICK_MINUTES: [u64; 13] =
    [1, 5, 10, 30, 60, 120, 180, 360, 720, 1_440, 2_880, 10_080, 20_160];

fn colour(alarm: Option<Level>) -> Colour {
    match alarm {
        None | Some(Level::Clear) => [0x70, 0x70, 0x70],
        Some(Level::Blue) => [0x1F, 0x5F, 0xC4],
        Some(Level::Yellow) => [0xC4, 0x9A, 0x00],
        Some(Level::Orange) => [0xE0, 0x6A, 0x00],
        Some(Level::Red) => [0xCC, 0x00, 0x00],
    }
}

impl ReportContext<'_> {
    /// Round times of the local day; midnight is named by its date.
    fn ticks(&self, from: u64, until: u64) -> Vec<(u64, String)> {
        let mut steps = TICK_MINUTES.into_iter().map(|minutes| minutes * 60_000);
        let Some(step) = steps.find(|step| until.saturating_sub(from) / step < TICKS_MAX) else {
            return Vec::new();
        };
        let local = from.saturating_add_signed(i64::from(self.scope.utc_offset_minutes) * 60_000);
        let first = from + (local.next_multiple_of(step) - local);
        let name = |at| match self.scope.time(at, "%H:%M") {
            time if time == "00:00" => self.scope.time(at, &self.pick("%-m月%-d日", "%-d %b")),
            time => time,
        };
        let times = (0..TICKS_MAX).map(|nth| first + nth * step).filter(|at| *at <= until);
        times.map(|at| (at, name(at))).collect()
    }

    fn chart(&self, hydrograph: &Hydrograph) -> Chart {
        let (from, until) = (hydrograph.from_ms, hydrograph.until_ms);
        let mut chart = Chart { from, until, ticks: self.ticks(from, until), ..Chart::default() };
        if let Some(curve) = &hydrograph.curve {
            let limits = curve.limits.iter();
            chart.limits =
                limits.map(|one| (one.value, self.shown(&one.label), colour(one.alarm))).collect();
            chart.peak = Some((curve.peak.0, curve.peak.1, self.shown(&curve.peak_label)));
            chart.caption = self.shown(&curve.caption);
            (chart.runs, chart.gaps) = (curve.runs.clone(), curve.gaps.clone());
        }
        if let Some(rain) = &hydrograph.rain {
            (chart.rain_caption, chart.rain) = (self.shown(&rain.caption), rain.bars.clone());
        }
        chart
    }

    fn section(&self, section: &SummarySection) -> Section {
        let items = section.items.iter();
        Section {
            title: self.shown(&section.title),
            lead: Some(self.shown(&section.lead)),
            chart: None,
            items: items
                .map(|one| Item { text: self.shown(&one.text), is_marked: one.needs_attention })
                .collect(),
        }
    }

    fn review_item(&self, item: &ReviewItem<'_>) -> Item {
        let (words, is_marked) = (&item.wording.text, item.is_overdue(self.now));
        let Some(assignment) = &item.wording.assignment else {
            let who = self.scope.person(item.first.who.as_ref());
            return Item {
                text: self.shown(text!("{words}（{who}）", "{words} ({who})")),
                is_marked,
            };
        };
        let state = match item.mark.filter(|mark| mark.state == ItemState::Done) {
            Some(mark) => {
                let (day, note) = (self.scope.time(mark.at.0, "%F"), &mark.note);
                text!("{day} 已办结。{note}", "done on {day}. {note}")
            }
            None if is_marked => text!("已逾期。", "overdue."),
            None => text!("待整改。", "open."),
        };
        let (who, due) = (item.person_name(self.scope.directory), &assignment.due);
        let told = text!(
            "{words}\n责任人：{who}；期限：{due}；{state}",
            "{words}\nResponsible: {who}; due {due}; {state}"
        );
        Item { text: self.shown(told), is_marked }
    }

    /// Nothing where there are no items.
    fn list(&self, zh: &str, en: &str, items: Vec<Item>) -> Option<Section> {
        (!items.is_empty()).then(|| Section {
            title: self.pick(zh, en),
            items,
            ..Section::default()
        })
    }

    fn chapters(&self, review: &IncidentReview) -> Vec<Section> {
        let mut all = review.items();
        all.retain(|item| item.state() != ItemState::Withdrawn);
        let items = |of_actions| {
            let kind = all.iter().filter(|item| item.wording.assignment.is_some() == of_actions);
            kind.map(|item| self.review_item(item)).collect()
        };
        let lessons = self.list("经验教训", "Lessons", items(false));
        lessons.into_iter().chain(self.list("整改事项", "Follow-up actions", items(true))).collect()
    }

    pub(crate) fn brief(
        &self,
        incident: &IncidentAnswer,
        summary: &IncidentSummary,
        review: &IncidentReview,
    ) -> Brief {
        let scope = &self.scope;
        let mut sections = summary.sections().map(|section| self.section(section));
        sections[0].chart = summary.hydrograph.as_ref().map(|one| self.chart(one));
        let caveats =
            summary.caveats.iter().map(|one| Item { text: self.shown(one), is_marked: true });
        let caveats = self.list("记录不全", "The record is incomplete", caveats.collect());
        let (from, until) =
            (scope.time(scope.from.0, "%F %H:%M"), scope.time(scope.until.0, "%F %H:%M (UTC%:z)"));
        let facts = [
            incident.kind.map(|kind| self.pick(kind.zh(), kind.en())),
            Some(self.shown(text!("{from} 至 {until}", "{from} to {until}"))),
            incident.until_ms.is_none().then(|| self.pick("尚未结束", "not ended")),
            Some(self.shown(scope.site_names(&incident.sites))),
        ];
        Brief {
            subtitle: facts.into_iter().flatten().collect::<Vec<_>>().join(" · "),
            sections: caveats.into_iter().chain(sections).collect(),
            chapters: self.chapters(review),
            appendix_title: self.pick("附录：日志", "Appendix: the journal"),
        }
    }
}
