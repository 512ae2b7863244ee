//! How a newcomer joins with a token.

use std::time::Duration;

use bytes::Bytes;
use serde::{Deserialize, Serialize};
use weir_consensus::ProposalRequest;
use weir_core::clock_and_random;
use weir_model::cluster::decision::{Author, Candidate, Decision, Member, Outcome, Profile};
use weir_model::codec::{self, Stored};
use weir_model::directory::Directory;
use weir_model::id::{ClusterId, Hash, NodeId, RequestKey, SiteId};
use weir_model::text;
use weir_transport::{Ca, Token, TokenError};

use super::renewal::Certificates;

/// How long the cluster may take to admit a node.
const JOIN_TIMEOUT: Duration = Duration::from_secs(10);

/// What `weir join` sends.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub struct JoinAsk {
    /// The token as the person typed it; it never reaches a log.
    pub token: String,
    pub key: RequestKey,
    pub(crate) candidate: Candidate,
}

/// What it gets.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(Debug))]
pub struct JoinGrant {
    pub node: NodeId,
    pub cluster: ClusterId,
    pub profile: Profile,
    pub certificate_der: Vec<u8>,
    pub ca_der: Vec<u8>,
    pub members: Vec<Member>,
}

impl Stored for JoinAsk {
    const KIND: u8 = 60;
    const VERSION: u8 = 1;
    const MAX_BYTES: usize = 16 << 10;
    const NAME: &'static str = "join request";
}

impl Stored for JoinGrant {
    const KIND: u8 = 61;
    // The first one had the CA's key in it.
    const VERSION: u8 = 2;
    const MAX_BYTES: usize = 1 << 20;
    const NAME: &'static str = "join answer";
}

/// Answers a newcomer: with what it gets, or what its person is told.
pub async fn answer(certificates: &Certificates, body: &[u8]) -> Result<Bytes, String> {
    let mut ask: JoinAsk = codec::decode(body).map_err(|error| error.to_string())?;
    let token: Token = ask
        .token
        .parse()
        .map_err(|error: TokenError| text!("{zh}", "{error}", zh = error.zh()).to_string())?;
    let Certificates { consensus, membership, ca, .. } = certificates;
    let Some(ca) = ca.get() else {
        return Err(text!(
            "本节点不能签发证书，请用投票节点的令牌",
            "this node holds no CA key; use a token made on a voter"
        )
        .to_string());
    };
    if token.cluster != ca.cluster() {
        return Err(text!("令牌属于另一个集群", "the token is another cluster's").to_string());
    }
    let key = named_by(&ask);
    let directory = consensus.view().borrow().state.directory.clone();
    ask.candidate.site = spelt(&directory, ask.candidate.site);
    let wish = ProposalRequest {
        key,
        author: Author { node: membership.node(), person: None },
        decision: Decision::Join {
            secret_hash: token.secret_hash(),
            candidate: ask.candidate.clone(),
        },
    };
    let answer = consensus.propose(wish, JOIN_TIMEOUT).await.map_err(|error| error.to_string())?;
    let id = match answer.result {
        Ok(Outcome::Joined { node }) => node,
        Ok(_) => return Err(text!("意外的答复", "an unexpected answer; report this").to_string()),
        Err(refusal) => return Err(refusal.to_string()),
    };
    tracing::info!(node = %id, name = %ask.candidate.name, "a node joined / 节点加入");
    let grant = grant(certificates, ca, id, &ask.candidate)?;
    codec::encode(&grant).map(Bytes::from).map_err(|error| error.to_string())
}

fn grant(
    certificates: &Certificates,
    ca: &Ca,
    id: NodeId,
    candidate: &Candidate,
) -> Result<JoinGrant, String> {
    let valid = (clock_and_random::wall(), certificates.life);
    let certificate_der = ca
        .issue(id, &candidate.name, &candidate.site, &candidate.public_key, valid)
        .map_err(|error| text!("{zh}", "{error}", zh = error.zh()).to_string())?;
    let state = certificates.consensus.view().borrow().state.clone();
    Ok(JoinGrant {
        node: id,
        cluster: ca.cluster(),
        profile: certificates.membership.profile,
        certificate_der,
        ca_der: ca.certificate_der().to_vec(),
        members: state.members.values().cloned().collect(),
    })
}

/// A site as the directory has it: `r3` in a newcomer's file is its R3.
pub fn spelt(directory: &Directory, written: SiteId) -> SiteId {
    if directory.sites.contains_key(&written) {
        return written;
    }
    let same = |site: &&SiteId| site.as_str().eq_ignore_ascii_case(written.as_str());
    directory.sites.keys().find(same).cloned().unwrap_or(written)
}

/// Asked again with the same key, a request gets the answer of the first time, which is a
/// place among the members. Nobody else's public key may bring that about.
fn named_by(ask: &JoinAsk) -> RequestKey {
    let hash = Hash::of(&[b"join", &ask.key.0, &ask.candidate.public_key]);
    let mut key = [0; 16];
    key.copy_from_slice(&hash.0[..16]);
    RequestKey(key)
}

#[cfg(test)]
mod tests {
    use weir_model::directory::read;

    use super::*;

    #[test]
    fn a_newcomers_site_is_spelt_as_in_the_directory() {
        let directory =
            read(include_str!("../../../../../ops/deploy/demo/directory.toml")).unwrap();
        let site = |written: &str| spelt(&directory, written.parse().unwrap()).to_string();
        assert_eq!(["r3", "R3", "Rc", "new"].map(site), ["R3", "R3", "RC", "new"]);
    }
}
