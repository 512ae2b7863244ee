//! The talk groups and radios as they stand. It is never older than the directory: a call that is
//! routed by a new directory must find its new radio known as one, or the caller's endless RTP
//! would key the transmitter for good.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use tokio::sync::watch;
use weir_consensus::store::AppliedView;
use weir_core::clock_and_random;
use weir_core::sites::Sites;
use weir_media::talk::GroupSetup;
use weir_model::directory::{Directory, TalkGroup};
use weir_model::id::{RecordId, SiteId};
use weir_rules::talk::{TalkCall, TalkGroups};

/// The groups, and what they were made of.
#[derive(Debug, Default)]
pub struct TalkView {
    pub directory: Arc<Directory>,
    pub groups: TalkGroups,
    /// Grows with each change.
    pub revision: u64,
    /// This site's radios.
    pub radios: BTreeSet<String>,
}

impl TalkView {
    pub(crate) fn has_radio(&self, number: &str) -> bool {
        self.radios.contains(number)
    }

    /// Each radio has a group of its own, for those who call it.
    pub(crate) fn setups(&self) -> BTreeMap<String, GroupSetup> {
        let setup = |settings: &TalkGroup, priority_min| GroupSetup {
            sites: settings.sites.clone(),
            turn_max_ms: u64::from(settings.talk_time_max_s) * 1_000,
            priority_min,
        };
        let groups = self.groups.groups.iter();
        let groups =
            groups.map(|(name, one)| (name.clone(), setup(&one.settings, one.priority_min)));
        let radios = self.radios.iter().map(|name| (name.clone(), setup(&TalkGroup::default(), 0)));
        groups.chain(radios).collect()
    }
}

/// Clones share it. The default one stays empty.
#[derive(Clone, Default)]
pub struct SharedTalkView {
    latest: Arc<Mutex<Arc<TalkView>>>,
    source: Option<(watch::Receiver<Arc<AppliedView>>, SiteId)>,
}

impl SharedTalkView {
    pub fn new(sites: &Sites) -> Self {
        Self { latest: Arc::default(), source: Some((sites.agreed.clone(), sites.own.clone())) }
    }

    pub fn current(&self) -> Arc<TalkView> {
        let mut latest = self.latest();
        let is_stale = self.source.as_ref().is_some_and(|(agreed, _)| {
            !Arc::ptr_eq(&agreed.borrow().state.directory, &latest.directory)
        });
        if is_stale {
            let calls = latest.groups.calls.clone();
            self.rebuild(&mut latest, calls);
        }
        latest.clone()
    }

    pub(crate) fn set_calls(&self, calls: Vec<(RecordId, TalkCall)>) {
        self.rebuild(&mut self.latest(), calls);
    }

    fn latest(&self) -> MutexGuard<'_, Arc<TalkView>> {
        self.latest.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn rebuild(&self, latest: &mut Arc<TalkView>, calls: Vec<(RecordId, TalkCall)>) {
        let Some((agreed, own)) = &self.source else { return };
        let directory = agreed.borrow().state.directory.clone();
        let groups = TalkGroups::new(&directory, calls, clock_and_random::wall());
        let is_here = |number: &&str| directory.site_of_radio(number).as_ref() == Some(own);
        let radios = directory.radios().map(|(number, _)| number).filter(is_here);
        let (radios, revision) = (radios.map(str::to_owned).collect(), latest.revision + 1);
        *latest = Arc::new(TalkView { directory, groups, revision, radios });
    }
}
