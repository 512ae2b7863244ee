//! Passwords of devices: made here, shown once, kept only as hashes. It refuses
//! to show one again, and to overwrite one that was not named.

use std::collections::BTreeSet;

use axum::Json;
use axum::extract::State;
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random;
use weir_core::numbers::devices;
use weir_http::decision::{applied_here, decide};
use weir_http::problem::Problem;
use weir_media::secret;
use weir_model::cluster::decision::Decision;
use weir_model::cluster::{SECRETS_AT_ONCE, SipSecret, State as Agreed};
use weir_model::directory::Endpoint;
use weir_model::id::{Extension, SiteId};
use weir_model::text;

use crate::state::Shared;

/// Which numbers get a new password.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SecretsRequest {
    /// Every device of the site that has none yet.
    pub(crate) site: Option<String>,
    /// These, whether or not they have one.
    #[serde(default)]
    pub(crate) numbers: Vec<String>,
}

/// What a device is set up with. Shown once.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct NewSecret {
    pub(crate) number: String,
    pub(crate) password: String,
}

pub(crate) async fn make(
    State(api): Shared,
    headers: HeaderMap,
    Json(wanted): Json<SecretsRequest>,
) -> Result<Json<Vec<NewSecret>>, Problem> {
    let numbers = {
        let view = api.consensus.view().borrow().clone();
        choose(&view.state, &wanted)?
    };
    let mut made = Vec::new();
    let mut secrets = Vec::new();
    for number in numbers {
        let dice = clock_and_random::mint().map_err(|_| Problem::no_randomness())?;
        let password = secret::password(dice);
        let (md5, sha256) = secret::hashes(number.as_str(), &password);
        secrets.push((number.clone(), SipSecret { md5, sha256 }));
        made.push(NewSecret { number: number.into(), password });
    }
    if !secrets.is_empty() {
        // Passwords are new each time, so no answer to an earlier request is theirs.
        let mut headers = headers;
        headers.remove("idempotency-key");
        let (index, _) = decide(&api, &headers, Decision::Secrets { secrets }).await?;
        // A device that is refused once may not try again, so they work here before they are shown.
        applied_here(&api, index).await;
    }
    Ok(Json(made))
}

fn choose(agreed: &Agreed, wanted: &SecretsRequest) -> Result<BTreeSet<Extension>, Problem> {
    let bad = |what: &str| {
        Problem::bad_request(text!(
            "{what} 不是目录中的设备号码或站点",
            "{what} is no device's number or site of the directory"
        ))
    };
    let directory = &agreed.directory;
    let mut numbers = BTreeSet::new();
    if let Some(site) = &wanted.site {
        let site: SiteId = site.parse().map_err(|_| bad(site))?;
        if !directory.sites.contains_key(&site) {
            return Err(bad(site.as_str()));
        }
        let all = devices(directory, &site);
        numbers.extend(all.into_iter().filter(|number| !agreed.secrets.contains_key(number)));
    }
    for number in &wanted.numbers {
        let named: Extension = number.parse().map_err(|_| bad(number))?;
        match directory.endpoint(&named) {
            Some(Endpoint::Phone(_) | Endpoint::Speaker(..)) => drop(numbers.insert(named)),
            Some(Endpoint::Zone(_)) | None => return Err(bad(number)),
        }
    }
    match numbers.len() > SECRETS_AT_ONCE {
        true => Err(bad("> 1024")),
        false => Ok(numbers),
    }
}
