//! People's passwords, set by an administrator. The password comes once, and goes no further than
//! its hash.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::password::{Password, Unchecked};
use weir_http::decision::{applied_here, decide};
use weir_http::problem::Problem;
use weir_model::cluster::decision::{Decision, Outcome};
use weir_model::id::PersonId;

use crate::problems;
use crate::state::Shared;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct NewPassword {
    pub(crate) password: Password,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct PasswordSet {
    pub(crate) index: u64,
}

#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct Accounts {
    /// The people who have a password.
    with_password: Vec<PersonId>,
}

pub(crate) async fn accounts(State(api): Shared) -> Json<Accounts> {
    let with_password = api.consensus.view().borrow().state.passwords.keys().cloned().collect();
    Json(Accounts { with_password })
}

pub(crate) async fn set_password(
    State(api): Shared,
    Path(person): Path<String>,
    headers: HeaderMap,
    Json(new): Json<NewPassword>,
) -> Result<Json<PasswordSet>, Problem> {
    let unknown = || Problem::person_unknown(&person);
    let id: PersonId = person.parse().map_err(|_| unknown())?;
    let known = api.consensus.view().borrow().state.directory.people.contains_key(&id);
    if !known {
        return Err(unknown());
    }
    if !new.password.is_long_enough() {
        return Err(problems::password_length());
    }
    let phc = api.passwords.hash(new.password).await.map_err(|error| match error {
        Unchecked::Busy => Problem::busy(error),
        Unchecked::Failed(_) => Problem::internal(error),
    })?;
    match decide(&api, &headers, Decision::SetPassword { person: id, phc }).await? {
        (index, Outcome::PasswordSet) => {
            applied_here(&api, index).await;
            Ok(Json(PasswordSet { index }))
        }
        (_, other) => Err(Problem::internal(format!("{other:?}"))),
    }
}
