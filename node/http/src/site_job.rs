//! Administration that only a site's own node can do, asked for at any console.
//!
//! A job may hold a secret, so it is no decision, fact or intent: it goes straight to the node that
//! serves the site, once, and is kept nowhere on the way. A site takes jobs from its own nodes and
//! from voters, so that a stolen node cannot redirect another site's messages. Only a job that
//! says so is answered to every node.

use std::marker::PhantomData;
use std::ops::Deref;
use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::http::{HeaderMap, StatusCode};
use schemars::JsonSchema;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use weir_core::config::access::Allowed;
use weir_core::endpoint::{CallOptions, Endpoint, Registry, RequestError, Served, call_with};
use weir_core::state::Core;
use weir_model::bilingual::BilingualText;
use weir_model::cluster::decision::MemberRole;
use weir_model::codec::Stored;
use weir_model::directory::Action;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{NodeId, PersonId, SiteId};
use weir_model::{Text, text};
use weir_transport::{Class, Urgency};

use crate::cli::client::escaped;
use crate::decision::author;
use crate::input::known_site;
use crate::problem::Problem;
use crate::rights::denied;

const READ_TIMEOUT: Duration = Duration::from_secs(6);
/// Longer than the longest test.
const JOB_TIMEOUT: Duration = Duration::from_secs(52);
/// How long a command waits for a job's answer.
pub const COMMAND_TIMEOUT: Duration = Duration::from_secs(60);

pub type JobResult = Result<Value, Problem>;

/// The jobs of one feature. They travel as JSON, so the names of variants and fields must stay.
pub trait SiteJob: Serialize + DeserializeOwned + Send + Sync + 'static {
    type State: Deref<Target = Core> + Send + Sync + 'static;
    /// The kind of its messages between nodes.
    const KIND: u8;

    fn only_reads(&self) -> bool;

    /// Whether it changes nothing, and tells no more than every node may know.
    fn is_open_to_every_node(&self) -> bool {
        false
    }

    /// Whether a node that stands by must pass it to the one that serves their site.
    fn needs_devices(&self) -> bool;

    fn run(
        self,
        state: &Self::State,
        who: Option<PersonId>,
    ) -> impl Future<Output = JobResult> + Send;
}

#[derive(Debug, Deserialize, JsonSchema)]
pub struct AtSite {
    /// The site whose node is asked, in place of this node.
    pub site: Option<String>,
}

/// The end of a path that [`AtSite`] reads.
pub fn site_query(site: Option<&str>) -> String {
    site.map(|site| format!("?site={}", escaped(site))).unwrap_or_default()
}

/// A job with the person who asks, or a [`JobReply`], as JSON.
#[derive(Serialize, Deserialize)]
#[serde(bound = "")]
struct JobMessage<J>(String, PhantomData<J>);

/// A problem's detail travels beside it, since a chain of causes cannot be taken apart later.
type JobReply = Result<Value, (Problem, BilingualText)>;

impl<J: SiteJob> Stored for JobMessage<J> {
    const KIND: u8 = J::KIND;
    const VERSION: u8 = 1;
    const MAX_BYTES: usize = 1 << 20;
    const NAME: &'static str = "job for a site";
}

impl<J: SiteJob> Served for JobMessage<J> {}

impl<J: SiteJob> Endpoint for JobMessage<J> {
    type Request = Self;
    type Reply = Self;
    const OPTIONS: CallOptions = CallOptions::new(Class::Control, Urgency::Ordinary, JOB_TIMEOUT);
}

/// Runs the job at a site; without one, at this node's.
pub async fn at_site<J: SiteJob, T: DeserializeOwned>(
    state: &J::State,
    site: Option<&str>,
    headers: &HeaderMap,
    job: J,
) -> Result<Json<T>, Problem> {
    let core: &Core = state;
    let (who, sites) = (author(core, headers)?.person, &core.sites);
    let site = site.map(|site| known_site(&core.directory(), site)).transpose()?;
    let site = site.as_ref().unwrap_or(&sites.own);
    let stands_by = || sites.peer_of(site).is_some_and(|peer| peer != sites.me);
    let answer = match *site != sites.own || (job.needs_devices() && stands_by()) {
        true => send(core, site, who, job).await?,
        false => job.run(state, who).await?,
    };
    serde_json::from_value(answer).map(Json).map_err(Problem::internal)
}

fn not_reached(detail: Text) -> Problem {
    let title = text!("联系不上站点", "the site cannot be reached");
    Problem::new(StatusCode::SERVICE_UNAVAILABLE, "site-unreachable", title, detail)
}

async fn send<J: SiteJob>(core: &Core, site: &SiteId, who: Option<PersonId>, job: J) -> JobResult {
    let (BilingualText { zh, en }, sites) = (core.directory().site_label(site), &core.sites);
    if sites.agreed.borrow().state.level() < THIRD_LEVEL {
        return Err(Problem::not_upgraded(text!(
            "升级完成前，请在{zh}接有话机的节点上操作",
            "until the upgrade is finished, do this at the node that serves {en}"
        )));
    }
    let peer = sites.peer_of(site).ok_or_else(|| {
        not_reached(text!("{zh}还没有节点，请先接入", "{en} has no node yet; connect one first"))
    })?;
    let cut_off = not_reached(text!(
        "现在联系不上{zh}，未作任何更改；请等链路恢复后再试，或在该站点的控制台上操作",
        "{en} cannot be reached now, and nothing was changed; try again when its link is back, or \
         use its own console"
    ));
    if !sites.is_reachable(peer) {
        return Err(cut_off);
    }
    let timeout = if job.only_reads() { READ_TIMEOUT } else { JOB_TIMEOUT };
    let options = CallOptions { timeout, ..JobMessage::<J>::OPTIONS };
    let request = JobMessage(json!([who, job]).to_string(), PhantomData);
    let reply = match call_with::<JobMessage<J>>(&sites.link, peer, &request, options).await {
        Ok(sized) => sized.reply.0,
        Err(RequestError::Encode(_)) => return Err(Problem::too_large(JobMessage::<J>::MAX_BYTES)),
        Err(RequestError::Link(error)) if !error.surely_not_processed() && !job.only_reads() => {
            let detail = text!(
                "{zh}没有答复，不知是否已执行；请等链路恢复后查看",
                "{en} did not answer, and may or may not have done it; look when its link is back"
            );
            let title = text!("结果未知", "outcome unknown");
            return Err(Problem::new(
                StatusCode::GATEWAY_TIMEOUT,
                "outcome-unknown",
                title,
                detail,
            ));
        }
        Err(_) => return Err(cut_off),
    };
    let reply: JobReply = serde_json::from_str(&reply).map_err(Problem::internal)?;
    reply.map_err(|(problem, detail)| match detail.zh == detail.en {
        true => problem,
        false => Problem { detail: Text::of(detail), ..problem },
    })
}

fn trusts(core: &Core, from: NodeId) -> bool {
    let view = core.sites.agreed.borrow();
    view.state.members.get(&from).is_some_and(|member| {
        (member.role == MemberRole::Voter || member.site == core.sites.own)
            || core.config.access.allows(Allowed::DecideForEverySite)
    })
}

async fn take<J: SiteJob>(
    state: &J::State,
    from: NodeId,
    who: Option<PersonId>,
    job: J,
) -> JobResult {
    let core: &Core = state;
    let is_open = job.is_open_to_every_node() && core.sites.site_of(from).is_some();
    if !is_open && !trusts(core, from) {
        return Err(Problem::denied(text!(
            "本节点不参与表决，不能管理其他站点；请在总部等表决节点或该站点的控制台上操作",
            "this node does not vote, so it cannot manage other sites; use the console of a \
             voter, such as headquarters, or the site's own"
        )));
    }
    if let Some(who) = who.as_ref().filter(|_| !job.only_reads()) {
        core.directory().may_everywhere(who, Action::Configure).map_err(|no| denied(&no))?;
    }
    job.run(state, who).await
}

/// Takes these jobs from other nodes.
pub fn serve<J: SiteJob>(state: &Arc<J::State>, registry: &mut Registry) {
    registry.request(PhantomData::<JobMessage<J>>, state, |state, from, request| async move {
        let (who, job) = serde_json::from_str(&request.0).ok()?;
        let done = take::<J>(&state, from, who, job).await;
        let reply: JobReply = done.map_err(|problem| (problem.clone(), problem.detail.into()));
        Some(JobMessage(serde_json::to_string(&reply).ok()?, PhantomData))
    });
}
