//! What every request passes before a handler sees it: it is a browser's own
//! and no other site's, somebody is signed in, its body is whole and short. And
//! what every answer gets on its way out.

use std::sync::Arc;
use std::time::Duration;

use axum::body::{Body, HttpBody};
use axum::extract::{DefaultBodyLimit, Request, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header};
use axum::middleware::{Next, from_fn_with_state};
use axum::response::{IntoResponse, Response};
use axum::routing::MethodRouter;
use http_body_util::{BodyExt, LengthLimitError, Limited};
use tokio::time::timeout;
use weir_core::names::with_names;
use weir_http::problem::Problem;
use weir_listener::ConnectionSlot;
use weir_model::Text;

use crate::server::Source;
use crate::state::Web;
use crate::{bearer, problems};

/// How long a body may take to arrive.
const BODY_TIMEOUT: Duration = Duration::from_secs(20);

const CSP: &str = "default-src 'none'; script-src 'self'; style-src 'self'; \
                   img-src 'self' data: blob:; connect-src 'self'; font-src 'self'; \
                   media-src 'self' blob:; \
                   base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

/// Another site's page must not act in the name of who is signed in here. The
/// cookie is `SameSite=Strict`; this is the second lock. Programs that send
/// neither header have no cookie of anybody's either. A browser that says where a
/// request comes from is believed: a reverse proxy may have changed `Host`.
fn is_own(method: &Method, headers: &HeaderMap) -> bool {
    if method.is_safe() {
        return true;
    }
    let text = |name: &str| headers.get(name).map(|value| value.to_str().unwrap_or("?"));
    if let Some(site) = text("sec-fetch-site") {
        return site == "same-origin";
    }
    let host = text("host").unwrap_or_default();
    text("origin").is_none_or(|origin| {
        origin.strip_prefix("https://").is_some_and(|from| from.eq_ignore_ascii_case(host))
    })
}

pub(crate) async fn same_origin(request: Request, next: Next) -> Response {
    if is_own(request.method(), request.headers()) {
        next.run(request).await
    } else {
        problems::other_origin().into_response()
    }
}

/// Lets through who is signed in and holds a role, and writes down for whom. A request with an
/// API token is judged by the token alone, against the area of its route.
pub(crate) async fn signed_in(
    State((web, token_area)): State<(Arc<Web>, Option<&'static str>)>,
    mut request: Request,
    next: Next,
) -> Response {
    let has_authorization = request.headers().contains_key(header::AUTHORIZATION);
    if let Some(secret) = bearer::take_secret(request.headers_mut()) {
        return bearer::serve(&web, secret, token_area, request, next).await;
    }
    let state = web.core.consensus.view().borrow().state.clone();
    let Some(session) = web.session(request.headers()).await else {
        return bearer::challenge(has_authorization);
    };
    let from = request.extensions().get::<Source>().map(|source| source.0.to_string());
    let from = from.unwrap_or_default();
    let known = state.directory.people.get(&session.person);
    if known.is_none_or(|person| person.roles.is_empty()) {
        let (who, route) = (session.person.to_string(), (request.method(), request.uri().path()));
        web.core.access.refused(Some(who), from, route, StatusCode::FORBIDDEN);
        return problems::no_role(&session.person).into_response();
    }
    let Ok(person) = HeaderValue::from_str(session.person.as_str()) else {
        return Problem::not_signed_in().into_response();
    };
    if let Some(slot) = request.extensions().get::<Arc<ConnectionSlot>>() {
        slot.keep();
    }
    // Replaces whatever the browser sent: nobody speaks for another.
    request.headers_mut().insert("weir-as", person);
    request.extensions_mut().insert(session);
    let mut response = web.core.access.around(from, request, next).await;
    // This copy is sent only to a client that names its language, as the console does.
    if let Some(problem) = response.extensions_mut().get_mut::<Problem>() {
        problem.detail = Text::of(with_names(&state.directory, &problem.detail.clone().into()));
    }
    response
}

/// Lets no handler wait for a slow body, nor see one that is too long.
pub(crate) fn whole_bodies(handler: MethodRouter, max_bytes: usize) -> MethodRouter {
    // The framework has a limit of its own, which is lower.
    handler
        .route_layer(from_fn_with_state(max_bytes, whole_body))
        .route_layer(DefaultBodyLimit::disable())
}

async fn whole_body(State(most): State<usize>, request: Request, next: Next) -> Response {
    let (parts, body) = request.into_parts();
    if usize::try_from(body.size_hint().lower()).is_ok_and(|declared| declared <= most) {
        match timeout(BODY_TIMEOUT, Limited::new(body, most).collect()).await {
            Ok(Ok(whole)) => {
                let body = Body::from(whole.to_bytes());
                return next.run(Request::from_parts(parts, body)).await;
            }
            Ok(Err(error)) if error.is::<LengthLimitError>() => {}
            Ok(Err(_)) => return closing(Problem::body_broken()),
            Err(_) => return closing(Problem::body_slow()),
        }
    }
    closing(Problem::too_large(most))
}

/// Ends the connection with this answer.
fn closing(problem: Problem) -> Response {
    ([(header::CONNECTION, "close")], problem).into_response()
}

/// What browsers are told about every answer.
pub(crate) async fn headers(mut response: Response) -> Response {
    let headers = response.headers_mut();
    let fixed = [
        ("content-security-policy", CSP),
        ("x-content-type-options", "nosniff"),
        ("referrer-policy", "no-referrer"),
        ("cross-origin-opener-policy", "same-origin"),
        ("cross-origin-resource-policy", "same-origin"),
    ];
    for (name, value) in fixed {
        headers.insert(HeaderName::from_static(name), HeaderValue::from_static(value));
    }
    if headers.get(header::CONTENT_TYPE).is_some_and(|kind| kind == "text/event-stream") {
        // nginx would keep events back until it has a buffer full of them.
        headers.insert("x-accel-buffering", HeaderValue::from_static("no"));
    }
    let no_store = HeaderValue::from_static("no-store");
    headers.entry(header::CACHE_CONTROL).or_insert(no_store);
    response
}

#[cfg(test)]
mod tests {
    use axum::routing::post;
    use axum::{Json, Router};
    use hyper::service::Service;
    use hyper_util::service::TowerToHyperService;
    use weir_http::directory_edit::EDIT_MAX_BYTES;

    use super::*;

    fn may_act(fields: &[(&'static str, &'static str)]) -> bool {
        let field = |(name, value): &(&'static str, &'static str)| {
            (HeaderName::from_static(name), HeaderValue::from_static(value))
        };
        is_own(&Method::POST, &fields.iter().map(field).collect())
    }

    #[test]
    fn the_console_works_behind_a_proxy_that_changes_the_host_and_no_other_page_does() {
        let (proxied, own) = (("host", "10.3.0.2:8443"), ("origin", "https://desk.example"));
        assert!(may_act(&[proxied, own, ("sec-fetch-site", "same-origin")]));
        for site in ["cross-site", "same-site", "none"] {
            assert!(!may_act(&[proxied, own, ("sec-fetch-site", site)]), "{site}");
        }
        // Older browsers name only the page.
        assert!(may_act(&[("host", "Desk.example"), own]));
        assert!(!may_act(&[("host", "desk.example"), ("origin", "https://other.example")]));
        assert!(!may_act(&[("host", "desk.example"), ("origin", "http://desk.example")]));
    }

    #[tokio::test]
    async fn an_edit_of_the_directory_may_be_as_long_as_on_the_socket_and_no_longer() {
        let edit = post(async |Json(edit): Json<String>| edit.len().to_string());
        let routes = Router::new().route("/api/v1/directory", whole_bodies(edit, EDIT_MAX_BYTES));
        let app = TowerToHyperService::new(routes);
        let answer = async |bytes: usize| {
            let json = Json("x".repeat(bytes)).into_response();
            let (head, body) = json.into_parts();
            let mut request = Request::post("/api/v1/directory").body(body).unwrap();
            *request.headers_mut() = head.headers;
            let answer = app.call(request).await.unwrap();
            let (status, said) = (answer.status(), answer.into_body().collect().await.unwrap());
            (status, String::from_utf8(said.to_bytes().into()).unwrap())
        };
        let long = 31 << 20;
        assert_eq!(answer(long).await, (StatusCode::OK, long.to_string()));
        let (status, said) = answer(33 << 20).await;
        assert_eq!(status, StatusCode::PAYLOAD_TOO_LARGE);
        assert!(said.contains("分几次提交") && said.contains("send it in parts"), "{said}");
    }

    #[tokio::test]
    async fn a_proxy_is_told_to_keep_no_events_back() {
        let answer = |kind: &'static str| ([(header::CONTENT_TYPE, kind)], "").into_response();
        let events = headers(answer("text/event-stream")).await;
        assert_eq!(events.headers()["x-accel-buffering"], "no");
        let page = headers(answer("text/html")).await;
        assert!(!page.headers().contains_key("x-accel-buffering"));
    }
}
