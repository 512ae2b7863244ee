//! SIP of a site's node: registrations and calls come in, calls and texts go out.
//! Refuses strangers, queues without an end, and to tell an unknown number from
//! a wrong password.
//!
//! Sockets → [`transport`] cuts, bounds and reads → the hub's queue → the hub
//! decides with pure parts (registrar, dialogs) → bytes go out through [`transport`]. Nothing
//! here waits for a slow peer.

mod call;
mod carrier;
mod clock;
mod config;
mod counters;
mod dialog;
pub mod endpoint;
mod event;
mod hub;
mod message;
mod outgoing;
mod registrar;
mod remote_lamp;
mod rng;
mod transaction;
mod transport;
#[doc(hidden)]
pub mod trial;

#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;

use tokio::sync::{mpsc, oneshot, watch};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

pub use call::{IncomingCall, SipCall};
pub use carrier::CarrierStatus;
pub use config::CarrierConfig;
pub use event::{CallEvent, DialogNote, Ending, ReplacedDialog, StaleDialogOutcome};
pub use outgoing::{
    CallError, Diversion, DiversionCause, MessageError, OutgoingCall, ReinvitePolicy,
};
pub use weir_media_rules::sip::carrier::{LineCheck, LineFault, LineState};
pub use weir_media_rules::sip::digest::Algorithm;
pub use weir_media_rules::sip::lamp::{LampState, MessageCount};

pub use config::{
    Account, Accounts, Emergency, SipConfig, SipLimits, SipStartError, UnansweredChallenge,
};
pub use counters::SipCounters;
pub use dialog::takeover::SavedSipCall;
pub use registrar::saved::SavedBinding;
pub use remote_lamp::{RemoteLamp, RemoteLamps};
pub use transport::hop::Transport;

use call::HubCommand;
use clock::SteadyClock;
use counters::SipMetrics;
use dialog::text_message::TextMessage;
use hub::{Hub, HubParts};
use registrar::request_server::RequestServer;
use rng::SipRng;
use transport::open::{SipPort, WireRules};

/// Orders not yet taken; whoever has one more waits.
const COMMANDS_MAX: usize = 256;

/// A site's SIP node; clones share it.
#[derive(Debug, Clone)]
pub struct Sip {
    local: SocketAddr,
    commands: mpsc::Sender<HubCommand>,
    bindings: watch::Receiver<Arc<Vec<SavedBinding>>>,
    carriers: watch::Receiver<Arc<Vec<CarrierStatus>>>,
    metrics: Arc<SipMetrics>,
    clock: SteadyClock,
}

impl Sip {
    /// Longest text of a message, in bytes.
    pub const MESSAGE_BYTES: usize = hub::commands::MESSAGE_BYTES_MAX;

    /// Opens the sockets and serves until `stop`; then calls under way are hung
    /// up, which takes a second at most. Calls that telephones make are put into
    /// `arrivals`; when it is full they are answered 503.
    ///
    /// # Errors
    /// When an address is taken, or the realm cannot be used.
    pub async fn start(
        config: SipConfig,
        accounts: watch::Receiver<Arc<Accounts>>,
        saved: Vec<SavedBinding>,
        incoming_calls: mpsc::Sender<IncomingCall>,
        tasks: &TaskTracker,
        stop: CancellationToken,
    ) -> Result<Self, SipStartError> {
        let server = RequestServer::new(&config)?;
        let mut seed = [0; 32];
        getrandom::fill(&mut seed).map_err(|error| SipStartError::Random(error.to_string()))?;
        // The sockets close after the last BYE was answered.
        let (clock, closing) = (SteadyClock::new(), CancellationToken::new());
        let shut = closing.clone().drop_guard();
        let (listen, advertise, limits) = (config.listen, config.advertise, config.limits.clone());
        let port = SipPort { listen, advertise, limits, rules: WireRules::TELEPHONES };
        let (transport, taken) = port.open(clock, tasks, closing)?;
        let (local, metrics) = (transport.local, transport.metrics.clone());
        // From here on the hub sends without waiting, which needs to be known.
        transport.udp.writable().await.map_err(|source| SipStartError::Bind {
            transport: "UDP",
            address: local,
            source,
        })?;
        let (commands, ordered) = mpsc::channel(COMMANDS_MAX);
        let (publish, bindings) = watch::channel(Arc::default());
        let (carriers_in, carriers) = watch::channel(Arc::default());
        let (carrier_hosts, hosts) = watch::channel(BTreeSet::new());
        let parts = HubParts {
            config,
            clock,
            server,
            rng: SipRng::new(seed),
            transport,
            accounts,
            bindings: publish,
            carriers: carriers_in,
            carrier_hosts,
            commands: commands.downgrade(),
            incoming_calls,
        };
        tasks.spawn(hub::lookups::follow(hosts, commands.downgrade(), stop.clone()));
        let hub = Hub::new(parts, saved);
        tasks.spawn(async move {
            hub.run(taken, ordered, stop).await;
            drop(shut);
        });
        tracing::info!(%local, "SIP is open");
        Ok(Self { local, commands, bindings, carriers, metrics, clock })
    }

    /// Where it listens, with the port that was really taken.
    pub fn local(&self) -> SocketAddr {
        self.local
    }

    /// All live registrations, as they change (at most ten times a second).
    pub fn bindings(&self) -> watch::Receiver<Arc<Vec<SavedBinding>>> {
        self.bindings.clone()
    }

    /// How the lines to other networks stand that this node reaches itself.
    pub fn carriers(&self) -> watch::Receiver<Arc<Vec<CarrierStatus>>> {
        self.carriers.clone()
    }

    /// Asks the far side of a line at once. [`Self::carriers`] then tells how that ended, or
    /// [`Self::answered_ms`] for a gateway that registers here.
    pub async fn check_line(&self, number: &str) {
        let _stopped = self.commands.send(HubCommand::CheckLine { number: number.into() }).await;
    }

    /// When a device last answered OPTIONS during its present registration.
    pub async fn answered_ms(&self, number: &str) -> Option<u64> {
        let (reply, answered) = oneshot::channel();
        self.commands.send(HubCommand::LastAnswer { number: number.into(), reply }).await.ok()?;
        answered.await.ok()?
    }

    /// Milliseconds since 1970 by the clock of [`SavedBinding`]'s times.
    pub fn now_ms(&self) -> u64 {
        self.clock.now_ms()
    }

    /// Whether a call to `number` could be sent now, as far as
    /// [`bindings`](Self::bindings) tells.
    pub fn is_registered(&self, number: &str) -> bool {
        let now_ms = self.clock.now_ms();
        self.bindings.borrow().iter().any(|binding| {
            binding.number == number && binding.reachable && binding.expires_unix_ms > now_ms
        })
    }

    /// Calls a registered number.
    ///
    /// # Errors
    /// When nothing was sent; see [`CallError`].
    pub async fn call(&self, call: OutgoingCall) -> Result<SipCall, CallError> {
        let (reply, made) = oneshot::channel();
        let order = HubCommand::Call { call: Box::new(call), reply };
        self.commands.send(order).await.map_err(|_| CallError::Stopped)?;
        made.await.unwrap_or(Err(CallError::Stopped))
    }

    /// Calls every reachable contact of a registered number, four at most, each
    /// as a call of its own.
    ///
    /// # Errors
    /// When nothing was sent; see [`CallError`].
    pub async fn call_all(&self, call: OutgoingCall) -> Result<Vec<SipCall>, CallError> {
        let (reply, made) = oneshot::channel();
        let order = HubCommand::CallAll { call: Box::new(call), reply };
        self.commands.send(order).await.map_err(|_| CallError::Stopped)?;
        made.await.unwrap_or(Err(CallError::Stopped))
    }

    /// Sends a text to the number's best contact. Returns the final status code,
    /// whatever it is, after 32 seconds at most.
    ///
    /// # Errors
    /// When it was not sent, or no answer came; see [`MessageError`].
    pub async fn message(
        &self,
        to: &str,
        from: &str,
        from_name: &str,
        text: &str,
    ) -> Result<u16, MessageError> {
        let (reply, answered) = oneshot::channel();
        let message = TextMessage {
            to: to.into(),
            from: from.into(),
            from_name: from_name.into(),
            body: text.into(),
        };
        let order = HubCommand::Message { message: Box::new(message), reply };
        self.commands.send(order).await.map_err(|_| MessageError::Stopped)?;
        answered.await.unwrap_or(Err(MessageError::Stopped))
    }

    /// Ends a dialog that an earlier life of this node left behind. Waits two
    /// seconds at most.
    pub async fn end_stale(&self, note: &DialogNote) -> StaleDialogOutcome {
        let (reply, ended) = oneshot::channel();
        let order = HubCommand::EndStale { dialog: Box::new(note.clone()), reply };
        if self.commands.send(order).await.is_err() {
            return StaleDialogOutcome::Unreachable;
        }
        ended.await.unwrap_or(StaleDialogOutcome::Unreachable)
    }

    /// Which telephones ring or are busy, for those who watch them.
    pub async fn set_lamps(&self, lamps: BTreeMap<String, LampState>) {
        // A node that stops has no lamps.
        let _ = self.commands.send(HubCommand::Lamps { lamps }).await;
    }

    /// A [`RemoteLamp`] may have changed.
    pub async fn refresh_lamps(&self) {
        // A node that stops has no lamps.
        let _ = self.commands.send(HubCommand::RefreshLamps).await;
    }

    /// Calls on a line at this moment, both ways.
    pub async fn calls_on(&self, line: &str) -> usize {
        let (reply, calls) = oneshot::channel();
        // A node that stops has none.
        let _ = self.commands.send(HubCommand::CallsOn { line: line.to_owned(), reply }).await;
        calls.await.unwrap_or_default()
    }

    /// Message counts of the mailboxes, for message waiting indication (RFC 3842).
    pub async fn set_message_counts(&self, mailboxes: BTreeMap<String, MessageCount>) {
        // A node that stops has no lamps.
        let _ = self.commands.send(HubCommand::Mailboxes { mailboxes }).await;
    }

    /// Takes over the registrations of the node that had this address before, as far as
    /// nothing later was heard here.
    pub async fn restore(&self, saved: Vec<SavedBinding>) {
        // A node that stops needs none.
        let _ = self.commands.send(HubCommand::Restore { saved }).await;
    }

    /// Goes on with a call of the node that had this address before. Its far side is told
    /// nothing; requests to it begin above all that the other may have sent.
    ///
    /// # Errors
    /// When there is no way to it, or no room; the call is lost then.
    pub async fn adopt(&self, saved: SavedSipCall, epoch: u64) -> Result<SipCall, CallError> {
        let (reply, taken) = oneshot::channel();
        let order = HubCommand::Adopt { saved: Box::new(saved), epoch, reply };
        self.commands.send(order).await.map_err(|_| CallError::Stopped)?;
        taken.await.unwrap_or(Err(CallError::Stopped))
    }

    /// Numbers of this site whose telephones were asked for their password within the last hour
    /// and gave a wrong one, or, again and again, none.
    pub async fn unanswered(&self) -> Vec<UnansweredChallenge> {
        let (reply, named) = oneshot::channel();
        // A node that stops names none.
        let _ = self.commands.send(HubCommand::Unanswered { reply }).await;
        named.await.unwrap_or_default()
    }

    pub fn counters(&self) -> SipCounters {
        self.metrics.read()
    }
}
