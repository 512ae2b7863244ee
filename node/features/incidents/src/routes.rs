//! The paths of this feature in the API, and to whom each is open.

use weir_http::rights::{Access, needs};
use weir_http::route::{GET, POST, PUT, Route, both, https};

use crate::api::{incident_reports, incidents, journal, journal_search, rights};
use crate::state::IncidentsApi;

pub fn routes() -> Vec<Route<IncidentsApi>> {
    vec![
        both(GET, "/api/v1/kept", Access::SignedIn, journal::kept),
        both(GET, "/api/v1/journal", Access::SignedIn, journal::tail),
        both(POST, "/api/v1/journal", Access::SignedIn, journal::note),
        https(POST, "/api/v1/journal/notes", Access::SignedIn, journal::note),
        both(GET, "/api/v1/journal/export", needs(rights::take_journal), journal::export),
        both(POST, "/api/v1/journal/erase", needs(rights::erase_texts), journal::erase),
        both(POST, "/api/v1/journal/verify", Access::SignedIn, journal::verify),
        // The handlers show people only the sites whose journals they may take away.
        both(GET, "/api/v1/journal/search", Access::SignedIn, journal_search::search),
        both(GET, "/api/v1/journal/groups/{group}", Access::SignedIn, journal_search::details),
        both(GET, "/api/v1/incidents", Access::SignedIn, incidents::list),
        both(POST, "/api/v1/incidents", Access::SignedIn, incidents::open),
        both(GET, "/api/v1/incidents/{id}", Access::SignedIn, incidents::show),
        both(PUT, "/api/v1/incidents/{id}", Access::SignedIn, incidents::change),
        both(POST, "/api/v1/incidents/{id}/notes", Access::SignedIn, incidents::note),
        both(POST, "/api/v1/incidents/{id}/pictures", Access::SignedIn, incidents::add_picture),
        both(GET, "/api/v1/incidents/{id}/pictures/{sha256}", Access::SignedIn, incidents::picture),
        both(GET, "/api/v1/incidents/{id}/report", Access::SignedIn, incident_reports::export),
    ]
}
