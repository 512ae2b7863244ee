//! Lets in programs that bring an API token (RFC 6750). It checks the token and its scope; the
//! rights of its person are then judged as for any other request. A token never gets a session.

use std::sync::Arc;
use std::time::Duration;

use axum::body::Body;
use axum::extract::Request;
use axum::http::{HeaderMap, HeaderValue, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use futures_util::StreamExt;
use tokio::time::timeout;
use weir_admin::api_tokens::TokenOutcome;
use weir_core::clock_and_random::wall;
use weir_core::host::access_log::Entry;
use weir_core::state::Core;
use weir_http::problem::Problem;
use weir_listener::ConnectionSlot;
use weir_model::cluster::State;
use weir_model::cluster::api_tokens::ApiGrant;
use weir_model::id::Hash;
use weir_model::text;
use weir_rules::api_token::{ApiSecret, check_scope};

use crate::problems;
use crate::server::Source;
use crate::session::has_a_role;
use crate::state::Web;

/// How often a stream looks at the wall clock, which may be set.
const EXPIRY_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// The hash of the token that a request came with, for what outlives the request.
#[derive(Clone, Copy)]
pub(crate) struct ShownToken(pub(crate) Hash);

/// Takes the secret out of a request, so that no handler sees it, and returns its hash.
pub(crate) fn take_secret(headers: &mut HeaderMap) -> Option<Hash> {
    let value = headers.remove(header::AUTHORIZATION)?;
    Some(ApiSecret::from_authorization(value.to_str().ok()?)?.hash())
}

/// Answers a request with a token. A route that is closed to tokens has no `area`.
pub(crate) async fn serve(
    web: &Web,
    secret: Hash,
    area: Option<&str>,
    mut request: Request,
    next: Next,
) -> Response {
    let from = request.extensions().get::<Source>().map(|source| source.0.to_string());
    let from = from.unwrap_or_default();
    let state = web.core.consensus.view().borrow().state.clone();
    let Some((name, token)) = state.api_token(&secret) else {
        // It is not logged, or any stranger could push the other lines out of the log.
        web.admin.tokens.count(TokenOutcome::Unknown);
        return invalid();
    };
    let Ok(person) = HeaderValue::from_str(token.grant.person.as_str()) else { return invalid() };
    request.headers_mut().insert("weir-as", person);
    request.extensions_mut().insert(name.clone());
    request.extensions_mut().insert(ShownToken(secret));
    let response = if let Some(refusal) = refusal(&state, &token.grant, area, &request) {
        web.core.access.write(Entry::refusal(from, &request, refusal.status()));
        refusal
    } else {
        if let Some(slot) = request.extensions().get::<Arc<ConnectionSlot>>() {
            slot.keep();
        }
        web.core.access.around(from, request, next).await
    };
    web.admin.tokens.count(match response.status() {
        StatusCode::UNAUTHORIZED => TokenOutcome::Expired,
        StatusCode::FORBIDDEN => TokenOutcome::Denied,
        _ => TokenOutcome::Accepted,
    });
    if response.headers().get(header::CONTENT_TYPE).is_none_or(|kind| kind != "text/event-stream") {
        return response;
    }
    let end = ended(web.core.clone(), secret);
    response.map(|body| Body::from_stream(body.into_data_stream().take_until(end)))
}

fn refusal(
    state: &State,
    grant: &ApiGrant,
    area: Option<&str>,
    request: &Request,
) -> Option<Response> {
    if grant.expires <= wall() {
        return Some(invalid());
    }
    if !has_a_role(&grant.person, state) {
        return Some(problems::no_role(&grant.person).into_response());
    }
    let outside = check_scope(grant, area, !request.method().is_safe()).err()?;
    let challenge = [(header::WWW_AUTHENTICATE, r#"Bearer error="insufficient_scope""#)];
    Some((challenge, Problem::against_rule(outside)).into_response())
}

/// The answer to a request with neither a session nor a token (RFC 6750 §3). If it has some other
/// `Authorization`, its sender has probably miswritten the header.
pub(crate) fn challenge(has_authorization: bool) -> Response {
    let mut problem = Problem::not_signed_in();
    if has_authorization {
        problem.detail = text!(
            "请登录，或按此格式发送 API 令牌：Authorization: Bearer weir_api_…",
            "sign in, or send an API token as Authorization: Bearer weir_api_…"
        );
    }
    ([(header::WWW_AUTHENTICATE, "Bearer")], problem).into_response()
}

fn invalid() -> Response {
    let title = text!("API 令牌无效", "invalid API token");
    let detail = text!(
        "此令牌不存在、已过期或已吊销；请向管理员申请新令牌",
        "this token is unknown, expired or revoked; ask an administrator for a new one"
    );
    let problem = Problem::new(StatusCode::UNAUTHORIZED, "api-token-invalid", title, detail);
    ([(header::WWW_AUTHENTICATE, r#"Bearer error="invalid_token""#)], problem).into_response()
}

/// Returns when the token is revoked or expires, or its person has no role left.
pub(crate) async fn ended(core: Arc<Core>, secret: Hash) {
    let mut view = core.consensus.view();
    let holds = |state: &State| {
        let grant = state.api_token(&secret).map(|(_, token)| &token.grant);
        grant.is_some_and(|grant| wall() < grant.expires && has_a_role(&grant.person, state))
    };
    while holds(&view.borrow_and_update().state) {
        if let Ok(Err(_)) = timeout(EXPIRY_CHECK_INTERVAL, view.changed()).await {
            return;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_program_with_a_miswritten_header_is_told_the_form() {
        for has_authorization in [false, true] {
            let answer = challenge(has_authorization);
            assert_eq!(answer.headers()[header::WWW_AUTHENTICATE], "Bearer");
            let body = axum::body::to_bytes(answer.into_body(), usize::MAX).await.unwrap();
            let body = String::from_utf8_lossy(&body);
            assert_eq!(body.contains("Bearer weir_api_"), has_authorization);
        }
    }
}
