//! The routes of outside lines that the node of the line's site carries out.

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use serde::{Deserialize, Serialize};
use serde_json::json;
use weir_http::problem::Problem;
use weir_http::site_job::{AtSite, JobResult, SiteJob, at_site};
use weir_model::id::PersonId;

use super::trunk_test::{self, TrunkTested};
use super::trunks::{self, TrunkPasswordRequest, TrunkPasswordSaved, TrunksAnswer};
use crate::state::{ExchangeApi, Shared};

/// It has no `Debug`, so that it cannot be logged.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum TrunkJob {
    List,
    Password { number: String, password: String },
    Test { number: String },
}

impl SiteJob for TrunkJob {
    type State = ExchangeApi;
    const KIND: u8 = 147;

    fn only_reads(&self) -> bool {
        matches!(self, Self::List)
    }

    fn needs_devices(&self) -> bool {
        !matches!(self, Self::Password { .. })
    }

    async fn run(self, api: &ExchangeApi, _: Option<PersonId>) -> JobResult {
        Ok(match self {
            Self::List => {
                let mut trunks = trunks::shown(api);
                trunks.retain(|line| line.site == api.config.site.as_str());
                json!(TrunksAnswer { trunks })
            }
            Self::Password { number, password } => {
                json!(trunks::set_password(api, &number, password).await?)
            }
            Self::Test { number } => json!(trunk_test::test(api, &number).await?),
        })
    }
}

fn site_of(api: &ExchangeApi, number: &str) -> Option<String> {
    api.directory().extensions.get(number).map(|line| line.site.to_string())
}

pub(crate) async fn list(
    State(api): Shared,
    Query(AtSite { site }): Query<AtSite>,
    headers: HeaderMap,
) -> Result<Json<TrunksAnswer>, Problem> {
    if site.is_none() {
        return Ok(Json(TrunksAnswer { trunks: trunks::shown(&api) }));
    }
    at_site(&*api, site.as_deref(), &headers, TrunkJob::List).await
}

pub(crate) async fn set_password(
    State(api): Shared,
    Path(number): Path<String>,
    headers: HeaderMap,
    Json(TrunkPasswordRequest { password }): Json<TrunkPasswordRequest>,
) -> Result<Json<TrunkPasswordSaved>, Problem> {
    let site = site_of(&api, &number);
    at_site(&*api, site.as_deref(), &headers, TrunkJob::Password { number, password }).await
}

pub(crate) async fn test(
    State(api): Shared,
    Path(number): Path<String>,
    headers: HeaderMap,
) -> Result<Json<TrunkTested>, Problem> {
    let site = site_of(&api, &number);
    at_site(&*api, site.as_deref(), &headers, TrunkJob::Test { number }).await
}
