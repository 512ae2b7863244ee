//! What the hub does with a message: the same request again gets the same
//! answer, what is broken is told so, what belongs to a call goes there, the
//! rest to the desk. Refuses to answer answers.

use weir_media_rules::sip::registrar::Source;

use super::Hub;
use crate::counters::SipMetrics;
use crate::event::Ending;
use crate::message::head::{Name, parameter, split};
use crate::message::response::SipResponse;
use crate::message::{Fault, Message, Method, Response, SipRequest, Via};
use crate::outgoing::MessageError;
use crate::registrar::request_server::RegistrarContext;
use crate::transaction::output::RequestOrigin;
use crate::transaction::response_cache::TransactionKey;
use crate::transport::input::HubInput;
use crate::transport::outbound::{SipTransport, request_address};

/// What a request may require of us (RFC 3261 §8.2.2.3).
const SUPPORTED: [&[u8]; 3] = [b"100rel", b"path", b"timer"];

impl Hub {
    pub(crate) fn handle_input(&mut self, input: HubInput) {
        match input {
            HubInput::Message { message, source, last } => {
                match message {
                    Message::Request(request) => self.handle_request(source, &request),
                    Message::Response(response) => self.handle_response(source, &response),
                }
                if let Some(flow) = source.flow.filter(|_| last) {
                    self.connection_closed(flow);
                }
            }
            HubInput::Opened { flow, handle } => {
                self.parts.transport.flows.insert(flow, handle);
                self.connection_opened(flow);
            }
            HubInput::Closed { flow } => self.connection_closed(flow),
        }
    }

    fn connection_closed(&mut self, flow: u64) {
        self.parts.transport.flows.remove(&flow);
        self.bindings_changed = true;
        let hop = crate::transport::hop::Hop::Tcp(flow);
        self.hop_lost(self.parts.clock.now_ms(), hop);
        self.drop_lamps_at(hop);
        for text in self.messages.values_mut().filter(|text| text.hop == hop) {
            text.end(Err(MessageError::Unreachable));
        }
    }

    /// Branches can be guessed from one another; a Call-ID of ours cannot, and it
    /// is believed from where its request went only.
    fn handle_response(&mut self, source: Source, response: &Response) {
        let metrics = self.metrics.clone();
        match response.code / 100 {
            1 => metrics.responses_1xx.increment(),
            2 => metrics.responses_2xx.increment(),
            3 => metrics.responses_3xx.increment(),
            4 => metrics.responses_4xx.increment(),
            5 => metrics.responses_5xx.increment(),
            _ => metrics.responses_6xx.increment(),
        }
        let now_ms = self.parts.clock.now_ms();
        let branch = &response.branch;
        let id = self.legs.successor_of(branch).or_else(|| self.id_of(branch));
        if let Some(call) = id.filter(|id| self.legs.get_mut(*id).is_some()) {
            let is_of_line = self.is_of_line(call, source);
            if !self.legs.accepts_response(call, response, source, is_of_line) {
                self.metrics.calls_unknown_source.increment();
                return metrics.responses_unmatched.increment();
            }
            return self.with_leg(call, |line| line.handle_response(now_ms, response));
        }
        if let Some(text) = id.and_then(|id| self.messages.get_mut(&id)) {
            if response.code / 100 == 2 {
                metrics.messages_accepted.increment();
            }
            return text.handle_response(now_ms, response);
        }
        if id.is_some_and(|id| self.handle_lamp_answer(id, response)) {
            return;
        }
        let from = source.address.ip();
        if let Some(back) = id.and_then(|id| self.pings.handle_answer(now_ms, id, from)) {
            self.bindings_changed |= back;
            return;
        }
        if id.is_some_and(|id| self.handle_line_answer(now_ms, id, source, response)) {
            return;
        }
        let mut of_it = self.stale.iter_mut().filter(|stale| stale.call_id == response.call_id);
        match of_it.find_map(|stale| stale.handle_response(response)) {
            Some(ended) if ended.is_over() => metrics.stale_ended.increment(),
            Some(_) => metrics.stale_failed.increment(),
            None => {
                metrics.responses_unmatched.increment();
                self.handle_stray_answer(now_ms, source, response);
            }
        }
        self.stale.retain(|stale| !stale.is_over());
    }

    fn handle_request(&mut self, source: Source, request: &SipRequest) {
        count(request.method, &self.metrics);
        if request.method == Method::Ack {
            return self.handle_ack(source, request);
        }
        let (key, back) = (
            TransactionKey::of(request, source.address),
            SipTransport::response_hop(source, request),
        );
        let open = self.legs.open.get(&key).map(|open| open.bytes.as_slice());
        if let Some(bytes) = self.responses.response_to(&key).or(open) {
            self.metrics.retransmissions.increment();
            return self.parts.transport.send(back, bytes.to_vec());
        }
        let now_ms = self.parts.clock.now_ms();
        let origin = RequestOrigin::new(request, key, source.address, back);
        let mut tag = None;
        let answer = match self.check_request(request, &origin) {
            Some(answer) => Some(answer),
            None if request.method == Method::Cancel => {
                Some(self.handle_cancel(now_ms, key, request, &mut tag))
            }
            None if request.method == Method::Subscribe => {
                Some(self.handle_subscribe(now_ms, source, request, &mut tag))
            }
            None => match self.legs.dialog_of(request, source) {
                Some((call, true)) => {
                    self.follow_peer(call, source, request);
                    self.handle_in_dialog(now_ms, call, request, &origin)
                }
                Some((call, false)) if self.is_of_line(call, source) => {
                    self.handle_in_dialog(now_ms, call, request, &origin)
                }
                Some((call, false)) => {
                    match self.authenticate_move(now_ms, source, request, call) {
                        Ok(()) => self.handle_in_dialog(now_ms, call, request, &origin),
                        Err(answer) => Some(answer),
                    }
                }
                None if request.method == Method::Invite && request.to_tag.is_none() => {
                    self.handle_invite(now_ms, source, request, origin.clone())
                }
                None => Some(self.handle_out_of_dialog(now_ms, source, request)),
            },
        };
        // None: the leg answers, now or later.
        let Some(answer) = answer else { return };
        let tag = tag.unwrap_or_else(|| self.parts.rng.text());
        let bytes = answer.bytes(request, source.address, &tag);
        self.metrics.count_response(answer.code);
        let merged = origin.merged.filter(|_| answer.code != 401);
        self.responses.insert(now_ms, key, merged, bytes.clone());
        self.parts.transport.send(back, bytes);
    }

    /// What is wrong with a request before anyone asks what it wants.
    fn check_request(
        &mut self,
        request: &SipRequest,
        origin: &RequestOrigin,
    ) -> Option<SipResponse> {
        // What somebody in need asks for beyond a call, nobody minds.
        let help = self.is_emergency_call(request);
        let fault = request.fault.filter(|fault| !(help && matches!(fault.code, 416 | 483)));
        if let Some(Fault { code, reason }) = fault {
            self.metrics.refused_malformed.increment();
            return Some(SipResponse::new(code, reason));
        }
        let is_ours = |via: &Via| via.branch.starts_with(&self.branch_prefix);
        let mut earlier = request.head.each_element(Name::Via).skip(1).filter_map(Via::read);
        if is_ours(&request.via) || earlier.any(|via| is_ours(&via)) {
            return Some(SipResponse::new(482, "Loop Detected"));
        }
        if request.method == Method::Cancel {
            return None;
        }
        if self.responses.is_merged(origin.merged) {
            return Some(SipResponse::new(482, "Request Merged"));
        }
        let required = request.head.elements(Name::Require);
        let unknown = required.into_iter().filter(|tag| !SUPPORTED.contains(tag));
        let unknown: Vec<_> = unknown.map(String::from_utf8_lossy).collect();
        (!unknown.is_empty() && !help)
            .then(|| SipResponse::new(420, "Bad Extension").with("Unsupported", unknown.join(", ")))
    }

    /// Ends what its INVITE began, unless that has its final answer already
    /// (RFC 3261 §9.2).
    fn handle_cancel(
        &mut self,
        now_ms: u64,
        key: TransactionKey,
        request: &SipRequest,
        tag: &mut Option<String>,
    ) -> SipResponse {
        let invite = key.invite();
        if let Some(call) = self.legs.open.get(&invite).map(|open| open.leg) {
            *tag = self.legs.get_mut(call).map(|live| live.leg.tag().to_owned());
            self.with_leg(call, |line| line.handle_cancel(now_ms, &invite, ending(request)));
            return SipResponse::new(200, "OK");
        }
        match self.responses.has_invite_of(key) {
            true => SipResponse::new(200, "OK"),
            false => SipResponse::new(481, "Call/Transaction Does Not Exist"),
        }
    }

    fn handle_ack(&mut self, source: Source, request: &SipRequest) {
        let found = self.legs.dialog_of(request, source);
        let found = found.filter(|(call, there)| *there || self.is_of_line(*call, source));
        if let Some((call, _)) = found {
            let now_ms = self.parts.clock.now_ms();
            self.with_leg(call, |line| line.handle_ack(now_ms, request));
        }
    }

    fn handle_in_dialog(
        &mut self,
        now_ms: u64,
        call: u64,
        request: &SipRequest,
        origin: &RequestOrigin,
    ) -> Option<SipResponse> {
        let Some(live) = self.legs.get_mut(call) else {
            return Some(SipResponse::new(481, "Call/Transaction Does Not Exist"));
        };
        let (answer, out) = live.leg.handle_request(now_ms, request, origin);
        self.carry_out(call, out);
        answer
    }

    fn handle_out_of_dialog(
        &mut self,
        now_ms: u64,
        source: Source,
        request: &SipRequest,
    ) -> SipResponse {
        // In no dialog that we know; only REGISTER has no dialogs at all.
        if request.to_tag.is_some() && request.method != Method::Register {
            return SipResponse::new(481, "Call/Transaction Does Not Exist");
        }
        let registers = request.method == Method::Register;
        let before = if registers { self.previous_hop(now_ms, request) } else { None };
        let context = RegistrarContext { accounts: &self.accounts, metrics: &self.metrics };
        let server = &mut self.parts.server;
        let (answer, changed) =
            server.handle_request(now_ms, source, request, context, &mut self.parts.rng);
        self.bindings_changed |= changed;
        if registers && answer.code == 200 {
            self.parts.transport.mark_authenticated(source);
            if let Some(number) = self.parts.server.claimed_aor(request) {
                // Only its own bindings have changed. Waking for one that was renewed does no harm.
                let bindings = self.parts.server.registrar().targets(now_ms, &number);
                let ends = bindings.iter().map(|binding| binding.expires_ms);
                self.expiry_ms = ends.chain(self.expiry_ms).min();
                self.resume_lost_calls(source, number.user());
                if let Some(before) = before {
                    self.move_calls(before, request_address(source, request), number.user());
                }
            }
        }
        answer
    }
}

/// What a CANCEL says of its reason (RFC 3326 §2).
fn ending(request: &SipRequest) -> Ending {
    let elsewhere = request.head.elements(Name::Reason).into_iter().any(|reason| {
        let parts = split(reason, b';');
        let sip = parts.first().is_some_and(|first| first.eq_ignore_ascii_case(b"SIP"));
        sip && parameter(&parts, "cause").is_some_and(|cause| cause == "200")
    });
    if elsewhere { Ending::CompletedElsewhere } else { Ending::HungUp }
}

fn count(method: Method, metrics: &SipMetrics) {
    match method {
        Method::Register => metrics.requests_register.increment(),
        Method::Options => metrics.requests_options.increment(),
        Method::Invite => metrics.requests_invite.increment(),
        Method::Ack => metrics.requests_ack.increment(),
        Method::Bye => metrics.requests_bye.increment(),
        Method::Cancel => metrics.requests_cancel.increment(),
        Method::Info => metrics.requests_info.increment(),
        Method::Refer
        | Method::Subscribe
        | Method::Prack
        | Method::Update
        | Method::NotAllowed
        | Method::Unknown => {
            metrics.requests_other.increment();
        }
    }
}
