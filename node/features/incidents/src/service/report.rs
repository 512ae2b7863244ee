//! An incident's timeline as a document: what it says, in one language. It states what is missing.

use std::collections::BTreeMap;

use bytes::Bytes;
use chrono::{DateTime, FixedOffset};
use weir_model::directory::{Directory, Keyword};
use weir_model::id::{SiteId, WallMs};
use weir_report::{Column, Report, Row};

use super::timeline::{FactLine, LineAnswer, TimelineAnswer};

/// Who makes a report, where and when.
pub(crate) struct ReportContext<'a> {
    pub(crate) directory: &'a Directory,
    pub(crate) is_english: bool,
    pub(crate) utc_offset_minutes: i16,
    pub(crate) now: WallMs,
    pub(crate) author: String,
    pub(crate) node: String,
    /// By their SHA-256.
    pub(crate) pictures: &'a BTreeMap<String, Bytes>,
}

impl ReportContext<'_> {
    fn pick(&self, zh: impl Into<String>, en: impl Into<String>) -> String {
        if self.is_english { en.into() } else { zh.into() }
    }

    fn time(&self, unix_ms: u64, format: &str) -> String {
        let at = i64::try_from(unix_ms).ok().and_then(DateTime::from_timestamp_millis);
        let offset = FixedOffset::east_opt(i32::from(self.utc_offset_minutes) * 60);
        let shown =
            at.zip(offset).map(|(at, offset)| at.with_timezone(&offset).format(format).to_string());
        shown.unwrap_or_default()
    }

    fn moment(&self, unix_ms: u64) -> String {
        self.time(unix_ms, "%Y-%m-%d %H:%M:%S")
    }

    fn site(&self, id: &SiteId) -> String {
        let Some(site) = self.directory.sites.get(id) else { return id.to_string() };
        self.pick(&site.name_zh, site.name_en.as_ref().unwrap_or(&site.name_zh))
    }

    fn sites(&self, ids: &[SiteId]) -> String {
        ids.iter().map(|id| self.site(id)).collect::<Vec<_>>().join(&self.pick("、", ", "))
    }

    fn sentence(&self, fact: &FactLine) -> String {
        self.pick(&fact.line_zh, &fact.line_en)
    }

    fn row(&self, line: &LineAnswer) -> Row {
        let (heading, mut texts) = (&line.heading, vec![self.sentence(&line.heading)]);
        let outcome = |fact: &FactLine| {
            format!("{} {}", self.time(fact.at_ms, "%H:%M:%S"), self.sentence(fact))
        };
        texts.extend(line.outcomes.iter().map(outcome));
        texts.extend(
            line.recording
                .iter()
                .map(|id| self.pick(format!("录音 {id}"), format!("recording {id}"))),
        );
        let picture =
            line.picture.as_ref().and_then(|path| self.pictures.get(path.rsplit('/').next()?));
        if line.picture.is_some() && picture.is_none() {
            texts.push(self.pick("（图片未能取得）", "(the picture could not be fetched)"));
        }
        let (zh, en) = heading.kind.label();
        let cells = vec![
            // A word processor would break the line in the middle of the hour.
            self.time(heading.at_ms, "%Y-%m-%d\n%H:%M:%S"),
            self.site(&heading.site),
            self.pick(zh, en),
            texts.join("\n"),
        ];
        Row { cells, picture: picture.map(|jpeg| jpeg.to_vec()) }
    }

    fn remarks(&self, timeline: &TimelineAnswer) -> Vec<String> {
        let (coverage, mut remarks) = (&timeline.coverage, Vec::new());
        for journal in &coverage.missing {
            let (site, node) = (self.site(&journal.site), &journal.node);
            remarks.push(match journal.until_ms.map(|until| self.moment(until)) {
                Some(until) => self.pick(
                    format!("{site}（节点 {node}）的日志只收到 {until} 为止。"),
                    format!("The journal of {site} (node {node}) is here only up to {until}."),
                ),
                None => self.pick(
                    format!("本节点没有{site}（节点 {node}）的日志。"),
                    format!("This node does not keep the journal of {site} (node {node})."),
                ),
            });
        }
        if !coverage.restricted_to.is_empty() {
            let sites = self.sites(&coverage.restricted_to);
            remarks.push(self.pick(
                format!("按制表人的权限，只含{sites}。"),
                format!("The author's rights limit this report to {sites}."),
            ));
        }
        if timeline.is_cut {
            remarks.push(self.pick(
                "记录过多，较早的未列出；请缩短起止时间。",
                "Older lines are left out; choose a shorter period.",
            ));
        }
        if let count @ 1.. = coverage.unindexed {
            remarks.push(self.pick(
                format!("另有 {count} 条日志尚未编入索引。"),
                format!("{count} facts were not indexed yet."),
            ));
        }
        remarks
    }

    pub(crate) fn report(&self, timeline: &TimelineAnswer) -> Report {
        let incident = &timeline.incident;
        let until = incident
            .until_ms
            .map_or(self.pick("尚未结束", "not ended"), |until| self.moment(until));
        let head = [
            (
                ("类型", "Kind"),
                incident.kind.map_or("–".into(), |kind| self.pick(kind.zh(), kind.en())),
            ),
            (("站点", "Sites"), self.sites(&incident.sites)),
            (("开始", "From"), self.moment(incident.from_ms)),
            (("结束", "Until"), until),
            (("制表人", "Made by"), self.author.clone()),
            (("制表时间", "Made at"), self.time(self.now.0, "%Y-%m-%d %H:%M:%S (UTC%:z)")),
        ];
        let columns = [
            ("时间", "Time", 14),
            ("站点", "Site", 16),
            ("类别", "Kind", 13),
            ("内容", "What happened", 57),
        ];
        Report {
            title: self.pick(
                format!("事件报告：{}", incident.title),
                format!("Incident report: {}", incident.title),
            ),
            lang: if self.is_english { "en" } else { "zh-CN" },
            head: head.map(|((zh, en), value)| (self.pick(zh, en), value)).into(),
            remarks: self.remarks(timeline),
            columns: columns
                .map(|(zh, en, share)| Column { title: self.pick(zh, en), share })
                .into(),
            rows: timeline.lines.iter().map(|line| self.row(line)).collect(),
            footer: format!("Weir · {} · {}", self.node, incident.id),
        }
    }
}
