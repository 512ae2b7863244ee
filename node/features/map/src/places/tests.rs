//! Places through their route, on one node.

use std::sync::Arc;

use serde_json::{Value, json};
use weir_http::feature::Feature;
use weir_model::geo::{Point, Shape};
use weir_rig::Rig;
use weir_water::feature::WaterFeature;

use super::api::{PATH, drawn};
use super::{Gazetteer, Places, PlacesFeature};
use crate::layers::tests::{import, named, previewed};
use crate::layers::{Layers, LayersFeature};

const UNITS: &str = r#"
[[unit]]
id = "town"
name = "青峰镇"
kind = "township"
site = "R3"
outline = "114 30; 115 30; 115 31; 114 31"

[[unit]]
id = "near"
name = "上湾村"
parent = "town"
heads = ["r3.officer"]
population = 400
position = "30.49755，114.30543 高德"

[[unit]]
id = "far"
name = "下湾村"
parent = "town"
layer = "村界"
"#;

pub(crate) fn rig(more: &str) -> (Rig, Arc<Places>) {
    let kinds = [LayersFeature::RECORDS, WaterFeature::RECORDS];
    let mut rig = Rig::start(&kinds, &format!("{UNITS}{more}"));
    let layers = Layers::new(rig.core.clone());
    let places = Places::new(rig.core.clone(), layers.clone());
    rig.serve::<LayersFeature>(layers);
    rig.serve::<PlacesFeature>(places.clone());
    (rig, places)
}

/// A layer with one triangle, whose tip lies north of 114.3°E 30.5°N.
pub(crate) fn triangle(name: &str) -> Value {
    let ring = [[114.2, 30.4], [114.4, 30.4], [114.3, 30.6], [114.2, 30.4]];
    let geometry = json!({ "type": "Polygon", "coordinates": [ring] });
    let feature =
        json!({ "type": "Feature", "properties": { "name": name }, "geometry": geometry });
    json!({ "type": "FeatureCollection", "features": [feature] })
}

#[test]
fn units_come_as_a_tree_and_get_their_outline_once_its_layer_is_imported() {
    let (rig, places) = rig("");
    let units = || rig.person("r3.officer").get(PATH).unwrap()["units"].take();
    let before = units();
    assert_eq!([0, 1, 2].map(|nth| before[nth]["id"].clone()), ["town", "far", "near"]);
    assert!(before[2]["site"] == "R3" && before[2]["is_approximate"] == true);
    assert!((before[2]["at"][0].as_f64().unwrap() - 114.3).abs() < 1e-5);
    assert_eq!(rig.block_on(places.gazetteer()).lacking_outlines(), ["下湾村"]);

    import(&rig, "村界", triangle("下湾 村"));
    rig.until("the village has its outline", || units()[1]["outline"].is_array());
    assert_eq!(rig.block_on(places.gazetteer()).unplaced_units().count(), 0);
}

#[test]
fn villages_of_one_name_do_not_get_each_others_outline() {
    let rest = "[[site]]\nid = 'HQ'\nname_zh = '站'\nprefix = '1'\nclass = 'headquarters'\n\
                nodes = ['hq1']\n\
                [[unit]]\nid = 'west'\nname = '西乡'\nkind = 'township'\n\
                outline = '110 30; 111 30; 110 31'\n\
                [[unit]]\nid = 'east'\nname = '东乡'\nkind = 'township'\n\
                outline = '112 30; 113 30; 112 31'\n";
    let parts = [110, 112, 114].map(|lon| {
        let polygons = json!([[[[lon, 30], [lon + 1, 30], [lon, 31]]]]);
        ("新村".to_owned(), serde_json::from_value::<Shape>(polygons).unwrap())
    });
    let unit = |id: &str, key: &str| {
        format!("[[unit]]\nid = '{id}'\nname = '新村'\nlayer = '村界'\n{key}\n")
    };
    let (first, second) = ("position = '110, 30'", "position = '112, 30'");
    for ([a, b], count, owned, lacking) in [
        // The third may be an exclave of either.
        ([first, second], 3, json!([[0, 2], [1, 2]]), 0),
        ([first, ""], 2, json!([[0], [1]]), 0),
        ([first, ""], 3, json!([[0], [1, 2]]), 1),
        ([first, ""], 1, json!([[0], []]), 1),
        (["parent = 'west'", "parent = 'east'"], 3, json!([[0], [1]]), 0),
        (["", ""], 2, json!([[], []]), 2),
    ] {
        let directory =
            weir_model::directory::read(&(unit("a", a) + &unit("b", b) + rest)).unwrap();
        let layers = [("村界".to_owned(), Arc::new(parts[..count].to_vec()))].into();
        let all = Gazetteer::with_layers(Arc::new(directory), &layers);
        let own = |id: &str| {
            Vec::from_iter((0..count).filter(|nth| all.units[id].touches(&parts[*nth].1)))
        };
        assert_eq!((json!([own("a"), own("b")]), all.lacking_outlines().len()), (owned, lacking));
    }
}

#[test]
fn a_layer_in_use_is_replaced_only_after_a_warning_that_names_who_loses_an_outline() {
    let (rig, places) = rig("");
    import(&rig, "村界", triangle("下湾村"));
    let lacking = || rig.block_on(places.gazetteer()).lacking_outlines().len();
    for (name, is_lost) in [("下湾 村", false), ("别村", true)] {
        let save = previewed(&rig, triangle(name), json!({})) + "/save";
        let mut new = named("村界", true);
        let warning = rig.person("admin").post(&save, new.clone()).unwrap_err();
        assert_eq!(
            (warning.status, warning.detail.contains("下湾村"), lacking()),
            (409, is_lost, 0)
        );
        new["confirmed"] = json!(true);
        rig.person("admin").post(&save, new).unwrap();
        assert_eq!(lacking(), usize::from(is_lost));
    }
}

#[test]
fn a_thinned_ring_stays_closed_and_a_small_one_whole() {
    let ring = |count| (0..count).map(|nth| Point::from_e7(nth, nth * nth).unwrap()).collect();
    let shape = Shape::new(vec![vec![ring(1_000)], vec![ring(5)]]).unwrap();
    assert_eq!(drawn(&shape, 1_007), shape.polygons());
    let rings = drawn(&shape, 600_000).concat();
    assert_eq!(rings.iter().map(Vec::len).collect::<Vec<_>>(), [101, 6]);
    assert!(rings.iter().all(|ring| ring.first() == ring.last()));
}
