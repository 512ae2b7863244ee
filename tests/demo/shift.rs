//! What the people on duty have done before the visitor arrives, each through the API in their own
//! name: a response, an incident, the duty log, and an order that waits for its signer.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};

use crate::api::{Api, list};
use crate::gauges::DAY_S;
use crate::node::Node;
use crate::place::{AGENT, DAM_STATION, HQ1, OFFICER, PLACES, R3, SHIFT_LEADER};
use crate::scene::wall_ms;
use crate::wait::until;

const ALARM_TIMEOUT: Duration = Duration::from_secs(40);
const MINUTE_MS: u64 = 60_000;
const YEAR_MS: u64 = 31_556_952_000;
/// Minutes ago, with whom, what was said, and whether it is to be followed up.
const LOG: [(u64, &str, &str, bool); 4] = [
    (170, "市气象台", "青峰、云岭一带强降雨持续，未来三小时还有 30 至 50 毫米。", false),
    (95, "青峰水库 李青松", "库水位已超汛限，3 孔闸门已开启，大坝巡查未见异常。", false),
    (40, "县防办 贺明", "下湾堤背水坡发现渗水，巡堤组已到现场，等待核实。", true),
    (10, "下湾村 胡秀英", "沿河 36 户已通知到户，安置点已开放。", false),
];

pub(crate) async fn work(nodes: &[Node]) -> Result<()> {
    let hq1 = nodes[HQ1].api();
    hq1.put(&format!("/api/v1/agents/{AGENT}"), OFFICER, &json!({ "choice": "ready" })).await?;
    declare(&hq1).await?;
    keep_log(&hq1).await?;
    draft_order(&hq1).await?;
    for node in nodes.iter().filter(|node| node.name() != PLACES[HQ1].name) {
        acknowledge(node, "response_declared").await?;
    }
    acknowledge(&nodes[R3], "reading").await?;
    let report = json!({ "site": "R3", "text": "库水位超汛限，仍在上涨；大坝、闸门正常。" });
    let path = "/api/v1/responses/HQ/flood/reports";
    nodes[R3].api().post::<Value>(path, Some(PLACES[R3].officer), &report).await.map(drop)
}

async fn declare(hq1: &Api) -> Result<()> {
    let response = json!({
        "level": "III", "approved_by": SHIFT_LEADER, "document": "青汛电 5 号", "area": "全流域",
    });
    hq1.put("/api/v1/responses/HQ/flood", OFFICER, &response).await?;
    let incident = json!({
        "title": "青峰、云岭暴雨洪水", "kind": "flood", "sites": ["HQ", "R3", "R5"],
        "from_ms": wall_ms() - 360 * MINUTE_MS,
    });
    let opened: Value = hq1.post("/api/v1/incidents", Some(OFFICER), &incident).await?;
    review(hq1, opened["id"].as_str().context("the incident has no id")?).await
}

async fn review(hq1: &Api, incident: &str) -> Result<()> {
    // It is due before next year's flood season.
    let due = format!("{}-04-30", 1971 + wall_ms() / YEAR_MS);
    let path = format!("/api/v1/incidents/{incident}/review");
    for item in [
        json!({ "text": "雨声大时下湾村沿河听不清广播，夜间转移须同时上门叫应。" }),
        json!({ "text": "在下湾村沿河增设两只喇叭，并试播。", "person": "沈璐", "due": due }),
    ] {
        hq1.post::<Value>(&path, Some(SHIFT_LEADER), &item).await?;
    }
    Ok(())
}

async fn keep_log(hq1: &Api) -> Result<()> {
    let now_ms = wall_ms();
    let began_ms = now_ms - now_ms % (DAY_S * 1_000);
    let shift = format!("/api/v1/sites/HQ/shifts/{began_ms}");
    for (ago_min, party, content, follow) in LOG {
        let entry = json!({
            "at_ms": began_ms.max(now_ms - ago_min * MINUTE_MS), "how": "telephone",
            "party": party, "content": content, "follow": follow,
        });
        hq1.post::<Value>(&format!("{shift}/entries"), Some(OFFICER), &entry).await?;
    }
    let weather = json!({ "text": "流域北部大暴雨，雨势逐渐减弱。" });
    hq1.put(&format!("{shift}/reports/weather"), OFFICER, &weather).await
}

async fn draft_order(hq1: &Api) -> Result<()> {
    let draft = json!({
        "to": "R3", "kind": "release", "station": DAM_STATION, "needs_warning": true,
        "figures": { "outflow": 620 }, "basis": "入库流量大于出库，库水位接近设计洪水位。",
    });
    let order: Value = hq1.post("/api/v1/gate-orders", Some(OFFICER), &draft).await?;
    let id = order["id"].as_str().context("the order has no id")?;
    let review = json!({ "step": "review", "revision": order["revision"] });
    let path = format!("/api/v1/gate-orders/{id}/steps");
    hq1.post::<Value>(&path, Some(SHIFT_LEADER), &review).await.map(drop)
}

/// The site's officer waits for its alarm of this kind, and acknowledges it.
async fn acknowledge(node: &Node, kind: &str) -> Result<()> {
    let (api, place) = (node.api(), node.place);
    until(&format!("{} acknowledges {kind}", place.site), ALARM_TIMEOUT, async || {
        let all: Value = api.get("/api/v1/alarms").await?;
        let own =
            list(&all["alarms"]).filter(|one| one["kind"] == kind && one["site"] == place.site);
        let ids: Vec<&str> = own.filter_map(|one| one["id"].as_str()).collect();
        ensure!(!ids.is_empty(), "there is no such alarm");
        for id in ids {
            let path = format!("/api/v1/alarms/{id}/acknowledge");
            api.post::<Value>(&path, Some(place.officer), &Value::Null).await?;
        }
        Ok(())
    })
    .await
}
