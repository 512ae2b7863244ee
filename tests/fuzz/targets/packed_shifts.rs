//! Any text, read as the stored shifts of a duty schedule: each line is a run, with its first day
//! before a `|`. They are refused, or none is lost and they are the same when stored again.
#![no_main]

use libfuzzer_sys::fuzz_target;
use serde_json::json;
use weir_model::directory::DutySchedule;

/// For a line without a day. A leap day and a new month follow it.
const FIRST_DAY: &str = "2028-02-28";

fuzz_target!(|text: &str| {
    let runs: Vec<_> =
        text.lines().map(|line| line.split_once('|').unwrap_or((FIRST_DAY, line))).collect();
    let stored = json!({ "shifts": { "people": ["he", "lu", "wu"], "runs": runs } });
    let Ok(schedule) = serde_json::from_value::<DutySchedule>(stored) else { return };
    let count: usize = runs.iter().map(|(_, run)| run.split([',', ';']).count()).sum();
    assert_eq!(schedule.shifts.len(), count);
    assert_eq!(serde_json::from_value(json!(schedule)).ok(), Some(schedule));
});
