//! One task that owns what the node knows of SIP: the desk, the calls, the
//! connections. Everything else sends it commands, through queues with an end.
//! Refuses to wait for anyone: it decides, sends, and takes the next command.

pub(crate) mod carriers;
pub(crate) mod commands;
mod emergency;
pub(crate) mod incoming_call;
pub(crate) mod lamps;
pub(crate) mod legs;
pub(crate) mod line_calls;
pub(crate) mod lookups;
pub(crate) mod receive;
pub(crate) mod reconnect;
pub(crate) mod stray;
pub(crate) mod takeover;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until, timeout_at};
use tokio_util::sync::CancellationToken;

use legs::{OpenInvite, SipLegs};
use weir_media_rules::sip::lamp::{LampState, MessageCount};
use weir_media_rules::sip::registrar::{BindingView, Contact, Source, Transport as Over};

use super::call::IncomingCall;
use super::carrier::resolve::ServerName;
use super::carrier::{CarrierStatus, Carriers};
use super::config::{Account, Accounts, SipConfig};
use super::counters::SipMetrics;
use super::event::CallEvent;

use super::rng::SipRng;

use crate::dialog::sip_leg::SipLeg;
use crate::dialog::stale::StaleDialog;
use crate::dialog::stray::StrayAnswers;
use crate::transaction::output::SipOutput;

use crate::dialog::text_message::OutgoingMessage;
use crate::registrar::ping::{Pings, Registered};
use crate::registrar::request_server::RequestServer;
use crate::registrar::saved::SavedBinding;
use crate::transaction::response_cache::ResponseCache;

use super::call::HubCommand;
use super::clock::SteadyClock;
use super::transport::hop::Transport;
use super::transport::input::HubMessage;
use crate::dialog::text_message::OutgoingMessages;
use crate::transport::outbound::{SipTransport, is_behind_nat, saved_transport};
use lamps::LampWatches;
use line_calls::WaitingCall;

/// Events a call may have that nobody took yet.
pub(super) const EVENTS_MAX: usize = 48;
/// Places of them that are kept for what an owner must hear.
const EVENTS_RESERVED: usize = 16;
/// Bindings are published at most this often.
const PUBLISH_INTERVAL_MS: u64 = 100;
/// How often calls whose owner is gone are looked for.
const SWEEP_INTERVAL_MS: u64 = 500;
/// How long calls may take to end when the node stops.
const STOP_TIMEOUT: Duration = Duration::from_secs(1);
/// Before that ends, those that wait for an ACK are hung up without it.
const ACK_WAIT_TIMEOUT: Duration = Duration::from_millis(500);
/// Calls that are over, per call that may be under way; they only acknowledge
/// late answers.
const ENDED_LEGS_PER_CALL: usize = 4;

/// What a hub is made of.
pub(super) struct HubParts {
    pub(super) config: SipConfig,
    pub(super) clock: SteadyClock,
    pub(super) server: RequestServer,
    pub(super) rng: SipRng,
    pub(super) transport: SipTransport,
    pub(super) accounts: watch::Receiver<Arc<Accounts>>,
    pub(super) bindings: watch::Sender<Arc<Vec<SavedBinding>>>,
    /// How the lines to other networks stand, and the names of their servers.
    pub(super) carriers: watch::Sender<Arc<Vec<CarrierStatus>>>,
    pub(super) carrier_hosts: watch::Sender<BTreeSet<ServerName>>,
    /// For the calls it gives out.
    pub(super) commands: mpsc::WeakSender<HubCommand>,
    /// Where calls that telephones make are handed on.
    pub(super) incoming_calls: mpsc::Sender<IncomingCall>,
}

pub(super) struct Hub {
    pub(super) parts: HubParts,
    pub(super) metrics: Arc<SipMetrics>,
    pub(super) responses: ResponseCache,
    pub(super) legs: SipLegs,
    pub(super) stale: Vec<StaleDialog>,
    pub(super) stray_answers: StrayAnswers,
    pub(super) messages: OutgoingMessages,
    pub(super) pings: Pings,
    pub(super) carriers: Carriers,
    waiting_calls: BTreeMap<u64, WaitingCall>,
    /// Who watches which telephone, how those stand that are not idle, and when somebody is to be
    /// told again.
    pub(super) lamp_watches: LampWatches,
    pub(super) lamps: BTreeMap<String, LampState>,
    pub(super) mailboxes: BTreeMap<String, MessageCount>,
    pub(super) lamps_ms: u64,
    last_call: u64,
    /// The numbers as they are now; those before them are struck off already.
    pub(super) accounts: Arc<Accounts>,
    /// Saved registrations that wait for their accounts: a node that has joined with its data
    /// starts without a directory.
    pending_bindings: Vec<SavedBinding>,
    /// What all our branches begin with, so that our own requests are known
    /// when they come back.
    pub(super) branch_prefix: String,
    /// Bindings changed and are not yet published.
    pub(super) bindings_changed: bool,
    published_ms: u64,
    swept_ms: u64,
    /// When the next registration runs out.
    expiry_ms: Option<u64>,
}

/// Whether the registration's number exists, and has the password that it was made with.
fn is_admitted(binding: &SavedBinding, accounts: &Accounts) -> bool {
    let account = accounts.by_number.get(&binding.number);
    account.is_some_and(|account| binding.mark.is_none_or(|mark| mark == account.fingerprint()))
}

impl Hub {
    pub(super) fn new(mut parts: HubParts, saved: Vec<SavedBinding>) -> Self {
        let branch_prefix = format!("z9hG4bK{}", parts.rng.text());
        let metrics = parts.transport.metrics.clone();
        let accounts = parts.accounts.borrow_and_update().clone();
        let mut hub = Self {
            parts,
            metrics,
            responses: ResponseCache::default(),
            legs: SipLegs::default(),
            stale: Vec::new(),
            stray_answers: StrayAnswers::default(),
            messages: BTreeMap::new(),
            pings: Pings::default(),
            carriers: Carriers::default(),
            waiting_calls: BTreeMap::new(),
            lamp_watches: LampWatches::default(),
            lamps: BTreeMap::new(),
            mailboxes: BTreeMap::new(),
            lamps_ms: u64::MAX,
            last_call: 0,
            accounts,
            pending_bindings: Vec::new(),
            branch_prefix,
            bindings_changed: true,
            published_ms: 0,
            swept_ms: 0,
            expiry_ms: None,
        };
        hub.restore(saved);
        hub.apply_carriers();
        hub
    }

    pub(super) fn restore(&mut self, mut saved: Vec<SavedBinding>) {
        let now_ms = self.parts.clock.now_ms();
        let accounts = self.accounts.clone();
        if accounts.by_number.is_empty() {
            self.pending_bindings = saved.drain(..).map(|one| one.heard_at(now_ms)).collect();
        }
        let mut by_number: BTreeMap<String, Vec<BindingView>> = BTreeMap::new();
        let mut watches = Vec::new();
        for binding in saved.into_iter().map(|one| one.heard_at(now_ms)) {
            let Ok(contact) = Contact::new(&binding.contact) else { continue };
            if !is_admitted(&binding, &accounts) {
                continue;
            }
            let transport = match binding.transport {
                Transport::Udp => Over::Udp,
                Transport::Tcp => Over::Tcp,
            };
            if binding.md5 {
                self.parts.server.restore_md5(&binding.number, binding.address.ip());
            }
            watches.extend(binding.watches.into_iter().map(|one| (binding.number.clone(), one)));
            by_number.entry(binding.number).or_default().push(BindingView {
                contact,
                q_permille: binding.q_permille,
                // Its connection ended with the life that took it.
                source: Source { address: binding.address, transport, flow: None },
                path: binding.path,
                call_id: binding.call_id,
                cseq: binding.cseq,
                refreshed_ago_ms: now_ms.saturating_sub(binding.refreshed_unix_ms),
                expires_in_ms: binding.expires_unix_ms.saturating_sub(now_ms),
            });
        }
        for (number, bindings) in by_number {
            self.parts.server.restore(now_ms, &number, bindings);
        }
        self.resume_watches(now_ms, watches);
        self.note_expiry();
        self.publish(now_ms);
    }

    /// Serves until `stop`, then hangs up.
    pub(super) async fn run(
        mut self,
        mut inputs: mpsc::Receiver<HubMessage>,
        mut commands: mpsc::Receiver<HubCommand>,
        stop: CancellationToken,
    ) {
        let mut accounts = self.parts.accounts.clone();
        let mut watching = true;
        loop {
            let wake = self.parts.clock.at(self.next_ms());
            tokio::select! {
                biased;
                () = stop.cancelled() => break,
                Some(order) = commands.recv() => self.handle_hub_command(order),
                // Before what comes in, however much that is.
                news = accounts.changed(), if watching => {
                    watching = news.is_ok();
                    let now = accounts.borrow_and_update().clone();
                    self.apply_accounts(now);
                }
                Some(command) = inputs.recv() => self.handle_message(command),
                () = sleep_until(wake) => {}
            }
            self.tick();
        }
        self.shut_down(inputs, commands).await;
    }

    /// From here on these numbers are good, and no registration of before that
    /// they would not have let in.
    fn apply_accounts(&mut self, now: Arc<Accounts>) {
        let before = std::mem::replace(&mut self.accounts, now);
        let now_ms = self.parts.clock.now_ms();
        let server = &mut self.parts.server;
        self.bindings_changed |=
            server.remove_outdated(now_ms, &before, &self.accounts, &self.metrics);
        let admitted: Vec<_> =
            self.pending_bindings.extract_if(.., |one| is_admitted(one, &self.accounts)).collect();
        if !admitted.is_empty() {
            self.restore(admitted);
        }
        self.note_expiry();
        self.apply_carriers();
    }

    /// Ends all calls; late answers and BYEs are still taken.
    async fn shut_down(
        mut self,
        mut inputs: mpsc::Receiver<HubMessage>,
        mut commands: mpsc::Receiver<HubCommand>,
    ) {
        if self.bindings_changed {
            self.publish(self.parts.clock.now_ms());
        }
        commands.close();
        self.waiting_calls.clear();
        while commands.try_recv().is_ok() {}
        let (by, insist) = (Instant::now() + STOP_TIMEOUT, Instant::now() + ACK_WAIT_TIMEOUT);
        let mut insisted = false;
        self.legs.ids().into_iter().for_each(|call| self.hang_up(call, None, None));
        while self.legs.open_legs() > 0 {
            if Instant::now() >= insist && !std::mem::replace(&mut insisted, true) {
                self.legs.ids().into_iter().for_each(|call| self.hang_up(call, None, None));
            }
            let soon = if insisted { by } else { insist };
            let wake = self.parts.clock.at(self.next_ms()).min(soon);
            if let Ok(Some(command)) = timeout_at(wake, inputs.recv()).await {
                self.handle_message(command);
            }
            if Instant::now() >= by {
                return;
            }
            self.tick();
        }
    }

    fn handle_message(&mut self, HubMessage { input, permit }: HubMessage) {
        // The next one may come while this one is looked at.
        drop(permit);
        self.handle_input(input);
    }

    fn next_ms(&self) -> u64 {
        let stale = self.stale.iter().map(StaleDialog::next_ms).min();
        let texts = self.messages.values().map(OutgoingMessage::next_ms).min();
        let publish = self.bindings_changed.then_some(self.published_ms + PUBLISH_INTERVAL_MS);
        let sweep = (self.legs.open_legs() > 0).then_some(self.swept_ms + SWEEP_INTERVAL_MS);
        let (pings, lines) = (self.pings.next_ms(), self.carriers.next_ms());
        let all = [self.legs.next_ms(), stale, texts, self.expiry_ms, publish, sweep, pings];
        all.into_iter()
            .chain([Some(lines), Some(self.lamps_ms)])
            .flatten()
            .min()
            .unwrap_or(u64::MAX)
    }

    pub(super) fn note_expiry(&mut self) {
        self.expiry_ms = self.parts.server.registrar().next_expiry_ms();
    }

    fn tick(&mut self) {
        let now_ms = self.parts.clock.now_ms();
        while let Some(call) = self.legs.take_due(now_ms) {
            self.with_leg(call, |line| line.tick(now_ms));
            self.legs.forget_done(call, now_ms);
        }
        for stale in self.stale.iter_mut().filter(|stale| stale.next_ms() <= now_ms) {
            if let Some(bytes) = stale.tick(now_ms) {
                self.parts.transport.send(stale.hop, bytes);
            }
            if stale.is_over() {
                self.metrics.stale_failed.increment();
            }
        }
        self.stale.retain(|stale| !stale.is_over());
        for text in self.messages.values_mut().filter(|text| text.next_ms() <= now_ms) {
            if let Some(bytes) = text.tick(now_ms) {
                self.parts.transport.send(text.hop, bytes);
            }
        }
        self.messages.retain(|_, text| !text.is_over());
        self.ping(now_ms);
        self.tick_carriers(now_ms);
        self.tick_waiting_calls(now_ms);
        if self.lamps_ms <= now_ms {
            self.tick_lamps(now_ms);
        }
        if self.expiry_ms.is_some_and(|at| at <= now_ms) {
            self.bindings_changed |= self.parts.server.expire(now_ms, &self.metrics);
            self.note_expiry();
        }
        if self.bindings_changed && self.published_ms + PUBLISH_INTERVAL_MS <= now_ms {
            self.publish(now_ms);
        }
        if self.swept_ms + SWEEP_INTERVAL_MS <= now_ms {
            self.sweep(now_ms);
        }
    }

    /// Hangs up what nobody holds any more and forgets what is done.
    fn sweep(&mut self, now_ms: u64) {
        self.swept_ms = now_ms;
        self.responses.expire(now_ms);
        self.reconnect_line_calls();
        self.end_lost_calls(now_ms);
        self.legs.dropped().into_iter().for_each(|call| self.hang_up(call, None, None));
        self.legs.trim(self.parts.config.limits.calls * ENDED_LEGS_PER_CALL);
    }

    pub(super) fn next_id(&mut self) -> u64 {
        self.last_call += 1;
        self.last_call
    }

    /// What the branches of this one begin with.
    pub(super) fn branch_prefix(&self, id: u64) -> String {
        format!("{}.{id:x}", self.branch_prefix)
    }

    /// Whose branch it is.
    pub(super) fn id_of(&self, branch: &str) -> Option<u64> {
        let rest = branch.strip_prefix(self.branch_prefix.as_str())?.strip_prefix('.')?;
        u64::from_str_radix(rest.split('.').next()?, 16).ok()
    }

    /// Lets a call's machine take one step and does what it says.
    pub(super) fn with_leg(&mut self, call: u64, step: impl FnOnce(&mut SipLeg) -> Vec<SipOutput>) {
        if let Some(live) = self.legs.get_mut(call) {
            let out = step(&mut live.leg);
            self.carry_out(call, out);
        }
    }

    pub(super) fn carry_out(&mut self, call: u64, out: Vec<SipOutput>) {
        let now_ms = self.parts.clock.now_ms();
        let mut failure = None;
        for output in out {
            let Some(live) = self.legs.get_mut(call) else { return };
            match output {
                SipOutput::Send(bytes) => self.parts.transport.send(live.hop, bytes),
                SipOutput::Resend { to, bytes } => self.parts.transport.send(to, bytes),
                SipOutput::Reply { origin, code, bytes } => {
                    let incoming = live.caller.is_some() && origin.merged.is_some();
                    self.parts.transport.send(origin.response_hop, bytes.clone());
                    if code < 200 {
                        let open =
                            OpenInvite { leg: call, response_hop: origin.response_hop, bytes };
                        self.legs.open.insert(origin.key, open);
                    } else {
                        self.legs.open.remove(&origin.key);
                        self.responses.insert(now_ms, origin.key, origin.merged, bytes);
                        self.metrics.count_response(code);
                        self.metrics.count_invite_response(code, incoming);
                    }
                }
                SipOutput::ForgetInvite(key) => {
                    self.legs.open.remove(&key);
                }
                SipOutput::Notify(event) => {
                    match live.attempt.as_mut().and_then(|attempt| attempt.judge(&event)) {
                        Some(remedy) => failure = Some((remedy, event)),
                        None => self.notify(call, event),
                    }
                }
                SipOutput::CancelCrossed => self.metrics.calls_cancel_crossed.increment(),
                SipOutput::Forked => self.metrics.calls_forked.increment(),
            }
        }
        if let Some((remedy, event)) = failure
            && self.redial(call, remedy, &event).is_none()
        {
            self.notify(call, event);
        }
        self.legs.update(call, now_ms);
        self.metrics.calls_now.set(self.legs.open_legs());
    }

    fn notify(&mut self, call: u64, mut event: CallEvent) {
        if let CallEvent::Refer { replaces: Some(one), .. } = &mut event {
            one.leg = self.legs.of_dialog(&one.call_id, &one.tags);
        }
        let Some(live) = self.legs.get_mut(call) else { return };
        self.metrics.count_event(&event, live.caller.is_some());
        if matches!(event, CallEvent::NoAnswer) {
            // A line whose far side says nothing is perhaps dead.
            self.carriers.suspect(self.parts.clock.now_ms(), live.number());
        }
        let last = matches!(
            event,
            CallEvent::Refused { .. }
                | CallEvent::Redirected { .. }
                | CallEvent::NoAnswer
                | CallEvent::Ended { .. }
        );
        let spare = matches!(event, CallEvent::Info { .. } | CallEvent::Ringing { .. });
        if let Some(events) = &live.events {
            let full = spare && events.capacity() <= EVENTS_RESERVED;
            if full || events.try_send(event).is_err() {
                self.metrics.call_events_dropped.increment();
            }
        }
        // Even when it found no room: the owner hears that nothing comes any more.
        if last {
            live.events = None;
        }
    }

    fn publish(&mut self, now_ms: u64) {
        (self.bindings_changed, self.published_ms) = (false, now_ms);
        let (mut all, mut registered) = (Vec::new(), Vec::new());
        let mut watches = self.saved_watches();
        for (aor, _) in self.parts.server.registrar().view(now_ms) {
            let mark = self.accounts.by_number.get(aor.user()).map(Account::fingerprint);
            for binding in self.parts.server.registrar().targets(now_ms, &aor) {
                let Some(transport) = saved_transport(binding.source.transport) else { continue };
                let (number, address) = (aor.user(), binding.source.address);
                registered.push(Registered {
                    target: (number.to_owned(), address),
                    refreshed_ms: binding.refreshed_ms,
                    behind_nat: is_behind_nat(binding),
                });
                let silent = self.pings.is_silent(number, address);
                all.push(SavedBinding {
                    number: aor.user().into(),
                    contact: binding.contact.uri().into(),
                    transport,
                    address: binding.source.address,
                    reachable: !silent && self.parts.transport.hop_to(binding).is_some(),
                    q_permille: binding.q_permille,
                    path: binding.path.clone(),
                    call_id: binding.call_id.clone(),
                    cseq: binding.cseq,
                    refreshed_unix_ms: binding.refreshed_ms,
                    expires_unix_ms: binding.expires_ms,
                    mark,
                    said_unix_ms: None,
                    md5: self.parts.server.needs_md5(aor.user(), binding.source.address.ip()),
                    watches: watches.remove(number).unwrap_or_default(),
                });
            }
        }
        self.metrics.registrations_now.set(all.len());
        let dice = &mut self.parts.rng;
        self.pings.update_devices(now_ms, registered, || {
            let [a, b, ..] = dice.bytes();
            u64::from(u16::from_be_bytes([a, b]))
        });
        self.parts.bindings.send_replace(Arc::new(all));
    }
}
