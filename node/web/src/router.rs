//! Puts the routes of all features behind the guards of HTTPS.

use std::sync::Arc;

use anyhow::Context;
use axum::Router;
use axum::extract::Request;
use axum::http::header;
use axum::middleware::{from_fn, from_fn_with_state, map_response};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use weir_http::problem::Problem;
use weir_http::problem_layer::everywhere;
use weir_http::route::{Route, ServedRoute};
use weir_model::text;

use crate::routes::routes;
use crate::state::Web;
use crate::{assets, guard, openapi};

/// The API over HTTPS, and the console.
///
/// # Errors
/// When the description is no JSON.
pub(crate) fn over_https(web: &Arc<Web>, mut all: Vec<ServedRoute>) -> anyhow::Result<Router> {
    all.extend(Route::serve(routes(), &web.core, web));
    let served = all.iter().filter(|route| route.https.is_some());
    let document = openapi::document(served.map(|route| (route.path, route.method.0)))
        .context(text!("openapi.json 已损坏", "openapi.json is damaged"))?;
    let describe = get(move || {
        let kind = (header::CONTENT_TYPE, "application/json");
        let answer = ([kind], document.clone()).into_response();
        std::future::ready(answer)
    });
    let (mut inside, mut outside) = (Router::new(), Router::new());
    for route in all {
        let Some(handler) = route.https else { continue };
        match route.is_public {
            true => outside = outside.route(route.path, handler),
            false => inside = inside.route(route.path, handler),
        }
    }
    let signed_in = from_fn_with_state(web.clone(), guard::signed_in);
    Ok(guard::whole_bodies(inside)
        .route_layer(signed_in)
        .merge(guard::whole_bodies(outside))
        .route("/api/v1/openapi.json", describe)
        .fallback(fallback)
        .layer(from_fn(guard::same_origin))
        .layer(from_fn(everywhere))
        .layer(map_response(guard::headers)))
}

async fn fallback(request: Request) -> Response {
    match request.uri().path() == "/api" || request.uri().path().starts_with("/api/") {
        true => Problem::nothing_here().into_response(),
        false => assets::serve(request).await,
    }
}
