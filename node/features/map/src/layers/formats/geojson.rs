//! Reads GeoJSON (RFC 7946), with the `crs` that QGIS and ArcGIS still write. Several objects may
//! follow each other, as in files with one feature on each line.

use std::collections::BTreeMap;
use std::fmt;

use serde::Deserialize;
use serde::de::{Deserializer, Error, IgnoredAny, SeqAccess, Visitor};
use serde_json::Value;
use weir_model::text;

use super::features::{FEATURES_MAX, SourceFeature, SourceFile, SourceLine, too_much};
use super::{ImportResult, excerpt};

/// A collection, a feature or a geometry.
#[derive(Deserialize)]
struct Object {
    #[serde(rename = "type")]
    kind: String,
    crs: Option<Value>,
    features: Option<Vec<Object>>,
    properties: Option<Value>,
    geometry: Option<Box<Object>>,
    geometries: Option<Vec<Object>>,
    coordinates: Option<Coordinates>,
}

/// Nested positions, in a fraction of the memory that a JSON value would take.
enum Coordinates {
    Number(f64),
    Position([f64; 2]),
    List(Vec<Coordinates>),
}

pub fn read(text: &str) -> ImportResult<SourceFile> {
    let mut all = SourceFile::default();
    for object in serde_json::Deserializer::from_str(text).into_iter::<Object>() {
        let mut object = object.map_err(|error| {
            let (line, column) = (error.line(), error.column());
            text!(
                "第 {line} 行第 {column} 列不符合 GeoJSON 格式；请重新导出为 GeoJSON",
                "line {line}, column {column} is not GeoJSON; export the data as GeoJSON again"
            )
        })?;
        if let Some(crs) = &object.crs {
            let named = [&crs["properties"]["name"], &crs["properties"]["code"], crs];
            all.crs = named.into_iter().find_map(scalar).or_else(|| Some(crs.to_string()));
        }
        for one in object.features.take().unwrap_or_else(|| vec![object]) {
            if all.features.len() >= FEATURES_MAX {
                return Err(too_much().into());
            }
            let mut feature = SourceFeature { attributes: attributes(&one), ..Default::default() };
            add_geometry(&one, &mut feature).ok_or_else(|| {
                let kind = excerpt(&one.geometry.as_deref().unwrap_or(&one).kind);
                text!(
                    "第 {nth} 个要素（{kind}）不是 GeoJSON 的点、线或面",
                    "feature {nth} ({kind}) is no point, line or polygon of GeoJSON",
                    nth = all.features.len() + 1
                )
            })?;
            all.features.push(feature);
        }
    }
    Ok(all)
}

fn scalar(value: &Value) -> Option<String> {
    match value {
        Value::String(text) => Some(excerpt(text)),
        // Tables keep codes and releases as real numbers, which GDAL writes like 600.0.
        Value::Number(number) => Some(number.to_string().trim_end_matches(".0").to_owned()),
        _ => None,
    }
}

fn attributes(feature: &Object) -> BTreeMap<String, String> {
    let all = feature.properties.iter().filter_map(Value::as_object).flatten();
    all.filter_map(|(key, value)| Some((excerpt(key), scalar(value)?))).collect()
}

/// The JSON reader has bounded the depth of collections.
fn add_geometry(object: &Object, to: &mut SourceFeature) -> Option<()> {
    let at = object.coordinates.as_ref();
    match object.kind.to_ascii_lowercase().as_str() {
        "feature" => object.geometry.iter().try_for_each(|one| add_geometry(one, to))?,
        "geometrycollection" => {
            object.geometries.iter().flatten().try_for_each(|one| add_geometry(one, to))?;
        }
        _ if matches!(at?, Coordinates::List(all) if all.is_empty()) => {}
        "point" => to.points.push(at?.position()?),
        "multipoint" => to.points.extend(at?.line()?),
        "linestring" => to.lines.push(at?.line()?),
        "multilinestring" => to.lines.extend(at?.each(Coordinates::line)?),
        "polygon" => to.polygons.push(at?.each(Coordinates::line)?),
        "multipolygon" => to.polygons.extend(at?.each(|one| one.each(Coordinates::line))?),
        _ => return None,
    }
    Some(())
}

impl Coordinates {
    fn position(&self) -> Option<[f64; 2]> {
        if let Self::Position(at) = self { Some(*at) } else { None }
    }

    fn line(&self) -> Option<SourceLine> {
        self.each(Self::position)
    }

    fn each<T>(&self, read: fn(&Self) -> Option<T>) -> Option<Vec<T>> {
        if let Self::List(all) = self { all.iter().map(read).collect() } else { None }
    }
}

impl<'de> Deserialize<'de> for Coordinates {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        from.deserialize_any(CoordinatesVisitor)
    }
}

struct CoordinatesVisitor;

impl<'de> Visitor<'de> for CoordinatesVisitor {
    type Value = Coordinates;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("coordinates")
    }

    fn visit_f64<E>(self, number: f64) -> Result<Coordinates, E> {
        Ok(Coordinates::Number(number))
    }

    fn visit_i64<E>(self, number: i64) -> Result<Coordinates, E> {
        Ok(Coordinates::Number(number as f64))
    }

    fn visit_u64<E>(self, number: u64) -> Result<Coordinates, E> {
        Ok(Coordinates::Number(number as f64))
    }

    /// Scripts that convert a table leave its numbers in quotes.
    fn visit_str<E: Error>(self, text: &str) -> Result<Coordinates, E> {
        text.trim().parse().map(Coordinates::Number).map_err(E::custom)
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut items: A) -> Result<Coordinates, A::Error> {
        let mut all = Vec::new();
        while let Some(item) = items.next_element()? {
            all.push(item);
            if let [Coordinates::Number(east), Coordinates::Number(north)] = all[..] {
                while items.next_element::<IgnoredAny>()?.is_some() {}
                return Ok(Coordinates::Position([east, north]));
            }
        }
        all.shrink_to_fit();
        Ok(Coordinates::List(all))
    }
}
