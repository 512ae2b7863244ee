//! A body in the ASCII coding: identifiers and values between blanks.

use super::frame::from_hex;
use super::report::{ELEMENTS, HOUR_OF_LEVELS, HOUR_OF_RAIN, ReportReader, STATUS, time};
use super::{Address, Omission};

/// Not measured.
const MISSING: &str = "M";

/// Some makers fill a value with `F`, as in the binary coding.
fn is_missing(value: &str) -> bool {
    value.bytes().all(|byte| b"FM.".contains(&byte))
}

/// The seconds of `DRN05`, `DRH01` or `DRD01`.
fn step_s(word: &str) -> Option<i64> {
    let (unit, count) = word.strip_prefix("DR")?.split_at_checked(1)?;
    let unit = [("N", 60), ("H", 3_600), ("D", 86_400)].into_iter().find(|one| one.0 == unit)?.1;
    Some(unit * i64::from(count.parse::<u8>().ok()?))
}

fn take(reader: &mut ReportReader, name: &str, nth: usize, value: &str) -> Option<()> {
    let is_block = ["ZT", "DRP", "DRZ1"].contains(&name);
    if value == MISSING || (!is_block && is_missing(value)) {
        return reader.omit(Omission::NotMeasured, name);
    }
    let id = match name {
        "ZT" => STATUS,
        "DRP" => HOUR_OF_RAIN,
        "DRZ1" => HOUR_OF_LEVELS,
        _ => {
            let known = ELEMENTS.iter().find(|one| one.1.eq_ignore_ascii_case(name));
            return match (known, value.parse()) {
                (Some((id, ..)), Ok(value)) => reader.value(*id, nth, value),
                (Some(_), Err(_)) => reader.omit(Omission::NoNumber, name),
                (None, _) => reader.omit(Omission::UnknownElement, name),
            };
        }
    };
    reader.bytes(id, nth, &from_hex(value.as_bytes())?)
}

/// `None`: it was not understood to its end.
pub(super) fn read(reader: &mut ReportReader, body: &[u8]) -> Option<()> {
    let text = String::from_utf8_lossy(body);
    let mut words = text.split_ascii_whitespace().peekable();
    while let Some(word) = words.next() {
        match word {
            "ST" => {
                reader.station = Address(from_hex(words.next()?.as_bytes())?.try_into().ok()?);
                reader.class = words
                    .next_if(|class| class.len() == 1)
                    .and_then(|class| class.bytes().next())
                    .unwrap_or(0);
            }
            "TT" => reader.at = time(&from_hex(words.next()?.as_bytes())?),
            // A message that somebody typed at the station.
            "RGZS" => return reader.typed(words.collect::<Vec<_>>().join(" ").as_bytes()),
            _ if step_s(word).is_some() => reader.step_s = step_s(word)?,
            _ if reader.has_even_steps => {
                // All identifiers come first, then their values in turn.
                let is_name = |one: &&str| {
                    one.len() < 8 && !is_missing(one) && one.starts_with(char::is_alphabetic)
                };
                let names: Vec<&str> = [word]
                    .into_iter()
                    .chain(std::iter::from_fn(|| words.next_if(is_name)))
                    .collect();
                words.peek()?;
                for (nth, (name, value)) in names.iter().cycle().zip(words.by_ref()).enumerate() {
                    take(reader, name, nth / names.len(), value)?;
                }
            }
            name => take(reader, name, 0, words.next()?)?,
        }
    }
    Some(())
}
