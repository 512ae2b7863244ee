//! The routes of outlets. Each is carried out by the node of the site that it names.

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use serde::{Deserialize, Serialize};
use serde_json::json;
use weir_http::problem::Problem;
use weir_http::site_job::{AtSite, JobResult, SiteJob, at_site};
use weir_model::id::PersonId;

use super::outlets::{
    self, OutletAnswer, OutletRequest, OutletSaved, OutletTestRequest, OutletsAnswer,
};
use crate::state::{MessagesApi, Shared};

/// It has no `Debug`, so that it cannot be logged.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum OutletJob {
    List,
    Set { id: String, request: OutletRequest },
    Remove { id: String },
    Test { id: String, request: OutletTestRequest },
}

impl SiteJob for OutletJob {
    type State = MessagesApi;
    const KIND: u8 = 146;

    fn only_reads(&self) -> bool {
        matches!(self, Self::List)
    }

    fn needs_devices(&self) -> bool {
        false
    }

    async fn run(self, api: &MessagesApi, who: Option<PersonId>) -> JobResult {
        Ok(match self {
            Self::List => json!(outlets::list(api)),
            Self::Set { id, request } => json!(outlets::set(api, &id, who, request).await?),
            Self::Remove { id } => json!(outlets::remove(api, &id, who).await?),
            Self::Test { id, request } => json!(outlets::test(api, &id, who, request).await?),
        })
    }
}

pub(crate) async fn list(
    State(api): Shared,
    Query(AtSite { site }): Query<AtSite>,
    headers: HeaderMap,
) -> Result<Json<OutletsAnswer>, Problem> {
    at_site(&*api, site.as_deref(), &headers, OutletJob::List).await
}

pub(crate) async fn set(
    State(api): Shared,
    Path(id): Path<String>,
    Query(AtSite { site }): Query<AtSite>,
    headers: HeaderMap,
    Json(request): Json<OutletRequest>,
) -> Result<Json<OutletSaved>, Problem> {
    at_site(&*api, site.as_deref(), &headers, OutletJob::Set { id, request }).await
}

pub(crate) async fn remove(
    State(api): Shared,
    Path(id): Path<String>,
    Query(AtSite { site }): Query<AtSite>,
    headers: HeaderMap,
) -> Result<Json<OutletSaved>, Problem> {
    at_site(&*api, site.as_deref(), &headers, OutletJob::Remove { id }).await
}

pub(crate) async fn test(
    State(api): Shared,
    Path(id): Path<String>,
    Query(AtSite { site }): Query<AtSite>,
    headers: HeaderMap,
    Json(request): Json<OutletTestRequest>,
) -> Result<Json<OutletAnswer>, Problem> {
    at_site(&*api, site.as_deref(), &headers, OutletJob::Test { id, request }).await
}
