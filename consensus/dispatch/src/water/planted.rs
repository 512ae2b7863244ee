//! Bugs planted on purpose in the watch of a station, for the simulation that must find them.

use weir_model::directory::Station;

use super::station_alarm::{DOUBTED, ELEMENT_SILENT, FALL, LOST_RISING, READING};
use super::{AlarmVerdict, Mark, Reading, Series};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum WaterBug {
    EveryJumpBelieved,
    DoubtedNeverRings,
    DoubtedHasColour,
    DoubtNeverEnds,
    FutureIsNewest,
    PastCrossingLost,
    LateAlarmNotRung,
    FallIgnored,
    ElementSilenceIgnored,
    LostRisingIgnored,
    RainAlarmNeverEnds,
}

impl WaterBug {
    pub(super) fn view(self, stored: &Series) -> Option<Series> {
        match self {
            Self::EveryJumpBelieved => {
                Some(stored.trusting(|one: &Reading| one.mark == Mark::Jump))
            }
            Self::FutureIsNewest => Some(stored.clone()),
            _ => None,
        }
    }

    pub(super) fn drops(self, verdict: &AlarmVerdict) -> bool {
        match (self, verdict) {
            (Self::DoubtedNeverRings, AlarmVerdict::Raise(alarm)) => alarm.kind == DOUBTED,
            (Self::PastCrossingLost, AlarmVerdict::Raise(alarm)) => alarm.past.is_some(),
            (Self::FallIgnored, AlarmVerdict::Raise(alarm)) => alarm.kind == FALL,
            (Self::ElementSilenceIgnored, AlarmVerdict::Raise(one)) => one.kind == ELEMENT_SILENT,
            (Self::LostRisingIgnored, AlarmVerdict::Raise(alarm)) => alarm.kind == LOST_RISING,
            (Self::DoubtNeverEnds, AlarmVerdict::Clear(key)) => key.starts_with(DOUBTED),
            (Self::RainAlarmNeverEnds, AlarmVerdict::Clear(key)) => key.contains("/rain/"),
            _ => false,
        }
    }

    pub(super) fn spoil(self, station: &Station, verdicts: &mut Vec<AlarmVerdict>) {
        verdicts.retain(|one| !self.drops(one));
        for verdict in verdicts {
            let AlarmVerdict::Raise(alarm) = verdict else { continue };
            if self == Self::DoubtedHasColour && alarm.kind == DOUBTED {
                let limit = station.thresholds.iter().find(|one| alarm.key.ends_with(&one.key()));
                (alarm.level, alarm.plan) =
                    (alarm.at_stake, limit.and_then(|one| one.plan.clone()));
            }
            alarm.is_late &= self != Self::LateAlarmNotRung || alarm.kind != READING;
        }
    }
}
