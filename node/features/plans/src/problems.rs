//! The problems that only this crate's routes answer with.

use axum::http::StatusCode;
use weir_http::problem::Problem;
use weir_model::cluster::refusal::BilingualText;
use weir_model::text;

pub(crate) fn plan_unknown(plan: &impl std::fmt::Display) -> Problem {
    let detail = text!("没有预案 {plan}；见 weir plan list", "no plan {plan}; see plan list");
    Problem::new(StatusCode::NOT_FOUND, "plan-unknown", text!("预案不存在", "no such plan"), detail)
}

pub(crate) fn intent_unknown() -> Problem {
    let detail = text!("本节点没有发出过此请求", "this node did not send such an intent");
    Problem::new(
        StatusCode::NOT_FOUND,
        "intent-unknown",
        text!("请求不存在", "no such intent"),
        detail,
    )
}

/// The plan is not what the person saw.
pub(crate) fn plan_changed(said: &BilingualText) -> Problem {
    let title = text!("预案已改动，未启动", "the plan has changed, not started");
    Problem::new(StatusCode::CONFLICT, "plan-changed", title, said)
}
