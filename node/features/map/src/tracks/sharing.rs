//! Carries positions between nodes, and forgets them when their duty ends. Sites read each other's
//! live values. The nodes of one site cannot, so they exchange positions by a request.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::{Instant, timeout};
use weir_consensus::live::{LiveScope, LiveWatch};
use weir_core::endpoint::{CallOptions, Registry, call};
use weir_core::served;
use weir_model::codec;
use weir_model::id::SiteId;
use weir_transport::{Class, Urgency};

use super::record::{Tracker, TrackerChange};
use super::service::{Trackers, Tracks, duty_key};
use super::sighting::Sighting;

const LOOK_INTERVAL: Duration = Duration::from_secs(1);
/// A node that is not above a site watches it for so long after somebody has asked.
const DEMAND_LIFETIME: Duration = Duration::from_secs(120);
/// How long the first reader waits for other sites.
const FIRST_ANSWER_TIMEOUT: Duration = Duration::from_secs(3);
const PARTNER_TIMEOUT: Duration = Duration::from_secs(2);
/// Each watched site costs a satellite 240 bit/s in headers alone.
const SITES_OVER_DISH_MAX: usize = 4;

/// How fast positions are published under a prefix.
#[derive(Debug, Clone, Copy)]
pub(super) struct Pace {
    pub(super) prefix: &'static str,
    interval_ms: i64,
    values_max: usize,
}

const GROUND: Pace = Pace { prefix: "pg/", interval_ms: 0, values_max: usize::MAX };
/// It takes half of what live values may have of a dish, and leaves the rest to lamps and pages.
pub(super) const SATELLITE: Pace = Pace { prefix: "ps/", interval_ms: 10_000, values_max: 18 };

/// What was last published at one pace, and when.
#[derive(Debug, Default)]
pub(super) struct Published {
    values: BTreeMap<String, (i64, Sighting)>,
    next_ms: i64,
}

impl Published {
    /// Returns the changes that are due, those that have waited longest first.
    pub(super) fn due(
        &mut self,
        pace: Pace,
        now_ms: i64,
        own: &BTreeMap<String, Sighting>,
    ) -> Vec<(String, Sighting)> {
        if now_ms < self.next_ms {
            return Vec::new();
        }
        let mut due = Vec::from_iter(own.clone());
        due.retain(|(key, new)| self.values.get(key).is_none_or(|(_, old)| old != new));
        due.sort_by_key(|(key, _)| self.values.get(key).map(|(at_ms, _)| *at_ms));
        due.truncate(pace.values_max);
        for (key, sighting) in &due {
            self.values.insert(key.clone(), (now_ms, *sighting));
            self.next_ms = now_ms + pace.interval_ms;
        }
        due
    }

    fn update(&mut self, tracks: &Tracks, pace: Pace, own: &BTreeMap<String, Sighting>) {
        let (now_ms, prefix) = (tracks.now_ms(), pace.prefix);
        for (key, _) in self.values.extract_if(.., |key, _| !own.contains_key(key)) {
            tracks.live.remove(&format!("{prefix}{key}"));
        }
        for (key, sighting) in self.due(pace, now_ms, own) {
            let Ok(bytes) = codec::encode(&sighting.sent(now_ms)) else { continue };
            // If the site has too many values, others show no position, and the next report tries.
            let _full =
                tracks.live.put(&format!("{prefix}{key}"), &bytes, LiveScope::Cluster, None);
        }
    }
}

/// The request has what a standby node was told, and the reply what the serving node was told.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct SiteSightings(Vec<(String, Sighting)>);

weir_model::stored! {
    SiteSightings, 136, 128 << 10, "positions within a site";
}

weir_core::endpoint! {
    SightingsEndpoint: SiteSightings => SiteSightings,
        CallOptions::new(Class::Control, Urgency::Bulk, PARTNER_TIMEOUT);
}

pub(super) fn endpoints(tracks: &Arc<Tracks>, registry: &mut Registry) {
    registry.request(served!(SightingsEndpoint), tracks, |tracks, from, asked| async move {
        tracks.sites.site_of(from).filter(|site| *site == tracks.sites.own)?;
        for (key, sighting) in asked.0 {
            if let Some(track) = tracks.state().tracks.get_mut(&key) {
                track.own.merge(sighting.received(tracks.now_ms()));
            }
        }
        Some(tracks.site_sightings())
    });
}

/// The trackers that are on duty, by the keys of their duties.
type OnDuty<'a> = BTreeMap<String, &'a Tracker>;
/// By site and prefix.
type Watches = BTreeMap<(SiteId, &'static str), LiveWatch>;

/// It sleeps while nobody is on duty.
pub(super) async fn run(tracks: Arc<Tracks>) {
    let mut wakeup = tracks.records.wakeup(&tracks.sites, LOOK_INTERVAL);
    let mut published = [GROUND, SATELLITE].map(|pace| (pace, Published::default()));
    let mut watches = Watches::new();
    loop {
        wakeup.wait().await;
        // Duties still end on time while the disk cannot be read.
        let all = tracks.trackers().await.unwrap_or_else(|_| tracks.state().last_read.clone());
        let on_duty: OnDuty<'_> = all
            .iter()
            .filter_map(|(id, one)| Some((duty_key(*id, tracks.duty(one)?), one)))
            .collect();
        tracks.keep_only(&on_duty);
        let own = tracks.own_sightings();
        for (pace, published) in &mut published {
            published.update(&tracks, *pace, &own);
        }
        if !on_duty.is_empty() {
            tracks.exchange_within_site().await;
        }
        // Each duty has a track, and that of an ended duty may need one more look.
        wakeup.again_if(!tracks.state().tracks.is_empty());
        wakeup.again_if(tracks.follow_sos(&all).await);
        let is_wanted = tracks.is_wanted();
        tracks.choose_watches(&on_duty, is_wanted, &mut watches);
        let is_current = tracks.read_watches(&on_duty, &watches);
        tracks.is_current.send_replace(is_wanted && is_current);
        tracks.end_leavers(&all).await;
    }
}

impl Tracks {
    fn is_wanted(&self) -> bool {
        self.state().asked.is_some_and(|at| at.elapsed() < DEMAND_LIFETIME)
    }

    /// Has other sites watched for a reader, and waits for them if that begins only now.
    pub(super) async fn demand(&self, all: &Trackers) {
        let was_wanted = self.is_wanted();
        self.state().asked = Some(Instant::now());
        let on_duty = all.values().filter(|one| self.duty(one).is_some());
        let is_missing = on_duty.flat_map(|one| &one.sites).any(|site| !self.commands(site));
        if is_missing && !was_wanted {
            let mut is_current = self.is_current.subscribe();
            let _late = timeout(FIRST_ANSWER_TIMEOUT, is_current.wait_for(|is| *is)).await.is_err();
        }
    }

    /// Whether `site` is this one or reports to it. Such a site is always watched, so that its last
    /// positions are known when it is cut off.
    fn commands(&self, site: &SiteId) -> bool {
        self.directory().chain_of_command(site).contains(&self.sites.own)
    }

    /// A duty may have begun since `on_duty` was read, so a track is dropped at the second look.
    fn keep_only(&self, on_duty: &OnDuty<'_>) {
        let tracks = &mut self.state().tracks;
        tracks.retain(|key, track| {
            !std::mem::replace(&mut track.has_been_seen, true) || on_duty.contains_key(key)
        });
        for key in on_duty.keys() {
            tracks.entry(key.clone()).or_default();
        }
    }

    fn own_sightings(&self) -> BTreeMap<String, Sighting> {
        let state = self.state();
        let heard = state.tracks.iter().filter(|(_, track)| track.own != Sighting::default());
        heard.map(|(key, track)| (key.clone(), track.own)).collect()
    }

    fn site_sightings(&self) -> SiteSightings {
        let (own, now_ms) = (self.own_sightings(), self.now_ms());
        SiteSightings(own.into_iter().map(|(key, one)| (key, one.sent(now_ms))).collect())
    }

    fn merge_remote(&self, key: &str, sighting: Sighting, age: Duration) {
        let sent_ms = self.now_ms() - i64::try_from(age.as_millis()).unwrap_or(i64::MAX);
        if let Some(track) = self.state().tracks.get_mut(key) {
            track.remote.merge(sighting.received(sent_ms));
        }
    }

    /// A guardian beyond a satellite is left out, because this request is not metered.
    async fn exchange_within_site(&self) {
        let sites = &self.sites;
        let is_near = |node| sites.is_reachable(node) && sites.dish(node).is_none();
        let serving = sites.peer_of(&sites.own).filter(|node| *node != sites.me && is_near(*node));
        let Some(node) = serving else { return };
        if let Ok(reply) = call::<SightingsEndpoint>(&self.link, node, &self.site_sightings()).await
        {
            for (key, sighting) in reply.0 {
                self.merge_remote(&key, sighting, Duration::ZERO);
            }
        }
    }

    fn choose_watches(&self, on_duty: &OnDuty<'_>, is_wanted: bool, watches: &mut Watches) {
        let (own, mut old) = (&self.sites.own, std::mem::take(watches));
        let sites: BTreeSet<_> = on_duty.values().flat_map(|one| &one.sites).collect();
        let (mut sites, above) = (Vec::from_iter(sites), self.directory().chain_of_command(own));
        sites.retain(|site| *site != own && (is_wanted || self.commands(site)));
        sites.sort_by_key(|site| !above.contains(site));
        let mut unwatched = BTreeSet::new();
        for site in sites {
            let dish = self.sites.peer_of(site).and_then(|node| self.sites.dish(node));
            if dish.as_ref() == Some(own) && watches.len() >= SITES_OVER_DISH_MAX {
                unwatched.insert(site.clone());
                continue;
            }
            let key = (site.clone(), dish.map_or(GROUND, |_| SATELLITE).prefix);
            let watch = old.remove(&key).unwrap_or_else(|| self.live.watch(site, key.1));
            watches.insert(key, watch);
        }
        self.state().unwatched = unwatched;
    }

    /// Returns whether something has come from each watched site that can be reached.
    fn read_watches(&self, on_duty: &OnDuty<'_>, watches: &Watches) -> bool {
        let mut is_current = true;
        for (site, prefix) in watches.keys() {
            let mut has_answered = false;
            for (key, _) in on_duty.iter().filter(|(_, one)| one.sites.contains(site)) {
                if let Some(value) = self.live.get(site, &format!("{prefix}{key}"))
                    && let Ok(sighting) = codec::decode(&value.bytes)
                {
                    self.merge_remote(key, sighting, value.age);
                    has_answered = true;
                }
            }
            is_current &= has_answered || !self.sites.reaches(site);
        }
        is_current
    }

    /// Somebody who is given a leaver's id later must not inherit the consent or the key. The
    /// centres write the end too, since a cut-off site may never see the id unused.
    async fn end_leavers(&self, all: &Trackers) {
        let directory = self.directory();
        for (id, tracker) in all.iter() {
            if tracker.has_left(&directory)
                && directory.version >= tracker.of.directory_version
                && self.commands(&tracker.of.site)
            {
                // The next look tries again.
                let _failed = self.write(*id, tracker, TrackerChange::Left, None).await;
            }
        }
    }
}
