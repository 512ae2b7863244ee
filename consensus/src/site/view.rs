//! What a site shows of itself, made anew after every input.

use std::collections::BTreeMap;
use std::sync::Arc;

use weir_dispatch::plan::{PlanEngine, SiteStatus};
use weir_model::id::NodeId;
use weir_model::journal::{Fact, FactId, Head, Merge, ReplicationLevel};

use super::journal::Journal;
use crate::disk::Disk;

/// How many facts a view shows.
pub(super) const SHOWN: usize = 500;

/// The site as it stands, for screens and for shipping.
#[derive(Debug, Clone)]
pub struct SiteView {
    pub picture: SiteStatus,
    pub head: Head,
    /// How far the newest fact has been replicated.
    pub kept: ReplicationLevel,
    /// The newest fact that is kept at two sites.
    pub kept_at_two: u64,
    /// The journal's disk has failed: what happens is not recorded any more.
    pub unrecorded: bool,
    /// Whether this node carries out what the site is told. Its other node may.
    pub serves: bool,
    /// Since this node started, others were found to have more of its journal than it has.
    pub is_rolled_back: bool,
    /// Names under which two histories are known.
    pub forks: Vec<FactId>,
    /// The newest facts of everyone, in the order of all.
    pub facts: Arc<[Arc<Fact>]>,
    /// What each node last said of its sounds: of which directory, how many it
    /// holds and how many there are.
    pub sounds: BTreeMap<NodeId, (u64, u32, u32)>,
}

pub(super) fn shown<D: Disk>(
    home: &PlanEngine,
    merge: &Merge,
    journal: &Journal<D>,
    unrecorded: bool,
) -> SiteView {
    let head = journal.head().clone();
    // Shared, not copied: a view is made at every letter.
    let mut facts: Vec<Arc<Fact>> = merge.shown().rev().take(SHOWN).cloned().collect();
    facts.reverse();
    let at_two = (1..=head.id.seq)
        .rev()
        .take(SHOWN)
        .find(|&seq| merge.replication().is_at_two_sites(FactId { seq, ..head.id }));
    SiteView {
        picture: home.site_status(),
        kept: merge.replication_level(head.id),
        kept_at_two: at_two.unwrap_or(0),
        head,
        unrecorded,
        serves: true,
        is_rolled_back: false,
        forks: merge.forks().keys().copied().collect(),
        facts: facts.into(),
        sounds: BTreeMap::new(),
    }
}
