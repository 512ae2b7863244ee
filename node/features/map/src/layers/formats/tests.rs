//! Grids, text formats and tile archives, against values of other programs and broken input.

use std::io::Cursor;

use proptest::prelude::*;
use proptest::test_runner::{Config, RngSeed};
use serde_json::{Value, json};
use weir_model::geo::Point;

use super::features::{SourceFeature, collect};
use super::grid::Grid;
use super::pmtiles::{ArchiveWriter, Tile, read_header};
use super::{geojson, kml};

const GEOJSON: &str = r#"{"type": "FeatureCollection", "features": [
  {"type": "Feature", "properties": {"NAME": "上湾 & 下湾", "电话": 139}, "geometry": {
    "type": "GeometryCollection", "geometries": [
      {"type": "Point", "coordinates": ["114.3", 30.5, null]},
      {"type": "Polygon", "coordinates": [
        [[114, 30], [115, 30], [115, 31]], [[114.8, 30.1], [114.9, 30.1], [114.9, 30.2]]]}]}},
  {"type": "Feature", "properties": null, "geometry": null}]}"#;
const KML: &str = r#"<?xml version="1.0" encoding="GB2312"?><k:kml><Folder><name>村</name>
  <Placemark><name>上湾 &amp; <![CDATA[下]]>&#x6e7e;</name><description>a & b</description>
    <ExtendedData><Data name="电话"><value>139</value></Data></ExtendedData>
    <MultiGeometry><k:Point><coordinates> 114.3, 30.5, 0 </coordinates></k:Point><Polygon>
      <innerBoundaryIs><LinearRing><coordinates>114.8,30.1 114.9,30.1
        114.9,30.2</coordinates></LinearRing></innerBoundaryIs>
      <outerBoundaryIs><LinearRing><coordinates>114,30,0 115,30,0 115,31,0 114,30,0</coordinates>
      </LinearRing></outerBoundaryIs></Polygon></MultiGeometry></Placemark>
  <GroundOverlay><name>图</name></GroundOverlay></Folder></k:kml>"#;

fn stored(source: &[SourceFeature]) -> Value {
    json!(collect(source, Grid::Degrees, None).unwrap().0)
}

/// The projected numbers are PROJ's.
#[test]
fn every_grid_leads_to_the_same_place() {
    for (name, at, metres) in [
        ("urn:ogc:def:crs:OGC:1.3:CRS84", [114.3, 30.5], 0.02),
        ("urn:ogc:def:crs:EPSG::4547", [528_799.74, 3_375_580.0], 0.02),
        ("CM 114", [528_799.74, 3_375_580.0], 0.02),
        ("zone38", [38_528_799.74, 3_375_580.0], 0.02),
        ("zone20", [20_240_756.04, 3_378_643.37], 0.02),
        ("4508", [816_882.01, 3_380_176.52], 0.02),
        ("epsg：3857", [12_723_817.80, 3_567_983.46], 0.02),
        ("GCJ-02", [114.305_43, 30.497_55], 1.0),
    ] {
        let point = name.parse::<Grid>().unwrap().point(at).unwrap();
        assert!(point.metres_to(Point::new(114.3, 30.5).unwrap()) < metres, "{name}: {point}");
    }
    assert!(["EPSG:2383", "zone24", "cm115", ""].iter().all(|one| one.parse::<Grid>().is_err()));
}

#[test]
fn numbers_of_another_grid_are_refused_with_a_remedy() {
    for (grid, at, remedy) in [
        ("wgs84", [30.5, 114.3], "east before north"),
        ("cm114", [3_375_580.0, 528_799.0], "east before north"),
        ("zone39", [38_528_799.0, 3_375_580.0], "zone38"),
        ("cm114", [114.3, 30.5], "choose the grid"),
    ] {
        let source = [SourceFeature { points: vec![at], ..Default::default() }];
        let why = collect(&source, grid.parse().unwrap(), None).unwrap_err().0;
        assert!(why.contains(remedy), "{why}");
    }
}

#[test]
fn geojson_and_kml_keep_only_names_and_the_result_reads_as_itself() {
    let [source, placemarks] =
        [geojson::read(GEOJSON), kml::read(KML)].map(|one| one.unwrap().features);
    let layer = stored(&source);
    assert_eq!(layer["bbox"], json!([114.0, 30.0, 115.0, 31.0]));
    assert_eq!(layer["features"][1]["properties"], json!({ "name": "上湾 & 下湾" }));
    assert_eq!(layer["features"][1]["geometry"]["coordinates"][0][1][3], json!([114.8, 30.1]));
    assert_eq!(stored(&placemarks), layer);
    assert_eq!(stored(&geojson::read(&layer.to_string()).unwrap().features), layer);
    for features in [source, placemarks] {
        let (_, summary) = collect(&features, Grid::Degrees, Some("电话")).unwrap();
        assert_eq!((summary.skipped, summary.names), (1, vec!["139".to_owned()]));
    }
}

#[test]
fn villages_are_not_named_after_their_township_or_an_empty_field() {
    for [township, village] in [["乡名称", "村名称"], ["XZQMC", "ZLDWMC"], ["XZQMC", "CJQYMC"]]
    {
        let source = ["上湾村", "下湾村"].map(|name| {
            let row = [("Name", ""), (township, "青峰"), (village, name), ("省名称", "云")];
            let attributes = row.map(|(key, value)| (key.to_owned(), value.to_owned())).into();
            SourceFeature { attributes, points: vec![[114.3, 30.5]], ..Default::default() }
        });
        assert_eq!(collect(&source, Grid::Degrees, None).unwrap().1.names, ["上湾村", "下湾村"]);
    }
}

#[test]
fn a_code_in_a_field_of_real_numbers_is_a_name_without_decimals() {
    for (written, name) in [("420116001002.0", "420116001002"), ("600", "600"), ("72.05", "72.05")]
    {
        let source = geojson::read(&GEOJSON.replace("139", written)).unwrap().features;
        assert_eq!(collect(&source, Grid::Degrees, Some("电话")).unwrap().1.names, [name]);
    }
}

#[test]
fn placemarks_from_ovital_give_their_file_its_grid() {
    let read = |grids: [&str; 2]| {
        let marks =
            grids.map(|one| format!("<Placemark><OvCoordType>{one}</OvCoordType></Placemark>"));
        let file = kml::read(&format!("<kml>{}</kml>", marks.concat())).map_err(|why| why.0)?;
        file.crs.unwrap().parse::<Grid>()
    };
    assert_eq!(read(["GCJ02", "GCJ02"]), Ok(Grid::Gcj02));
    assert_eq!(read(["WGS84", "CGCS2000"]), Ok(Grid::Degrees));
    assert!(read(["BD09", "BD09"]).unwrap_err().contains("BD09 is not supported"));
    assert!(read(["GCJ02", "CGCS2000"]).unwrap_err().contains("mixes grids"));
}

#[test]
fn a_file_that_was_cut_off_is_refused() {
    assert!(geojson::read(GEOJSON.trim_end_matches('}')).unwrap_err().0.contains("line 7"));
    assert!(kml::read(KML.trim_end_matches("</k:kml>")).unwrap_err().0.contains("line 9"));
    let mut file = Cursor::new(Vec::new());
    let mut archive = ArchiveWriter::new(&mut file).unwrap();
    archive.add(Tile::new(1, 1, 1).unwrap().flipped(), b"\x89PNG").unwrap();
    let beside_the_tile = [10.0, -11.0, 11.0, -10.0];
    archive.finish("{}", Some(beside_the_tile)).unwrap();
    let (file, bytes) = (file.get_ref(), file.get_ref().len() as u64);
    assert_eq!(read_header(file, bytes).unwrap().bounds, [0.0, 0.0, 180.0, 85.051_128_8]);
    assert!(read_header(file, bytes - 1).is_err());
}

#[test]
fn tiles_have_the_ids_of_the_specification() {
    let tiles = [(0, 0, 0), (1, 0, 1), (1, 1, 1), (1, 1, 0), (2, 0, 0), (12, 3423, 1763)];
    let ids = tiles.map(|(zoom, x, y)| Tile::new(zoom, x, y).unwrap().id());
    assert_eq!(ids, [0, 2, 3, 4, 5, 19_078_479]);
    assert!(Tile::new(1, 2, 0).is_none() && Tile::new(255, 0, 0).is_none());
}

proptest! {
    #![proptest_config(Config {
        rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..Config::default()
    })]

    #[test]
    fn damage_panics_no_reader(at: usize, from: usize, length in 0..40_usize, any: [f64; 2]) {
        let [json, xml] = [GEOJSON, KML].map(|text| {
            let mut bytes = text.as_bytes().to_vec();
            let [at, from] = [at, from].map(|one| one % (bytes.len() - length));
            bytes.copy_within(from..from + length, at);
            String::from_utf8_lossy(&bytes).into_owned()
        });
        let read = [geojson::read(&json), kml::read(&xml)];
        for file in read.into_iter().flatten() {
            let _ = collect(&file.features, Grid::Gcj02, None);
        }
        for grid in ["gcj02", "3857", "zone38", "cm75"] {
            grid.parse::<Grid>().unwrap().point(any);
        }
    }
}
