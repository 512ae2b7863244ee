//! Where intents come in: from this node's own people, or from other nodes. A
//! signature is checked against the member list before the machine sees it.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures_util::future::{Either, select};
use tokio::sync::{oneshot, watch};
use tokio::time::timeout;
use weir_model::codec;
use weir_model::id::{NodeId, SiteId};
use weir_model::intent::{IntentStatus, Signature, SignedIntent};
use weir_transport::PublicKey;

use super::active_nodes::ActiveNodes;
use super::driver::Site;
use super::inbox::SiteInput;
use super::wire::{SiteRequest, SiteResponse};
use crate::disk::Disk;
use crate::net::{MessageClass, Pipe, SendError, Transport};
use crate::store::AppliedView;

/// How long the machine may take to judge: a sync or two.
const JUDGE_TIMEOUT: Duration = Duration::from_secs(5);
/// How long a hop on behalf of another node may take.
const FORWARD_TIMEOUT: Duration = Duration::from_secs(3);

/// Between the two copies of an intent over a satellite: not in one packet, nor in
/// one burst of losses.
const COPY_DELAY: Duration = Duration::from_millis(60);

/// What became of an intent handed to a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum DeliveryOutcome {
    Judged(IntentStatus),
    NotDelivered(String),
    Unknown,
}

/// Takes in intents from this node and from others, and checks their signatures.
#[derive(Clone)]
pub struct IntentGate<D, T> {
    me: NodeId,
    site: Site<D>,
    transport: T,
    agreed: watch::Receiver<Arc<AppliedView>>,
    duty: ActiveNodes,
}

impl<D: Disk, T: Transport> IntentGate<D, T> {
    pub fn new(
        me: NodeId,
        site: Site<D>,
        transport: T,
        agreed: watch::Receiver<Arc<AppliedView>>,
        duty: ActiveNodes,
    ) -> Self {
        Self { me, site, transport, agreed, duty }
    }

    pub fn site(&self) -> &Site<D> {
        &self.site
    }

    pub(super) fn me(&self) -> NodeId {
        self.me
    }

    pub(super) fn transport(&self) -> &T {
        &self.transport
    }

    pub(super) fn agreed(&self) -> Arc<AppliedView> {
        self.agreed.borrow().clone()
    }

    /// Who drives a site's devices, and then the site's other nodes: the first may have
    /// died a moment ago.
    pub fn nodes_of(&self, site: &SiteId) -> Vec<NodeId> {
        let members = self.agreed().state.members.clone();
        let serves = self.duty.of(site, &members);
        let all = members.values().filter(|member| member.site == *site).map(|member| member.id);
        serves.into_iter().chain(all.filter(|node| Some(*node) != serves)).collect()
    }

    fn check(&self, signed: &SignedIntent) -> Signature {
        let view = self.agreed();
        let Some(member) = view.state.members.get(&signed.signer) else {
            return Signature::Invalid { why: format!("{} is not a member", signed.signer) };
        };
        let verified = PublicKey::from_spki_der(&member.public_key)
            .map_err(|error| error.to_string())
            .and_then(|key| {
                key.verify(&signed.intent, &signed.signature).map_err(|error| error.to_string())
            });
        match verified {
            Ok(()) => Signature::Valid,
            Err(why) => Signature::Invalid { why },
        }
    }

    /// Gives an intent to this node's machine.
    pub(super) async fn judge(&self, signed: SignedIntent) -> DeliveryOutcome {
        if !self.serves() {
            return DeliveryOutcome::NotDelivered("the site's other node serves it".into());
        }
        let signature = self.check(&signed);
        let (answer, answered) = oneshot::channel();
        let mail = SiteInput::Intent { signed, signature, answer };
        if self.site.mail.try_send(mail).is_err() {
            return DeliveryOutcome::NotDelivered(
                "the site has more to do than it can hold".into(),
            );
        }
        match timeout(JUDGE_TIMEOUT, answered).await {
            Ok(Ok(status)) => DeliveryOutcome::Judged(status),
            Ok(Err(_)) | Err(_) => DeliveryOutcome::Unknown,
        }
    }

    /// Asks another node.
    pub(super) async fn ask(
        &self,
        to: NodeId,
        request: &SiteRequest,
        wait: Duration,
    ) -> DeliveryOutcome {
        let body = match codec::encode(request) {
            Ok(body) => Bytes::from(body),
            Err(error) => return DeliveryOutcome::NotDelivered(error.to_string()),
        };
        match self.transport.call(to, MessageClass::Control, body, wait).await {
            Ok(bytes) => match codec::decode(&bytes) {
                Ok(SiteResponse::Judged(status)) => DeliveryOutcome::Judged(status),
                Ok(SiteResponse::NotDelivered(why)) => DeliveryOutcome::NotDelivered(why),
                Ok(SiteResponse::Unknown | SiteResponse::Noted | SiteResponse::Kept(_))
                | Err(_) => DeliveryOutcome::Unknown,
            },
            Err(SendError::NotSent { reason }) => DeliveryOutcome::NotDelivered(reason),
            Err(SendError::Unknown { .. }) => DeliveryOutcome::Unknown,
        }
    }

    /// Over a satellite it goes twice, a little apart: a lost packet is missed only after a
    /// round trip, and a page must not wait for that. The site acts once on what comes twice.
    pub(super) async fn ask_surely(
        &self,
        to: NodeId,
        request: &SiteRequest,
        wait: Duration,
    ) -> DeliveryOutcome {
        if !self.transport.is_satellite(to) {
            return self.ask(to, request, wait).await;
        }
        let second = async {
            tokio::time::sleep(COPY_DELAY).await;
            self.ask(to, request, wait).await
        };
        either(self.ask(to, request, wait), second).await
    }

    fn nodes_of_own_site(&self) -> Vec<NodeId> {
        let own = self.agreed().state.members.get(&self.me).map(|member| member.site.clone());
        own.map(|site| self.nodes_of(&site)).unwrap_or_default()
    }

    /// One machine a site: nodes that are no pair leave it to the first of them.
    fn serves(&self) -> bool {
        let first = self.nodes_of_own_site().first().copied();
        self.site.serves() && first.is_none_or(|node| node == self.me)
    }

    /// Hands an intent of this site to the node that serves it, which hands it no further.
    async fn hand_on(&self, signed: SignedIntent) -> DeliveryOutcome {
        match self.nodes_of_own_site().into_iter().find(|node| *node != self.me) {
            Some(to) => self.ask(to, &SiteRequest::Relay { to, signed }, FORWARD_TIMEOUT).await,
            None => DeliveryOutcome::NotDelivered("this node does not serve its site yet".into()),
        }
    }

    /// Answers another node's request.
    pub async fn serve_call(&self, from: NodeId, body: &[u8]) -> Bytes {
        let handed = match codec::decode::<SiteRequest>(body) {
            Ok(SiteRequest::Intent(signed)) if !self.serves() => self.hand_on(signed).await,
            Ok(SiteRequest::Intent(signed)) => self.judge(signed).await,
            Ok(SiteRequest::Relay { to, signed }) if to == self.me => self.judge(signed).await,
            Ok(SiteRequest::Relay { to, signed }) => {
                self.ask_surely(to, &SiteRequest::Intent(signed), FORWARD_TIMEOUT).await
            }
            Ok(SiteRequest::Serves { epoch }) => {
                if let Some(member) = self.agreed().state.members.get(&from) {
                    self.duty.claim(&member.site, epoch, from);
                }
                return codec::encode(&SiteResponse::Noted).map(Bytes::from).unwrap_or_default();
            }
            Ok(SiteRequest::Lost { after }) => {
                let kept = SiteResponse::Kept(self.kept_of(from, after).await);
                return codec::encode(&kept).map(Bytes::from).unwrap_or_default();
            }
            Err(error) => DeliveryOutcome::NotDelivered(error.to_string()),
        };
        let response = match handed {
            DeliveryOutcome::Judged(status) => SiteResponse::Judged(status),
            DeliveryOutcome::NotDelivered(why) => SiteResponse::NotDelivered(why),
            DeliveryOutcome::Unknown => SiteResponse::Unknown,
        };
        codec::encode(&response).map(Bytes::from).unwrap_or_default()
    }

    /// Serves a pipe that ships facts here.
    pub async fn serve_pipe(&self, from: NodeId, pipe: Pipe) {
        let site = self.agreed().state.members.get(&from).map(|member| member.site.clone());
        self.site.serve_shipping(from, site, pipe).await;
    }
}

/// The first judgement, or else what the two make of it together.
pub(super) async fn either(
    first: impl Future<Output = DeliveryOutcome>,
    second: impl Future<Output = DeliveryOutcome>,
) -> DeliveryOutcome {
    let (first, second) = (pin!(first), pin!(second));
    let (one, other) = match select(first, second).await {
        Either::Left((handed, second)) if !matches!(handed, DeliveryOutcome::Judged(_)) => {
            (handed, second.await)
        }
        Either::Right((handed, first)) if !matches!(handed, DeliveryOutcome::Judged(_)) => {
            (handed, first.await)
        }
        Either::Left((handed, _)) | Either::Right((handed, _)) => return handed,
    };
    match (one, other) {
        (_, judged @ DeliveryOutcome::Judged(_)) => judged,
        // Only what came neither way surely did not come.
        (DeliveryOutcome::NotDelivered(_), not_delivered @ DeliveryOutcome::NotDelivered(_)) => {
            not_delivered
        }
        _ => DeliveryOutcome::Unknown,
    }
}
