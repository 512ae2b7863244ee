//! What a unit is doing now. The serving site keeps it as a live value; no disk has it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::{Instant, timeout};
use weir_consensus::live::{LiveScope, LiveValues, LiveWatch};
use weir_model::id::{RecordId, SiteId, WallMs};

const KEY_PREFIX: &str = "field/";
/// A unit's every request would otherwise be news for other sites.
const SEEN_STEP_MS: u64 = 5_000;
/// Another site is watched so long after somebody has asked about its units.
const WATCH_DURATION: Duration = Duration::from_secs(60);
const FIRST_ANSWER_TIMEOUT: Duration = Duration::from_secs(2);
const ACCURACY_M_MAX: f64 = 100_000.0;

/// WGS-84.
#[derive(Debug, Clone, Copy, PartialEq, Serialize, Deserialize)]
pub struct UnitPosition {
    pub lat: f64,
    pub lon: f64,
    pub accuracy_m: f64,
    pub at_ms: u64,
}

impl UnitPosition {
    pub(crate) fn is_on_earth(&self) -> bool {
        self.lat.abs() <= 90.0 && self.lon.abs() <= 180.0 && self.accuracy_m >= 0.0
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize, Deserialize)]
pub(crate) struct Presence {
    pub(crate) is_sending: bool,
    /// A dispatcher has asked for its line.
    pub(crate) is_talking: bool,
    /// Somebody is on that line, and does not hold the call.
    #[serde(skip)]
    pub(crate) is_heard: bool,
    /// The page whose offer was taken last.
    #[serde(skip)]
    pub(crate) page: Option<u32>,
    pub(crate) seen_ms: Option<u64>,
    pub(crate) position: Option<UnitPosition>,
}

impl Presence {
    pub(crate) fn see(&mut self, now: WallMs) {
        if self.seen_ms.is_none_or(|seen| seen.abs_diff(now.0) >= SEEN_STEP_MS) {
            self.seen_ms = Some(now.0);
        }
    }

    /// A position from the future counts as taken now. One that comes out of order is dropped.
    pub(crate) fn locate(&mut self, said: UnitPosition, now: WallMs) {
        let at_ms = said.at_ms.min(now.0);
        if self.position.is_none_or(|old| old.at_ms <= at_ms || old.at_ms > now.0) {
            // Seven decimals are a centimetre, and keep the value short.
            let [lat, lon] = [said.lat, said.lon].map(|degrees| (degrees * 1e7).round() / 1e7);
            let accuracy_m = said.accuracy_m.min(ACCURACY_M_MAX).ceil();
            self.position = Some(UnitPosition { lat, lon, accuracy_m, at_ms });
        }
    }
}

#[derive(Default)]
pub(crate) struct Presences {
    own: Mutex<BTreeMap<RecordId, Presence>>,
    watches: Mutex<BTreeMap<SiteId, (LiveWatch, Instant)>>,
}

fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

fn key(id: RecordId) -> String {
    format!("{KEY_PREFIX}{id}")
}

/// Returns it with the time by the serving site's clock, so that ages need no agreement of clocks.
pub(crate) fn published(
    live: &LiveValues,
    site: &SiteId,
    id: RecordId,
) -> Option<(Presence, WallMs)> {
    let value = live.get(site, &key(id))?;
    let (presence, put): (Presence, WallMs) = serde_json::from_slice(&value.bytes).ok()?;
    Some((presence, put.plus_ms(value.age.as_millis().try_into().ok()?)))
}

impl Presences {
    pub(crate) fn get(&self, id: RecordId) -> Presence {
        lock(&self.own).get(&id).copied().unwrap_or_default()
    }

    pub(crate) fn update(
        &self,
        live: &LiveValues,
        id: RecordId,
        now: WallMs,
        change: impl FnOnce(&mut Presence),
    ) {
        let mut own = lock(&self.own);
        let old = own.get(&id).copied();
        let mut new = old.unwrap_or_default();
        change(&mut new);
        if own.insert(id, new) != Some(new) {
            let bytes = serde_json::to_vec(&(new, now)).unwrap_or_default();
            if let Err(error) = live.put(&key(id), &bytes, LiveScope::Cluster, None) {
                tracing::debug!(%error, "a field unit's presence was not published");
            }
        }
    }

    /// Forgets all other units, and the sites that nobody asks about. Returns whether one is left.
    pub(crate) fn keep(&self, live: &LiveValues, served: &BTreeSet<RecordId>) -> bool {
        let mut own = lock(&self.own);
        own.extract_if(.., |id, _| !served.contains(id)).for_each(|(id, _)| live.remove(&key(id)));
        let mut watches = lock(&self.watches);
        watches.retain(|_, (_, until)| Instant::now() < *until);
        !watches.is_empty()
    }

    /// Keeps these units of other sites current for a while. It waits briefly for a site that was
    /// not watched.
    pub(crate) async fn watch(&self, live: &LiveValues, mut units: Vec<(&SiteId, RecordId)>) {
        let (mut changes, until) = (live.remote_changes(), Instant::now() + WATCH_DURATION);
        units.retain(|(site, _)| {
            let mut watches = lock(&self.watches);
            let is_new = !watches.contains_key(*site);
            let new = || (live.watch(site, KEY_PREFIX), until);
            watches.entry((*site).clone()).or_insert_with(new).1 = until;
            is_new
        });
        let is_missing = || units.iter().any(|(site, id)| live.get(site, &key(*id)).is_none());
        let answered = async { while is_missing() && changes.changed().await.is_ok() {} };
        let _late = timeout(FIRST_ANSWER_TIMEOUT, answered).await;
    }
}
