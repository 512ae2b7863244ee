//! A patrol's report as a record: its words, and the files that follow them.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::files::site_files::{FileKind, SiteFile};
use weir_core::records::kind::{AfterLostDisk, Declaration};
use weir_core::records::searched::{FactKind, Searched};
use weir_model::bilingual::BilingualText;
use weir_model::format::THIRD_LEVEL;
use weir_model::geo::Point;
use weir_model::id::{Hash, RecordId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

use super::keep_first;
use crate::rules::danger::DykeDanger;
use crate::rules::rounds::{DELIVERY_DELAY_MS, MINUTE_DURATION_MS, ReportTimes};

pub(super) const REPORT: Declaration<ReportRecord> = Declaration {
    lists_open: false,
    sentence,
    searched: Searched::under(FactKind::Duty),
    after_lost_disk: AfterLostDisk::Stands,
};

#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
pub(crate) struct Finding {
    pub(crate) site: SiteId,
    pub(crate) link: RecordId,
    pub(crate) made: WallMs,
    pub(crate) danger: DykeDanger,
    pub(crate) at: Option<Point>,
    pub(crate) accuracy_m: Option<u32>,
    pub(crate) alarm: Option<RecordId>,
    /// How many photographs are to follow.
    pub(crate) photos: u8,
    pub(crate) has_voice: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum AttachmentSlot {
    Photo(u8),
    Voice,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub(crate) enum ReportEvent {
    /// The fact's texts are the unit's name, the reporter, the section, the chainage, the remark.
    Made { finding: Finding },
    /// The file lies at the site that wrote this.
    Attached { slot: AttachmentSlot, sha256: Hash, bytes: u64 },
}

#[derive(Debug, Default)]
pub(crate) struct ReportRecord {
    made: Option<RecordEntry<ReportEvent>>,
    attached: BTreeMap<AttachmentSlot, Option<RecordEntry<ReportEvent>>>,
}

/// The words of a report. Texts that were erased are empty.
#[derive(Debug, Clone)]
pub(crate) struct ReportWords {
    pub(crate) finding: Finding,
    pub(crate) received: WallMs,
    pub(crate) unit: String,
    pub(crate) reporter: String,
    pub(crate) section: String,
    pub(crate) chainage: String,
    pub(crate) remark: String,
}

impl RecordState for ReportRecord {
    const KIND: &'static str = "patrol_report";
    type Event = ReportEvent;

    fn fold(&mut self, entry: RecordEntry<ReportEvent>) {
        match entry.event {
            ReportEvent::Made { .. } => keep_first(&mut self.made, entry),
            ReportEvent::Attached { slot, .. } => {
                keep_first(self.attached.entry(slot).or_default(), entry);
            }
        }
    }

    fn is_open(&self) -> bool {
        false
    }

    fn level(_: &ReportEvent) -> u8 {
        THIRD_LEVEL
    }
}

impl ReportRecord {
    pub(crate) fn words(&self) -> Option<ReportWords> {
        ReportWords::of(self.made.as_ref()?)
    }

    /// The file in a slot, and the site that holds it.
    pub(crate) fn file(&self, slot: AttachmentSlot) -> Option<(SiteFile, &SiteId)> {
        let entry = self.attached.get(&slot)?.as_ref()?;
        let ReportEvent::Attached { sha256, bytes, .. } = entry.event else { return None };
        Some((SiteFile { kind: FileKind::Attachment, sha256, bytes }, &entry.site))
    }

    pub(crate) fn slots(&self) -> impl Iterator<Item = AttachmentSlot> {
        self.attached.keys().copied()
    }

    pub(crate) fn photos(&self) -> impl Iterator<Item = u8> {
        self.slots().filter_map(|slot| match slot {
            AttachmentSlot::Photo(nth) => Some(nth),
            AttachmentSlot::Voice => None,
        })
    }
}

impl ReportWords {
    fn of(entry: &RecordEntry<ReportEvent>) -> Option<Self> {
        let ReportEvent::Made { finding } = &entry.event else { return None };
        let [unit, reporter, section, chainage, remark] =
            [0, 1, 2, 3, 4].map(|nth| entry.texts.get(nth).cloned().unwrap_or_default());
        let (finding, received) = (finding.clone(), entry.at);
        Some(Self { finding, received, unit, reporter, section, chainage, remark })
    }

    pub(crate) fn texts(&self) -> Vec<String> {
        let all = [&self.unit, &self.reporter, &self.section, &self.chainage, &self.remark];
        all.map(String::clone).into()
    }

    pub(crate) fn times(&self, id: RecordId) -> ReportTimes {
        let Finding { link, made, .. } = self.finding;
        ReportTimes { id, link, made, received: self.received }
    }

    pub(crate) fn is_late(&self) -> bool {
        self.received.since(self.finding.made) > DELIVERY_DELAY_MS
    }

    pub(crate) fn place(&self) -> String {
        format!("{} {}", self.section, self.chainage).trim().to_owned()
    }

    /// What was found where and by whom, for the alarm and the journal.
    pub(crate) fn summary(&self) -> BilingualText {
        let ((zh, en), reporter) = (self.finding.danger.words(), &self.reporter);
        let (mut zh, mut en) =
            (format!("{reporter} 巡查报告：{zh}"), format!("{reporter} reports {en} on patrol"));
        let mut add = |more_zh: &str, more_en: &str| {
            zh.push_str(more_zh);
            en.push_str(more_en);
        };
        let position = self.finding.at.map(|at| format!("{:.5}, {:.5}", at.lon(), at.lat()));
        if let Some(place) = Some(self.place()).filter(|one| !one.is_empty()).or(position) {
            add(&format!("，位于 {place}"), &format!(", at {place}"));
        }
        if self.is_late() {
            let n = self.received.since(self.finding.made) / MINUTE_DURATION_MS;
            add(
                &format!("（填报后 {n} 分钟才送达）"),
                &format!(" (it came {n} min after it was made)"),
            );
        }
        if !self.remark.is_empty() {
            let remark = self.remark.replace('\n', " ");
            add(&format!("；{remark}"), &format!("; {remark}"));
        }
        message(zh, en)
    }
}

fn sentence(
    entry: &RecordEntry<ReportEvent>,
    _: &Context<'_>,
    names: &EventNames,
) -> BilingualText {
    if let Some(words) = ReportWords::of(entry) {
        return words.summary();
    }
    let (zh, en) = match entry.event {
        ReportEvent::Attached { slot: AttachmentSlot::Voice, .. } => ("语音", "the voice note"),
        _ => ("照片", "a photograph"),
    };
    let id = &names.record;
    message(format!("收到巡查报告 {id} 的{zh}"), format!("{en} of patrol report {id} has come"))
}
