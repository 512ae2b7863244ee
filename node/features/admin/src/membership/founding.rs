//! The first decisions of a new cluster.

use std::time::Duration;

use anyhow::Context;
use weir_consensus::ProposalRequest;
use weir_core::clock_and_random;
use weir_core::folder::cluster_id;
use weir_core::state::Core;
use weir_model::cluster::decision::{Author, Candidate, Decision, MemberRole};
use weir_model::{format, text};

/// How long founding may take before the node gives up.
const FOUNDING_TIMEOUT: Duration = Duration::from_secs(10);

/// The first run of the first node. Asking again changes nothing.
pub async fn found(core: &Core) -> anyhow::Result<()> {
    if core.consensus.status().stopped.is_some() {
        return Ok(());
    }
    core.consensus.found().await?;
    if core.consensus.view().borrow().state.cluster.is_some() {
        return Ok(());
    }
    let cluster = cluster_id(&core.membership)
        .context(text!("cluster.json 中没有集群", "cluster.json names no cluster"))?;
    let first = Candidate {
        name: core.config.name.clone(),
        site: core.config.site.clone(),
        role: MemberRole::Voter,
        addresses: core.config.advertised(),
        public_key: core.identity.public_key().to_spki_der(),
        satellite: false,
    };
    let wish = ProposalRequest {
        key: clock_and_random::request_key()?,
        author: Author { node: core.membership.node(), person: None },
        decision: Decision::Found { cluster, profile: core.membership.profile, first },
    };
    let answer = core.consensus.propose(wish, FOUNDING_TIMEOUT).await?;
    match answer.result {
        Ok(_) => begin_at_newest_level(core).await,
        Err(weir_model::cluster::refusal::Refusal::AlreadyFounded { .. }) => Ok(()),
        Err(refusal) => Err(refusal.into()),
    }
}

/// Nobody of an older program is in it. Whoever founded it and died before this raises the level
/// by `weir upgrade finish`.
async fn begin_at_newest_level(core: &Core) -> anyhow::Result<()> {
    let wish = ProposalRequest {
        key: clock_and_random::request_key()?,
        author: Author { node: core.membership.node(), person: None },
        decision: Decision::RaiseLevel { level: format::NEWEST_LEVEL },
    };
    core.consensus.propose(wish, FOUNDING_TIMEOUT).await?.result?;
    Ok(())
}
