//! The seals on each day's readings, in the journal.

use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::records::kind::{AfterLostDisk, Declaration, RecordKind};
use weir_core::records::searched::{FactKind, Searched};
use weir_dispatch::water::{DaySeal, DaySealEvent};
use weir_gauges::civil_time::CivilTime;
use weir_model::cluster::refusal::BilingualText;
use weir_model::record::RecordEntry;

pub const RECORDS: &[RecordKind] = &[&DAY_SEAL];

const DAY_SEAL: Declaration<DaySeal> = Declaration {
    lists_open: false,
    sentence: seal,
    searched: Searched::under(FactKind::System),
    after_lost_disk: AfterLostDisk::Stands,
};

fn seal(entry: &RecordEntry<DaySealEvent>, about: &Context<'_>, _: &EventNames) -> BilingualText {
    let DaySealEvent::Sealed { station, day, sha256 } = &entry.event;
    let known = about.directory.last_known(|all| all.station(station.as_str()));
    // People know a telemetry address, unlike an id that was made.
    let is_address = station.as_str().bytes().all(|byte| byte.is_ascii_digit());
    let station = match known {
        Some(known) if is_address => format!("{} ({station})", known.name),
        Some(known) => known.name,
        None => station.to_string(),
    };
    let (year, [month, day, ..]) = CivilTime::of(day.start(), 0).fields();
    message(
        format!("测站 {station} {year}-{month:02}-{day:02} 的数据已封存，SHA-256 {sha256}"),
        format!(
            "the readings of {station} on {year}-{month:02}-{day:02} are sealed, SHA-256 {sha256}"
        ),
    )
}
