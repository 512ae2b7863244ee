//! Telephones that change their way in a call: a new connection, a new address. Part of the hub.
//! Refuses to believe it of anybody who does not know the telephone's password.

use std::net::SocketAddr;

use weir_media_rules::sip::registrar::{Source, Transport as Over};

use super::Hub;
use crate::dialog::Dialog;
use crate::event::StaleDialogOutcome;
use crate::message::response::SipResponse;
use crate::message::{Method, SipRequest};
use crate::registrar::request_server::RegistrarContext;
use crate::transport::hop::Hop;
use crate::transport::outbound::{listening_address, request_address, saved_transport};

impl Hub {
    /// A connection is gone. Who talks may come back, and the sound goes on meanwhile; who
    /// rings or waits cannot know.
    pub(crate) fn hop_lost(&mut self, now_ms: u64, hop: Hop) {
        self.carriers.hop_lost(now_ms, hop);
        for stale in self.stale.iter_mut().filter(|stale| stale.hop == hop) {
            stale.end(StaleDialogOutcome::Unreachable);
        }
        for call in self.legs.using_hop(hop) {
            let established = self.legs.get(call).and_then(|live| Some((live, live.leg.dialog()?)));
            let established =
                established.filter(|(live, dialog)| live.hop == hop && dialog.is_confirmed());
            let Some((live, dialog)) = established else {
                self.with_leg(call, |line| line.handle_connection_loss(now_ms));
                self.legs.forget_done(call, now_ms);
                continue;
            };
            let (ip, number) = (*live.peer.borrow(), live.number());
            let bindings = self.parts.server.bindings(now_ms, number);
            // Some open the next connection before they close the last.
            let back = bindings.iter().map(|one| one.source).find(|source| {
                let here = source.flow.is_some() && source.address.ip() == ip;
                here && self.parts.transport.hop_back(*source).is_some()
            });
            if let Some(source) = back {
                self.redirect_leg(call, source);
                continue;
            }
            let source = Source { address: dialog.address(), transport: Over::Tcp, flow: None };
            let server = self.carriers.server_of(live.number());
            let listens = server.or_else(|| listening_address(source, dialog.target()));
            let listens = listens.filter(|_| live.lost_ms.is_none());
            let hop = listens.and_then(|to| self.parts.transport.connect(to)).map(|(hop, _)| hop);
            if let Some(live) = self.legs.get_mut(call) {
                live.lost_ms = live.lost_ms.or(Some(now_ms));
                live.hop = hop.unwrap_or(live.hop);
            }
        }
    }

    /// A connection that we opened stands: what waits for an answer is said again on it.
    pub(crate) fn connection_opened(&mut self, flow: u64) {
        self.parts.transport.connection_opened(flow);
        self.bindings_changed = true;
        for call in self.legs.using_hop(Hop::Tcp(flow)) {
            if self.legs.get_mut(call).is_some_and(|live| live.lost_ms.take().is_some()) {
                self.with_leg(call, |line| line.dialog().map(Dialog::resend).unwrap_or_default());
            }
        }
    }

    /// A carrier opens no connection to us after a restart: its calls try again and again, and go
    /// on over the first one that stands.
    pub(crate) fn reconnect_line_calls(&mut self) {
        let with_server = |(call, _, number)| Some((call, self.carriers.server_of(number)?));
        let lost: Vec<(u64, SocketAddr)> = self.legs.lost().filter_map(with_server).collect();
        for (call, address) in lost {
            if let Some(flow) = self.parts.transport.open_flow_to(address) {
                self.redirect_leg(call, Source { address, transport: Over::Tcp, flow: Some(flow) });
            }
        }
    }

    /// Ends calls whose telephones did not come back.
    pub(crate) fn end_lost_calls(&mut self, now_ms: u64) {
        let within_ms = u64::from(self.parts.config.limits.connection_loss_s) * 1000;
        let late = self.legs.lost().filter(|(_, at, _)| at.saturating_add(within_ms) <= now_ms);
        let late: Vec<u64> = late.map(|(call, ..)| call).collect();
        for call in late {
            self.with_leg(call, |line| line.handle_connection_loss(now_ms));
            self.legs.forget_done(call, now_ms);
        }
    }

    /// A telephone registered over a new connection: its calls go on there.
    pub(crate) fn resume_lost_calls(&mut self, source: Source, number: &str) {
        if source.flow.is_none() {
            return;
        }
        let ip = source.address.ip().to_canonical();
        let of_it = self.legs.lost().filter(|(_, _, of)| *of == number);
        let here = of_it
            .map(|(call, ..)| call)
            .filter(|call| self.legs.get(*call).is_some_and(|live| *live.peer.borrow() == ip));
        let here: Vec<u64> = here.collect();
        here.into_iter().for_each(|call| self.redirect_leg(call, source));
    }

    /// The hop to a registering telephone as of its previous registration.
    pub(crate) fn previous_hop(&self, now_ms: u64, request: &SipRequest) -> Option<Hop> {
        let number = self.parts.server.claimed_aor(request)?;
        let bindings = self.parts.server.registrar().targets(now_ms, &number);
        let source = bindings.iter().find(|one| one.call_id == request.call_id)?.source;
        match source.transport {
            Over::Udp => Some(Hop::Udp(source.address)),
            _ => source.flow.map(Hop::Tcp),
        }
    }

    /// It registered by another way: from another address, from a port that a NAT gave it, over a
    /// new connection though the old one seems to stand. Its calls go on there.
    pub(crate) fn move_calls(&mut self, before: Hop, source: Source, number: &str) {
        if self.parts.transport.hop_back(source).is_none_or(|(hop, _)| hop == before) {
            return;
        }
        let mut calls = self.legs.using_hop(before);
        calls.retain(|call| {
            let live = self.legs.get(*call);
            live.is_some_and(|live| live.number() == number && live.leg.dialog().is_some())
        });
        calls.into_iter().for_each(|call| self.redirect_leg(call, source));
    }

    /// A request within a call from where its telephone is; perhaps on a new connection, or
    /// through another port of a NAT.
    pub(crate) fn follow_peer(&mut self, call: u64, source: Source, request: &SipRequest) {
        let Some(live) = self.legs.get(call) else { return };
        let (is_lost, home) = (live.lost_ms.is_some(), request_address(source, request));
        let rebound = match live.hop {
            Hop::Udp(before) => home.flow.is_none() && home.address != before,
            Hop::Tcp(_) => false,
        };
        if is_lost || rebound {
            self.redirect_leg(call, home);
        }
    }

    /// A request within a call from another address than its telephone's: with the telephone's
    /// password, that is where it is from now on.
    pub(crate) fn authenticate_move(
        &mut self,
        now_ms: u64,
        source: Source,
        request: &SipRequest,
        call: u64,
    ) -> Result<(), SipResponse> {
        let gone = || SipResponse::new(481, "Call/Transaction Does Not Exist");
        let number = self.legs.get(call).filter(|live| live.leg.dialog().is_some());
        let number = number.map(|live| live.number().to_owned()).ok_or_else(gone)?;
        let context = RegistrarContext { accounts: &self.accounts, metrics: &self.metrics };
        let (server, dice) = (&mut self.parts.server, &mut self.parts.rng);
        match server.authenticate(now_ms, source, request, context, dice) {
            Ok(user) if user == number => {}
            other => {
                self.metrics.calls_unknown_source.increment();
                return Err(other.err().unwrap_or_else(gone));
            }
        }
        // A BYE changes nothing but that it is over.
        if request.method != Method::Bye {
            tracing::info!(number, address = %source.address, "a telephone moved in a call");
        }
        self.redirect_leg(call, request_address(source, request));
        Ok(())
    }

    fn redirect_leg(&mut self, call: u64, source: Source) {
        let hop_and_transport =
            self.parts.transport.hop_back(source).zip(saved_transport(source.transport));
        let Some(((hop, local), transport)) = hop_and_transport else { return };
        let address: SocketAddr = source.address;
        if let Some(live) = self.legs.get_mut(call) {
            (live.hop, live.lost_ms) = (hop, None);
            live.peer.send_replace(address.ip().to_canonical());
        }
        self.with_leg(call, |line| match line.dialog_mut() {
            Some(dialog) => dialog.move_to(transport, address, local),
            None => Vec::new(),
        });
    }
}
