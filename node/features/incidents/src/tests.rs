//! Incidents and the journal through their routes, on one node.

mod summary;
mod timeline;

use std::sync::Arc;

use serde_json::json;
use weir_cameras::service::NodeVideo;
use weir_core::clock_and_random::wall;
use weir_core::records::kind::RecordKind;
use weir_rig::Rig;
use weir_water::service::Water;

use crate::feature::IncidentsFeature;
use crate::records::RECORDS;
use crate::state::IncidentsApi;

fn rig() -> Rig {
    rig_with_state().0
}

pub(crate) fn rig_with_state() -> (Rig, Arc<IncidentsApi>) {
    rig_with_kinds(&[])
}

fn rig_with_kinds(others: &'static [RecordKind]) -> (Rig, Arc<IncidentsApi>) {
    let mut rig = Rig::start(&[RECORDS, others], "");
    let core = rig.core.clone();
    let video = NodeVideo::start(&core.config, &core.sites, &rig.tasks.tracker, &rig.tasks.stop);
    let video = rig.block_on(video).unwrap();
    let water = rig.block_on(Water::open(rig.disk.clone(), &core.sites, &core.records)).unwrap();
    let api = Arc::new(IncidentsApi { core, video, water });
    rig.serve::<IncidentsFeature>(api.clone());
    (rig, api)
}

#[test]
fn an_incident_is_opened_noted_and_closed_unseen_by_other_sites() {
    let rig = rig();
    let dispatcher = rig.person("dispatcher");
    let mut incident = json!({ "title": "管涌", "sites": ["HQ"] });
    let opened = dispatcher.post("/api/v1/incidents", incident.clone()).unwrap();
    let path = format!("/api/v1/incidents/{}", opened["id"].as_str().unwrap());
    dispatcher.post(&format!("{path}/notes"), json!({ "text": "已围井" })).unwrap();
    let timeline = || dispatcher.get(&path).unwrap()["lines"].to_string();
    rig.until("the timeline has the note", || timeline().contains("已围井"));
    assert_eq!(rig.person("r3.officer").get(&path).unwrap_err().status, 404);

    rig.advance(std::time::Duration::from_hours(6));
    incident["until_ms"] = wall().0.into();
    assert_eq!(dispatcher.put(&path, incident.clone()).unwrap()["until_ms"], incident["until_ms"]);
}

#[test]
fn a_journal_is_exported_only_by_those_with_a_role_at_its_site() {
    let rig = rig();
    rig.person("hq.officer").post("/api/v1/journal", json!({ "text": "巡堤" })).unwrap();
    let export = |who| rig.person(who).get("/api/v1/journal/export");
    assert!(export("hq.officer").unwrap().to_string().contains("巡堤"));
    assert_eq!(export("r3.officer").unwrap_err().status, 403);
}

#[test]
fn a_viewer_gets_no_journal_through_a_bundle() {
    let rig = rig();
    rig.apply(
        "[[person]]\nid = 'hall'\nname = '大屏'\nroles = [{ role = 'viewer', sites = 'all' }]",
    );
    let incident = json!({ "title": "管涌", "sites": ["HQ"] });
    let opened = rig.person("dispatcher").post("/api/v1/incidents", incident).unwrap();
    let path = format!("/api/v1/incidents/{}", opened["id"].as_str().unwrap());
    let viewer = rig.person("hall");
    viewer.get(&path).unwrap();
    assert_eq!(viewer.get(&format!("{path}/report?format=bundle")).unwrap_err().status, 403);
}
