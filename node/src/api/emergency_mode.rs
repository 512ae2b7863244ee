//! Emergency mode, and what a person may do to calls of others.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use serde::{Deserialize, Serialize};
use weir_model::directory::SupervisionVerb;

use super::Problem;
use super::alarms::SignedBy;
use super::decision::{Shared, author};
use crate::node::Node;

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

#[derive(Debug, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct SwitchChange {
    pub(crate) on: bool,
}

#[derive(Debug, Serialize)]
pub(crate) struct SupervisionAnswer {
    verbs: Vec<SupervisionVerb>,
}

pub(crate) fn shown(node: &Node) -> EmergencyModeAnswer {
    let (directory, modes) = (node.directory(), node.records.emergency_modes().borrow().clone());
    let sites = modes.iter().map(|(site, mode)| {
        let SignedBy { at_ms, who, name } =
            SignedBy::new(&directory, mode.since, mode.who.as_ref());
        EmergencySite { site: site.to_string(), since_ms: at_ms, who, name }
    });
    EmergencyModeAnswer { sites: sites.collect() }
}

pub(crate) async fn show(State(node): Shared) -> Json<EmergencyModeAnswer> {
    Json(shown(&node))
}

pub(crate) async fn set(
    State(node): Shared,
    Path(site): Path<String>,
    headers: HeaderMap,
    Json(SwitchChange { on }): Json<SwitchChange>,
) -> Result<Json<EmergencyModeAnswer>, Problem> {
    let site = super::shifts::known_site(&node.directory(), &site)?;
    let who = author(&node, &headers)?.person;
    node.records.set_emergency_mode((&site, &node.directory()), on, who).await?;
    Ok(Json(shown(&node)))
}

/// Which keys a console shows; each use is judged by itself.
pub(crate) async fn supervision(
    State(node): Shared,
    headers: HeaderMap,
) -> Result<Json<SupervisionAnswer>, Problem> {
    let (directory, who) = (node.directory(), author(&node, &headers)?.person);
    let person = who.and_then(|who| directory.people.get(&who));
    let verbs = person.map(|person| directory.supervision_verbs(person)).unwrap_or_default();
    Ok(Json(SupervisionAnswer { verbs }))
}
