//! An index of all journals on this disk, by words and tags. It is made from them and can be made
//! again. Only full blocks are stored: a start reads the facts of the last one anew. What a fact is
//! found by, the index is told.

mod block;
mod follow;
mod matches;
mod terms;

use std::io;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use futures_util::future::BoxFuture;
use serde::de::DeserializeOwned;
use weir_model::id::WallMs;
use weir_model::journal::{Fact, FactId};

use block::Block;
pub use block::FactPlace;
pub use matches::{FactMatches, FactQuery};
pub use terms::{Term, folded, text_terms, word_terms};

use super::journal::Reader;
use super::record_error::{RecordError, in_time};
use super::records::{Cursors, RecordTable};
use crate::disk::{Disk, Family};

/// Every key of the index begins with this. Another prefix makes a new index.
pub(super) const PREFIX: &[u8] = b"i1";
/// The one row that says how many blocks there are, and how far they cover each journal.
const PROGRESS: u8 = b'p';
/// By block: the times of its first and last fact.
const SPANS: u8 = b's';
/// By block: its facts.
const FACTS: u8 = b'f';
/// By row, then by block: so a term is looked up in all blocks by one scan.
const TERMS: u8 = b't';

fn key(table: &[u8], block: usize) -> Vec<u8> {
    [PREFIX, table, &u32::try_from(block).unwrap_or(u32::MAX).to_be_bytes()].concat()
}

/// The terms of each of these facts.
pub type Describe =
    Arc<dyn Fn(Vec<Fact>) -> BoxFuture<'static, io::Result<Vec<Vec<Term>>>> + Send + Sync>;

#[derive(Default)]
struct IndexState {
    /// The earliest and the latest time in each stored block, by block number.
    spans: Vec<(WallMs, WallMs)>,
    newest: Block,
    /// The last fact that is indexed of each incarnation.
    cursors: Cursors,
}

/// An index of all journals on this disk, by words and tags. Clones share it.
#[derive(Clone)]
pub struct FactIndex<D> {
    table: RecordTable<D>,
    state: Arc<Mutex<IndexState>>,
}

impl<D: Disk> FactIndex<D> {
    /// Somebody has to run [`Self::follow`].
    pub fn new(table: RecordTable<D>) -> Self {
        Self { table, state: Arc::default() }
    }

    fn state(&self) -> MutexGuard<'_, IndexState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn reader(&self) -> &Reader<D> {
        self.table.reader()
    }

    async fn stored<T: DeserializeOwned>(&self, key: Vec<u8>) -> io::Result<Option<T>> {
        let bytes = in_time(self.reader().disk.get(Family::Journal, key)).await?;
        bytes.map(|bytes| postcard::from_bytes(&bytes).map_err(io::Error::other)).transpose()
    }

    async fn stored_facts(&self, block: usize) -> io::Result<Vec<FactPlace>> {
        Ok(self.stored(key(&[FACTS], block)).await?.unwrap_or_default())
    }

    /// `None`: it is not on this disk.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn fact(&self, id: FactId) -> Result<Option<Fact>, RecordError> {
        Ok(self.reader().fact_bytes(id).await?.map(|(fact, _)| fact))
    }

    /// The last fact of each incarnation on this disk, and how many facts are not indexed yet.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn coverage(&self) -> Result<(Vec<FactId>, u64), RecordError> {
        // No node is number 0.
        let heads = self.reader().heads(weir_model::id::NodeId(0)).await?;
        let state = self.state();
        let indexed = |id: &FactId| state.cursors.get(&(id.node, id.incarnation)).copied();
        let heads: Vec<FactId> = heads.into_iter().map(|head| head.id).collect();
        let waiting = heads.iter().map(|id| id.seq.saturating_sub(indexed(id).unwrap_or(0))).sum();
        Ok((heads, waiting))
    }
}
