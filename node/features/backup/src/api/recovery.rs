//! How far the site has come back from a lost disk, and confirming what is unknown.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::local_time::site_time;
use weir_core::state::Core;
use weir_core::{clock_and_random, fact_text};
use weir_dispatch::recovery::RecoveryEvent;
use weir_http::decision::author;
use weir_http::problem::{Problem, conflict};
use weir_http::rights::{may_command, readable_sites};
use weir_model::id::{RecordId, SiteId};
use weir_model::journal::{Fact, FactBody};
use weir_model::record::RecordState;
use weir_model::{codec, text};
use weir_ops::CopyCounts;
use weir_rules::gate_order::GateOrder;

use crate::state::{BackupApi, Shared};

const SERIAL_MAX: u32 = 99_999;
/// In one request.
const CONFIRMED_MAX: usize = 1_000;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "Recovery")]
pub(crate) struct RecoveryAnswer {
    pub(crate) site: SiteId,
    /// Earlier journals are being fetched.
    pub(crate) is_restoring: bool,
    /// `None`: the site has never lost a disk.
    pub(crate) lost: Option<LostSpan>,
    pub(crate) unknown: Vec<UnknownItem>,
    /// What the numbers of gate orders end in until the last one given is confirmed.
    pub(crate) number_suffix: Option<String>,
    pub(crate) may_confirm: bool,
    /// What a lost disk would cost this node now.
    #[serde(default)]
    pub(crate) safety: DataSafety,
}

/// What a lost disk would cost this node now.
#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
pub(crate) struct DataSafety {
    /// Files and settings that no other node has.
    pub(crate) single_copies: u64,
    /// Files and settings of the site that are not at this node.
    pub(crate) missing_copies: u64,
    pub(crate) has_daily_backup: bool,
    /// The age of the last good backup; `None`: there is none.
    pub(crate) backup_age_s: Option<u64>,
    pub(crate) has_backup_failed: bool,
    /// The cluster has one node, and its backup counts as the second copy.
    #[serde(default)]
    pub(crate) relies_on_backup: bool,
}

fn safety(api: &BackupApi) -> DataSafety {
    let status = api.backup.status();
    let copies = api.copies.metrics(&status);
    let backup = status.condition(clock_and_random::wall());
    let sum =
        |one: CopyCounts| one.recordings + one.voicemail + one.faxes + one.pictures + one.settings;
    DataSafety {
        single_copies: sum(copies.single),
        missing_copies: sum(copies.missing),
        has_daily_backup: backup.is_configured,
        backup_age_s: backup.age_s,
        has_backup_failed: backup.fault.is_some(),
        relies_on_backup: api.copies.relies_on(&status),
    }
}

/// What the site did in this time is in no journal.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct LostSpan {
    /// The last fact that another site had.
    pub(crate) after: String,
    pub(crate) from_ms: u64,
    pub(crate) until_ms: u64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct UnknownItem {
    pub(crate) id: String,
    pub(crate) kind: String,
    /// When the last known event of the item happened.
    pub(crate) at_ms: u64,
    pub(crate) text_zh: String,
    pub(crate) text_en: String,
}

#[derive(Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
pub(crate) struct RecoveryConfirmation {
    pub(crate) records: Vec<String>,
    /// The serial number of this year's last gate order from the site; 0: there was none.
    pub(crate) last_order: Option<u32>,
}

/// In the words of the fact that lists it, or else of the one that began it.
async fn item(core: &Core, id: RecordId, kind: String) -> Result<Option<UnknownItem>, Problem> {
    let stored = core.records.table()?.fact_bytes(&kind, id).await;
    let stored = stored.map_err(weir_consensus::site::RecordError::from)?;
    let mut facts: Vec<Arc<Fact>> =
        stored.iter().filter_map(|bytes| codec::decode(bytes).ok()).map(Arc::new).collect();
    facts.sort_by_key(|fact| fact.at);
    let names_it = |fact: &&Arc<Fact>| match &fact.body {
        FactBody::Record(event) => event.header().listed.is_some(),
        body => matches!(body, FactBody::ActivationStarted { .. }),
    };
    let Some(last) = facts.last() else { return Ok(None) };
    let directory = core.directory();
    let about = core.search.names(&directory).knowing([], &facts);
    let text = fact_text::line(facts.iter().rfind(names_it).unwrap_or(last), &about);
    let (id, at_ms) = (id.to_string(), last.at.0);
    Ok(Some(UnknownItem { id, kind, at_ms, text_zh: text.zh, text_en: text.en }))
}

pub(crate) async fn show(
    State(api): Shared,
    headers: HeaderMap,
) -> Result<Json<RecoveryAnswer>, Problem> {
    let (who, site) = (author(&api, &headers)?.person, api.config.site.clone());
    let (readable, status) = (readable_sites(&api, who.as_ref())?, api.records.recovery());
    let mut unknown = Vec::new();
    if readable.is_empty() || readable.contains(&site) {
        for (id, kind) in api.records.unknown().await? {
            unknown.extend(item(&api, id, kind).await?);
        }
    }
    unknown.sort_by_key(|one| (one.kind != GateOrder::KIND, one.at_ms));
    Ok(Json(RecoveryAnswer {
        is_restoring: status.restoring.is_some(),
        lost: status.record.loss.map(|loss| LostSpan {
            after: loss.end.id.to_string(),
            from_ms: loss.end.at.0,
            until_ms: loss.began.0,
        }),
        unknown,
        number_suffix: status.number_suffix(api.sites.me).map(|node| format!("-{node}")),
        may_confirm: who.is_some_and(|who| may_command(&api.directory(), &who, &site).is_ok()),
        site,
        safety: safety(&api),
    }))
}

/// What confirms one record. An order can be confirmed while journals are still fetched, since a
/// gate cannot wait for a link.
async fn confirmation(core: &Core, named: &str) -> Result<Vec<RecoveryEvent>, Problem> {
    let not_listed = || {
        Problem::bad_request(text!(
            "{named:?} 不在待核实的事项中，请核对",
            "{named:?} is not among what is unknown; check it"
        ))
    };
    let record: RecordId = named.trim().parse().map_err(|_| not_listed())?;
    let (known, me) = (core.records.recovery().record, core.sites.me);
    match known.doubted_by(record) {
        Some(_) if !known.is_unknown(record) => Ok(Vec::new()),
        Some(by) => Ok(vec![RecoveryEvent::Confirmed { node: by, record }]),
        None if core.records.is_unknown::<GateOrder>(record).await? => Ok(vec![
            RecoveryEvent::Doubted { node: me, kind: GateOrder::KIND.into(), record },
            RecoveryEvent::Confirmed { node: me, record },
        ]),
        None => Err(not_listed()),
    }
}

fn numbered(core: &Core, serial: u32) -> Result<RecoveryEvent, Problem> {
    if serial > SERIAL_MAX {
        return Err(Problem::bad_request(text!(
            "序号最大为 {SERIAL_MAX}，请核对",
            "a serial number is at most {SERIAL_MAX}; check it"
        )));
    }
    let status = core.records.recovery();
    let loss = status.record.loss.filter(|_| status.restoring.is_none()).ok_or_else(|| {
        conflict(text!(
            "本站没有更换过磁盘，或记录尚未取回，现在无需确认文号",
            "the site has lost no disk, or its records are not back yet; there is no number to \
             confirm now"
        ))
    })?;
    let year = site_time(&core.directory(), &core.config.site, clock_and_random::wall(), "%Y");
    Ok(RecoveryEvent::Numbered { node: loss.node, year: year.parse().unwrap_or_default(), serial })
}

/// Nothing is written unless all of it can be.
pub(crate) async fn confirm(
    State(api): Shared,
    headers: HeaderMap,
    Json(wanted): Json<RecoveryConfirmation>,
) -> Result<Json<RecoveryAnswer>, Problem> {
    let (who, directory) =
        (author(&api, &headers)?.person.ok_or_else(Problem::who)?, api.directory());
    may_command(&directory, &who, &api.config.site)?;
    if wanted.records.len() > CONFIRMED_MAX {
        return Err(Problem::bad_request(text!(
            "一次最多确认 {CONFIRMED_MAX} 项",
            "at most {CONFIRMED_MAX} are confirmed at once"
        )));
    }
    let mut events = Vec::new();
    for named in &wanted.records {
        events.extend(confirmation(&api, named).await?);
    }
    events.extend(wanted.last_order.map(|serial| numbered(&api, serial)).transpose()?);
    for event in events {
        api.records.change_recovery(event, Some(who.clone()), &directory).await?;
    }
    api.records.read_again().await;
    show(State(api), headers).await
}
