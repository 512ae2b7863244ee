//! Lines to other networks: how they stand, their passwords, and giving all numbers back to the
//! exchange that Weir takes over from. It refuses to show a password again.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_http::directory_edit::{self, Edit, Edited};
use weir_http::problem::Problem;
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::{Change, ChangeSet, Directory, ExtensionRecord, Record, Trunk};
use weir_model::id::Extension;
use weir_model::text;
use weir_model::vocabulary;
use weir_sip::{CarrierStatus, LineState};

use crate::problems;
use crate::state::{ExchangeApi, Shared};
use crate::telephony::Telephony;

/// One line, as `weir trunk list` prints it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Trunk")]
pub struct TrunkAnswer {
    pub number: String,
    pub site: String,
    pub name: String,
    /// `up`, `down`, `unknown` (nothing was heard yet), or `elsewhere`: another node has it.
    #[schemars(with = "TrunkStateWord")]
    pub state: String,
    /// Why it is down.
    pub said: Option<BilingualText>,
    /// Unix time.
    pub since_ms: Option<u64>,
    /// Unix time at which its servers were last asked, or its gateway last registered.
    pub checked_ms: Option<u64>,
    pub calls: u64,
    pub calls_max: u32,
    /// Numbers of the bureau that another exchange has behind it.
    pub extensions: Vec<String>,
    /// All of them are called there again.
    pub back: bool,
}

vocabulary!(TrunkStateWord: "up" "down" "unknown" "elsewhere");

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct TrunksAnswer {
    pub(crate) trunks: Vec<TrunkAnswer>,
}

/// Empty: there is none any more.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct TrunkPasswordRequest {
    pub(crate) password: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct TrunkPasswordSaved {
    /// Nodes of the site that learn it later.
    pub silent: Vec<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct BackRequest {
    pub(crate) back: bool,
}

fn word(state: LineState) -> &'static str {
    match state {
        LineState::Unknown => "unknown",
        LineState::Up => "up",
        LineState::Down(_) => "down",
    }
}

/// Why a line is down.
pub fn fault(state: LineState) -> Option<BilingualText> {
    let LineState::Down(fault) = state else { return None };
    Some(BilingualText::read(&fault.to_string()))
}

fn answer(
    telephony: Option<&Telephony>,
    carriers: &[CarrierStatus],
    (line, trunk): (&ExtensionRecord, Trunk),
    is_here: bool,
) -> TrunkAnswer {
    let number = line.number.to_string();
    let carrier = carriers.iter().find(|one| one.number == number);
    let registers = trunk.servers.is_empty();
    let is_up = || telephony.is_some_and(|one| one.sip.is_registered(&number));
    let registered_ms = || {
        let bindings = telephony.filter(|_| is_here && registers)?.sip.bindings().borrow().clone();
        bindings.iter().filter(|one| one.number == number).map(|one| one.refreshed_unix_ms).max()
    };
    let state = match carrier {
        Some(carrier) => word(carrier.state),
        None if is_here && registers => {
            if is_up() {
                "up"
            } else {
                "down"
            }
        }
        None => "elsewhere",
    };
    TrunkAnswer {
        site: line.site.to_string(),
        name: trunk.name,
        state: state.into(),
        said: carrier.and_then(|carrier| fault(carrier.state)),
        since_ms: carrier.map(|carrier| carrier.since_unix_ms),
        checked_ms: carrier.and_then(|one| Some(one.checked?.at_ms)).or_else(registered_ms),
        calls: carrier.map_or(0, |carrier| carrier.calls as u64),
        calls_max: trunk.calls_max,
        extensions: trunk.extensions,
        back: trunk.back,
        number,
    }
}

pub fn shown(api: &ExchangeApi) -> Vec<TrunkAnswer> {
    let view = api.consensus.view().borrow().clone();
    let (directory, me) = (&view.state.directory, api.membership.node());
    let telephony = api.telephony.as_deref();
    let carriers = telephony.map(|one| one.sip.carriers().borrow().clone()).unwrap_or_default();
    let serves = api.duty.of(&api.config.site, &view.state.members) == Some(me);
    let lines = directory.sites.keys().flat_map(|site| directory.trunks_of(site));
    let lines = lines.map(|line| {
        let is_here = serves && line.0.site == api.config.site;
        answer(telephony, &carriers, line, is_here)
    });
    lines.collect()
}

pub(super) fn named(directory: &Directory, number: &str) -> Result<(Extension, Trunk), Problem> {
    let unknown = || problems::trunk_unknown(number);
    let number: Extension = number.parse().map_err(|_| unknown())?;
    let line = directory.extensions.get(&number).ok_or_else(unknown)?;
    let all = directory.trunks_of(&line.site);
    let found = all.into_iter().find(|(line, _)| line.number == number);
    found.map(|(_, trunk)| (number, trunk)).ok_or_else(unknown)
}

pub(super) async fn set_password(
    api: &ExchangeApi,
    number: &str,
    password: String,
) -> Result<TrunkPasswordSaved, Problem> {
    let directory = api.consensus.view().borrow().state.directory.clone();
    let (number, trunk) = named(&directory, number)?;
    let site = directory.extensions.get(&number).map(|line| line.site.clone());
    let telephony = api.telephony.as_ref().filter(|_| site.as_ref() == Some(&api.config.site));
    let Some(telephony) = telephony else {
        return Err(Problem::bad_request(text!(
            "线路 {number} 不在该节点上，请在其站点接有话机的节点上执行",
            "the node does not have line {number}; run this at one that has its site's telephones"
        )));
    };
    if trunk.account.is_none() {
        return Err(Problem::bad_request(text!(
            "线路 {number} 没有 account，无须密码；向本站注册的网关用 weir secret make",
            "{number} has no `account` and needs no password; a gateway that registers here gets \
             one from weir secret make"
        )));
    }
    let saved = telephony.trunk_passwords.set(&api.sites, number, password).await;
    let silent = saved.map_err(Problem::bad_request)?;
    Ok(TrunkPasswordSaved { silent })
}

/// All numbers of another exchange are called there again, or wherever their telephone is.
pub(crate) async fn set_back(
    State(api): Shared,
    Path(number): Path<String>,
    headers: HeaderMap,
    Json(request): Json<BackRequest>,
) -> Result<Json<Edited>, Problem> {
    let directory = api.consensus.view().borrow().state.directory.clone();
    let (number, trunk) = named(&directory, &number)?;
    if !trunk.is_exchange() {
        return Err(Problem::bad_request(text!(
            "线路 {number} 没有填 extensions，不通往其他交换机",
            "{number} has no `extensions`, so it does not lead to another exchange"
        )));
    }
    let changed = Trunk { back: request.back, ..trunk }.resource(&number);
    let record = changed.ok_or_else(|| Problem::internal("a line has no form"))?;
    let changes = ChangeSet { changes: vec![Change::Put(Record::Resource(record))] };
    let edit = Edit { based_on: directory.version, changes, note: String::new() };
    directory_edit::propose(&api, &headers, edit).await
}
