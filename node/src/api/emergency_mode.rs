//! Emergency mode, and what a person may do to calls of others.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use serde::{Deserialize, Serialize};
use weir_model::directory::SupervisionVerb;

use super::decision::author;
use super::problem::Problem;
use super::state_duty::Shared;
use crate::http::input::SwitchChange;
use crate::http::signed_by::SignedBy;
use crate::state::Core;

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct EmergencySite {
    pub(crate) site: String,
    pub(crate) since_ms: u64,
    pub(crate) who: Option<String>,
    pub(crate) name: Option<String>,
}

/// The sites at which it is on, as far as this node knows.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct EmergencyModeAnswer {
    pub(crate) sites: Vec<EmergencySite>,
}

#[derive(Debug, Serialize)]
pub(crate) struct SupervisionAnswer {
    verbs: Vec<SupervisionVerb>,
}

pub(crate) fn shown(core: &Core) -> EmergencyModeAnswer {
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
    let site = crate::http::input::known_site(&api.directory(), &site)?;
    let who = author(&api, &headers)?.person;
    api.records.set_emergency_mode((&site, &api.directory()), on, who).await?;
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
