//! Answers to WS-Discovery's probes.

use std::net::Ipv4Addr;
use std::sync::Arc;

use anyhow::Result;
use serde_json::json;
use tokio::net::UdpSocket;
use weir_fakes::xml::Element;

use crate::{Camera, envelope};

const GROUP: Ipv4Addr = Ipv4Addr::new(239, 255, 255, 250);
const PORT: u16 = 3702;
const DISCOVERY: &str = "http://schemas.xmlsoap.org/ws/2005/04/discovery";
const ADDRESSING: &str = "http://schemas.xmlsoap.org/ws/2004/08/addressing";

/// The socket that hears probes on the interface of `own`, and the one that answers from there.
pub(crate) async fn join(own: Ipv4Addr) -> Result<[UdpSocket; 2]> {
    let group = UdpSocket::bind((GROUP, PORT)).await?;
    group.join_multicast_v4(GROUP, own)?;
    Ok([group, UdpSocket::bind((own, 0)).await?])
}

impl Camera {
    pub(crate) async fn answer_probes(self: Arc<Self>, [group, own]: [UdpSocket; 2]) -> Result<()> {
        let mut buffer = vec![0; 8_192];
        loop {
            let (length, from) = group.recv_from(&mut buffer).await?;
            let xml =
                Element::read(&String::from_utf8_lossy(&buffer[..length])).unwrap_or_default();
            let is_probe = xml.at("Body/Probe").is_some_and(|probe| probe.namespace == DISCOVERY);
            if is_probe && xml.text("Header/Action") == format!("{DISCOVERY}/Probe") {
                self.note("probed", json!({ "from": from }));
                own.send_to(self.matches(xml.text("Header/MessageID")).as_bytes(), from).await?;
            }
        }
    }

    fn matches(&self, probe: &str) -> String {
        let id = "urn:uuid:3fa1fe68-b915-4053-a3e1-c056e3000001";
        let header = format!(
            "<env:Header xmlns:a=\"{ADDRESSING}\"><a:MessageID>{id}</a:MessageID>\
             <a:RelatesTo>{probe}</a:RelatesTo><a:To>{ADDRESSING}/role/anonymous</a:To>\
             <a:Action>{DISCOVERY}/ProbeMatches</a:Action></env:Header>"
        );
        let body = format!(
            "<d:ProbeMatches xmlns:d=\"{DISCOVERY}\" xmlns:a=\"{ADDRESSING}\" \
             xmlns:dn=\"http://www.onvif.org/ver10/network/wsdl\"><d:ProbeMatch>\
             <a:EndpointReference><a:Address>{id}</a:Address></a:EndpointReference>\
             <d:Types>dn:NetworkVideoTransmitter</d:Types>\
             <d:Scopes>onvif://www.onvif.org/type/ptz onvif://www.onvif.org/hardware/DOME-1 \
             onvif://www.onvif.org/name/Fake%20DOME-1</d:Scopes>\
             <d:XAddrs>http://{}/onvif/device_service</d:XAddrs>\
             <d:MetadataVersion>10</d:MetadataVersion></d:ProbeMatch></d:ProbeMatches>",
            self.address
        );
        envelope(&header, &body)
    }
}
