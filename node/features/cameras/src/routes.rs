//! The paths of this feature in the API, and to whom each is open.

use weir_http::rights::Access;
use weir_http::route::{DELETE, GET, POST, Route, both, socket};

use crate::api::cameras;
use crate::state::VideoApi;

pub fn routes() -> Vec<Route<VideoApi>> {
    vec![
        both(GET, "/api/v1/cameras", Access::SignedIn, cameras::list),
        both(GET, "/api/v1/cameras/{camera}/still", Access::SignedIn, cameras::still),
        // Over HTTPS the picture ends with the session.
        socket(POST, "/api/v1/cameras/{camera}/whep", cameras::whep),
        both(DELETE, "/api/v1/viewers/{viewer}", Access::SignedIn, cameras::leave),
    ]
}
