//! Lists, issues and revokes the tokens of programs. A secret is in one answer and nowhere else.

use std::collections::BTreeSet;

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::{mint, random_bytes, wall};
use weir_core::records::RecordChange;
use weir_core::state::Core;
use weir_http::decision::{applied_here, author, decide};
use weir_http::problem::Problem;
use weir_http::signed_by::SignedBy;
use weir_model::cluster::decision::Decision;
use weir_model::id::{ApiArea, ApiTokenName, PersonId, RecordId};
use weir_model::text;
use weir_rules::api_token::{ApiSecret, ApiTokenState, NewApiToken};

use crate::api_tokens::{ApiTokenEvent, ApiTokenRecord};
use crate::state::Shared;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ApiTokenList {
    pub(crate) tokens: Vec<ApiTokenLine>,
    /// The areas that a token can name.
    pub(crate) areas: Vec<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct ApiTokenLine {
    pub(crate) name: ApiTokenName,
    pub(crate) person: PersonId,
    pub(crate) may_write: bool,
    /// An empty list stands for all areas.
    pub(crate) areas: BTreeSet<ApiArea>,
    pub(crate) expires_ms: u64,
    pub(crate) state: ApiTokenState,
    issued: SignedBy,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct IssuedApiToken {
    name: ApiTokenName,
    pub(crate) secret: ApiSecret,
    pub(crate) expires_ms: u64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct RevokedApiToken {
    name: ApiTokenName,
}

pub(crate) async fn list(State(api): Shared) -> Json<ApiTokenList> {
    let state = api.consensus.view().borrow().state.clone();
    let tokens = state.api_tokens.iter().map(|(name, token)| ApiTokenLine {
        name: name.clone(),
        person: token.grant.person.clone(),
        may_write: token.grant.may_write,
        areas: token.grant.areas.clone(),
        expires_ms: token.grant.expires.0,
        state: ApiTokenState::of(token, wall()),
        issued: SignedBy::new(&state.directory, token.issued, token.issued_by.as_ref()),
    });
    let areas = api.tokens.areas().into_iter().map(str::to_owned).collect();
    Json(ApiTokenList { tokens: tokens.collect(), areas })
}

pub(crate) async fn issue(
    State(api): Shared,
    headers: HeaderMap,
    Json(new): Json<NewApiToken>,
) -> Result<Json<IssuedApiToken>, Problem> {
    // The name is a segment of the path that revokes it, and browsers resolve `.` and `..`.
    if !new.name.as_str().starts_with(char::is_alphanumeric) {
        let detail = text!("名称须以字母或数字开头", "a name begins with a letter or a digit");
        return Err(Problem::bad_request(detail));
    }
    let secret = ApiSecret::new(random_bytes().map_err(|_| Problem::no_randomness())?);
    let grant = new.grant(&secret, &api.directory(), &api.tokens.areas(), wall());
    let grant = grant.map_err(Problem::against_rule)?;
    let issued = IssuedApiToken { name: new.name.clone(), secret, expires_ms: grant.expires.0 };
    let event = ApiTokenEvent::Issued { name: new.name.clone(), person: new.person };
    carry_out(&api, headers, Decision::IssueApiToken { name: new.name, grant }, event).await?;
    Ok(Json(issued))
}

pub(crate) async fn revoke(
    State(api): Shared,
    Path(name): Path<ApiTokenName>,
    headers: HeaderMap,
) -> Result<Json<RevokedApiToken>, Problem> {
    let event = ApiTokenEvent::Revoked { name: name.clone() };
    carry_out(&api, headers, Decision::RevokeApiToken { name: name.clone() }, event).await?;
    Ok(Json(RevokedApiToken { name }))
}

async fn carry_out(
    core: &Core,
    mut headers: HeaderMap,
    decision: Decision,
    event: ApiTokenEvent,
) -> Result<(), Problem> {
    if core.consensus.view().borrow().state.level() < decision.level() {
        return Err(Problem::not_upgraded(text!(
            "使用 API 令牌前，请先执行 weir upgrade finish",
            "run weir upgrade finish before you use API tokens"
        )));
    }
    // A remembered answer would confirm a secret that was never stored. The name keeps a repeated
    // request from making a second token.
    headers.remove("idempotency-key");
    let id = RecordId(mint().map_err(|_| Problem::no_randomness())?);
    let line = RecordChange::<ApiTokenRecord>::new(id, event).by(author(core, &headers)?.person);
    let (index, _) = decide(core, &headers, decision).await?;
    core.records.write_or_log(line).await;
    applied_here(core, index).await;
    Ok(())
}
