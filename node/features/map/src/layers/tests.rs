//! Imports through their routes, on one node.

use std::io::Write;

use axum::http::{HeaderMap, header};
use serde_json::{Value, json};
use tokio::time::Instant;
use weir_http::feature::Feature;
use weir_model::directory::LayerKind;
use weir_model::geo::Point;
use weir_rig::Rig;

use super::api::LAYERS_PATH;
use super::convert::{SOURCE_FILE, convert, gdal};
use super::feature::LayersFeature;
use super::import_api::IMPORTS_PATH;
use super::imports::far_from;
use super::serving::send;
use super::state::Layers;
use super::upkeep::{DELETE_DELAY, Upkeep};

/// Uploads and converts as the administrator, and returns the import's path.
pub(crate) fn previewed(rig: &Rig, geojson: Value, options: Value) -> String {
    let admin = rig.person("admin");
    let new = json!({ "bytes": geojson.to_string().len(), "unclassified": true });
    let begun = admin.post(IMPORTS_PATH, new).unwrap();
    let path = format!("{IMPORTS_PATH}/{}", begun["id"].as_str().unwrap());
    admin.put(&format!("{path}/file?offset=0"), geojson).unwrap();
    admin.post(&format!("{path}/preview"), options).unwrap();
    rig.until("it is converted", || admin.get(&path).unwrap()["is_converting"] == false);
    path
}

pub(crate) fn named(name: &str, replace: bool) -> Value {
    json!({ "details": { "name": name, "source": "县水利局" }, "replace": replace })
}

/// Adds or replaces a layer.
pub(crate) fn import(rig: &Rig, name: &str, geojson: Value) {
    let path = previewed(rig, geojson, json!({}));
    rig.person("admin").post(&format!("{path}/save"), named(name, true)).unwrap();
}

fn village(name: &str) -> Value {
    let ring = [[114.3, 30.5], [114.4, 30.5], [114.4, 30.6]];
    let geometry = json!({ "type": "Polygon", "coordinates": [ring] });
    json!({ "type": "Feature", "properties": { "name": name }, "geometry": geometry })
}

#[test]
fn a_layer_is_declared_previewed_saved_replaced_and_removed() {
    let mut rig = Rig::start(&[LayersFeature::RECORDS], "");
    let layers = Layers::new(rig.core.clone());
    rig.serve::<LayersFeature>(layers.clone());
    let (admin, officer) = (rig.person("admin"), rig.person("r3.officer"));
    let listed = || officer.get(LAYERS_PATH).unwrap()["layers"][0].clone();
    let new = |declared| json!({ "bytes": 9, "unclassified": declared });
    assert_eq!(officer.post(IMPORTS_PATH, new(true)).unwrap_err().status, 403);
    assert_eq!(admin.post(IMPORTS_PATH, new(false)).unwrap_err().status, 400);

    let path = previewed(&rig, village("上湾村"), json!({ "grid": "gcj02" }));
    let (shown, save) = (admin.get(&format!("{path}/preview")).unwrap(), format!("{path}/save"));
    assert!(shown["bbox"][0].as_f64().unwrap() < 114.296 && listed().is_null());
    assert_eq!(rig.person("commander").post(&save, named("村", false)).unwrap_err().status, 404);
    for is_changed in [true, false] {
        assert_eq!(admin.post(&save, named("村", false)).unwrap()["is_changed"], is_changed);
    }
    let first = listed();
    assert_eq!(first["is_approximate"], true);
    assert_eq!(officer.get(first["url"].as_str().unwrap()).unwrap(), shown);

    let other = previewed(&rig, village("下湾村"), json!({})) + "/save";
    assert_eq!(admin.post(&other, named("村", false)).unwrap_err().status, 409);
    import(&rig, "村", village("下湾村"));
    assert_eq!(listed()["id"], first["id"]);
    assert_eq!(rig.block_on(layers.polygons("村")).unwrap()[0].0, "下湾村");
    assert_eq!(officer.get(first["url"].as_str().unwrap()).unwrap_err().status, 404);

    let files = |folder| rig.core.config.data.join(folder).read_dir().unwrap().count();
    let (mut upkeep, now) = (Upkeep::default(), Instant::now());
    for (at, left) in [(now, [2, 3]), (now + DELETE_DELAY, [1, 0])] {
        rig.block_on(upkeep.look(&layers, at));
        assert_eq!(["map/layers", "map/work"].map(files), left);
    }
    let (id, layer) = rig.core.directory().layer("村").unwrap();
    std::fs::write(layers.store.path(layer.sha256), "damaged").unwrap();
    rig.block_on(Upkeep::default().look(&layers, now));
    assert_eq!(listed()["state"], "fetching");
    admin.delete(&format!("{LAYERS_PATH}/{id}")).unwrap();
    assert!(listed().is_null());
}

#[test]
fn data_in_the_next_zone_is_said_to_be_far_from_the_sites() {
    let sites = || [100.0, 114.3].into_iter().filter_map(|lon| Point::new(lon, 30.5));
    assert!(far_from(sites(), [117.3, 30.0, 118.0, 31.0]).unwrap().contains("287 km"));
    assert!(far_from(sites(), [110.0, 20.0, 130.0, 50.0]).is_none());
    assert!(far_from(sites().take(0), [0.0; 4]).is_none());
}

#[tokio::test]
async fn one_file_of_a_zip_is_chosen_and_may_be_in_gbk() {
    let folder = tempfile::tempdir().unwrap();
    let file = std::fs::File::create(folder.path().join(SOURCE_FILE)).unwrap();
    let mut zip = zip::ZipWriter::new(file);
    for name in ["../村界.geojson", "__MACOSX/._村界.geojson", "河流.SHP"] {
        zip.start_file(name, zip::write::SimpleFileOptions::default()).unwrap();
        zip.write_all(&encoding_rs::GBK.encode(&village("清水河下湾村").to_string()).0).unwrap();
    }
    zip.start_file("doc.kml", zip::write::SimpleFileOptions::default()).unwrap();
    zip.write_all(b"<kml><NetworkLink></NetworkLink></kml>").unwrap();
    zip.finish().unwrap();
    let mut parts = Vec::new();
    let mut read = async |part: Option<&str>| {
        let options = serde_json::from_value(json!({ "part": part })).unwrap();
        convert(folder.path(), options, &mut parts).await
    };
    assert!(read(None).await.unwrap_err().0.contains("choose one part"));
    assert!(read(Some("河流.SHP")).await.unwrap_err().0.contains(".shx"));
    assert_eq!(read(Some("村界.geojson")).await.unwrap().features.unwrap().names, ["清水河下湾村"]);
    assert_eq!(parts, ["../村界.geojson", "河流.SHP"]);
}

#[tokio::test]
async fn tiles_are_sent_in_the_ranges_that_are_asked_for() {
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, "012345").unwrap();
    for (range, status, body) in [
        ("bytes=1-2", 206, "12"),
        ("bytes=4-99", 206, "45"),
        ("bytes=6-", 416, ""),
        ("", 200, "012345"),
    ] {
        let headers = HeaderMap::from_iter([(header::RANGE, range.parse().unwrap())]);
        let answer = send(file.path(), LayerKind::Raster, &headers).await.unwrap();
        assert_eq!(answer.status(), status);
        assert_eq!(axum::body::to_bytes(answer.into_body(), 99).await.unwrap(), body);
    }
}

#[tokio::test]
async fn a_format_that_needs_gdal_names_the_package_that_weir_depends_on() {
    let control = include_str!("../../../../../ops/deploy/debian/control");
    assert!(control.lines().any(|line| line.starts_with("Depends:") && line.contains("gdal-bin")));
    for head in ["II*\0", "SQLite format 3\0"].into_iter().filter(|_| !gdal::is_installed()) {
        let folder = tempfile::tempdir().unwrap();
        std::fs::write(folder.path().join(SOURCE_FILE), head).unwrap();
        let options = serde_json::from_value(json!({})).unwrap();
        let why = convert(folder.path(), options, &mut Vec::new()).await.unwrap_err().0;
        assert!(why.contains("apt-get install gdal-bin"), "{why}");
    }
}
