//! Calls that telephones make: who calls is what digest says, what is dialled is
//! the Request-URI. Part of the hub; refuses calls that nobody would take, at
//! once and with words.

use std::sync::atomic::AtomicBool;

use tokio::sync::mpsc;
use weir_media_rules::sip::registrar::{Binding, Source, Transport as Over};
use weir_model::both;

use super::emergency::CallerIdentity;
use super::{EVENTS_MAX, Hub};
use crate::call::{IncomingCall, SipCall};
use crate::dialog::incoming_leg::{IncomingLeg, IncomingSetup};
use crate::dialog::request_writer::{ContactTarget, RequestWriter, canonical};
use crate::dialog::server_error_retry;
use crate::dialog::session_timer::{SESSION_INTERVAL_MIN_S, is_interval_too_small};
use crate::dialog::sip_leg::SipLeg;
use crate::dialog::takeover::RemoteCaller;
use crate::message::SipRequest;
use crate::message::contact_uri;
use crate::message::head::Name;
use crate::message::multipart::{ACCEPT, description};
use crate::message::response::SipResponse;
use crate::message::uri::dialled_number;
use crate::registrar::request_server::RegistrarContext;
use crate::transaction::output::RequestOrigin;
use crate::transport::outbound::{request_address, saved_transport};

/// When to try again what there was no room for, in seconds.
const RETRY_AFTER_DELAY_S: u32 = 5;
/// Places of the queue that are kept for emergency calls.
const CALLS_RESERVED: usize = 16;

impl Hub {
    /// An INVITE outside a dialog. `None`: it is answered by its leg.
    pub(crate) fn handle_invite(
        &mut self,
        now_ms: u64,
        source: Source,
        request: &SipRequest,
        origin: RequestOrigin,
    ) -> Option<SipResponse> {
        if let Some(cseq) = self.legs.overlapping(request) {
            // The same by another way, or a second one before the first is answered.
            return Some(match request.cseq == cseq {
                true => SipResponse::new(482, "Request Merged"),
                false => server_error_retry(self.random_u64()),
            });
        }
        let context = RegistrarContext { accounts: &self.accounts, metrics: &self.metrics };
        let (server, dice) = (&mut self.parts.server, &mut self.parts.rng);
        let line = self.carriers.line_of(now_ms, source, request, server);
        let user = match &line {
            Some(line) => Ok(line.clone()),
            None => server.authenticate(now_ms, source, request, context, dice),
        };
        let emergency = self.is_emergency_call(request);
        let caller = match user {
            Ok(user) => CallerIdentity::authenticated(user),
            Err(_) if emergency => self.emergency_caller(now_ms, source, request),
            Err(answer) => return Some(answer),
        };
        let refused = self.accept_call(now_ms, source, request, origin, caller, emergency).err();
        if let Some(answer) = &refused {
            self.metrics.calls_in_refused.increment();
            tracing::debug!(source = %source.address, code = answer.code, "a call was refused");
        }
        refused
    }

    pub(crate) fn random_u64(&mut self) -> u64 {
        let [a, b, c, d, e, f, g, h, ..] = self.parts.rng.bytes();
        u64::from_be_bytes([a, b, c, d, e, f, g, h])
    }

    /// Where the caller is during the call. A long INVITE comes over TCP from telephones that
    /// live at UDP (§18.1.1), and they close that connection when it was answered.
    fn media_source(
        &self,
        now_ms: u64,
        source: Source,
        number: &str,
        request: &SipRequest,
    ) -> Source {
        let bound = self.parts.server.bindings(now_ms, number);
        let contact = contact_uri(&request.head).unwrap_or_default();
        let mut parts = contact.split(';');
        let permit = parts.next();
        let tcp = parts.any(|part| part.eq_ignore_ascii_case("transport=tcp"));
        if source.flow.is_none() {
            return request_address(source, request);
        }
        if tcp || bound.iter().any(|one| one.source.flow == source.flow) {
            return source;
        }
        let there = |one: &&Binding| {
            let Source { address, transport, .. } = one.source;
            transport == Over::Udp && address.ip() == source.address.ip()
        };
        // If several devices are behind one NAT, the Contact tells them apart.
        let another = |one: &&Binding| one.contact.uri().split(';').next() != permit;
        let caller_source = bound.into_iter().filter(there).min_by_key(another);
        caller_source.map_or(source, |one| one.source)
    }

    fn accept_call(
        &mut self,
        now_ms: u64,
        source: Source,
        request: &SipRequest,
        origin: RequestOrigin,
        whose: CallerIdentity,
        emergency: bool,
    ) -> Result<(), SipResponse> {
        let (to, offer) = check_invite(request, emergency)?;
        let (limits, from) = (self.parts.config.limits.clone(), whose.number.clone());
        let to = self.carriers.called_on(&from, request, to);
        let (caller_id, caller_name) = self.caller_id(&whose, request);
        let key = whose.key(source);
        self.check_call_limits(&whose, &key, emergency)?;
        let queue = self.parts.incoming_calls.clone();
        let spare = if emergency { 0 } else { CALLS_RESERVED.min(queue.max_capacity() / 2) };
        let room = self.has_room(emergency) && queue.capacity() > spare;
        let permit = queue.try_reserve().ok().filter(|_| room);
        let commands = self.parts.commands.upgrade();
        let (Some(permit), Some(commands)) = (permit, commands) else {
            self.metrics.calls_in_too_many.increment();
            return Err(busy());
        };
        let device = match whose.unauthenticated {
            true => request_address(source, request),
            false => self.media_source(now_ms, source, &from, request),
        };
        let (hop, local) = self.parts.transport.hop_back(device).ok_or_else(busy)?;
        let transport = saved_transport(device.transport).ok_or_else(busy)?;
        let id = self.next_id();
        let tag = self.parts.rng.text();
        // Where it says nothing better of itself.
        let uri = format!("sip:{}", canonical(device.address));
        let target =
            ContactTarget { transport, address: device.address, uri, route: Vec::new(), local };
        let mut writer =
            RequestWriter::for_callee(request, &target, &to, self.branch_prefix(id), &tag);
        writer.digest = self.line_digest(&from);
        let setup = IncomingSetup { writer, session_s: limits.session_s, seed: self.random_u64() };
        let (leg, out) = IncomingLeg::new(now_ms, setup, request, origin);
        let (sender, events) = mpsc::channel(EVENTS_MAX);
        let (dialog, answered) = (Some(leg.dialog_note()), AtomicBool::new(false));
        let caller = RemoteCaller { number: key.clone(), tag: request.from_tag.clone() };
        let peer_hop = (hop, source.address.ip());
        let facts = (request.call_id.clone(), tag);
        let leg = SipLeg::Incoming(Box::new(leg));
        let peer = self.legs.insert(id, facts, leg, peer_hop, sender, Some(caller));
        if emergency {
            self.legs.mark_emergency(id);
            self.legs.mark_emergency_caller(id, key);
        }
        self.metrics.calls_in.increment();
        self.carriers.count_in(&from);
        // Its connection stays, however little is said on it during the call.
        self.parts.transport.mark_authenticated(source);
        self.carry_out(id, out);
        permit.send(IncomingCall {
            from,
            unauthenticated: whose.unauthenticated,
            caller_id,
            caller_name,
            to,
            offer,
            source: source.address,
            max_forwards: if emergency { 70 } else { max_forwards(request).saturating_sub(1) },
            call: SipCall { id, events, commands, dialog, answered, peer },
        });
        Ok(())
    }

    /// Refuses a caller who has as many calls as it may.
    fn check_call_limits(
        &mut self,
        caller: &CallerIdentity,
        key: &str,
        emergency: bool,
    ) -> Result<(), SipResponse> {
        if !emergency && !self.has_line_channel(&caller.number) {
            self.metrics.calls_in_too_many.increment();
            let words = both!("该外线通话已满", "this line has as many calls as it may have");
            return Err(SipResponse::new(486, "Busy Here").with_warning(words));
        }
        let most = self.parts.config.limits.calls_per_number;
        let words = if emergency {
            if !self.has_emergency_calls_max(caller, key) {
                return Ok(());
            }
            both!(
                "您的紧急呼叫已在振铃，请等待应答",
                "your emergency calls ring already; wait for an answer"
            )
        } else {
            let is_line = self.accounts.trunks.contains(&caller.number);
            if is_line || self.legs.active_of_number(key) < most {
                return Ok(());
            }
            both!("该号码同时呼出的通话已达上限", "this number makes too many calls at once")
        };
        self.metrics.calls_in_too_many.increment();
        Err(SipResponse::new(486, "Busy Here").with_warning(words))
    }
}

fn busy() -> SipResponse {
    SipResponse::new(503, "Service Unavailable").with("Retry-After", RETRY_AFTER_DELAY_S)
}

/// What is dialled and offered, when all else is as it must be. Somebody in need is refused
/// for nothing: without an offer that can be read, we make one.
fn check_invite(request: &SipRequest, emergency: bool) -> Result<(String, String), SipResponse> {
    if is_interval_too_small(&request.head) && !emergency {
        let answer = SipResponse::new(422, "Session Interval Too Small");
        return Err(answer.with("Min-SE", SESSION_INTERVAL_MIN_S));
    }
    let offer = match description(request) {
        Some(offer) => String::from_utf8_lossy(offer).into_owned(),
        None if emergency => String::new(),
        None => {
            let answer = SipResponse::new(415, "Unsupported Media Type");
            return Err(answer.with("Accept", ACCEPT));
        }
    };
    let to = dialled_number(&request.uri).ok_or_else(|| {
        let words =
            both!("被叫号码为空或无法识别", "the number dialled is empty or cannot be read");
        SipResponse::new(484, "Address Incomplete").with_warning(words)
    })?;
    Ok((to, offer))
}

fn max_forwards(request: &SipRequest) -> u8 {
    let value = request.head.only(Name::MaxForwards);
    value.and_then(|text| text.trim().parse().ok()).unwrap_or(70)
}
