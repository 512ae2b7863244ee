//! What each loudspeaker does while a page sounds, for consoles at other sites. It is a live value,
//! so it crosses a link only while somebody watches.

use std::collections::BTreeMap;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::sleep;
use weir_consensus::live::{LiveScope, LiveValues};
use weir_media::paging::Pager;
use weir_media::{PageStatus, SpeakerState};
use weir_model::codec;
use weir_model::id::{SiteId, ZoneId};
use weir_model::journal::{EffectKey, Proof};

pub const KEY_PREFIX: &str = "page/";
/// Changes that come together are passed on together.
const GATHER_DELAY: Duration = Duration::from_millis(300);
/// By their number in a value.
const STATES: [&str; 7] =
    ["idle", "calling", "ringing", "answered", "playing", "receiving", "failed"];

/// One zone's page as it stands.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct ZoneEvidence {
    pub key: EffectKey,
    pub proof: Proof,
    /// Half a byte for each loudspeaker, in the order of the zone.
    states: Vec<u8>,
}

weir_model::stored! {
    ZoneEvidence, 91, 256, "evidence of a page that sounds";
}

impl ZoneEvidence {
    pub fn of(page: &PageStatus) -> Self {
        let number = |state: SpeakerState| match state {
            SpeakerState::Idle | SpeakerState::Played => 0,
            SpeakerState::Calling => 1,
            SpeakerState::Ringing => 2,
            SpeakerState::Answered => 3,
            SpeakerState::Playing => 4,
            SpeakerState::Receiving => 5,
            SpeakerState::Failed { .. } => 6,
        };
        let pairs = page.speakers.chunks(2);
        let states =
            pairs.map(|two| two.iter().rev().fold(0, |byte, one| byte << 4 | number(one.state)));
        Self { key: page.key.clone(), proof: page.proof, states: states.collect() }
    }

    /// As far as that site is watched.
    pub fn at(live: &LiveValues, site: &SiteId, zone: &ZoneId) -> Option<Self> {
        codec::decode(&live.get(site, &format!("{KEY_PREFIX}{zone}"))?.bytes).ok()
    }

    /// The state of the zone's loudspeaker at this index.
    pub fn state(&self, at: usize) -> Option<&'static str> {
        let byte = self.states.get(at / 2)?;
        STATES.get(usize::from(byte >> (at % 2 * 4) & 0xf)).copied()
    }
}

/// For as long as the pager runs.
pub(crate) async fn publish(pager: Pager, live: LiveValues) {
    let (mut status, mut before) = (pager.status(), BTreeMap::new());
    while status.changed().await.is_ok() {
        let zones = status.borrow_and_update().clone();
        let pages = zones.iter().filter_map(|zone| Some((&zone.zone, zone.running.as_ref()?)));
        let now: BTreeMap<_, _> = pages
            .map(|(zone, page)| (format!("{KEY_PREFIX}{zone}"), ZoneEvidence::of(page)))
            .collect();
        before
            .keys()
            .filter(|key: &&String| !now.contains_key(*key))
            .for_each(|key| live.remove(key));
        for (key, evidence) in now.iter().filter(|(key, one)| before.get(*key) != Some(*one)) {
            // Without it other sites wait for the outcome, as they do during a cut.
            let _ = codec::encode(evidence)
                .map(|bytes| live.put(key, &bytes, LiveScope::Cluster, None));
        }
        before = now;
        sleep(GATHER_DELAY).await;
    }
}
