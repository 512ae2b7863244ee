//! How one node fetches another's readings. Every change of a store has a number. Whoever is nearly
//! up to date gets only the new readings; whoever is far behind gets whole blocks, and the newest
//! readings beside them, so that a backlog never holds up the water of now.

use std::io;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::{Instant, timeout_at};
use weir_dispatch::water::{Day, ReadingBlock};
use weir_model::id::{NodeId, StationId};

use super::{SeriesStore, decoded, encoded, in_time, keys};
use crate::disk::{Batch, Disk, Family};

/// A reply ends with the block that takes it beyond this.
pub(super) const REPLY_BYTES: usize = 16 << 10;
const NEWEST_CHANGES_MAX: usize = 64;
const SCANNED_MAX: usize = 1_024;

/// How far somebody has read a store.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeriesCursor {
    /// Another one after a lost disk, which is then read from its beginning.
    pub store: u64,
    pub change: u64,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeriesRequest {
    pub after: SeriesCursor,
    /// The `newest` of the last reply.
    pub newest: u64,
}

#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct SeriesReply {
    /// Everything up to here has now been sent.
    pub reached: SeriesCursor,
    pub newest: u64,
    pub blocks: Vec<(StationId, ReadingBlock)>,
}

weir_model::stored! {
    SeriesRequest, 94, 64, "request for readings";
    SeriesReply, 95, 2 << 20, "readings";
    SeriesCursor, 98, 32, "position in a store of readings";
}

#[derive(Debug)]
pub(super) struct RecentChange {
    pub(super) change: u64,
    pub(super) station: StationId,
    pub(super) from: Option<NodeId>,
    pub(super) block: ReadingBlock,
}

/// Who asks, and what it is sent.
pub struct SeriesReader<'a> {
    pub node: NodeId,
    pub wants: &'a (dyn Fn(&StationId) -> bool + Sync),
    /// No whole block of an earlier day.
    pub from_day: Day,
    /// `false`: its link has no room for a backlog, which waits.
    pub takes_backlog: bool,
}

impl<D: Disk> SeriesStore<D> {
    /// Answers as soon as there is something for the reader, and after `hold` at the latest.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn changes(
        &self,
        mut request: SeriesRequest,
        reader: &SeriesReader<'_>,
        hold: Duration,
    ) -> io::Result<SeriesReply> {
        let (mut changed, until) = (self.changed.subscribe(), Instant::now() + hold);
        loop {
            changed.mark_unchanged();
            let reply = self.changes_now(request, reader).await?;
            let goes_on = reply.reached.change < reply.newest && reader.takes_backlog;
            if !reply.blocks.is_empty() || Instant::now() >= until {
                return Ok(reply);
            }
            if !goes_on && timeout_at(until, changed.changed()).await.is_err() {
                return Ok(reply);
            }
            request = SeriesRequest { after: reply.reached, newest: reply.newest };
        }
    }

    async fn changes_now(
        &self,
        request: SeriesRequest,
        reader: &SeriesReader<'_>,
    ) -> io::Result<SeriesReply> {
        let state = self.settled().await?;
        let (head, SeriesRequest { after, newest }) = (state.position, request);
        let is_known = after.store == head.store && after.change <= head.change;
        let (after, newest) =
            if is_known { (after.change, newest.max(after.change)) } else { (0, 0) };
        let mut reply = SeriesReply { reached: head, newest: head.change, blocks: Vec::new() };
        let since = |change| {
            let later =
                state.recent.range(state.recent.partition_point(|one| one.change <= change)..);
            later.filter(|one| one.from != Some(reader.node) && (reader.wants)(&one.station))
        };
        let is_behind = state.behind.get(&reader.node).is_some_and(|until| after < *until);
        if after >= state.recent_after && !is_behind {
            let mut bytes = 0;
            for one in since(after) {
                reply.blocks.push((one.station.clone(), one.block.clone()));
                bytes += encoded(&one.block)?.len();
                if bytes > REPLY_BYTES {
                    reply.reached.change = one.change;
                    break;
                }
            }
            // A new disk must not judge a typing error whose correction is in the next reply.
            if is_known || reply.reached == head {
                return Ok(reply);
            }
            (reply.reached, reply.blocks) = (head, Vec::new());
        }
        let newest = since(newest).rev().take(NEWEST_CHANGES_MAX);
        reply.blocks.extend(newest.map(|one| (one.station.clone(), one.block.clone())));
        drop(state);
        match reader.takes_backlog {
            true => self.add_backlog(&mut reply, after, reader).await?,
            false => reply.reached.change = after,
        }
        // A block that has changed meanwhile may have been passed over.
        let mut state = self.state.lock().await;
        let until = state.position.change;
        state.behind.insert(reader.node, until);
        Ok(reply)
    }

    async fn add_backlog(
        &self,
        reply: &mut SeriesReply,
        after: u64,
        reader: &SeriesReader<'_>,
    ) -> io::Result<()> {
        let [from, to] = [after, reply.newest].map(|change| keys::change(change + 1));
        let (rows, mut bytes) = (self.scan(from, to, SCANNED_MAX).await?, 0);
        for (nth, (key, place)) in rows.iter().enumerate() {
            let wanted = keys::read_place(place)
                .filter(|(id, day)| (reader.wants)(id) && *day >= reader.from_day);
            let origin = keys::origin(reader.node, keys::read_change(key).unwrap_or(0));
            if let Some((station, day)) = wanted
                && self.get(origin).await?.is_none()
                && let Some(block) = self.get(keys::of_day(keys::BLOCKS, &station, day)).await?
            {
                bytes += block.len();
                reply.blocks.push((station, decoded(&block)?));
            }
            if bytes > REPLY_BYTES || nth + 1 == SCANNED_MAX {
                reply.reached.change = keys::read_change(key).unwrap_or(after);
                break;
            }
        }
        Ok(())
    }

    /// How far this node has read another's store.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn cursor(&self, node: NodeId) -> io::Result<SeriesCursor> {
        self.get(keys::cursor(node))
            .await?
            .map_or(Ok(SeriesCursor::default()), |bytes| decoded(&bytes))
    }

    /// Writes become durable in their order, so it never gets ahead of what was put before it.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn save_cursor(&self, node: NodeId, cursor: SeriesCursor) -> io::Result<()> {
        let mut batch = Batch::default();
        batch.put(Family::Journal, keys::cursor(node), encoded(&cursor)?);
        in_time(self.disk.write_synced(batch)).await
    }
}
