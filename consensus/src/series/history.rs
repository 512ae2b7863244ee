//! How a new disk gets a station's earlier days back: as whole blocks, the newest first. Both
//! messages belong to format level 3.

use std::io;

use serde::{Deserialize, Serialize};
use weir_dispatch::water::{Day, DaySummary, ReadingBlock};
use weir_model::id::{NodeId, StationId};

use super::changes::REPLY_BYTES;
use super::{Arrival, SeriesStore, decoded, encoded, in_time, keys};
use crate::disk::{Batch, Disk, Family};

/// The most days in one reply, however small its blocks.
const DAYS_MAX: usize = 64;
/// Where the way back ends.
pub const HISTORY_END: Day = Day(0);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryRequest {
    pub station: StationId,
    pub before: Day,
}

/// The newest first. None: there is no earlier day.
#[derive(Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct HistoryReply {
    pub days: Vec<(Day, ReadingBlock)>,
}

weir_model::stored! {
    HistoryRequest, 113, 256, "request for earlier readings";
    HistoryReply, 114, 2 << 20, "earlier readings";
}

impl<D: Disk> SeriesStore<D> {
    /// # Errors
    /// When the disk fails, or a block is damaged.
    pub async fn history(&self, request: &HistoryRequest) -> io::Result<HistoryReply> {
        let key = |day| keys::of_day(keys::BLOCKS, &request.station, day);
        let (mut reply, mut before, mut bytes) = (HistoryReply::default(), request.before, 0);
        while bytes <= REPLY_BYTES && reply.days.len() < DAYS_MAX {
            let last = in_time(self.disk.last(Family::Journal, key(before))).await?;
            let Some((found, block)) = last.filter(|(found, _)| *found >= key(Day(0))) else {
                break;
            };
            before = keys::read_day(&found).unwrap_or(HISTORY_END);
            bytes += block.len();
            reply.days.push((before, decoded(&block)?));
        }
        Ok(reply)
    }

    /// The day before which a station's readings are still to be fetched.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn history_before(&self, station: &StationId) -> io::Result<Day> {
        let saved = self.get(keys::history(station)).await?;
        Ok(saved.and_then(|bytes| keys::read_day(&bytes)).unwrap_or(Day(u32::MAX)))
    }

    /// Writes become durable in their order, so it never gets ahead of the days before it.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn save_history_before(&self, station: &StationId, day: Day) -> io::Result<()> {
        let mut batch = Batch::default();
        batch.put(Family::Journal, keys::history(station), day.0.to_be_bytes());
        in_time(self.disk.write(batch)).await
    }

    /// Merges a day that has come back from `node`, which is not sent it again unless this store
    /// has more of it. Returns whether any of it was new.
    ///
    /// # Errors
    /// When the disk fails, or the day is full.
    pub async fn restore_day(
        &self,
        station: &StationId,
        day: Day,
        block: &ReadingBlock,
        node: NodeId,
        seals: bool,
    ) -> io::Result<bool> {
        let (mut state, mut batch) = (self.settled().await?, Batch::default());
        let mut series = self.stored_series(station, day.plus(-1)..=day.plus(1)).await?;
        let sent = block.readings().filter(|one| Day::of(one.at) == day);
        if sent.filter_map(|one| series.merge(one)).count() == 0 {
            return Ok(false);
        }
        let arrival = Arrival { from: Some(node), seals };
        self.stage_day(&mut state, &mut batch, station, day, &series, &arrival).await?;
        let change = state.position.change;
        if ReadingBlock::new(series.all().iter().filter(|one| Day::of(one.at) == day)) == *block {
            batch.put(Family::Journal, keys::origin(node, change), []);
        }
        // The next day's rain begins with this day's last counter.
        let next = keys::of_day(keys::SUMMARIES, station, day.plus(1));
        if let Some(summary) = self.get(next.clone()).await? {
            let change = decoded::<DaySummary>(&summary)?.change;
            let summary = DaySummary::new(&series, day.plus(1), change);
            batch.put(Family::Journal, next, encoded(&summary)?);
        }
        self.write_staged(&mut state, batch).await?;
        state.recent_after = change;
        self.changed.send_replace(change);
        Ok(true)
    }
}
