//! Beats between a site's two nodes: one datagram each 50 ms on the network of the site's
//! telephones, so that a node is silent where they do not hear it either; signed with the
//! node's key, so that no other device there can make it fall silent. It refuses whatever
//! is not the partner's, and every life of it that has ended. A partner whose program is newer
//! is known by its signature, and alive whether it is understood or not.

use std::collections::VecDeque;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::net::UdpSocket;
use tokio::sync::watch;
use weir_core::config::pair::PairConfig;
use weir_core::sites::Sites;
use weir_media::failover::{FailoverInput, Heartbeat, SignedHeartbeat};
use weir_model::cluster::decision::Member;
use weir_model::codec::{self, Stored};
use weir_transport::{Identity, PublicKey};

use super::parts::{LastHeartbeat, PairParts};

/// Lives of the partner that are known to have ended.
const LIVES: usize = 64;
/// Nobody begins a new life sooner after a sign of the old one.
const RESTART_DELAY: Duration = Duration::from_millis(250);
const SIGNATURE_BYTES: usize = 64;

/// The socket for them.
pub(crate) struct Heartbeats {
    identity: Arc<Identity>,
    sites: Sites,
    socket: UdpSocket,
    partner: SocketAddr,
    /// Who beats there, and when it did last.
    heard: watch::Sender<LastHeartbeat>,
    /// The partner's current incarnation, and when it was last heard.
    life: Option<(u64, Instant)>,
    ended: VecDeque<u64>,
}

impl Heartbeats {
    pub(crate) async fn open(
        parts: &PairParts,
        pair: &PairConfig,
        heard: watch::Sender<LastHeartbeat>,
    ) -> std::io::Result<Self> {
        // Behind those of the connections to other nodes.
        let port = parts.config.listen.port().saturating_add(4);
        let socket = UdpSocket::bind((pair.own, port)).await?;
        let partner = SocketAddr::new(IpAddr::V4(pair.partner), port);
        let (identity, sites) = (parts.identity.clone(), parts.sites.clone());
        let ended = VecDeque::new();
        Ok(Self { identity, sites, socket, partner, heard, life: None, ended })
    }

    /// Sends it. It may be lost.
    pub(crate) fn send(&self, beat: Heartbeat) {
        let (from, site) = (self.sites.me, self.sites.own.clone());
        let Ok(mut bytes) = codec::encode(&SignedHeartbeat { from, site, beat }) else { return };
        let signature = self.identity.sign(&bytes);
        bytes.extend(signature);
        // Nobody waits for it; the next one follows soon.
        let _lost = self.socket.try_send_to(&bytes, self.partner);
    }

    /// The partner's next beat.
    pub(crate) async fn next(&mut self) -> FailoverInput {
        let mut bytes = [0; SignedHeartbeat::MAX_BYTES + SIGNATURE_BYTES];
        loop {
            let Ok((length, source)) = self.socket.recv_from(&mut bytes).await else {
                // A partner without its port: that is told by its silence.
                tokio::task::yield_now().await;
                continue;
            };
            let bytes = bytes.get(..length).filter(|_| source == self.partner);
            let told = bytes.and_then(|bytes| read(bytes, &self.sites.others_here()));
            if let Some((told, input)) = told.filter(|(told, _)| self.lives(told.beat.life)) {
                self.heard.send_replace(Some((told.from, Instant::now())));
                return input;
            }
        }
    }

    fn lives(&mut self, life: u64) -> bool {
        if self.ended.contains(&life) {
            return false;
        }
        let before = self.life.filter(|(before, _)| *before != life);
        if before.is_some_and(|(_, spoke)| spoke.elapsed() < RESTART_DELAY) {
            // Somebody plays back what was sent long ago.
            return false;
        }
        if let Some((before, _)) = before {
            self.ended.push_back(before);
            if self.ended.len() > LIVES {
                self.ended.pop_front();
            }
        }
        self.life = Some((life, Instant::now()));
        true
    }
}

/// `None`: nobody's of `others`.
fn read(bytes: &[u8], others: &[Member]) -> Option<(SignedHeartbeat, FailoverInput)> {
    let (body, signature) = bytes.split_last_chunk::<SIGNATURE_BYTES>()?;
    let signed = |one: &&Member| {
        let key = PublicKey::from_spki_der(&one.public_key);
        key.is_ok_and(|key| key.verify(body, signature).is_ok())
    };
    let sender = others.iter().find(signed)?;
    let (told, input): (_, fn(Heartbeat) -> FailoverInput) =
        match codec::decode::<SignedHeartbeat>(body) {
            Ok(told) => (told, FailoverInput::Beat),
            Err(_) => (SignedHeartbeat::read_newer(body)?, FailoverInput::NewerBeat),
        };
    let input = input(told.beat);
    (told.from == sender.id && told.site == sender.site).then_some((told, input))
}

#[cfg(test)]
mod tests {
    use weir_media::failover::{PairRole, ServiceClaim};
    use weir_model::cluster::decision::MemberRole;
    use weir_model::id::{NodeId, NodeName, SiteId};

    use super::*;

    fn beat() -> SignedHeartbeat {
        let claim = ServiceClaim { epoch: 6, witnessed: 6 };
        let (part, doubts) = (PairRole::Serving, false);
        let beat = Heartbeat { life: 30, number: 4, heard: 5, claim, part, doubts };
        SignedHeartbeat { from: NodeId(2), site: SiteId::new("R3").unwrap(), beat }
    }

    fn member(id: u64, public_key: Vec<u8>) -> Member {
        Member {
            id: NodeId(id),
            name: NodeName::new(format!("n{id}")).unwrap(),
            site: SiteId::new("R3").unwrap(),
            role: MemberRole::Voter,
            addresses: Vec::new(),
            public_key,
            satellite: false,
        }
    }

    #[test]
    fn a_partner_is_alive_if_it_signs_whatever_it_says() {
        let (ours, other) = (Identity::create_key().unwrap(), Identity::create_key().unwrap());
        let others = [(1, &other), (2, &ours)];
        let others = others.map(|(id, key)| member(id, key.public().to_spki_der()));
        let told = beat();
        let mut body = codec::encode(&told).unwrap();
        let input = |body: &[u8], key: &weir_transport::SecretKey| {
            read(&[body, &key.sign(body)].concat(), &others).map(|(_, input)| input)
        };
        assert_eq!(input(&body, &ours), Some(FailoverInput::Beat(told.beat)));
        assert_eq!(input(&body, &other), None, "one node speaks for another");

        // A newer program says more, and then plays a part that is unknown here.
        body[1] += 1;
        body.extend([7; 100]);
        assert_eq!(input(&body, &ours), Some(FailoverInput::Beat(told.beat)));
        let part = body.len() - 100 - 2;
        body[part] = 6;
        assert_eq!(input(&body, &ours), Some(FailoverInput::NewerBeat(told.beat)));
        assert_eq!(input(&body, &other), None);
        let forged = [&body[..], &[0; SIGNATURE_BYTES]].concat();
        assert_eq!(read(&forged, &others), None);
    }
}
