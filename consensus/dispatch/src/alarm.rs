//! Alarms: something is wrong, and stays on every screen until it is over and a named person has
//! seen it. Only the site that raised one clears it, or another that receives its station.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::Level;
use weir_model::format::{SEALED_LEVEL, THIRD_LEVEL};
use weir_model::id::{
    ActivationId, CameraId, NodeId, PersonId, PlanId, RecordId, SiteId, StationId, WallMs,
};
use weir_model::record::{RecordEntry, RecordState};

/// What an alarm comes from, and what goes with it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct AlarmCause {
    /// Its source has one alarm of each key at a time.
    pub key: String,
    pub station: Option<StationId>,
    /// Where its plan runs, if that is not the site that raised it.
    pub home: Option<SiteId>,
    pub level: Option<Level>,
    pub plan: Option<PlanId>,
    pub cameras: Vec<CameraId>,
    /// The gate order that it is about.
    pub order: Option<RecordId>,
    /// It rests on an old reading, so nothing starts without a person.
    pub is_stale: bool,
    /// The sites that are sent all its facts.
    pub told: Vec<SiteId>,
    /// For an alarm without a colour, that of the limit which may have been passed. Format level 3.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub at_stake: Option<Level>,
    /// Its readings came late, so it rings also after it has cleared. Format level 3.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_late: bool,
}

impl AlarmCause {
    /// What decides who is told of it, and in which order.
    pub fn gravity(&self) -> Option<Level> {
        self.level.or(self.at_stake)
    }
}

/// What was ordered for an alarm without a person.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum AlarmStage {
    Plan,
    Conference,
    /// 0 rings the shift, 1 the first roster of the site's policy, and so on.
    Call(u8),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum AlarmEvent {
    /// Its texts say what is wrong and what to do, in Chinese and English.
    Raised {
        /// For programs, such as `recording_no_sound`.
        kind: String,
        #[serde(default)]
        cause: AlarmCause,
    },
    Acknowledged,
    Cleared,
    /// Only read: it named whom an alarm rang before its calls were runs.
    Rung {
        person: PersonId,
    },
    /// `run` is `None` where the order was refused.
    Escalated {
        stage: AlarmStage,
        run: Option<ActivationId>,
    },
    /// Nobody is rung for it until then. Its text is the reason.
    Shelved {
        until: WallMs,
    },
    /// It only repeats an alarm that a new disk has got back since, and needs no acknowledgement.
    /// Format level 3.
    Merged,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Escalation {
    pub at: WallMs,
    pub site: SiteId,
    pub stage: AlarmStage,
    pub run: Option<ActivationId>,
    pub node: NodeId,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Shelving {
    pub at: WallMs,
    pub until: WallMs,
    pub who: Option<PersonId>,
    pub reason: String,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RaisedAlarm {
    pub site: SiteId,
    pub node: NodeId,
    pub at: WallMs,
    pub kind: String,
    pub text: BilingualText,
    pub cause: AlarmCause,
}

/// An alarm as the sum of its facts. It is shown until it is over and a person has seen it.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Alarm {
    /// `None`: that fact has not come here.
    pub raised: Option<RaisedAlarm>,
    /// Who was first.
    pub acknowledged: Option<(WallMs, PersonId)>,
    pub escalations: BTreeSet<Escalation>,
    /// The last one, which may have run out.
    pub shelving: Option<Shelving>,
    cleared: Vec<(SiteId, WallMs)>,
    merged_by: BTreeSet<SiteId>,
}

impl Alarm {
    pub fn cleared(&self) -> Option<WallMs> {
        let RaisedAlarm { site, cause, .. } = self.raised.as_ref()?;
        let may_clear = |by| by == site || (cause.station.is_some() && cause.told.contains(by));
        self.cleared.iter().filter(|(by, _)| may_clear(by)).map(|(_, at)| *at).min()
    }

    pub fn shelved(&self, now: WallMs) -> Option<&Shelving> {
        self.shelving.as_ref().filter(|shelving| now < shelving.until)
    }

    /// What raised it, while that lasts.
    pub fn active(&self) -> Option<&RaisedAlarm> {
        self.raised.as_ref().filter(|_| self.cleared().is_none())
    }

    /// What raised it, while people are rung for it unless one has acknowledged.
    pub fn calling(&self) -> Option<&RaisedAlarm> {
        self.raised.as_ref().filter(|one| one.cause.is_late || self.cleared().is_none())
    }

    /// The sites that are sent what is written about it.
    pub fn told(&self) -> Vec<SiteId> {
        let sites = self.raised.iter().flat_map(|one| one.cause.told.iter().chain([&one.site]));
        sites.cloned().collect()
    }

    pub fn has_had(&self, stage: AlarmStage) -> bool {
        self.escalations.iter().any(|one| one.stage == stage)
    }
}

impl RecordState for Alarm {
    const KIND: &'static str = "alarm";
    type Event = AlarmEvent;

    fn fold(&mut self, entry: RecordEntry<AlarmEvent>) {
        let RecordEntry { node, site, at, who, event, texts } = entry;
        match event {
            AlarmEvent::Raised { kind, cause }
                if self.raised.as_ref().is_none_or(|one| at < one.at) =>
            {
                let mut texts = texts.into_iter();
                let mut next = || texts.next().unwrap_or_default();
                let text = BilingualText { zh: next(), en: next() };
                self.raised = Some(RaisedAlarm { site, node, at, kind, text, cause });
            }
            AlarmEvent::Raised { .. } | AlarmEvent::Rung { .. } => {}
            AlarmEvent::Acknowledged => {
                let known = self.acknowledged.take();
                self.acknowledged = known.into_iter().chain(who.map(|who| (at, who))).min();
            }
            AlarmEvent::Cleared => self.cleared.push((site, at)),
            AlarmEvent::Merged => {
                self.merged_by.insert(site.clone());
                self.cleared.push((site, at));
            }
            AlarmEvent::Escalated { stage, run } => {
                // What a node wrote before its clock was set back came first all the same.
                let later = self.escalations.iter().rev().take_while(|one| one.at > at);
                let own = later.filter(|one| one.node == node && one.site == site);
                for one in own.cloned().collect::<Vec<_>>() {
                    self.escalations.remove(&one);
                    self.escalations
                        .insert(Escalation { at: WallMs(at.0.saturating_sub(1)), ..one });
                }
                self.escalations.insert(Escalation { at, site, stage, run, node });
            }
            AlarmEvent::Shelved { until } => {
                let reason = texts.into_iter().next().unwrap_or_default();
                self.shelving = self.shelving.take().max(Some(Shelving { at, until, who, reason }));
            }
        }
    }

    fn level(event: &AlarmEvent) -> u8 {
        if *event == AlarmEvent::Merged { THIRD_LEVEL } else { SEALED_LEVEL }
    }

    fn is_open(&self) -> bool {
        self.raised.as_ref().is_some_and(|one| !self.merged_by.contains(&one.site))
            && (self.acknowledged.is_none() || self.cleared().is_none())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn entry(site: &str, at: u64, who: Option<&str>, event: AlarmEvent) -> RecordEntry<AlarmEvent> {
        let (site, who) = (site.parse().unwrap(), who.map(|who| who.parse().unwrap()));
        let texts = vec!["无声".into(), "no sound".into()];
        RecordEntry { node: NodeId(1), site, at: WallMs(at), who, event, texts }
    }

    fn raised() -> RecordEntry<AlarmEvent> {
        entry(
            "R3",
            10,
            None,
            AlarmEvent::Raised { kind: "test".into(), cause: AlarmCause::default() },
        )
    }

    fn sum(entries: impl IntoIterator<Item = RecordEntry<AlarmEvent>>) -> Alarm {
        let mut alarm = Alarm::default();
        entries.into_iter().for_each(|entry| alarm.fold(entry));
        alarm
    }

    #[test]
    fn it_stays_until_it_is_over_and_somebody_has_seen_it() {
        let seen = entry("HQ", 20, Some("chen"), AlarmEvent::Acknowledged);
        let over = entry("R3", 30, None, AlarmEvent::Cleared);
        assert!(sum([raised(), seen.clone()]).is_open());
        assert!(sum([raised(), over.clone()]).is_open());
        assert!(!sum([over, seen, raised()]).is_open());
    }

    #[test]
    fn one_that_its_site_has_merged_is_over_without_anybody() {
        let merged = |site| entry(site, 20, None, AlarmEvent::Merged);
        assert!(!sum([merged("R3"), raised()]).is_open());
        assert!(sum([raised(), merged("HQ")]).active().is_some());
    }

    #[test]
    fn another_site_does_not_clear_it_and_nobody_acknowledges_without_a_name() {
        let nameless = entry("R3", 20, None, AlarmEvent::Acknowledged);
        let alarm = sum([raised(), nameless, entry("HQ", 30, None, AlarmEvent::Cleared)]);
        assert_eq!((alarm.cleared(), alarm.acknowledged), (None, None));
    }

    #[test]
    fn of_two_who_acknowledge_during_a_cut_the_first_is_shown() {
        let first = entry("R3", 20, Some("li"), AlarmEvent::Acknowledged);
        let second = entry("HQ", 25, Some("chen"), AlarmEvent::Acknowledged);
        let one_way = sum([raised(), first.clone(), second.clone()]);
        assert_eq!(one_way, sum([second, first, raised()]));
        assert_eq!(one_way.acknowledged.unwrap().1.as_str(), "li");
    }
}
