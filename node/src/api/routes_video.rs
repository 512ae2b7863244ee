//! The paths of this feature in the API, and to whom each is open.

use super::cameras;
use super::state_video::VideoApi;
use crate::http::rights::Access;
use crate::http::route::{DELETE, GET, POST, Route, both, socket};

pub(crate) fn routes() -> Vec<Route<VideoApi>> {
    vec![
        both(GET, "/api/v1/cameras", Access::SignedIn, cameras::list),
        both(GET, "/api/v1/cameras/{camera}/still", Access::SignedIn, cameras::still),
        // Over HTTPS the picture ends with the session.
        socket(POST, "/api/v1/cameras/{camera}/whep", cameras::whep),
        both(DELETE, "/api/v1/viewers/{viewer}", Access::SignedIn, cameras::leave),
    ]
}
