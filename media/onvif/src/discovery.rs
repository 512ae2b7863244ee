//! WS-Discovery: one probe, and the cameras that answer it. Anybody on the network can answer, so
//! a camera is listed only at the address that its answer came from.

use core::net::{IpAddr, Ipv4Addr, SocketAddrV4};
use std::collections::BTreeMap;

use percent_encoding::percent_decode_str;

use crate::address;
use crate::session::envelope;
use crate::xml::{Element, shown};

/// Where the probe goes, by UDP.
pub const DISCOVERY_GROUP: SocketAddrV4 =
    SocketAddrV4::new(Ipv4Addr::new(239, 255, 255, 250), 3702);
const DISCOVERY: &str = "http://schemas.xmlsoap.org/ws/2005/04/discovery";
const DATAGRAM_BYTES_MAX: usize = 65_535;
const FOUND_MAX: usize = 1_024;
/// One sender cannot fill the list.
const FOUND_PER_HOST_MAX: usize = 16;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FoundCamera {
    /// Stays the same when its address changes.
    pub id: String,
    pub address: String,
    pub name: String,
    pub hardware: String,
}

#[derive(Debug)]
pub struct Discovery {
    uuid: String,
    found: BTreeMap<(IpAddr, String), FoundCamera>,
}

impl Discovery {
    pub fn new(random: [u8; 16]) -> Self {
        // Version 4, variant 1.
        let bits = (u128::from_be_bytes(random) & !(0xf000_c000_u128 << 48)) | (0x4000_8000 << 48);
        let mut uuid = format!("{bits:032x}");
        for at in [20, 16, 12, 8] {
            uuid.insert(at, '-');
        }
        Self { uuid, found: BTreeMap::new() }
    }

    /// May be sent several times, against loss.
    pub fn probe(&self) -> String {
        let header = format!(
            "<s:Header xmlns:a=\"http://schemas.xmlsoap.org/ws/2004/08/addressing\">\
             <a:Action>{DISCOVERY}/Probe</a:Action><a:MessageID>urn:uuid:{}</a:MessageID>\
             <a:To>urn:schemas-xmlsoap-org:ws:2005:04:discovery</a:To></s:Header>",
            self.uuid
        );
        let body = format!(
            "<d:Probe xmlns:d=\"{DISCOVERY}\" xmlns:dn=\"http://www.onvif.org/ver10/network/wsdl\">\
             <d:Types>dn:NetworkVideoTransmitter</d:Types></d:Probe>"
        );
        envelope(&header, &body)
    }

    /// Passes over whatever is not a camera's answer to this probe.
    pub fn receive(&mut self, from: IpAddr, datagram: &[u8]) {
        let parsed = (datagram.len() <= DATAGRAM_BYTES_MAX).then(|| Element::parse(datagram));
        let ours =
            parsed.flatten().filter(|one| one.text("Header/RelatesTo").ends_with(&self.uuid));
        let Some(matches) = ours.as_ref().and_then(|one| one.at("Body/ProbeMatches")) else {
            return;
        };
        let from = from.to_canonical();
        for camera in matches.all("ProbeMatch").filter_map(|one| camera(from, one)) {
            let of_host = self.found.keys().filter(|(host, _)| *host == from).count();
            if self.found.len() < FOUND_MAX && of_host < FOUND_PER_HOST_MAX {
                self.found.insert((from, camera.address.clone()), camera);
            }
        }
    }

    /// In the order of their addresses.
    pub fn found(&self) -> impl Iterator<Item = &FoundCamera> {
        self.found.values()
    }
}

fn camera(from: IpAddr, entry: &Element) -> Option<FoundCamera> {
    let scopes = entry.text("Scopes");
    // Printers and Windows answer too.
    if !scopes.contains("onvif://") && !entry.text("Types").contains("NetworkVideoTransmitter") {
        return None;
    }
    let scope = |kind: &str| {
        let prefix = format!("onvif://www.onvif.org/{kind}/");
        let value = scopes.split_whitespace().find_map(|one| one.strip_prefix(prefix.as_str()));
        shown(&percent_decode_str(value.unwrap_or_default()).decode_utf8_lossy())
    };
    let host = if from.is_ipv6() { format!("[{from}]") } else { from.to_string() };
    let named = entry.text("XAddrs").split_whitespace().filter_map(address::web);
    let best = named.min_by_key(|url| url.host_str() != Some(host.as_str()))?;
    Some(FoundCamera {
        id: shown(entry.text("EndpointReference/Address")),
        address: address::on_host(best, &host)?.to_string(),
        name: scope("name"),
        hardware: scope("hardware"),
    })
}
