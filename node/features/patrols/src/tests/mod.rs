//! One node with patrols, a team's mobile at its guests' routes, and a telephone that takes notes.

mod reports;
mod rounds;

use std::sync::{Arc, Mutex};
use std::time::Duration;

use axum::body::{Body, to_bytes};
use axum::http::Request;
use futures_util::future::BoxFuture;
use hyper::service::Service;
use hyper_util::service::TowerToHyperService;
use serde_json::{Value, json};
use tokio_util::sync::CancellationToken;
use weir_core::clock_and_random::{mint, wall};
use weir_dispatch::alarm::Alarm;
use weir_field::FieldLinks;
use weir_http::guest;
use weir_model::directory::Contact;
use weir_model::id::RecordId;
use weir_rig::Rig;
use weir_water::feature::WaterFeature;
use weir_water::service::Water;
use weir_water::state::WaterApi;

use crate::feature::PatrolsFeature;
use crate::leader::{LeaderCall, LeaderTelephone};
use crate::records::RECORDS;
use crate::state::Patrols;

const ENTRIES: &str = r#"
[[person]]
id = "leader"
name = "王堤"
contacts = { mobile = "13800000007" }

[[station]]
id = "near"
name = "龙口"
site = "HQ"
position = "114.31, 30.5"
limit = [{ kind = "warning", value = 27.3, alarm = "blue" }]

[[station]]
id = "farther"
name = "下闸"
site = "HQ"
position = "114.4, 30.5"
"#;

/// Each call's numbers and words.
#[derive(Default)]
struct NotedCalls(Mutex<Vec<String>>);

impl LeaderTelephone for NotedCalls {
    fn call<'a>(
        &'a self,
        numbers: &'a [Contact],
        text: String,
        _: &'a CancellationToken,
    ) -> BoxFuture<'a, LeaderCall> {
        self.0.lock().unwrap().push(format!("{numbers:?} {text}"));
        Box::pin(async { LeaderCall::Confirmed })
    }
}

struct Bench {
    patrols: Arc<Patrols>,
    calls: Arc<NotedCalls>,
    rig: Rig,
}

struct Mobile<'a> {
    rig: &'a Rig,
    link: String,
    token: String,
}

impl Bench {
    fn start() -> Self {
        let kinds = [RECORDS, weir_field::RECORDS, weir_water::records::RECORDS];
        let mut rig = Rig::start(&kinds, ENTRIES);
        let (core, calls) = (rig.core.clone(), Arc::<NotedCalls>::default());
        let water =
            rig.block_on(Water::open(rig.disk.clone(), &core.sites, &core.records)).unwrap();
        let links = Arc::new(FieldLinks::new(&core));
        let patrols = Arc::new(Patrols::new(links, water.clone(), calls.clone()));
        rig.serve::<WaterFeature>(Arc::new(WaterApi { core, water }));
        rig.serve::<PatrolsFeature>(patrols.clone());
        Self { patrols, calls, rig }
    }

    /// Its link is served by HQ and lasts twelve hours.
    fn mobile(&self, site: &str) -> Mobile<'_> {
        let origin = "https://hq.example";
        let request = json!({ "site": site, "name": "巡堤一组", "way": "wifi", "origin": origin });
        let (id, request) = (RecordId(mint().unwrap()), serde_json::from_value(request).unwrap());
        let address = self.rig.block_on(self.patrols.issue(id, &request, None, None));
        let token = address.unwrap().unwrap().split_once('#').unwrap().1.to_owned();
        Mobile { rig: &self.rig, link: id.to_string(), token }
    }

    fn pass(&self, minutes: u64) {
        self.rig.advance(Duration::from_secs(minutes * 60));
    }

    fn read(&self, path: &str) -> Value {
        self.rig.person("dispatcher").get(path).unwrap()
    }

    /// The open alarms of a kind, also those that have cleared.
    fn alarms(&self, kind: &str) -> Vec<(RecordId, Alarm)> {
        let mut all = self.rig.core.records.alarms().to_vec();
        all.retain(|(_, one)| one.raised.as_ref().is_some_and(|raised| raised.kind == kind));
        all
    }

    fn acknowledge(&self, alarm: RecordId) {
        let seen = self.rig.core.records.acknowledge(alarm, "dispatcher".parse().unwrap());
        self.rig.block_on(seen).unwrap();
    }
}

impl Mobile<'_> {
    fn ask(&self, method: &str, path: &str, body: impl Into<Body>) -> (u16, Value) {
        let request = Request::builder().method(method).uri(format!("/g/HQ/field/{path}"));
        let request = request.header("authorization", format!("Bearer {}", self.token));
        let router = guest::router(self.rig.guest_routes.clone(), &self.rig.core.sites.own);
        let answer = TowerToHyperService::new(router).call(request.body(body.into()).unwrap());
        let (head, body) = self.rig.block_on(answer).unwrap().into_parts();
        let bytes = self.rig.block_on(to_bytes(body, usize::MAX)).unwrap();
        (head.status.as_u16(), serde_json::from_slice(&bytes).unwrap_or_default())
    }

    fn report(&self, nth: u8, words: &Value) -> (u16, Value) {
        self.ask("PUT", &format!("reports/{nth:032x}"), words.to_string())
    }

    fn attach(&self, nth: u8, slot: &str, file: &[u8]) -> u16 {
        self.ask("PUT", &format!("reports/{nth:032x}/{slot}"), file.to_vec()).0
    }
}

fn minutes_ago(minutes: u64) -> u64 {
    wall().0 - minutes * 60_000
}
