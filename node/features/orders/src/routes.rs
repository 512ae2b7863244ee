//! The paths of this feature in the API, and to whom each is open.

use weir_core::state::Core;
use weir_http::rights::Access;
use weir_http::route::{GET, POST, PUT, Route, both};

use crate::api::gate_orders::{self, form, steps};
use crate::api::{public_warnings, responses};

pub fn routes() -> Vec<Route<Core>> {
    vec![
        // The handlers judge who may write, by the directory's tables.
        both(GET, "/api/v1/gate-orders", Access::SignedIn, gate_orders::list),
        both(POST, "/api/v1/gate-orders", Access::SignedIn, gate_orders::draft),
        both(GET, "/api/v1/gate-orders/{id}", Access::SignedIn, gate_orders::show),
        both(PUT, "/api/v1/gate-orders/{id}", Access::SignedIn, gate_orders::change),
        both(POST, "/api/v1/gate-orders/{id}/steps", Access::SignedIn, steps::take),
        both(GET, "/api/v1/gate-orders/{id}/form", Access::SignedIn, form::print),
        both(GET, "/api/v1/responses", Access::SignedIn, responses::list),
        both(PUT, "/api/v1/responses/{site}/{hazard}", Access::SignedIn, responses::declare),
        both(
            POST,
            "/api/v1/responses/{site}/{hazard}/reports",
            Access::SignedIn,
            responses::report,
        ),
        both(POST, "/api/v1/responses/{site}/{hazard}/staff", Access::SignedIn, responses::attend),
        both(GET, "/api/v1/warnings", Access::SignedIn, public_warnings::list),
        both(POST, "/api/v1/warnings", Access::SignedIn, public_warnings::issue),
        both(POST, "/api/v1/warnings/{id}/lift", Access::SignedIn, public_warnings::lift),
    ]
}
