//! Records as a table: the facts of each, a list by time, and those that are open. It is made from
//! the journals on this disk and from facts that other nodes deliver, and knows no kind but runs.

mod earlier;
mod follow;
mod keys;
mod runs;

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use tokio::sync::{Mutex, oneshot, watch};
use weir_model::codec;
use weir_model::format::SEALED_LEVEL;
use weir_model::id::{NodeId, RecordId, WallMs};
use weir_model::journal::{About, Fact, FactBody, RecordEvent};
use weir_model::record::RecordState;

pub use earlier::{EarlierError, EarlierReply, EarlierRequest, Keeper};
pub(super) use follow::Cursors;

use super::driver::Site;
use super::inbox::{InboxFull, SiteInput};
use super::journal::Reader;
use super::record_error::{RecordError, in_time};
use crate::disk::{Batch, Disk, Family, Limit, Pair};
use crate::store::AppliedView;

/// Most facts that are read for one record. Further ones stay in their journals.
const FACTS: Limit = Limit { count: 65_536, bytes: 32 << 20 };

/// A kind of record, and whether these facts leave one open.
pub type OpenTest = (&'static str, fn(&[Fact]) -> bool);

pub fn open_test<R: RecordState>() -> OpenTest {
    (R::KIND, |facts| R::of(facts).is_open())
}

/// A fact that another node has yet to be given.
#[derive(Debug)]
pub struct UndeliveredFact {
    key: Vec<u8>,
    pub bytes: Vec<u8>,
}

/// The records on this disk: the facts of each, a list by time, and those that are open. Clones
/// share the table.
#[derive(Clone)]
pub struct RecordTable<D> {
    me: NodeId,
    site: Site<D>,
    agreed: watch::Receiver<Arc<AppliedView>>,
    kinds: Arc<[OpenTest]>,
    /// Held while rows are made of a fact.
    writes: Arc<Mutex<()>>,
    /// How often each kind has changed.
    changes: Arc<watch::Sender<BTreeMap<String, u64>>>,
    read_up_to: Arc<watch::Sender<Cursors>>,
}

impl<D: Disk> RecordTable<D> {
    /// Somebody has to run [`Self::follow`].
    pub fn new(
        me: NodeId,
        site: Site<D>,
        agreed: watch::Receiver<Arc<AppliedView>>,
        kinds: &[OpenTest],
    ) -> Self {
        let (writes, changes, read_up_to) = Default::default();
        Self { me, site, agreed, kinds: kinds.into(), writes, changes, read_up_to }
    }

    pub fn node(&self) -> NodeId {
        self.me
    }

    pub(super) fn reader(&self) -> &Reader<D> {
        self.site.reader()
    }

    /// How far each journal is in the table.
    pub(super) fn read_up_to(&self) -> watch::Receiver<Cursors> {
        self.read_up_to.subscribe()
    }

    fn disk(&self) -> &D {
        &self.site.reader().disk
    }

    pub(super) fn check_level(&self) -> Result<(), RecordError> {
        self.require_level(SEALED_LEVEL)
    }

    /// # Errors
    /// While the cluster writes an older format level.
    pub fn require_level(&self, level: u8) -> Result<(), RecordError> {
        let is_upgraded = self.agreed.borrow().state.level() >= level;
        is_upgraded.then_some(()).ok_or(RecordError::NotUpgraded)
    }

    pub fn changes(&self) -> watch::Receiver<BTreeMap<String, u64>> {
        self.changes.subscribe()
    }

    /// Writes a fact into this node's journal. On return it is synced, and the table shows it.
    ///
    /// `has_happened`: it is true whether or not it is written, so a journal that has failed keeps
    /// it for the next start.
    ///
    /// # Errors
    /// Before the upgrade is finished, and when the journal takes no facts.
    pub async fn write(
        &self,
        event: RecordEvent,
        about: Option<About>,
        has_happened: bool,
    ) -> Result<(), RecordError> {
        self.check_level()?;
        let (answer, written) = oneshot::channel();
        let input = SiteInput::Record { event, about, has_happened, answer };
        self.site.mail.try_send(input).map_err(|_| InboxFull)?;
        let id = written.await.map_err(|_| InboxFull)??;
        let (fact, bytes) =
            self.site.reader().fact_bytes(id).await?.ok_or(RecordError::Deferred)?;
        self.take(&fact, bytes).await
    }

    /// A fact that a node delivers; durable here on return. A node speaks only for itself, and for
    /// the removed nodes of its site.
    ///
    /// # Errors
    /// When the disk fails, and while this node has not yet heard that the sender has joined.
    pub async fn receive(&self, from: NodeId, bytes: Vec<u8>) -> Result<(), RecordError> {
        let members = self.agreed.borrow().state.members.clone();
        let sender = members.get(&from).ok_or(InboxFull)?;
        let is_theirs = |fact: &Fact| {
            let is_removed = fact.id.node < from && !members.contains_key(&fact.id.node);
            (fact.id.node == from || is_removed) && sender.site == fact.site
        };
        if let Some(fact) = codec::decode::<Fact>(&bytes).ok().filter(is_theirs) {
            self.take(&fact, bytes).await?;
        }
        Ok(in_time(self.disk().write_synced(Batch::default())).await?)
    }

    /// The same fact again changes nothing, unless its texts were erased since.
    async fn take(&self, fact: &Fact, bytes: Vec<u8>) -> Result<(), RecordError> {
        let FactBody::Record(event) = &fact.body else { return Ok(()) };
        let (kind, header) = (event.record_kind(), event.header());
        let key = keys::fact(kind, event.record, fact.id);
        let _alone = self.writes.lock().await;
        let known = in_time(self.disk().get(Family::Journal, key.clone())).await?;
        if known.as_ref().is_some_and(|known| known.len() <= bytes.len()) {
            return Ok(());
        }
        let mut batch = Batch::default();
        batch.put(Family::Journal, key.clone(), bytes);
        if let Some(at) = header.listed {
            batch.put(Family::Journal, keys::listed(kind, at, event.record), []);
        }
        let test = self.kinds.iter().find(|(name, _)| *name == kind);
        if let Some((_, is_open)) = test.filter(|_| known.is_none()) {
            let mut facts = self.facts(kind, event.record).await?;
            facts.push(fact.clone());
            match is_open(&facts) {
                true => batch.put(Family::Journal, keys::open(kind, event.record), []),
                false => batch.delete(Family::Journal, keys::open(kind, event.record)),
            }
        }
        let members = self.agreed.borrow().state.members.clone();
        let others = members.values().filter(|one| fact.id.node == self.me && one.id != self.me);
        for member in others.filter(|one| header.to.contains(&one.site)) {
            batch.put(Family::Journal, keys::undelivered(member.id, fact.id), key.clone());
        }
        in_time(self.disk().write(batch)).await?;
        if known.is_some() {
            self.disk().forget(Family::Journal, key.clone(), [key, vec![0]].concat());
        }
        self.changes.send_modify(|changes| *changes.entry(kind.to_owned()).or_default() += 1);
        Ok(())
    }

    async fn scan(&self, from: Vec<u8>, to: Vec<u8>, count: usize) -> io::Result<Vec<Pair>> {
        in_time(self.disk().scan(Family::Journal, from, to, Limit { count, ..FACTS })).await
    }

    /// The facts of a record as their journals hold them.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn fact_bytes(&self, kind: &str, record: RecordId) -> io::Result<Vec<Vec<u8>>> {
        let prefix = keys::facts_of(kind, record);
        let rows = self.scan(prefix.clone(), keys::behind(&prefix), FACTS.count).await?;
        Ok(rows.into_iter().map(|(_, bytes)| bytes).collect())
    }

    async fn facts(&self, kind: &str, record: RecordId) -> io::Result<Vec<Fact>> {
        let facts = self.fact_bytes(kind, record).await?;
        Ok(facts.iter().filter_map(|bytes| codec::decode(bytes).ok()).collect())
    }

    async fn list(
        &self,
        name: &str,
        until: WallMs,
        count: usize,
    ) -> io::Result<Vec<(WallMs, RecordId)>> {
        let to = keys::behind(&keys::all_listed(name));
        let rows = self.scan(keys::listed_at(name, until), to, count).await?;
        Ok(rows.iter().filter_map(|(key, _)| keys::read_listed(key)).collect())
    }

    /// One that nobody has heard of is as it would be without facts.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn get<R: RecordState>(&self, record: RecordId) -> Result<R, RecordError> {
        Ok(R::of(&self.facts(R::KIND, record).await?))
    }

    /// Up to `count` that are listed at `until` or before, the newest first. One may be listed at
    /// several times.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn listed<R: RecordState>(
        &self,
        until: WallMs,
        count: usize,
    ) -> Result<Vec<(WallMs, RecordId)>, RecordError> {
        Ok(self.list(R::KIND, until, count).await?)
    }

    /// Up to `count` that are open, by their ids, from behind `after`.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn open<R: RecordState>(
        &self,
        after: Option<RecordId>,
        count: usize,
    ) -> Result<Vec<(RecordId, R)>, RecordError> {
        let prefix = keys::all_open(R::KIND);
        let from = after.map_or(prefix.clone(), |id| keys::behind(&keys::open(R::KIND, id)));
        let mut open = Vec::new();
        for (key, _) in self.scan(from, keys::behind(&prefix), count).await? {
            if let Some(id) = key.last_chunk().copied().map(RecordId) {
                open.push((id, self.get(id).await?));
            }
        }
        Ok(open)
    }

    /// Nodes for which facts wait.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn awaited(&self) -> Result<Vec<NodeId>, RecordError> {
        let (mut nodes, mut from) = (Vec::new(), keys::undelivered_to(NodeId(0)));
        loop {
            let first = self.scan(from, keys::behind_undelivered(), 1).await?;
            let Some(node) = first.first().and_then(|(key, _)| keys::read_undelivered(key)) else {
                return Ok(nodes);
            };
            from = keys::behind(&keys::undelivered_to(node));
            nodes.push(node);
        }
    }

    /// The oldest facts that wait for a node.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn undelivered(
        &self,
        to: NodeId,
        count: usize,
    ) -> Result<Vec<UndeliveredFact>, RecordError> {
        let (prefix, mut facts) = (keys::undelivered_to(to), Vec::new());
        for (key, row) in self.scan(prefix.clone(), keys::behind(&prefix), count).await? {
            let bytes = in_time(self.disk().get(Family::Journal, row)).await?;
            facts.push(UndeliveredFact { key, bytes: bytes.unwrap_or_default() });
        }
        Ok(facts)
    }

    /// Whether this node has addressed a record to another site, and no node there has taken any
    /// of it.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn is_undelivered(
        &self,
        kind: &str,
        record: RecordId,
        site: &weir_model::id::SiteId,
    ) -> Result<bool, RecordError> {
        let members = self.agreed.borrow().state.members.clone();
        let is_sent = |fact: &Fact| {
            let is_own = fact.id.node == self.me && fact.site != *site;
            is_own
                && matches!(&fact.body, FactBody::Record(event) if event.header().to.contains(site))
        };
        let Some(first) = self.facts(kind, record).await?.into_iter().find(is_sent) else {
            return Ok(false);
        };
        for member in members.values().filter(|one| one.site == *site) {
            let row = self.disk().get(Family::Journal, keys::undelivered(member.id, first.id));
            if in_time(row).await?.is_none() {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Their node has them, or is no member any more.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn delivered(&self, facts: Vec<UndeliveredFact>) -> Result<(), RecordError> {
        let mut batch = Batch::default();
        facts.into_iter().for_each(|fact| batch.delete(Family::Journal, fact.key));
        Ok(in_time(self.disk().write(batch)).await?)
    }
}
