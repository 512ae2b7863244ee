//! Broadcasts through their routes, on one node without telephones.

use std::sync::Arc;
use std::time::Duration;

use serde_json::{Value, json};
use weir_rig::Rig;

use crate::feature::ExchangeFeature;
use crate::records::RECORDS;
use crate::state::ExchangeApi;

const ZONE: &str = r#"
[[zone]]
id = "1401"
site = "HQ"
name_zh = "大院"
name_en = "Yard"
speakers = { count = 1, first = "1411" }
"#;

fn rig() -> (Rig, Arc<ExchangeApi>) {
    let mut rig = Rig::start(&[RECORDS], ZONE);
    let api = ExchangeApi::without_telephones(&rig.core);
    rig.serve::<ExchangeFeature>(api.clone());
    (rig, api)
}

#[test]
fn a_typed_broadcast_is_ordered_only_by_an_officer_of_the_zones_site() {
    let (rig, _) = rig();
    let typed = |who, zone: &str| {
        let order = json!({ "zones": [zone], "text": "请撤离", "mode": "real" });
        rig.person(who).post("/api/v1/broadcasts", order)
    };
    assert_eq!(typed("r3.officer", "1401").unwrap_err().status, 403);
    assert_eq!(typed("hq.officer", "1499").unwrap_err().status, 404);
    let (sent, site) = (typed("hq.officer", "1401").unwrap(), rig.core.site.view());
    rig.until("the site runs it", || {
        site.borrow().picture.activations.iter().any(|run| sent["intent"] == run.id.to_string())
    });
}

#[test]
fn a_live_broadcast_must_be_dialled_within_a_minute() {
    let (rig, api) = rig();
    let live = |who| rig.person(who).post("/api/v1/broadcasts/live", json!({ "zones": ["1401"] }));
    assert_eq!(live("r3.officer").unwrap_err().status, 403);
    let (early, late) = (live("hq.officer").unwrap(), live("hq.officer").unwrap());
    let connects = |prepared: &Value| {
        let key = prepared["dial"].as_str().unwrap().strip_prefix("*49").unwrap();
        let who = "hq.officer".parse().unwrap();
        rig.block_on(async { api.broadcasts.selections.take(key, &who).is_some() })
    };
    assert!(connects(&early));
    rig.advance(Duration::from_mins(1));
    assert!(!connects(&late));
}
