//! What the directory puts on the map: positions of cameras and loudspeakers, outlines and rivers.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::camera::CameraSettings;
use super::fault::{Findings, fault};
use super::record::Directory;
use super::resource_body::ResourceBody;
use super::zone::Speaker;
use crate::geo::{Polyline, Position, Shape};

/// Kind `zone`, under the zone's id.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct ZoneSettings {
    /// Stands for each loudspeaker that has no position of its own.
    pub position: Option<Position>,
    /// The keys are the extensions of loudspeakers.
    pub speaker_positions: BTreeMap<String, Position>,
}

/// The ground that something covers: a typed outline, or polygons of an imported layer.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Extent {
    pub outline: Option<Polyline>,
    pub layer: Option<String>,
    /// The name that the polygons have in the layer.
    pub feature: Option<String>,
}

/// Kind `river`: a line of the sketch that stands in for map data.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct River {
    pub name: String,
    pub name_en: Option<String>,
    pub course: Option<Polyline>,
}

impl ZoneSettings {
    pub fn position_of(&self, speaker: &Speaker) -> Option<Position> {
        self.speaker_positions.get(speaker.extension.as_str()).copied().or(self.position)
    }
}

impl ResourceBody for ZoneSettings {
    const KIND: &'static str = "zone";

    fn check(&self, id: &str, known: &Directory, found: &mut Findings<'_>) {
        let speakers = known.zones.get(id).map_or(&[][..], |zone| &zone.speakers);
        for number in self.speaker_positions.keys() {
            if !speakers.iter().any(|one| one.extension.as_str() == number) {
                let fault = fault!(
                    UnknownReference,
                    "本广播区没有分机号为 {number} 的喇叭",
                    "this zone has no loudspeaker with the extension {number}",
                    "改正分机号，或删去这个位置",
                    "correct the extension, or remove this position",
                );
                found.add(format!("speaker_positions.{number}"), fault);
            }
        }
    }
}

impl Extent {
    pub fn typed_shape(&self) -> Option<Shape> {
        Shape::new(vec![vec![self.outline.as_ref()?.points()]]).ok()
    }

    pub(super) fn check(&self, found: &mut Findings<'_>) {
        self.layer.iter().for_each(|name| found.label("layer", name));
        self.feature.iter().for_each(|name| found.label("feature", name));
        if self.feature.is_some() && self.layer.is_none() {
            found.label("layer", "");
        }
        if self.outline.is_some() && self.layer.is_some() {
            let fault = fault!(
                Conflict,
                "既填了轮廓，又指定了图层",
                "it has both an outline and a layer",
                "只保留一个",
                "keep one of them",
            );
            found.add("outline", fault);
        }
        if self.outline.is_some() && self.typed_shape().is_none_or(|one| one.crosses_itself()) {
            let fault = fault!(
                BadValue,
                "轮廓没有围成一块区域，或自身相交",
                "the outline encloses nothing, or crosses itself",
                "沿边界依次写出至少三个点",
                "list three corners or more, in their order along the border",
            );
            found.add("outline", fault);
        }
    }
}

impl ResourceBody for River {
    const KIND: &'static str = "river";

    fn check(&self, _id: &str, _known: &Directory, found: &mut Findings<'_>) {
        found.label("name", &self.name);
        self.name_en.iter().for_each(|name| found.label("name_en", name));
        found.some("course", self.course.iter().count());
    }
}

impl Directory {
    pub fn camera_settings(&self, camera: &str) -> CameraSettings {
        self.resource(camera).unwrap_or_default()
    }

    pub fn zone_settings(&self, zone: &str) -> ZoneSettings {
        self.resource(zone).unwrap_or_default()
    }

    pub fn rivers(&self) -> impl Iterator<Item = (&str, River)> {
        self.resources_of()
    }

    /// The layers from which units and inundation zones take their outlines.
    pub fn layers_in_use(&self) -> BTreeSet<String> {
        let of_units = self.units().map(|(_, unit)| unit.extent);
        let all = of_units.chain(self.inundations().map(|(_, zone)| zone.extent));
        all.filter_map(|extent| extent.layer).collect()
    }
}
