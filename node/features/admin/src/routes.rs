//! The paths of this feature in the API, and to whom each is open.

use weir_http::directory_edit::EDIT_MAX_BYTES;
use weir_http::input::IMPORT_MAX_BYTES;
use weir_http::rights::{Access, administer, configure, needs};
use weir_http::route::{DELETE, GET, POST, PUT, Route, both, socket};

use crate::api::{
    board, changes, cluster, directory, directory_history, drafts, drain, kits, members, people,
    phone_book, rehearsal, rights, secrets, upgrade,
};
use crate::state::AdminApi;

pub fn routes() -> Vec<Route<AdminApi>> {
    cluster_routes().into_iter().chain(directory_routes()).collect()
}

fn cluster_routes() -> Vec<Route<AdminApi>> {
    vec![
        both(GET, "/api/v1/status", Access::SignedIn, cluster::status),
        both(GET, "/api/v1/members", Access::SignedIn, cluster::members),
        socket(DELETE, "/api/v1/members/{name}", cluster::remove),
        socket(PUT, "/api/v1/members/{name}/role", members::set_role),
        socket(POST, "/api/v1/members/{name}/replacement", members::replace),
        socket(GET, "/api/v1/voters", members::suggest),
        socket(GET, "/api/v1/upgrade", upgrade::status),
        socket(POST, "/api/v1/upgrade", upgrade::finish),
        socket(POST, "/api/v1/drain", drain::begin),
        socket(DELETE, "/api/v1/drain", drain::undo),
        socket(POST, "/api/v1/tokens", cluster::mint_token),
        socket(POST, "/api/v1/link", cluster::shape),
        socket(GET, "/api/v1/rehearsal", rehearsal::show),
        socket(POST, "/api/v1/rehearsal", rehearsal::begin),
        socket(DELETE, "/api/v1/rehearsal", rehearsal::end),
    ]
}

fn directory_routes() -> Vec<Route<AdminApi>> {
    vec![
        both(GET, "/api/v1/directory", Access::SignedIn, directory::show),
        both(POST, "/api/v1/directory", needs(rights::edit_directory), directory::edit)
            .up_to(EDIT_MAX_BYTES),
        socket(POST, "/api/v1/directory/check", directory::check).up_to(EDIT_MAX_BYTES),
        both(GET, "/api/v1/board", Access::SignedIn, board::list),
        both(POST, "/api/v1/board", needs(rights::write_board), board::set),
        both(GET, "/api/v1/board/{key}", Access::SignedIn, board::show),
        // Over HTTPS the stream ends with the session.
        socket(GET, "/api/v1/changes", changes::follow),
        both(POST, "/api/v1/secrets", needs(configure), secrets::make),
        both(
            POST,
            "/api/v1/people/{person}/password",
            needs(rights::set_passwords),
            people::set_password,
        ),
        both(GET, "/api/v1/directory/schema", Access::SignedIn, drafts::schema),
        both(GET, "/api/v1/directory/entries/{section}", needs(administer), drafts::entries),
        both(POST, "/api/v1/directory/draft", needs(administer), drafts::review)
            .up_to(EDIT_MAX_BYTES),
        both(POST, "/api/v1/directory/outlets", needs(administer), drafts::outlets),
        both(GET, "/api/v1/directory/export", needs(administer), directory::export),
        both(GET, "/api/v1/directory/history", needs(administer), directory_history::list),
        both(
            GET,
            "/api/v1/directory/history/{version}",
            needs(administer),
            directory_history::show,
        ),
        both(
            GET,
            "/api/v1/directory/versions/{version}",
            needs(administer),
            directory_history::version,
        ),
        both(GET, "/api/v1/phone-book", Access::SignedIn, phone_book::export),
        both(POST, "/api/v1/phone-book/import", needs(configure), phone_book::import)
            .up_to(IMPORT_MAX_BYTES),
        both(GET, "/api/v1/kits", Access::SignedIn, kits::list),
        both(POST, "/api/v1/kits/{site}/token", needs(configure), kits::issue),
        both(DELETE, "/api/v1/kits/{site}", needs(configure), kits::revoke),
    ]
}
