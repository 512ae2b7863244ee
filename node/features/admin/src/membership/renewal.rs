//! Certificates run out, and every node gets its next one by itself when half of the time is
//! over. One that has run out opens this door and no other: it asks as a newcomer does, and
//! proves that it is a member by its key. A removed node gets nothing.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_core::clock_and_random;
use weir_core::consensus::Consensus;
use weir_core::endpoint::{CallOptions, call};
use weir_core::folder::{DataFolder, SavedMembership};
use weir_core::state::Core;
use weir_model::cluster::decision::{Member, MemberRole};
use weir_model::format::SEALED_LEVEL;
use weir_model::id::{ClusterId, NodeId, WallMs};
use weir_model::{both, codec, text};
use weir_transport::{Ca, Class, Identity, Link, PublicKey, Token, Urgency, join};

use crate::certificate::cluster::{self, ConsoleCertificate, ConsoleKey};

const RENEWAL_CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// While a newcomer does not know yet whether it votes.
const NEWCOMER_CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// After a try that failed: a dish is paid by the byte.
const RENEWAL_RETRY_DELAY: Duration = Duration::from_secs(60);
const RENEWAL_TIMEOUT: Duration = Duration::from_secs(15);

/// What a node asks of a voter.
#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub enum RenewalRequest {
    /// Another certificate for the same key.
    Renew { node: NodeId, signature: Vec<u8> },
    /// The key that signs certificates, for a voter that has none yet. It goes only to
    /// whoever shows the certificate of one: a token proves nothing of the kind.
    CaKey,
    /// A certificate for browsers. The signature covers the key.
    Console { node: NodeId, key: ConsoleKey, signature: Vec<u8> },
}

#[derive(Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub(crate) enum RenewalAnswer {
    Certificate(Vec<u8>),
    CaKey(Vec<u8>),
    Console(ConsoleCertificate),
}

weir_model::stored! {
    RenewalRequest, 72, 1 << 10, "renewal request";
    RenewalAnswer, 73, 16 << 10, "renewal answer";
}

weir_core::endpoint! {
    pub(crate) RenewalEndpoint: RenewalRequest => RenewalAnswer,
        CallOptions::new(Class::Control, Urgency::Ordinary, RENEWAL_TIMEOUT);
}

/// What letting nodes in and renewing certificates, others' and this node's own, take.
pub struct Certificates {
    pub consensus: Consensus,
    pub membership: SavedMembership,
    pub identity: Arc<Identity>,
    /// Only where new members can be admitted: on voters.
    pub ca: Arc<OnceLock<Ca>>,
    pub link: Link,
    pub folder: DataFolder,
    /// How long each is good for.
    pub life: Duration,
}

impl Certificates {
    pub fn of(core: &Core) -> Self {
        Self {
            consensus: core.consensus.clone(),
            membership: core.membership.clone(),
            identity: core.identity.clone(),
            ca: core.ca.clone(),
            link: core.link.clone(),
            folder: DataFolder::new(&core.config.data),
            life: core.config.certificate_life(),
        }
    }
}

fn signed(cluster: ClusterId, node: NodeId) -> Vec<u8> {
    [b"weir renew".as_slice(), &cluster.0, &node.0.to_be_bytes()].concat()
}

fn signed_console(cluster: ClusterId, node: NodeId, key: &ConsoleKey) -> Vec<u8> {
    let key = serde_json::to_vec(key).unwrap_or_default();
    [b"weir console".as_slice(), &cluster.0, &node.0.to_be_bytes(), &key].concat()
}

fn verify(member: &Member, message: &[u8], signature: &[u8]) -> Result<(), String> {
    let key = PublicKey::from_spki_der(&member.public_key).map_err(|error| error.to_string())?;
    key.verify(message, signature).map_err(|error| error.to_string())
}

/// A node is certified for no address that a node of another site has.
fn issue_console(
    own: &Certificates,
    ca: &Ca,
    member: &Member,
    mut key: ConsoleKey,
) -> Result<ConsoleCertificate, String> {
    let state = own.consensus.view().borrow().state.clone();
    if state.level() < SEALED_LEVEL {
        return Err(
            text!("请先执行 weir upgrade finish", "run weir upgrade finish first").to_string()
        );
    }
    key.addresses.retain(|ip| {
        let mut others = state.members.values().filter(|one| one.site != member.site);
        others.all(|one| one.addresses.iter().all(|at| at.ip() != *ip))
    });
    let issued = cluster::issue(ca, &member.name, &key, clock_and_random::wall());
    issued.map_err(|error| format!("{error:#}"))
}

/// Answers a plea. `from`: who asks, if its certificate is good.
///
/// # Errors
/// What the one who asks is told.
pub(crate) fn answer(
    own: &Certificates,
    from: Option<NodeId>,
    body: &[u8],
) -> Result<Bytes, String> {
    let removed =
        both!("该节点已被移除；请用新令牌加入", "the node was removed; join it with a new token");
    let plea: RenewalRequest = codec::decode(body).map_err(|error| error.to_string())?;
    let ca = own.ca.get().ok_or(both!("本节点没有 CA 密钥", "this node holds no CA key"))?;
    let members = own.consensus.view().borrow().state.members.clone();
    let granted = match plea {
        RenewalRequest::Renew { node: id, signature } => {
            let member = members.get(&id).ok_or(removed)?;
            verify(member, &signed(ca.cluster(), id), &signature)?;
            tracing::info!(node = %id, "its certificate is renewed / 更新其证书");
            RenewalAnswer::Certificate(issue(own, ca, member)?)
        }
        RenewalRequest::Console { node, key, signature } => {
            let member = members.get(&node).ok_or(removed)?;
            verify(member, &signed_console(ca.cluster(), node, &key), &signature)?;
            RenewalAnswer::Console(issue_console(own, ca, member, key)?)
        }
        RenewalRequest::CaKey => {
            let voter =
                from.and_then(|id| members.get(&id)).filter(|one| one.role == MemberRole::Voter);
            voter.ok_or(both!("只交给投票节点", "for voters only"))?;
            RenewalAnswer::CaKey(ca.secret_pkcs8().to_vec())
        }
    };
    codec::encode(&granted).map(Bytes::from).map_err(|error| error.to_string())
}

fn issue(own: &Certificates, ca: &Ca, member: &Member) -> Result<Vec<u8>, String> {
    let Member { id, name, site, public_key, .. } = member;
    let life = own.life;
    ca.issue(*id, name, site, public_key, (clock_and_random::wall(), life))
        .map_err(|error| error.to_string())
}

/// Runs until stopped.
pub async fn keep(own: Certificates, stop: CancellationToken) {
    let half = u64::try_from(own.life.as_millis() / 2).unwrap_or(u64::MAX);
    loop {
        let mut next = RENEWAL_CHECK_INTERVAL;
        if !own.identity.is_valid_at(clock_and_random::wall().plus_ms(half)) {
            match renew(&own).await {
                Ok(()) => tracing::info!("the certificate was renewed / 证书已更新"),
                Err(error) => {
                    tracing::warn!(error, "the certificate was not renewed / 证书未能更新");
                    next = RENEWAL_RETRY_DELAY;
                }
            }
        }
        if own.ca.get().is_none()
            && let Err(error) = fetch_ca(&own).await
        {
            tracing::warn!(error, "no voter gave the CA's key yet / 尚未取得 CA 密钥");
        }
        if next == RENEWAL_CHECK_INTERVAL && member(&own).is_none() {
            next = NEWCOMER_CHECK_INTERVAL;
        }
        if stop.run_until_cancelled(sleep(next)).await.is_none() {
            return;
        }
    }
}

fn member(own: &Certificates) -> Option<Member> {
    own.consensus.view().borrow().state.members.get(&own.membership.node()).cloned()
}

async fn renew(own: &Certificates) -> Result<(), String> {
    let certificate = match (own.ca.get(), member(own)) {
        (Some(ca), Some(member)) => issue(own, ca, &member)?,
        _ => ask(own).await?,
    };
    own.identity.renew(certificate).map_err(|error| error.to_string())?;
    let (identity, folder) = (own.identity.clone(), own.folder.clone());
    let saved = tokio::task::spawn_blocking(move || identity.save(&folder.identity())).await;
    saved.map_err(|error| error.to_string())?.map_err(|error| error.to_string())
}

fn voters(own: &Certificates) -> Vec<Member> {
    let agreed = own.consensus.view().borrow().state.members.clone();
    let mut known: Vec<Member> = agreed.values().cloned().collect();
    if known.is_empty() {
        known.extend(own.membership.members());
    }
    known.retain(|one| one.role == MemberRole::Voter && one.id != own.membership.node());
    known
}

async fn ask(own: &Certificates) -> Result<Vec<u8>, String> {
    let (identity, id) = (&own.identity, own.membership.node());
    let signature = identity.sign(&signed(identity.cluster(), id)).to_vec();
    match ask_voters(identity, voters(own), &RenewalRequest::Renew { node: id, signature }).await? {
        RenewalAnswer::Certificate(certificate) => Ok(certificate),
        _ => Err("an answer to another question".into()),
    }
}

/// `members`: the voters among them are asked.
pub(crate) async fn ask_for_console(
    identity: &Identity,
    members: impl Iterator<Item = Member>,
    key: ConsoleKey,
) -> Result<ConsoleCertificate, String> {
    let node = identity.node();
    let voters = members.filter(|one| one.role == MemberRole::Voter && one.id != node).collect();
    let signature = identity.sign(&signed_console(identity.cluster(), node, &key)).to_vec();
    match ask_voters(identity, voters, &RenewalRequest::Console { node, key, signature }).await? {
        RenewalAnswer::Console(certificate) => Ok(certificate),
        _ => Err("an answer to another question".into()),
    }
}

async fn ask_voters(
    identity: &Identity,
    voters: Vec<Member>,
    request: &RenewalRequest,
) -> Result<RenewalAnswer, String> {
    let body = codec::encode(request).map_err(|error| error.to_string())?;
    // It opens nothing; it says where to ask, and whom to trust.
    let token = Token {
        cluster: identity.cluster(),
        ca_fingerprint: identity.ca_fingerprint(),
        secret: [0; 16],
        addresses: voters.into_iter().flat_map(|voter| voter.addresses).collect(),
        expires: WallMs(0),
    };
    let answer =
        join(&token, body.into(), RENEWAL_TIMEOUT).await.map_err(|error| error.to_string())?;
    codec::decode(&answer).map_err(|error| error.to_string())
}

/// Every voter can let nodes in when the others are lost.
async fn fetch_ca(own: &Certificates) -> Result<(), String> {
    if member(own).is_none_or(|member| member.role != MemberRole::Voter) {
        return Ok(());
    }
    let mut why = "there is no other voter".to_owned();
    for voter in voters(own) {
        match call::<RenewalEndpoint>(&own.link, voter.id, &RenewalRequest::CaKey).await {
            Ok(RenewalAnswer::CaKey(key)) => return adopt(own, &key),
            Ok(_) => {}
            Err(error) => why = error.to_string(),
        }
    }
    Err(why)
}

fn adopt(own: &Certificates, key: &[u8]) -> Result<(), String> {
    let identity = &own.identity;
    let ca = Ca::from_parts(identity.cluster(), identity.ca_der(), key)
        .map_err(|error| error.to_string())?;
    let folder = own.folder.ca();
    ca.save(&folder).map_err(|error| error.to_string())?;
    // Nobody else sets it while the node runs.
    let _ = own.ca.set(ca);
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renewals_read_as_they_were_written() {
        record_samples::check("renewal-request", codec::encode::<RenewalRequest>, codec::decode);
        record_samples::check("renewal-answer", codec::encode::<RenewalAnswer>, codec::decode);
    }
}
