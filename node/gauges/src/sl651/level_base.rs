//! The levels of an hourly report (F5) are centimetres above a base that no frame names. It is the
//! station's `level_base`, or is learnt from an absolute level of the same time. A base is never
//! guessed from the level of an earlier report, because that would hide a sudden rise.

use std::collections::BTreeMap;

use weir_dispatch::water::{ReadingSource, Series};
use weir_model::directory::{Amount, Element, Measure, Station};

use super::Observation;
use crate::civil_time::CivilTime;

/// In thousandths of a metre: the same level in centimetres and in millimetres differs by less.
const ROUNDING_MAX: i64 = 15;
/// Two bases that differ by less are the same.
const SAME_BASE_MAX: i64 = 50;
/// A level that is so near in time to a relative one shows their base roughly.
const NEAR_MAX_S: i64 = 600;
/// Such a rough base is taken for a whole metre if it is at least so near to one.
const ROUGH_BASE_SLACK: i64 = 100;
/// Relative levels that are further from all that is known of a station are not its levels.
const UNBASED_DISTANCE_MAX: Amount = Amount::from_thousandths(10_000);
const WAITING_MAX: usize = 24;

type LevelsByTime = BTreeMap<CivilTime, Amount>;

/// What is known of one station's base.
#[derive(Debug, Clone, Default)]
pub struct LevelBase {
    learnt: Option<Amount>,
    /// A base that differed from the learnt one. It counts when it is seen again.
    disputed: Option<Amount>,
    sends_absolute_levels: bool,
    /// The last relative levels whose base was not known.
    waiting: Vec<Observation>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PlacedLevels {
    /// Absolute. Some may be of an earlier frame, whose base is known only now.
    pub levels: Vec<Observation>,
    /// How many of this frame's have no base.
    pub left_out: usize,
    /// No base is known, and they were taken as they are.
    pub is_assumed: bool,
}

/// To a whole metre if that is within `slack`, otherwise to a centimetre.
fn rounded(base: Amount, slack: i64) -> Amount {
    let to = |unit: i64| (base.thousandths() + unit / 2).div_euclid(unit) * unit;
    let is_whole = (to(1_000) - base.thousandths()).abs() <= slack;
    Amount::from_thousandths(if is_whole { to(1_000) } else { to(10) })
}

fn exact_base(relative: &[Observation], levels: &LevelsByTime) -> Option<Amount> {
    let base = relative.iter().rev().find_map(|one| Some(*levels.get(&one.at)? - one.value))?;
    Some(rounded(base, ROUNDING_MAX))
}

fn rough_base(relative: &[Observation], levels: &LevelsByTime) -> Option<Amount> {
    let near = relative.iter().filter_map(|one| {
        let (at, level) = levels.range(CivilTime(one.at.0 - NEAR_MAX_S)..).next()?;
        Some(((at.0 - one.at.0).abs(), *level - one.value))
    });
    let (_, base) = near.min().filter(|(apart_s, _)| *apart_s <= NEAR_MAX_S)?;
    let steps = relative.windows(2).map(|pair| (pair[1].value - pair[0].value).thousandths().abs());
    Some(rounded(base, ROUGH_BASE_SLACK.max(2 * steps.max().unwrap_or(0))))
}

fn stored_levels(station: &Station, series: &Series) -> LevelsByTime {
    let own = series.counted(Element::Level).filter(|one| one.source == ReadingSource::Station);
    let offset_s = station.utc_offset_seconds();
    own.map(|one| (CivilTime::of(one.at, offset_s), one.value - station.level_offset)).collect()
}

/// Whether they lie near the station's last level, its limits or its curve, if it has any.
fn need_no_base(station: &Station, series: &Series, relative: &[Observation]) -> bool {
    let limits = station.thresholds.iter();
    let limits =
        limits.filter(|one| one.element() == Element::Level && one.measure() == Measure::Value);
    let known: Vec<Amount> = (limits.map(|one| one.value))
        .chain(station.curve.iter().map(|point| point.level))
        .chain(series.latest(Element::Level).map(|one| one.value))
        .collect();
    let (Some(least), Some(most)) = (known.iter().min(), known.iter().max()) else { return true };
    let near = *least - UNBASED_DISTANCE_MAX..=*most + UNBASED_DISTANCE_MAX;
    relative.iter().any(|one| near.contains(&(one.value + station.level_offset)))
}

impl LevelBase {
    /// `None`: it contradicts the learnt base for the first time, as one wrong level would.
    fn learn(&mut self, seen: Amount) -> Option<Amount> {
        let is_same = |known: &Amount| (*known - seen).thousandths().abs() <= SAME_BASE_MAX;
        match self.learnt {
            Some(learnt) if is_same(&learnt) => self.disputed = None,
            Some(_) if !self.disputed.as_ref().is_some_and(is_same) => {
                self.disputed = Some(seen);
                return None;
            }
            _ => (self.learnt, self.disputed) = (Some(seen), None),
        }
        self.learnt
    }

    /// Takes each frame of the station: its `relative` levels and its other `observations`.
    /// `series` holds what was stored before, and is read only if there are relative levels.
    pub fn place(
        &mut self,
        (station, series): (&Station, &Series),
        relative: &[Observation],
        observations: &[Observation],
    ) -> PlacedLevels {
        let levels = observations.iter().filter(|one| one.element == Element::Level);
        let levels: LevelsByTime = levels.map(|one| (one.at, one.value)).collect();
        self.sends_absolute_levels |= !levels.is_empty();
        let on = |base: Amount, all: &[Observation]| {
            let new = all.iter().filter(|one| !levels.contains_key(&one.at));
            let levels = new.map(|one| Observation { value: one.value + base, ..*one }).collect();
            PlacedLevels { levels, ..PlacedLevels::default() }
        };
        let all = [self.waiting.as_slice(), relative].concat();
        // A stored level that equals the relative one may be that one, taken as it was.
        let seen = exact_base(&all, &levels).or_else(|| {
            exact_base(relative, &stored_levels(station, series))
                .filter(|base| *base != Amount::ZERO)
        });
        let base = station.level_base.or_else(|| match seen {
            Some(seen) => self.learn(seen),
            None if relative.is_empty() => None,
            None => self.learnt.or_else(|| rough_base(relative, &levels)),
        });
        if let Some(base) = base {
            self.waiting.clear();
            return on(base, &all);
        }
        if relative.is_empty() {
            return PlacedLevels::default();
        }
        self.waiting = relative[relative.len().saturating_sub(WAITING_MAX)..].to_vec();
        let stored = stored_levels(station, series);
        match self.sends_absolute_levels {
            false if need_no_base(station, series, relative) => {
                PlacedLevels { is_assumed: true, ..on(Amount::ZERO, relative) }
            }
            true if seen.is_none() && exact_base(relative, &stored) == Some(Amount::ZERO) => {
                self.waiting.clear();
                on(Amount::ZERO, relative)
            }
            _ => PlacedLevels { left_out: relative.len(), ..PlacedLevels::default() },
        }
    }
}
