//! An incident's report in one language, with the timeline as its appendix. Only the appendix has
//! ids: those that an auditor needs to find the incident, its recordings and journals.

use std::collections::BTreeMap;
use std::fmt::Display;

use bytes::Bytes;
use weir_model::bilingual::{Language, render};
use weir_model::id::{PersonId, SiteId, WallMs};
use weir_report::{Brief, Column, Report, Row};

use super::summary::scope::SummaryScope;
use super::timeline::{FactLine, LineAnswer, TimelineAnswer};

/// Who makes a report, where and when.
pub(crate) struct ReportContext<'a> {
    pub(crate) scope: SummaryScope<'a>,
    pub(crate) is_english: bool,
    pub(crate) now: WallMs,
    pub(crate) author: Option<&'a PersonId>,
    pub(crate) made_at: &'a SiteId,
    pub(crate) node: &'a str,
    /// By their SHA-256.
    pub(crate) pictures: &'a BTreeMap<String, Bytes>,
}

impl ReportContext<'_> {
    pub(super) fn pick(&self, zh: impl Into<String>, en: impl Into<String>) -> String {
        if self.is_english { en.into() } else { zh.into() }
    }

    pub(super) fn shown(&self, text: impl Display) -> String {
        let language = if self.is_english { Language::English } else { Language::Chinese };
        render(Some(language), || text.to_string())
    }

    fn moment(&self, unix_ms: u64) -> String {
        self.scope.time(unix_ms, "%Y-%m-%d %H:%M:%S")
    }

    fn site(&self, id: &SiteId) -> String {
        self.shown(self.scope.directory.site_label(id))
    }

    fn sentence(&self, fact: &FactLine) -> String {
        self.pick(&fact.line_zh, &fact.line_en)
    }

    fn row(&self, line: &LineAnswer) -> Row {
        let (heading, mut texts) = (&line.heading, vec![self.sentence(&line.heading)]);
        let outcome = |fact: &FactLine| {
            format!("{} {}", self.scope.time(fact.at_ms, "%H:%M:%S"), self.sentence(fact))
        };
        texts.extend(line.outcomes.iter().map(outcome));
        let recording = |id| self.pick(format!("录音 {id}"), format!("recording {id}"));
        texts.extend(line.recording.iter().map(recording));
        let written = line.stated_ms.map(|_| self.moment(heading.at_ms));
        texts.extend(written.map(|at| self.pick(format!("记于 {at}"), format!("written {at}"))));
        let picture =
            line.picture.as_ref().and_then(|path| self.pictures.get(path.rsplit('/').next()?));
        if line.picture.is_some() && picture.is_none() {
            texts.push(self.pick("（图片未能取得）", "(the picture could not be fetched)"));
        }
        let (zh, en) = heading.kind.label();
        let cells = vec![
            // A word processor would break the line in the middle of the hour.
            self.scope.time(line.own_ms(), "%Y-%m-%d\n%H:%M:%S"),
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

    pub(crate) fn report(&self, timeline: &TimelineAnswer, brief: Brief) -> Report {
        let incident = &timeline.incident;
        let head = [
            (("事件", "Incident"), incident.title.clone()),
            (("事件编号", "Incident id"), incident.id.clone()),
            (("站点", "Sites"), self.shown(self.scope.site_names(&incident.sites))),
            (("制表人", "Made by"), self.shown(self.scope.person(self.author))),
            (("制表站点", "Made at site"), self.site(self.made_at)),
            (("制表节点", "Made on node"), self.node.to_owned()),
            (("制表时间", "Made at"), self.scope.time(self.now.0, "%Y-%m-%d %H:%M:%S (UTC%:z)")),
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
            brief: Some(brief),
            head: head.map(|((zh, en), value)| (self.pick(zh, en), value)).into(),
            remarks: self.remarks(timeline),
            columns: columns
                .map(|(zh, en, share)| Column { title: self.pick(zh, en), share })
                .into(),
            rows: timeline
                .lines_as_they_happened()
                .into_iter()
                .map(|line| self.row(line))
                .collect(),
            footer: format!(
                "Weir · {} · {}",
                self.shown(self.scope.person(self.author)),
                self.moment(self.now.0)
            ),
        }
    }
}
