//! The rules for the rows of an SL 323 database, without a database.

use weir_dispatch::water::{Rainfall, Reading, ReadingSource, Series};
use weir_gauges::sl323::{RainSpans, SeenRows, StationRows};
use weir_model::directory::{Amount, Element};
use weir_model::id::WallMs;

const DAY: u64 = 1_440;

fn at(minute: u64) -> WallMs {
    WallMs(1_784_419_200_000 + minute * 60_000)
}

fn spans(known: &mut RainSpans, interval: &str, minutes: &[u64]) -> Vec<u16> {
    let times: Vec<WallMs> = minutes.iter().copied().map(at).collect();
    known.minutes("62310103", interval.parse().unwrap(), &times)
}

#[test]
fn an_hour_of_rows_is_sixty_millimetres_however_the_interval_is_written() {
    let written = [("0.05", 5), ("0.08", 5), ("5", 5), ("0.50", 30), ("30", 30), ("0.17", 10)];
    for (interval, step) in written.into_iter().chain([("0.25", 15), ("1", 10), ("1", 60)]) {
        let minutes: Vec<u64> = (1..=60 / step).map(|nth| nth * step).collect();
        let rows = minutes.iter().zip(spans(&mut RainSpans::default(), interval, &minutes));
        let rows = rows.map(|(minute, span_min)| {
            let rain = Amount::from_f64(step as f64);
            let reading = Reading::new(Element::Rain, at(*minute), rain, ReadingSource::Database);
            Reading { span_min, ..reading }
        });
        let sum = Rainfall::new(&rows.collect()).within(60, at(60));
        assert_eq!(sum, Some(Amount::from_f64(60.0)), "{interval}");
    }
}

#[test]
fn a_dry_spell_lengthens_no_span_and_a_row_keeps_its_span_when_it_is_read_alone() {
    let known = &mut RainSpans::default();
    assert_eq!(spans(known, "0.05", &[5, 600]), [5, 5]);
    assert_eq!(spans(known, "1.30", &[90, 180]), [90, 90]);
    assert_eq!(spans(known, "5", &[5, 10, 200]), [5, 5, 5]);
    assert_eq!(spans(known, "5", &[200]), [5]);
}

fn levels(minutes: &[u64]) -> Vec<Reading> {
    let level = |minute: &u64| {
        Reading::new(Element::Level, at(*minute), Amount::from_f64(72.0), ReadingSource::Database)
    };
    minutes.iter().map(level).collect()
}

/// Which stored minutes are withdrawn when the database has `rows` from the minute `from` on.
fn deleted(seen: &mut SeenRows, stored: &[u64], from: u64, rows: &[u64]) -> Vec<u64> {
    let rows = StationRows::new(&levels(rows), at(from)..=at(3 * DAY));
    let gone = seen.deleted(&rows, &levels(stored).into_iter().collect::<Series>());
    assert!(gone.is_empty() || seen.may_miss(&rows));
    seen.note(rows);
    gone.iter().map(|one| one.at.since(at(0)) / 60_000).collect()
}

#[test]
fn a_deleted_row_is_withdrawn_but_none_that_is_cleared_out_or_of_another_database() {
    let (seen, stored) = (&mut SeenRows::default(), [10, 3_000, 4_200, 4_250, 4_300]);
    assert_eq!(deleted(seen, &stored, 0, &[10, 3_000, 4_200, 4_250]), [0; 0]);
    assert_eq!(deleted(seen, &stored, 4_140, &[4_200]), [4_250]);
    assert_eq!(deleted(seen, &stored, 0, &[4_200]), [3_000]);
    assert_eq!(deleted(seen, &stored, 0, &[]), [4_200]);
}

#[test]
fn a_row_that_was_deleted_while_the_node_was_off_is_withdrawn_once() {
    let (seen, stored) = (&mut SeenRows::default(), [4_000, 4_100, 4_200]);
    assert_eq!(deleted(seen, &stored, 0, &[4_000, 4_200]), [4_100]);
    assert_eq!(deleted(seen, &stored, 0, &[4_000, 4_200]), [0; 0]);
}

#[test]
fn a_refused_login_and_a_locked_table_are_told_from_a_server_that_cannot_be_reached() {
    let told = |state: &str, message: &str| {
        let line = serde_json::json!({"Failed": {"state": state, "native": 0, "message": message}});
        let errors = weir_gauges::sl323::trial::worker_failure(line.to_string().as_bytes());
        errors.unwrap().map(|error| error.to_string())
    };
    for (state, message, right) in [
        ("08001", "failed: FATAL: password authentication failed for user", "check the login"),
        ("08001", "failed: FATAL: database rwdb does not exist", "check the login"),
        ("08001", "FATAL: no pg_hba.conf entry for host", "check the login"),
        ("HY000", "ORA-28000: the account is locked", "check the login"),
        ("28000", "", "check the login"),
        ("08001", "port 5432 failed: Connection refused", "cannot be reached"),
        ("08S01", "Adaptive Server is unavailable or does not exist", "cannot be reached"),
        ("HYT00", "Login timeout expired", "cannot be reached"),
        ("01000", "Can't open lib 'libdodbc.so' : file not found", "check dsn"),
    ] {
        let [connecting, _] = told(state, message);
        assert!(connecting.contains(right), "{connecting}");
    }
    for (state, message, right) in [
        ("57014", "canceling statement due to statement timeout", "is busy"),
        ("HYT00", "Timeout expired", "is busy"),
        ("HY000", "[SQLite]database is locked (5)", "is busy"),
        ("42501", "permission denied for table st_rsvr_r", "check the login"),
        ("08S01", "Communication link failure", "cannot be reached"),
    ] {
        let [_, querying] = told(state, message);
        assert!(querying.contains(right), "{querying}");
    }
}
