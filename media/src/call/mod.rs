//! Calls between telephones and consoles of this site, and between them and other
//! sites. Every
//! call is a task that owns its legs and its lane in the relay and does what the
//! bridge says. It refuses to know where numbers lead: whoever starts it tells,
//! call by call.

mod announcement;
mod arrival;
mod control;
mod hotline;
mod lamps;
mod legs;
mod order;
mod parted;
mod parts;
mod record;
mod registry;
mod routing;
mod saved;
mod settings;
mod task;

use std::collections::BTreeSet;
use std::sync::{Arc, PoisonError};
use std::time::Duration;

use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{mpsc, oneshot};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::call::silence::SILENCE_MAX_MS;
pub use weir_media_rules::call::{Dial, Group, GroupKind, Route};
use weir_model::directory::{EMERGENCY, StarCode};
use weir_model::id::{CallId, PersonId};
use weir_sip::IncomingCall;

pub use crate::refusal::RefusedCall;
pub use announcement::Announcer;
pub use order::OriginationOrder;
pub use order::TransferTarget;
pub use record::{CallEventRecord, PREEMPTED_CODE};
pub use registry::{CallState, CallView};
pub use saved::{CallSave, SavedCall};
pub use settings::{NumberSettings, RefusalPrompts, SettingsOf, WaitingMusic};
pub use task::call_back::DialPermit;

use super::intersite;
use super::leg::Dialler;
use super::softphone;
use crate::recording::CallRecorder;
use crate::rtp::relay::Relay;
use crate::rtp::relay::peer::RelayEvent;
use arrival::CallArrival;
use parts::CallParts;
use registry::CallRegistry;
use task::CallTask;
use task::call_back::CallBackOrder;

use crate::conference::ConferenceInlet;
pub use crate::leg::RoomCall;
pub use crate::refusal::Declined;
use order::{CallOrder, Merge, PartingRequest};
use parts::RelaySubscribers;
pub use routing::{CallerAuthentication, NameOf, Origin, Router, RoutingDecision};
use routing::{NODE_STOPPING, unconnected};
use task::caller::DeclinedCaller;

/// How long neither side of a call may be heard, unless whoever starts this knows better.
pub const SILENCE_MAX: Duration = Duration::from_millis(SILENCE_MAX_MS);

/// How long the host may take to close the ports of a process that was killed.
const PORT_RELEASE_TIMEOUT: Duration = Duration::from_millis(500);
/// How long a call may take to say where a transfer leads.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(20);
/// Wishes to be called back that nobody has looked at.
const CALL_BACK_ORDERS_MAX: usize = 32;
/// How long a busy call may take to hear that its sound is gone.
const MEDIA_LOST_TIMEOUT: Duration = Duration::from_millis(500);

/// What an exchange is made of.
pub struct ExchangeParts {
    pub dialler: Dialler,
    pub relay: Relay,
    /// What the relay hears, of all calls.
    pub relay_events: mpsc::Receiver<RelayEvent>,
    pub arrivals: mpsc::Receiver<IncomingCall>,
    /// Calls that other sites make.
    pub remote_calls: mpsc::Receiver<intersite::IncomingRemoteCall>,
    /// Calls that consoles make.
    pub consoles: mpsc::Receiver<softphone::ConsoleIncoming>,
    /// Callers who are led to a conference; when it is full they are told so.
    pub rooms: mpsc::Sender<RoomCall>,
    /// Callers whom the node itself answers.
    pub services: mpsc::Sender<RoomCall>,
    pub faxes: mpsc::Sender<crate::fax::IncomingFax>,
    pub talk_groups: mpsc::Sender<RoomCall>,
    pub router: Router,
    pub names: NameOf,
    pub settings: SettingsOf,
    pub music: WaitingMusic,
    /// Says to callers why their call is refused.
    pub refusal_prompts: RefusalPrompts,
    pub announcer: Announcer,
    /// `None`: nothing is recorded.
    pub recorder: Option<CallRecorder>,
    /// For the journal; what finds no room here is counted and lost.
    pub records: mpsc::Sender<CallEventRecord>,
    /// Told of telephones of this site that were refused; what finds no room is in the log.
    pub refused: mpsc::Sender<RefusedCall>,
    /// Who keeps calls for the next life, and what it kept of the life before. `None`:
    /// they end with this one.
    pub saves: Option<mpsc::Sender<CallSave>>,
    pub saved: Vec<SavedCall>,
    /// How long neither side of a call may be heard before it counts as dead.
    pub silence_max: Duration,
}

/// A handle; clones share the calls.
#[derive(Debug, Clone)]
pub struct Exchange {
    registry: CallRegistry,
    inherits: mpsc::Sender<Vec<SavedCall>>,
    call_backs: mpsc::Sender<CallBackOrder>,
}

impl Exchange {
    /// Takes calls until `stop`; those under way are ended then.
    pub fn start(parts: ExchangeParts, tasks: &TaskTracker, stop: CancellationToken) -> Self {
        let ExchangeParts { dialler, relay, relay_events, arrivals, remote_calls, .. } = parts;
        let ExchangeParts { consoles, rooms, router, names, records, saves, saved, .. } = parts;
        let (silence_max, refused) = (parts.silence_max, parts.refused);
        let (services, settings, music) = (parts.services, parts.settings, parts.music);
        let (refusal_prompts, announcer) = (parts.refusal_prompts, parts.announcer);
        let (registry, subscribers) = (CallRegistry::default(), RelaySubscribers::default());
        tasks.spawn(forward_relay_events(relay_events, subscribers.clone()));
        let (book_too, tasks_too) = (registry.clone(), tasks.clone());
        let lamps = lamps::follow(registry.clone(), dialler.sip.clone(), stop.child_token());
        tasks.spawn(lamps);
        let parts = CallParts {
            dialler,
            relay,
            rooms,
            services,
            router,
            names,
            settings,
            music,
            refusal_prompts,
            announcer,
            recorder: parts.recorder,
            faxes: parts.faxes,
            talk_groups: parts.talk_groups,
            relay_ids: Arc::default(),
            records,
            refused,
            registry,
            subscribers,
            saves,
            tasks: tasks_too,
            silence_max,
        };
        let (inherits, inherited) = mpsc::channel(1);
        let coming = CallSources { arrivals, remote_calls, consoles, inherited };
        let (call_backs, orders) = mpsc::channel(CALL_BACK_ORDERS_MAX);
        tasks.spawn(task::call_back::follow(parts.clone(), orders, stop.child_token()));
        tasks.spawn(take(coming, saved, parts, tasks.clone(), stop));
        Self { registry: book_too, inherits, call_backs }
    }

    /// Goes on with the calls of the node that had this address before.
    pub async fn inherit(&self, saved: Vec<SavedCall>) {
        // A node that stops has no calls.
        let _ = self.inherits.send(saved).await;
    }

    /// All calls under way.
    pub fn calls(&self) -> Vec<CallView> {
        self.registry.views()
    }

    /// Whether somebody talks at this number, or calls.
    pub fn is_busy(&self, number: &str) -> bool {
        self.registry.is_busy(number)
    }

    /// Who talks in conferences is as busy as whoever has a call.
    pub fn set_in_conferences(&self, numbers: BTreeSet<String>) {
        self.registry.set_in_conferences(numbers);
    }

    /// When somebody has talked there last; `None`: not since this has started.
    pub fn last_talked(&self, number: &str) -> Option<std::time::Instant> {
        self.registry.last_talked(number).map(|(at, _)| at)
    }

    /// Ends a call on somebody's behalf; whether there was one.
    pub fn end(&self, call: CallId, who: Option<PersonId>) -> bool {
        self.registry.end(call, who)
    }

    /// Whoever has the number `by` in a call sends the other one on; returns as soon as it is known
    /// where that leads.
    ///
    /// # Errors
    /// When nobody talks in it, or the number leads nowhere; then they talk on.
    pub async fn transfer(
        &self,
        call: CallId,
        by: &str,
        to: TransferTarget,
    ) -> Result<(), Declined> {
        let orders = self.registry.orders(call).ok_or_else(unconnected)?;
        let (reply, judged) = oneshot::channel();
        let by = by.to_owned();
        let order = CallOrder::Part(Box::new(PartingRequest::Transfer { by, to, reply }));
        let judged = async {
            orders.send(order).await.ok()?;
            judged.await.ok()
        };
        let judged = tokio::time::timeout(TRANSFER_TIMEOUT, judged).await;
        judged.ok().flatten().unwrap_or_else(|| Err(unconnected()))
    }

    /// Whoever has the number `by` in a call moves the other party into a conference. Returns when
    /// that party is in it.
    ///
    /// # Errors
    /// When nobody talks in the call, or the conference does not take the party.
    pub async fn merge(
        &self,
        call: CallId,
        by: &str,
        conference: ConferenceInlet,
    ) -> Result<(), Declined> {
        let (reply, merged) = oneshot::channel();
        let request =
            PartingRequest::Merge { by: by.to_owned(), merge: Merge { conference, reply } };
        let merged = async {
            self.registry.orders(call)?.send(CallOrder::Part(Box::new(request))).await.ok()?;
            merged.await.ok()
        };
        let merged = tokio::time::timeout(TRANSFER_TIMEOUT, merged).await;
        merged.ok().flatten().unwrap_or_else(|| Err(unconnected()))
    }

    /// Whoever has this number is called once the one is free whom he has called in vain. Returns
    /// that one's number.
    ///
    /// # Errors
    /// When there is nobody to wait for.
    pub async fn call_back(&self, from: &str) -> Result<String, Declined> {
        let (reply, judged) = oneshot::channel();
        let stopping = || Declined { code: 503, reason: NODE_STOPPING.into() };
        let order = CallBackOrder::Wait { from: from.to_owned(), reply };
        self.call_backs.send(order).await.map_err(|_| stopping())?;
        judged.await.unwrap_or_else(|_| Err(stopping()))
    }

    /// He waits for nobody any more.
    pub async fn forget_call_back(&self, from: &str) {
        // A node that stops calls nobody.
        let _ = self.call_backs.send(CallBackOrder::Forget { from: from.to_owned() }).await;
    }

    /// Calls whose records found no room on their way to the journal.
    pub fn unrecorded(&self) -> u64 {
        self.registry.unrecorded()
    }
}

/// Where calls come from.
struct CallSources {
    arrivals: mpsc::Receiver<IncomingCall>,
    remote_calls: mpsc::Receiver<intersite::IncomingRemoteCall>,
    consoles: mpsc::Receiver<softphone::ConsoleIncoming>,
    inherited: mpsc::Receiver<Vec<SavedCall>>,
}

/// Goes on with calls of another life or node, before anybody else is given their ports.
async fn resume(
    saved: Vec<SavedCall>,
    parts: &CallParts,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) {
    let deadline = Instant::now() + PORT_RELEASE_TIMEOUT;
    for (nth, saved) in (1..).zip(saved) {
        let relay_id = parts.next_relay_id();
        if let Some(task) =
            CallTask::resume(parts.clone(), saved, relay_id, nth, deadline, stop).await
        {
            tasks.spawn(task::start(task, stop.clone()));
        }
    }
}

async fn take(
    mut coming: CallSources,
    saved: Vec<SavedCall>,
    parts: CallParts,
    tasks: TaskTracker,
    stop: CancellationToken,
) {
    resume(saved, &parts, &tasks, &stop).await;
    loop {
        let arrival = tokio::select! {
            biased;
            () = stop.cancelled() => return,
            Some(saved) = coming.inherited.recv() => {
                resume(saved, &parts, &tasks, &stop).await;
                continue;
            }
            incoming = coming.arrivals.recv() => match incoming {
                Some(incoming) => CallArrival::Here(Box::new(at_desk(incoming, &parts.settings))),
                None => return,
            },
            Some(incoming) = coming.remote_calls.recv() => CallArrival::Remote(incoming),
            Some(incoming) = coming.consoles.recv() => CallArrival::Console(incoming),
        };
        let relay_id = parts.next_relay_id();
        let (parts, stop) = (parts.clone(), stop.clone());
        tasks.spawn(async move {
            let (from, dialled) = (arrival.from().to_owned(), arrival.to().to_owned());
            let refused = arrival.is_proven_telephone().then(|| parts.refused.clone());
            let begun = match arrival.resolve_route(&parts) {
                Ok(Some(caller)) => CallTask::begin(parts.clone(), caller, relay_id).map(Some),
                Ok(None) => Ok(None),
                Err(turned) => Err(turned),
            };
            match begun {
                Ok(Some(task)) => task::start(task, stop).await,
                Ok(None) => {}
                Err(turned) => decline(&parts, *turned, from, dialled, refused).await,
            }
        });
    }
}

/// Whoever has signed in at a telephone calls by his own number, but for help: that goes to where
/// the telephone stands.
fn at_desk(incoming: IncomingCall, settings: &SettingsOf) -> IncomingCall {
    let is_own = incoming.unauthenticated
        || incoming.caller_id.is_some()
        || is_for_help(&incoming.to)
        || StarCode::is_of_telephone(&incoming.to);
    match settings(&incoming.from).used_by.filter(|_| !is_own) {
        Some(from) => IncomingCall { from, ..incoming },
        None => incoming,
    }
}

/// Also behind the digit that leads outside.
fn is_for_help(dialled: &str) -> bool {
    EMERGENCY.iter().any(|number| dialled.strip_suffix(number).is_some_and(|rest| rest.len() < 2))
}

/// Says why, to the caller and to whoever keeps an eye on the site's telephones.
async fn decline(
    parts: &CallParts,
    turned: DeclinedCaller,
    from: String,
    dialled: String,
    refused: Option<mpsc::Sender<RefusedCall>>,
) {
    let DeclinedCaller { leg, offer, declined: Declined { code, reason }, at_limit } = turned;
    let dialled = StarCode::without_secret(&dialled).to_owned();
    tracing::info!(from, dialled, code, why = reason, "declined");
    let is_proven = refused.is_some();
    if let Some(refused) = refused {
        let from = from.clone();
        let call = RefusedCall { from, dialled, code, reason: reason.clone(), at_limit };
        let _full = refused.try_send(call);
    }
    let offer = if is_proven { offer } else { String::new() };
    // The leg lives on until its refusal was acknowledged.
    parts.refuse_aloud(&from, leg, offer, code, &reason).await;
}

/// Hands each call what was heard of it. A call that does not listen loses it.
async fn forward_relay_events(
    mut events: mpsc::Receiver<RelayEvent>,
    subscribers: RelaySubscribers,
) {
    while let Some(one) = events.recv().await {
        let (RelayEvent::Digit { call, .. }
        | RelayEvent::Silent { call, .. }
        | RelayEvent::Lost { call }) = &one;
        let subscriber =
            subscribers.lock().unwrap_or_else(PoisonError::into_inner).get(call).cloned();
        let Some(subscriber) = subscriber else { continue };
        if let Err(TrySendError::Full(one @ RelayEvent::Lost { .. })) = subscriber.try_send(one) {
            // That is the end: it may wait a little.
            let _over = subscriber.send_timeout(one, MEDIA_LOST_TIMEOUT).await;
        }
    }
}
