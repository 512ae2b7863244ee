//! The keys and the first decisions of a new cluster.

use std::time::Duration;

use anyhow::Context;
use weir_consensus::ProposalRequest;
use weir_model::cluster::decision::{Author, Candidate, Decision, MemberRole, Profile};
use weir_model::id::{ClusterId, NodeId};
use weir_model::{format, text};
use weir_transport::{Ca, Identity, IdentityParts, SecretKey};

use crate::clock_and_random;
use crate::config::Config;
use crate::folder::{DataFolder, SavedMembership, cluster_id};
use crate::state::Core;

/// How long founding may take before the node gives up.
const FOUNDING_TIMEOUT: Duration = Duration::from_secs(10);

/// A new authority, and this node's certificate by it.
pub fn identify(
    config: &Config,
    cluster: ClusterId,
    node: NodeId,
    key: SecretKey,
) -> anyhow::Result<(Ca, Identity)> {
    let now = clock_and_random::wall();
    let ca = Ca::create(cluster, now)?;
    let spki = key.public().to_spki_der();
    let valid = (now, config.certificate_life());
    let certificate_der = ca.issue(node, &config.name, &config.site, &spki, valid)?;
    let identity = Identity::new(IdentityParts {
        node,
        name: config.name.clone(),
        site: config.site.clone(),
        cluster,
        certificate_der,
        ca_der: ca.certificate_der().to_vec(),
        key,
    })?;
    Ok((ca, identity))
}

/// Makes an empty data folder that of a new cluster's first node.
pub fn prepare_folder(config: &Config, profile: Profile) -> anyhow::Result<SavedMembership> {
    let folder = DataFolder::new(&config.data);
    let (cluster, node) = (ClusterId(clock_and_random::mint()?), NodeId(1));
    let (ca, identity) = identify(config, cluster, node, Identity::create_key()?)?;
    ca.save(&folder.ca())?;
    identity.save(&folder.identity())?;
    let membership = SavedMembership {
        cluster: cluster.to_string(),
        node: node.0,
        profile,
        founder: true,
        members: Vec::new(),
    };
    folder.save(&membership)?;
    Ok(membership)
}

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
