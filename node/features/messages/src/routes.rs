//! The paths of this feature in the API, and to whom each is open.

use weir_http::rights::Access;
use weir_http::route::{GET, POST, Route, both};

use crate::api::{faxes, messages};
use crate::state::MessagesApi;

pub fn routes() -> Vec<Route<MessagesApi>> {
    vec![
        // The handlers judge who may read and write, by the site of the fax.
        both(GET, "/api/v1/faxes", Access::SignedIn, faxes::list),
        both(POST, "/api/v1/faxes", Access::SignedIn, faxes::send)
            .up_to(weir_media::fax::FAX_DOCUMENT_MAX_BYTES),
        both(GET, "/api/v1/faxes/{id}", Access::SignedIn, faxes::show),
        both(GET, "/api/v1/faxes/{id}/pdf", Access::SignedIn, faxes::pdf),
        both(POST, "/api/v1/faxes/{id}/handle", Access::SignedIn, faxes::handle),
        both(POST, "/api/v1/faxes/{id}/confirm", Access::SignedIn, faxes::confirm),
        both(POST, "/api/v1/faxes/{id}/cancel", Access::SignedIn, faxes::cancel),
        both(POST, "/api/v1/faxes/{id}/again", Access::SignedIn, faxes::again),
        // The handlers judge who may write, by the directory's tables.
        both(GET, "/api/v1/warnings/{id}/cap", Access::SignedIn, messages::cap),
        both(GET, "/api/v1/messages", Access::SignedIn, messages::list),
        both(POST, "/api/v1/messages", Access::SignedIn, messages::send),
        both(GET, "/api/v1/message-choices", Access::SignedIn, messages::choices),
        both(GET, "/api/v1/messages/{id}", Access::SignedIn, messages::show),
        both(POST, "/api/v1/messages/{id}/cancel", Access::SignedIn, messages::cancel),
        both(POST, "/api/v1/messages/{id}/resend", Access::SignedIn, messages::resend),
    ]
}
