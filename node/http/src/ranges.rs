//! Serves a file in the byte ranges that a player asks for (RFC 9110 §14).

use std::ops::Range;

use axum::body::Bytes;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};

/// One range of RFC 9110 §14.1.2. `None`: anything else, which is answered with the whole.
pub fn byte_range(asked: &str, bytes: u64) -> Option<Range<u64>> {
    let (first, last) = asked.strip_prefix("bytes=")?.trim().split_once('-')?;
    let range = match (first, last) {
        ("", suffix) => bytes.saturating_sub(suffix.parse().ok()?)..bytes,
        (first, "") => first.parse().ok()?..bytes,
        (first, last) => {
            let (first, last): (u64, u64) = (first.parse().ok()?, last.parse().ok()?);
            (first <= last).then(|| first..bytes.min(last.saturating_add(1)))?
        }
    };
    Some(range)
}

/// A WAV file that is whole in memory, or the range of it that is asked for.
pub fn wave_in_ranges(headers: &HeaderMap, wave: Bytes) -> Response {
    in_ranges(headers, "audio/wav", wave)
}

/// A file that is whole in memory, or the range of it that is asked for.
pub fn in_ranges(headers: &HeaderMap, media_type: &'static str, file: Bytes) -> Response {
    let bytes = file.len();
    let about = [(header::CONTENT_TYPE, media_type), (header::ACCEPT_RANGES, "bytes")];
    let range =
        headers.get(header::RANGE).and_then(|range| byte_range(range.to_str().ok()?, bytes as u64));
    let Some(range) = range else { return (about, file).into_response() };
    let [start, end] = [range.start, range.end].map(|at| usize::try_from(at).unwrap_or(bytes));
    if start >= end {
        let whole = [(header::CONTENT_RANGE, format!("bytes */{bytes}"))];
        return (StatusCode::RANGE_NOT_SATISFIABLE, whole).into_response();
    }
    let part = [(header::CONTENT_RANGE, format!("bytes {start}-{}/{bytes}", end - 1))];
    (StatusCode::PARTIAL_CONTENT, part, about, file.slice(start..end)).into_response()
}
