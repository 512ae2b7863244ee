//! Zones that somebody has chosen, judged and divided by site. A console's choice waits here until
//! its telephone dials the key.

use std::collections::{BTreeMap, VecDeque};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::time::Instant;
use weir_core::clock_and_random;
use weir_http::intents::NOT_UPGRADED;
use weir_model::cluster::State;
use weir_model::directory::{Level, Sound};
use weir_model::format::SEALED_LEVEL;
use weir_model::id::{IntentId, PersonId, SiteId, ZoneId};
use weir_model::intent::{Broadcast, IntentRefusal};
use weir_model::text;

use super::feeds::voice_key;

/// Each other site takes a call of its own.
const SITES_MAX: usize = 64;
const WAITING_MAX: usize = 256;
const DIAL_TIMEOUT: Duration = Duration::from_secs(60);

/// What one site is to play.
#[derive(Debug, Clone)]
pub(crate) struct SitePart {
    pub(crate) site: SiteId,
    pub(crate) intent: IntentId,
    pub(crate) broadcast: Broadcast,
}

#[derive(Debug, Clone)]
pub(crate) struct Selection {
    pub(crate) who: PersonId,
    pub(crate) zones: Vec<ZoneId>,
    pub(crate) parts: Vec<SitePart>,
}

#[derive(Debug, thiserror::Error)]
pub(crate) enum SelectionError {
    #[error("{}", text!(
        "没有广播区 {what}，请核对",
        "there is no zone {what}; check it",
        what = .0
    ))]
    Zone(String),
    #[error("{}", text!(
        "请选择 1 至 {SITES_MAX} 个站点的广播区",
        "choose zones of 1 to {SITES_MAX} sites"
    ))]
    Sites,
    #[error("{NOT_UPGRADED}")]
    NotUpgraded,
    #[error("{}", text!(
        "本机无法生成随机数，请检查系统",
        "this machine gives no random numbers; check it"
    ))]
    Random,
    #[error("{0}")]
    Refused(IntentRefusal),
}

impl Selection {
    /// All of it, or nothing.
    pub(crate) fn new(
        agreed: &State,
        who: &PersonId,
        zones: &[String],
        (sound, repeat, level): (Sound, u32, Level),
    ) -> Result<Self, SelectionError> {
        if agreed.level() < SEALED_LEVEL {
            return Err(SelectionError::NotUpgraded);
        }
        let (directory, mut by_site) = (&agreed.directory, BTreeMap::<_, Vec<_>>::new());
        for zone in zones {
            let unknown = || SelectionError::Zone(zone.chars().take(20).collect());
            let known = directory.zones.get(zone.as_str()).ok_or_else(unknown)?;
            let of_site = by_site.entry(known.site.clone()).or_default();
            of_site.extend((!of_site.contains(&known.id)).then(|| known.id.clone()));
        }
        if !(1..=SITES_MAX).contains(&by_site.len()) {
            return Err(SelectionError::Sites);
        }
        let mut selection = Self { who: who.clone(), zones: Vec::new(), parts: Vec::new() };
        for (site, zones) in by_site {
            let zones = Broadcast::zone_names(directory, &site, zones);
            let broadcast = Broadcast { zones, sound: sound.clone(), repeat, level };
            selection
                .zones
                .extend(broadcast.check(directory, who, &site).map_err(SelectionError::Refused)?);
            let intent = IntentId(clock_and_random::mint().map_err(|_| SelectionError::Random)?);
            selection.parts.push(SitePart { site, intent, broadcast });
        }
        Ok(selection)
    }

    /// What its console dials.
    fn key(&self) -> String {
        self.parts.first().map(|part| voice_key(part.intent.0)).unwrap_or_default()
    }
}

/// Those that wait to be dialled, the oldest first; clones share it.
#[derive(Clone, Default)]
pub(crate) struct Selections(Arc<Mutex<VecDeque<(Instant, Selection)>>>);

impl Selections {
    /// Returns its key.
    pub(crate) fn keep(&self, selection: Selection) -> String {
        let (key, mut waiting) =
            (selection.key(), self.0.lock().unwrap_or_else(PoisonError::into_inner));
        if waiting.len() >= WAITING_MAX {
            waiting.pop_front();
        }
        waiting.push_back((Instant::now(), selection));
        key
    }

    /// Once, and only by the person who chose it.
    pub(crate) fn take(&self, key: &str, who: &PersonId) -> Option<Selection> {
        let mut waiting = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        waiting.retain(|(since, _)| since.elapsed() < DIAL_TIMEOUT);
        let at = waiting.iter().position(|(_, one)| one.who == *who && one.key() == key)?;
        waiting.remove(at).map(|(_, selection)| selection)
    }
}
