//! What a node with a new journal remembers while it looks for the earlier journals of its site. A
//! node that began under an older program has no such row, and never looks.

use std::collections::BTreeSet;
use std::io;

use serde::{Deserialize, Serialize};
use weir_model::codec;
use weir_model::id::{NodeId, WallMs};

use super::journal::Reader;
use crate::disk::{Batch, Disk, Family};
use crate::store::journal_rows::SURVIVOR_ROW;

const ROW: &[u8] = b"replacement";

/// How far a new node has come in its search for the site's earlier journals.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replacement {
    pub node: NodeId,
    /// When its journal began.
    pub began: WallMs,
    /// The nodes that have given all that they have.
    pub asked: BTreeSet<NodeId>,
    /// The site has lost nothing: the disk was kept, or an older node of the site has answered.
    pub is_intact: bool,
}

weir_model::stored! {
    Replacement, 122, 64 << 10, "search for earlier journals";
}

impl Replacement {
    /// Adds the row of a node whose journal begins now to `batch`.
    pub(super) async fn begin<D: Disk>(
        disk: &D,
        node: NodeId,
        began: WallMs,
        batch: &mut Batch,
    ) -> io::Result<()> {
        let is_intact = disk.get(Family::Meta, SURVIVOR_ROW.to_vec()).await?.is_some();
        if is_intact {
            batch.delete(Family::Meta, SURVIVOR_ROW);
        }
        Self { node, began, asked: BTreeSet::new(), is_intact }.put(batch)
    }

    fn put(&self, batch: &mut Batch) -> io::Result<()> {
        batch.put(Family::Meta, ROW, codec::encode(self).map_err(io::Error::other)?);
        Ok(())
    }
}

impl<D: Disk> Reader<D> {
    /// `None`: `node` has nothing to look for.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn replacement(&self, node: NodeId) -> io::Result<Option<Replacement>> {
        let row = self.disk.get(Family::Meta, ROW.to_vec()).await?;
        let saved = row.and_then(|bytes| codec::decode::<Replacement>(&bytes).ok());
        Ok(saved.filter(|one| one.node == node))
    }

    /// `None` ends the search for good.
    ///
    /// # Errors
    /// When the disk fails.
    pub async fn save_replacement(&self, replacement: Option<&Replacement>) -> io::Result<()> {
        let mut batch = Batch::default();
        match replacement {
            Some(one) => one.put(&mut batch)?,
            None => batch.delete(Family::Meta, ROW),
        }
        self.disk.write_synced(batch).await
    }
}
