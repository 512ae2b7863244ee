//! Which blocks of a part show a time. Only whole groups of pictures can be decoded.

use std::ops::Range;

use super::format::key_time;

/// Groups are added up to this length, and a single one is cut off at four times as much.
const SELECTION_MAX_BYTES: u64 = 16 << 20;

#[derive(Debug, PartialEq, Eq)]
pub struct BlockSelection {
    pub blocks: Range<usize>,
    pub bytes: Range<u64>,
    /// The time of its first key frame.
    pub from_ms: u32,
    /// The time of the key frame that follows it, if one does.
    pub until_ms: Option<u32>,
}

/// From the last key frame at or before the window's start to the first at or after its end.
/// `blocks`: the time of each, and where it lies.
pub fn select(blocks: &[(u32, Range<u64>)], window: Range<u32>) -> Option<BlockSelection> {
    let keys = blocks.iter().enumerate();
    let keys: Vec<_> = keys
        .filter_map(|(nth, (time, bytes))| Some((nth, key_time(*time)?, bytes.start)))
        .collect();
    let chosen = keys.iter().rposition(|(_, at_ms, _)| *at_ms <= window.start).unwrap_or(0);
    let (first, from_ms, start) = *keys.get(chosen)?;
    let next = keys.iter().skip(chosen + 1).find(|(_, at_ms, offset)| {
        *at_ms >= window.end || offset.saturating_sub(start) >= SELECTION_MAX_BYTES
    });
    let taken = blocks.get(first..next.map_or(blocks.len(), |(nth, ..)| *nth))?;
    let count = taken.partition_point(|(_, bytes)| bytes.end <= start + 4 * SELECTION_MAX_BYTES);
    let (_, last) = taken.get(count.checked_sub(1)?)?;
    let until_ms = next.map(|(_, at_ms, _)| *at_ms);
    Some(BlockSelection { blocks: first..first + count, bytes: start..last.end, from_ms, until_ms })
}
