//! The console's files, carried in the program: a site that is cut off has
//! nowhere to load them from. Files with a hash in their name never change;
//! everything else is asked about each time.

use std::collections::BTreeMap;
use std::io::Read;
use std::sync::{Arc, LazyLock};

use axum::extract::{Path, Request};
use axum::http::{HeaderMap, Method, StatusCode, header};
use axum::response::{IntoResponse, Response};
use flate2::Compression;
use flate2::read::GzEncoder;
use tokio::sync::OnceCell;
use weir_http::problem::Problem;
use weir_model::id::Hash;

/// Name and content, as the build found them.
static FILES: &[(&str, &[u8])] = include!(concat!(env!("OUT_DIR"), "/assets.rs"));
const PLACEHOLDER: &[u8] = include_bytes!("placeholder.html");
const INDEX: &str = "index.html";
/// Guests get no file outside this folder.
const GUESTS: &str = "guest/";
/// Smaller files are sent as they are.
const GZIP_MIN_BYTES: usize = 8192;

struct Asset {
    kind: &'static str,
    content: &'static [u8],
    etag: String,
    hashed: bool,
    gzipped: OnceCell<Option<Vec<u8>>>,
}

impl Asset {
    /// Compressed on first use. The map's code shrinks to a quarter.
    async fn gzipped(&self) -> Option<&[u8]> {
        let content = self.content;
        let compress = move || {
            let mut packed = Vec::new();
            GzEncoder::new(content, Compression::default()).read_to_end(&mut packed).ok()?;
            Some(packed)
        };
        let once = || async move { tokio::task::spawn_blocking(compress).await.ok().flatten() };
        self.gzipped.get_or_init(once).await.as_deref()
    }
}

/// Browsers name it without a weight. Any other client gets the plain file.
pub(crate) fn accepts_gzip(headers: &HeaderMap) -> bool {
    let accepted = headers.get(header::ACCEPT_ENCODING).and_then(|value| value.to_str().ok());
    accepted.is_some_and(|all| all.split(',').any(|one| one.trim() == "gzip"))
}

static ASSETS: LazyLock<Arc<BTreeMap<&'static str, Asset>>> = LazyLock::new(|| {
    let own = FILES.iter().copied();
    let placeholder = FILES.iter().all(|(name, _)| *name != INDEX);
    let all = own.chain(placeholder.then_some((INDEX, PLACEHOLDER)));
    let assets = all.map(|(name, content)| {
        let etag = format!("W/\"{}\"", Hash::of(&[content]).short());
        let gzipped = OnceCell::new();
        (name, Asset { kind: kind(name), content, etag, hashed: is_hashed(name), gzipped })
    });
    Arc::new(assets.collect())
});

fn kind(name: &str) -> &'static str {
    match name.rsplit_once('.').map_or("", |(_, end)| end) {
        "html" => "text/html; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "json" | "map" | "webmanifest" => "application/json",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "ico" => "image/x-icon",
        "woff2" => "font/woff2",
        "txt" => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}

/// As bundlers name files whose content never changes: `assets/main-3fA9x0Qz.js`.
fn is_hashed(name: &str) -> bool {
    let name = name.strip_prefix(GUESTS).unwrap_or(name);
    let Some(file) = name.strip_prefix("assets/") else { return false };
    let Some((stem, _)) = file.rsplit_once('.') else { return false };
    let hash = stem.rsplit_once(['-', '.']).map_or("", |(_, hash)| hash);
    hash.len() >= 8 && hash.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'_')
}

/// A file of the console; anything unknown is a problem, never the front page.
pub(crate) async fn serve(request: Request) -> Response {
    let path = request.uri().path().trim_start_matches('/');
    let name = if path.is_empty() { INDEX } else { path }.to_owned();
    serve_file(&name, request).await
}

/// A service worker lies beside its page, because it may serve nothing above its own folder.
pub(crate) async fn guest_page(
    Path((_, page)): Path<(String, String)>,
    request: Request,
) -> Response {
    let ending = if page.ends_with("-worker.js") { "" } else { ".html" };
    serve_file(&format!("{GUESTS}{page}{ending}"), request).await
}

pub(crate) async fn guest_asset(
    Path((_, file)): Path<(String, String)>,
    request: Request,
) -> Response {
    serve_file(&format!("{GUESTS}assets/{file}"), request).await
}

/// The name is a key of the table, so `..` in it leads nowhere.
async fn serve_file(name: &str, request: Request) -> Response {
    let Some(asset) = ASSETS.get(name) else {
        return Problem::nothing_here().into_response();
    };
    if !matches!(*request.method(), Method::GET | Method::HEAD) {
        return Problem::method().into_response();
    }
    let cache = match asset.hashed {
        true => "public, max-age=31536000, immutable",
        false => "no-cache",
    };
    let headers = [
        (header::CONTENT_TYPE, asset.kind),
        (header::CACHE_CONTROL, cache),
        (header::ETAG, asset.etag.as_str()),
        (header::VARY, "accept-encoding"),
    ];
    let held = request.headers().get(header::IF_NONE_MATCH);
    if held.is_some_and(|held| held.as_bytes() == asset.etag.as_bytes()) {
        return (StatusCode::NOT_MODIFIED, headers).into_response();
    }
    let is_worthwhile = asset.content.len() >= GZIP_MIN_BYTES && accepts_gzip(request.headers());
    if is_worthwhile && let Some(packed) = asset.gzipped().await {
        return (headers, [(header::CONTENT_ENCODING, "gzip")], packed).into_response();
    }
    (headers, asset.content).into_response()
}

#[cfg(test)]
mod tests {
    use axum::body::{Body, to_bytes};
    use flate2::read::GzDecoder;

    use super::*;

    #[tokio::test]
    async fn a_guest_gets_no_file_of_the_console() {
        let named = |name: String| Path(("HQ".to_owned(), name));
        for name in ASSETS.keys().filter(|name| !name.starts_with(GUESTS)) {
            let bare = name.trim_start_matches("assets/").trim_end_matches(".html");
            for way in [bare.to_owned(), format!("../{bare}"), format!("../../{name}")] {
                let page = guest_page(named(way.clone()), Request::default()).await;
                assert_eq!(page.status(), StatusCode::NOT_FOUND, "{way}");
                if !ASSETS.contains_key(format!("guest/assets/{way}").as_str()) {
                    let asset = guest_asset(named(way.clone()), Request::default()).await;
                    assert_eq!(asset.status(), StatusCode::NOT_FOUND, "{way}");
                }
            }
        }
    }

    #[tokio::test]
    async fn a_large_file_is_compressed_only_for_clients_that_accept_it() {
        let (name, content) = FILES.iter().find(|one| one.1.len() >= GZIP_MIN_BYTES).unwrap();
        for (accepted, is_packed) in [("br, gzip", true), ("gzip;q=0", false), ("", false)] {
            let request = Request::get(format!("/{name}")).header("accept-encoding", accepted);
            let response = serve(request.body(Body::empty()).unwrap()).await;
            assert_eq!(response.headers().contains_key(header::CONTENT_ENCODING), is_packed);
            let mut body = to_bytes(response.into_body(), usize::MAX).await.unwrap().to_vec();
            if is_packed {
                GzDecoder::new(&std::mem::take(&mut body)[..]).read_to_end(&mut body).unwrap();
            }
            assert_eq!(body, *content);
        }
    }
}
