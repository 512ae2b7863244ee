//! Alarms: something is wrong, and stays on every screen until it is over and a named person has
//! seen it. Only the site that raised one clears it.

use std::collections::BTreeSet;

use serde::{Deserialize, Serialize};
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::{NodeId, PersonId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum AlarmEvent {
    /// Its texts say what is wrong and what to do, in Chinese and English.
    Raised {
        /// For programs, such as `recording_no_sound`.
        kind: String,
    },
    Acknowledged,
    Cleared,
    /// Written before somebody on duty is rung for it, so that he never is twice.
    Rung {
        person: PersonId,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RaisedAlarm {
    pub site: SiteId,
    pub node: NodeId,
    pub at: WallMs,
    pub kind: String,
    pub text: BilingualText,
}

/// See the module.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Alarm {
    /// `None`: that fact has not come here.
    pub raised: Option<RaisedAlarm>,
    /// Who was first.
    pub acknowledged: Option<(WallMs, PersonId)>,
    pub rung: BTreeSet<PersonId>,
    cleared: Vec<(SiteId, WallMs)>,
}

impl Alarm {
    pub fn cleared(&self) -> Option<WallMs> {
        let site = &self.raised.as_ref()?.site;
        self.cleared.iter().filter(|(by, _)| by == site).map(|(_, at)| *at).min()
    }
}

impl RecordState for Alarm {
    const KIND: &'static str = "alarm";
    type Event = AlarmEvent;

    fn fold(&mut self, entry: RecordEntry<AlarmEvent>) {
        let RecordEntry { node, site, at, who, event, texts } = entry;
        match event {
            AlarmEvent::Raised { kind } if self.raised.as_ref().is_none_or(|one| at < one.at) => {
                let mut texts = texts.into_iter();
                let mut next = || texts.next().unwrap_or_default();
                let text = BilingualText { zh: next(), en: next() };
                self.raised = Some(RaisedAlarm { site, node, at, kind, text });
            }
            AlarmEvent::Raised { .. } => {}
            AlarmEvent::Acknowledged => {
                let known = self.acknowledged.take();
                self.acknowledged = known.into_iter().chain(who.map(|who| (at, who))).min();
            }
            AlarmEvent::Cleared => self.cleared.push((site, at)),
            AlarmEvent::Rung { person } => _ = self.rung.insert(person),
        }
    }

    fn is_open(&self) -> bool {
        self.raised.is_some() && (self.acknowledged.is_none() || self.cleared().is_none())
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
        entry("R3", 10, None, AlarmEvent::Raised { kind: "test".into() })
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
