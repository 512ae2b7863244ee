//! The journal on a [`Disk`]: this node's own facts, and those that other nodes
//! shipped here for safe keeping. A fact is synced before anybody is told. It
//! refuses to overwrite: of two histories under one name both are kept.

use std::collections::BTreeSet;
use std::io;
use std::time::Duration;

use tokio::time::timeout;
use weir_model::codec::{self, DecodeError};
use weir_model::id::{Hash, Incarnation, NodeId, SiteId, WallMs};
use weir_model::journal::{
    Chain, ChainError, CorruptionKind, Fact, FactBody, FactId, Head, MergePosition, NOTE_MAX_BYTES,
    NewFact, WrittenFact, verify, verify_newest,
};
use weir_model::text;

use super::replacement::Replacement;
use super::unwritten_facts::UnwrittenFacts;
use crate::disk::{Batch, Disk, Family, Limit, Pair};
use crate::store::journal_rows::{
    ANEW, EPOCH, FACT, FORK, LIFE, NEWEST, after_all, first, key, newest, read, set_aside_name,
};

/// How long a late disk may take to say whether it has caught up.
const LATE_DISK_TIMEOUT: Duration = Duration::from_millis(500);

/// Why the journal cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum JournalError {
    #[error("{}", text!(
        [("日志读写失败", "the journal cannot be read or written"), ": {error}"],
        error = .0
    ))]
    Disk(#[from] io::Error),
    #[error("{}", text!(
        [("日志记录有误", "the journal cannot hold this fact"), ": {error}"],
        error = .0
    ))]
    Chain(#[from] ChainError),
    #[error("{}", text!([("日志记录无法解读", "a fact cannot be read"), ": {error}"], error = .0))]
    Decode(#[from] DecodeError),
}

/// Writes this node's facts, and those that it keeps for other nodes, durably to a disk.
pub struct Journal<D> {
    pub(super) disk: D,
    pub(super) chain: Chain,
    /// As far as the chain is known to be durable.
    synced: Head,
    pub(super) unwritten: UnwrittenFacts,
}

/// Who writes it, and what the writer had seen when it opened the journal.
pub struct Writer {
    pub node: NodeId,
    pub site: SiteId,
    pub at: WallMs,
    pub seen: u64,
    /// How far others say that its journal had come.
    pub known: Option<Head>,
}

impl<D: Disk> Journal<D> {
    /// Opens the journal and returns every fact of this node, oldest first. A journal that
    /// is damaged goes on in a new incarnation, whose first facts say so; what stood after
    /// the damage is set aside.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn open(disk: D, writer: Writer) -> Result<(Self, Vec<Fact>), JournalError> {
        let StoredJournal { mut facts, head, highest, damage } = held(&disk, writer.node).await?;
        if let (Some(last), Some(synced), None) = (facts.last(), &head, &damage) {
            let chain = Chain::resume(last, synced.hash);
            let (synced, unwritten) = (synced.clone(), UnwrittenFacts::default());
            return Ok((Self { disk, chain, synced, unwritten }, facts));
        }
        let place = |head: &Head| (head.id.incarnation, head.id.seq);
        let after = head.into_iter().chain(writer.known).max_by_key(place);
        let before = after.as_ref().map_or(0, |head| head.id.incarnation.0).max(highest);
        let (mut chain, began) = Chain::begin(
            writer.site,
            writer.node,
            Incarnation(before + 1),
            after.clone(),
            writer.at,
            writer.seen,
        )?;
        let mut written = vec![began];
        if let Some(why) = damage {
            let text = lost(after.as_ref(), &why);
            tracing::error!("{text}");
            let note = FactBody::DutyNote { who: None, text };
            written.push(chain.next(note, writer.at, writer.seen, &[])?);
        }
        let synced = chain.head().clone();
        let mut journal = Self { disk, chain, synced, unwritten: UnwrittenFacts::default() };
        if !journal.disk.takes_writes() {
            // The next life finds the same, and says it again.
            facts.extend(written.into_iter().map(|one| one.fact));
            return Ok((journal, facts));
        }
        journal.sync(&written).await?;
        let mut told = Batch::default();
        told.delete(Family::Journal, ANEW);
        if before == 0 {
            Replacement::begin(&journal.disk, writer.node, writer.at, &mut told).await?;
        }
        journal.disk.write(told).await?;
        facts.extend(written.into_iter().map(|one| one.fact));
        Ok((journal, facts))
    }

    /// The newest fact that is durable.
    pub fn head(&self) -> &Head {
        &self.synced
    }

    /// Whether the disk has done all that it was asked to; never waits long.
    pub(super) async fn is_answered(&self) -> bool {
        // Durable with everything written before it.
        let nothing = self.disk.write_synced(Batch::default());
        matches!(timeout(LATE_DISK_TIMEOUT, nothing).await, Ok(Ok(())))
    }

    /// Once [`Self::is_answered`]: whether the last write, for which nobody waited, was done.
    pub(super) async fn caught_up(&mut self) -> bool {
        let last = self.chain.head().clone();
        let caught_up = self.holds(&last).await;
        if caught_up {
            self.synced = last;
        }
        caught_up
    }

    pub(super) async fn holds(&self, head: &Head) -> bool {
        let read = self.disk.get(Family::Journal, key(FACT, head.id)).await;
        matches!(read, Ok(Some(bytes)) if Fact::hash_of(&bytes) == head.hash)
    }

    /// Writes facts and returns once they are synced.
    ///
    /// # Errors
    /// When the disk fails; nothing was acknowledged then.
    pub async fn append(
        &mut self,
        facts: Vec<impl Into<NewFact>>,
        at: WallMs,
        seen: u64,
        parents: &[MergePosition],
    ) -> Result<Vec<WrittenFact>, JournalError> {
        let mut written = Vec::with_capacity(facts.len());
        for fact in facts {
            written.push(self.chain.next(fact, at, seen, parents)?);
        }
        let synced = self.sync(&written).await;
        if synced.is_err() && !self.disk.takes_writes() {
            self.unwritten.push(written.clone());
        }
        synced?;
        Ok(written)
    }

    /// Others know more of this node than it does itself: its disk was lost or
    /// restored. A new incarnation names what they know.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn begin_again(
        &mut self,
        writer: Writer,
        known: Head,
    ) -> Result<WrittenFact, JournalError> {
        let next = Incarnation(known.id.incarnation.0.max(self.head().id.incarnation.0) + 1);
        let (chain, began) =
            Chain::begin(writer.site, writer.node, next, Some(known), writer.at, writer.seen)?;
        self.chain = chain;
        self.sync(std::slice::from_ref(&began)).await?;
        Ok(began)
    }

    pub(super) async fn sync(&mut self, written: &[WrittenFact]) -> io::Result<()> {
        let mut batch = Batch::default();
        for one in written {
            batch.put(Family::Journal, key(FACT, one.fact.id), one.bytes.clone());
        }
        self.disk.write_synced(batch).await?;
        if let Some(last) = written.last() {
            self.synced = last.head.clone();
        }
        Ok(())
    }

    /// Keeps facts of other nodes; durable on return. Those marked as another
    /// history stand beside the first.
    pub(super) async fn keep(&self, facts: &[(FactId, Vec<u8>, bool)]) -> io::Result<()> {
        let mut batch = Batch::default();
        for (id, bytes, fork) in facts {
            let mut at = key(if *fork { FORK } else { FACT }, *id);
            if *fork {
                at.extend(Fact::hash_of(bytes).0);
            }
            batch.put(Family::Journal, at, bytes.clone());
        }
        if batch.is_empty() { Ok(()) } else { self.disk.write_synced(batch).await }
    }
}

/// What a disk holds of a node's journal.
struct StoredJournal {
    /// Sound ones only.
    facts: Vec<Fact>,
    head: Option<Head>,
    /// The newest incarnation there is, sound or not.
    highest: u32,
    damage: Option<String>,
}

/// Verifies each incarnation by itself. Between two of them facts may be
/// missing: a disk that was restored does not hold what it forgot, and the new
/// incarnation names how far others knew it had come.
async fn held<D: Disk>(disk: &D, node: NodeId) -> Result<StoredJournal, JournalError> {
    let why = disk.get(Family::Journal, ANEW.to_vec()).await?;
    let damage = why.map(|text| String::from_utf8_lossy(&text).into_owned());
    let mut held = StoredJournal { facts: Vec::new(), head: None, highest: 0, damage };
    let (from, mut whole) = newest(disk, node, NEWEST).await?;
    let mut records = Vec::new();
    read(disk, node, from, |pairs| records.extend(pairs)).await?;
    for life in records.chunk_by(|(one, _), (next, _)| one.get(..LIFE) == next.get(..LIFE)) {
        let whole = std::mem::replace(&mut whole, true);
        let bytes = |records: &[Pair]| {
            let bytes = records.iter().map(|(_, bytes)| bytes);
            if whole { verify(bytes, None) } else { verify_newest(bytes) }
        };
        let (sound, head) = match bytes(life) {
            Ok(head) => (life, Some(head)),
            Err(broken) => {
                // When two facts do not link, either may be the changed one.
                let either = u64::from(broken.what == CorruptionKind::Unlinked);
                let at = broken.position.saturating_sub(either);
                let at = usize::try_from(at).unwrap_or(0).min(life.len());
                let (sound, rest) = life.split_at(at);
                set_aside(disk, rest).await?;
                held.damage = Some(broken.message().to_string());
                (sound, bytes(sound).ok())
            }
        };
        for (_, bytes) in sound {
            held.facts.push(codec::decode(bytes)?);
        }
        held.head = head.or(held.head);
        let number = life.first().and_then(|(key, _)| key.get(LIFE - 4..LIFE)?.try_into().ok());
        held.highest = held.highest.max(number.map_or(0, u32::from_be_bytes));
    }
    Ok(held)
}

async fn set_aside<D: Disk>(disk: &D, records: &[Pair]) -> io::Result<()> {
    if !disk.takes_writes() {
        return Ok(());
    }
    let mut batch = Batch::default();
    for (key, bytes) in records {
        batch.put(Family::Journal, set_aside_name(key), bytes.clone());
        batch.delete(Family::Journal, key.clone());
    }
    disk.write(batch).await
}

/// What the journal itself says of it, to everybody.
fn lost(after: Option<&Head>, why: &str) -> String {
    let after = after.map_or("-".into(), |head| head.id.to_string());
    let mut text = text!([
        (
            "本节点的日志曾损坏，{after} 之后可能有缺失，其他站点保存的仍在；请检查磁盘",
            "this node's journal was damaged; some of it after {after} may be missing but for \
             what other sites keep; check the disk"
        ),
        " ({why})"
    ])
    .to_string();
    while text.len() > NOTE_MAX_BYTES {
        text.pop();
    }
    text
}

/// Reads facts without disturbing the writer.
#[derive(Clone)]
pub struct Reader<D> {
    pub(super) disk: D,
}

impl<D: Disk> Reader<D> {
    pub(super) fn new(disk: D) -> Self {
        Self { disk }
    }

    /// The raw facts of `node` after `after`, a page of them.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn page(
        &self,
        node: NodeId,
        after: Option<FactId>,
        limit: Limit,
    ) -> io::Result<Vec<Vec<u8>>> {
        let mut from = key(FACT, after.unwrap_or(first(node)));
        if after.is_some() {
            from.push(0);
        }
        let pairs = self.disk.scan(Family::Journal, from, after_all(FACT, node), limit).await?;
        Ok(pairs.into_iter().map(|(_, bytes)| bytes).collect())
    }

    /// Whose journals are kept here, this node's own among them.
    ///
    /// # Errors
    /// When the disk fails, or a fact cannot be read.
    pub async fn owners(&self) -> Result<BTreeSet<NodeId>, JournalError> {
        // No node is number 0.
        let heads = self.heads(NodeId(0)).await?;
        Ok(heads.into_iter().map(|head| head.id.node).collect())
    }

    /// The last fact of each incarnation of every node but `but`.
    pub(super) async fn heads(&self, but: NodeId) -> Result<Vec<Head>, JournalError> {
        let mut heads = Vec::new();
        let mut below = vec![FACT + 1];
        // From the end backwards, one look a line.
        while let Some((at, bytes)) = self.disk.last(Family::Journal, below).await? {
            if at.first() != Some(&FACT) {
                break;
            }
            let fact: Fact = codec::decode(&bytes)?;
            let FactId { node, incarnation, .. } = fact.id;
            if node != but {
                heads.push(Head { id: fact.id, hash: Fact::hash_of(&bytes) });
            }
            below = key(FACT, FactId { node, incarnation, seq: 0 });
        }
        Ok(heads)
    }

    /// Behind which fact the newest `most` of `node` begin; `None`: there are no more.
    pub(super) async fn before_newest(
        &self,
        node: NodeId,
        most: u64,
    ) -> io::Result<Option<FactId>> {
        let (from, whole) = newest(&self.disk, node, most).await?;
        let (life, seq) = from.split_at(LIFE.min(from.len()));
        let incarnation = life.last_chunk().map(|bytes| Incarnation(u32::from_be_bytes(*bytes)));
        let seq = seq.first_chunk().map(|bytes| u64::from_be_bytes(*bytes));
        let begin = incarnation.zip(seq).filter(|_| !whole);
        let before =
            |(incarnation, seq): (_, u64)| FactId { node, incarnation, seq: seq.saturating_sub(1) };
        Ok(begin.map(before))
    }

    /// The last fact of `node` that is kept here.
    pub(super) async fn last_of(&self, node: NodeId) -> Result<Option<Head>, JournalError> {
        let below = after_all(FACT, node);
        let Some((_, bytes)) = self.disk.last(Family::Journal, below).await? else {
            return Ok(None);
        };
        // What stands before it may be another node's, or not a fact at all.
        let fact = codec::decode::<Fact>(&bytes).ok().filter(|fact| fact.id.node == node);
        Ok(fact.map(|fact| Head { id: fact.id, hash: Fact::hash_of(&bytes) }))
    }

    /// The newest fact of `node` that is kept here of one incarnation; number 0: none is.
    pub(super) async fn last_in(
        &self,
        node: NodeId,
        incarnation: Incarnation,
    ) -> io::Result<FactId> {
        let of = key(FACT, FactId { node, incarnation, seq: 0 });
        let below = key(FACT, FactId { node, incarnation, seq: u64::MAX });
        let last = self.disk.last(Family::Journal, below).await?;
        let last = last.filter(|(key, _)| key.get(..LIFE) == of.get(..LIFE));
        let seq = last.and_then(|(key, _)| key.get(LIFE..)?.try_into().ok());
        Ok(FactId { node, incarnation, seq: seq.map_or(0, u64::from_be_bytes) })
    }

    /// The hash of the fact that is kept under this name.
    pub(super) async fn hash_of(&self, id: FactId) -> io::Result<Option<Hash>> {
        let bytes = self.disk.get(Family::Journal, key(FACT, id)).await?;
        Ok(bytes.map(|bytes| Fact::hash_of(&bytes)))
    }

    /// A number higher at every call, across restarts, by one and so many more.
    pub(super) async fn next_epoch(&self, more: u64) -> io::Result<u64> {
        let stored = self.disk.get(Family::Meta, EPOCH.to_vec()).await?;
        let before = stored.and_then(|b| b.try_into().ok()).map_or(0, u64::from_be_bytes);
        let next = before.saturating_add(1).saturating_add(more);
        let mut batch = Batch::default();
        batch.put(Family::Meta, EPOCH, next.to_be_bytes());
        if self.disk.takes_writes() {
            self.disk.write_synced(batch).await?;
        }
        Ok(next)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::RocksDisk;

    fn writer() -> Writer {
        let (node, site) = (NodeId(4), SiteId::new("R5").unwrap());
        Writer { node, site, at: WallMs(1), seen: 0, known: None }
    }

    fn note(text: &str) -> Vec<FactBody> {
        vec![FactBody::DutyNote { who: None, text: text.into() }]
    }

    /// The disk was restored from a copy; others knew more of this node. Its
    /// journal goes on in a new incarnation, and opens again ever after.
    #[tokio::test]
    async fn a_journal_that_was_rolled_back_opens_again() {
        let folder = tempfile::tempdir().unwrap();
        let known = {
            let disk = RocksDisk::open(folder.path()).unwrap();
            let (mut journal, _) = Journal::open(disk, writer()).await.unwrap();
            journal.append(note("kept"), WallMs(2), 0, &[]).await.unwrap();
            let id = FactId { seq: 9, ..journal.head().id };
            let known = Head { id, hash: Hash([7; 32]) };
            journal.begin_again(writer(), known.clone()).await.unwrap();
            journal.append(note("after"), WallMs(3), 0, &[]).await.unwrap();
            known
        };
        let disk = RocksDisk::open(folder.path()).unwrap();
        let (journal, facts) = Journal::open(disk.clone(), writer()).await.unwrap();
        assert_eq!(journal.head().id.incarnation, Incarnation(2));
        assert_eq!(facts.len(), 4);
        // The newest are counted over both.
        for (most, before) in [(1, Some(facts[2].id)), (3, Some(facts[0].id)), (4, None)] {
            let found = Reader::new(disk.clone()).before_newest(facts[0].id.node, most).await;
            assert_eq!(found.unwrap(), before, "{most}");
        }
        assert!(facts.iter().any(|f| f.body == FactBody::Began { after: Some(known.clone()) }));
    }

    /// What stood before the damage is replayed, what came after is not trusted, and the
    /// journal itself says so. Nobody's copy of the old incarnation is contradicted.
    #[tokio::test]
    async fn a_journal_with_a_changed_byte_goes_on_in_a_new_incarnation_and_says_so() {
        let folder = tempfile::tempdir().unwrap();
        let disk = RocksDisk::open(folder.path()).unwrap();
        let (mut journal, _) = Journal::open(disk.clone(), writer()).await.unwrap();
        let written = journal.append(note("one"), WallMs(2), 0, &[]).await.unwrap();
        journal.append(note("two"), WallMs(3), 0, &[]).await.unwrap();
        let known = Some(journal.head().clone());
        let mut bytes = written[0].bytes.clone();
        *bytes.last_mut().unwrap() ^= 1;
        journal.keep(&[(written[0].fact.id, bytes, false)]).await.unwrap();

        let others = Writer { known: known.clone(), ..writer() };
        let (mut journal, facts) = Journal::open(disk.clone(), others).await.unwrap();
        assert_eq!(journal.head().id.incarnation, Incarnation(2));
        assert!(matches!(&facts[1].body, FactBody::Began { after } if *after == known));
        let FactBody::DutyNote { text, .. } = &facts[2].body else { panic!("{facts:?}") };
        assert!(text.contains("n4.1.3") && text.contains("was damaged"), "{text}");
        journal.append(note("three"), WallMs(4), 0, &[]).await.unwrap();

        let (journal, again) = Journal::open(disk, writer()).await.unwrap();
        assert_eq!(journal.head().id.incarnation, Incarnation(2), "it begins anew every time");
        assert_eq!(again[..3], facts[..], "what is kept changes");
        assert_eq!(again.len(), 4);
    }

    /// Years of facts: a start reads the newest, and the chain goes on.
    #[tokio::test]
    async fn a_long_journal_is_read_from_where_it_matters() {
        let folder = tempfile::tempdir().unwrap();
        let disk = RocksDisk::open(folder.path()).unwrap();
        let (mut journal, _) = Journal::open(disk.clone(), writer()).await.unwrap();
        for _ in 0..NEWEST / 1_000 + 5 {
            let thousand = (0..1_000).flat_map(|_| note("a quiet day")).collect();
            journal.append(thousand, WallMs(2), 0, &[]).await.unwrap();
        }
        let last = journal.head().clone();
        let (mut journal, facts) = Journal::open(disk.clone(), writer()).await.unwrap();
        assert_eq!((journal.head(), facts.len() as u64), (&last, NEWEST));
        assert_eq!(facts.last().map(|fact| fact.id), Some(last.id));
        let next = journal.append(note("another"), WallMs(3), 0, &[]).await.unwrap();
        assert_eq!(next[0].fact.previous, last.hash);

        // What is changed among the newest is found as ever.
        let mut bytes = next[0].bytes.clone();
        *bytes.last_mut().unwrap() ^= 1;
        journal.append(note("and one more"), WallMs(4), 0, &[]).await.unwrap();
        journal.keep(&[(next[0].fact.id, bytes, false)]).await.unwrap();
        let (journal, _) = Journal::open(disk, writer()).await.unwrap();
        assert_eq!(journal.head().id.incarnation, Incarnation(2));
    }
}
