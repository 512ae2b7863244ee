//! Puts the routes of all features behind the guards of HTTPS.

use std::sync::Arc;

use axum::Router;
use axum::extract::Request;
use axum::middleware::{from_fn, from_fn_with_state, map_request, map_response};
use axum::response::{IntoResponse, Response};
use weir_http::guest::{self, Guest};
use weir_http::problem::Problem;
use weir_http::problem_layer::everywhere;
use weir_http::route::{Route, ServedRoute};
use weir_http::unread_body;

use crate::routes::routes;
use crate::server::Source;
use crate::state::Web;
use crate::{assets, compression, guard};

/// The API over HTTPS, the console, and the guests' routes, which have guards of their own.
pub(crate) fn over_https(web: &Arc<Web>, mut all: Vec<ServedRoute>) -> Router {
    all.extend(Route::serve(routes(), &web.core, web));
    let guests = all.iter().filter_map(|route| route.guest.clone());
    let guests = guest::router(guests, &web.core.sites.own).reset_fallback();
    let mut router = Router::new();
    for route in all {
        let Some(handler) = route.https else { continue };
        let handler = guard::whole_bodies(handler, route.https_body_max_bytes);
        let signed_in = from_fn_with_state((web.clone(), route.token_area), guard::signed_in);
        // Unlike `route_layer`, `layer` also guards the answer to a method that the path lacks.
        let handler = if route.is_public { handler } else { handler.layer(signed_in) };
        router = router.route(route.path, handler);
    }
    router
        .fallback(fallback)
        .layer(from_fn(compression::gzip))
        .layer(from_fn(guard::same_origin))
        .layer(from_fn(everywhere))
        .layer(from_fn(unread_body::discard))
        .layer(map_response(guard::headers))
        .merge(guests.route_layer(map_request(as_guest)))
}

async fn as_guest(mut request: Request) -> Request {
    if let Some(Source(address)) = request.extensions().get().copied() {
        request.extensions_mut().insert(Guest { address, edge: None });
    }
    request
}

async fn fallback(request: Request) -> Response {
    match request.uri().path() == "/api" || request.uri().path().starts_with("/api/") {
        true => Problem::nothing_here().into_response(),
        false => assets::serve(request).await,
    }
}
