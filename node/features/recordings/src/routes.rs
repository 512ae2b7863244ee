//! The paths of this feature in the API, and to whom each is open.

use weir_http::rights::Access;
use weir_http::route::{GET, POST, PUT, Route, both};

use crate::api::{recording_sound, recordings};
use crate::state::RecordingsApi;

pub fn routes() -> Vec<Route<RecordingsApi>> {
    vec![
        // The handlers tell people only of those that they may hear.
        both(GET, "/api/v1/call-recordings", Access::SignedIn, recordings::search),
        both(GET, "/api/v1/call-recordings/{id}", Access::SignedIn, recordings::show),
        both(POST, "/api/v1/call-recordings/{id}/fetch", Access::SignedIn, recordings::fetch),
        both(PUT, "/api/v1/call-recordings/{id}/lock", Access::SignedIn, recordings::lock),
        both(POST, "/api/v1/call-recordings/{id}/notes", Access::SignedIn, recordings::note),
        both(
            GET,
            "/api/v1/call-recordings/{id}/waveform",
            Access::SignedIn,
            recording_sound::waveform,
        ),
        both(GET, "/api/v1/call-recordings/{id}/sound", Access::SignedIn, recording_sound::sound),
        both(GET, "/api/v1/call-recordings/{id}/export", Access::SignedIn, recording_sound::export),
    ]
}
