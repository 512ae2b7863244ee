//! Any bytes as what an ODBC worker answers, without a process or a database: for fuzzing.

use weir_dispatch::water::Reading;

use super::odbc::{answered_errors, answered_row};
use super::{DatabaseError, GatheredRows, RainSpans, Row, TABLES, spans_by_row};

/// What the rows among these lines say, read as those of each table in turn.
pub fn worker_answers(bytes: &[u8]) -> Vec<(String, Reading)> {
    let rows: Vec<Row> = bytes.split(|byte| *byte == b'\n').filter_map(answered_row).collect();
    let mut readings = Vec::new();
    for table in &TABLES {
        let spans = spans_by_row(table, &rows, &mut RainSpans::default());
        let mut gathered = GatheredRows::default();
        for row in &rows {
            gathered.take(table, row, &spans);
        }
        readings.extend(gathered.readings());
    }
    readings
}

/// What a line that tells of a failure means while connecting, and in a query.
pub fn worker_failure(line: &[u8]) -> Option<[DatabaseError; 2]> {
    answered_errors(line)
}
