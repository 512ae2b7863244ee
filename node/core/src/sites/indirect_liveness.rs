//! Whom the hub hears. Over a satellite no connection stands but to the hubs, so that most
//! nodes never hear a satellite site themselves: they ask a hub, which answers when something
//! has changed. It refuses to keep a word for long once whoever gave it is silent.

use std::collections::{BTreeMap, BTreeSet};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::{Arc, PoisonError, RwLock};
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_model::cluster::hubs::{hubs, stands};
use weir_model::id::{NodeId, SiteId};
use weir_transport::{Class, Urgency};

use super::Sites;
use crate::endpoint::{CallOptions, Endpoint, RequestError, call_with};
use crate::wakeup::next_tick;

const LIVENESS_POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How long a hub waits for a change before it says that there is none.
const HUB_HOLD_TIMEOUT: Duration = Duration::from_secs(10);
/// The same over a satellite, where each answer costs some 300 bytes.
const SATELLITE_HUB_HOLD_TIMEOUT: Duration = Duration::from_secs(120);
/// On top of it, for the way there and back.
const QUERY_TIMEOUT: Duration = Duration::from_secs(5);
/// Between questions over a satellite, however much changes.
const SATELLITE_QUERY_INTERVAL: Duration = Duration::from_secs(5);
/// By then a hub has reached whoever can be reached.
const HUB_STARTUP_DURATION: Duration = Duration::from_secs(20);
/// So long after its last packet the word of a hub counts, until another has answered.
const HUB_REPORT_MAX_AGE: Duration = Duration::from_secs(30);

/// "Whom do you hear?" `known`: the version that the asker has.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub struct LivenessQuery {
    known: Option<u64>,
}

#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub(crate) struct LivenessAnswer {
    version: u64,
    heard: BTreeSet<NodeId>,
    /// Which node serves a site, since which epoch: the site's own nodes tell only those
    /// that they are connected to.
    serves: Vec<(SiteId, u64, NodeId)>,
}

weir_model::stored! {
    LivenessQuery, 74, 32, "question whom a hub hears";
    LivenessAnswer, 75, 64 << 10, "whom a hub hears";
}

crate::endpoint! {
    pub(crate) LivenessEndpoint: LivenessQuery => LivenessAnswer,
        CallOptions::new(Class::Control, Urgency::Ordinary, QUERY_TIMEOUT);
}

/// What a hub says of one node.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ReportedState {
    /// By a hub that was itself last heard so long ago.
    Heard(Duration),
    /// Since so long; `None`: as far as this node can tell it never was.
    Silent(Option<Duration>),
}

#[derive(Debug)]
struct LivenessReport {
    by: NodeId,
    heard: BTreeSet<NodeId>,
    lost: BTreeMap<NodeId, Instant>,
}

/// What this node was told last; clones share it.
#[derive(Debug, Clone, Default)]
pub struct IndirectLiveness(Arc<RwLock<Option<LivenessReport>>>);

impl IndirectLiveness {
    fn note(&self, by: NodeId, heard: BTreeSet<NodeId>, now: Instant) {
        let mut told = self.0.write().unwrap_or_else(PoisonError::into_inner);
        let before = told.take();
        let mut lost = before.as_ref().map(|old| old.lost.clone()).unwrap_or_default();
        for gone in before.iter().flat_map(|old| old.heard.difference(&heard)) {
            lost.insert(*gone, now);
        }
        lost.retain(|node, _| !heard.contains(node));
        *told = Some(LivenessReport { by, heard, lost });
    }

    /// `age`: since when a node was not heard by this one.
    pub fn of(
        &self,
        node: NodeId,
        age: impl FnOnce(NodeId) -> Option<Duration>,
        now: Instant,
    ) -> Option<ReportedState> {
        let told = self.0.read().unwrap_or_else(PoisonError::into_inner);
        let told = told.as_ref()?;
        let age = age(told.by).filter(|age| *age < HUB_REPORT_MAX_AGE)?;
        if told.heard.contains(&node) {
            return Some(ReportedState::Heard(age));
        }
        Some(ReportedState::Silent(
            told.lost.get(&node).map(|at| now.saturating_duration_since(*at)),
        ))
    }
}

/// Whom to ask, the best first: hubs that are heard, and who leads. None where this node is a
/// hub itself, or hears nobody at all.
fn tellers(sites: &Sites) -> Vec<NodeId> {
    let view = sites.agreed.borrow().clone();
    let members = &view.state.members;
    if members.keys().all(|node| stands(members, (sites.me, *node), None)) {
        return Vec::new();
    }
    let mut known = hubs(members);
    known.extend((sites.leader)().filter(|leader| !known.contains(leader)));
    known.retain(|node| *node != sites.me && sites.hears(*node));
    known
}

/// Asks again and again, until stopped.
pub async fn follow(sites: Sites, stop: CancellationToken) {
    let mut known: Option<(NodeId, u64)> = None;
    let mut failed: u32 = 0;
    let mut wakeup = sites.wakeup(LIVENESS_POLL_INTERVAL);
    loop {
        let next = async {
            let tellers = tellers(&sites);
            // Whoever did not answer is not asked first again.
            let turn = usize::try_from(failed).unwrap_or(0) % tellers.len().max(1);
            let Some(hub) = tellers.get(turn).copied() else {
                wakeup.again_if(sites.has_peers());
                return wakeup.wait().await;
            };
            let others = tellers.iter().copied().filter(|node| *node != hub);
            let (hold, apart) = match sites.dish(hub) {
                Some(_) => (SATELLITE_HUB_HOLD_TIMEOUT, SATELLITE_QUERY_INTERVAL),
                None => (HUB_HOLD_TIMEOUT, LIVENESS_POLL_INTERVAL),
            };
            let before = known.filter(|(of, _)| *of == hub).map(|(_, version)| version);
            match ask(&sites, hub, before, hold).await {
                Ok(answer) => {
                    (known, failed) = (Some((hub, answer.version)), 0);
                    note(&sites, hub, answer, others).await;
                }
                Err(error) => {
                    tracing::debug!(%hub, %error, "a hub did not say whom it hears");
                    (known, failed) = (None, failed.saturating_add(1));
                }
            }
            // One of an older version never answers, and a dish is paid by the byte.
            sleep(apart * failed.clamp(1, 60)).await;
        };
        if stop.run_until_cancelled(next).await.is_none() {
            return;
        }
    }
}

/// Whom one hub misses another may hear: the way between them and one hub was cut.
async fn note(
    sites: &Sites,
    hub: NodeId,
    answer: LivenessAnswer,
    mut others: impl Iterator<Item = NodeId>,
) {
    let LivenessAnswer { mut heard, mut serves, .. } = answer;
    let misses = sites.agreed.borrow().state.members.keys().any(|node| !heard.contains(node));
    if misses
        && let Some(other) = others.next()
        && let Ok(more) = ask(sites, other, None, Duration::ZERO).await
    {
        heard.extend(more.heard);
        serves.extend(more.serves);
    }
    for (site, epoch, node) in serves {
        sites.duty.claim(&site, epoch, node);
    }
    sites.indirect_liveness.note(hub, heard, Instant::now());
}

async fn ask(
    sites: &Sites,
    hub: NodeId,
    known: Option<u64>,
    hold_timeout: Duration,
) -> Result<LivenessAnswer, RequestError> {
    let (query, options) =
        (LivenessQuery { known }, LivenessEndpoint::OPTIONS.held_for(hold_timeout));
    Ok(call_with::<LivenessEndpoint>(&sites.link, hub, &query, options).await?.reply)
}

/// Answers a member, at once if it does not know yet how things are. Who has just begun has
/// heard few, and says nothing.
pub(crate) async fn answer(
    sites: &Sites,
    from: NodeId,
    LivenessQuery { known }: LivenessQuery,
) -> Option<LivenessAnswer> {
    if sites.began.elapsed() < HUB_STARTUP_DURATION {
        return None;
    }
    let hold =
        if sites.dish(from).is_some() { SATELLITE_HUB_HOLD_TIMEOUT } else { HUB_HOLD_TIMEOUT };
    let until = Instant::now() + hold;
    loop {
        let members = sites.agreed.borrow().state.members.clone();
        let heard: BTreeSet<NodeId> =
            members.keys().copied().filter(|id| *id == sites.me || sites.hears(*id)).collect();
        let serves = sites.duty.claims();
        let mut hasher = DefaultHasher::new();
        (&heard, &serves).hash(&mut hasher);
        let version = hasher.finish();
        if known != Some(version) || Instant::now() >= until || sites.stop.is_cancelled() {
            return Some(LivenessAnswer { version, heard, serves });
        }
        let _stopped = sites.stop.run_until_cancelled(next_tick(LIVENESS_POLL_INTERVAL)).await;
    }
}

#[cfg(test)]
mod tests {
    use weir_model::codec;

    use super::*;

    #[test]
    fn questions_read_as_they_were_written() {
        record_samples::check("liveness-query", codec::encode::<LivenessQuery>, codec::decode);
        record_samples::check("liveness-answer", codec::encode::<LivenessAnswer>, codec::decode);
    }

    #[test]
    fn a_word_counts_while_its_giver_is_heard_and_knows_since_when_one_is_silent() {
        let (liveness, began) = (IndirectLiveness::default(), Instant::now());
        let [hub, other, near, far] = [1, 2, 3, 4].map(NodeId);
        let at = |s: u64| began + Duration::from_secs(s);
        let word =
            |node, age: u64, s: u64| liveness.of(node, |_| Some(Duration::from_secs(age)), at(s));
        assert_eq!(word(far, 0, 0), None, "nobody has said anything");
        liveness.note(hub, BTreeSet::from([hub, near, far]), at(1));
        let heard = Some(ReportedState::Heard(Duration::from_secs(1)));
        assert_eq!(word(far, 1, 2), heard);
        liveness.note(hub, BTreeSet::from([hub, near]), at(3));
        assert_eq!(word(far, 1, 10), Some(ReportedState::Silent(Some(Duration::from_secs(7)))));
        assert_eq!(word(near, 30, 10), None, "whoever said so is silent");
        liveness.note(other, BTreeSet::from([other, far]), at(11));
        assert_eq!(word(far, 1, 12), heard, "the one that stands by hears it");
        assert_eq!(word(NodeId(9), 1, 12), Some(ReportedState::Silent(None)));
    }
}
