//! Repair after the fact. On a short way that loses nothing, blocks go without repair and are kept
//! for a moment: the report of a loss comes back in time to make up for it. From then on blocks are
//! repaired in advance again, until the way has been clean for a while.

use std::collections::VecDeque;

/// A new stream is repaired in advance for so long, because the loss of its first datagrams is
/// never reported.
const FIRST_CLEAN_DURATION_MS: u64 = 2_000;
const CLEAN_DURATION_MS: u64 = 30_000;
/// Without a report for so long, none can be relied on.
const REPORT_TIMEOUT_MS: u64 = 2_000;
/// The receiver has given up an older block.
const BLOCK_MAX_AGE_MS: u64 = 900;
const BLOCKS_MAX: usize = 16;

/// A complete block, filled up to whole symbols.
#[derive(Debug, Clone)]
pub(super) struct ClosedBlock {
    pub(super) number: u32,
    pub(super) own_symbols: u16,
    pub(super) bytes: Vec<u8>,
    pub(super) closed_ms: u64,
    /// How many repair symbols were made of it.
    pub(super) repairs: u32,
}

#[derive(Debug)]
pub(super) struct LateRepair {
    /// Blocks that went without repair, the oldest first.
    kept: VecDeque<ClosedBlock>,
    clean_from_ms: u64,
    reported_ms: Option<u64>,
    lost: u32,
    /// The loss that ended a clean time may have hit the block that was still being filled.
    owed: u32,
}

impl LateRepair {
    pub(super) fn new(now_ms: u64) -> Self {
        let clean_from_ms = now_ms + FIRST_CLEAN_DURATION_MS;
        Self { kept: VecDeque::new(), clean_from_ms, reported_ms: None, lost: 0, owed: 0 }
    }

    pub(super) fn is_clean(&self, now_ms: u64) -> bool {
        now_ms >= self.clean_from_ms
            && self.reported_ms.is_some_and(|at_ms| now_ms < at_ms + REPORT_TIMEOUT_MS)
    }

    pub(super) fn keep(&mut self, block: ClosedBlock) {
        self.forget_old(block.closed_ms);
        if self.kept.len() >= BLOCKS_MAX {
            self.kept.pop_front();
        }
        self.kept.push_back(block);
    }

    /// Repair symbols beyond the usual ones for the block that is closed now.
    pub(super) fn take_owed(&mut self) -> u32 {
        std::mem::take(&mut self.owed)
    }

    pub(super) fn clear(&mut self) {
        self.kept.clear();
    }

    fn forget_old(&mut self, now_ms: u64) {
        self.kept.retain(|block| now_ms < block.closed_ms + BLOCK_MAX_AGE_MS);
    }

    /// `lost` counts from the stream's beginning. Returns blocks, each with how many more repair
    /// symbols it gets. A report does not say which block lacks a symbol, so all that are kept do.
    pub(super) fn handle_report(&mut self, now_ms: u64, lost: u32) -> Vec<(ClosedBlock, u32)> {
        self.reported_ms = Some(now_ms);
        self.forget_old(now_ms);
        let newly_lost = lost.saturating_sub(std::mem::replace(&mut self.lost, lost));
        if newly_lost == 0 {
            return Vec::new();
        }
        if !self.kept.is_empty() {
            self.owed = self.owed.saturating_add(newly_lost);
        }
        self.clean_from_ms = now_ms + CLEAN_DURATION_MS;
        let due = self.kept.iter_mut().filter_map(|block| {
            // One more than is missing makes decoding all but certain.
            let left = (u32::from(block.own_symbols) + 2).saturating_sub(block.repairs);
            let count = newly_lost.saturating_add(1).min(left);
            let due = (count > 0).then(|| (block.clone(), count));
            block.repairs += count;
            due
        });
        due.collect()
    }
}
