//! The places of one version of the directory, read once and joined with their outlines.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};

use weir_model::directory::{Directory, Extent, Inundation, Keyword, Unit, UnitKind};
use weir_model::geo::{Position, Shape};
use weir_model::id::{CameraId, InundationId, SiteId, SpeakerId, StationId, UnitId, ZoneId};

use crate::outlines::{FoundOutline, OutlineFinder, OutlineLayers};

#[derive(Default)]
pub struct Gazetteer {
    pub directory: Arc<Directory>,
    pub sites: BTreeMap<SiteId, Position>,
    pub stations: BTreeMap<StationId, Position>,
    pub cameras: BTreeMap<CameraId, Position>,
    /// All loudspeakers, also those without a position.
    pub speakers: Vec<PlacedSpeaker>,
    pub units: BTreeMap<UnitId, PlacedUnit>,
    pub inundations: BTreeMap<InundationId, PlacedInundation>,
    /// The units that others belong to.
    parents: BTreeSet<UnitId>,
}

pub struct PlacedSpeaker {
    pub id: SpeakerId,
    pub zone: ZoneId,
    pub site: SiteId,
    pub position: Option<Position>,
}

pub struct PlacedUnit {
    pub unit: Unit,
    /// Its own site, or else that of the nearest unit above it.
    pub site: Option<SiteId>,
    pub outline: Option<Arc<Shape>>,
    /// It names a layer that is not at this node, or that has no polygon that is surely its own.
    pub lacks_outline: bool,
    pub is_approximate: bool,
}

pub struct PlacedInundation {
    pub zone: Inundation,
    pub outline: Option<Arc<Shape>>,
    /// It names a layer that is not at this node, or that has no polygon of its name.
    pub lacks_outline: bool,
    pub is_approximate: bool,
    flooded: OnceLock<BTreeSet<UnitId>>,
}

impl PlacedUnit {
    fn new(unit: Unit, found: FoundOutline, approximate: &BTreeSet<&String>) -> Self {
        Self {
            site: unit.site.clone(),
            outline: found.shape,
            lacks_outline: found.is_lacking,
            is_approximate: is_approximate(&unit.extent, approximate)
                || unit.position.is_some_and(Position::is_approximate),
            unit,
        }
    }

    pub fn is_placed(&self) -> bool {
        self.outline.is_some() || self.unit.position.is_some()
    }

    pub fn touches(&self, area: &Shape) -> bool {
        self.stands_in(area) || self.outline.as_ref().is_some_and(|outline| outline.touches(area))
    }

    fn stands_in(&self, area: &Shape) -> bool {
        self.unit.position.is_some_and(|position| area.contains(position.point()))
    }
}

impl PlacedInundation {
    fn new(zone: Inundation, found: FoundOutline, approximate: &BTreeSet<&String>) -> Self {
        Self {
            outline: found.shape,
            lacks_outline: found.is_lacking,
            is_approximate: is_approximate(&zone.extent, approximate),
            flooded: OnceLock::new(),
            zone,
        }
    }
}

fn is_approximate(extent: &Extent, approximate_layers: &BTreeSet<&String>) -> bool {
    extent.outline.as_ref().is_some_and(|line| line.is_approximate())
        || extent.layer.as_ref().is_some_and(|layer| approximate_layers.contains(&layer))
}

fn speakers(directory: &Directory) -> Vec<PlacedSpeaker> {
    let mut all = Vec::new();
    for zone in directory.zones.values() {
        let settings = directory.zone_settings(zone.id.as_str());
        all.extend(zone.speakers.iter().map(|speaker| PlacedSpeaker {
            id: speaker.id.clone(),
            zone: zone.id.clone(),
            site: zone.site.clone(),
            position: settings.position_of(speaker),
        }));
    }
    all
}

impl Gazetteer {
    /// Reads the places that need no imported layer.
    pub fn new(directory: Arc<Directory>) -> Self {
        Self::with_layers(directory, &OutlineLayers::new())
    }

    pub(super) fn with_layers(directory: Arc<Directory>, layers: &OutlineLayers) -> Self {
        let finder = OutlineFinder::new(&directory, layers);
        let mut approximate: BTreeSet<_> = layers.keys().collect();
        approximate.retain(|name| directory.layer(name).is_some_and(|(_, one)| one.approximate));
        let inundations = directory.inundations().map(|(id, zone)| {
            let found = finder.of_zone(&zone.extent);
            (id, PlacedInundation::new(zone, found, &approximate))
        });
        let inundations = inundations.collect();
        let units = finder.of_units().into_iter().zip(finder.units);
        let site = |id: &SiteId| Some((id.clone(), directory.site_settings(id).position?));
        let camera =
            |id: &CameraId| Some((id.clone(), directory.camera_settings(id.as_str()).position?));
        let units: BTreeMap<_, _> = units
            .map(|(found, (id, one))| (id, PlacedUnit::new(one, found, &approximate)))
            .collect();
        let mut all = Self {
            sites: directory.sites.keys().filter_map(site).collect(),
            stations: directory
                .stations()
                .filter_map(|(id, one)| Some((id, one.position?)))
                .collect(),
            cameras: directory.cameras.keys().filter_map(camera).collect(),
            speakers: speakers(&directory),
            parents: units.values().filter_map(|one| one.unit.parent.clone()).collect(),
            units,
            inundations,
            directory: directory.clone(),
        };
        let inherited = |id| all.ancestors(id).find_map(|(_, above)| above.site.clone());
        let inherited: Vec<_> = all.units.keys().map(inherited).collect();
        for (unit, site) in all.units.values_mut().zip(inherited) {
            unit.site = unit.site.take().or(site);
        }
        all
    }

    /// The units above this one, its parent first.
    pub fn ancestors<'a>(
        &'a self,
        id: &UnitId,
    ) -> impl Iterator<Item = (&'a UnitId, &'a PlacedUnit)> + use<'a> {
        let parent = |one: &PlacedUnit| self.units.get_key_value(one.unit.parent.as_ref()?);
        let first = self.units.get(id).and_then(parent);
        std::iter::successors(first, move |(_, one)| parent(one)).take(UnitKind::ALL.len())
    }

    pub(crate) fn has_children(&self, id: &UnitId) -> bool {
        self.parents.contains(id)
    }

    /// The lowest units that no area can be found to touch.
    pub(crate) fn unplaced_units(&self) -> impl Iterator<Item = (&UnitId, &PlacedUnit)> {
        self.units.iter().filter(|(id, one)| !one.is_placed() && !self.has_children(id))
    }

    /// The units that the zone touches or has a travel time for. A unit with others in it counts
    /// only by its position, because its outline is touched whenever theirs is.
    pub(crate) fn flooded<'a>(&self, placed: &'a PlacedInundation) -> &'a BTreeSet<UnitId> {
        placed.flooded.get_or_init(|| {
            let touched = self.units.iter().filter(|(id, one)| {
                let area = placed.outline.as_deref().filter(|area| one.touches(area));
                area.is_some_and(|area| !self.has_children(id) || one.stands_in(area))
            });
            let timed = placed.zone.travel.iter().map(|one| &one.unit);
            touched.map(|(id, _)| id).chain(timed).cloned().collect()
        })
    }

    /// The names of the units and zones whose outline was not found in their layer.
    pub(crate) fn lacking_outlines(&self) -> Vec<&str> {
        let units = self.units.values().filter(|one| one.lacks_outline).map(|one| &one.unit.name);
        let zones = self.inundations.values().filter(|one| one.lacks_outline);
        zones.map(|one| &one.zone.name).chain(units).map(String::as_str).collect()
    }
}
