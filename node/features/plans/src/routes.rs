//! The paths of this feature in the API, and to whom each is open.

use weir_consensus::blob::HASHED_MAX_BYTES;
use weir_core::state::Core;
use weir_http::rights::{Access, configure, needs, page};
use weir_http::route::{GET, POST, PUT, Route, both, socket};

use crate::api::{orders, plans, rights, sounds};

pub fn routes() -> Vec<Route<Core>> {
    vec![
        // The released forms differ; `/api/v1/node/plans` answers alike.
        socket(GET, "/api/v1/plans", plans::list),
        both(GET, "/api/v1/node/plans", Access::SignedIn, plans::list),
        both(POST, "/api/v1/plans/{plan}/launch", needs(rights::launch), plans::launch),
        both(GET, "/api/v1/activations", Access::SignedIn, plans::activations),
        both(POST, "/api/v1/activations/{activation}/abort", needs(rights::abort), plans::abort),
        both(
            POST,
            "/api/v1/activations/{activation}/confirm",
            needs(rights::confirm),
            plans::confirm,
        ),
        both(POST, "/api/v1/activations/{activation}/repeat", needs(rights::repeat), plans::repeat),
        both(
            POST,
            "/api/v1/activations/{activation}/stop-zone",
            needs(rights::abort),
            plans::stop_zone,
        ),
        both(GET, "/api/v1/intents/{intent}", Access::SignedIn, orders::delivery),
        both(POST, "/api/v1/intents/{intent}/withdraw", Access::SignedIn, orders::withdraw),
        both(POST, "/api/v1/zones/{zone}/page", needs(page::<_, plans::PageOrder>), plans::page),
        socket(GET, "/api/v1/sounds", sounds::list),
        both(PUT, "/api/v1/recordings/{sha256}", needs(configure), sounds::upload)
            .up_to(HASHED_MAX_BYTES),
    ]
}
