//! `[gb28181]`: the port at which devices and lower platforms register, and from which the site
//! registers with upper platforms.

use std::net::{IpAddr, SocketAddr};

use serde::de::Error;
use serde::{Deserialize, Deserializer};
use weir_model::directory::{GbCode, is_sip_word};

#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Gb28181Config {
    /// UDP and TCP; another port than that of `[sip]`.
    pub listen: SocketAddr,
    /// What devices call the SIP server's id.
    pub id: GbCode,
    /// Absent: the first ten digits of `id`.
    #[serde(default, deserialize_with = "realm")]
    pub realm: Option<String>,
    /// Where devices send pictures, if that is not the address at which they reach this machine.
    #[serde(default, deserialize_with = "announce")]
    pub announce: Option<IpAddr>,
    /// First and last port, UDP and TCP. Each stream takes one.
    #[serde(default = "usual_media_ports", deserialize_with = "media_ports")]
    pub media_ports: [u16; 2],
}

impl Gb28181Config {
    pub fn realm(&self) -> String {
        self.realm.as_deref().unwrap_or(self.id.domain()).to_owned()
    }
}

fn usual_media_ports() -> [u16; 2] {
    [30_000, 30_999]
}

fn realm<'de, D: Deserializer<'de>>(from: D) -> Result<Option<String>, D::Error> {
    let realm = String::deserialize(from)?;
    let wrong = "a realm has only letters, digits, '.', '-' and '_', such as \"3402000000\"";
    if is_sip_word(&realm) { Ok(Some(realm)) } else { Err(D::Error::custom(wrong)) }
}

fn announce<'de, D: Deserializer<'de>>(from: D) -> Result<Option<IpAddr>, D::Error> {
    let host = IpAddr::deserialize(from)?;
    let is_usable = !host.is_unspecified() && !host.is_multicast();
    let wrong = "announce is the address at which devices reach this machine";
    if is_usable { Ok(Some(host)) } else { Err(D::Error::custom(wrong)) }
}

fn media_ports<'de, D: Deserializer<'de>>(from: D) -> Result<[u16; 2], D::Error> {
    match Vec::<u16>::deserialize(from)?.as_slice() {
        &[first, last] if first >= 1_024 && first < last => Ok([first, last]),
        _ => Err(D::Error::custom(
            "media_ports are the first and the last port, from 1024 on, such as [30000, 30999]",
        )),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LEAST: &str = "listen = '0.0.0.0:15060'\nid = '42010000002000000001'\n";

    #[test]
    fn the_realm_follows_the_id_unless_one_is_given() {
        let realm =
            |more| toml::from_str::<Gb28181Config>(&format!("{LEAST}{more}")).unwrap().realm();
        assert_eq!([realm(""), realm("realm = 'basin.example'")], ["4201000000", "basin.example"]);
    }

    #[test]
    fn a_value_that_cannot_work_is_refused_by_name() {
        for (text, said) in [
            (LEAST.replace("0001'", "001'"), "20 digits"),
            (format!("{LEAST}realm = 'a\"b'"), "a realm has only"),
            (format!("{LEAST}announce = '0.0.0.0'"), "announce is"),
            (format!("{LEAST}media_ports = [30999, 30000]"), "first and the last"),
            (format!("{LEAST}media_ports = [30000, 30002, 30004]"), "first and the last"),
        ] {
            let error = toml::from_str::<Gb28181Config>(&text).unwrap_err();
            assert!(error.message().contains(said), "{text}: {error}");
        }
    }
}
