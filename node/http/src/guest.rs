//! Guests: people and devices without a session, on a site's Wi-Fi or beyond an edge. Their router
//! takes only [`GuestRoute`]s, which only [`guest`](crate::route::guest) leads to.

use std::io;
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::body::{Body, HttpBody};
use axum::extract::{DefaultBodyLimit, FromRequestParts, Request, State};
use axum::http::request::Parts;
use axum::http::{HeaderName, HeaderValue, header};
use axum::middleware::{Next, from_fn, from_fn_with_state, map_response};
use axum::response::{IntoResponse, Response};
use axum::routing::MethodRouter;
use futures_util::future::BoxFuture;
use futures_util::{StreamExt, stream};
use http_body_util::Limited;
use tokio::time::{Instant, timeout};
use weir_model::id::SiteId;
use weir_model::text;

use crate::problem::Problem;
use crate::{problem_layer, unread_body};

/// How long a body may stand still.
const BODY_TIMEOUT: Duration = Duration::from_secs(20);
/// A body that is slower than this in the long run only holds a place. It is 8 kbit/s.
const BODY_BYTE_DURATION: Duration = Duration::from_millis(1);

const ANSWER_HEADERS: [(&str, &str); 6] = [
    (
        "content-security-policy",
        "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data: blob:; \
         connect-src 'self'; media-src 'self' blob: mediastream:; base-uri 'none'; \
         form-action 'none'; frame-ancestors 'none'",
    ),
    ("permissions-policy", "camera=(self), microphone=(self), geolocation=(self)"),
    ("x-content-type-options", "nosniff"),
    ("referrer-policy", "no-referrer"),
    ("cross-origin-opener-policy", "same-origin"),
    ("cross-origin-resource-policy", "same-origin"),
];

/// The way for WebRTC through one edge.
pub trait WebrtcRelay: Send + Sync {
    /// Whether the edge has a port for WebRTC.
    fn is_open(&self) -> bool;

    /// Relays the session of this SDP answer, and returns the answer with the edge's candidates.
    fn relay(&self, answer: String) -> BoxFuture<'_, Result<String, Problem>>;
}

/// Who asks. A handler of a guests' route takes it as an argument.
#[derive(Clone)]
pub struct Guest {
    /// Beyond an edge it is the edge's word: good for limits and logs, never for a right.
    pub address: IpAddr,
    /// `None`: the guest has come to the node's own HTTPS.
    pub edge: Option<Arc<dyn WebrtcRelay>>,
}

impl Guest {
    /// Turns an SDP answer of this node into one that leads this guest to the session.
    pub async fn reachable(&self, answer: String) -> Result<String, Problem> {
        match &self.edge {
            Some(edge) => edge.relay(answer).await,
            None => Ok(answer),
        }
    }
}

impl<S: Sync> FromRequestParts<S> for Guest {
    type Rejection = Problem;

    async fn from_request_parts(parts: &mut Parts, _: &S) -> Result<Self, Problem> {
        parts.extensions.get().cloned().ok_or_else(Problem::nothing_here)
    }
}

/// A guests' route that has its state.
#[derive(Clone)]
pub struct GuestRoute {
    path: &'static str,
    handler: MethodRouter,
}

impl GuestRoute {
    pub(crate) fn new(path: &'static str, handler: MethodRouter, body_max_bytes: usize) -> Self {
        let handler = handler
            .route_layer(from_fn_with_state(body_max_bytes, bound_body))
            .route_layer(DefaultBodyLimit::disable());
        Self { path, handler }
    }
}

/// Where the guests' paths of a site begin.
pub fn base_path(site: &SiteId) -> String {
    format!("/g/{site}/")
}

/// All that guests reach. The server puts a [`Guest`] into the extensions of each request.
pub fn router(routes: impl IntoIterator<Item = GuestRoute>, site: &SiteId) -> Router {
    let add = |all: Router, route: GuestRoute| all.route(route.path, route.handler);
    let all = routes.into_iter().fold(Router::new(), add);
    all.fallback(async || Problem::nothing_here())
        .layer(from_fn_with_state(Arc::<str>::from(base_path(site)), admit))
        .layer(map_response(for_strangers))
        .layer(from_fn(problem_layer::everywhere))
        .layer(from_fn(unread_body::discard))
        .layer(map_response(mark_answer))
}

async fn admit(State(base): State<Arc<str>>, mut request: Request, next: Next) -> Response {
    if !request.uri().path().starts_with(&*base) {
        return Problem::nothing_here().into_response();
    }
    // Guests have no cookie to abuse, but a foreign page could lend its visitors' addresses to a
    // flood. `Host` is not compared with `Origin`, because an edge or a proxy stands between.
    let from = request.headers().get("sec-fetch-site");
    if !request.method().is_safe() && from.is_some_and(|from| from != "same-origin") {
        let why = text!(
            "请求来自其他网页；请直接打开收到的链接",
            "the request comes from another site's page; open the link that you were sent"
        );
        return Problem::denied(why).into_response();
    }
    // Shared code takes these for a person who has signed in.
    request.headers_mut().remove("weir-as");
    request.headers_mut().remove(header::COOKIE);
    next.run(request).await
}

async fn bound_body(State(most): State<usize>, request: Request, next: Next) -> Response {
    if !usize::try_from(request.body().size_hint().lower()).is_ok_and(|said| said <= most) {
        return Problem::too_large(most).into_response();
    }
    next.run(request.map(|body| Body::new(Limited::new(timely(body), most)))).await
}

/// Breaks the body off when it stands still or trickles.
fn timely(body: Body) -> Body {
    let first = Some((body.into_data_stream(), BODY_TIMEOUT));
    Body::from_stream(stream::unfold(first, |state| async move {
        let ((mut body, left), began) = (state?, Instant::now());
        match timeout(left, body.next()).await {
            Ok(None) => None,
            Ok(Some(Ok(piece))) => {
                let earned = BODY_BYTE_DURATION * u32::try_from(piece.len()).unwrap_or(u32::MAX);
                let left = (left.saturating_sub(began.elapsed()) + earned).min(BODY_TIMEOUT);
                Some((Ok(piece), Some((body, left))))
            }
            Ok(Some(Err(error))) => Some((Err(io::Error::other(error)), None)),
            Err(_) => Some((Err(io::ErrorKind::TimedOut.into()), None)),
        }
    }))
}

/// The usual answer to an unknown path points to the API, which guests cannot reach.
async fn for_strangers(response: Response) -> Response {
    if response.extensions().get().is_none_or(|said: &Problem| *said != Problem::nothing_here()) {
        return response;
    }
    let detail = text!(
        "没有这个地址，或尚未开放；请向发给你地址的人核对",
        "there is no such address, or it is not open; ask whoever gave it to you"
    );
    Problem { detail, ..Problem::nothing_here() }.into_response()
}

async fn mark_answer(mut response: Response) -> Response {
    let headers = response.headers_mut();
    for (name, value) in ANSWER_HEADERS {
        headers.insert(HeaderName::from_static(name), HeaderValue::from_static(value));
    }
    headers.remove(header::SET_COOKIE);
    headers.entry(header::CACHE_CONTROL).or_insert(HeaderValue::from_static("no-store"));
    response
}

#[cfg(test)]
mod tests {
    use axum::body::{Bytes, to_bytes};
    use axum::http::HeaderMap;
    use axum::routing::post;
    use hyper::service::Service;
    use hyper_util::service::TowerToHyperService;

    use super::*;

    const BODY_MAX_BYTES: usize = 100_000;

    async fn ask(path: &str, headers: &[(&str, &str)], body: Body) -> (u16, HeaderMap, String) {
        let echo = post(async |headers: HeaderMap, body: Bytes| {
            let names: Vec<_> = headers.keys().map(HeaderName::as_str).collect();
            ([(header::SET_COOKIE, "a=b")], format!("{} {}", names.join(","), body.len()))
        });
        let route = GuestRoute::new("/g/{site}/echo", echo, BODY_MAX_BYTES);
        let app = TowerToHyperService::new(router([route], &"HQ".parse().unwrap()));
        let request = headers.iter().fold(Request::post(path), |all, one| all.header(one.0, one.1));
        let (head, body) = app.call(request.body(body).unwrap()).await.unwrap().into_parts();
        let said = String::from_utf8(to_bytes(body, usize::MAX).await.unwrap().into()).unwrap();
        (head.status.as_u16(), head.headers, said)
    }

    #[tokio::test]
    async fn a_guest_is_nobody_and_reaches_only_this_site_from_its_own_pages() {
        let claims = [("weir-as", "chief"), ("cookie", "s=1"), ("authorization", "Bearer k")];
        let (status, headers, said) = ask("/g/HQ/echo", &claims, Body::empty()).await;
        assert_eq!((status, said.as_str()), (200, "authorization 0"));
        assert!(!headers.contains_key("set-cookie") && headers["cache-control"] == "no-store");
        assert!(headers["permissions-policy"].to_str().unwrap().contains("camera=(self)"));
        let (status, _, said) = ask("/g/R3/echo", &[], Body::empty()).await;
        assert!(status == 404 && !said.contains("/api/"), "{status} {said}");
        for (from, status) in [("same-origin", 200), ("same-site", 403), ("cross-site", 403)] {
            let answer = ask("/g/HQ/echo", &[("sec-fetch-site", from)], Body::empty()).await;
            assert_eq!(answer.0, status, "{from}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_slow_mobile_may_upload_but_no_body_trickles_or_outgrows_its_route() {
        let each_second = |bytes: usize, seconds: u64| {
            let began = Instant::now();
            Body::from_stream(stream::iter(0..seconds).then(move |nth| async move {
                let due = began + Duration::from_secs(nth);
                tokio::time::interval_at(due, Duration::from_secs(1)).tick().await;
                Ok::<_, io::Error>(vec![0; bytes])
            }))
        };
        let status = async |body| ask("/g/HQ/echo", &[], body).await.0;
        assert_eq!(status(each_second(1_500, 60)).await, 200);
        assert_eq!(status(each_second(10, 60)).await, 400);
        assert_eq!(status(each_second(2_000, 60)).await, 413);
        assert_eq!(status(vec![0; BODY_MAX_BYTES + 1].into()).await, 413);
    }
}
