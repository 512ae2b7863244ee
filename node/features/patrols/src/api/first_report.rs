//! The draft of a danger's first report (险情首报), in Chinese as bureaus file it. What the node
//! does not know stays empty for the officer.

use std::time::Duration;

use axum::extract::{Path, Query, State};
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use schemars::JsonSchema;
use serde::Deserialize;
use tokio::time::{Instant, timeout_at};
use weir_core::clock_and_random::wall;
use weir_core::local_time::site_time;
use weir_http::documents::{DOCX_TYPE, pdf, report_turn};
use weir_http::problem::{Problem, conflict};
use weir_model::directory::{Element, Keyword};
use weir_model::id::{RecordId, WallMs};
use weir_model::text;
use weir_report::{Column, Report, Row};

use super::reports::find;
use crate::records::report::{AttachmentSlot, Finding, ReportRecord, ReportWords};
use crate::rules::danger::DykeDanger;
use crate::state::{Patrols, Shared};

const TIME_FORMAT: &str = "%Y年%-m月%-d日 %H:%M";
const STATION_DISTANCE_MAX_M: f64 = 20_000.0;
const READING_AGE_MAX_MS: u64 = 3 * 3_600_000;
/// The draft does not wait longer for photographs that lie at another site.
const PHOTOS_TIMEOUT: Duration = Duration::from_secs(8);
const LEFT_TO_THE_OFFICER: [&str; 9] = [
    "险情等级",
    "险情范围",
    "出险原因",
    "发展趋势",
    "已采取措施",
    "人员物资",
    "请求事项",
    "填报人",
    "签发人",
];

#[derive(Debug, Clone, Copy, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
enum FirstReportFormat {
    Pdf,
    Docx,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct FirstReportRequest {
    format: FirstReportFormat,
}

impl Patrols {
    fn time_at(&self, finding: &Finding, at: WallMs) -> String {
        site_time(&self.directory(), &finding.site, at, TIME_FORMAT)
    }

    /// The level at the nearest station that had a recent one when the danger was found.
    async fn nearest_level(&self, finding: &Finding) -> Option<String> {
        let (at, made, book) = (finding.at?, finding.made, self.water.book());
        let mut near: Vec<_> = book
            .iter()
            .filter_map(|(id, one)| Some((one.position?.point().metres_to(at), id, one)))
            .filter(|(metres, ..)| *metres <= STATION_DISTANCE_MAX_M)
            .collect();
        near.sort_by(|one, other| one.0.total_cmp(&other.0));
        for (metres, id, station) in near {
            let Ok(series) = self.water.recent(id, made).await else { continue };
            let last = series.counted(Element::Level).rfind(|one| one.at <= made);
            let Some(last) = last.filter(|one| made.since(one.at) <= READING_AGE_MAX_MS) else {
                continue;
            };
            let (name, km, time) =
                (&station.name, metres / 1_000.0, self.time_at(finding, last.at));
            let level = last.value.to_f64();
            let mut line = format!("{name}（直线距离 {km:.1} 公里）{time} 水位 {level:.2} 米");
            line.extend(station.datum.iter().map(|datum| format!("（{datum}）")));
            let limits = station.thresholds_at(made).filter(|one| one.element() == Element::Level);
            line.extend(
                limits.map(|one| format!("，{} {:.2} 米", one.kind.zh(), one.value.to_f64())),
            );
            return Some(line);
        }
        None
    }

    async fn draft_head(&self, words: &ReportWords) -> Vec<(String, String)> {
        let (finding, directory) = (&words.finding, self.directory());
        let site = directory.sites.get(&finding.site);
        let position = finding.at.map(|at| {
            let accuracy = finding.accuracy_m.map(|metres| format!("，误差约 {metres} 米"));
            let accuracy = accuracy.unwrap_or_default();
            format!("经度 {:.5}，纬度 {:.5}（手机定位，WGS-84{accuracy}）", at.lon(), at.lat())
        });
        let reporter = match words.reporter == words.unit {
            true => words.reporter.clone(),
            false => format!("{}（{}）", words.reporter, words.unit),
        };
        let known = [
            ("报告单位", site.map_or(finding.site.to_string(), |one| one.name_zh.clone())),
            ("发现时间", self.time_at(finding, finding.made)),
            ("接报时间", self.time_at(finding, words.received)),
            ("报告人", reporter),
            ("堤段", words.section.clone()),
            ("桩号", words.chainage.clone()),
            ("位置", position.unwrap_or_default()),
            ("险情类别", finding.danger.words().0.to_owned()),
            ("现场描述", words.remark.clone()),
            ("附近水情", self.nearest_level(finding).await.unwrap_or_default()),
        ];
        let all = known.into_iter().chain(LEFT_TO_THE_OFFICER.map(|label| (label, String::new())));
        all.map(|(label, value)| (label.to_owned(), value)).collect()
    }

    async fn draft_rows(&self, record: &ReportRecord, finding: &Finding) -> Vec<Row> {
        let (deadline, mut rows) = (Instant::now() + PHOTOS_TIMEOUT, Vec::new());
        let row =
            |label: &str, note: &str| Row { cells: vec![label.into(), note.into()], picture: None };
        for nth in record.photos() {
            let read = timeout_at(deadline, self.read_file(record, AttachmentSlot::Photo(nth)));
            let picture = read.await.ok().and_then(Result::ok).map(Vec::from);
            let note = if picture.is_some() { "" } else { "暂时无法取得" };
            rows.push(Row { picture, ..row(&format!("照片 {}", u16::from(nth) + 1), note) });
        }
        let awaited = usize::from(finding.photos).saturating_sub(rows.len());
        rows.extend((awaited > 0).then(|| row("照片", &format!("{awaited} 张尚未送达"))));
        match record.file(AttachmentSlot::Voice) {
            Some(_) => rows.push(row("语音", "请在调度台收听")),
            None => rows.extend(finding.has_voice.then(|| row("语音", "尚未送达"))),
        }
        rows
    }

    pub(crate) async fn draft(
        &self,
        id: RecordId,
        record: &ReportRecord,
        words: &ReportWords,
    ) -> Report {
        Report {
            title: "险情首报（草稿）".into(),
            lang: "zh-CN",
            brief: None,
            head: self.draft_head(words).await,
            remarks: vec!["本稿依据巡查报告生成，内容未经核实。请核实、补全并签发后上报。".into()],
            columns: [("附件", 16), ("内容", 84)]
                .map(|(title, share)| Column { title: title.into(), share })
                .into(),
            rows: self.draft_rows(record, &words.finding).await,
            footer: format!("巡查报告 {id}，生成于 {}", self.time_at(&words.finding, wall())),
        }
    }
}

pub(crate) async fn print(
    State(patrols): Shared,
    Path(id): Path<String>,
    Query(FirstReportRequest { format }): Query<FirstReportRequest>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let (id, record, words) = find(&patrols, &id, &headers).await?;
    if words.finding.danger == DykeDanger::None {
        return Err(conflict(text!(
            "这份巡查报告没有险情，请选择有险情的报告",
            "this report has found no danger; choose one that has"
        )));
    }
    let draft = patrols.draft(id, &record, &words).await;
    let turn = report_turn()?;
    let made = tokio::task::spawn_blocking(move || {
        let _turn = turn;
        Ok::<_, Problem>(match format {
            FirstReportFormat::Pdf => ("application/pdf", "pdf", pdf(&draft)?),
            FirstReportFormat::Docx => {
                (DOCX_TYPE, "docx", weir_report::docx(&draft).map_err(Problem::internal)?)
            }
        })
    });
    let (kind, extension, file) = made.await.map_err(Problem::internal)??;
    let name = format!("attachment; filename=\"weir-first-report-{id}.{extension}\"");
    let about = [(header::CONTENT_TYPE, kind.to_owned()), (header::CONTENT_DISPOSITION, name)];
    Ok((about, file).into_response())
}
