//! Alarms about a station that sends, but cannot be relied on.

use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Element, Keyword, Level};

use super::judge::StationJudge;
use super::standing::sources;
use super::station_alarm::{CLOCK, DATUM, FAULT, SUSPECT};
use super::wording::to_be_verified;
use super::{AlarmVerdict, Mark, Reading, ReadingSource, StationAlarm};

/// So many marked readings in a row mean that the station is blind.
const SUSPECTS_TO_ALARM: usize = 3;
/// Bits of SL 651's status word. Those of mains and door are set for good on many stations.
const FAULTS: [(u8, &str, &str); 3] = [
    (1, "蓄电池电压低", "a low battery"),
    (5, "流量仪表故障", "a faulty flow meter"),
    (6, "水位仪表故障", "a faulty level gauge"),
];

impl StationJudge<'_> {
    fn gravest_of(&self, element: Element) -> Option<Level> {
        let mut limits = self.limits.iter();
        limits.find(|(_, one)| sources(one.element()).contains(&element)).map(|(level, _)| *level)
    }

    /// Ends the alarm about an element's marked readings once a good one has followed them.
    fn recovery(&self, element: Element, key: String) -> Option<AlarmVerdict> {
        let at = self.series.latest(element).filter(|_| self.series.suspects(element).is_empty());
        // An element that is not sent at all is silent instead.
        let is_sound =
            at.is_some_and(|one| self.is_fresh(one.at)) || self.series.of(element).is_empty();
        is_sound.then_some(AlarmVerdict::Clear(key))
    }

    fn suspect(&self, element: Element) -> Option<AlarmVerdict> {
        let (key, suspects) = (format!("{SUSPECT}/{element}"), self.series.suspects(element));
        if self.open.contains(&key) {
            return self.recovery(element, key);
        }
        let (first, last) = (suspects.first()?, suspects.get(SUSPECTS_TO_ALARM - 1..)?.last()?);
        let mut limits = self.station.thresholds.iter();
        let has_limit = limits.any(|one| sources(one.element()).contains(&element));
        if !has_limit || !matches!(last.mark, Mark::Jump | Mark::Range) || !self.is_fresh(last.at) {
            return None;
        }
        let (value, unit, (why_zh, why_en)) = (last.value, element.unit(), last.mark.label());
        let zh = format!(
            "{}的{}连续可疑（{why_zh}，最新 {value} {unit}）；请人工核实并录入",
            self.station.name,
            element.zh()
        );
        let en = format!(
            "{}: its {} is doubtful ({why_en}, last {value} {unit}); have it read by hand and \
             type it in",
            self.station.name_en(),
            element.en()
        );
        let alarm = StationAlarm::new(SUSPECT, key, first.at, last.at, BilingualText { zh, en });
        Some(AlarmVerdict::Raise(alarm))
    }

    /// A level above another datum cannot be compared with any limit, so it may be over all.
    fn other_datum(&self, element: Element) -> Option<AlarmVerdict> {
        let key = format!("{DATUM}/{element}");
        if self.open.contains(&key) {
            return self.recovery(element, key);
        }
        let mut others = self.series.suspects(element).iter().filter(|one| one.mark == Mark::Datum);
        let (first, last) = (others.clone().next()?, others.next_back()?);
        let at_stake = Some(self.gravest_of(element).filter(|_| !self.is_history(last.at))?);
        let (value, Some(datum)) = (last.value, self.station.datum()) else { return None };
        let text = BilingualText {
            zh: format!("{}{} {value} m 的基面不是{datum}", self.station.name, element.zh()),
            en: format!(
                "{}: its {} of {value} m is not measured from {datum}",
                self.station.name_en(),
                element.en()
            ),
        };
        let text = to_be_verified(text, ("无法与限值比较", "no limit can be compared with it"));
        let alarm = StationAlarm::new(DATUM, key, first.at, last.at, text);
        Some(AlarmVerdict::Raise(StationAlarm { at_stake, ..alarm }))
    }

    /// What a person types in does not show that a station's clock is right again.
    fn clock(&self) -> Option<AlarmVerdict> {
        let all = || self.series.all().iter().filter(|one| !one.element.is_forecast());
        let misdated = || all().filter(|one| one.mark == Mark::Clock);
        let last = misdated().max_by_key(|one| one.at);
        let is_own = |one: &Reading| one.source == ReadingSource::Station;
        let good = all().filter(|one| one.is_good() && (is_own(one) || !last.is_some_and(is_own)));
        let right = good.map(|one| one.at).max();
        let last = last.filter(|one| Some(one.at) >= right);
        if self.open.contains(CLOCK) {
            let is_right = last.is_none() && right.is_some_and(|at| self.is_fresh(at));
            return is_right.then(|| AlarmVerdict::Clear(CLOCK.into()));
        }
        let seen = last.filter(|one| self.is_fresh(one.at))?.at;
        let since = misdated().map(|one| one.at).filter(|at| Some(*at) >= right).min()?;
        let zh =
            format!("{}的数据时间与本节点的时钟不符；请核对测站和节点的时钟", self.station.name);
        let en = format!(
            "{}: the times of its readings do not fit this node's clock; check both clocks",
            self.station.name_en()
        );
        let text = BilingualText { zh, en };
        Some(AlarmVerdict::Raise(StationAlarm::new(CLOCK, CLOCK.into(), since, seen, text)))
    }

    fn fault(&self, (bit, zh, en): (u8, &str, &str)) -> Option<AlarmVerdict> {
        let last = self.series.latest(Element::Status).filter(|last| self.is_fresh(last.at))?;
        let (key, statuses) =
            (format!("{FAULT}/{bit}"), self.series.counted(Element::Status).rev());
        let set = statuses.take_while(|one| (one.value.thousandths() / 1_000) >> bit & 1 == 1);
        match (set.last(), self.open.contains(&key)) {
            (Some(first), false) => {
                let zh = format!("{}报告{zh}，请安排检修", self.station.name);
                let en = format!("{} reports {en}; have it repaired", self.station.name_en());
                let text = BilingualText { zh, en };
                Some(AlarmVerdict::Raise(StationAlarm::new(FAULT, key, first.at, last.at, text)))
            }
            (None, true) => Some(AlarmVerdict::Clear(key)),
            _ => None,
        }
    }

    pub(super) fn equipment(&self) -> Vec<AlarmVerdict> {
        let has_alarm = |one: &Element| {
            self.open.iter().any(|key| key.starts_with(SUSPECT) && key.ends_with(one.word()))
        };
        let elements = Element::ALL.iter().copied();
        let elements = elements.filter(|one| !self.series.of(*one).is_empty() || has_alarm(one));
        let mut verdicts: Vec<_> = elements.filter_map(|one| self.suspect(one)).collect();
        let levels = Element::ALL.iter().copied().filter(|one| one.is_level());
        verdicts.extend(levels.filter_map(|one| self.other_datum(one)));
        verdicts.extend(self.clock());
        verdicts.extend(FAULTS.into_iter().filter_map(|fault| self.fault(fault)));
        verdicts
    }
}
