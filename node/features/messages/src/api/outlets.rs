//! The outlets of this node's site: how they stand, setting them up, and testing them. No answer
//! holds a secret.

use axum::http::StatusCode;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};
use weir_core::clock_and_random;
use weir_core::records::RecordChange;
use weir_http::problem::{Problem, conflict};
use weir_model::bilingual::BilingualText;
use weir_model::directory::MessageChannel;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{PersonId, RecordId, SiteId};
use weir_model::text;
use weir_outlets::OutletHealth;

use crate::attempt::SendAttempt;
use crate::outlets::open::{Outlet, OutletName, outlet_id, read_outlet_id};
use crate::outlets::site::{IN_FILE, KnownOutlet, setup_fault};
use crate::outlets::stored::OutletSetup;
use crate::outlets::trial::TestMessage;
use crate::records::outlets::{OutletEvent, OutletRecord};
use crate::sms::template;
use crate::state::MessagesApi;

/// How the last message or test since the node's start ended. `unusable`: the settings are wrong.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum OutletState {
    Works,
    Fails,
    Untried,
    Unusable,
}

#[derive(Serialize, Deserialize, JsonSchema)]
pub(crate) struct OutletAnswer {
    /// `sms`, `mail`, or a channel with a name, such as `robot:duty`.
    pub(crate) id: String,
    channel: MessageChannel,
    /// The address that a recipient has for it. Empty for SMS and mail.
    name: String,
    pub(crate) host: String,
    pub(crate) state: OutletState,
    /// Unix time of the last message or test.
    pub(crate) tried_ms: Option<u64>,
    /// What failed.
    pub(crate) said: Option<BilingualText>,
    /// Without a `url` that may hold a secret. Null for an outlet of the node's file.
    pub(crate) settings: Option<Map<String, Value>>,
    /// Whether a secret was entered through the API.
    has_secret: bool,
    certificate: Option<String>,
    /// No SMS on these topics can leave.
    topics_without_template: Vec<String>,
}

#[derive(Serialize, Deserialize, JsonSchema)]
pub(crate) struct OutletsAnswer {
    site: SiteId,
    pub(crate) outlets: Vec<OutletAnswer>,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct OutletRequest {
    /// The keys of its table in the node's file, except `name`, `reports` and those that name a
    /// file. Without `url`, the saved one stays.
    pub(crate) settings: Map<String, Value>,
    /// Its password, token or signing secret. Empty: none. Absent: the saved one stays, which is
    /// refused if the destination changes.
    pub(crate) secret: Option<String>,
    /// PEM, trusted in place of the machine's authorities.
    pub(crate) certificate: Option<String>,
}

#[derive(Serialize, Deserialize, JsonSchema)]
pub(crate) struct OutletSaved {
    /// Nodes of the site that learn it later.
    pub(crate) silent: Vec<String>,
}

#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct OutletTestRequest {
    /// A mobile number for SMS, an address for mail.
    pub(crate) to: Option<String>,
}

fn answer(known: KnownOutlet, last: Option<SendAttempt>) -> OutletAnswer {
    let KnownOutlet { name, setup, opened } = known;
    let (state, said) = match (&opened, last.as_ref().map(|last| &last.failure)) {
        (Err(why), _) => (OutletState::Unusable, Some(why.clone().into())),
        (Ok(_), Some(Some(why))) => (OutletState::Fails, Some(BilingualText::read(why))),
        (Ok(_), Some(None)) => (OutletState::Works, None),
        (Ok(_), None) => (OutletState::Untried, None),
    };
    let outlet = opened.as_ref().ok().map(|one| &one.outlet);
    let topics = match outlet {
        Some(Outlet::Sms(gateway)) => gateway.provider().map(|one| one.topics_without_template()),
        _ => None,
    };
    OutletAnswer {
        id: outlet_id(&name),
        channel: name.0,
        name: name.1,
        host: outlet.map_or("", Outlet::host).to_owned(),
        state,
        tried_ms: last.as_ref().map(|last| last.at.0),
        said,
        settings: setup.as_ref().map(OutletSetup::shown),
        has_secret: setup.as_ref().is_some_and(|one| one.secret.is_some()),
        certificate: setup.and_then(|one| one.certificate),
        topics_without_template: topics.into_iter().flatten().map(|one| one.word()).collect(),
    }
}

pub(crate) fn shown(api: &MessagesApi) -> Vec<OutletAnswer> {
    let with_last = |one: KnownOutlet| {
        let last = one.opened.as_ref().ok().and_then(|open| open.last.get());
        answer(one, last)
    };
    api.outlets.known().into_iter().map(with_last).collect()
}

pub(super) fn list(api: &MessagesApi) -> OutletsAnswer {
    OutletsAnswer { site: api.config.site.clone(), outlets: shown(api) }
}

fn named(id: &str) -> Result<OutletName, Problem> {
    read_outlet_id(id).ok_or_else(|| {
        Problem::bad_request(text!(
            "应为 sms、mail、robot:名称、webhook:名称或 cap:名称；名称最多 32 个字，不含空格",
            "write sms, mail, robot:NAME, webhook:NAME or cap:NAME; a name has up to 32 letters \
             and no blank"
        ))
    })
}

fn find(api: &MessagesApi, name: &OutletName) -> Result<KnownOutlet, Problem> {
    let all = api.outlets.known().into_iter().filter(|one| one.name == *name);
    all.min_by_key(|one| one.opened.is_err()).ok_or_else(|| {
        let title = text!("没有这个发送通道", "no such outlet");
        let detail = text!("本站没有设置这个发送通道", "this site has no such outlet");
        Problem::new(StatusCode::NOT_FOUND, "outlet-unknown", title, detail)
    })
}

fn is_upgraded(api: &MessagesApi) -> bool {
    api.sites.agreed.borrow().state.level() >= THIRD_LEVEL
}

fn journal_line(
    who: Option<PersonId>,
    event: OutletEvent,
    texts: [&str; 2],
) -> Result<RecordChange<OutletRecord>, Problem> {
    let id = RecordId(clock_and_random::mint().map_err(|_| Problem::no_randomness())?);
    let line = RecordChange::new(id, event).by(who);
    Ok(RecordChange { texts: texts.map(str::to_owned).into(), ..line })
}

async fn store(
    api: &MessagesApi,
    name: &OutletName,
    setup: Option<OutletSetup>,
    line: RecordChange<OutletRecord>,
) -> Result<OutletSaved, Problem> {
    api.outlets.store(name, setup).await.map_err(|error| {
        Problem::internal(text!([
            ("未能保存，请检查磁盘", "not saved; see to the disk"),
            ": {error}"
        ]))
    })?;
    api.records.write_or_log(line).await;
    Ok(OutletSaved { silent: api.outlets.table.compare(&api.sites).await })
}

pub(super) async fn set(
    api: &MessagesApi,
    id: &str,
    who: Option<PersonId>,
    OutletRequest { settings, secret, certificate }: OutletRequest,
) -> Result<OutletSaved, Problem> {
    let name = named(id)?;
    if !is_upgraded(api) {
        return Err(Problem::not_upgraded(text!(
            "升级完成后才能在此设置发送通道",
            "outlets can be set up here once the upgrade is finished"
        )));
    }
    if find(api, &name).is_ok_and(|one| one.setup.is_none()) {
        return Err(conflict(BilingualText::read(IN_FILE)));
    }
    let refused = |error: anyhow::Error| Problem::bad_request(setup_fault(&error));
    api.outlets.check_room(&name).map_err(refused)?;
    let before = api.outlets.setup(&name).unwrap_or_default();
    let setup =
        OutletSetup { settings, secret, certificate }.completed(&before).map_err(refused)?;
    let host = setup.open(&name).map_err(refused)?.host().to_owned();
    let line = journal_line(who, OutletEvent::Set { channel: name.0 }, [&name.1, &host])?;
    store(api, &name, Some(setup), line).await
}

pub(super) async fn remove(
    api: &MessagesApi,
    id: &str,
    who: Option<PersonId>,
) -> Result<OutletSaved, Problem> {
    let name = named(id)?;
    let is_in_file = find(api, &name)?.setup.is_none();
    if api.outlets.setup(&name).is_none() {
        return Err(conflict(BilingualText::read(IN_FILE)));
    }
    let event = OutletEvent::Removed { channel: name.0 };
    let saved = store(api, &name, None, journal_line(who, event, [&name.1, ""])?).await?;
    if !is_in_file {
        // No message could end the alarm about its account any more.
        let health = OutletHealth { has_accepted: true, ..OutletHealth::default() };
        api.messages.show_health(name.0, health).await;
    }
    Ok(saved)
}

pub(super) async fn test(
    api: &MessagesApi,
    id: &str,
    who: Option<PersonId>,
    request: OutletTestRequest,
) -> Result<OutletAnswer, Problem> {
    let known = find(api, &named(id)?)?;
    let Ok(outlet) = known.opened.clone() else { return Ok(answer(known, None)) };
    let channel = known.name.0;
    let to = match channel.has_named_outlets() {
        true => String::new(),
        false => request.to.and_then(|to| channel.address(&to)).ok_or_else(|| {
            Problem::bad_request(text!(
                "请填写接收测试的手机号（短信）或邮箱（邮件）",
                "say who gets the test: a mobile number for SMS, an address for mail"
            ))
        })?,
    };
    let _alone = api.outlet_test.try_lock().map_err(|_| {
        Problem::busy(text!(
            "另一项测试正在进行，请稍候",
            "another test is under way; wait a moment"
        ))
    })?;
    let line = journal_line(who, OutletEvent::Tested { channel }, [&known.name.1, &to])?;
    let (key, directory) = (format!("test-{}", line.record), api.directory());
    if is_upgraded(api) {
        api.records.write_or_log(line).await;
    }
    let (site, time) = template::origin(&directory, &api.config.site, clock_and_random::wall());
    let attempt = outlet.test(TestMessage { key: &key, to: &to, site, time: &time }).await;
    Ok(answer(known, Some(attempt)))
}
