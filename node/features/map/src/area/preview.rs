//! The preview of an area warning: which site reaches whom, how long it takes, and whom the map
//! cannot place.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::fact_text::context::message;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Action, Contact, Directory, ExtensionKind, Person, Unit};
use weir_model::id::{PersonId, SiteId, UnitId, ZoneId};

use super::order::{AreaSelection, SiteTargets, calling_s, calls_at_once, channels, plan_parts};
use super::selection::{
    AreaQuery, InsideArea, LastPositions, Selected, SelectedAs, smallest_units,
};
use crate::places::Gazetteer;

const USUAL_TEXT_CHARS: usize = 60;
/// How many of each kind are named among those that the map cannot place.
const UNPLACED_MAX: usize = 500;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct AreaPreview {
    /// It is sent back unchanged to give the warning.
    pub(super) selection: AreaSelection,
    pub(super) inside: InsideArea,
    pub(super) units: Vec<AreaEntry>,
    pub(super) zones: Vec<AreaEntry>,
    /// In the order of calling.
    pub(super) people: Vec<AreaPerson>,
    pub(super) sites: Vec<AreaSite>,
    /// In the area, but not in the selection: the asker has no right at their site.
    pub(super) denied: Vec<AreaEntry>,
    /// Not in the selection, though they may be in the area: their position is old or unknown.
    pub(super) unplaced: Vec<AreaEntry>,
    /// How many more of those there are than the 500 of each kind that are named.
    pub(super) unplaced_more: usize,
    /// Ids that were asked for, but are not in the directory. The others can still be warned.
    pub(super) unknown: Vec<String>,
    /// Why this selection cannot be sent.
    pub(super) refusal: Option<BilingualText>,
    /// How long the node took to find what is inside and to complete the villages.
    pub(super) selected_in_us: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(super) enum AreaEntryKind {
    Unit,
    Zone,
    Person,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct AreaEntry {
    pub(super) kind: AreaEntryKind,
    pub(super) id: String,
    pub(super) name: BilingualText,
    /// For an unplaced person, the age of the last position, which lay outside.
    pub(super) position_age_ms: Option<u64>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct AreaPerson {
    pub(super) id: PersonId,
    pub(super) name: String,
    pub(super) selected_as: SelectedAs,
    pub(super) unit: Option<UnitId>,
    /// The site that calls and texts this person.
    pub(super) site: SiteId,
    /// `None`: no position is known.
    pub(super) position_age_ms: Option<u64>,
    pub(super) is_position_old: bool,
    /// By the directory, that site has a telephone or a line that leads to this person.
    pub(super) can_be_called: bool,
    pub(super) can_be_texted: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(super) struct AreaSite {
    pub(super) site: SiteId,
    pub(super) is_reachable: bool,
    pub(super) zones: usize,
    pub(super) people: usize,
    pub(super) calls_at_once: usize,
    /// An estimate for one call to each, if the lines work and are otherwise free.
    pub(super) minutes: usize,
}

impl AreaEntry {
    fn new(kind: AreaEntryKind, id: &str, zh: &str, en: &str) -> Self {
        let name = message(zh, if en.is_empty() { zh } else { en });
        Self { kind, id: id.into(), name, position_age_ms: None }
    }

    pub(super) fn known_unit(directory: &Directory, id: &UnitId) -> Self {
        Self::unit(id, directory.last_known(|all| all.unit(id.as_str())).as_ref())
    }

    fn unit(id: &UnitId, unit: Option<&Unit>) -> Self {
        let en = unit.and_then(|unit| unit.name_en.as_deref()).unwrap_or_default();
        Self::new(AreaEntryKind::Unit, id.as_str(), unit.map_or(id.as_str(), |one| &one.name), en)
    }

    pub(super) fn zone(directory: &Directory, id: &ZoneId) -> Self {
        let known = directory.last_known(|all| all.zones.get(id));
        let known = known.map(|one| (one.name_zh.as_str(), one.name_en.as_str()));
        let (zh, en) = known.unwrap_or((id.as_str(), ""));
        Self::new(AreaEntryKind::Zone, id.as_str(), zh, en)
    }

    pub(super) fn person(directory: &Directory, id: &PersonId) -> Self {
        Self::new(AreaEntryKind::Person, id.as_str(), &directory.name_of(id), "")
    }
}

#[derive(Clone, Copy)]
pub(super) struct SiteReach {
    is_allowed: bool,
    is_reachable: bool,
    channels: usize,
}

/// Makes one person's preview at one node.
pub(super) struct Previewer<'a> {
    pub(super) places: &'a Gazetteer,
    pub(super) positions: &'a LastPositions,
    pub(super) who: &'a PersonId,
    pub(super) here: &'a SiteId,
    pub(super) reaches: &'a dyn Fn(&SiteId) -> bool,
    /// The sites that were looked up so far.
    pub(super) known: BTreeMap<SiteId, SiteReach>,
}

impl Previewer<'_> {
    pub(super) fn preview(
        mut self,
        query: AreaQuery,
        selected: Selected,
        selected_in_us: u64,
    ) -> AreaPreview {
        let (places, directory) = (self.places, &*self.places.directory);
        let (people, mut denied) = self.people(&selected);
        let (mut by_site, mut zones) = (BTreeMap::new(), Vec::new());
        for zone in selected.zones.iter().filter_map(|id| directory.zones.get(id)) {
            let entry = AreaEntry::zone(directory, &zone.id);
            if self.site(&zone.site).is_allowed {
                targets_of(&mut by_site, &zone.site).zones.push(zone.id.clone());
                zones.push(entry);
            } else {
                denied.push(entry);
            }
        }
        for person in &people {
            targets_of(&mut by_site, &person.site).people.push(person.id.clone());
        }
        let sites: Vec<SiteTargets> = by_site.into_values().collect();
        let text_chars = Some(query.text.chars().count()).filter(|count| *count > 0);
        let text_chars = text_chars.unwrap_or(USUAL_TEXT_CHARS);
        let refusal = plan_parts(&sites, directory, text_chars).err();
        let (unplaced, unplaced_more) =
            if query.outline.is_empty() { Default::default() } else { self.unplaced(&selected) };
        let named = |id: &UnitId| AreaEntry::unit(id, places.units.get(id).map(|one| &one.unit));
        let (units, others): (BTreeSet<_>, BTreeSet<_>) =
            selected.units.into_iter().partition(|id| self.may_warn(id));
        AreaPreview {
            unknown: query.unknown(places),
            units: units.iter().map(named).collect(),
            sites: sites.iter().map(|one| self.load(one, &people, text_chars)).collect(),
            selection: AreaSelection { outline: query.outline, units, sites },
            inside: selected.inside,
            zones,
            people,
            denied: others.iter().map(named).chain(denied).collect(),
            unplaced,
            unplaced_more,
            refusal: refusal.map(|why| BilingualText::read(&why.to_string())),
            selected_in_us,
        }
    }

    fn site(&mut self, id: &SiteId) -> SiteReach {
        let directory = &self.places.directory;
        *self.known.entry(id.clone()).or_insert_with(|| SiteReach {
            is_allowed: directory.best_role(self.who, Action::Page, id).is_ok(),
            is_reachable: id == self.here || (self.reaches)(id),
            channels: channels(directory, id),
        })
    }

    fn may_warn(&mut self, unit: &UnitId) -> bool {
        let site = self.places.units.get(unit).and_then(|one| one.site.clone());
        site.is_none_or(|site| self.site(&site).is_allowed)
    }

    /// Returns those who are warned, and those whom the asker may not warn.
    fn people(&mut self, selected: &Selected) -> (Vec<AreaPerson>, Vec<AreaEntry>) {
        let directory = &*self.places.directory;
        let (mut people, mut taken, mut denied) = (Vec::new(), BTreeSet::new(), BTreeSet::new());
        let spare = self.spare_site(selected);
        for (selected_as, unit, id) in &selected.people {
            let Some(person) = directory.people.get(id).filter(|_| !taken.contains(id)) else {
                continue;
            };
            let Some((site, can_be_called)) =
                self.calling_site(person, unit.as_ref(), spare.as_ref())
            else {
                denied.insert(id);
                continue;
            };
            taken.insert(id);
            let position = self.positions.get(id).copied().flatten();
            people.push(AreaPerson {
                id: id.clone(),
                name: person.name.clone(),
                selected_as: *selected_as,
                unit: unit.clone(),
                site,
                position_age_ms: position.map(|last| last.age_ms),
                is_position_old: position.is_some_and(|last| last.is_old),
                can_be_called,
                can_be_texted: person.messaged().is_some(),
            });
        }
        (people, denied.difference(&taken).map(|id| AreaEntry::person(directory, id)).collect())
    }

    /// A site with a line, for people whose own sites have none. Those of the area come first.
    fn spare_site(&mut self, selected: &Selected) -> Option<SiteId> {
        let places = self.places;
        let near = selected.units.iter().filter_map(|id| places.units.get(id)?.site.as_ref());
        let lines = places.directory.extensions.values();
        let others = lines.filter(|one| one.kind == ExtensionKind::Trunk).map(|one| &one.site);
        let mut cut_off = None;
        for id in near.chain(others) {
            let site = self.site(id);
            if site.is_allowed && site.channels > 0 {
                if site.is_reachable {
                    return Some(id.clone());
                }
                cut_off = cut_off.or(Some(id));
            }
        }
        cut_off.cloned()
    }

    /// The person's own site, the unit's, this node's, a centre above the unit's or `spare`: the
    /// first that has a way to the person and is in reach. It also returns whether it has a way.
    fn calling_site(
        &mut self,
        person: &Person,
        unit: Option<&UnitId>,
        spare: Option<&SiteId>,
    ) -> Option<(SiteId, bool)> {
        if unit.is_some_and(|unit| !self.may_warn(unit)) {
            return None;
        }
        let (places, here, directory) = (self.places, self.here, &*self.places.directory);
        let of_unit = unit.and_then(|id| places.units.get(id)?.site.as_ref());
        let has_number =
            directory.callable(person).iter().any(|to| matches!(to, Contact::Phone(_)));
        let desk = person.contacts.extension.as_ref().and_then(|one| directory.extensions.get(one));
        let above = directory.chain_of_command(of_unit.unwrap_or(here));
        let all = directory.home_of(person).into_iter().chain(of_unit).chain([here]).chain(&above);
        let ranked = all.chain(spare.filter(|_| has_number)).filter_map(|id| {
            let site = self.site(id);
            let has_line = has_number && site.channels > 0;
            let has_way = has_line || desk.is_some_and(|desk| desk.site == *id);
            site.is_allowed.then_some(([!has_way, !site.is_reachable, !has_line], id))
        });
        ranked.min_by_key(|(lacks, _)| *lacks).map(|([lacks_way, ..], id)| (id.clone(), !lacks_way))
    }

    fn load(
        &mut self,
        targets: &SiteTargets,
        people: &[AreaPerson],
        text_chars: usize,
    ) -> AreaSite {
        let site = self.site(&targets.site);
        let called = people.iter().filter(|one| one.can_be_called && one.site == targets.site);
        let at_once = calls_at_once(site.channels);
        AreaSite {
            site: targets.site.clone(),
            is_reachable: site.is_reachable,
            zones: targets.zones.len(),
            people: targets.people.len(),
            calls_at_once: at_once,
            minutes: calling_s(called.count(), at_once, text_chars).div_ceil(60),
        }
    }

    /// A zone or a person without a position counts as being with its unit, if it has one.
    fn unplaced(&self, selected: &Selected) -> (Vec<AreaEntry>, usize) {
        let (places, directory) = (self.places, &*self.places.directory);
        let all = || places.units.values().map(|one| &one.unit);
        let units = smallest_units(places)
            .filter(|(id, one)| {
                (!one.is_placed() || one.lacks_outline) && !selected.units.contains(*id)
            })
            .map(|(id, one)| AreaEntry::unit(id, Some(&one.unit)));

        let mut seen: BTreeSet<_> =
            all().flat_map(|one| &one.zones).chain(&selected.zones).collect();
        let zones = places.speakers.iter().filter(|one| one.position.is_none());
        let zones = zones.map(|one| &one.zone).filter(|zone| seen.insert(*zone));
        let zones = zones.map(|zone| AreaEntry::zone(directory, zone));

        let chosen: BTreeSet<&PersonId> = selected.people.iter().map(|(.., id)| id).collect();
        let of_units: BTreeSet<&PersonId> =
            all().flat_map(|one| [&one.heads, &one.deputies, &one.people]).flatten().collect();
        let old = self
            .positions
            .iter()
            .filter(|(_, last)| last.is_none_or(|last| last.is_old))
            .map(|(id, _)| id);
        let nowhere = directory.people.keys();
        let nowhere =
            nowhere.filter(|id| !of_units.contains(id) && !self.positions.contains_key(*id));
        let people = old.chain(nowhere).filter(|id| !chosen.contains(id)).map(|id| AreaEntry {
            position_age_ms: self.positions.get(id).copied().flatten().map(|last| last.age_ms),
            ..AreaEntry::person(directory, id)
        });

        let kinds: [Vec<AreaEntry>; 3] = [units.collect(), zones.collect(), people.collect()];
        let more = kinds.iter().map(|all| all.len().saturating_sub(UNPLACED_MAX)).sum();
        (kinds.into_iter().flat_map(|all| all.into_iter().take(UNPLACED_MAX)).collect(), more)
    }
}

fn targets_of<'a>(
    all: &'a mut BTreeMap<SiteId, SiteTargets>,
    site: &SiteId,
) -> &'a mut SiteTargets {
    all.entry(site.clone()).or_insert_with(|| SiteTargets::empty(site))
}
