//! Reports as consoles read them, with their photographs and voice notes.

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use axum::response::Response;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_dispatch::alarm::Alarm;
use weir_http::input::{known_site, parse};
use weir_http::problem::Problem;
use weir_http::ranges::in_ranges;
use weir_http::signed_by::SignedBy;
use weir_model::directory::Level;
use weir_model::id::{RecordId, SiteId, WallMs};

use super::ReadableSites;
use crate::attachments::media_type;
use crate::records::report::{AttachmentSlot, ReportRecord, ReportWords};
use crate::rules::chainage::Chainage;
use crate::rules::danger::DykeDanger;
use crate::state::{Patrols, Shared, listed};

pub(crate) const PATH: &str = "/api/v1/patrol-reports";
const LISTED_COUNT: usize = 100;
const LISTED_MAX: usize = 500;
/// So many reports are read to fill one list.
const EXAMINED_MAX: usize = 10_000;

/// In WGS-84.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct PatrolPosition {
    pub(crate) lat: f64,
    pub(crate) lon: f64,
    pub(crate) accuracy_m: Option<f64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct PatrolReport {
    pub(crate) id: String,
    pub(crate) site: SiteId,
    pub(crate) link: String,
    /// The name on the link.
    pub(crate) unit: String,
    pub(crate) reporter: String,
    pub(crate) made_ms: u64,
    pub(crate) received_ms: u64,
    /// It came more than two minutes after it was made.
    pub(crate) is_late: bool,
    pub(crate) section: String,
    /// As `K12+300`, or as it was typed if `chainage_m` is null.
    pub(crate) chainage: String,
    pub(crate) chainage_m: Option<f64>,
    pub(crate) position: Option<PatrolPosition>,
    pub(crate) danger: DykeDanger,
    pub(crate) remark: String,
    pub(crate) alarm: Option<String>,
    level: Option<Level>,
    /// Who has acknowledged its alarm.
    acknowledged: Option<SignedBy>,
    /// The paths of the photographs that have come.
    pub(crate) photos: Vec<String>,
    pub(crate) photos_awaited: usize,
    pub(crate) voice: Option<String>,
    pub(crate) is_voice_awaited: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct PatrolReports {
    /// The one that was made last comes first.
    pub(crate) reports: Vec<PatrolReport>,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct PatrolReportQuery {
    site: Option<String>,
    /// Leaves out the reports that found no danger.
    #[serde(default)]
    dangers: bool,
    /// Only what was made until then.
    until_ms: Option<u64>,
    /// 100 unless it is given, and at most 500.
    limit: Option<usize>,
}

impl PatrolReport {
    async fn read(
        patrols: &Patrols,
        id: RecordId,
        record: &ReportRecord,
        words: ReportWords,
    ) -> Result<Self, Problem> {
        let seen = match words.finding.alarm {
            Some(alarm) => patrols.records.get::<Alarm>(alarm).await?.acknowledged,
            None => None,
        };
        let acknowledged =
            seen.map(|(at, who)| SignedBy::new(&patrols.directory(), at, Some(&who)));
        Ok(Self { acknowledged, ..Self::new(id, record, words) })
    }

    fn new(id: RecordId, record: &ReportRecord, words: ReportWords) -> Self {
        let is_late = words.is_late();
        let ReportWords { finding, received, unit, reporter, section, chainage, remark } = words;
        let photos: Vec<_> = record.photos().map(|n| format!("{PATH}/{id}/photos/{n}")).collect();
        let voice = record.file(AttachmentSlot::Voice).map(|_| format!("{PATH}/{id}/voice"));
        let accuracy_m = finding.accuracy_m.map(f64::from);
        Self {
            id: id.to_string(),
            site: finding.site,
            link: finding.link.to_string(),
            unit,
            reporter,
            made_ms: finding.made.0,
            received_ms: received.0,
            is_late,
            section,
            chainage_m: Chainage::read(&chainage).map(|one| one.metres()),
            chainage,
            position: finding.at.map(|at| PatrolPosition {
                lat: at.lat(),
                lon: at.lon(),
                accuracy_m,
            }),
            danger: finding.danger,
            remark,
            alarm: finding.alarm.map(|id| id.to_string()),
            level: finding.danger.level(),
            acknowledged: None,
            photos_awaited: usize::from(finding.photos).saturating_sub(photos.len()),
            photos,
            is_voice_awaited: finding.has_voice && voice.is_none(),
            voice,
        }
    }
}

pub(crate) async fn list(
    State(patrols): Shared,
    Query(query): Query<PatrolReportQuery>,
    headers: HeaderMap,
) -> Result<Json<PatrolReports>, Problem> {
    let readable = ReadableSites::of(&patrols, &headers)?;
    let site = query.site.filter(|site| !site.is_empty());
    let site = site.map(|site| known_site(&patrols.directory(), &site)).transpose()?;
    let (most, mut reports) = (query.limit.unwrap_or(LISTED_COUNT).min(LISTED_MAX), Vec::new());
    let span = (WallMs(0), WallMs(query.until_ms.unwrap_or(u64::MAX)));
    for (_, id) in listed::<ReportRecord>(&patrols.records, span, EXAMINED_MAX).await? {
        if reports.len() >= most {
            break;
        }
        let record: ReportRecord = patrols.records.get(id).await?;
        let words = record.words().filter(|ReportWords { finding, .. }| {
            readable.has(&finding.site)
                && site.as_ref().is_none_or(|site| *site == finding.site)
                && !(query.dangers && finding.danger == DykeDanger::None)
        });
        if let Some(words) = words {
            reports.push(PatrolReport::read(&patrols, id, &record, words).await?);
        }
    }
    Ok(Json(PatrolReports { reports }))
}

/// A report that the asker may not read is not there.
pub(super) async fn find(
    patrols: &Patrols,
    id: &str,
    headers: &HeaderMap,
) -> Result<(RecordId, ReportRecord, ReportWords), Problem> {
    let (readable, id) = (ReadableSites::of(patrols, headers)?, parse("id", id)?);
    let record: ReportRecord = patrols.records.get(id).await?;
    let words = record.words().filter(|words| readable.has(&words.finding.site));
    Ok((id, record, words.ok_or_else(Problem::nothing_here)?))
}

pub(crate) async fn show(
    State(patrols): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<PatrolReport>, Problem> {
    let (id, record, words) = find(&patrols, &id, &headers).await?;
    PatrolReport::read(&patrols, id, &record, words).await.map(Json)
}

async fn file(
    patrols: &Patrols,
    id: &str,
    slot: AttachmentSlot,
    headers: &HeaderMap,
) -> Result<Response, Problem> {
    let (_, record, _) = find(patrols, id, headers).await?;
    let file = patrols.read_file(&record, slot).await?;
    Ok(in_ranges(headers, media_type(slot, &file).ok_or_else(Problem::nothing_here)?, file))
}

pub(crate) async fn photo(
    State(patrols): Shared,
    Path((id, number)): Path<(String, String)>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    file(&patrols, &id, AttachmentSlot::Photo(parse("number", &number)?), &headers).await
}

pub(crate) async fn voice(
    State(patrols): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    file(&patrols, &id, AttachmentSlot::Voice, &headers).await
}
