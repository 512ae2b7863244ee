//! The paths of this feature in the API, and to whom each is open.

use weir_http::input::IMPORT_MAX_BYTES;
use weir_http::rights::Access;
use weir_http::route::{GET, POST, Route, both};

use crate::api::{reading_imports, readings, series, stations};
use crate::state::WaterApi;

pub fn routes() -> Vec<Route<WaterApi>> {
    vec![
        // The handlers judge who may write, by the sites of the station or the alarm.
        both(GET, "/api/v1/stations", Access::SignedIn, stations::list),
        both(GET, "/api/v1/stations/{id}", Access::SignedIn, stations::show),
        both(GET, "/api/v1/stations/{id}/outlook", Access::SignedIn, stations::outlook),
        both(GET, "/api/v1/stations/{id}/readings", Access::SignedIn, series::readings),
        both(GET, "/api/v1/stations/{id}/seals", Access::SignedIn, series::seals),
        both(GET, "/api/v1/readings/days", Access::SignedIn, series::days),
        both(GET, "/api/v1/readings/intake", Access::SignedIn, readings::intake),
        both(POST, "/api/v1/readings", Access::SignedIn, readings::add),
        both(POST, "/api/v1/readings/import", Access::SignedIn, reading_imports::import)
            .up_to(IMPORT_MAX_BYTES),
        both(GET, "/api/v1/readings/imports", Access::SignedIn, reading_imports::list),
        both(
            POST,
            "/api/v1/readings/imports/{id}/withdraw",
            Access::SignedIn,
            reading_imports::withdraw,
        ),
    ]
}
