//! Which line an INVITE came by, and whom it calls. It believes the addresses that the directory
//! names for a line, and nothing that a request says of itself.

use weir_media_rules::sip::registrar::Source;

use super::{Carriers, LineToCarrier};
use crate::config::CarrierConfig;
use crate::message::SipRequest;
use crate::message::head::{Address, Name};
use crate::message::uri::{Uri, dialled_number};
use crate::registrar::request_server::RequestServer;

/// Whom the network calls: after a forwarding, To still names who was called first (RFC 7315 §4.2).
fn called_party(request: &SipRequest) -> Option<String> {
    let named = request.head.first(Name::PCalledPartyId).or(request.head.first(Name::To))?;
    dialled_number(&Address::read(named)?.uri)
}

impl LineToCarrier {
    /// Whether it is the line itself that is called: some carriers send the registered name there,
    /// and the number elsewhere.
    fn is_called_itself(&self, number: &str, called: &str) -> bool {
        called == number || self.user() == Some(called)
    }

    fn own_number(&self, called: &str) -> Option<String> {
        self.config.trunk.own_number(&self.config.numbering, called)
    }

    /// Whether `called` is one of its direct numbers.
    fn leads(&self, called: &str) -> bool {
        let CarrierConfig { trunk, numbering, .. } = &self.config;
        self.own_number(called).is_some_and(|own| trunk.inside(numbering, &own).is_some())
    }
}

impl Carriers {
    /// The line whose far side sends this. One that shows a password is a telephone, and so is one
    /// whose number is registered from there.
    pub(crate) fn line_of(
        &self,
        now_ms: u64,
        source: Source,
        request: &SipRequest,
        server: &RequestServer,
    ) -> Option<String> {
        let ip = source.address.ip();
        let mut lines: Vec<_> = self.by_number.iter().filter(|(_, one)| one.is_peer(ip)).collect();
        // One gateway may serve each line from a port of its own.
        lines.sort_by_key(|(_, one)| one.addresses.iter().all(|(at, _)| *at != source.address));
        let (first, _) = lines.first()?;
        if request.head.first(Name::Authorization).is_some() {
            return None;
        }
        let from = request.head.first(Name::From).and_then(Address::read);
        let from = from.and_then(|from| Some(Uri::read(&from.uri)?.number()?.to_owned()));
        let bound = from.map(|from| server.bindings(now_ms, &from)).unwrap_or_default();
        if bound.iter().any(|one| one.source.address.ip() == ip) {
            return None;
        }
        // If several lines share a carrier, the called number selects the line.
        let called = [dialled_number(&request.uri), called_party(request)];
        // The Request-URI counts first: To may name a line that has forwarded the call.
        let meant = called.iter().flatten().find_map(|called| {
            let itself = lines.iter().find(|(number, one)| one.is_called_itself(number, called));
            itself
                .or_else(|| lines.iter().find(|(_, one)| one.leads(called)))
                .or_else(|| lines.iter().find(|(_, one)| one.own_number(called).is_some()))
        });
        Some(meant.map_or(*first, |(number, _)| *number).clone())
    }

    /// A number as people of this country dial it, where a carrier writes it for all the world.
    pub(crate) fn national(&self, line: &str, number: String) -> String {
        let carrier = self.by_number.get(line);
        let known = carrier.and_then(|one| {
            let numbering = &one.config.numbering;
            numbering.read(&numbering.with_plus(&number))
        });
        known.map_or(number, |known| known.national)
    }

    /// What is called on a line; on any other, `called`.
    pub(crate) fn called_on(&self, line: &str, request: &SipRequest, called: String) -> String {
        let carrier = self.by_number.get(line);
        let itself = carrier.is_some_and(|carrier| carrier.is_called_itself(line, &called));
        let party = Some(request).filter(|_| itself).and_then(called_party);
        let called = party.unwrap_or(called);
        let Some(carrier) = carrier else { return called };
        let CarrierConfig { trunk, numbering, .. } = &carrier.config;
        // A direct number in a form that only this carrier uses is put into a usual one.
        let is_unusual = trunk.inside(numbering, &called).is_none() && carrier.leads(&called);
        carrier.own_number(&called).filter(|_| is_unusual).unwrap_or(called)
    }
}
