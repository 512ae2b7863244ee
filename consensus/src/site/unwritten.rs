//! What happens while the disk takes no write. It is kept in memory and, as soon as there is
//! room for one, in a file, which the next life adds to the journal: it then knows what was
//! done, and does none of it again.

use std::time::Duration;

use bytes::Bytes;
use tokio::time::{Instant, timeout_at};
use weir_model::codec;
use weir_model::id::WallMs;
use weir_model::journal::{Chain, Fact, FactBody, Head, NewFact, WrittenFact};

use super::journal::{Journal, JournalError, Reader, Writer};
use super::record_error::in_time;
use crate::disk::Disk;

const FILE: &str = "unrecorded";
/// Between two tries to write the file.
const RETRY_DELAY: Duration = Duration::from_secs(2);
/// A slow disk is not waited for: it writes the file when it can, and gets no other until then.
const FILE_TIMEOUT: Duration = Duration::from_millis(50);
/// When the node stops there is more time.
const STOP_TIMEOUT: Duration = Duration::from_secs(2);

/// Opens a node's journal; returns it with all facts and with the epoch of this life.
pub(super) async fn open<D: Disk>(
    disk: D,
    writer: Writer,
) -> Result<(Journal<D>, Vec<Fact>, u64), JournalError> {
    let reader = Reader::new(disk.clone());
    let (mut journal, mut facts) = Journal::open(disk, writer).await?;
    let taken_back = journal.take_back().await?;
    // Lives that wrote nothing into the database had an epoch each, and as many facts at least.
    let epoch = reader.next_epoch(taken_back.len() as u64).await?;
    facts.extend(taken_back);
    Ok((journal, facts, epoch))
}

fn pack(facts: &[WrittenFact]) -> Bytes {
    let mut bytes = Vec::new();
    for one in facts {
        // A fact is some thousand bytes at most.
        let len = u32::try_from(one.bytes.len()).unwrap_or_default();
        bytes.extend(len.to_be_bytes());
        bytes.extend(&one.bytes);
    }
    bytes.into()
}

/// Up to the first record that is none.
fn unpack(mut bytes: &[u8]) -> Vec<WrittenFact> {
    let mut facts = Vec::new();
    while let Some((len, rest)) = bytes.split_first_chunk() {
        let len = usize::try_from(u32::from_be_bytes(*len)).unwrap_or(usize::MAX);
        let Some((record, rest)) = rest.split_at_checked(len) else { break };
        let Ok(fact) = codec::decode::<Fact>(record) else { break };
        let head = Head { id: fact.id, hash: Fact::hash_of(record) };
        facts.push(WrittenFact { fact, bytes: record.to_vec(), head });
        bytes = rest;
    }
    facts
}

impl<D: Disk> Reader<D> {
    /// What earlier lives could not write down, while the disk still takes no write.
    pub async fn unrecorded(&self) -> Vec<Fact> {
        if self.disk.takes_writes() || !self.disk.has_file(FILE) {
            return Vec::new();
        }
        let bytes = in_time(self.disk.get_file(FILE.to_owned())).await.ok().flatten();
        unpack(&bytes.unwrap_or_default()).into_iter().map(|one| one.fact).collect()
    }
}

impl<D: Disk> Journal<D> {
    /// Keeps facts in memory that the disk does not take.
    pub(super) fn hold(&mut self, facts: Vec<impl Into<NewFact>>, at: WallMs, seen: u64) {
        if self.disk.takes_writes() {
            // It is late, and may still answer.
            return;
        }
        let mut next = |fact| self.chain.next(fact, at, seen, &[]);
        let facts = facts.into_iter().map_while(|fact| next(fact).ok()).collect();
        self.unwritten.push(facts);
    }

    /// Tries to write them into the file; `last`: there is no other try.
    pub(super) async fn save(&mut self, last: bool) {
        let patience = match self.unwritten.writing.is_empty() {
            _ if last => STOP_TIMEOUT,
            true => FILE_TIMEOUT,
            false => Duration::ZERO,
        };
        let until = Instant::now() + patience;
        while self.unwritten.due().is_some() {
            if self.unwritten.writing.is_empty() {
                let (disk, count) = (self.disk.clone(), self.unwritten.facts.len());
                let bytes = pack(&self.unwritten.facts);
                self.unwritten.writing.spawn(async move {
                    disk.put_file(FILE.to_owned(), bytes).await.map(|()| count)
                });
            }
            let written = timeout_at(until, self.unwritten.writing.join_next()).await;
            self.unwritten.due = Instant::now() + RETRY_DELAY;
            // Where it fails, everybody knows already that the disk is full.
            let Ok(Some(Ok(Ok(count)))) = written else { return };
            self.unwritten.saved = count;
        }
    }

    /// What a life before this one could not write down, now part of the journal, or held
    /// again where the disk still takes no write.
    pub(super) async fn take_back(&mut self) -> Result<Vec<Fact>, JournalError> {
        if !self.disk.has_file(FILE) {
            return Ok(Vec::new());
        }
        let bytes = self.disk.get_file(FILE.to_owned()).await?.unwrap_or_default();
        let facts = self.linked(unpack(&bytes))?;
        if self.disk.takes_writes() && self.sync(&facts).await.is_ok() {
            self.disk.delete_file(FILE.to_owned()).await?;
        } else {
            self.unwritten.saved = facts.len();
            self.unwritten.push(facts.clone());
        }
        tracing::warn!(facts = facts.len(), "the journal was caught up / 已补记日志");
        Ok(facts.into_iter().map(|one| one.fact).collect())
    }

    /// As they are if they follow what the disk holds, or hold a part of it already; otherwise
    /// the same in new facts.
    fn linked(&mut self, facts: Vec<WrittenFact>) -> Result<Vec<WrittenFact>, JournalError> {
        let head = self.chain.head().clone();
        let known = facts.iter().position(|one| one.head == head).map(|at| at + 1);
        let follows = facts.first().is_some_and(|one| one.fact.previous == head.hash);
        if let Some(from) = known.or(follows.then_some(0)) {
            let facts = facts.into_iter().skip(from).collect::<Vec<_>>();
            if let Some(last) = facts.last() {
                self.chain = Chain::resume(&last.fact, last.head.hash);
            }
            return Ok(facts);
        }
        let mut anew = Vec::with_capacity(facts.len());
        for WrittenFact { fact, .. } in facts {
            if !matches!(fact.body, FactBody::Began { .. }) {
                let (at, seen) = (fact.at, fact.seen);
                anew.push(self.chain.next(fact, at, seen, &[])?);
            }
        }
        Ok(anew)
    }
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use weir_model::id::{NodeId, SiteId};

    use super::*;
    use crate::disk::{NotWritable, RocksDisk};

    fn writer() -> Writer {
        let (node, site) = (NodeId(4), SiteId::new("R5").unwrap());
        Writer { node, site, at: WallMs(1), seen: 0, known: None }
    }

    fn note(text: &str) -> Vec<FactBody> {
        vec![FactBody::DutyNote { who: None, text: text.into() }]
    }

    fn texts(facts: &[Fact]) -> Vec<&str> {
        let notes = facts.iter().filter_map(|fact| match &fact.body {
            FactBody::DutyNote { text, .. } => Some(text.as_str()),
            _ => None,
        });
        notes.collect()
    }

    /// A life on a disk that takes nothing but a file; it notes `text`.
    async fn unrecorded(folder: &Path, text: &str) -> (Vec<Fact>, u64) {
        let disk = RocksDisk::open_unwritable(folder, NotWritable::Full).unwrap();
        let (mut journal, facts, epoch) = open(disk, writer()).await.unwrap();
        assert!(journal.append(note(text), WallMs(3), 0, &[]).await.is_err());
        journal.hold(note("and on"), WallMs(4), 0);
        assert!(journal.unwritten.due().is_some());
        journal.save(true).await;
        assert!(journal.unwritten.due().is_none(), "it is in no file");
        (facts, epoch)
    }

    #[tokio::test]
    async fn a_file_that_a_slow_disk_takes_late_is_followed_by_the_next_within_seconds() {
        let folder = tempfile::tempdir().unwrap();
        drop(open(RocksDisk::open(folder.path()).unwrap(), writer()).await.unwrap());
        let disk = RocksDisk::open_unwritable(folder.path(), NotWritable::Full).unwrap();
        let (mut journal, ..) = open(disk.clone(), writer()).await.unwrap();
        journal.hold(note("one"), WallMs(3), 0);
        // Whoever reads a pipe waits until somebody writes into it.
        let pipe = folder.path().join("files/pipe");
        assert!(std::process::Command::new("mkfifo").arg(&pipe).status().unwrap().success());
        let busy = disk.get_file("pipe".to_owned());
        tokio::pin!(busy);
        assert!(tokio::time::timeout(Duration::from_millis(1), &mut busy).await.is_err());

        journal.save(false).await;
        let again = journal.unwritten.due().expect("the disk was busy");
        assert!(again <= Instant::now() + RETRY_DELAY, "nothing is saved for long");
        std::fs::write(&pipe, "").unwrap();
        busy.await.unwrap();
        journal.hold(note("two"), WallMs(4), 0);
        journal.save(true).await;
        assert!(journal.unwritten.due().is_none(), "it is in no file");
        let file = disk.get_file(FILE.to_owned()).await.unwrap().unwrap();
        let facts: Vec<Fact> = unpack(&file).into_iter().map(|one| one.fact).collect();
        assert_eq!(texts(&facts), ["one", "two"]);
    }

    #[tokio::test]
    async fn what_two_lives_could_not_write_down_is_in_the_journal_of_the_third_once() {
        let folder = tempfile::tempdir().unwrap();
        let disk = RocksDisk::open(folder.path()).unwrap();
        let (mut journal, _, first) = open(disk, writer()).await.unwrap();
        journal.append(note("kept"), WallMs(2), 0, &[]).await.unwrap();
        drop(journal);
        let (facts, second) = unrecorded(folder.path(), "one").await;
        assert_eq!(texts(&facts), ["kept"]);
        let (facts, third) = unrecorded(folder.path(), "two").await;
        assert_eq!(texts(&facts), ["kept", "one", "and on"]);

        let mut epochs = vec![first, second, third];
        for _ in 0..2 {
            let disk = RocksDisk::open(folder.path()).unwrap();
            let (_journal, facts, epoch) = open(disk, writer()).await.unwrap();
            assert_eq!(texts(&facts), ["kept", "one", "and on", "two", "and on"]);
            assert!(facts.windows(2).all(|two| two[0].id.seq + 1 == two[1].id.seq), "{facts:?}");
            epochs.push(epoch);
        }
        assert!(epochs.is_sorted_by(|one, next| one < next), "{epochs:?}");
    }
}
