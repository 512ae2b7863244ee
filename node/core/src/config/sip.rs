//! `[sip]`: where devices register and from where they hear, and what of it telephony cannot use.

use std::net::{IpAddr, SocketAddr};

use anyhow::Context;
use serde::Deserialize;
use weir_media::rtp::{Ports, PortsError};
use weir_model::directory::Numbering;
use weir_model::text;
use weir_sip::Algorithm;

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct SipConfig {
    /// UDP and TCP; devices must be able to reach this very address.
    pub listen: SocketAddr,
    /// Where the node is reached from outside when it stands behind a NAT, which passes the
    /// ports of `listen` and `rtp` on as they are. Stands in Contact, Via and SDP.
    #[serde(default)]
    advertise: Option<IpAddr>,
    /// First and last UDP port of voice.
    #[serde(default = "rtp_ports")]
    pub rtp: (u16, u16),
    /// What telephones are challenged with, `SHA-256` and `MD5` by default. Old
    /// ones that give up at the first are served by a site with `["MD5"]` alone.
    #[serde(default)]
    digest: Vec<String>,
    /// Country and area code of the site's lines, `86` and none by default: numbers that
    /// people dial with them are the same as without.
    #[serde(default = "country")]
    country: String,
    #[serde(default)]
    area: String,
}

fn country() -> String {
    "86".into()
}

fn rtp_ports() -> (u16, u16) {
    (16_384, 24_575)
}

impl SipConfig {
    pub fn algorithms(&self) -> anyhow::Result<Vec<Algorithm>> {
        if self.digest.is_empty() {
            return Ok(Algorithm::ALL.to_vec());
        }
        let known = |name: &String| {
            Algorithm::named(name).with_context(|| {
                text!(
                    "[sip] digest：没有算法 {name}，可写 SHA-256、MD5",
                    "no algorithm {name}; there are SHA-256 and MD5"
                )
            })
        };
        self.digest.iter().map(known).collect()
    }

    /// What stands in for `listen` outside a NAT.
    pub fn advertised(&self) -> anyhow::Result<Option<IpAddr>> {
        let fits = |ip: &IpAddr| ip.is_ipv4() == self.listen.is_ipv4() && !ip.is_unspecified();
        match self.advertise {
            Some(ip) if !fits(&ip) => anyhow::bail!(text!(
                "[sip] advertise：{ip} 不能代替 listen，须为同类（IPv4 或 IPv6）的具体地址",
                "{ip} cannot stand in for listen; write one address of the same kind, IPv4 or IPv6"
            )),
            advertise => Ok(advertise),
        }
    }

    /// How numbers are written where the site is.
    pub fn numbering(&self) -> anyhow::Result<Numbering> {
        Numbering::new(&self.country, &self.area).context("[sip] country, area")
    }

    /// For voice; none is opened yet.
    pub fn ports(&self) -> Result<Ports, PortsError> {
        Ports::new(self.listen.ip(), &(self.rtp.0..=self.rtp.1))
    }

    /// Why telephony, and with it the node, would not start.
    pub fn faults(&self) -> impl Iterator<Item = anyhow::Error> {
        let all = [
            self.algorithms().err(),
            self.advertised().err(),
            self.numbering().err(),
            self.ports().err().map(Into::into),
        ];
        all.into_iter().flatten()
    }
}
