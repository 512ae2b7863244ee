//! Facts go into the index once the table of records has them, because what a fact says depends on
//! its run. Texts that are erased leave the index too.

use std::io;
use std::time::Duration;

use serde::Serialize;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_model::codec;
use weir_model::journal::{Fact, FactBody, FactId};

use super::block::{BLOCK_FACTS, Block};
use super::{
    Describe, FACTS, FactIndex, FactPlace, IndexState, PREFIX, PROGRESS, SPANS, TERMS, key,
};
use crate::disk::{Batch, Disk, Family, Limit};
use crate::site::record_error::{RecordError, in_time};
use crate::site::records::Cursors;
use crate::store::journal_rows::READ;

/// Facts that come together are described together.
const GATHER_DELAY: Duration = Duration::from_millis(250);
const RETRY_DELAY: Duration = Duration::from_secs(30);

fn encoded(value: &impl Serialize) -> io::Result<Vec<u8>> {
    postcard::to_allocvec(value).map_err(io::Error::other)
}

fn rows_of(block: &Block, number: usize) -> io::Result<Batch> {
    let mut batch = Batch::default();
    for (row, bytes) in block.rows() {
        batch.put(Family::Journal, key(&[TERMS, row], number), bytes);
    }
    batch.put(Family::Journal, key(&[FACTS], number), encoded(&block.facts)?);
    batch.put(Family::Journal, key(&[SPANS], number), encoded(&block.span())?);
    Ok(batch)
}

impl<D: Disk> FactIndex<D> {
    /// Until `stop`.
    pub async fn follow(self, describe: Describe, stop: CancellationToken) {
        let work = async {
            let mut has_failed = false;
            while let Err(error) = self.follow_until_failure(&describe).await {
                if !std::mem::replace(&mut has_failed, true) {
                    tracing::warn!(%error, "日志检索暂不更新 / the journal's search stands still");
                }
                sleep(RETRY_DELAY).await;
            }
        };
        stop.run_until_cancelled(work).await;
    }

    async fn follow_until_failure(&self, describe: &Describe) -> Result<(), RecordError> {
        self.load().await?;
        let mut read = self.table.read_up_to();
        loop {
            let heads = read.borrow_and_update().clone();
            for ((node, incarnation), head) in heads {
                loop {
                    let seq = self.state().cursors.get(&(node, incarnation)).copied().unwrap_or(0);
                    let after = FactId { node, incarnation, seq };
                    if seq >= head || !self.take_page(after, head, describe).await? {
                        break;
                    }
                }
            }
            if read.changed().await.is_err() {
                return Ok(());
            }
            sleep(GATHER_DELAY).await;
        }
    }

    /// An index that cannot be read is made anew.
    async fn load(&self) -> io::Result<()> {
        let progress = match self.stored::<(usize, Cursors)>(key(&[PROGRESS], 0)).await {
            Err(error) if error.get_ref().is_some_and(|why| why.is::<postcard::Error>()) => None,
            stored => stored?,
        };
        let (count, cursors) = progress.unwrap_or_default();
        let (from, to) = (key(&[SPANS], 0), key(&[SPANS], count));
        let limit = Limit { count, bytes: usize::MAX };
        let rows = in_time(self.reader().disk.scan(Family::Journal, from, to, limit)).await?;
        let spans: Vec<_> =
            rows.iter().flat_map(|(_, bytes)| postcard::from_bytes(bytes)).collect();
        *self.state() = match spans.len() == count {
            true => IndexState { spans, cursors, newest: Block::default() },
            false => IndexState::default(),
        };
        Ok(())
    }

    /// Whether there was anything behind `after`.
    async fn take_page(
        &self,
        after: FactId,
        head: u64,
        describe: &Describe,
    ) -> Result<bool, RecordError> {
        let room = BLOCK_FACTS.saturating_sub(self.state().newest.facts.len());
        let limit = Limit { count: room.min(READ.count), ..READ };
        let page = in_time(self.reader().page(after.node, Some(after), limit)).await?;
        // What is damaged is the journal's to report.
        let facts = page.iter().filter_map(|bytes| codec::decode::<Fact>(bytes).ok());
        let is_due = |fact: &Fact| fact.id.incarnation == after.incarnation && fact.id.seq <= head;
        let facts: Vec<Fact> = facts.take_while(is_due).collect();
        let Some(last) = facts.last().map(|fact| fact.id) else { return Ok(false) };
        let places: Vec<FactPlace> = facts.iter().map(|fact| (fact.at, fact.id)).collect();
        let is_erasure = |fact: &&Fact| matches!(fact.body, FactBody::TextsErased { .. });
        let erasures: Vec<Fact> = facts.iter().filter(is_erasure).cloned().collect();
        let terms = describe(facts).await?;
        {
            let mut state = self.state();
            places.into_iter().zip(&terms).for_each(|(place, own)| state.newest.add(place, own));
            state.cursors.insert((last.node, last.incarnation), last.seq);
        }
        for erasure in erasures {
            self.erase(&erasure, describe).await?;
        }
        self.store_if_full().await?;
        Ok(true)
    }

    async fn store_if_full(&self) -> io::Result<()> {
        let batch = {
            let state = self.state();
            if state.newest.facts.len() < BLOCK_FACTS {
                return Ok(());
            }
            let mut batch = rows_of(&state.newest, state.spans.len())?;
            let progress = encoded(&(state.spans.len() + 1, &state.cursors))?;
            batch.put(Family::Journal, key(&[PROGRESS], 0), progress);
            batch
        };
        in_time(self.reader().disk.write(batch)).await?;
        let mut state = self.state();
        let full = std::mem::take(&mut state.newest);
        state.spans.push(full.span());
        Ok(())
    }

    /// Makes the blocks anew that hold the facts which `erasure` names.
    async fn erase(&self, erasure: &Fact, describe: &Describe) -> Result<(), RecordError> {
        let FactBody::TextsErased { facts, .. } = &erasure.body else { return Ok(()) };
        let mut erased: Vec<FactPlace> = Vec::new();
        for named in facts {
            // A site speaks only for its own facts.
            let fact = self.fact(named.fact).await?.filter(|fact| fact.site == erasure.site);
            erased.extend(fact.map(|fact| (fact.at, fact.id)));
        }
        let (spans, newest) = {
            let state = self.state();
            (state.spans.clone(), state.newest.facts.clone())
        };
        if let Some(block) = self.without(&erased, newest, describe).await? {
            self.state().newest = block;
        }
        for (number, (first, last)) in spans.into_iter().enumerate() {
            if erased.iter().any(|(at, _)| (first..=last).contains(at))
                && let places = self.stored_facts(number).await?
                && let Some(block) = self.without(&erased, places, describe).await?
            {
                let disk = &self.reader().disk;
                in_time(disk.write(rows_of(&block, number)?)).await?;
                disk.forget(Family::Journal, [PREFIX, &[TERMS]].concat(), key(&[TERMS + 1], 0));
            }
        }
        Ok(())
    }

    /// The block of `places` without the texts of `erased`. `None`: it has none of them.
    async fn without(
        &self,
        erased: &[FactPlace],
        places: Vec<FactPlace>,
        describe: &Describe,
    ) -> Result<Option<Block>, RecordError> {
        if !places.iter().any(|place| erased.contains(place)) {
            return Ok(None);
        }
        let mut facts = Vec::new();
        for place in &places {
            let fact = self.fact(place.1).await?;
            facts
                .extend(fact.map(|fact| if erased.contains(place) { fact.erased() } else { fact }));
        }
        let ids: Vec<FactId> = facts.iter().map(|fact| fact.id).collect();
        let mut terms = ids.into_iter().zip(describe(facts).await?).peekable();
        // Each keeps its position: a search may be halfway through this block.
        let mut block = Block::default();
        for place in places {
            let own = terms.next_if(|(id, _)| *id == place.1);
            block.add(place, &own.map(|(_, terms)| terms).unwrap_or_default());
        }
        Ok(Some(block))
    }
}
