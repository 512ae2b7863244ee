//! What an incident's timeline and its report's appendix show, and what programs read of them.

use std::collections::BTreeMap;
use std::time::Duration;

use serde_json::{Value, json};
use weir_core::clock_and_random::wall;
use weir_core::fact_text::context::message;
use weir_core::records::RecordChange;
use weir_core::records::kind::{AfterLostDisk, Declaration, RecordKind};
use weir_core::records::searched::{FactKind, Searched};
use weir_model::id::WallMs;
use weir_report::{Brief, Report};
use weir_rig::Rig;
use weir_rules::shift::{LogChannel, Shift, ShiftChange, ShiftEvent};

use super::{rig, rig_with_kinds};
use crate::service::report::ReportContext;
use crate::service::summary::scope::SummaryScope;
use crate::service::timeline::TimelineAnswer;

/// Stands in for the declaration of the duty feature, which this one does not build on.
const SHIFT: Declaration<Shift> = Declaration {
    lists_open: false,
    sentence: |entry, _, _| message("", format!("logged {}", entry.texts.concat())),
    searched: Searched::under(FactKind::Duty),
    after_lost_disk: AfterLostDisk::Stands,
};

const SHIFTS: &[RecordKind] = &[&SHIFT];

fn open(rig: &Rig, from_ms: u64, until_ms: Option<u64>) -> String {
    let new = json!({ "title": "管涌", "sites": ["HQ"], "from_ms": from_ms, "until_ms": until_ms });
    let opened = rig.person("chief").post("/api/v1/incidents", new).unwrap();
    format!("/api/v1/incidents/{}", opened["id"].as_str().unwrap())
}

fn report(rig: &Rig, timeline: &TimelineAnswer) -> Report {
    let (directory, now) = (&rig.core.directory(), wall());
    let scope =
        SummaryScope { directory, sites: &[], from: now, until: now, utc_offset_minutes: 0 };
    let context = ReportContext {
        scope,
        is_english: true,
        now,
        author: None,
        made_at: &rig.core.config.site,
        node: "hq1",
        pictures: &BTreeMap::new(),
    };
    let (subtitle, sections, chapters, appendix_title) = Default::default();
    context.report(timeline, Brief { subtitle, sections, chapters, appendix_title })
}

#[test]
fn a_typed_note_is_whole_in_either_language_and_as_a_program_reads_it_back() {
    let rig = rig();
    let officer = rig.person("hq.officer");
    for text in ["1200：开闸 / gate two stuck", "演练：全员到岗 / two are missing"] {
        let id = officer.post("/api/v1/journal", json!({ "text": text })).unwrap()["id"].take();
        let mut fact = Value::Null;
        rig.until("it is among the newest", || {
            let newest = officer.get("/api/v1/journal").unwrap();
            let found = newest.as_array().unwrap().iter().find(|one| one["id"] == id);
            fact = found.cloned().unwrap_or_default();
            !fact.is_null()
        });
        assert_eq!(fact["line_zh"], format!("梁坤 记录：{text}"));
        assert_eq!(fact["line_en"], format!("梁坤 notes: {text}"));
        assert_eq!(fact["body"]["DutyNote"]["text"], text);
    }
}

#[test]
fn an_erasure_is_found_by_the_id_of_what_it_erased() {
    let rig = rig();
    let noted = rig.person("chief").post("/api/v1/journal", json!({ "text": "巡堤" })).unwrap();
    let id = noted["id"].as_str().unwrap();
    rig.person("admin").post("/api/v1/journal/erase", json!({ "facts": [id] })).unwrap();
    rig.until("it is found", || {
        let found = rig.person("chief").get(&format!("/api/v1/journal/search?words={id}")).unwrap();
        found["lines"][0]["line_en"].as_str().is_some_and(|line| line.contains("erased the texts"))
    });
}

fn log(rig: &Rig, at_ms: u64, content: &str) {
    let (site, starts) = (rig.core.config.site.clone(), WallMs(0));
    let (entry, at, how) = (content.to_owned(), WallMs(at_ms), LogChannel::Telephone);
    let change = ShiftChange::Logged { entry, at, how, follow: false, source: None };
    let id = Shift::id(&site, starts);
    let mut change = RecordChange::<Shift>::new(id, ShiftEvent { site, starts, change });
    change.texts = vec![String::new(), content.to_owned()];
    rig.block_on(rig.core.records.write(change)).unwrap();
}

#[test]
fn a_backdated_entry_stands_at_its_own_time_and_programs_keep_their_order() {
    let (rig, _) = rig_with_kinds(SHIFTS);
    let (from, minute) = (wall().0, 60_000);
    rig.advance(Duration::from_mins(30));
    log(&rig, wall().0, "third");
    log(&rig, from + 20 * minute, "second");
    rig.advance(Duration::from_mins(30));
    log(&rig, from + 10 * minute, "first");
    log(&rig, wall().0, "afterwards");
    let (chief, path) = (rig.person("chief"), open(&rig, from, Some(from + 40 * minute)));
    let timeline = || {
        let mut all: TimelineAnswer = serde_json::from_value(chief.get(&path).unwrap()).unwrap();
        all.lines.retain(|line| line.heading.line_en.starts_with("logged"));
        all
    };
    rig.until("the log is indexed", || timeline().lines.len() == 3);

    let timeline = timeline();
    let stated = Vec::from_iter(timeline.lines.iter().map(|line| line.stated_ms));
    assert_eq!(stated, [None, Some(from + 20 * minute), Some(from + 10 * minute)]);
    assert!(timeline.lines.is_sorted_by_key(|line| line.heading.at_ms));
    let rows = report(&rig, &timeline).rows;
    let told = Vec::from_iter(rows.iter().filter_map(|row| row.cells[3].lines().next()));
    assert_eq!(told, ["logged first", "logged second", "logged third"]);
    assert!(
        rows.is_sorted_by_key(|row| &row.cells[0]) && rows[0].cells[3].contains("\nwritten 20")
    );

    let bundle = chief.get(&format!("{path}/report?format=bundle")).unwrap().to_string();
    let journal = bundle.split("journals/n").nth(1).unwrap().split("manifest.json").next().unwrap();
    assert!(journal.contains("first") && !journal.contains("afterwards"));
}

#[test]
fn the_appendix_has_the_ids_of_the_incident_its_node_and_its_recordings() {
    let rig = rig();
    let (path, recording) = (open(&rig, wall().0, None), "a7".repeat(16));
    let mut shown = rig.person("chief").get(&path).unwrap();
    shown["lines"][0]["recording"] = recording.as_str().into();
    let timeline: TimelineAnswer = serde_json::from_value(shown).unwrap();
    let report = report(&rig, &timeline);
    for id in [timeline.incident.id.as_str(), "hq1"] {
        assert!(report.head.iter().any(|(_, value)| value == id), "{id}");
    }
    assert!(report.rows[0].cells[3].ends_with(&format!("recording {recording}")));
}
