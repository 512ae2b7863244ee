//! Keeps a sealed copy of the site's settings at its keepers, and takes from there what this node
//! lacks. It always takes before it sends, and of two versions the later counts, so an empty disk
//! erases nothing and a change made meanwhile wins.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::OnceLock;
use std::time::{Duration, Instant};

use tokio::task::spawn_blocking;
use weir_core::clock_and_random;
use weir_core::files::message::{CopyReply, CopyRequest, ask};
use weir_core::files::sealed::{
    SealedSetting, Setting, SettingId, SettingVersions, SiteKey, batch, digest,
};
use weir_core::files::site_files::lock;
use weir_core::host::private_file;
use weir_model::cluster::decision::MemberRole;
use weir_model::id::NodeId;
use weir_transport::Ca;

use super::Copies;
use super::opened::OpenedCopies;

const LOOK_INTERVAL: Duration = Duration::from_millis(250);
const SECRET_FILES_INTERVAL: Duration = Duration::from_secs(5);
/// While nothing changes a keeper is asked so often whether it still has everything.
const COMPARE_INTERVAL: Duration = Duration::from_secs(300);
const PAID_COMPARE_INTERVAL: Duration = Duration::from_secs(6 * 3_600);
const RETRY_DELAY_MIN: Duration = Duration::from_secs(1);
const RETRY_DELAY_MAX: Duration = Duration::from_secs(60);
const ASKED_SETTINGS_MAX: usize = 1_000;
/// Exists once this disk has been compared with every keeper.
const COMPARED_FILE: &str = "compared";

/// How the copies of the settings stand.
#[derive(Debug, Clone, Default)]
pub(crate) struct SettingsStatus {
    /// Entries that no keeper has, and since when there are any.
    pub(crate) single: Option<(u64, Instant)>,
    /// Entries that a new disk found at a keeper and could not open.
    pub(crate) lost: u64,
    /// This disk is new, and a keeper has yet to be asked what it has.
    pub(crate) is_awaited: bool,
    /// Files with secrets that a person has to put in place, each with that place.
    pub(crate) returned: Vec<(String, String)>,
}

/// What is known of one keeper.
struct KeeperCursor {
    /// `None`: it has not been asked since the start.
    versions: Option<SettingVersions>,
    /// It has all that is set here.
    is_current: bool,
    next_at: Instant,
    /// `None`: the last exchange succeeded.
    retry_delay: Option<Duration>,
}

impl KeeperCursor {
    fn is_due(&self, now: Instant) -> bool {
        now >= self.next_at || (!self.is_current && self.retry_delay.is_none())
    }

    fn ended(&mut self, has_succeeded: bool, interval: Duration) {
        let longer =
            self.retry_delay.map_or(RETRY_DELAY_MIN, |delay| (delay * 2).min(RETRY_DELAY_MAX));
        (self.is_current, self.retry_delay) = (has_succeeded, (!has_succeeded).then_some(longer));
        self.next_at = Instant::now() + self.retry_delay.unwrap_or(interval);
    }
}

impl Copies {
    /// A node without telephones or secret files has nothing to copy until an outlet or a
    /// camera's password is set, and nothing to fetch unless its disk replaces another.
    async fn wait_for_outlets(&self) {
        let mut outlets = self.outlets.table.subscribe();
        let mut passwords = self.camera_passwords.subscribe();
        let mut recovery = self.recordings.records.recovery_changes();
        tokio::select! {
            _ = outlets.wait_for(|all| !all.is_empty()) => {}
            _ = passwords.wait_for(|all| !all.is_empty()) => {}
            _ = recovery.wait_for(|now| now.restoring.is_some() || now.record.loss.is_some()) => {}
        }
    }

    /// For ever.
    pub(crate) async fn follow_settings(&self, ca: &OnceLock<Ca>) {
        let expects_settings = self.tables.is_some() || !self.secret_files.is_empty();
        if !expects_settings {
            self.wait_for_outlets().await;
        }
        let marker = self.folder.join(COMPARED_FILE);
        let mut is_new = !tokio::fs::try_exists(&marker).await.unwrap_or(true);
        let mut changes = self.tables.as_ref().map(|tables| tables.changes());
        let mut keepers: BTreeMap<NodeId, KeeperCursor> = BTreeMap::new();
        let (mut key, mut files, mut files_at) = (None, Vec::new(), Instant::now());
        let mut outlets = self.outlets.table.subscribe();
        outlets.mark_changed();
        let mut passwords = self.camera_passwords.subscribe();
        let mut wakeup = self.sites.wakeup(LOOK_INTERVAL).on(outlets.clone()).on(passwords.clone());
        if let Some(changes) = &changes {
            wakeup = changes.add_to(wakeup);
        }
        loop {
            let mut has_changed = changes.as_mut().is_some_and(|changes| changes.take());
            has_changed |= outlets.borrow_and_update().has_changed();
            has_changed |= passwords.borrow_and_update().has_changed();
            if Instant::now() >= files_at {
                let read = self.read_secret_files().await;
                has_changed |= read != files;
                (files, files_at) = (read, Instant::now() + SECRET_FILES_INTERVAL);
            }
            let (places, before) = (self.files.places(), keepers.len());
            keepers.retain(|node, _| places.settings_keepers.contains(node));
            let mut is_news = has_changed || keepers.len() != before;
            for &node in &places.settings_keepers {
                let next_at = Instant::now();
                let fresh =
                    KeeperCursor { versions: None, is_current: false, next_at, retry_delay: None };
                let keeper = keepers.entry(node).or_insert(fresh);
                keeper.is_current &= !has_changed;
                if !keeper.is_due(next_at) || !self.sites.is_reachable(node) {
                    continue;
                }
                if key.is_none() {
                    key = self.site_key(ca).await;
                }
                let exchanged = match &key {
                    Some(key) => self.exchange(node, keeper, key, &files, is_new).await,
                    None => None,
                };
                let is_free =
                    self.sites.site_of(node).is_some_and(|site| places.free_ways.contains(&site));
                let interval = if is_free { COMPARE_INTERVAL } else { PAID_COMPARE_INTERVAL };
                keeper.ended(exchanged.is_some(), interval);
                is_news = true;
            }
            if is_new && !keepers.is_empty() && keepers.values().all(|one| one.is_current) {
                let marker = marker.clone();
                let _tried_after_a_restart =
                    spawn_blocking(move || private_file::replace(&marker, &[])).await;
                is_new = false;
            }
            lock(&self.settings).is_awaited = expects_settings && is_new && !keepers.is_empty();
            if is_news {
                self.count_single(&files, key.as_ref(), &keepers);
            }
            wakeup.at(files_at);
            for keeper in keepers.values() {
                wakeup.at(keeper.next_at);
                // One that is still due is out of reach, and its return can only be sampled.
                wakeup.again_if(keeper.is_due(Instant::now()));
            }
            wakeup.wait().await;
        }
    }

    async fn read_secret_files(&self) -> Vec<Setting> {
        if self.secret_files.is_empty() {
            return Vec::new();
        }
        let files = self.secret_files.clone();
        let read = spawn_blocking(move || (files.read(), files.waiting()));
        let (settings, returned) = read.await.unwrap_or_default();
        lock(&self.settings).returned = returned;
        settings
    }

    fn own_settings(&self, files: &[Setting]) -> Vec<Setting> {
        let tables = self.tables.iter().flat_map(|tables| tables.settings());
        let tables = tables.chain(self.outlets.table.settings());
        tables.chain(self.camera_passwords.settings()).chain(files.iter().cloned()).collect()
    }

    fn count_single(
        &self,
        files: &[Setting],
        key: Option<&SiteKey>,
        keepers: &BTreeMap<NodeId, KeeperCursor>,
    ) {
        let is_copied = |one: &Setting| {
            let id = key.map(|key| key.id(&one.content));
            let mut there =
                keepers.values().filter_map(|keeper| keeper.versions.as_ref()?.get(&id?));
            there.any(|version| *version >= one.version)
        };
        let settings = self.own_settings(files);
        let count = settings.iter().filter(|one| !one.version.is_final && !is_copied(one)).count();
        let single = &mut lock(&self.settings).single;
        let since = single.map_or_else(Instant::now, |(_, since)| since);
        *single = (count > 0).then_some((count as u64, since));
    }

    fn other_voters(&self) -> Vec<NodeId> {
        let state = self.sites.agreed.borrow().state.clone();
        let voters = state.members.values().filter(|one| one.role == MemberRole::Voter);
        voters.map(|one| one.id).filter(|node| *node != self.sites.me).collect()
    }

    async fn site_key(&self, ca: &OnceLock<Ca>) -> Option<SiteKey> {
        if let Some(ca) = ca.get() {
            return Some(SiteKey::current(ca, &self.sites.own));
        }
        for voter in self.other_voters() {
            if self.sites.hears(voter)
                && let Some(CopyReply::Key(key)) = ask(&self.sites, voter, &CopyRequest::Key).await
            {
                return Some(SiteKey(key));
            }
        }
        None
    }

    /// The site's keys from before restores, and whether every voter has said which it has.
    async fn earlier_keys(&self) -> (Vec<SiteKey>, bool) {
        let own = self.master_keys().await;
        let mut is_complete = own.is_ok();
        let derived = |master| SiteKey::derive(master, &self.sites.own);
        let mut keys: Vec<_> = own.unwrap_or_default().into_iter().map(derived).collect();
        for voter in self.other_voters() {
            if self.sites.is_reachable(voter)
                && let Some(CopyReply::EarlierKeys(more)) =
                    ask(&self.sites, voter, &CopyRequest::EarlierKeys).await
            {
                keys.extend(more.into_iter().map(SiteKey));
            } else {
                is_complete = false;
            }
        }
        (keys, is_complete)
    }

    /// `None`: the keeper did not answer, or this disk did not take what it gave.
    async fn exchange(
        &self,
        node: NodeId,
        keeper: &mut KeeperCursor,
        key: &SiteKey,
        files: &[Setting],
        is_new: bool,
    ) -> Option<()> {
        let own = self.own_settings(files).into_iter();
        let own: SettingVersions = own.map(|one| (key.id(&one.content), one.version)).collect();
        let seen = keeper.versions.clone().unwrap_or_default();
        let mut theirs = self.versions_at(node, [&seen, &own]).await?;
        let mut unseen = theirs.clone();
        unseen.retain(|id, version| seen.get(id) != Some(version) && own.get(id) != Some(version));
        let fetched = self.fetch_settings(node, unseen.into_keys().collect()).await?;
        let mut copies = OpenedCopies::open(key, fetched);
        if !copies.unopened.is_empty() {
            let (keys, is_complete) = self.earlier_keys().await;
            copies.open_earlier(&keys, is_complete);
        }
        self.take_back(&copies, is_new).await?;
        let OpenedCopies { earlier, mut dropped, unopened, .. } = copies;
        theirs.retain(|id, _| !dropped.contains(id) && !unopened.contains_key(id));

        // Those of earlier keys are sealed again even if they are not this node's: a partner's
        // files are among them.
        let mut newer = Vec::new();
        for setting in self.own_settings(files).into_iter().chain(earlier) {
            let id = key.id(&setting.content);
            if theirs.get(&id).is_none_or(|there| *there < setting.version) {
                theirs.insert(id, setting.version);
                newer.push((id, key.seal(&setting, clock_and_random::mint().ok()?)?));
            }
        }
        let mut newer = newer.into_iter();
        while newer.len() > 0 || !dropped.is_empty() {
            let settings = batch(&mut newer);
            // Last, because a keeper removes the sound of a message that no entry names.
            let last =
                if newer.len() == 0 { std::mem::take(&mut dropped) } else { BTreeSet::new() };
            let put = CopyRequest::Put { settings, dropped: last.into_iter().collect() };
            matches!(ask(&self.sites, node, &put).await?, CopyReply::Done).then_some(())?;
        }
        keeper.versions = Some(theirs);
        Some(())
    }

    /// What a keeper has. The list travels only if it is neither of the likely ones.
    async fn versions_at(
        &self,
        node: NodeId,
        likely: [&SettingVersions; 2],
    ) -> Option<SettingVersions> {
        let CopyReply::Digest(there) = ask(&self.sites, node, &CopyRequest::Digest).await? else {
            return None;
        };
        if let Some(known) = likely.into_iter().find(|one| digest(one) == there) {
            return Some(known.clone());
        }
        match ask(&self.sites, node, &CopyRequest::Versions).await? {
            CopyReply::Versions(versions) => Some(versions.into_iter().collect()),
            _ => None,
        }
    }

    async fn fetch_settings(
        &self,
        node: NodeId,
        mut wanted: Vec<SettingId>,
    ) -> Option<Vec<(SettingId, SealedSetting)>> {
        let mut fetched = Vec::new();
        while !wanted.is_empty() {
            let request =
                CopyRequest::Get(wanted.iter().copied().take(ASKED_SETTINGS_MAX).collect());
            let CopyReply::Settings(settings) = ask(&self.sites, node, &request).await? else {
                return None;
            };
            let last = settings.last()?.0;
            wanted.first().filter(|first| **first <= last)?;
            wanted.retain(|id| *id > last);
            fetched.extend(settings);
        }
        Some(fetched)
    }

    /// `None`: this disk did not take them.
    async fn take_back(&self, copies: &OpenedCopies, is_new: bool) -> Option<()> {
        let opened = copies.contents();
        let mut kept = match &self.tables {
            Some(tables) => tables.take_back(&opened).await,
            None => Ok(()),
        };
        kept = kept.and(self.outlets.table.take_back(&opened).await);
        kept = kept.and(self.camera_passwords.take_back(&opened).await);
        if is_new && !opened.is_empty() {
            let files = self.secret_files.clone();
            kept = kept.and(spawn_blocking(move || files.take_back(&opened)).await.ok()?);
        }
        if let Err(error) = kept {
            tracing::warn!(
                %error,
                "设置的副本未能写入，请检查磁盘 / copies of settings were not written; check the disk"
            );
            return None;
        }
        if is_new {
            let status = &mut lock(&self.settings);
            status.lost = status.lost.max(copies.unopened.len() as u64);
        }
        Some(())
    }
}
