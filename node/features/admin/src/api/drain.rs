//! Before a node is stopped: it hands leadership over, begins no new calls, and says when
//! stopping it costs nobody anything.

use axum::Json;
use axum::extract::State;
use serde::{Deserialize, Serialize};
use weir_consensus::Part;
use weir_exchange::failover::Pairing;
use weir_media::conference::ConferenceView;
use weir_model::cluster::refusal::BilingualText;

use super::members::taking_part;
use crate::quorum::{StopObstacle, StoppingVoter};
use crate::state::{AdminApi, Shared};

#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Drained {
    /// Nothing is left to wait for.
    pub(crate) safe: bool,
    pub(crate) waits: Vec<BilingualText>,
}

/// Asking again goes on with it and tells how it stands.
pub(crate) async fn begin(State(api): Shared) -> Json<Drained> {
    // The site's other node goes on with every call, new ones too.
    api.sites.drain.begin(inherits(&api));
    api.consensus.seek_leadership(false);
    api.consensus.step_aside().await;
    let waits = waits(&api).await;
    Json(Drained { safe: waits.is_empty(), waits })
}

pub(crate) async fn undo(State(api): Shared) -> Json<Drained> {
    api.sites.drain.undo();
    api.consensus.seek_leadership(true);
    Json(Drained { safe: false, waits: Vec::new() })
}

/// Whether another node takes this one's devices over when it stops.
fn inherits(api: &AdminApi) -> bool {
    api.exchange.pair.get().is_some_and(Pairing::is_ready)
}

/// What the cluster's decisions need before this node stops.
async fn consensus_wait(api: &AdminApi) -> Option<BilingualText> {
    let (me, voters) = (api.membership.node(), api.consensus.view().borrow().voters.clone());
    // The only node of a cluster leaves nobody behind who would need a decision.
    let has_others = api.consensus.view().borrow().state.members.len() > 1;
    if !voters.contains(&me) || !has_others {
        return None;
    }
    let others = voters.iter().copied().filter(|id| *id != me);
    let (well, all) = (taking_part(api, others).await.len(), voters.len());
    let status = api.consensus.status();
    let voter = StoppingVoter {
        voters: all,
        others_answering: well,
        has_ready_partner: inherits(api),
        is_leader: status.part == Part::Leader,
        knows_leader: status.leader.is_some(),
    };
    let (zh, en): (String, String) = match voter.obstacle()? {
        // Said at once, for whoever interrupts the wait reads nothing else.
        StopObstacle::OnlyVoter => (
            "本节点是唯一的投票节点，停机后集群无法决策，等待也无济于事；它已不接新呼叫（紧急呼叫除外），\
             请直接重启，或执行 weir node drain --undo"
                .into(),
            "it is the only voter: without it nothing can be decided, and waiting does not \
             help; it now takes only emergency calls, until you restart it or run weir node \
             drain --undo"
                .into(),
        ),
        StopObstacle::NoMajority => (
            format!(
                "停机后 {all} 个投票节点只剩 {well} 个应答，集群无法决策；请先恢复或提升其他节点"
            ),
            format!(
                "without it {well} of {all} voters answer and nothing can be decided; mend or \
                 promote others first"
            ),
        ),
        StopObstacle::StillLeads => ("仍在领导集群，正在移交".into(), "it still leads and hands over".into()),
        StopObstacle::NoLeader => ("尚无新的领导节点".into(), "nobody leads yet".into()),
    };
    Some(BilingualText { zh, en })
}

async fn waits(api: &AdminApi) -> Vec<BilingualText> {
    let mut waits = Vec::from_iter(consensus_wait(api).await);
    if inherits(api) {
        return waits;
    }
    let mut wait = |zh: String, en: String| waits.push(BilingualText { zh, en });
    let calls =
        api.exchange.telephony.as_ref().map_or(0, |telephony| telephony.exchange.calls().len());
    if calls > 0 {
        wait(format!("还有 {calls} 路通话"), format!("calls under way: {calls}"));
    }
    let own = &api.config.site;
    // For a conference of another site, only the participants here count.
    let held = |room: &ConferenceView| {
        let here = room.root == *own || room.members.iter().any(|one| one.number.is_some());
        here && room.joined > 0
    };
    let rooms = api.exchange.telephony.as_ref().map_or(0, |telephony| {
        telephony.conferences.views().iter().filter(|room| held(room)).count()
    });
    if rooms > 0 {
        wait(format!("还有 {rooms} 个会商"), format!("conferences under way: {rooms}"));
    }
    let view = api.site.view().borrow().clone();
    let runs = view.picture.activations.iter().filter(|run| run.ended.is_none()).count();
    if runs > 0 {
        wait(format!("还有 {runs} 个预案在执行"), format!("plans running: {runs}"));
    }
    waits
}
