//! Journals, and the rows that lie beside them, on their way into a backup and out of it onto a
//! disk that holds none.

use std::collections::BTreeSet;
use std::io;

use weir_model::codec;
use weir_model::id::NodeId;
use weir_model::journal::Fact;

use super::journal::{JournalError, Reader};
use super::search;
use crate::disk::{Batch, Disk, Family, Pair, RocksDisk};
use crate::store::journal_rows::{FACT, Newest, READ, key};

impl Reader<RocksDisk> {
    /// Passes the journals and every row beside them to `take`, as they all were at one moment:
    /// records, readings, and whatever else is stored there. Only the search index is left out,
    /// which a node makes anew. It blocks the calling thread.
    ///
    /// # Errors
    /// When the disk fails, or `take` does.
    pub fn each_row(&self, mut take: impl FnMut(&[u8], &[u8]) -> io::Result<()>) -> io::Result<()> {
        self.disk.each_pair(Family::Journal, |key, value| match key.starts_with(search::PREFIX) {
            true => Ok(()),
            false => take(key, value),
        })
    }
}

/// Lays rows that [`Reader::each_row`] gave; durable with the next sync.
///
/// # Errors
/// When the disk fails.
pub async fn lay_rows<D: Disk>(disk: &D, rows: Vec<Pair>) -> io::Result<Newest> {
    let (mut newest, mut batch) = (Newest::default(), Batch::default());
    for (key, value) in rows {
        if key.first() == Some(&FACT)
            && let Ok(fact) = codec::decode::<Fact>(&value)
        {
            newest = newest.and(Newest::of(&fact));
        }
        batch.put(Family::Journal, key, value);
    }
    disk.write(batch).await?;
    Ok(newest)
}

/// The nodes whose journals lie on a disk.
///
/// # Errors
/// When the disk fails, or a fact cannot be read.
pub async fn journals_on<D: Disk>(disk: &D) -> Result<BTreeSet<NodeId>, JournalError> {
    Reader::new(disk.clone()).owners().await
}

/// Lays a journal out of a backup on a disk that holds none; durable with the next sync.
///
/// # Errors
/// When a record is no fact, or the disk fails.
pub async fn lay<D: Disk>(disk: &D, records: Vec<Vec<u8>>) -> Result<Newest, JournalError> {
    let mut newest = Newest::default();
    let mut batch = Batch::default();
    for bytes in records {
        let fact: Fact = codec::decode(&bytes)?;
        newest = newest.and(Newest::of(&fact));
        batch.put(Family::Journal, key(FACT, fact.id), bytes);
        if batch.changes.len() >= READ.count {
            disk.write(std::mem::take(&mut batch)).await?;
        }
    }
    disk.write(batch).await?;
    Ok(newest)
}
