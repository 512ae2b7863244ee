//! A body in the HEX/BCD coding: each value has an identifier, and a byte with its length and its
//! decimals.

use weir_model::directory::Amount;

use super::report::{
    ELEMENTS, HOUR_OF_LEVELS, HOUR_OF_RAIN, ReportReader, STATUS, bcd, name_of, time,
};
use super::{Address, Omission};

const TIME: u8 = 0xf0;
const ADDRESS: u8 = 0xf1;
/// A message that somebody typed at the station. It takes the rest of the body.
const TYPED: u8 = 0xf2;
/// A picture and a batch of velocities, which do so too.
const UNSIZED: [u8; 2] = [0xf3, 0xfd];
const LAST_HOUR_OF_LEVELS: u8 = 0xfc;
const STEP: u8 = 0x04;
/// A maker's own element follows.
const EXTENSION: u8 = 0xff;

fn number(bytes: &[u8], decimals: u8) -> Option<Amount> {
    let (sign, digits) = match bytes {
        [0xff, digits @ ..] => (-1, digits),
        digits => (1, digits),
    };
    let add = |all: i128, byte: &u8| all.checked_mul(100)?.checked_add(bcd(*byte)?.into());
    let digits = digits.iter().try_fold(0, add).filter(|_| !digits.is_empty())?;
    Amount::from_digits(sign * digits, decimals.into())
}

/// The `nth` value of an element. `maker`: the second byte of a maker's own identifier.
fn take(
    reader: &mut ReportReader,
    id: u8,
    maker: Option<u8>,
    nth: usize,
    bytes: &[u8],
    decimals: u8,
) -> Option<()> {
    let name = || maker.map_or_else(|| name_of(id), |own| format!("FF{}", name_of(own)));
    match (id, number(bytes, decimals)) {
        (STATUS | HOUR_OF_RAIN | HOUR_OF_LEVELS, _) => reader.bytes(id, nth, bytes),
        _ if bytes.iter().all(|byte| *byte == 0xff) => reader.omit(Omission::NotMeasured, &name()),
        _ if ELEMENTS.iter().all(|one| one.0 != id) => {
            reader.omit(Omission::UnknownElement, &name())
        }
        (_, Some(value)) => reader.value(id, nth, value),
        (_, None) => reader.omit(Omission::NoNumber, &name()),
    }
}

/// `None`: it was not understood to its end.
pub(super) fn read(reader: &mut ReportReader, mut rest: &[u8]) -> Option<()> {
    while let Some(id) = rest.split_off_first().copied() {
        let maker = if id == EXTENSION { Some(*rest.split_off_first()?) } else { None };
        let shape = *rest.split_off_first().filter(|_| !UNSIZED.contains(&id))?;
        // Makers write other lengths for these than they send.
        let length = match id {
            HOUR_OF_RAIN => 12,
            HOUR_OF_LEVELS..=LAST_HOUR_OF_LEVELS => 24,
            _ => usize::from(shape >> 3),
        };
        match id {
            TYPED => return reader.typed(rest),
            TIME => reader.at = time(rest.split_off(..5)?),
            ADDRESS => {
                reader.station = Address(rest.split_off(..5)?.try_into().ok()?);
                reader.class = rest.first().copied().filter(u8::is_ascii_uppercase).unwrap_or(0);
                rest.split_off(..usize::from(reader.class != 0))?;
            }
            STEP => {
                let [days, hours, minutes] = *rest.split_off(..length)? else { return None };
                let [days, hours, minutes] =
                    [bcd(days)?, bcd(hours)?, bcd(minutes)?].map(i64::from);
                reader.step_s = ((days * 24 + hours) * 60 + minutes) * 60;
            }
            _ => {
                let all = if reader.has_even_steps { rest.len() } else { length };
                let values = rest.split_off(..all)?.chunks_exact(length.max(1));
                let is_cut = !values.remainder().is_empty() || (length == 0 && all > 0);
                for (nth, bytes) in values.enumerate().filter(|_| length > 0) {
                    take(reader, id, maker, nth, bytes, shape & 7)?;
                }
                if is_cut {
                    return None;
                }
            }
        }
    }
    Some(())
}
