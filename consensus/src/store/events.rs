//! The newest events, written in the batches of the state that they tell of. Whoever
//! follows the cluster learns what happened while he was away, from any node, because all
//! number them alike. It refuses to go on behind a gap: what is not kept any more is named.

use std::collections::VecDeque;
use std::io;
use std::sync::Arc;

use tokio::sync::watch;
use weir_model::cluster::Event;
use weir_model::text;

use super::machine::AppliedView;
use super::wire::{decode, encode};
use crate::disk::{Batch, Disk, Family, Limit};

/// How many are kept.
const KEPT: usize = 4_096;
/// Most that one read brings.
const PAGE: Limit = Limit { count: 256, bytes: 64 << 10 };
/// Under no revision's name: up to which one nothing is kept.
const FLOOR: [u8; 8] = [0; 8];

/// What the machine knows of the events on its disk.
#[derive(Debug, Default)]
pub(super) struct RetainedEvents {
    /// Oldest first.
    revisions: VecDeque<u64>,
    /// Happened, and not in any batch yet.
    new: Vec<Event>,
}

fn number(bytes: &[u8]) -> u64 {
    bytes.try_into().map_or(0, u64::from_be_bytes)
}

impl RetainedEvents {
    /// A disk that never held events has none from before `applied`.
    pub(super) async fn open<D: Disk>(disk: &D, applied: u64) -> io::Result<Self> {
        if disk.get(Family::Events, FLOOR.to_vec()).await?.is_none() {
            let mut batch = Batch::default();
            batch.put(Family::Events, FLOOR, applied.to_be_bytes());
            disk.write(batch).await?;
        }
        let (mut kept, mut from) = (Self::default(), 1_u64.to_be_bytes().to_vec());
        loop {
            let pairs = disk.scan(Family::Events, from, vec![0xff; 9], PAGE).await?;
            let Some((last, _)) = pairs.last() else { return Ok(kept) };
            from = [last.as_slice(), &[0]].concat();
            kept.revisions.extend(pairs.iter().map(|(key, _)| number(key)));
        }
    }

    pub(super) fn happened(&mut self, event: Event) {
        self.new.push(event);
    }

    /// Revision of the newest one.
    pub(super) fn newest(&self) -> u64 {
        let new = self.new.last().map(|event| event.revision);
        new.or_else(|| self.revisions.back().copied()).unwrap_or(0)
    }

    pub(super) fn write(&mut self, batch: &mut Batch) -> io::Result<()> {
        for event in self.new.drain(..) {
            let bytes = encode(&event)?;
            batch.put(Family::Events, event.revision.to_be_bytes(), bytes);
            self.revisions.push_back(event.revision);
        }
        let surplus = self.revisions.len().saturating_sub(KEPT);
        for gone in self.revisions.drain(..surplus) {
            batch.delete(Family::Events, gone.to_be_bytes());
            batch.put(Family::Events, FLOOR, gone.to_be_bytes());
        }
        Ok(())
    }

    /// The state comes whole from elsewhere: what happened up to `index` is not told.
    pub(super) fn leap(&mut self, batch: &mut Batch, index: u64) {
        *self = Self::default();
        batch.delete_range(Family::Events, FLOOR, vec![0xff; 9]);
        batch.put(Family::Events, FLOOR, index.to_be_bytes());
    }
}

/// Why nothing follows.
#[derive(Debug, thiserror::Error)]
pub enum EventsError {
    /// What happened next is kept only after `oldest`.
    #[error("events up to revision {oldest} are not kept any more")]
    Compacted { oldest: u64 },
    /// The disk took no more before it had them.
    #[error("{}", text!(
        "最新事件未能写盘，请改问其他节点",
        "the newest events did not reach the disk; ask another node"
    ))]
    Unwritten,
    #[error(transparent)]
    Disk(#[from] io::Error),
}

/// Some of what happened, in order.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct EventBatch {
    pub events: Vec<Event>,
    /// Nothing else happened up to this revision.
    pub through: u64,
}

/// Reads events without disturbing the machine. Clones share it.
#[derive(Clone)]
pub struct Events<D> {
    disk: D,
    view: watch::Receiver<Arc<AppliedView>>,
}

impl<D: Disk> Events<D> {
    pub(crate) fn new(disk: D, view: watch::Receiver<Arc<AppliedView>>) -> Self {
        Self { disk, view }
    }

    /// What happened after `revision`, a page of it. Nothing while this node has not come
    /// that far itself.
    ///
    /// # Errors
    /// See [`EventsError`].
    pub async fn after(&self, revision: u64) -> Result<EventBatch, EventsError> {
        let (applied, told) = {
            let view = self.view.borrow();
            (view.applied, view.told)
        };
        let mut events = Vec::new();
        if told > revision && self.disk.takes_writes() {
            // The newest may still be on their way to the disk.
            self.disk.write(Batch::default()).await?;
        }
        if told > revision {
            let (from, to) = (revision.saturating_add(1), told.saturating_add(1));
            let (from, to) = (from.to_be_bytes().to_vec(), to.to_be_bytes().to_vec());
            for (_, bytes) in self.disk.scan(Family::Events, from, to, PAGE).await? {
                events.push(decode::<Event>(&bytes)?);
            }
        }
        // Read last: what was let go of meanwhile may be missing from the page.
        let oldest = self.disk.get(Family::Events, FLOOR.to_vec()).await?;
        let oldest = oldest.map_or(0, |bytes| number(&bytes));
        if revision < oldest {
            return Err(EventsError::Compacted { oldest });
        }
        if told > revision && events.is_empty() {
            return Err(EventsError::Unwritten);
        }
        let through = events.last().map_or(applied.max(revision), |event| event.revision);
        Ok(EventBatch { events, through })
    }
}

#[cfg(test)]
mod tests {
    use weir_model::cluster::EventKind;
    use weir_model::id::WallMs;

    use super::*;
    use crate::disk::RocksDisk;

    fn event(revision: u64) -> Event {
        let changes = vec![EventKind::Directory { version: revision }];
        Event { revision, at: WallMs(revision), by: None, changes }
    }

    async fn write(
        disk: &RocksDisk,
        kept: &mut RetainedEvents,
        revisions: impl Iterator<Item = u64>,
    ) {
        let mut batch = Batch::default();
        revisions.for_each(|revision| kept.happened(event(revision)));
        kept.write(&mut batch).unwrap();
        disk.write(batch).await.unwrap();
    }

    async fn all_after(events: &Events<RocksDisk>, mut revision: u64) -> Vec<u64> {
        let mut all = Vec::new();
        loop {
            let EventBatch { events, through } = events.after(revision).await.unwrap();
            if events.is_empty() {
                return all;
            }
            all.extend(events.iter().map(|event| event.revision));
            revision = through;
        }
    }

    /// Every second entry tells something. Whoever is behind what is kept is told so,
    /// whoever is not misses nothing, across a restart too.
    #[tokio::test]
    async fn who_was_away_too_long_is_told_and_nobody_else_misses_anything() {
        let folder = tempfile::tempdir().unwrap();
        let last = 2 * (KEPT as u64 + 1_000);
        let told = |told| Arc::new(AppliedView { applied: told + 1, told, ..Default::default() });
        {
            let disk = RocksDisk::open(folder.path()).unwrap();
            let mut kept = RetainedEvents::open(&disk, 0).await.unwrap();
            let (_keep, view) = watch::channel(told(last / 2));
            write(&disk, &mut kept, (2..=last / 2).step_by(2)).await;
            let events = Events::new(disk, view);
            assert_eq!(all_after(&events, 0).await.len() as u64, last / 4);
        }
        let disk = RocksDisk::open(folder.path()).unwrap();
        let mut kept = RetainedEvents::open(&disk, last / 2).await.unwrap();
        assert_eq!(kept.newest(), last / 2);
        for from in (last / 2 + 2..=last).step_by(200) {
            write(&disk, &mut kept, (from..from + 200).take_while(|one| *one <= last).step_by(2))
                .await;
        }
        let (_keep, view) = watch::channel(told(last));
        let events = Events::new(disk.clone(), view);
        let oldest = last - 2 * KEPT as u64;
        let compacted = events.after(oldest - 1).await.unwrap_err();
        assert!(matches!(compacted, EventsError::Compacted { oldest: told } if told == oldest));
        let kept_all: Vec<u64> = (oldest + 2..=last).step_by(2).collect();
        assert_eq!(all_after(&events, oldest).await, kept_all);
        assert_eq!(events.after(last).await.unwrap().through, last + 1);
        assert_eq!(events.after(last + 50).await.unwrap().through, last + 50, "it stepped back");

        let mut batch = Batch::default();
        kept.leap(&mut batch, last + 500);
        disk.write(batch).await.unwrap();
        let gone = events.after(last).await.unwrap_err();
        assert!(matches!(gone, EventsError::Compacted { oldest } if oldest == last + 500));
    }
}
