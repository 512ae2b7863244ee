//! Telephones that watch others, or their own mailbox: busy lamps, lists of friends, message lamps.
//! Part of the hub; refuses to tell anything to who has shown no password.

use std::collections::{BTreeMap, BTreeSet};

use weir_media_rules::sip::lamp::{LampPackage, LampState, MessageCount};
use weir_media_rules::sip::registrar::Source;
use weir_model::both;

use super::Hub;
use crate::dialog::lamp_watch::{LampRequest, LampWatch, SavedLampWatch};
use crate::dialog::request_writer::{ContactTarget, RequestWriter, canonical};
use crate::message::head::Name;
use crate::message::response::SipResponse;
use crate::message::uri::dialled_number;
use crate::message::{Response, SipRequest, contact_uri};
use crate::registrar::request_server::RegistrarContext;
use crate::remote_lamp::RemoteLamp;
use crate::transport::hop::Hop;
use crate::transport::outbound::{request_address, saved_transport};

/// Watches of all telephones, and of one.
const WATCHES_MAX: usize = 8_192;
const WATCHES_PER_NUMBER_MAX: usize = 128;
/// In seconds. A telephone finds out with its next word that a node has forgotten it, so that is
/// not far away.
const EXPIRES_INTERVAL_S: std::ops::RangeInclusive<u64> = 60..=600;
/// How often it is looked whether telephones have registered, or do so no more.
const LOOK_INTERVAL_MS: u64 = 1_000;
/// Watches that are saved with the registrations, all of which are one message to the partner.
const SAVED_WATCHES_MAX: usize = 1_500;
/// After a start, until mailboxes are counted and calls are taken over: no lamp is to flicker.
const RESUME_DELAY_MS: u64 = 1_000;
/// How calls are parked.
const PARKED: &str = "*7";

/// By what their branches are known by.
pub(crate) type LampWatches = BTreeMap<u64, LampWatch>;

fn expires_s(request: &SipRequest) -> u64 {
    let value = request.head.only(Name::Expires).and_then(|text| text.trim().parse::<u64>().ok());
    match value {
        Some(0) => 0,
        wanted => {
            wanted.unwrap_or(u64::MAX).clamp(*EXPIRES_INTERVAL_S.start(), *EXPIRES_INTERVAL_S.end())
        }
    }
}

impl Hub {
    pub(crate) fn handle_subscribe(
        &mut self,
        now_ms: u64,
        source: Source,
        request: &SipRequest,
        tag: &mut Option<String>,
    ) -> SipResponse {
        let context = RegistrarContext { accounts: &self.accounts, metrics: &self.metrics };
        let (server, rng) = (&mut self.parts.server, &mut self.parts.rng);
        let watcher = match server.authenticate(now_ms, source, request, context, rng) {
            Ok(watcher) => watcher,
            Err(answer) => return answer,
        };
        let expires_s = expires_s(request);
        let expires_ms = now_ms.saturating_add(expires_s * 1_000);
        let device = request_address(source, request);
        let Some((hop, local)) = self.parts.transport.hop_back(device) else {
            return SipResponse::new(503, "Service Unavailable");
        };
        if request.to_tag.is_some() {
            let known = self.lamp_watches.values_mut().find(|watch| watch.has_dialog(request));
            let Some(watch) = known.filter(|watch| watch.watcher == watcher) else {
                return SipResponse::new(481, "Subscription Does Not Exist");
            };
            if !watch.renew(request, expires_ms, hop) {
                return SipResponse::new(500, "CSeq Out Of Order");
            }
            // After the answer.
            self.lamps_ms = now_ms;
            return granted(expires_s, watch);
        }
        let event = request.head.only(Name::Event).unwrap_or_default();
        let Some(package) = LampPackage::read(&event) else {
            let known = "dialog, message-summary, presence";
            return SipResponse::new(489, "Bad Event").with("Allow-Events", known);
        };
        let Some((number, remote)) = self.watched(&watcher, package, request) else {
            let words =
                both!("没有这个分机，请核对", "there is no such extension; check the number");
            return SipResponse::new(404, "Not Found").with_warning(words);
        };
        if !self.make_room_for_watch((&watcher, &number, package, hop)) {
            let words = both!(
                "监视的话机过多，请减少指示灯",
                "too many telephones are watched; use fewer lamps"
            );
            return SipResponse::new(503, "Service Unavailable").with_warning(words);
        }
        let Some(transport) = saved_transport(device.transport) else {
            return SipResponse::new(503, "Service Unavailable");
        };
        let uri = contact_uri(&request.head);
        let uri = uri.unwrap_or_else(|| format!("sip:{}", canonical(device.address)));
        let target =
            ContactTarget { transport, address: device.address, uri, route: Vec::new(), local };
        let (watch_id, own_tag) = (self.next_id(), self.parts.rng.text());
        let prefix = self.branch_prefix(watch_id);
        let writer = RequestWriter::for_callee(request, &target, &number, prefix, &own_tag);
        let id =
            event.split(';').find_map(|part| part.trim().strip_prefix("id=").map(str::to_owned));
        let asked = LampRequest { watcher, number, package, id, remote, expires_ms };
        let watch = LampWatch::new(asked, request, writer, hop);
        *tag = Some(own_tag);
        let answer = granted(expires_s, &watch);
        self.lamp_watches.insert(watch_id, watch);
        self.lamps_ms = now_ms;
        answer
    }

    /// Whether there is room for one more. A telephone that has restarted subscribes anew, and has
    /// ended nothing: at its limit the same lamp's earlier watch goes.
    fn make_room_for_watch(&mut self, wanted: (&String, &String, LampPackage, Hop)) -> bool {
        let own = self.lamp_watches.iter().filter(|(_, watch)| watch.watcher == *wanted.0);
        if own.clone().count() < WATCHES_PER_NUMBER_MAX {
            return self.lamp_watches.len() < WATCHES_MAX;
        }
        let mut same =
            own.filter(|(_, old)| (&old.watcher, &old.number, old.package, old.hop) == wanted);
        let earlier = same.next().map(|(id, _)| *id);
        earlier.is_some_and(|id| self.lamp_watches.remove(&id).is_some())
    }

    fn watched(
        &self,
        watcher: &str,
        package: LampPackage,
        request: &SipRequest,
    ) -> Option<(String, Option<RemoteLamp>)> {
        match package {
            // Whatever a telephone calls its mailbox.
            LampPackage::MessageSummary => Some((watcher.to_owned(), None)),
            LampPackage::Dialog | LampPackage::Presence => {
                self.busy_lamp(dialled_number(&request.uri)?)
            }
        }
    }

    fn busy_lamp(&self, number: String) -> Option<(String, Option<RemoteLamp>)> {
        let remote = self.accounts.remote_lamps.watch(&number);
        (remote.is_some() || self.has_lamp(&number)).then_some((number, remote))
    }

    /// By the number that watches. Where there are too many, message lamps come first.
    pub(super) fn saved_watches(&self) -> BTreeMap<String, Vec<SavedLampWatch>> {
        let (messages, others): (Vec<&LampWatch>, Vec<_>) =
            self.lamp_watches.values().partition(|one| one.package == LampPackage::MessageSummary);
        let saved = messages.into_iter().chain(others).filter_map(|one| Some((one, one.saved()?)));
        let mut all: BTreeMap<String, Vec<SavedLampWatch>> = BTreeMap::new();
        for (watch, saved) in saved.take(SAVED_WATCHES_MAX) {
            all.entry(watch.watcher.clone()).or_default().push(saved);
        }
        all
    }

    /// Each is told how things stand. A telephone that has ended its subscription meanwhile
    /// refuses that, which ends the watch.
    pub(super) fn resume_watches(&mut self, now_ms: u64, all: Vec<(String, SavedLampWatch)>) {
        let known: BTreeSet<String> =
            self.lamp_watches.values().map(|watch| watch.tag().to_owned()).collect();
        let new = all.into_iter().filter(|(_, saved)| !known.contains(saved.tag()));
        let room = WATCHES_MAX.saturating_sub(known.len());
        // One a millisecond, so that the answers do not come all at once.
        for ((watcher, saved), begins_ms) in new.take(room).zip(now_ms + RESUME_DELAY_MS..) {
            let Some(package) = LampPackage::read(&saved.package) else { continue };
            let watched = match package {
                LampPackage::MessageSummary => Some((watcher.clone(), None)),
                LampPackage::Dialog | LampPackage::Presence => self.busy_lamp(saved.number.clone()),
            };
            let Some((number, remote)) = watched else { continue };
            let (id, expires_ms) = (saved.id.clone(), now_ms + EXPIRES_INTERVAL_S.end() * 1_000);
            let asked = LampRequest { watcher, number, package, id, remote, expires_ms };
            let (watch_id, local) =
                (self.next_id(), self.parts.transport.local_towards(saved.address));
            let prefix = self.branch_prefix(watch_id);
            let watch = LampWatch::resume(asked, begins_ms, saved, prefix, local);
            self.lamp_watches.insert(watch_id, watch);
            self.lamps_ms = now_ms;
        }
    }

    /// Telephones of the site, and places where calls are parked.
    fn has_lamp(&self, number: &str) -> bool {
        let parked_by = number.strip_prefix(PARKED).unwrap_or(number);
        self.accounts.by_number.contains_key(parked_by)
    }

    fn lamp_state(&self, now_ms: u64, package: LampPackage, number: &str) -> LampState {
        if package == LampPackage::MessageSummary {
            return LampState::Messages(self.mailboxes.get(number).copied().unwrap_or_default());
        }
        let known = self.lamps.get(number).copied();
        known.unwrap_or_else(|| {
            let is_place = number.starts_with(PARKED);
            match is_place || !self.parts.server.bindings(now_ms, number).is_empty() {
                true => LampState::Idle,
                false => LampState::Offline,
            }
        })
    }

    /// Those that are due. A registration that has come or gone is found with the next look.
    pub(crate) fn tick_lamps(&mut self, now_ms: u64) {
        let mut due = Vec::new();
        for (id, watch) in &self.lamp_watches {
            let here = || self.lamp_state(now_ms, watch.package, &watch.number);
            due.push((*id, watch.remote.as_ref().map_or_else(here, RemoteLamp::state)));
        }
        for (id, state) in due {
            let Some(watch) = self.lamp_watches.get_mut(&id) else { continue };
            for bytes in watch.tick(now_ms, state) {
                self.parts.transport.send(watch.hop, bytes);
            }
            self.bindings_changed |= std::mem::take(&mut watch.needs_save) || watch.is_over();
        }
        self.lamp_watches.retain(|_, watch| !watch.is_over());
        self.metrics.lamp_watches_now.set(self.lamp_watches.len());
        let next_ms = self.lamp_watches.values().map(LampWatch::next_ms).min();
        let look_ms = now_ms.saturating_add(LOOK_INTERVAL_MS);
        self.lamps_ms = next_ms.map_or(u64::MAX, |next_ms| next_ms.min(look_ms));
    }

    pub(crate) fn handle_lamp_answer(&mut self, id: u64, response: &Response) -> bool {
        let Some(watch) = self.lamp_watches.get_mut(&id) else { return false };
        watch.handle_response(response);
        // Perhaps there is more to tell.
        self.lamps_ms = 0;
        true
    }

    pub(crate) fn set_lamps(&mut self, lamps: BTreeMap<String, LampState>) {
        self.lamps = lamps;
        self.tick_lamps(self.parts.clock.now_ms());
    }

    pub(crate) fn set_message_counts(&mut self, mailboxes: BTreeMap<String, MessageCount>) {
        self.mailboxes = mailboxes;
        self.tick_lamps(self.parts.clock.now_ms());
    }

    /// Whoever watched over it asks again.
    pub(crate) fn drop_lamps_at(&mut self, hop: Hop) {
        self.lamp_watches.retain(|_, watch| watch.hop != hop);
    }
}

fn granted(expires_s: u64, watch: &LampWatch) -> SipResponse {
    SipResponse::new(200, "OK").with("Expires", expires_s).with("Contact", watch.contact())
}
