//! What the body of a frame says, in either coding (§6.6 and appendix C).

use std::collections::BTreeMap;

use weir_model::directory::{Amount, Element};

use super::{Address, Coding, Frame, Function, ascii, binary};
use crate::civil_time::CivilTime;
use crate::conventions::{gate_opening, is_end_of_day, is_gate_code};

/// Of one message.
const OBSERVATIONS_MAX: usize = 20_000;
const FIVE_MINUTES_STEP_S: i64 = 300;
const RESERVOIR: u8 = b'K';
const HOUR_SECONDS: i64 = 3_600;
/// No water falls from higher to zero in five minutes and stays there.
const FILLED_ABOVE_CM: i64 = 50;
/// Of a level that is given in centimetres and again in millimetres.
const ROUNDING_THOUSANDTHS: i64 = 10;

/// What Weir takes of the standard's elements: the identifier in each coding, and the minutes that
/// rain is of.
pub(super) const ELEMENTS: [(u8, &str, Element, u16); 29] = [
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
    (0x26, "PT", Element::RainTotal, 0),
    (0x27, "Q", Element::Flow, 0),
    (0x30, "QA", Element::Outflow, 0),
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

/// See the module.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Report {
    pub serial: u16,
    /// `None`: the station's clock shows no time.
    pub sent: Option<CivilTime>,
    pub observations: Vec<Observation>,
    /// Whether all of it was understood.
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
    /// From the hours of levels, which are heights above a base that the frame does not name.
    relative: Vec<Observation>,
    pub(super) station: Address,
    pub(super) class: u8,
    pub(super) at: Option<CivilTime>,
    /// Whether values follow each other without identifiers, and how many seconds apart.
    pub(super) has_even_steps: bool,
    pub(super) step_s: i64,
}

impl ReportReader {
    fn push(
        &mut self,
        (element, span_min): (Element, u16),
        at: CivilTime,
        value: Amount,
    ) -> Option<()> {
        let observations = &mut self.report.observations;
        (observations.len() + self.relative.len() < OBSERVATIONS_MAX).then(|| {
            observations.push(Observation { station: self.station, element, at, span_min, value })
        })
    }

    /// The `nth` value of the element `id`. `None`: the body names no time, or is too long.
    pub(super) fn value(&mut self, id: u8, nth: usize, value: Amount) -> Option<()> {
        let at = CivilTime(self.at?.0 + self.step_s * i64::try_from(nth).ok()?);
        let Some(&(.., element, span_min)) = ELEMENTS.iter().find(|one| one.0 == id) else {
            return Some(());
        };
        let taken = match element {
            Element::Flow if self.class == RESERVOIR => Some((Element::Inflow, value)),
            Element::GateOpening => gate_opening(value).map(|value| (element, value)),
            Element::Rain if span_min == 1_440 && !is_end_of_day(at) => None,
            _ => Some((element, value)),
        };
        let Some((element, value)) = taken else { return Some(()) };
        let slot = (self.station, element, at, span_min);
        let is_there =
            |one: &&mut Observation| (one.station, one.element, one.at, one.span_min) == slot;
        let Some(known) = self.report.observations.iter_mut().rev().take(256).find(is_there) else {
            return self.push((element, span_min), at, value);
        };
        // Each gate is reported by itself.
        known.value = match element {
            Element::GateOpening => known.value.max(value),
            Element::GatesOpen => known.value + value,
            Element::Level if id != UPSTREAM_LEVEL => known.value,
            _ => value,
        };
        Some(())
    }

    /// The `nth` of what is no decimal number in either coding.
    pub(super) fn bytes(&mut self, id: u8, nth: usize, bytes: &[u8]) -> Option<()> {
        let number = |bytes: &[u8]| bytes.iter().fold(0, |all, byte| all << 8 | i64::from(*byte));
        let (element, width, thousandths) = match id {
            HOUR_OF_RAIN => ((Element::Rain, 5), 1, 100),
            HOUR_OF_LEVELS => ((Element::Level, 0), 2, 10),
            _ => {
                let bits = Amount::from_thousandths(number(bytes.last_chunk::<2>()?) * 1_000);
                return self.push((Element::Status, 0), self.at?, bits);
            }
        };
        let mut slots: Vec<&[u8]> = bytes.chunks_exact(width).take(12).collect();
        // Some makers fill with zeros what they have not measured yet.
        if id == HOUR_OF_LEVELS {
            let measured = slots.iter().rposition(|slot| *slot != [0, 0]);
            let is_filled = |last: &usize| number(slots[*last]) > FILLED_ABOVE_CM;
            slots.truncate(measured.filter(is_filled).map_or(12, |last| last + 1));
        }
        let first = self.first_of_hour(nth, slots.len())?;
        for (step, slot) in
            (0..).zip(slots).filter(|(_, slot)| slot.iter().any(|byte| *byte != 0xff))
        {
            let at = CivilTime(first.0 + step * FIVE_MINUTES_STEP_S);
            self.push(element, at, Amount::from_thousandths(number(slot) * thousandths))?;
            if id == HOUR_OF_LEVELS {
                self.relative.extend(self.report.observations.pop());
            }
        }
        Some(())
    }

    /// The time of a group is that of its first value, but some makers give that of the last.
    fn first_of_hour(&self, nth: usize, count: usize) -> Option<CivilTime> {
        let at = self.at?.0 + HOUR_SECONDS * i64::try_from(nth).ok()?;
        let is_last = match at.rem_euclid(HOUR_SECONDS) {
            _ if self.has_even_steps => false,
            0 => true,
            FIVE_MINUTES_STEP_S => false,
            _ => self.report.sent.is_some_and(|sent| at + 10 * FIVE_MINUTES_STEP_S > sent.0),
        };
        let before = if is_last { i64::try_from(count.saturating_sub(1)).ok()? } else { 0 };
        Some(CivilTime(at - before * FIVE_MINUTES_STEP_S))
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

    /// The base of relative levels is what a level of the same time differs by. Where the frame
    /// has levels but none of the same time, the base is unknown, and they are left out.
    fn finish(self) -> Report {
        let Self { mut report, relative, .. } = self;
        let levels: BTreeMap<(Address, CivilTime), Amount> = (report.observations.iter())
            .filter(|one| one.element == Element::Level)
            .map(|one| ((one.station, one.at), one.value))
            .collect();
        let mut all = Vec::new();
        for run in relative.chunk_by(|one, next| one.station == next.station) {
            let differs =
                |one: &Observation| Some(*levels.get(&(one.station, one.at))? - one.value);
            let has_levels = levels.keys().any(|(station, _)| *station == run[0].station);
            let base = run.iter().rev().find_map(differs).or((!has_levels).then_some(Amount::ZERO));
            let Some(base) = base.map(Amount::thousandths) else { continue };
            let base = Amount::from_thousandths(base / ROUNDING_THOUSANDTHS * ROUNDING_THOUSANDTHS);
            let is_new = |one: &&Observation| !levels.contains_key(&(one.station, one.at));
            all.extend(
                run.iter()
                    .filter(is_new)
                    .map(|one| Observation { value: one.value + base, ..*one }),
            );
        }
        let is_coded =
            |one: &Observation| one.element == Element::GateOpening && is_gate_code(one.value);
        all.extend(report.observations.into_iter().filter(|one| !is_coded(one)));
        report.observations = all;
        report
    }
}

impl Report {
    /// `body`: that of `frame`, or of the whole message that it completes.
    pub fn read(frame: &Frame, body: &[u8]) -> Self {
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
            relative: Vec::new(),
            station: frame.station,
            class: 0,
            at: None,
            has_even_steps,
            step_s: 0,
        };
        let read = match frame.coding {
            _ if frame.function == Function::PICTURE => Some(()),
            Coding::Binary => binary::read(&mut reader, rest),
            Coding::Ascii => ascii::read(&mut reader, rest),
        };
        Self { is_whole: read.is_some(), ..reader.finish() }
    }
}
