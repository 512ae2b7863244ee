//! How stations, escalation policies and alarm inputs are written in a directory file.

use super::fields::{Fields, Reader};
use super::records::NOBODY;
use crate::directory::number::narrow;
use crate::directory::resource_body::ResourceBody;
use crate::directory::{
    AlarmInput, AlarmLevel, CurvePoint, Element, EscalationPolicy, Keyword, Resource, Station,
    Threshold, ThresholdKind,
};
use crate::id::{SiteId, StationId};

fn short_text(read: &mut Reader, fields: &Fields<'_>, key: &str) -> Option<String> {
    read.maybe_text(fields, key).map(|text| narrow(&text).trim().to_owned())
}

pub(super) fn names<N>(read: &mut Reader, fields: &Fields<'_>, key: &str) -> Vec<N>
where
    N: std::str::FromStr<Err: std::fmt::Display>,
{
    let entries = read.list_or_none(fields, key);
    read.names(entries, NOBODY)
}

pub(super) fn words<W: Keyword>(read: &mut Reader, fields: &Fields<'_>, key: &str) -> Vec<W> {
    let entries = read.list_or_none(fields, key).into_iter();
    entries.filter_map(|(path, value)| read.as_word(value, path)).collect()
}

pub(super) fn tables<T>(
    read: &mut Reader,
    (fields, key): (&Fields<'_>, &str),
    one: fn(&mut Reader, &Fields<'_>) -> T,
) -> Vec<T> {
    let entries = read.list_or_none(fields, key);
    read.tables(fields, key, entries).iter().map(|fields| one(read, fields)).collect()
}

fn threshold(read: &mut Reader, fields: &Fields<'_>) -> Threshold {
    let keys = ["kind", "value", "alarm", "element", "period_min", "below", "from", "to"];
    read.only(fields, &[keys.as_slice(), &["plan", "deadband", "datum"]].concat());
    Threshold {
        kind: read.word(fields, "kind", ThresholdKind::Other),
        value: read.amount(fields, "value"),
        alarm: read.word(fields, "alarm", AlarmLevel::Off),
        element: read
            .maybe(fields, "element")
            .map(|_| read.word(fields, "element", Element::Level)),
        period_min: read.maybe(fields, "period_min").map(|_| read.number(fields, "period_min", 60)),
        below: read.flag(fields, "below"),
        from: short_text(read, fields, "from"),
        to: short_text(read, fields, "to"),
        plan: read.maybe_name(fields, "plan"),
        deadband: read.maybe_amount(fields, "deadband"),
        datum: read.maybe_text(fields, "datum"),
    }
}

fn curve_point(read: &mut Reader, fields: &Fields<'_>) -> CurvePoint {
    read.only(fields, &["level", "storage"]);
    CurvePoint { level: read.amount(fields, "level"), storage: read.amount(fields, "storage") }
}

pub(super) fn station(read: &mut Reader, fields: &Fields<'_>, stand_in: &str) -> Option<Resource> {
    let named = ["id", "name", "name_en", "site", "also_at", "kind", "code", "dial", "cameras"];
    let measured = ["datum", "level_offset", "jump", "utc_offset", "limit", "curve"];
    let timed = ["stale_after_s", "silent_after_s", "clear_after_s", "readings_to_alarm"];
    let framed = ["level_base", "set_clock"];
    read.only(fields, &[named.as_slice(), &measured, &timed, &framed].concat());
    let (id, usual) = (read.name::<StationId>(fields, "id", stand_in), Station::default());
    let station = Station {
        name: read.text(fields, "name"),
        name_en: read.maybe_text(fields, "name_en"),
        site: read.name(fields, "site", NOBODY),
        also_at: names(read, fields, "also_at"),
        kind: read.word_or(fields, "kind", usual.kind),
        datum: read.maybe_text(fields, "datum"),
        level_offset: read.maybe_amount(fields, "level_offset").unwrap_or(usual.level_offset),
        level_base: read.maybe_amount(fields, "level_base"),
        set_clock: read.flag(fields, "set_clock"),
        code: short_text(read, fields, "code"),
        dial: short_text(read, fields, "dial"),
        stale_after_s: read.number_or(fields, "stale_after_s", usual.stale_after_s),
        silent_after_s: read.number_or(fields, "silent_after_s", usual.silent_after_s),
        clear_after_s: read.number_or(fields, "clear_after_s", usual.clear_after_s),
        readings_to_alarm: read.number_or(fields, "readings_to_alarm", usual.readings_to_alarm),
        jump: read.maybe_amount(fields, "jump").unwrap_or(usual.jump),
        utc_offset: short_text(read, fields, "utc_offset").unwrap_or(usual.utc_offset),
        cameras: names(read, fields, "cameras"),
        thresholds: tables(read, (fields, "limit"), threshold),
        curve: tables(read, (fields, "curve"), curve_point),
    };
    station.resource(id?.as_str())
}

pub(super) fn escalation(
    read: &mut Reader,
    fields: &Fields<'_>,
    stand_in: &str,
) -> Option<Resource> {
    let calls = ["site", "rosters", "next_after_s", "centre_after_s", "auto_start"];
    let others = ["conference_from", "conference", "room", "watch", "fault_after_s"];
    read.only(fields, &[calls, others].concat());
    let (site, usual) =
        (read.name::<SiteId>(fields, "site", stand_in), EscalationPolicy::default());
    let policy = EscalationPolicy {
        rosters: names(read, fields, "rosters"),
        next_after_s: read.number_or(fields, "next_after_s", usual.next_after_s),
        centre_after_s: read.number_or(fields, "centre_after_s", usual.centre_after_s),
        auto_start: words(read, fields, "auto_start"),
        conference_from: read.word_or(fields, "conference_from", usual.conference_from),
        conference: match read.maybe(fields, "conference") {
            Some(_) => names(read, fields, "conference"),
            None => usual.conference,
        },
        room: short_text(read, fields, "room").unwrap_or(usual.room),
        watch: words(read, fields, "watch"),
        fault_after_s: read.number_or(fields, "fault_after_s", usual.fault_after_s),
    };
    policy.resource(site?.as_str())
}

pub(super) fn alarm_input(
    read: &mut Reader,
    fields: &Fields<'_>,
    stand_in: &str,
) -> Option<Resource> {
    read.only(fields, &["id", "name", "name_en", "site", "alarm", "plan", "cameras"]);
    let id = read.name::<StationId>(fields, "id", stand_in);
    let input = AlarmInput {
        name: read.text(fields, "name"),
        name_en: read.maybe_text(fields, "name_en"),
        site: read.name(fields, "site", NOBODY),
        alarm: read.word_or(fields, "alarm", AlarmLevel::Off),
        plan: read.maybe_name(fields, "plan"),
        cameras: names(read, fields, "cameras"),
    };
    input.resource(id?.as_str())
}
