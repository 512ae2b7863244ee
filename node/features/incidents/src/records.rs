//! Incidents in the journal.

use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::records::kind::{AfterLostDisk, Declaration, RecordKind};
use weir_core::records::searched::{EventRole, FactKind, Searched};
use weir_model::cluster::refusal::BilingualText;
use weir_model::journal::Target;
use weir_model::record::{RecordEntry, RecordState};
use weir_rules::incident::{Incident, IncidentEvent, ReportFormat};

pub const RECORDS: &[RecordKind] = &[&INCIDENT, &crate::review::journal::REVIEW];

const INCIDENT: Declaration<Incident> = Declaration {
    lists_open: true,
    sentence: line,
    searched: Searched {
        category: FactKind::Incident,
        is_one_line: false,
        events: &[
            ("noted", &[EventRole::Category(FactKind::Note)]),
            ("picture", &[EventRole::Category(FactKind::Picture)]),
        ],
    },
    after_lost_disk: AfterLostDisk::Confirm {
        lasts: |one, _| one.is_open(),
        concerns: |one, site, _| one.opened.as_ref().is_some_and(|opened| opened.1 == *site),
    },
};

/// A picture that was older when it was taken in says so.
const FRESH_MAX_MS: u64 = 10_000;

fn line(
    entry: &RecordEntry<IncidentEvent>,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    let BilingualText { zh, en } = who;
    let text = entry.texts.first().map_or("", String::as_str);
    match &entry.event {
        IncidentEvent::Defined { extent, revision, was_closed } => {
            let did = match (*revision, *was_closed, extent.until.is_some()) {
                (0, ..) => ("建立", "opens"),
                (_, false, true) => ("结束", "closes"),
                (_, true, false) => ("重新打开", "reopens"),
                _ => ("修改", "changes"),
            };
            message(
                format!("{zh}{}事件“{text}”", did.0),
                format!("{en} {} the incident “{text}”", did.1),
            )
        }
        IncidentEvent::Noted { .. } => {
            message(format!("{zh}记录：{text}"), format!("{en} notes: {text}"))
        }
        IncidentEvent::Picture { camera, age_ms, .. } => {
            let (of, seconds) = (about.target(&Target::Camera(camera.clone())), age_ms / 1_000);
            let age = match *age_ms > FRESH_MAX_MS {
                true => message(format!("（{seconds} 秒前的画面）"), format!(", {seconds} s old")),
                false => message("", ""),
            };
            message(
                format!("{zh}截取{}的画面{}", of.zh, age.zh),
                format!("{en} adds a picture of {}{}", of.en, age.en),
            )
        }
        IncidentEvent::Exported { format, sha256 } => {
            let what = match format {
                ReportFormat::Pdf => (" PDF 报告", "the report as PDF"),
                ReportFormat::Docx => (" Word 报告", "the report for Word"),
                ReportFormat::Bundle => ("证据包", "the bundle"),
            };
            message(
                format!("{zh}导出{}，SHA-256 {sha256}", what.0),
                format!("{en} exports {}, SHA-256 {sha256}", what.1),
            )
        }
    }
}
