//! Serves the description of the API (OpenAPI 3.1), which `make api` generates from the routes.

use axum::http::header;
use axum::response::{IntoResponse, Response};

pub(crate) async fn show() -> Response {
    ([(header::CONTENT_TYPE, "application/json")], include_str!("openapi.json")).into_response()
}
