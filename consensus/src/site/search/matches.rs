//! The facts that have certain terms, in the order of their times.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::ops::RangeInclusive;

use weir_model::id::WallMs;

use super::block::Bitmap;
use super::{FactIndex, FactPlace, TERMS, Term, key};
use crate::disk::{Disk, Family, Limit};
use crate::site::record_error::{RecordError, in_time};

/// A long scan lets the journal's own reads pass in between.
const ROWS: Limit = Limit { count: 1_024, bytes: 1 << 20 };

#[derive(Debug, Clone)]
pub struct FactQuery {
    /// A fact has one term of each of these.
    pub terms: Vec<Vec<Term>>,
    pub times: RangeInclusive<WallMs>,
}

/// The facts that match a query, in the order of their times.
pub struct FactMatches<D> {
    index: FactIndex<D>,
    times: RangeInclusive<WallMs>,
    /// Not read yet, by the time of their last fact.
    blocks: Vec<(WallMs, usize, Bitmap)>,
    ready: BTreeSet<FactPlace>,
}

impl<D: Disk> FactIndex<D> {
    /// # Errors
    /// Before the upgrade is finished, and when the disk fails.
    pub async fn matches(&self, query: &FactQuery) -> Result<FactMatches<D>, RecordError> {
        self.table.check_level()?;
        let (times, blocks, ready) = (query.times.clone(), Vec::new(), BTreeSet::new());
        let mut matches = FactMatches { index: self.clone(), times, blocks, ready };
        let spans = {
            let state = self.state();
            let mut found = Bitmap::filled(true);
            if query.terms.iter().all(|terms| found.intersect(&state.newest.with_any(terms))) {
                matches.add(&state.newest.facts, &found);
            }
            state.spans.clone()
        };
        let overlaps = |(_, (first, last)): &(usize, &(WallMs, WallMs))| {
            first <= query.times.end() && last >= query.times.start()
        };
        let blocks = spans.iter().enumerate().filter(overlaps);
        let mut left: BTreeMap<_, _> = blocks.map(|(at, _)| (at, Bitmap::filled(true))).collect();
        for terms in &query.terms {
            let (Some(first), Some(last)) = (left.keys().next(), left.keys().next_back()) else {
                break;
            };
            let found = self.stored_with_any(terms, *first..=*last).await?;
            left.retain(|block, own| found.get(block).is_some_and(|found| own.intersect(found)));
        }
        let timed = |(block, found)| spans.get(block).map(|(_, last): &_| (*last, block, found));
        matches.blocks = left.into_iter().filter_map(timed).collect();
        matches.blocks.sort_by_key(|(last, ..)| *last);
        Ok(matches)
    }

    async fn stored_with_any(
        &self,
        terms: &[Term],
        blocks: RangeInclusive<usize>,
    ) -> io::Result<BTreeMap<usize, Bitmap>> {
        let mut found = BTreeMap::new();
        for term in terms {
            let (table, mut next) = ([TERMS, term.place().0], *blocks.start());
            while next <= *blocks.end() {
                let (from, to) = (key(&table, next), key(&table, blocks.end() + 1));
                let rows =
                    in_time(self.reader().disk.scan(Family::Journal, from, to, ROWS)).await?;
                next = usize::MAX;
                for (key, row) in rows {
                    let block = key.last_chunk().map_or(u32::MAX, |end| u32::from_be_bytes(*end));
                    let block = usize::try_from(block).unwrap_or(usize::MAX);
                    let own = found.entry(block).or_insert_with(|| Bitmap::filled(false));
                    own.add_stored(&row, *term);
                    next = block.saturating_add(1);
                }
            }
        }
        Ok(found)
    }
}

impl<D: Disk> FactMatches<D> {
    fn add(&mut self, facts: &[FactPlace], found: &Bitmap) {
        let facts = facts.iter().enumerate().filter(|(position, _)| found.has(*position));
        let in_time = facts.map(|(_, place)| *place).filter(|(at, _)| self.times.contains(at));
        self.ready.extend(in_time);
    }

    /// The newest that is left.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn next(&mut self) -> Result<Option<FactPlace>, RecordError> {
        // Journals arrive late, so the times of blocks overlap.
        while let newest = self.ready.last().map(|(at, _)| *at)
            && let Some((_, block, found)) = self.blocks.pop_if(|(last, ..)| Some(*last) >= newest)
        {
            let facts = self.index.stored_facts(block).await?;
            self.add(&facts, &found);
        }
        Ok(self.ready.pop_last())
    }
}
