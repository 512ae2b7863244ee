//! Gate orders through their routes, on one node.

use std::time::Duration;

use serde_json::{Value, json};
use weir_model::id::RecordId;
use weir_rig::{Refused, Rig};
use weir_rules::gate_order::GateOrder;

use crate::api::gate_orders::form;
use crate::feature::OrdersFeature;
use crate::records::RECORDS;

const ORDERS: &str = "/api/v1/gate-orders";

fn rig() -> Rig {
    let mut rig = Rig::start(&[RECORDS], "");
    rig.serve::<OrdersFeature>(rig.core.clone());
    rig
}

/// Returns the order's path.
fn draft(rig: &Rig, who: &str, to: &str) -> Result<String, Refused> {
    let order = rig.person(who).post(ORDERS, json!({ "to": to, "figures": { "outflow": 210 } }))?;
    Ok(format!("{ORDERS}/{}", order["id"].as_str().unwrap()))
}

fn take(rig: &Rig, who: &str, order: &str, step: &str) -> Result<Value, Refused> {
    let request = json!({ "step": step, "revision": 0, "figures": { "outflow": 210 } });
    rig.person(who).post(&format!("{order}/steps"), request)
}

#[test]
fn an_order_goes_from_draft_to_report_and_a_repeated_step_is_taken_once() {
    let rig = rig();
    let order = draft(&rig, "dispatcher", "HQ").unwrap();
    for (who, step, state) in [
        ("chief", "review", "reviewed"),
        ("commander", "sign", "issued"),
        ("hq.officer", "sign_for", "signed_for"),
        ("hq.officer", "begin", "under_way"),
        ("hq.officer", "report", "reported"),
    ] {
        let taken = take(&rig, who, &order, step).unwrap();
        assert_eq!(taken["state"], state);
        assert_eq!(take(&rig, who, &order, step).unwrap()["trail"], taken["trail"]);
    }
    let listed = rig.person("dispatcher").get(ORDERS).unwrap();
    assert!(listed["orders"][0]["number"].as_str().unwrap().ends_with("〕1号"), "{listed}");
}

#[test]
fn nobody_takes_a_step_that_is_not_theirs() {
    let rig = rig();
    assert_eq!(draft(&rig, "r3.officer", "HQ").unwrap_err().status, 403);
    let order = draft(&rig, "dispatcher", "R3").unwrap();
    for (who, step, status, why) in [
        ("dispatcher", "review", 403, "their own draft"),
        ("dispatcher", "sign", 403, "table of signers"),
        ("commander", "sign", 409, "has not been reviewed"),
        ("r3.officer", "review", 404, "no such order"),
    ] {
        let refused = take(&rig, who, &order, step).unwrap_err();
        assert!(refused.status == status && refused.detail.contains(why), "{step}: {refused:?}");
    }
    assert_eq!(rig.person("chief").get(&order).unwrap()["state"], "draft");
}

#[test]
fn an_order_without_a_time_is_due_from_its_signature() {
    let rig = rig();
    let order = draft(&rig, "dispatcher", "R3").unwrap();
    let due_ms = |who, step| take(&rig, who, &order, step).unwrap()["execute_at_ms"].as_u64();
    let drafted_ms = due_ms("chief", "review").unwrap();
    rig.advance(Duration::from_hours(2));
    assert!(due_ms("commander", "sign").unwrap() >= drafted_ms + 7_200_000);
}

#[test]
fn the_form_says_whether_people_downstream_must_be_warned_first() {
    let rig = rig();
    for (needs_warning, printed) in [(true, "执行前须向下游预警"), (false, "")] {
        let terms =
            json!({ "to": "R3", "figures": { "outflow": 210 }, "needs_warning": needs_warning });
        let drafted = rig.person("dispatcher").post(ORDERS, terms).unwrap();
        assert_eq!(printed_row(&rig, &drafted, "下游预警"), printed);
    }
}

#[test]
fn an_order_names_no_time_that_it_does_not_have() {
    let rig = rig();
    let order = draft(&rig, "dispatcher", "HQ").unwrap();
    let reviewed = take(&rig, "chief", &order, "review").unwrap();
    assert!(reviewed["summary_zh"].as_str().unwrap().contains("签发后立即，"), "{reviewed}");
    assert_eq!(printed_row(&rig, &reviewed, "执行时间"), "签发后立即");
    let signed = take(&rig, "commander", &order, "sign").unwrap();
    assert!(signed["summary_zh"].as_str().unwrap().contains(" 起，"), "{signed}");
    take(&rig, "hq.officer", &order, "sign_for").unwrap();
    let reported = take(&rig, "hq.officer", &order, "report").unwrap();
    assert!(printed_row(&rig, &reported, "执行起止").ends_with(" 完成"));
}

fn printed_row(rig: &Rig, shown: &Value, label: &str) -> String {
    let id: RecordId = shown["id"].as_str().unwrap().parse().unwrap();
    let order: GateOrder = rig.block_on(rig.core.records.get(id)).unwrap();
    let form = form::report((id, &order), &rig.core.directory(), &rig.core.config.site);
    form.unwrap().head.into_iter().find(|(one, _)| one == label).unwrap().1
}
