//! Facts leave for safe keeping: beside Raft, to nodes of other sites,
//! resumable by sequence. A receiver says how far it keeps a journal; the
//! sender goes on from there. It refuses to count what was not synced.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{oneshot, watch};
use tokio::time::{sleep, timeout};
use tokio_util::sync::CancellationToken;
use weir_model::cluster::decision::{Member, MemberRole};
use weir_model::codec;
use weir_model::id::{NodeId, SiteId};
use weir_model::journal::{Fact, FactId, Head};

use super::driver::Site;
use super::inbox::{ReplicatedHead, SiteInput};
use super::wire::{ShipFrame, ShipOpening};
use crate::disk::{Disk, Limit};
use crate::net::{MessageClass, Pipe, SendError, Transport};
use crate::store::AppliedView;
use crate::types::Runtime;

/// One frame: a second at 128 kbit/s.
const PAGE: Limit = Limit { count: 64, bytes: 16 << 10 };
/// Whoever lacks more facts than this is sent them in bulk, behind everything that is urgent:
/// some seconds of a satellite link.
const CATCH_UP_MIN_FACTS: u64 = 4 * PAGE.count as u64;
/// How long the other side may take to sync a frame, satellite included.
const SHIP_TIMEOUT: Duration = Duration::from_secs(30);
/// Between tries at a peer that does not answer.
const SHIP_RETRY_DELAY: Duration = Duration::from_secs(1);
const RETRY_MAX: Duration = Duration::from_secs(15);
/// To how many other sites a journal is shipped.
const SITES: usize = 3;
/// To how many other nodes of its own.
const HERE: usize = 2;
/// Over a satellite every byte is paid for.
const SATELLITE_SITES: usize = 2;

/// Why a shipping session ended.
#[derive(Debug, thiserror::Error)]
enum Ended {
    #[error(transparent)]
    Send(#[from] SendError),
    #[error("the rest goes by {0:?}")]
    ChangeClass(MessageClass),
    #[error("the peer closed the shipping pipe")]
    Closed,
    #[error("the peer did not answer in time")]
    Silent,
    #[error("the peer keeps no more of this journal: {0}")]
    Refused(String),
    #[error(transparent)]
    Decode(#[from] codec::DecodeError),
    #[error(transparent)]
    Disk(#[from] std::io::Error),
    #[error("the peer knows more of this node than it does itself")]
    RolledBack,
    #[error("this site's task has stopped")]
    Stopped,
}

/// The sites that the site names in the directory, one node each. Where it names none, or none
/// has a node, voters of other sites, one a site: they are on terrestrial links and hold
/// what the centres want to see. And the site's other node, which may have to go on; a
/// second one where the first is being replaced.
fn destinations(
    members: &BTreeMap<NodeId, Member>,
    me: &Member,
    named: &[SiteId],
) -> BTreeMap<NodeId, SiteId> {
    let most = if me.satellite { SATELLITE_SITES } else { SITES };
    let mut sites = BTreeSet::new();
    let here = members.values().filter(|m| m.site == me.site && m.id != me.id).take(HERE);
    let of = |site: &SiteId| {
        let there = members.values().filter(|m| m.site == *site && m.site != me.site);
        // A voter is never behind a satellite.
        there.min_by_key(|m| (m.role != MemberRole::Voter, m.satellite, m.id))
    };
    let mut others: Vec<&Member> = named.iter().filter_map(of).collect();
    if others.is_empty() {
        let voters = members.values().filter(|m| m.role == MemberRole::Voter && m.site != me.site);
        others = voters.filter(|m| sites.insert(m.site.clone())).take(most).collect();
    }
    here.chain(others).map(|m| (m.id, m.site.clone())).collect()
}

/// How many facts a journal holds behind `after`, at most.
fn lag(newest: FactId, after: Option<FactId>) -> u64 {
    let same = after.filter(|after| after.incarnation == newest.incarnation);
    newest.seq.saturating_sub(same.map_or(0, |after| after.seq))
}

impl<D: Disk> Site<D> {
    /// Ships this node's journal until stopped, to whoever should keep it.
    pub async fn ship<R: Runtime, T: Transport>(
        self,
        me: NodeId,
        transport: T,
        mut agreed: watch::Receiver<Arc<AppliedView>>,
        stop: CancellationToken,
    ) {
        let mut under_way: BTreeMap<NodeId, CancellationToken> = BTreeMap::new();
        loop {
            let state = agreed.borrow_and_update().state.clone();
            let members = &state.members;
            let wanted = members.get(&me).map(|m| {
                let settings = state.directory.site_settings(&m.site);
                destinations(members, m, &settings.journal_to)
            });
            let wanted = wanted.unwrap_or_default();
            under_way.retain(|id, token| {
                let stays = wanted.contains_key(id);
                if !stays {
                    token.cancel();
                }
                stays
            });
            let home = members.get(&me).map(|m| m.site.clone());
            for (id, site) in wanted {
                under_way.entry(id).or_insert_with(|| {
                    let token = stop.child_token();
                    // What the site's other node lacks it cannot go on with.
                    let most =
                        if home.as_ref() == Some(&site) { SHIP_RETRY_DELAY } else { RETRY_MAX };
                    let shipping = self.clone().ship_to(
                        me,
                        (id, site),
                        transport.clone(),
                        most,
                        token.clone(),
                    );
                    // Owned by its token, which ends with the destination.
                    drop(R::spawn(shipping));
                    token
                });
            }
            tokio::select! {
                biased;
                () = stop.cancelled() => return,
                changed = agreed.changed() => if changed.is_err() { return },
            }
        }
    }

    async fn ship_to<T: Transport>(
        self,
        me: NodeId,
        to: (NodeId, SiteId),
        transport: T,
        most: Duration,
        stop: CancellationToken,
    ) {
        let (mut wait, mut class, mut bulk_works) = (SHIP_RETRY_DELAY, MessageClass::Control, true);
        loop {
            let began = tokio::time::Instant::now();
            tokio::select! {
                biased;
                () = stop.cancelled() => return,
                ended = self.session(me, &to, &transport, class, bulk_works) => {
                    if let Err(why) = ended {
                        tracing::debug!(to = %to.0, %why, "a shipping session ended");
                        if let Ended::ChangeClass(other) = why {
                            class = other;
                            continue;
                        }
                        // Where no bulk gets through, something else may.
                        bulk_works = class != MessageClass::Bulk;
                        class = MessageClass::Control;
                    }
                }
            }
            // A session that lasted was a good one; start over with short waits.
            wait =
                if began.elapsed() > RETRY_MAX { SHIP_RETRY_DELAY } else { (wait * 2).min(most) };
            tokio::select! {
                biased;
                () = stop.cancelled() => return,
                () = sleep(wait) => {}
            }
        }
    }

    async fn session<T: Transport>(
        &self,
        me: NodeId,
        (to, site): &(NodeId, SiteId),
        transport: &T,
        class: MessageClass,
        bulk_works: bool,
    ) -> Result<(), Ended> {
        let mut view = self.view();
        let opening = ShipOpening { head: view.borrow().head.clone() };
        let first = codec::encode(&opening)?.into();
        let mut pipe = transport.open(*to, class, first, SHIP_TIMEOUT).await?;
        let mut after = self.kept(me, site, &mut pipe).await?;
        loop {
            // What is readable may not be synced yet: a crash now would leave the
            // peer with facts that this node never had, and then a fork.
            let synced = view.borrow_and_update().head.id;
            let behind = lag(synced, after);
            match class {
                MessageClass::Control if bulk_works && behind > CATCH_UP_MIN_FACTS => {
                    return Err(Ended::ChangeClass(MessageClass::Bulk));
                }
                MessageClass::Bulk if behind <= PAGE.count as u64 => {
                    return Err(Ended::ChangeClass(MessageClass::Control));
                }
                _ => {}
            }
            let mut page = self.reader().page(me, after, PAGE).await?;
            page.retain(|bytes| {
                let id = codec::decode::<Fact>(bytes).map(|fact| fact.id);
                id.is_ok_and(|id| (id.incarnation, id.seq) <= (synced.incarnation, synced.seq))
            });
            if page.is_empty() {
                tokio::select! {
                    // Nothing is due from the peer: whatever comes is its end.
                    _ = pipe.incoming.recv() => return Err(Ended::Closed),
                    changed = view.changed() => changed.map_err(|_| Ended::Stopped)?,
                }
                continue;
            }
            let frame = codec::encode(&ShipFrame::Facts(page))?;
            let sent = timeout(SHIP_TIMEOUT, pipe.outgoing.send(frame.into())).await;
            sent.map_err(|_| Ended::Silent)?.map_err(|_| Ended::Closed)?;
            after = self.kept(me, site, &mut pipe).await?;
        }
    }

    /// What the peer says that it keeps, noted.
    async fn kept(
        &self,
        me: NodeId,
        site: &SiteId,
        pipe: &mut Pipe,
    ) -> Result<Option<FactId>, Ended> {
        let frame = timeout(SHIP_TIMEOUT, pipe.incoming.recv()).await.map_err(|_| Ended::Silent)?;
        let ShipFrame::Kept { head, refused } = codec::decode(&frame.ok_or(Ended::Closed)?)? else {
            return Err(Ended::Closed);
        };
        let head = head.filter(|head| head.id.node == me);
        if let Some(known) = &head {
            let own = self.view().borrow().head.id;
            let ahead = (known.id.incarnation, known.id.seq) > (own.incarnation, own.seq);
            let mail = match ahead {
                true => Some(SiteInput::RolledBack { known: known.clone() }),
                // With a disk that hangs, the peer may never hold what it read of it. What it
                // does hold it says again at the next session.
                false if refused.is_some() => None,
                false => Some(SiteInput::Acknowledged { site: site.clone(), head: known.clone() }),
            };
            if let Some(mail) = mail {
                self.mail.send(mail).await.map_err(|_| Ended::Stopped)?;
            }
            if ahead {
                return Err(Ended::RolledBack);
            }
        }
        match refused {
            Some(why) => Err(Ended::Refused(why)),
            None => Ok(head.map(|head| head.id)),
        }
    }

    /// Keeps what `from` ships, until it closes the pipe. `site` is the site of
    /// `from` as the members have it.
    pub async fn serve_shipping(&self, from: NodeId, site: Option<SiteId>, mut pipe: Pipe) {
        let here = match self.reader().last_of(from).await {
            Ok(here) => here,
            Err(error) => {
                return tracing::error!(
                    %error,
                    "无法读取日志，请检查数据盘 / a journal cannot be read; check the data disk"
                );
            }
        };
        // What was just read may still wait for its sync. The site's task takes
        // one letter at a time and syncs before it takes the next: once it has
        // answered this empty one, what was read is durable.
        let (answer, answered) = oneshot::channel();
        let mail = SiteInput::Shipped { from, site: site.clone(), facts: Vec::new(), answer };
        if self.mail.send(mail).await.is_err() {
            return;
        }
        let Ok(ReplicatedHead { mut refused, .. }) = answered.await else { return };
        let mut head = here;
        loop {
            let kept = ShipFrame::Kept { head: head.clone(), refused: refused.clone() };
            let Ok(frame) = codec::encode(&kept) else { return };
            if pipe.outgoing.send(frame.into()).await.is_err() || refused.is_some() {
                return;
            }
            let Some(frame) = pipe.incoming.recv().await else { return };
            let facts = match unpack(from, &frame) {
                Ok(facts) => facts,
                Err(why) => {
                    refused = Some(why);
                    continue;
                }
            };
            let (answer, answered) = oneshot::channel();
            let mail = SiteInput::Shipped { from, site: site.clone(), facts, answer };
            if self.mail.send(mail).await.is_err() {
                return;
            }
            let Ok(kept) = answered.await else { return };
            head = kept.head.or(head);
            refused = kept.refused;
        }
    }
}

type Unpacked = Vec<(Fact, Vec<u8>, weir_model::id::Hash)>;

/// A node ships its own facts and nobody else's.
fn unpack(from: NodeId, frame: &[u8]) -> Result<Unpacked, String> {
    let frame: ShipFrame = codec::decode(frame).map_err(|error| error.to_string())?;
    let ShipFrame::Facts(raw) = frame else { return Err("expected facts".into()) };
    let mut facts = Vec::with_capacity(raw.len());
    for bytes in raw {
        let fact: Fact = codec::decode(&bytes).map_err(|error| error.to_string())?;
        if fact.id.node != from {
            return Err(format!("{from} shipped a fact of {}", fact.id.node));
        }
        let head = Head { id: fact.id, hash: Fact::hash_of(&bytes) };
        facts.push((fact, bytes, head.hash));
    }
    Ok(facts)
}

#[cfg(test)]
mod tests {
    use weir_model::id::{Incarnation, NodeName};

    use super::*;

    fn member(id: u64, site: &str, role: MemberRole, satellite: bool) -> (NodeId, Member) {
        let (id, name) = (NodeId(id), NodeName::new(format!("n{id}")).unwrap());
        let (site, addresses, public_key) = (SiteId::new(site).unwrap(), vec![], vec![]);
        (id, Member { id, name, site, role, addresses, public_key, satellite })
    }

    #[test]
    fn a_journal_goes_where_its_site_says_and_to_the_site_s_other_node() {
        use MemberRole::{Learner, Voter};
        let members: BTreeMap<NodeId, Member> = [
            member(1, "HQ", Voter, false),
            member(2, "RC", Voter, false),
            member(3, "R3", Learner, true),
            member(4, "R3", Learner, true),
            member(5, "R4", Learner, true),
            member(6, "R4", Learner, false),
            member(7, "X1", Voter, false),
            member(8, "X2", Voter, false),
        ]
        .into();
        let to = |named: &[&str]| -> Vec<u64> {
            let named: Vec<SiteId> = named.iter().map(|one| SiteId::new(*one).unwrap()).collect();
            destinations(&members, &members[&NodeId(3)], &named).keys().map(|id| id.0).collect()
        };
        assert_eq!(to(&[]), [1, 2, 4], "voters of two other sites");
        assert_eq!(to(&["RC", "R4"]), [2, 4, 6], "the node that is behind no satellite");
        assert_eq!(to(&["R3", "nowhere"]), [1, 2, 4], "as if it named none");
    }

    #[test]
    fn who_lacks_much_is_known_by_what_it_holds() {
        let fact = |incarnation, seq| FactId {
            node: NodeId(3),
            incarnation: Incarnation(incarnation),
            seq,
        };
        assert_eq!(lag(fact(2, 900), Some(fact(2, 890))), 10);
        assert_eq!(lag(fact(2, 900), Some(fact(1, 5_000))), 900);
        assert_eq!(lag(fact(2, 900), None), 900);
    }
}
