//! Emergency mode, and what a person may do to calls of others.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::state::Core;
use weir_http::decision::author;
use weir_http::input::SwitchChange;
use weir_http::problem::Problem;
use weir_http::signed_by::SignedBy;
use weir_model::directory::SupervisionVerb;

use crate::state::Shared;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct EmergencySite {
    pub site: String,
    pub since_ms: u64,
    pub who: Option<String>,
    pub name: Option<String>,
}

/// The sites at which it is on, as far as this node knows.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "EmergencyMode")]
pub struct EmergencyModeAnswer {
    pub sites: Vec<EmergencySite>,
}

#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct SupervisionAnswer {
    verbs: Vec<SupervisionVerb>,
}

pub fn shown(core: &Core) -> EmergencyModeAnswer {
    let (directory, modes) = (core.directory(), core.records.emergency_modes().borrow().clone());
    let sites = modes.iter().map(|(site, mode)| {
        let SignedBy { at_ms, who, name } =
            SignedBy::new(&directory, mode.since, mode.who.as_ref());
        EmergencySite { site: site.to_string(), since_ms: at_ms, who, name }
    });
    EmergencyModeAnswer { sites: sites.collect() }
}

pub(crate) async fn show(State(api): Shared) -> Json<EmergencyModeAnswer> {
    Json(shown(&api))
}

pub(crate) async fn set(
    State(api): Shared,
    Path(site): Path<String>,
    headers: HeaderMap,
    Json(SwitchChange { on }): Json<SwitchChange>,
) -> Result<Json<EmergencyModeAnswer>, Problem> {
    let site = weir_http::input::known_site(&api.directory(), &site)?;
    let who = author(&api, &headers)?.person;
    api.records.set_emergency_mode(&site, &api.directory(), on, who).await?;
    Ok(Json(shown(&api)))
}

/// Which keys a console shows; each use is judged by itself.
pub(crate) async fn supervision(
    State(api): Shared,
    headers: HeaderMap,
) -> Result<Json<SupervisionAnswer>, Problem> {
    let (directory, who) = (api.directory(), author(&api, &headers)?.person);
    let person = who.and_then(|who| directory.people.get(&who));
    let verbs = person.map(|person| directory.supervision_verbs(person)).unwrap_or_default();
    Ok(Json(SupervisionAnswer { verbs }))
}
