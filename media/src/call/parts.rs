//! What every call's task uses.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::mpsc;
use tokio_util::task::TaskTracker;
use weir_media_rules::call::silence;

use super::announcement::Announcer;
use super::record::CallEventRecord;
use super::registry::CallRegistry;
use super::routing::{NameOf, Router};
use super::settings::{RefusalPrompts, SettingsOf, WaitingMusic};
use crate::call::saved::CallSave;
use crate::leg::{Dialler, Leg, RoomCall};
use crate::recording::CallRecorder;
use crate::refusal::RefusedCall;
use crate::rtp::relay::peer::RelayEvent;
use crate::rtp::relay::{Relay, RelayError, RelaySession};
use crate::softphone::ConsoleTexts;

/// What the relay heard of one call and nobody took yet.
const RELAY_EVENTS_MAX: usize = 32;

/// Who hears what of a call's sound.
pub(super) type RelaySubscribers = Arc<Mutex<BTreeMap<u64, mpsc::Sender<RelayEvent>>>>;

/// What every call is given.
#[derive(Clone)]
pub(crate) struct CallParts {
    pub(crate) dialler: Dialler,
    pub(crate) relay: Relay,
    pub(crate) rooms: mpsc::Sender<RoomCall>,
    pub(crate) services: mpsc::Sender<RoomCall>,
    pub(crate) faxes: mpsc::Sender<crate::fax::IncomingFax>,
    pub(crate) talk_groups: mpsc::Sender<RoomCall>,
    pub(crate) router: Router,
    pub(crate) names: NameOf,
    pub(crate) settings: SettingsOf,
    pub(crate) music: WaitingMusic,
    pub(crate) refusal_prompts: RefusalPrompts,
    pub(crate) announcer: Announcer,
    pub(crate) recorder: Option<CallRecorder>,
    /// The last lane of the relay that was given out.
    pub(crate) relay_ids: Arc<AtomicU64>,
    pub(crate) records: mpsc::Sender<CallEventRecord>,
    pub(crate) refused: mpsc::Sender<RefusedCall>,
    pub(crate) registry: CallRegistry,
    pub(crate) subscribers: RelaySubscribers,
    /// `None`: calls end with this life.
    pub(crate) saves: Option<mpsc::Sender<CallSave>>,
    pub(crate) tasks: TaskTracker,
    /// How long neither side may be heard.
    pub(crate) silence_max: Duration,
}

/// Whoever opens a lane listens first: a loss must find somebody to tell.
pub(super) fn listen_to(
    subscribers: &RelaySubscribers,
    relay_id: u64,
) -> mpsc::Receiver<RelayEvent> {
    let (subscriber, event) = mpsc::channel(RELAY_EVENTS_MAX);
    subscribers.lock().unwrap_or_else(PoisonError::into_inner).insert(relay_id, subscriber);
    event
}

pub(super) fn stop_listening(subscribers: &RelaySubscribers, relay_id: u64) {
    subscribers.lock().unwrap_or_else(PoisonError::into_inner).remove(&relay_id);
}

impl CallParts {
    /// A lane in the relay, and what is heard there. `heard`, `ports`: see [`Relay::open_after`].
    pub(super) fn open_relay(
        &self,
        relay_id: u64,
        (heard, ports): ([Option<u16>; 2], [Option<crate::rtp::MediaPort>; 2]),
    ) -> Result<(RelaySession, mpsc::Receiver<RelayEvent>), RelayError> {
        let events = listen_to(&self.subscribers, relay_id);
        match self.relay.open_after(relay_id, heard, ports) {
            Ok(relay) => Ok((relay, events)),
            Err(error) => {
                stop_listening(&self.subscribers, relay_id);
                Err(error)
            }
        }
    }

    /// Refuses the call of a telephone of this site, and has it hear why.
    pub(super) async fn refuse_aloud(
        &self,
        from: &str,
        leg: Leg,
        offer: String,
        code: u16,
        reason: &str,
    ) {
        let text = ConsoleTexts::of_refusal(code, reason).spoken();
        let clips = match offer.is_empty() {
            true => None,
            false => (self.refusal_prompts)(from, text).await,
        };
        match clips {
            Some(clips) => self.announcer.refuse(leg, offer, code, reason, &clips).await,
            None => leg.refuse(code, reason).await,
        }
    }

    /// Never given out before.
    pub(super) fn next_relay_id(&self) -> u64 {
        self.relay_ids.fetch_add(1, Ordering::Relaxed) + 1
    }

    /// A line outside is worth money: no ghost may hold it.
    pub(super) fn silence_max(&self, outside: bool) -> Duration {
        let most = Duration::from_millis(silence::OUTSIDE_SILENCE_MAX_MS);
        if outside { self.silence_max.min(most) } else { self.silence_max }
    }
}

pub(crate) fn ms(duration: Duration) -> u64 {
    u64::try_from(duration.as_millis()).unwrap_or(u64::MAX)
}
