//! Points, lines and polygons, from the numbers of a file to the GeoJSON that is stored. Only one
//! attribute is kept, the name, because every signed-in person can read a layer.

use std::collections::{BTreeMap, BTreeSet};

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_model::geo::Point;
use weir_model::{Text, text};

use super::grid::Grid;
use super::{ImportResult, excerpt};

pub const TEXT_MAX_BYTES: u64 = 32 << 20;
pub(super) const FEATURES_MAX: usize = 100_000;
const POINTS_MAX: usize = 1_000_000;
const FIELDS_SHOWN_MAX: usize = 255;
const NAMES_SHOWN_MAX: usize = 8;
/// The attributes that hold a feature's own name, the likeliest first.
const NAME_FIELDS: [&str; 3] = ["name", "名称", "mc"];
/// How land and water surveys end the attributes with the names of units and rivers, as in XZQMC.
const NAME_ENDINGS: [&str; 6] = ["名称", "mc", "adnm", "rvnm", "村名", "河名"];

pub(super) type SourceLine = Vec<[f64; 2]>;

/// What a text file holds.
#[derive(Debug, Default)]
pub struct SourceFile {
    pub features: Vec<SourceFeature>,
    /// The name of the grid, if the file has one.
    pub crs: Option<String>,
}

/// A feature in the grid of its file.
#[derive(Debug, Default)]
pub struct SourceFeature {
    pub(super) attributes: BTreeMap<String, String>,
    pub(super) points: SourceLine,
    pub(super) lines: Vec<SourceLine>,
    pub(super) polygons: Vec<Vec<SourceLine>>,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "type")]
pub struct FeatureCollection {
    pub bbox: [f64; 4],
    pub features: Vec<StoredFeature>,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "type", rename = "Feature")]
pub struct StoredFeature {
    pub properties: StoredProperties,
    pub geometry: StoredGeometry,
}

#[derive(Debug, Serialize, Deserialize)]
pub struct StoredProperties {
    pub name: String,
}

#[derive(Debug, Serialize, Deserialize)]
#[serde(tag = "type", content = "coordinates")]
pub enum StoredGeometry {
    #[serde(rename = "MultiPoint")]
    Points(Vec<Point>),
    #[serde(rename = "MultiLineString")]
    Lines(Vec<Vec<Point>>),
    #[serde(rename = "MultiPolygon")]
    Polygons(Vec<Vec<Vec<Point>>>),
}

#[derive(Debug, Clone, Default, Serialize, Deserialize, JsonSchema)]
pub struct FeatureSummary {
    pub points: usize,
    pub lines: usize,
    pub polygons: usize,
    /// Features without a geometry, and lines and rings with too few points. They are left out.
    pub skipped: usize,
    /// The attributes that the file has.
    pub fields: Vec<String>,
    pub name_field: Option<String>,
    /// The first few names, which show whether the text was read correctly.
    pub names: Vec<String>,
}

pub fn too_much() -> Text {
    text!(
        "数据过多：一个图层最多 32 MiB 文本、{FEATURES_MAX} 个要素、{POINTS_MAX} 个点；\
         请裁剪、抽稀或制成矢量瓦片",
        "a layer takes at most 32 MiB of text, {FEATURES_MAX} features and {POINTS_MAX} points; \
         clip or simplify it, or make vector tiles of it"
    )
}

/// Converts all features to WGS-84. One coordinate that does not fit the grid refuses the file.
pub fn collect(
    source: &[SourceFeature],
    grid: Grid,
    name_field: Option<&str>,
) -> ImportResult<(FeatureCollection, FeatureSummary)> {
    let summary = choose_name_field(source, name_field)?;
    let mut walk = Conversion { grid, summary, point_count: 0, bbox: [180.0, 90.0, -180.0, -90.0] };
    let mut features = Vec::new();
    for one in source {
        let name = walk.summary.name_field.as_ref().and_then(|field| one.attributes.get(field));
        let name = excerpt(name.map_or("", String::as_str));
        for geometry in walk.geometries(one)? {
            let properties = StoredProperties { name: name.clone() };
            features.push(StoredFeature { properties, geometry });
        }
        let names = &mut walk.summary.names;
        if names.len() < NAMES_SHOWN_MAX && !name.is_empty() && !names.contains(&name) {
            names.push(name);
        }
    }
    match features.len() {
        0 => Err(text!("文件中没有点、线或面", "the file has no points, lines or polygons").into()),
        1..=FEATURES_MAX => Ok((FeatureCollection { bbox: walk.bbox, features }, walk.summary)),
        _ => Err(too_much().into()),
    }
}

fn choose_name_field(
    source: &[SourceFeature],
    asked: Option<&str>,
) -> ImportResult<FeatureSummary> {
    let all: BTreeSet<&String> = source.iter().flat_map(|one| one.attributes.keys()).collect();
    let fields: Vec<String> = all.into_iter().take(FIELDS_SHOWN_MAX).cloned().collect();
    let find = |name: &str| {
        let exact = fields.iter().find(|one| *one == name);
        exact.or_else(|| fields.iter().find(|one| one.eq_ignore_ascii_case(name)))
    };
    let name_field = match asked {
        Some(name) => Some(find(name).ok_or_else(|| {
            let (name, all) = (excerpt(name), excerpt(&fields.join(", ")));
            text!("没有字段 {name}；现有：{all}", "there is no field {name}; the file has: {all}")
        })?),
        None => {
            let variety = |field: &&String| {
                let names = source.iter().filter_map(|one| one.attributes.get(*field));
                names.filter(|name| !name.is_empty()).collect::<BTreeSet<_>>().len()
            };
            let usual = NAME_FIELDS.into_iter().filter_map(find).find(|one| variety(one) > 0);
            let holds_names = |field: &&String| {
                NAME_ENDINGS.iter().any(|ending| field.to_lowercase().ends_with(ending))
            };
            // A table of villages also names their township and county, which vary less.
            usual.or_else(|| fields.iter().filter(holds_names).max_by_key(variety))
        }
    };
    let name_field = name_field.cloned();
    Ok(FeatureSummary { name_field, fields, ..FeatureSummary::default() })
}

struct Conversion {
    grid: Grid,
    summary: FeatureSummary,
    point_count: usize,
    bbox: [f64; 4],
}

impl Conversion {
    fn geometries(&mut self, feature: &SourceFeature) -> ImportResult<Vec<StoredGeometry>> {
        let skipped_before = self.summary.skipped;
        let points = self.path(&feature.points)?;
        let (mut lines, mut polygons) = (Vec::new(), Vec::new());
        for line in &feature.lines {
            match self.path(line)? {
                line if line.len() >= 2 => lines.push(line),
                _ => self.summary.skipped += 1,
            }
        }
        for rings in &feature.polygons {
            polygons.extend(self.polygon(rings)?);
        }
        let paths = lines.iter().chain(polygons.iter().flatten());
        for point in paths.flatten().chain(&points) {
            let ([west, south, east, north], lon, lat) = (self.bbox, point.lon(), point.lat());
            self.bbox = [west.min(lon), south.min(lat), east.max(lon), north.max(lat)];
        }
        self.summary.points += points.len();
        self.summary.lines += lines.len();
        self.summary.polygons += polygons.len();
        let mut all = Vec::new();
        all.extend((!points.is_empty()).then_some(StoredGeometry::Points(points)));
        all.extend((!lines.is_empty()).then_some(StoredGeometry::Lines(lines)));
        all.extend((!polygons.is_empty()).then_some(StoredGeometry::Polygons(polygons)));
        if all.is_empty() {
            self.summary.skipped = skipped_before + 1;
        }
        Ok(all)
    }

    /// Closes open rings. Without its outer ring a polygon is nothing, whatever holes it has.
    fn polygon(&mut self, source: &[SourceLine]) -> ImportResult<Option<Vec<Vec<Point>>>> {
        let mut rings = Vec::new();
        for ring in source {
            let mut ring = self.path(ring)?;
            ring.extend(ring.first().copied().filter(|first| Some(first) != ring.last()));
            if ring.len() >= 4 {
                rings.push(ring);
                continue;
            }
            self.summary.skipped += 1;
            if rings.is_empty() {
                break;
            }
        }
        Ok(Some(rings).filter(|rings| !rings.is_empty()))
    }

    fn path(&mut self, source: &[[f64; 2]]) -> ImportResult<Vec<Point>> {
        self.point_count += source.len();
        if self.point_count > POINTS_MAX {
            return Err(too_much().into());
        }
        let point = |at: &[f64; 2]| self.grid.point(*at).ok_or_else(|| misfit(self.grid, *at));
        let mut path = source.iter().map(point).collect::<Result<Vec<_>, _>>()?;
        path.dedup();
        Ok(path)
    }
}

/// Says why a coordinate is not of this grid, with the likeliest remedy.
pub fn misfit(grid: Grid, [east, north]: [f64; 2]) -> Text {
    named_misfit(&grid.to_string(), [east, north], grid.point([north, east]).is_some())
}

pub fn named_misfit(grid: &str, [east, north]: [f64; 2], is_swapped: bool) -> Text {
    let zone = (east / 1e6).floor();
    let (zh, en) = if is_swapped {
        ("经度（东坐标）应在前，请对调后重新导出".into(), "export it with east before north".into())
    } else if (13.0..=45.0).contains(&zone) {
        (format!("请选择坐标系，可能是 {zone} 带"), format!("choose its grid, perhaps zone{zone}"))
    } else {
        (String::from("请选择数据的坐标系"), String::from("choose the grid of the data"))
    };
    text!(
        "坐标 {east:?}, {north:?} 不属于 {grid}；{zh}",
        "the coordinate {east:?}, {north:?} is not in {grid}; {en}"
    )
}
