//! Compresses the large answers of the API, for consoles behind a slow link.

use std::io::Read;

use axum::body::{Body, to_bytes};
use axum::extract::Request;
use axum::http::{HeaderValue, header};
use axum::middleware::Next;
use axum::response::Response;
use flate2::Compression;
use flate2::read::GzEncoder;
use tokio::task::spawn_blocking;
use weir_http::problem::Problem;

use crate::assets::accepts_gzip;

/// These answers quote nothing of the request, so their length gives no secret away.
const PATHS: [&str; 1] = [weir_duty::replay::PATH];
const ANSWER_MAX_BYTES: usize = 64 << 20;

pub(crate) async fn gzip(request: Request, next: Next) -> Result<Response, Problem> {
    let is_wanted = PATHS.contains(&request.uri().path()) && accepts_gzip(request.headers());
    let response = next.run(request).await;
    if !is_wanted || !response.status().is_success() {
        return Ok(response);
    }
    let (mut parts, body) = response.into_parts();
    let plain = to_bytes(body, ANSWER_MAX_BYTES).await.map_err(Problem::internal)?;
    let packed = spawn_blocking(move || {
        let mut packed = Vec::new();
        let read = GzEncoder::new(&plain[..], Compression::default()).read_to_end(&mut packed);
        read.map(|_| packed)
    });
    let packed = packed.await.map_err(Problem::internal)?.map_err(Problem::internal)?;
    parts.headers.remove(header::CONTENT_LENGTH);
    parts.headers.insert(header::CONTENT_ENCODING, HeaderValue::from_static("gzip"));
    parts.headers.append(header::VARY, HeaderValue::from_static("accept-encoding"));
    Ok(Response::from_parts(parts, Body::from(packed)))
}
