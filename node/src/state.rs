//! What every feature is given of the running node.

use std::sync::{Arc, OnceLock};

use tokio::sync::Semaphore;
use weir_consensus::disk::RocksDisk;
use weir_consensus::live::LiveValues;
use weir_consensus::net::QuicTransport;
use weir_consensus::site::{ActiveNodes, IntentGate, Outbox, Site};
use weir_model::directory::Directory;
use weir_transport::{Ca, Identity, Link};

use crate::config::Config;
use crate::consensus::Consensus;
use crate::copies::files::SiteFiles;
use crate::folder::SavedMembership;
use crate::host::access_log::AccessLog;
use crate::membership::budget::Budget;
use crate::password::Passwords;
use crate::records::Records;
use crate::runtime_state::{ProposalCounters, UnavailableListeners};
use crate::search::JournalSearch;
use crate::sounds::Sounds;
use crate::telephony::sites::Sites;

/// The services that belong to no feature. It knows none of them.
pub(crate) struct Core {
    pub(crate) config: Config,
    pub(crate) membership: SavedMembership,
    pub(crate) identity: Arc<Identity>,
    /// Set on voters, which admit new members.
    pub(crate) ca: Arc<OnceLock<Ca>>,
    pub(crate) link: Link,
    pub(crate) consensus: Consensus,
    pub(crate) site: Site<RocksDisk>,
    pub(crate) gate: IntentGate<RocksDisk, QuicTransport>,
    pub(crate) outbox: Arc<Outbox<RocksDisk, QuicTransport>>,
    pub(crate) sounds: Arc<Sounds>,
    pub(crate) sites: Sites,
    /// The node that serves each site.
    pub(crate) duty: ActiveNodes,
    pub(crate) counters: ProposalCounters,
    pub(crate) passwords: Passwords,
    pub(crate) records: Records,
    pub(crate) files: Arc<SiteFiles>,
    pub(crate) live: LiveValues,
    pub(crate) search: JournalSearch,
    /// Drafts, imports and exports take turns, so that they leave the processors to calls.
    pub(crate) directory_work: Arc<Semaphore>,
    /// One workbook is opened at a time.
    pub(crate) workbooks: Semaphore,
    pub(crate) budget: Arc<Budget>,
    pub(crate) closed: UnavailableListeners,
    pub(crate) access: AccessLog,
}

impl Core {
    /// The directory as it is agreed on at this moment.
    pub(crate) fn directory(&self) -> Arc<Directory> {
        self.consensus.view().borrow().state.directory.clone()
    }
}

/// Lets a state that wraps another stand in for it: `extends!(WaterApi, core: Core)`.
#[macro_export]
macro_rules! extends {
    ($outer:ty, $field:ident: $inner:ty) => {
        impl ::std::ops::Deref for $outer {
            type Target = $inner;

            fn deref(&self) -> &$inner {
                &self.$field
            }
        }
    };
}
