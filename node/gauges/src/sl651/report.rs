//! What the body of a frame says, in either coding (§6.6 and appendix C). Each of its values
//! becomes an observation or is counted among the omissions.

use weir_model::directory::{Amount, Element};

use super::hour::{HourBlock, HourHabit, SLOT_STEP_S, SLOTS};
use super::{Address, Coding, Frame, Function, Omission, Omissions, ascii, binary};
use crate::civil_time::CivilTime;
use crate::conventions::{gate_opening, is_end_of_day, is_gate_code};

/// Most observations in one message.
const OBSERVATIONS_MAX: usize = 20_000;
const RESERVOIR: u8 = b'K';
const HOUR_SECONDS: i64 = 3_600;

/// What Weir takes of the standard's elements: the identifier in each coding, and the minutes that
/// rain is of.
pub(super) const ELEMENTS: [(u8, &str, Element, u16); 31] = [
    (0x03, "C", Element::WaterTemperature, 0),
    (0x09, "GH", Element::GateOpening, 0),
    (0x0c, "GT", Element::GatesOpen, 0),
    (0x1a, "P1", Element::Rain, 60),
    (0x1b, "P2", Element::Rain, 120),
    (0x1c, "P3", Element::Rain, 180),
    (0x1d, "P6", Element::Rain, 360),
    (0x1e, "P12", Element::Rain, 720),
    (0x1f, "PD", Element::Rain, 1_440),
    (0x20, "PJ", Element::RainToday, 0),
    (0x21, "PN01", Element::Rain, 1),
    (0x22, "PN05", Element::Rain, 5),
    (0x23, "PN10", Element::Rain, 10),
    (0x24, "PN30", Element::Rain, 30),
    (0x25, "PR", Element::StormRain, 0),
    (0x26, "PT", Element::RainTotal, 0),
    (0x27, "Q", Element::Flow, 0),
    (0x30, "QA", Element::Outflow, 0),
    (0x31, "QZ", Element::GateFlow, 0),
    (0x38, "VT", Element::Voltage, 0),
    (0x39, "Z", Element::Level, 0),
    (0x3a, "ZB", Element::Tailwater, 0),
    (0x3b, "ZU", Element::Level, 0),
    (0x46, "PH", Element::Ph, 0),
    (0x47, "DO", Element::Oxygen, 0),
    (0x48, "COND", Element::Conductivity, 0),
    (0x49, "TURB", Element::Turbidity, 0),
    (0x4a, "CODMN", Element::Permanganate, 0),
    (0x4c, "NH4N", Element::Ammonia, 0),
    (0x4d, "TP", Element::Phosphorus, 0),
    (0x4e, "TN", Element::Nitrogen, 0),
];
const UPSTREAM_LEVEL: u8 = 0x3b;
pub(super) const STATUS: u8 = 0x45;
/// Twelve values, five minutes apart.
pub(super) const HOUR_OF_RAIN: u8 = 0xf4;
pub(super) const HOUR_OF_LEVELS: u8 = 0xf5;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Observation {
    /// One frame may report for several.
    pub station: Address,
    pub element: Element,
    pub at: CivilTime,
    pub span_min: u16,
    pub value: Amount,
}

/// The decoded body of an SL 651 frame: its observations, and what was left out.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Report {
    pub serial: u16,
    /// `None`: the station's clock shows no time.
    pub sent: Option<CivilTime>,
    pub observations: Vec<Observation>,
    /// From the hours of levels: heights above a base that the frame does not name.
    pub relative: Vec<Observation>,
    pub omissions: Omissions,
    /// Whether it could be read to its end.
    pub is_whole: bool,
}

/// Two decimal digits a byte.
pub(super) fn bcd(byte: u8) -> Option<u8> {
    (byte >> 4 < 10 && byte & 15 < 10).then(|| (byte >> 4) * 10 + (byte & 15))
}

/// Year, month, day, hour, minute, and perhaps the second.
pub(super) fn time(bytes: &[u8]) -> Option<CivilTime> {
    let (year, rest) = bytes.split_first().filter(|(_, rest)| (4..=5).contains(&rest.len()))?;
    let mut fields = [0; 5];
    for (field, byte) in fields.iter_mut().zip(rest) {
        *field = bcd(*byte)?;
    }
    CivilTime::new(2_000 + i32::from(bcd(*year)?), fields)
}

/// Gathers observations as a body names station, time and values.
pub(super) struct ReportReader {
    report: Report,
    habit: HourHabit,
    pub(super) station: Address,
    pub(super) class: u8,
    pub(super) at: Option<CivilTime>,
    /// Whether values follow each other without identifiers, and how many seconds apart.
    pub(super) has_even_steps: bool,
    pub(super) step_s: i64,
}

/// An element as the standard's table of the binary coding writes it.
pub(super) fn name_of(id: u8) -> String {
    format!("{id:02X}H")
}

fn unsigned(bytes: &[u8]) -> i64 {
    bytes.iter().fold(0, |all, byte| all << 8 | i64::from(*byte))
}

impl ReportReader {
    fn observation(
        &self,
        (element, span_min): (Element, u16),
        at: CivilTime,
        value: Amount,
    ) -> Option<Observation> {
        let has_room =
            self.report.observations.len() + self.report.relative.len() < OBSERVATIONS_MAX;
        has_room.then_some(Observation { station: self.station, element, at, span_min, value })
    }

    /// Leaves one value out, and goes on.
    pub(super) fn omit(&mut self, why: Omission, name: &str) -> Option<()> {
        self.report.omissions.add(why, name, 1);
        Some(())
    }

    fn time_of(&self, nth: usize) -> Option<CivilTime> {
        Some(CivilTime(self.at?.0 + self.step_s * i64::try_from(nth).ok()?))
    }

    /// The `nth` value of the element `id`. `None`: the body names no time, or is too long.
    pub(super) fn value(&mut self, id: u8, nth: usize, value: Amount) -> Option<()> {
        let at = self.time_of(nth)?;
        let Some(&(_, name, element, span_min)) = ELEMENTS.iter().find(|one| one.0 == id) else {
            return self.omit(Omission::UnknownElement, &name_of(id));
        };
        let taken = match element {
            _ if nth > 0 && self.step_s == 0 => Err(Omission::StepZero),
            Element::Flow if self.class == RESERVOIR => Ok((Element::Inflow, value)),
            Element::GateOpening => {
                gate_opening(value).map(|value| (element, value)).ok_or(Omission::GateCode)
            }
            Element::Rain if span_min == 1_440 && !is_end_of_day(at) => Err(Omission::DayNotOver),
            _ => Ok((element, value)),
        };
        let (element, value) = match taken {
            Ok(taken) => taken,
            Err(why) => return self.omit(why, name),
        };
        let slot = (self.station, element, at, span_min);
        let is_there =
            |one: &&mut Observation| (one.station, one.element, one.at, one.span_min) == slot;
        let Some(known) = self.report.observations.iter_mut().rev().take(256).find(is_there) else {
            let new = self.observation((element, span_min), at, value)?;
            self.report.observations.push(new);
            return Some(());
        };
        // Each gate is reported by itself.
        let (kept, why) = match element {
            Element::GateOpening => (known.value.max(value), Omission::Joined),
            Element::GatesOpen | Element::GateFlow => (known.value + value, Omission::Joined),
            _ if known.value == value => (value, Omission::Joined),
            Element::Level if id != UPSTREAM_LEVEL => (known.value, Omission::Contradicted),
            _ => (value, Omission::Contradicted),
        };
        known.value = kept;
        self.omit(why, name)
    }

    /// The `nth` of what is no decimal number in either coding.
    pub(super) fn bytes(&mut self, id: u8, nth: usize, bytes: &[u8]) -> Option<()> {
        match id {
            HOUR_OF_RAIN | HOUR_OF_LEVELS => self.hour(id == HOUR_OF_LEVELS, nth, bytes),
            _ if bytes.iter().all(|byte| *byte == 0xff) => self.omit(Omission::NotMeasured, "ZT"),
            _ if nth > 0 && self.step_s == 0 => self.omit(Omission::StepZero, "ZT"),
            _ => {
                let bits = Amount::from_thousandths(unsigned(bytes.last_chunk::<2>()?) * 1_000);
                let status = self.observation((Element::Status, 0), self.time_of(nth)?, bits)?;
                self.report.observations.push(status);
                Some(())
            }
        }
    }

    /// The `nth` hour of five-minute values. Such hours follow each other whatever the step is.
    fn hour(&mut self, is_level: bool, nth: usize, bytes: &[u8]) -> Option<()> {
        let (name, element, width, thousandths) = match is_level {
            true => ("DRZ1", (Element::Level, 0), 2, 10),
            false => ("DRP", (Element::Rain, 5), 1, 100),
        };
        let slot = |bytes: &[u8]| bytes.iter().any(|byte| *byte != 0xff).then(|| unsigned(bytes));
        let slots: Vec<Option<i64>> = bytes.chunks_exact(width).take(SLOTS).map(slot).collect();
        let at = CivilTime(self.at?.0 + HOUR_SECONDS * i64::try_from(nth).ok()?);
        let block = HourBlock { slots: &slots, is_level, at, sent: self.report.sent };
        let (first, count) =
            if self.has_even_steps { block.timed_by_first() } else { self.habit.timing(&block) };
        let mut unmeasured = slots.len();
        for (step, slot) in (0..).zip(&slots).take(count) {
            let Some(value) = slot.map(|one| Amount::from_thousandths(one * thousandths)) else {
                continue;
            };
            let new = self.observation(element, CivilTime(first.0 + step * SLOT_STEP_S), value)?;
            match is_level {
                true => self.report.relative.push(new),
                false => self.report.observations.push(new),
            }
            unmeasured -= 1;
        }
        self.report.omissions.add(Omission::NotMeasured, name, unmeasured);
        (bytes.len() == slots.len() * width).then_some(())
    }

    /// A message that somebody typed at the station, if it is nothing but elements and values.
    pub(super) fn typed(&mut self, text: &[u8]) -> Option<()> {
        let words: Vec<&str> = str::from_utf8(text).ok()?.split_ascii_whitespace().collect();
        let read = |pair: &[&str]| {
            let [name, value] = pair else { return None };
            let known = ELEMENTS.iter().find(|one| one.1.eq_ignore_ascii_case(name))?;
            Some((known.0, value.parse().ok()?))
        };
        let pairs: Vec<(u8, Amount)> = words.chunks(2).map(read).collect::<Option<_>>()?;
        self.at = self.at.or(self.report.sent.map(|sent| CivilTime(sent.0 / 60 * 60)));
        pairs.into_iter().try_for_each(|(id, value)| self.value(id, 0, value))
    }

    fn finish(mut self) -> Report {
        let is_coded =
            |one: &mut Observation| one.element == Element::GateOpening && is_gate_code(one.value);
        let coded = self.report.observations.extract_if(.., is_coded).count();
        self.report.omissions.add(Omission::GateCode, "GH", coded);
        self.report
    }
}

impl Report {
    /// Reads it as the first frame of its station.
    pub fn read(frame: &Frame, body: &[u8]) -> Self {
        Self::read_next(frame, body, &mut HourHabit::default())
    }

    /// `body`: that of `frame`, or of the whole message that it completes.
    pub fn read_next(frame: &Frame, body: &[u8], habit: &mut HourHabit) -> Self {
        let split = body.split_at_checked(8 * frame.coding.width());
        let Some((opening, rest)) =
            split.and_then(|(opening, rest)| Some((frame.coding.read(opening)?, rest)))
        else {
            return Self::default();
        };
        let [high, low, sent @ ..] = opening.as_slice() else { return Self::default() };
        let report =
            Self { serial: u16::from_be_bytes([*high, *low]), sent: time(sent), ..Self::default() };
        let has_even_steps = frame.function == Function::EVEN_STEPS;
        let mut reader = ReportReader {
            report,
            habit: *habit,
            station: frame.station,
            class: 0,
            at: None,
            has_even_steps,
            step_s: 0,
        };
        let read = match frame.coding {
            _ if frame.function == Function::PICTURE => {
                reader.omit(Omission::UnknownElement, "PIC")
            }
            Coding::Binary => binary::read(&mut reader, rest),
            Coding::Ascii => ascii::read(&mut reader, rest),
        };
        *habit = reader.habit;
        Self { is_whole: read.is_some(), ..reader.finish() }
    }
}
