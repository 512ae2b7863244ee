//! The paths of this feature in the API, and to whom each is open.

use weir_core::state::Core;
use weir_http::documents::DOCX_TYPE;
use weir_http::rights::Access;
use weir_http::route::{GET, POST, PUT, Route, both};

use crate::api::gate_orders::{self, form, steps};
use crate::api::{public_warnings, responses};

pub fn routes() -> Vec<Route<Core>> {
    let groups = [gate_order_routes(), response_routes()];
    groups.into_iter().flatten().collect()
}

fn gate_order_routes() -> Vec<Route<Core>> {
    vec![
        // The handlers judge who may write, by the directory's tables.
        both(GET, "/api/v1/gate-orders", Access::SignedIn, gate_orders::list)
            .summary("调度令列表", "open gate orders, then the newest"),
        both(POST, "/api/v1/gate-orders", Access::SignedIn, gate_orders::draft)
            .summary("起草调度令", "draft an order, or write down one given by telephone")
            .idempotent(),
        both(GET, "/api/v1/gate-orders/{id}", Access::SignedIn, gate_orders::show)
            .summary("一份调度令", "an order, by its id or its number"),
        both(PUT, "/api/v1/gate-orders/{id}", Access::SignedIn, gate_orders::change)
            .summary("修改草稿", "change a draft"),
        both(POST, "/api/v1/gate-orders/{id}/steps", Access::SignedIn, steps::take).summary(
            "办理调度令",
            "take a step; to review and to sign, name the revision that was read",
        ),
        both(GET, "/api/v1/gate-orders/{id}/form", Access::SignedIn, form::print)
            .answers(200, &["application/pdf", DOCX_TYPE])
            .summary("调度令单", "the order as the bureau's form"),
    ]
}

fn response_routes() -> Vec<Route<Core>> {
    vec![
        both(GET, "/api/v1/responses", Access::SignedIn, responses::list)
            .summary("应急响应", "emergency responses, and this site's levels"),
        both(PUT, "/api/v1/responses/{site}/{hazard}", Access::SignedIn, responses::declare)
            .summary("启动、调整或结束响应", "declare or change a level; null ends the response"),
        both(
            POST,
            "/api/v1/responses/{site}/{hazard}/reports",
            Access::SignedIn,
            responses::report,
        )
        .summary("上报情况", "report how a site stands")
        .idempotent(),
        both(POST, "/api/v1/responses/{site}/{hazard}/staff", Access::SignedIn, responses::attend)
            .summary("登记到岗或离岗", "note that somebody has come on duty, or has left"),
        both(GET, "/api/v1/warnings", Access::SignedIn, public_warnings::list)
            .summary("预警列表", "public warnings, those in force first"),
        both(POST, "/api/v1/warnings", Access::SignedIn, public_warnings::issue)
            .summary("发布预警", "issue a public warning")
            .idempotent(),
        both(POST, "/api/v1/warnings/{id}/lift", Access::SignedIn, public_warnings::lift)
            .summary("解除预警", "lift a public warning"),
    ]
}
