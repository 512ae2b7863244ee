//! The newest entries of the log, so that the leader need not read from the disk what it has just
//! written there, once for each follower and once to apply it. Every entry here is on the disk as
//! well, or on its way there.

use std::collections::VecDeque;

use crate::disk::Limit;
use crate::types::Entry;

/// Most entries that are held.
const RECENT_MAX: usize = 4096;
/// Most of them in bytes, as the disk holds them.
const RECENT_MAX_BYTES: usize = 8 << 20;

/// A cache of the newest log entries: without a gap, oldest first, each with its stored length.
#[derive(Debug, Default)]
pub(super) struct RecentEntries {
    entries: VecDeque<(Entry, usize)>,
    bytes: usize,
}

impl RecentEntries {
    fn first_index(&self) -> Option<u64> {
        self.entries.front().map(|(entry, _)| entry.log_id.index())
    }

    fn next_index(&self) -> Option<u64> {
        self.entries.back().map(|(entry, _)| entry.log_id.index() + 1)
    }

    /// After they were written.
    pub(super) fn append(&mut self, written: Vec<(Entry, usize)>) {
        let first = written.first().map(|(entry, _)| entry.log_id.index());
        if first.is_some() && self.next_index().is_some() && first != self.next_index() {
            *self = Self::default();
        }
        self.bytes += written.iter().map(|(_, bytes)| bytes).sum::<usize>();
        self.entries.extend(written);
        while self.entries.len() > RECENT_MAX || self.bytes > RECENT_MAX_BYTES {
            self.forget_oldest();
        }
    }

    fn forget_oldest(&mut self) {
        if let Some((_, bytes)) = self.entries.pop_front() {
            self.bytes -= bytes;
        }
    }

    /// Before those from `next` on are taken off the log.
    pub(super) fn truncate(&mut self, next: u64) {
        while self.next_index().is_some_and(|end| end > next) {
            if let Some((_, bytes)) = self.entries.pop_back() {
                self.bytes -= bytes;
            }
        }
    }

    /// Before those up to `last` are taken off the log.
    pub(super) fn purge(&mut self, last: u64) {
        while self.first_index().is_some_and(|first| first <= last) {
            self.forget_oldest();
        }
    }

    /// Entries from `from` on and below `to`, at least one; `None`: the disk has to be asked.
    pub(super) fn read(&self, from: u64, to: u64, limit: Limit) -> Option<Vec<Entry>> {
        let skipped = from.checked_sub(self.first_index()?)?;
        let skipped = usize::try_from(skipped).ok().filter(|at| *at < self.entries.len())?;
        let mut bytes = 0;
        let within = |(nth, (entry, len)): &(usize, &(Entry, usize))| {
            bytes += len;
            let fits = *nth < limit.count && (*nth == 0 || bytes <= limit.bytes);
            fits && entry.log_id.index() < to
        };
        let some = self.entries.iter().skip(skipped).enumerate().take_while(within);
        Some(some.map(|(_, (entry, _))| entry.clone()).collect())
    }
}

#[cfg(test)]
mod tests {
    use openraft::EntryPayload;

    use super::*;
    use crate::types::{Committed, LogId};

    fn entries(range: std::ops::Range<u64>) -> Vec<(Entry, usize)> {
        let entry = |index| {
            let log_id = LogId::new(Committed::new(3), index);
            (Entry { log_id, payload: EntryPayload::Blank }, 100)
        };
        range.map(entry).collect()
    }

    fn read(recent: &RecentEntries, from: u64, to: u64, limit: Limit) -> Option<Vec<u64>> {
        let entries = recent.read(from, to, limit)?;
        Some(entries.iter().map(|entry| entry.log_id.index()).collect())
    }

    #[test]
    fn what_is_read_is_what_the_disk_would_give() {
        const ALL: Limit = Limit { count: 100, bytes: usize::MAX };
        let mut recent = RecentEntries::default();
        assert_eq!(read(&recent, 1, 9, ALL), None);
        recent.append(entries(5..8));
        recent.append(entries(8..11));
        assert_eq!(read(&recent, 4, 9, ALL), None, "older ones are on the disk");
        assert_eq!(read(&recent, 7, 9, ALL), Some(vec![7, 8]));
        assert_eq!(read(&recent, 9, 50, ALL), Some(vec![9, 10]));
        assert_eq!(read(&recent, 11, 50, ALL), None);
        assert_eq!(read(&recent, 5, 11, Limit { count: 2, ..ALL }), Some(vec![5, 6]));
        assert_eq!(read(&recent, 5, 11, Limit { bytes: 350, ..ALL }), Some(vec![5, 6, 7]));
        assert_eq!(read(&recent, 5, 11, Limit { bytes: 1, ..ALL }), Some(vec![5]), "at least one");

        recent.truncate(9);
        recent.purge(5);
        assert_eq!(read(&recent, 6, 50, ALL), Some(vec![6, 7, 8]));
        assert_eq!(recent.bytes, 300);
        // A snapshot took the log beyond what was here.
        recent.append(entries(20..22));
        assert_eq!(read(&recent, 6, 50, ALL), None);
        assert_eq!(read(&recent, 20, 50, ALL), Some(vec![20, 21]));
        recent.append(entries(22..22 + RECENT_MAX as u64));
        assert_eq!(recent.first_index(), Some(22));
    }
}
