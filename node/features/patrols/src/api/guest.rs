//! What a team's page sends and asks. A danger is never refused for how it was typed.

use std::sync::atomic::Ordering;

use axum::Json;
use axum::body::{Bytes, to_bytes};
use axum::extract::{Path, Request, State};
use axum::http::{HeaderMap, StatusCode};
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::wall;
use weir_core::files::site_files::lock;
use weir_core::records::RecordChange;
use weir_field::FieldUnit;
use weir_http::input::parse;
use weir_http::problem::{Problem, conflict};
use weir_model::geo::Point;
use weir_model::id::{RecordId, WallMs};
use weir_model::text;

use super::reports::PatrolPosition;
use crate::alarms::alarm_id;
use crate::attachments::{PHOTOS_MAX, media_type};
use crate::records::derived_id;
use crate::records::report::{AttachmentSlot, Finding, ReportEvent, ReportRecord, ReportWords};
use crate::rules::chainage::Chainage;
use crate::rules::danger::DykeDanger;
use crate::rules::rounds::{MINUTE_DURATION_MS, ReportTimes};
use crate::state::{Patrols, Shared, of_team};

pub(super) const NAME_CHARS_MAX: usize = 40;
const REMARK_CHARS_MAX: usize = 500;
/// A link that has got into wrong hands cannot bury the other alarms at once.
const REPORTS_PER_SPAN_MAX: usize = 30;
const SPAN_DURATION_MS: u64 = 10 * MINUTE_DURATION_MS;
/// More than two of the longest rounds.
const UNWRITTEN_AGE_MAX_MS: u64 = 3 * 86_400_000;

#[derive(Debug, Deserialize)]
struct SentReport {
    at_ms: Option<f64>,
    danger: DykeDanger,
    section: Option<String>,
    chainage: Option<String>,
    reporter: Option<String>,
    remark: Option<String>,
    position: Option<PatrolPosition>,
    photos: Option<u8>,
    has_voice: Option<bool>,
}

#[derive(Debug, Serialize)]
pub(crate) struct ReportReceipt {
    id: String,
    chainage: String,
    is_alarm_raised: bool,
}

#[derive(Debug, Serialize)]
pub(crate) struct TeamDuties {
    now_ms: u64,
    sections: Vec<String>,
    patrol: Option<TeamPatrol>,
}

#[derive(Debug, Serialize)]
struct TeamPatrol {
    section: String,
    interval_min: u32,
    until_ms: u64,
    /// The end of the first round that still lacks a report.
    due_ms: Option<u64>,
}

/// The page chooses an id among its link's own, so no link reaches another's report.
fn report_id(unit: &FieldUnit, chosen: &str) -> Result<RecordId, Problem> {
    Ok(derived_id(&[b"patrol report", &unit.id.0, &parse::<RecordId>("id", chosen)?.0]))
}

fn cut(typed: Option<&str>, most: usize, keeps_lines: bool) -> String {
    let is_kept = |one: char| !one.is_control() || (keeps_lines && one == '\n');
    let kept = typed.unwrap_or_default().trim().chars().take(most);
    kept.map(|one| if is_kept(one) { one } else { ' ' }).collect()
}

impl SentReport {
    fn words(&self, id: RecordId, unit: &FieldUnit, now: WallMs) -> ReportWords {
        let [section, chainage, reporter] = [&self.section, &self.chainage, &self.reporter]
            .map(|typed| cut(typed.as_deref(), NAME_CHARS_MAX, false));
        let position = self.position.as_ref();
        // A mobile's clock may be wrong by any amount.
        let made = self.at_ms.map_or(now, |at| WallMs(at as u64)).max(unit.issued).min(now);
        let finding = Finding {
            site: unit.site.clone(),
            link: unit.id,
            made,
            danger: self.danger,
            at: position.and_then(|one| Point::new(one.lon, one.lat)),
            accuracy_m: position.and_then(|one| one.accuracy_m).map(|metres| metres.ceil() as u32),
            alarm: self.danger.level().map(|_| alarm_id(id, unit.issued)),
            photos: self.photos.unwrap_or(0).min(PHOTOS_MAX),
            has_voice: self.has_voice.unwrap_or(false),
        };
        ReportWords {
            finding,
            received: now,
            unit: unit.name.clone(),
            reporter: if reporter.is_empty() { unit.name.clone() } else { reporter },
            section,
            chainage: Chainage::read(&chainage).map_or(chainage, |read| read.to_string()),
            remark: cut(self.remark.as_deref(), REMARK_CHARS_MAX, true),
        }
    }
}

impl Patrols {
    /// A mobile repeats a report while the disk fails, and that must not shut out its next.
    fn count_arrival(&self, report: ReportTimes) -> Result<(), Problem> {
        let mut arrivals = lock(&self.arrivals);
        arrivals.retain(|one| one.received.0.abs_diff(report.received.0) < SPAN_DURATION_MS);
        if arrivals.iter().any(|one| one.id == report.id) {
            return Ok(());
        }
        if arrivals.iter().filter(|one| one.link == report.link).count() >= REPORTS_PER_SPAN_MAX {
            return Err(Problem::busy(text!(
                "本链接的报告过于频繁，请稍后重试；有险情请立即打电话",
                "this link has sent too many reports; try again later, and telephone a danger now"
            )));
        }
        arrivals.push(report);
        Ok(())
    }

    fn note_unwritten(&self, report: ReportTimes) {
        let mut unwritten = lock(&self.unwritten);
        unwritten.retain(|_, one| report.received.since(one.received) < UNWRITTEN_AGE_MAX_MS);
        if unwritten.get(&report.link).is_none_or(|last| last.made < report.made) {
            unwritten.insert(report.link, report);
        }
    }

    fn report_change(
        &self,
        id: RecordId,
        unit: &FieldUnit,
        event: ReportEvent,
    ) -> RecordChange<ReportRecord> {
        let told = self.directory().chain_of_command(&unit.site);
        RecordChange::new(id, event).by(unit.person.clone()).to(told)
    }

    async fn write_words(
        &self,
        id: RecordId,
        unit: &FieldUnit,
        words: &ReportWords,
    ) -> Result<(), Problem> {
        let event = ReportEvent::Made { finding: words.finding.clone() };
        let mut change = self.report_change(id, unit, event);
        (change.header.listed, change.texts) = (Some(words.finding.made), words.texts());
        self.records.write(change).await.inspect_err(|_| self.note_unwritten(words.times(id)))?;
        let counter = match words.finding.danger {
            DykeDanger::None => &self.counters.all_clears,
            _ => &self.counters.dangers,
        };
        counter.fetch_add(1, Ordering::Relaxed);
        Ok(())
    }

    async fn attach(
        &self,
        chosen: &str,
        slot: AttachmentSlot,
        request: Request,
    ) -> Result<StatusCode, Problem> {
        // The body is read only for a link that is admitted.
        let headers = request.headers().clone();
        let unit = self.admit_late(&headers).await?;
        let id = report_id(&unit, chosen)?;
        let report: ReportRecord = self.records.get(id).await?;
        if report.words().is_none() {
            return Err(conflict(text!("请先发送报告的文字", "send the report's words first")));
        }
        let file = read_body(request).await?;
        if media_type(slot, &file).is_none() {
            return Err(Problem::bad_request(text!(
                "照片须为 JPEG，语音须为 WebM、MP4 或 Ogg；请重新拍摄或录制",
                "a photograph must be JPEG, a voice note WebM, MP4 or Ogg; take it again"
            )));
        }
        if report.file(slot).is_none() {
            let bytes = file.len() as u64;
            let event = ReportEvent::Attached { slot, sha256: self.store_file(file).await?, bytes };
            self.records.write(self.report_change(id, &unit, event)).await?;
        }
        Ok(StatusCode::NO_CONTENT)
    }
}

/// The route bounds its length. One that broke off is to be sent again, so it is no bad request.
async fn read_body(request: Request) -> Result<Bytes, Problem> {
    to_bytes(request.into_body(), usize::MAX).await.map_err(|_| Problem::body_slow())
}

pub(crate) async fn put_words(
    State(patrols): Shared,
    Path((_, chosen)): Path<(String, String)>,
    headers: HeaderMap,
    request: Request,
) -> Result<Json<ReportReceipt>, Problem> {
    let unit = patrols.admit_late(&headers).await?;
    let id = report_id(&unit, &chosen)?;
    let Json(sent) = Json::<SentReport>::from_bytes(&read_body(request).await?).map_err(|why| {
        Problem::bad_request(text!(
            "报告无法读取（{why}），请刷新页面后重填",
            "the report cannot be read ({why}); reload the page and fill it in again"
        ))
    })?;
    let mut words = sent.words(id, &unit, wall());
    if words.finding.made >= unit.expires {
        patrols.admit(&headers).await?;
    }
    let _alone = patrols.writing.lock().await;
    let mut written = Ok(());
    match patrols.records.get::<ReportRecord>(id).await.map(|known| known.words()) {
        Ok(Some(known)) => words = known,
        Ok(None) | Err(_) => {
            patrols.count_arrival(words.times(id))?;
            written = patrols.write_words(id, &unit, &words).await;
        }
    }
    // It is raised also when the disk has failed, and for a repeat: the first request may have
    // ended between the two.
    patrols.raise_danger(id, &words).await?;
    written?;
    let is_alarm_raised = words.finding.alarm.is_some();
    Ok(Json(ReportReceipt { id: id.to_string(), chainage: words.chainage, is_alarm_raised }))
}

pub(crate) async fn put_photo(
    State(patrols): Shared,
    Path((_, chosen, nth)): Path<(String, String, u8)>,
    request: Request,
) -> Result<StatusCode, Problem> {
    if nth >= PHOTOS_MAX {
        return Err(Problem::bad_request(text!(
            "一份报告最多 {PHOTOS_MAX} 张照片，其余请另发一份",
            "a report takes {PHOTOS_MAX} photographs; send the others with another"
        )));
    }
    patrols.attach(&chosen, AttachmentSlot::Photo(nth), request).await
}

pub(crate) async fn put_voice(
    State(patrols): Shared,
    Path((_, chosen)): Path<(String, String)>,
    request: Request,
) -> Result<StatusCode, Problem> {
    patrols.attach(&chosen, AttachmentSlot::Voice, request).await
}

/// If a link has several patrols, the page is told the one that is due first.
pub(crate) async fn duties(
    State(patrols): Shared,
    headers: HeaderMap,
) -> Result<Json<TeamDuties>, Problem> {
    let (unit, now, mut own) = (patrols.admit(&headers).await?, wall(), Vec::new());
    for (_, record) in patrols.open_patrols().await? {
        let Some(terms) = record.terms().filter(|one| one.links.contains(&unit.id)) else {
            continue;
        };
        let timetable = terms.timetable;
        let round = timetable.begun(now).max(1);
        let reports =
            of_team(&patrols.made_since(timetable.span(round).start).await?, &terms.links);
        let round = round + u64::from(timetable.is_heard_since(round, &reports));
        own.push(TeamPatrol {
            section: record.section().to_owned(),
            interval_min: timetable.interval_min,
            until_ms: timetable.until.0,
            due_ms: (round <= timetable.count()).then(|| timetable.span(round).end.0),
        });
    }
    own.sort_by_key(|one| one.due_ms.unwrap_or(u64::MAX));
    let sections = own.iter().map(|one| one.section.clone()).collect();
    Ok(Json(TeamDuties { now_ms: now.0, sections, patrol: own.into_iter().next() }))
}
