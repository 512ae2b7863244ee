//! What a person does about a run that reached too few: takes charge of it, which every console
//! then shows, or has everybody tried again who was not reached, with one request.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Path, Query, State};
use axum::http::HeaderMap;
use axum::http::header::COOKIE;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::task::JoinSet;
use weir_core::clock_and_random;
use weir_core::run_owner::RunOwner;
use weir_dispatch::plan::{ActivationStatus, Unreached};
use weir_http::decision::author;
use weir_http::intents::{self, IntentProgress, SentIntent};
use weir_http::problem::Problem;
use weir_incidents::api::journal::{self, Note};
use weir_model::cluster::refusal::BilingualText;
use weir_model::directory::Directory;
use weir_model::id::SiteId;
use weir_model::intent::{IntentBody, Priority, Window};
use weir_model::journal::EffectKey;
use weir_model::text;

use crate::problems;
use crate::state::Web;
use crate::view::{annotations, board};
use crate::waiting_messages::WaitingMessages;

#[derive(Debug, Serialize, JsonSchema)]
pub(crate) struct OwnerLine {
    activation: String,
    who: String,
}

#[derive(Debug, Deserialize, JsonSchema)]
pub(crate) struct TakeQuery {
    /// Takes charge of those whose messages of this step are still tried, and of nobody else.
    step: Option<String>,
}

/// Says for everybody that this person sees to those who were not reached.
pub(crate) async fn take(
    State(web): State<Arc<Web>>,
    Path(run): Path<String>,
    Query(TakeQuery { step }): Query<TakeQuery>,
    headers: HeaderMap,
) -> Result<Json<OwnerLine>, Problem> {
    let (site, run) = web.run(&run).ok_or_else(|| Problem::run_unknown(&run))?;
    let who = author(&web.core, &headers)?.person.ok_or_else(Problem::not_signed_in)?;
    let activation = run.id.to_string();
    let charge = match step {
        Some(step) => of_waiting(&web, &site, &run, &step)?,
        None => of_missed(&run),
    };
    if let Some((first, _)) = annotations::owner(&web.taken(), charge.run, charge.misses) {
        return Ok(Json(OwnerLine { activation, who: first.to_string() }));
    }
    let text = note(&web.directory(), &site, &run, &charge);
    let Json(noted) = journal::write_note(&web.core, &headers, Note { text }).await?;
    noted.id.map(|_| Json(OwnerLine { activation, who: who.to_string() })).ok_or_else(|| {
        Problem::busy(text!(
            "本节点的日志写不进磁盘，其他控制台看不到；请电话告知并手工记下",
            "this node's journal cannot reach its disk, so other consoles do not see it; tell \
             them by telephone"
        ))
    })
}

fn of_missed(run: &ActivationStatus) -> RunOwner {
    let unreached = run.unreached().iter().map(Unreached::message).collect::<Vec<_>>();
    let join = |word: fn(&BilingualText) -> &str, mark: &str| {
        unreached.iter().map(word).collect::<Vec<_>>().join(mark)
    };
    let what = BilingualText { zh: join(|one| &one.zh, "，"), en: join(|one| &one.en, ", ") };
    RunOwner { run: run.id, misses: run.misses(), what }
}

fn of_waiting(
    web: &Web,
    site: &SiteId,
    run: &ActivationStatus,
    step: &str,
) -> Result<RunOwner, Problem> {
    let (seen, step) = (web.seen_now(), run.steps.iter().find(|one| one.id.as_str() == step));
    let waiting = step.zip(seen.get(site)).and_then(|(step, seen)| {
        WaitingMessages::of(run, step, &seen.attempts, clock_and_random::wall())
    });
    let waiting = waiting.ok_or_else(|| {
        Problem::bad_request(text!(
            "这一步已没有迟迟未发出的短信，请看执行面板",
            "no message of this step is overdue; see the board"
        ))
    })?;
    Ok(RunOwner { run: waiting.subject, misses: RunOwner::ALL, what: waiting.title() })
}

/// In words, as far as they fit into a note.
fn note(directory: &Directory, site: &SiteId, run: &ActivationStatus, charge: &RunOwner) -> String {
    let (plan, place) = (board::named(directory, &run.plan), directory.site_label(site));
    let long = BilingualText {
        zh: format!("{}“{}”，{}", place.zh, plan.zh, charge.what.zh),
        en: format!("{} at {}, {}", plan.en, place.en, charge.what.en),
    };
    let misses = if run.ended.is_some() { RunOwner::ALL } else { charge.misses };
    let taken = |what| RunOwner { run: charge.run, misses, what }.note();
    let short = BilingualText { zh: site.to_string(), en: site.to_string() };
    taken(long).or_else(|| taken(short)).unwrap_or_default()
}

#[derive(Debug, Default, Serialize, JsonSchema)]
pub(crate) struct TriedAgain {
    /// How many are tried once more, or may be: their order is on its way.
    asked: usize,
    /// How many of the new attempts the site has not answered yet.
    on_its_way: usize,
    /// How many are not, and why the first of them is not.
    refused: usize,
    /// The reason for the first refusal.
    #[serde(skip_serializing_if = "Option::is_none")]
    #[schemars(default, with = "String")]
    why: Option<String>,
}

/// One more attempt at everybody whom the run did not reach: an intent each, judged by the run's
/// own site. Sent again under the same key, it counts once.
pub(crate) async fn again(
    State(web): State<Arc<Web>>,
    Path(run): Path<String>,
    headers: HeaderMap,
) -> Result<Json<TriedAgain>, Problem> {
    let (site, run) = web.run(&run).ok_or_else(|| Problem::run_unknown(&run))?;
    // Without it, each intent gets an id of its own from the key.
    let mut headers = headers;
    headers.remove(COOKIE);
    let mut sending = JoinSet::new();
    for EffectKey { activation, step, target, attempt } in run.tries_again() {
        let (node, headers, site) = (web.core.clone(), headers.clone(), site.clone());
        let what =
            (IntentBody::Repeat { activation, step, target }, run.mode, Priority::Evacuation);
        sending.spawn(async move {
            intents::send(&node, &headers, site, what, Window::Page.ms(), attempt).await
        });
    }
    let mut told = TriedAgain::default();
    while let Some(sent) = sending.join_next().await {
        match sent.map_err(Problem::internal)? {
            Ok(Json(SentIntent { how, .. })) => told.takes(how),
            Err(problem) => told.refuses(problem.detail.into()),
        }
    }
    match told.why {
        Some(why) if told.asked == 0 => Err(problems::not_again(why)),
        None if told.asked == 0 => Err(problems::not_again(text!(
            "已无未叫应的人，请看执行面板",
            "nobody is left who was not reached; see the board"
        ))),
        _ => Ok(Json(told)),
    }
}

impl TriedAgain {
    fn takes(&mut self, how: IntentProgress) {
        match (how.delivery.as_str(), how.status.as_deref()) {
            ("judged", Some("repeats")) => self.asked += 1,
            ("trying", _) => {
                self.asked += 1;
                self.on_its_way += 1;
            }
            _ => self.refuses(how.said_by_name.unwrap_or(how.said)),
        }
    }

    fn refuses(&mut self, why: String) {
        self.refused += 1;
        self.why.get_or_insert(why);
    }
}

#[cfg(test)]
mod tests {
    use weir_consensus::site::Delivery;
    use weir_model::id::ActivationId;
    use weir_model::intent::{IntentRefusal, IntentStatus};
    use weir_model::journal::Target;

    use super::*;

    #[test]
    fn who_is_tried_again_at_a_silent_site_is_not_yet_tried() {
        let (activation, step) = (ActivationId::default(), "s2".parse().unwrap());
        let target = Target::Person("jiang".parse().unwrap());
        let key = EffectKey { activation, step, target, attempt: 2 };
        let mut told = TriedAgain::default();
        for delivery in [
            Delivery::Judged(IntentStatus::Repeats { key }),
            Delivery::Trying { why: None, perhaps: false },
            Delivery::Judged(IntentStatus::Refused(IntentRefusal::SamePerson)),
        ] {
            told.takes(delivery.into());
        }
        assert_eq!((told.asked, told.on_its_way, told.refused), (2, 1, 1));
    }
}
