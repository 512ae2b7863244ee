//! The OsmAnd protocol, as Traccar's server takes it: fields in the query or in a form, or the JSON
//! of Traccar Client 9. Speed is not read, because apps send different units under that one name.

use chrono::{DateTime, NaiveDateTime};
use serde_json::Value;
use weir_model::id::WallMs;

use super::report::{Fix, FixTime, PositionReport, from_beijing};

/// A larger Unix time is in milliseconds, as OsmAnd sends it.
const UNIX_SECONDS_MAX: f64 = 1e11;

/// Returns the device's identifier and its report, or `None` if the request names no device.
pub fn read(query: &str, body: &[u8]) -> Option<(String, PositionReport)> {
    match body.trim_ascii_start().starts_with(b"{") {
        true => read_json(&serde_json::from_slice(body).ok()?),
        false => read_form(query, body),
    }
}

fn read_json(root: &Value) -> Option<(String, PositionReport)> {
    let number = |key: &str| root["location"]["coords"][key].as_f64();
    let place = number("longitude").zip(number("latitude"));
    let fix = place.and_then(|(lon, lat)| Fix::new(lon, lat, number("accuracy")));
    let time = root["location"]["timestamp"].as_str().map_or(FixTime::Unreadable, read_time);
    let alarms = [&root["location"]["alarm"], &root["location"]["extras"]["alarm"]];
    let is_sos = alarms.into_iter().filter_map(Value::as_str).any(names_sos);
    Some((root["device_id"].as_str()?.to_owned(), PositionReport { fix, time, is_sos }))
}

fn read_form(query: &str, body: &[u8]) -> Option<(String, PositionReport)> {
    let fields = form_urlencoded::parse(query.as_bytes()).chain(form_urlencoded::parse(body));
    let fields: Vec<_> = fields.collect();
    let field = |key: &str| fields.iter().find(|one| one.0 == key).map(|one| one.1.as_ref());
    let number = |text: &str| text.trim().parse::<f64>().ok();
    let is_valid = field("valid").is_none_or(|one| one == "1" || one.eq_ignore_ascii_case("true"));
    let place = field("lat").zip(field("lon")).or_else(|| field("location")?.split_once(','));
    let fix = place.filter(|_| is_valid).and_then(|(lat, lon)| {
        Fix::new(number(lon)?, number(lat)?, field("accuracy").and_then(number))
    });
    let time = field("timestamp").map_or(FixTime::Ago(0), read_time);
    let is_sos = field("alarm").is_some_and(names_sos);
    Some((field("id").or(field("deviceid"))?.to_owned(), PositionReport { fix, time, is_sos }))
}

fn names_sos(alarms: &str) -> bool {
    alarms.split(',').any(|one| one.trim().eq_ignore_ascii_case("sos"))
}

fn read_time(text: &str) -> FixTime {
    let unix = text.parse::<f64>().ok().filter(|one| one.is_finite() && *one >= 0.0);
    let unix = unix.map(|one| WallMs(if one < UNIX_SECONDS_MAX { one * 1e3 } else { one } as u64));
    let zoned = || {
        // The plus of a zone arrives as a blank if the app has not escaped it.
        let time = DateTime::parse_from_rfc3339(&text.replace(' ', "+")).ok()?;
        u64::try_from(time.timestamp_millis()).ok().map(WallMs)
    };
    let local = || from_beijing(NaiveDateTime::parse_from_str(text, "%Y-%m-%d %H:%M:%S").ok()?);
    unix.or_else(zoned).or_else(local).map_or(FixTime::Unreadable, FixTime::At)
}
