//! A bureau's real-time database with the tables of SL 323-2011, on PostgreSQL, MySQL or whatever
//! has an ODBC driver. The session only reads, and its times are Beijing's.

mod connection;
mod database;
mod dialect;
mod odbc;
mod rain_spans;
mod seen_rows;
#[doc(hidden)]
pub mod trial;

use std::collections::{BTreeMap, BTreeSet};

use weir_dispatch::water::{Mark, Reading, ReadingSource};
use weir_model::directory::{Amount, Element};
use weir_model::id::WallMs;

use crate::civil_time::{self, CivilTime};
use crate::conventions::{gate_opening, is_end_of_day, is_gate_code};
use connection::Connection;
pub use database::{DatabaseError, DatabaseKind, Login};
use database::{ROWS_MAX, Row};
use dialect::{Dialect, TableNames};
pub use odbc::worker::run_odbc_worker;
pub use rain_spans::RainSpans;
pub use seen_rows::{SeenRows, StationRows};

const BEIJING_OFFSET_SECONDS: i64 = 8 * 3_600;
/// Rain is read from so much earlier, for the row at which the first span ends.
const RAIN_GAP_MAX_MS: u64 = 3_660_000;
const RAIN_TABLE: &str = "ST_PPTN_R";
const FORECAST_AHEAD_MAX_MS: u64 = 10 * 86_400_000;

struct Table {
    name: &'static str,
    time: &'static str,
    columns: &'static [(&'static str, Element)],
}

const TABLES: [Table; 7] = [
    Table {
        name: "ST_RSVR_R",
        time: "TM",
        columns: &[
            ("RZ", Element::Level),
            ("INQ", Element::Inflow),
            ("W", Element::Storage),
            ("BLRZ", Element::Tailwater),
            ("OTQ", Element::Outflow),
        ],
    },
    Table {
        name: "ST_RIVER_R",
        time: "TM",
        columns: &[("Z", Element::Level), ("Q", Element::Flow)],
    },
    Table {
        name: RAIN_TABLE,
        time: "TM",
        columns: &[("DRP", Element::Rain), ("DYP", Element::Rain)],
    },
    Table {
        name: "ST_WAS_R",
        time: "TM",
        columns: &[
            ("UPZ", Element::Level),
            ("DWZ", Element::Tailwater),
            ("TGTQ", Element::Outflow),
        ],
    },
    Table {
        name: "ST_GATE_R",
        time: "TM",
        columns: &[("GTOPHGT", Element::GateOpening), ("GTOPNUM", Element::GatesOpen)],
    },
    Table {
        name: "ST_FORECAST_F",
        time: "YMDH",
        columns: &[("Z", Element::ForecastLevel), ("Q", Element::ForecastFlow)],
    },
    Table { name: "ST_REGLAT_F", time: "YMDH", columns: &[("Z", Element::ForecastLevel)] },
];

/// A table as this database spells it and its columns.
struct FoundTable {
    table: &'static Table,
    names: TableNames,
}

/// A read-only session with a database that has the tables of SL 323-2011.
pub struct Database {
    connection: Connection,
    schema: Option<String>,
    tables: Vec<FoundTable>,
    /// The tables that this login may not read, with what the database said.
    refused: BTreeMap<&'static str, String>,
    /// The tables that were locked when they were looked for, with what the database said.
    busy: BTreeMap<&'static str, String>,
}

/// What some stations have measured and what is forecast for them, each with the station's code.
pub struct DatabaseReadings {
    pub readings: Vec<(String, Reading)>,
    /// Before this time there were more rows than one query takes.
    pub complete_from: WallMs,
}

impl Table {
    fn read_columns(&self) -> Vec<&'static str> {
        let values = self.columns.iter().map(|(name, _)| *name);
        values.chain(["STCD", self.time, "INTV", "IYMDH"]).collect()
    }

    fn code_and_time<'a>(&self, row: &'a Row) -> Option<(&'a str, WallMs)> {
        let at = civil_time::read(row.get(self.time)?, BEIJING_OFFSET_SECONDS)?;
        Some((row.get("STCD")?.trim(), at))
    }
}

/// Minutes by station, time and `INTV`.
type SpansByRow<'a> = BTreeMap<(&'a str, WallMs, Amount), u16>;

fn interval(row: &Row) -> Amount {
    row.get("INTV").and_then(|text| text.parse().ok()).unwrap_or(Amount::ZERO)
}

fn spans_by_row<'a>(table: &Table, rows: &'a [Row], spans: &mut RainSpans) -> SpansByRow<'a> {
    let mut series: BTreeMap<(&str, Amount), Vec<WallMs>> = BTreeMap::new();
    for row in rows.iter().filter(|row| row.contains_key("DRP")) {
        if let Some((code, at)) = table.code_and_time(row) {
            series.entry((code, interval(row))).or_default().push(at);
        }
    }
    let mut all = SpansByRow::new();
    for ((code, interval), mut times) in series {
        times.sort();
        times.dedup();
        let minutes = spans.minutes(code, interval, &times);
        all.extend(times.into_iter().map(|at| (code, at, interval)).zip(minutes));
    }
    all
}

/// What the rows of one table say.
#[derive(Default)]
struct GatheredRows {
    /// By station, element, time and span; with when a forecast was issued.
    values: BTreeMap<(String, Element, WallMs, u16), (String, Amount)>,
    /// When each station's newest forecast was issued.
    issued: BTreeMap<String, String>,
}

impl GatheredRows {
    fn take(&mut self, table: &Table, row: &Row, spans: &SpansByRow<'_>) -> Option<()> {
        let (code, at) = table.code_and_time(row)?;
        let issued = row.get("IYMDH").cloned().unwrap_or_default();
        let newest = self.issued.entry(code.to_owned()).or_default();
        *newest = issued.clone().max(std::mem::take(newest));
        for (column, element) in table.columns {
            let value = row.get(*column).and_then(|text| text.parse::<Amount>().ok());
            let value = match *column {
                "GTOPHGT" => value.and_then(gate_opening),
                "DYP" => value.filter(|_| is_end_of_day(CivilTime::of(at, BEIJING_OFFSET_SECONDS))),
                _ => value,
            };
            let Some(value) = value else { continue };
            let span_min = match *column {
                "DYP" => 1_440,
                "DRP" => spans.get(&(code, at, interval(row))).copied().unwrap_or(0),
                _ => 0,
            };
            let key = (code.to_owned(), *element, at, span_min);
            // Each gate has a row of its own.
            let joined = match self.values.remove(&key) {
                Some((issued, known)) if *element == Element::GatesOpen => (issued, known + value),
                Some(known) => known.max((issued.clone(), value)),
                None => (issued.clone(), value),
            };
            self.values.insert(key, joined);
        }
        Some(())
    }

    fn readings(self) -> impl Iterator<Item = (String, Reading)> {
        let Self { values, issued: newest } = self;
        values.into_iter().filter_map(move |((code, element, at, span_min), (issued, value))| {
            let (value, mark) = match newest.get(&code) == Some(&issued) {
                true => (value, Mark::Good),
                false => (Amount::ZERO, Mark::Withdrawn),
            };
            let reading = Reading::new(element, at, value, ReadingSource::Database);
            (element != Element::GateOpening || !is_gate_code(value))
                .then_some((code, Reading { span_min, mark, ..reading }))
        })
    }
}

impl Database {
    /// # Errors
    /// When it cannot be reached, refuses the login, or has none of the tables.
    pub async fn connect(login: &Login) -> Result<Self, DatabaseError> {
        let mut database = Self {
            connection: Connection::open(login).await?,
            schema: login.schema.clone(),
            tables: Vec::new(),
            refused: BTreeMap::new(),
            busy: BTreeMap::new(),
        };
        database.find_tables(true).await?;
        match database.tables.is_empty() {
            true => Err(database.refusal().unwrap_or(DatabaseError::Missing)),
            false => Ok(database),
        }
    }

    /// Tries refused and locked tables again, and with `also_missing` those that were not there.
    ///
    /// # Errors
    /// When the database cannot be reached.
    pub async fn find_tables(&mut self, also_missing: bool) -> Result<(), DatabaseError> {
        for table in &TABLES {
            let (refused, busy) = (self.refused.remove(table.name), self.busy.remove(table.name));
            let is_wanted = refused.or(busy).is_some() || also_missing;
            if is_wanted && self.tables.iter().all(|found| found.table.name != table.name) {
                self.find_table(table).await?;
            }
        }
        Ok(())
    }

    async fn find_table(&mut self, table: &'static Table) -> Result<(), DatabaseError> {
        let (dialect, wanted) = (self.connection.dialect(), [table.name, "STCD", table.time]);
        for names in dialect.spellings(self.schema.as_deref(), wanted) {
            let TableNames { table: name, station, time } = &names;
            let query = format!(
                "SELECT * FROM {name} WHERE {station} IS NULL AND {time} IS NULL AND 1 = 0"
            );
            match self.connection.rows(&query, &[]).await {
                Ok(_) => {
                    self.refused.remove(table.name);
                    self.tables.push(FoundTable { table, names });
                    break;
                }
                Err(DatabaseError::Missing) => {}
                Err(DatabaseError::Refused(why)) => drop(self.refused.insert(table.name, why)),
                Err(DatabaseError::Busy(why)) => {
                    self.busy.insert(table.name, why);
                    break;
                }
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// The standard's names of the tables that are read.
    pub fn table_names(&self) -> BTreeSet<&'static str> {
        self.tables.iter().map(|found| found.table.name).collect()
    }

    /// How many tables the login may not read.
    pub fn refused_count(&self) -> usize {
        self.refused.len()
    }

    /// Whether its driver may hold a file open, and so not notice that the file is replaced.
    pub fn may_be_file(&self) -> bool {
        self.connection.dialect() == Dialect::Standard
    }

    /// Names the tables that the login may not read, or else one that is locked.
    pub fn refusal(&self) -> Option<DatabaseError> {
        let Some(why) = self.refused.values().next().cloned() else {
            let (table, why) = self.busy.first_key_value()?;
            return Some(DatabaseError::Busy(format!("{table}: {why}")));
        };
        let tables = self.refused.keys().copied().collect::<Vec<_>>().join(", ");
        Some(DatabaseError::TablesRefused { tables, why })
    }

    /// What the stations with these codes have measured in a time, and what is forecast after it.
    ///
    /// # Errors
    /// When a query fails.
    pub async fn readings(
        &mut self,
        codes: &[&str],
        from: WallMs,
        until: WallMs,
        spans: &mut RainSpans,
    ) -> Result<DatabaseReadings, DatabaseError> {
        // Nothing else gets into a query.
        let codes =
            codes.iter().filter(|code| code.bytes().all(|byte| byte.is_ascii_alphanumeric()));
        let codes: Vec<String> = codes.map(|code| format!("'{code}'")).collect();
        let (mut readings, mut complete_from) = (Vec::new(), from);
        for FoundTable { table, names } in self.tables.iter().filter(|_| !codes.is_empty()) {
            let times = match table.time {
                "TM" if table.name == RAIN_TABLE => {
                    [WallMs(from.0.saturating_sub(RAIN_GAP_MAX_MS)), until]
                }
                "TM" => [from, until],
                _ => [until, until.plus_ms(FORECAST_AHEAD_MAX_MS)],
            };
            let times = times.map(|at| CivilTime::of(at, BEIJING_OFFSET_SECONDS));
            let query = self.connection.dialect().select(names, &codes, times, ROWS_MAX);
            let rows = self.connection.rows(&query, &table.read_columns()).await?;
            if let Some((_, at)) = rows.get(ROWS_MAX - 1).and_then(|row| table.code_and_time(row)) {
                complete_from = complete_from.max(at.plus_ms(1));
            }
            let (spans, mut gathered) =
                (spans_by_row(table, &rows, spans), GatheredRows::default());
            for row in &rows {
                gathered.take(table, row, &spans);
            }
            readings.extend(gathered.readings().filter(|(_, one)| one.at >= from));
        }
        Ok(DatabaseReadings { readings, complete_from })
    }
}
