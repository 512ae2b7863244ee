//! An incident's report as PDF, as Word, or as a bundle with its proof. Each export is journaled
//! with the SHA-256 of the file.

use std::collections::BTreeMap;
use std::time::Duration;

use axum::body::Bytes;
use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, timeout_at};
use weir_consensus::disk::Limit;
use weir_consensus::site::RecordError;
use weir_core::records::searched::FactKind;
use weir_core::{clock_and_random, journal_file};
use weir_http::documents::{DOCX_TYPE, internal, pdf, report_turn};
use weir_http::problem::Problem;
use weir_model::id::{Hash, Incarnation, NodeId, RecordId};
use weir_model::journal::FactId;
use weir_model::record::RecordState;
use weir_model::text;
use weir_rules::incident::{Incident, IncidentEvent, ReportFormat};

use super::incidents::AskedIncident;
use crate::review::record::IncidentReview;
use crate::service::bundle::{self, BUNDLE_MAX_BYTES, BundleFiles, BundleManifest, JOURNALS};
use crate::service::pictures;
use crate::service::report::ReportContext;
use crate::service::timeline::TimelineAnswer;
use crate::state::Shared;

/// For all pictures that lie at other nodes. The report names those that have not come.
const PICTURES_TIMEOUT: Duration = Duration::from_secs(20);
const PICTURE_READ_TIMEOUT: Duration = Duration::from_millis(100);
const SUMMARY_TIMEOUT: Duration = Duration::from_secs(30);
const PAGE_FACTS: usize = 1_024;
/// A lower bound on the size of a fact.
const FACT_MIN_BYTES: usize = 64;

/// The numbers of the first and the last fact that are taken from each journal.
type JournalStretches = BTreeMap<(NodeId, Incarnation), (u64, u64)>;

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct ReportRequest {
    format: ReportFormat,
    #[serde(default)]
    #[schemars(with = "weir_model::directory::Lang")]
    lang: String,
}

fn too_large() -> Problem {
    Problem::bad_request(text!(
        "这段时间的日志和图片超过 256 MiB，请缩短起止时间，或用 weir journal export",
        "its journals and pictures exceed 256 MiB; choose a shorter time, or use weir journal \
         export"
    ))
}

impl AskedIncident<'_> {
    async fn pictures(&self) -> BTreeMap<String, Bytes> {
        let (until, mut pictures) = (Instant::now() + PICTURES_TIMEOUT, BTreeMap::new());
        for (hash, kept) in &self.record.pictures {
            let until = until.max(Instant::now() + PICTURE_READ_TIMEOUT);
            if let Ok(Ok(jpeg)) =
                timeout_at(until, pictures::get(&self.api.files, *hash, kept)).await
            {
                pictures.insert(hash.to_string(), jpeg);
            }
        }
        pictures
    }

    /// The first and the last fact of each journal within the incident's time, or else the last
    /// entry of the duty log that was written afterwards about that time.
    async fn stretches(&self, timeline: &TimelineAnswer) -> Result<JournalStretches, Problem> {
        let mut matches = self.api.search.index.matches(&self.filter().query()).await?;
        let (mut stretches, mut count) = (JournalStretches::new(), 0);
        let mut include = |FactId { node, incarnation, seq }| {
            let (first, last) = stretches.entry((node, incarnation)).or_insert((seq, seq));
            (*first, *last) = (seq.min(*first), seq.max(*last));
        };
        while let Some((_, id)) = matches.next().await? {
            include(id);
            count += 1;
            if count > BUNDLE_MAX_BYTES / FACT_MIN_BYTES {
                return Err(too_large());
            }
        }
        let headings = timeline.lines.iter().map(|line| &line.heading);
        let until_ms = timeline.incident.until_ms.unwrap_or(u64::MAX);
        let late = headings.filter(|one| one.kind == FactKind::Duty && one.at_ms > until_ms);
        late.filter_map(|one| one.id.parse().ok()).for_each(include);
        Ok(stretches)
    }

    async fn journals(&self, timeline: &TimelineAnswer) -> Result<BundleFiles, Problem> {
        let (mut files, mut bytes) = (BundleFiles::new(), 0);
        for ((node, incarnation), (first, last)) in self.stretches(timeline).await? {
            let (mut records, mut seq) = (Vec::new(), first.saturating_sub(1));
            while seq < last {
                let count = usize::try_from(last - seq).unwrap_or(PAGE_FACTS).min(PAGE_FACTS);
                let (after, limit) =
                    (FactId { node, incarnation, seq }, Limit { count, bytes: 1 << 20 });
                let page = self
                    .api
                    .site
                    .reader()
                    .page(node, Some(after), limit)
                    .await
                    .map_err(RecordError::from)?;
                seq = if page.is_empty() { last } else { seq + page.len() as u64 };
                bytes += page.iter().map(Vec::len).sum::<usize>();
                records.extend(page);
                if bytes > BUNDLE_MAX_BYTES {
                    return Err(too_large());
                }
            }
            files.insert(
                format!("{JOURNALS}{node}.{}.facts", incarnation.0),
                journal_file::write(&records),
            );
        }
        Ok(files)
    }

    /// All but the documents.
    async fn evidence(
        &self,
        timeline: &TimelineAnswer,
        pictures: BTreeMap<String, Bytes>,
    ) -> Result<BundleFiles, Problem> {
        let mut files = self.journals(timeline).await?;
        let mut own = Vec::new();
        for kind in [Incident::KIND, IncidentReview::KIND] {
            let facts = self.api.records.table()?.fact_bytes(kind, RecordId(self.id.0)).await;
            own.extend(facts.map_err(RecordError::from)?);
        }
        files.insert("incident.facts".into(), journal_file::write(&own));
        files
            .insert("timeline.json".into(), serde_json::to_vec_pretty(timeline).map_err(internal)?);
        files.extend(
            pictures.into_iter().map(|(hash, jpeg)| (format!("pictures/{hash}.jpg"), jpeg.into())),
        );
        if files.values().map(Vec::len).sum::<usize>() > BUNDLE_MAX_BYTES {
            return Err(too_large());
        }
        Ok(files)
    }
}

pub(crate) async fn export(
    State(api): Shared,
    Path(id): Path<String>,
    Query(ReportRequest { format, lang }): Query<ReportRequest>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let asked = AskedIncident::of(&api, &id, &headers).await?;
    let is_viewer = asked.who.as_ref().is_some_and(|who| api.directory().is_viewer(who));
    if is_viewer && matches!(format, ReportFormat::Bundle) {
        return Err(Problem::denied(text!(
            "证据包含有日志，只读用户不能导出；请改用 PDF 或 Word 报告",
            "a bundle holds journals, which a viewer may not export; take the PDF or Word report"
        )));
    }
    let turn = report_turn()?;
    let (timeline, pictures) = (asked.timeline().await?, asked.pictures().await);
    let summary = asked.summary(SUMMARY_TIMEOUT).await?;
    let review = api.records.get(RecordId(asked.id.0)).await?;
    let (directory, now, name) =
        (api.directory(), clock_and_random::wall(), api.config.name.to_string());
    let context = ReportContext {
        scope: asked.scope(&directory),
        is_english: lang.starts_with("en"),
        now,
        author: asked.who.as_ref(),
        made_at: &api.config.site,
        node: &name,
        pictures: &pictures,
    };
    let report = context.report(&timeline, context.brief(&timeline.incident, &summary, &review));
    let mut files = match format {
        ReportFormat::Bundle => asked.evidence(&timeline, pictures).await?,
        ReportFormat::Pdf | ReportFormat::Docx => BundleFiles::new(),
    };
    let (identity, incident) = (api.identity.clone(), asked.id.to_string());
    let made = spawn_blocking(move || {
        let _turn = turn;
        let file = match format {
            ReportFormat::Pdf => pdf(&report)?,
            ReportFormat::Docx => weir_report::docx(&report).map_err(internal)?,
            ReportFormat::Bundle => {
                files.insert("report.pdf".into(), pdf(&report)?);
                files.insert(
                    "summary.json".into(),
                    serde_json::to_vec_pretty(&summary).map_err(internal)?,
                );
                let key = Hash(identity.public_key().0);
                let manifest =
                    BundleManifest { incident, node: name, key, made: now, files: BTreeMap::new() };
                bundle::write(manifest, files, |signed| identity.sign(signed)).map_err(internal)?
            }
        };
        Ok::<_, Problem>((Hash::of_file(&file), file))
    });
    let (sha256, file) = made.await.map_err(internal)??;
    asked.write(IncidentEvent::Exported { format, sha256 }, Vec::new()).await?;
    let (kind, extension) = match format {
        ReportFormat::Pdf => ("application/pdf", "pdf"),
        ReportFormat::Docx => (DOCX_TYPE, "docx"),
        ReportFormat::Bundle => ("application/x-tar", "tar"),
    };
    let name = format!("attachment; filename=\"weir-incident-{}.{extension}\"", asked.id);
    Ok(([(header::CONTENT_TYPE, kind.to_owned()), (header::CONTENT_DISPOSITION, name)], file)
        .into_response())
}
