//! Finds the outlines of units and inundation zones among the polygons of imported layers.

use std::collections::BTreeMap;
use std::sync::Arc;

use weir_model::directory::{Directory, Extent, Unit, narrow};
use weir_model::geo::Shape;
use weir_model::id::UnitId;

/// The named polygons of each layer, under the name by which the directory refers to the layer.
pub(crate) type OutlineLayers = BTreeMap<String, Arc<Vec<(String, Shape)>>>;

pub(crate) struct FoundOutline {
    pub(crate) shape: Option<Arc<Shape>>,
    /// Its layer or its name was not found, or a polygon may as well be a namesake's.
    pub(crate) is_lacking: bool,
}

pub(crate) struct OutlineFinder<'a> {
    polygons: BTreeMap<&'a str, BTreeMap<String, Vec<&'a Shape>>>,
    pub(crate) units: BTreeMap<UnitId, Unit>,
}

/// A unit's claim to the polygons of its name. A county often has several villages of one name.
struct Claim<'a> {
    id: &'a UnitId,
    unit: &'a Unit,
    parts: Vec<&'a Shape>,
    /// Its position lies in one of them.
    is_settled: bool,
}

/// Names in survey files are padded, and typed on any keyboard.
fn plain_name(name: &str) -> String {
    narrow(name).to_lowercase().split_whitespace().collect()
}

fn stands_in(unit: &Unit, part: &Shape) -> bool {
    unit.position.is_some_and(|position| part.contains(position.point()))
}

impl FoundOutline {
    fn new(extent: &Extent, parts: Vec<&Shape>, is_in_doubt: bool) -> Self {
        if extent.layer.is_none() {
            return Self { shape: extent.typed_shape().map(Arc::new), is_lacking: false };
        }
        let shape = Shape::new(parts.into_iter().flat_map(Shape::polygons).cloned().collect()).ok();
        Self { is_lacking: is_in_doubt || shape.is_none(), shape: shape.map(Arc::new) }
    }
}

impl Claim<'_> {
    /// A polygon in which nobody stands goes to the only claimant that has none yet. If all have
    /// one, it may be an exclave of any of them, and each gets it.
    fn decide(&self, namesakes: &[Self]) -> FoundOutline {
        let (mut parts, mut is_in_doubt) = (self.parts.clone(), false);
        parts.retain(|part| {
            let claims = |one: &&Self| {
                !one.is_settled && one.parts.iter().any(|its| its.bounds() == part.bounds())
            };
            let mut rivals = namesakes.iter().filter(|one| one.id != self.id);
            let Some(rival) = rivals.find(claims) else { return true };
            is_in_doubt |= !self.is_settled || rival.parts.len() > 1;
            false
        });
        FoundOutline::new(&self.unit.extent, parts, is_in_doubt)
    }
}

impl<'a> OutlineFinder<'a> {
    pub(crate) fn new(directory: &Directory, layers: &'a OutlineLayers) -> Self {
        let mut finder = Self { polygons: BTreeMap::new(), units: directory.units().collect() };
        for (layer, all) in layers {
            let by_name = finder.polygons.entry(layer).or_default();
            for (name, shape) in all.iter() {
                by_name.entry(plain_name(name)).or_default().push(shape);
            }
        }
        finder
    }

    /// Without a feature and a unit, the whole layer is taken.
    fn parts(&self, extent: &Extent, unit: Option<&Unit>) -> Vec<&'a Shape> {
        let layer = extent.layer.as_deref().and_then(|layer| self.polygons.get(layer));
        let Some(by_name) = layer else { return Vec::new() };
        match extent.feature.as_ref().or(unit.map(|one| &one.name)) {
            Some(name) => by_name.get(&plain_name(name)).cloned().unwrap_or_default(),
            None => by_name.values().flatten().copied().collect(),
        }
    }

    /// Leaves out the polygons in which only namesakes stand, and those outside its township.
    fn claim<'b>(
        &'b self,
        id: &'b UnitId,
        unit: &'b Unit,
        namesakes: &[(&UnitId, &Unit)],
    ) -> Claim<'b> {
        let mut parts = self.parts(&unit.extent, Some(unit));
        if namesakes.len() > 1 && !parts.is_empty() {
            let parent = unit.parent.as_ref().and_then(|id| self.units.get(id));
            let around = parent.and_then(|one| {
                FoundOutline::new(&one.extent, self.parts(&one.extent, Some(one)), false).shape
            });
            parts.retain(|part| match namesakes.iter().any(|(_, one)| stands_in(one, part)) {
                true => stands_in(unit, part),
                false => around.as_ref().is_none_or(|around| around.touches(part)),
            });
        }
        Claim { id, unit, is_settled: parts.iter().any(|part| stands_in(unit, part)), parts }
    }

    /// The outlines of all of [`Self::units`], in their order.
    pub(crate) fn of_units(&self) -> Vec<FoundOutline> {
        let mut by_name: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for (id, unit) in &self.units {
            // A township may be named after one of its villages.
            by_name.entry((unit.kind, plain_name(&unit.name))).or_default().push((id, unit));
        }
        let mut found = BTreeMap::new();
        for namesakes in by_name.values() {
            let claims = namesakes.iter().map(|&(id, unit)| self.claim(id, unit, namesakes));
            let claims: Vec<_> = claims.collect();
            found.extend(claims.iter().map(|one| (one.id, one.decide(&claims))));
        }
        found.into_values().collect()
    }

    pub(crate) fn of_zone(&self, extent: &Extent) -> FoundOutline {
        FoundOutline::new(extent, self.parts(extent, None), false)
    }
}
