//! An emergency response (应急响应) as a record: one for each site that declares it and each hazard,
//! through all its changes of level. Of two changes that did not know of each other, the graver
//! stands.

mod declaring;

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};
use weir_model::directory::{Keyword, LevelMeasures, ResponseHazard, ResponseLevel};
use weir_model::id::{Hash, PersonId, RecordId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

pub use declaring::{ResponseChange, ResponseRefusal, proposed_level};

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ResponseTerms {
    pub revision: u64,
    /// `None`: it is ended.
    pub level: Option<ResponseLevel>,
    pub site: SiteId,
    pub hazard: ResponseHazard,
    /// The sites concerned.
    pub sites: Vec<SiteId>,
    pub approved_by: PersonId,
    /// When it began, at whatever level.
    pub since: WallMs,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum ResponseEvent {
    /// Its texts are the document's number and the area.
    Declared { terms: ResponseTerms },
    /// Its text is the report. `key` is that of the request, which may come again.
    Reported { site: SiteId, key: String },
    /// Somebody beyond the shift has come on duty, or has left.
    Attended { person: PersonId, is_present: bool },
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct ResponseDeclaration {
    pub terms: ResponseTerms,
    pub at: WallMs,
    pub who: Option<PersonId>,
    pub document: String,
    pub area: String,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct SituationReport {
    pub at: WallMs,
    pub site: SiteId,
    pub key: String,
    pub who: Option<PersonId>,
    pub text: String,
}

/// One site's emergency response (应急响应) to one hazard, through all its changes of level.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EmergencyResponse {
    /// The last one stands.
    pub declarations: BTreeSet<ResponseDeclaration>,
    pub reports: BTreeSet<SituationReport>,
    attendance: BTreeMap<PersonId, (WallMs, bool)>,
}

impl EmergencyResponse {
    pub fn id(site: &SiteId, hazard: ResponseHazard) -> RecordId {
        let hash = Hash::of(&[b"response", hazard.word().as_bytes(), site.as_str().as_bytes()]);
        RecordId(hash.0.first_chunk().copied().unwrap_or_default())
    }

    pub fn in_force(&self) -> Option<(&ResponseDeclaration, ResponseLevel)> {
        self.declarations.last().and_then(|last| Some((last, last.terms.level?)))
    }

    /// A response in force is handed over at the site that declared it and at those concerned.
    pub fn is_handed_over_at(&self, site: &SiteId) -> bool {
        self.in_force()
            .is_some_and(|(last, _)| last.terms.site == *site || last.terms.sites.contains(site))
    }

    /// Who has come on duty for it, beyond the shift.
    pub fn present(&self) -> impl Iterator<Item = &PersonId> {
        let since = self.in_force().map(|(last, _)| last.terms.since);
        let is_present = move |(at, is_present): (WallMs, bool)| {
            is_present && since.is_some_and(|since| at >= since)
        };
        self.attendance.iter().filter(move |(_, last)| is_present(**last)).map(|(person, _)| person)
    }

    /// The clock runs from a site's last report, or from when it came to be concerned.
    pub fn report_due(&self, site: &SiteId, measures: &LevelMeasures) -> Option<WallMs> {
        let is_concerned = |one: &&ResponseDeclaration| {
            one.terms.level.is_some() && one.terms.sites.contains(site)
        };
        let since = self.declarations.iter().rev().take_while(is_concerned).last()?.at;
        let reported = self.reports.iter().rev().find(|one| one.site == *site);
        let from = reported.map_or(since, |one| one.at.max(since));
        (measures.report_every_min > 0)
            .then(|| from.plus_ms(u64::from(measures.report_every_min) * 60_000))
    }
}

impl RecordState for EmergencyResponse {
    const KIND: &'static str = "response";
    type Event = ResponseEvent;

    fn fold(&mut self, entry: RecordEntry<ResponseEvent>) {
        let RecordEntry { at, who, event, texts, .. } = entry;
        let [first, second] =
            std::array::from_fn(|nth| texts.get(nth).cloned().unwrap_or_default());
        match event {
            ResponseEvent::Declared { terms } => {
                self.declarations.insert(ResponseDeclaration {
                    terms,
                    at,
                    who,
                    document: first,
                    area: second,
                });
            }
            ResponseEvent::Reported { site, key } => {
                self.reports.insert(SituationReport { at, site, key, who, text: first });
            }
            ResponseEvent::Attended { person, is_present } => {
                let known = self.attendance.entry(person).or_insert((at, is_present));
                *known = (at, is_present).max(*known);
            }
        }
    }

    fn is_open(&self) -> bool {
        self.in_force().is_some()
    }
}

#[cfg(test)]
mod tests {
    use weir_model::id::NodeId;

    use super::*;

    fn write(response: &mut EmergencyResponse, minute: u64, event: ResponseEvent) {
        let (site, at) = ("HQ".parse().unwrap(), WallMs(minute * 60_000));
        response.fold(RecordEntry {
            node: NodeId(1),
            site,
            at,
            who: None,
            event,
            texts: Vec::new(),
        });
    }

    fn declared(revision: u64, level: Option<ResponseLevel>, since_minute: u64) -> ResponseEvent {
        let (site, sites) = ("HQ".parse().unwrap(), vec!["R3".parse().unwrap()]);
        let (hazard, approved_by, since) =
            (ResponseHazard::Flood, "lin".parse().unwrap(), WallMs(since_minute * 60_000));
        ResponseEvent::Declared {
            terms: ResponseTerms { revision, level, site, hazard, sites, approved_by, since },
        }
    }

    #[test]
    fn a_response_is_handed_over_where_it_was_declared_and_where_it_applies() {
        let mut response = EmergencyResponse::default();
        write(&mut response, 1, declared(1, Some(ResponseLevel::Two), 0));
        let sites = ["HQ", "R3", "R4"].map(|at| response.is_handed_over_at(&at.parse().unwrap()));
        assert_eq!(sites, [true, true, false]);
    }

    #[test]
    fn of_two_changes_across_a_cut_the_graver_stands() {
        let mut response = EmergencyResponse::default();
        write(&mut response, 1, declared(1, Some(ResponseLevel::Two), 0));
        write(&mut response, 2, declared(1, None, 0));
        assert_eq!(response.in_force().map(|one| one.1), Some(ResponseLevel::Two));
        write(&mut response, 3, declared(2, None, 0));
        assert!(!response.is_open());
    }

    #[test]
    fn a_change_of_level_keeps_the_clock_and_the_people_and_a_new_response_does_not() {
        let (mut response, site) = (EmergencyResponse::default(), "R3".parse::<SiteId>().unwrap());
        let measures = LevelMeasures { report_every_min: 60, ..LevelMeasures::default() };
        let shown = |response: &EmergencyResponse| {
            (
                response.report_due(&site, &measures).map(|at| at.0 / 60_000),
                response.present().count(),
            )
        };
        write(&mut response, 10, declared(0, Some(ResponseLevel::Four), 10));
        write(
            &mut response,
            11,
            ResponseEvent::Attended { person: "chen".parse().unwrap(), is_present: true },
        );
        write(&mut response, 30, declared(1, Some(ResponseLevel::Three), 10));
        assert_eq!(shown(&response), (Some(70), 1));
        write(
            &mut response,
            40,
            ResponseEvent::Reported { site: site.clone(), key: String::new() },
        );
        assert_eq!(shown(&response), (Some(100), 1));
        write(&mut response, 50, declared(2, None, 10));
        assert_eq!(shown(&response), (None, 0));
        write(&mut response, 500, declared(3, Some(ResponseLevel::Four), 500));
        assert_eq!(shown(&response), (Some(560), 0));
    }
}
