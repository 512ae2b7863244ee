//! The nodes that have copies of this site's settings and files, as the agreed state names them.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use weir_model::cluster::State;
use weir_model::cluster::decision::Member;
use weir_model::cluster::keepers::{CopyAllowance, FileKeeper};
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{NodeId, SiteId};

/// Where this site's copies are. Before format level 3 no other site is sent any.
#[derive(Debug, Default)]
pub struct CopyPlaces {
    pub is_upgraded: bool,
    pub partners: Vec<NodeId>,
    pub keeper: Option<FileKeeper>,
    pub keeper_node: Option<NodeId>,
    pub settings_keepers: Vec<NodeId>,
    pub free_ways: BTreeSet<SiteId>,
    members: Arc<BTreeMap<NodeId, Member>>,
    directory_version: u64,
}

impl CopyPlaces {
    pub fn of(state: &State, me: NodeId, own: &SiteId) -> Self {
        let is_upgraded = state.level() >= THIRD_LEVEL;
        let partners = state.members.values().filter(|one| one.site == *own && one.id != me);
        let keeper = state.file_keeper(own).filter(|_| is_upgraded);
        Self {
            is_upgraded,
            partners: partners.map(|one| one.id).collect(),
            keeper_node: keeper.as_ref().and_then(|keeper| state.keeping_node(&keeper.site)),
            keeper,
            settings_keepers: if is_upgraded { state.settings_keepers(own) } else { Vec::new() },
            free_ways: state.free_ways(own),
            members: state.members.clone(),
            directory_version: state.directory.version,
        }
    }

    pub(crate) fn is_current(&self, state: &State) -> bool {
        Arc::ptr_eq(&self.members, &state.members)
            && self.directory_version == state.directory.version
            && self.is_upgraded == (state.level() >= THIRD_LEVEL)
    }

    /// The cluster has no other node that could keep a copy.
    pub fn is_only_node(&self) -> bool {
        self.members.len() == 1
    }

    pub fn allowance(&self) -> CopyAllowance {
        self.keeper.as_ref().map_or(CopyAllowance::Nothing, |keeper| keeper.allowance)
    }

    /// The other site to which files are sent, if any may be.
    pub fn receiving_site(&self) -> Option<SiteId> {
        let keeper = self.keeper.as_ref().filter(|one| one.allowance != CopyAllowance::Nothing);
        keeper.map(|keeper| keeper.site.clone())
    }
}
