//! A bureau's real-time database with the tables of SL 323-2011, on PostgreSQL or MySQL. The
//! session is read-only, and its times are Beijing's.

mod connection;

use std::collections::BTreeMap;

use weir_dispatch::water::{Mark, Reading, ReadingSource};
use weir_model::directory::{Amount, Element};
use weir_model::id::WallMs;

use crate::civil_time::{self, CivilTime};
use crate::conventions::{gate_opening, is_end_of_day, is_gate_code};
use connection::{Connection, Row};
pub use connection::{DatabaseError, DatabaseKind, Login};

const BEIJING_OFFSET_SECONDS: i64 = 8 * 3_600;
/// Of one query.
const ROWS_MAX: usize = 100_000;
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
        name: "ST_PPTN_R",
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
    name: String,
    station: String,
    time: String,
}

/// See the module.
pub struct Database {
    connection: Connection,
    tables: Vec<FoundTable>,
}

/// `INTV` is hours and minutes: `0.05` is five minutes, `1.00` an hour.
fn span_min(column: &str, row: &Row) -> u16 {
    let interval = row.get("INTV").and_then(|text| text.parse::<Amount>().ok());
    let hundredths = interval.map_or(0, |interval| interval.thousandths() / 10);
    match column {
        "DYP" => 1_440,
        "DRP" => u16::try_from(hundredths / 100 * 60 + hundredths % 100).unwrap_or(0),
        _ => 0,
    }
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
    fn take(&mut self, table: &Table, row: &Row) -> Option<()> {
        let code = row.get("STCD")?.trim();
        let at = civil_time::read(row.get(table.time)?, BEIJING_OFFSET_SECONDS)?;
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
            let key = (code.to_owned(), *element, at, span_min(column, row));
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
        let (mut connection, mut tables, mut refusal) =
            (Connection::open(login).await?, Vec::new(), None);
        for table in &TABLES {
            for [name, station, time] in login.kind.spellings([table.name, "STCD", table.time]) {
                let name =
                    login.schema.iter().map(|schema| login.kind.quoted(schema)).chain([name]);
                let name = name.collect::<Vec<_>>().join(".");
                match connection
                    .rows(&format!("SELECT {station}, {time} FROM {name} WHERE 1 = 0"))
                    .await
                {
                    Ok(_) => {
                        tables.push(FoundTable { table, name, station, time });
                        break;
                    }
                    Err(DatabaseError::Missing) => {}
                    Err(error @ DatabaseError::Refused(_)) => refusal = Some(error),
                    Err(error) => return Err(error),
                }
            }
        }
        match tables.is_empty() {
            true => Err(refusal.unwrap_or(DatabaseError::Missing)),
            false => Ok(Self { connection, tables }),
        }
    }

    /// What the stations with these codes have measured in a time, and what is forecast after it.
    ///
    /// # Errors
    /// When a query fails.
    pub async fn readings(
        &mut self,
        codes: &[&str],
        (from, until): (WallMs, WallMs),
    ) -> Result<Vec<(String, Reading)>, DatabaseError> {
        // Nothing else gets into a query.
        let codes =
            codes.iter().filter(|code| code.bytes().all(|byte| byte.is_ascii_alphanumeric()));
        let codes: Vec<String> = codes.map(|code| format!("'{code}'")).collect();
        let mut readings = Vec::new();
        for FoundTable { table, name, station, time } in
            self.tables.iter().filter(|_| !codes.is_empty())
        {
            let times = if table.time == "TM" {
                [from, until]
            } else {
                [until, until.plus_ms(FORECAST_AHEAD_MAX_MS)]
            };
            let [from, until] = times.map(|at| CivilTime::of(at, BEIJING_OFFSET_SECONDS));
            let query = format!(
                "SELECT * FROM {name} WHERE {station} IN ({}) AND {time} >= '{from}' AND {time} \
                 <= '{until}' ORDER BY {time} DESC LIMIT {ROWS_MAX}",
                codes.join(", ")
            );
            let mut gathered = GatheredRows::default();
            for row in self.connection.rows(&query).await? {
                gathered.take(table, &row);
            }
            readings.extend(gathered.readings());
        }
        Ok(readings)
    }
}
