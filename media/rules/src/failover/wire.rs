//! What a site's two nodes say to each other, and the address that they serve in turn. Whose
//! words they are, and whether to believe them, is asked elsewhere.

use core::fmt;
use core::net::Ipv4Addr;
use core::str::FromStr;

use serde::{Deserialize, Serialize};
use weir_model::codec::{self, Stored};
use weir_model::id::{CallId, ConferenceId, NodeId, SiteId};
use weir_model::text;

use super::{Heartbeat, PairRole, ServiceClaim};

/// A beat as it is signed; the signature follows it. Every later version begins with these
/// fields, as they are here: the site's other node may run an older program.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct SignedHeartbeat {
    pub from: NodeId,
    pub site: SiteId,
    pub beat: Heartbeat,
}

impl Stored for SignedHeartbeat {
    const KIND: u8 = 69;
    const VERSION: u8 = 1;
    const MAX_BYTES: usize = 1 << 10;
    const NAME: &'static str = "beat of a pair";

    fn from_newer(_version: u8, body: &[u8]) -> Option<Self> {
        codec::front(body)
    }
}

/// What every later version begins with.
#[derive(Deserialize)]
struct HeartbeatFront {
    from: NodeId,
    site: SiteId,
    life: u64,
    number: u64,
    heard: u64,
    claim: ServiceClaim,
    part: u32,
}

impl SignedHeartbeat {
    /// Reads a newer beat whose sender plays a part that this program does not know: of that it
    /// says only whether the sender serves. `None`: it is no newer beat.
    pub fn read_newer(bytes: &[u8]) -> Option<Self> {
        let [Self::KIND, version, body @ ..] = bytes else { return None };
        let front: HeartbeatFront = codec::front(body).filter(|_| *version > Self::VERSION)?;
        let HeartbeatFront { from, site, life, number, heard, claim, part } = front;
        let serves = part & PairRole::SERVES != 0;
        let part = if serves { PairRole::Serving } else { PairRole::Waiting };
        let beat = Heartbeat { life, number, heard, claim, part, doubts: false };
        Some(Self { from, site, beat })
    }
}

/// How calls stand at the node that serves. The bodies are JSON, as in its own files.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum HandoverMessage {
    /// All that was told before is void.
    Anew,
    Bindings(Vec<u8>),
    Notes(Vec<u8>),
    Talk {
        call: CallId,
        body: Vec<u8>,
    },
    Over {
        call: CallId,
    },
    /// As a talk.
    Conference {
        conference: ConferenceId,
        body: Vec<u8>,
    },
    ConferenceOver {
        conference: ConferenceId,
    },
}

weir_model::stored! {
    HandoverMessage, 71, 4 << 20, "word to the partner";
}

/// An IPv4 address with the length of its network, such as `10.3.0.10/24`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(try_from = "String")]
pub struct ServiceAddress {
    pub ip: Ipv4Addr,
    prefix: u8,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", text!(
    "{what} 应为带前缀的 IPv4 地址，如 10.3.0.10/24",
    "{what} is no IPv4 address with its prefix, such as 10.3.0.10/24",
    what = .0
))]
pub struct NoAddress(String);

impl FromStr for ServiceAddress {
    type Err = NoAddress;

    fn from_str(text: &str) -> Result<Self, NoAddress> {
        let parts = text.split_once('/');
        let read = parts.and_then(|(ip, prefix)| Some((ip.parse().ok()?, prefix.parse().ok()?)));
        match read {
            Some((ip, prefix)) if (8..=30).contains(&prefix) => Ok(Self { ip, prefix }),
            Some(_) | None => Err(NoAddress(text.to_owned())),
        }
    }
}

impl TryFrom<String> for ServiceAddress {
    type Error = NoAddress;

    fn try_from(text: String) -> Result<Self, NoAddress> {
        text.parse()
    }
}

impl fmt::Display for ServiceAddress {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.ip, self.prefix)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;
    use weir_model::codec::{decode, encode};

    #[test]
    fn an_address_has_a_prefix() {
        let address: ServiceAddress = "10.3.0.10/24".parse().unwrap();
        assert_eq!(address.to_string(), "10.3.0.10/24");
        for wrong in ["10.3.0.10", "10.3.0.10/33", "10.3.0/24", "fe80::1/64", "", "/"] {
            assert!(wrong.parse::<ServiceAddress>().is_err(), "{wrong}");
        }
    }

    #[test]
    fn a_newer_beat_is_read_as_far_as_this_program_knows_it() {
        let (from, site) = (NodeId(2), SiteId::new("R3").unwrap());
        let claim = ServiceClaim { epoch: 6, witnessed: 6 };
        let (part, doubts) = (PairRole::Serving, false);
        let beat = Heartbeat { life: 300, number: 4, heard: 5, claim, part, doubts };
        let told = SignedHeartbeat { from, site, beat };
        let mut bytes = encode(&told).unwrap();
        assert_eq!(SignedHeartbeat::read_newer(&bytes), None);
        bytes[1] += 1;
        bytes.extend([7; 300]);
        assert_eq!(decode(&bytes), Ok(told.clone()));
        // Now it plays a part that nobody here has heard of.
        let place = bytes.len() - 300 - 2;
        bytes[place] = 6;
        assert!(decode::<SignedHeartbeat>(&bytes).unwrap_err().is_newer());
        assert_eq!(SignedHeartbeat::read_newer(&bytes), Some(told.clone()));
        bytes[place] = 5;
        let part = PairRole::Waiting;
        let idle = SignedHeartbeat { beat: Heartbeat { part, ..told.beat }, ..told };
        assert_eq!(SignedHeartbeat::read_newer(&bytes), Some(idle));
    }

    #[test]
    fn the_number_of_a_part_says_whether_it_serves() {
        use PairRole::{Leaving, Serving, Standby, Waiting};
        for (number, part) in (0..).zip([Waiting, Standby, Serving, Leaving]) {
            assert_eq!(postcard::to_allocvec(&part).unwrap(), [number]);
            assert_eq!(u32::from(number) & PairRole::SERVES != 0, part.serves(), "{part:?}");
        }
    }

    proptest! {
        #[test]
        fn no_words_of_a_partner_make_this_node_panic(body: Vec<u8>, text: String) {
            let kind = [SignedHeartbeat::KIND, SignedHeartbeat::VERSION];
            let _ = decode::<SignedHeartbeat>(&[&kind, &body[..]].concat());
            let newer = [&[SignedHeartbeat::KIND, 9], &body[..]].concat();
            let _ = (decode::<SignedHeartbeat>(&newer), SignedHeartbeat::read_newer(&newer));
            let kind = [HandoverMessage::KIND, HandoverMessage::VERSION];
            let _ = decode::<HandoverMessage>(&[&kind, &body[..]].concat());
            let _ = text.parse::<ServiceAddress>();
        }
    }
}
