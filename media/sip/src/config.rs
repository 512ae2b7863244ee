//! What a SIP node is told at start, and its bounds. Refuses defaults without a
//! limit: a telephone network is full of strangers.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use sha2::{Digest, Sha256};
use weir_media_rules::sip::digest::{Algorithm, RealmError};
use weir_model::directory::{Numbering, Trunk};
use weir_model::text;

use super::remote_lamp::RemoteLamps;

/// What a site's SIP node is told.
#[derive(Debug, Clone)]
pub struct SipConfig {
    /// UDP and TCP, the same port. Port 0 takes a free one.
    pub listen: SocketAddr,
    /// The address under which a NAT lets others in, of the same family. Told to everybody but,
    /// where it is a public one, to those who are not.
    pub advertise: Option<IpAddr>,
    /// Where the numbers and their passwords are good, such as `weir`.
    pub realm: String,
    /// What telephones are challenged with; some give up at anything but MD5.
    pub algorithms: Vec<Algorithm>,
    /// Numbers that call for help whatever [`Accounts::emergency`] says. Nobody who dials
    /// one is asked for a password, or told that there are too many.
    pub emergency: Vec<String>,
    pub limits: SipLimits,
}

/// Bounds, each with what happens beyond it.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct SipLimits {
    /// Legs under way at once; one more is refused with [`super::CallError::TooMany`],
    /// or 503 to whoever calls.
    pub calls: usize,
    /// Calls that one telephone makes at once; one more is answered 486.
    pub calls_per_number: usize,
    /// The session interval that is offered and at most agreed to (RFC 4028).
    pub session_s: u32,
    /// Messages a second from one source (an IPv4 address, an IPv6 /64), over all
    /// its connections together; more are dropped unread over UDP and read later
    /// over TCP.
    pub messages_per_s: u32,
    /// How many of them may come at once.
    pub messages_burst: u32,
    /// Wrong passwords from one source before it is told to wait.
    pub auth_failures: u32,
    /// One more guess is allowed each such time.
    pub auth_failure_interval_s: u32,
    /// TCP connections, and those of one source (as above); one more is closed
    /// at once.
    pub connections: usize,
    pub connections_per_source: usize,
    /// How long a connection may say nothing on which no REGISTER was accepted
    /// yet; then it is closed.
    pub unauthenticated_idle_s: u32,
    /// How long a call outlives the connection of its signalling.
    pub connection_loss_s: u32,
    /// Shortest and longest registration.
    pub min_expires_s: u32,
    pub max_expires_s: u32,
    /// Numbers with registrations.
    pub numbers: usize,
}

impl Default for SipLimits {
    fn default() -> Self {
        Self {
            calls: 2_000,
            calls_per_number: 8,
            session_s: 1_800,
            messages_per_s: 500,
            messages_burst: 1_000,
            auth_failures: 20,
            auth_failure_interval_s: 3,
            connections: 1_024,
            connections_per_source: 256,
            unauthenticated_idle_s: 30,
            connection_loss_s: 32,
            min_expires_s: 60,
            max_expires_s: 3_600,
            numbers: 4_096,
        }
    }
}

/// What is kept of a number's password: `H(number:realm:password)` by each
/// algorithm. Opens the door as well as the password does.
#[derive(Clone)]
pub struct Account {
    pub md5: [u8; 16],
    pub sha256: [u8; 32],
}

impl Account {
    /// Tells this password from another one and is far too short to stand for it.
    pub(super) fn fingerprint(&self) -> [u8; 4] {
        let sum: [u8; 32] = Sha256::digest(self.sha256).into();
        let [a, b, c, d, ..] = sum;
        [a, b, c, d]
    }

    /// Whether both stand for one password.
    pub(super) fn is_same(&self, other: &Self) -> bool {
        (self.md5, self.sha256) == (other.md5, other.sha256)
    }
}

impl fmt::Debug for Account {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Account(..)")
    }
}

/// The numbers of this site.
#[derive(Debug, Clone, Default)]
pub struct Accounts {
    pub by_number: BTreeMap<String, Account>,
    /// Those of them with other networks behind them: many callers, one number.
    pub trunks: BTreeSet<String>,
    /// Those of the lines that this node reaches itself.
    pub carriers: BTreeMap<String, CarrierConfig>,
    /// The site's other node has them now, and this one says nothing on them.
    pub carriers_rest: bool,
    pub emergency: Emergency,
    pub remote_lamps: RemoteLamps,
}

/// Tells whether a number, as it was dialled, calls for help; by default none does.
#[derive(Clone, Default)]
pub struct Emergency(Option<Arc<IsEmergency>>);

type IsEmergency = dyn Fn(&str) -> bool + Send + Sync;

impl Emergency {
    pub fn new(is_one: impl Fn(&str) -> bool + Send + Sync + 'static) -> Self {
        Self(Some(Arc::new(is_one)))
    }

    pub(super) fn includes(&self, dialled: &str) -> bool {
        self.0.as_ref().is_some_and(|is_one| is_one(dialled))
    }
}

impl fmt::Debug for Emergency {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Emergency(..)")
    }
}

/// A telephone that is asked for its password and never gives the right answer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnansweredChallenge {
    /// The number that it speaks for.
    pub number: String,
    /// Where it is; of IPv6 the network.
    pub address: IpAddr,
    /// Whether it gave a wrong one; otherwise it gave none.
    pub wrong_password: bool,
}

/// Why a SIP node did not start.
#[derive(Debug, thiserror::Error)]
pub enum SipStartError {
    #[error("{}", text!(
        "无法监听 SIP {transport} 地址 {address}（{source}）；请检查地址与端口是否被占用",
        "cannot listen for SIP over {transport} on {address} ({source}); check the address and \
         whether another program has the port"
    ))]
    Bind { transport: &'static str, address: SocketAddr, source: std::io::Error },
    #[error("{}", text!(
        "SIP 域（realm）无效：{error}；请修改配置",
        "the SIP realm cannot be used: {error}; change it",
        error = .0
    ))]
    Realm(#[from] RealmError),
    #[error("{}", text!(
        "系统未能给出随机数：{what}",
        "the system gave no random bytes: {what}",
        what = .0
    ))]
    Random(String),
}

/// A line, and the password that this site's nodes have for it.
#[derive(Clone, PartialEq, Eq)]
pub struct CarrierConfig {
    pub trunk: Trunk,
    pub numbering: Numbering,
    pub password: Option<String>,
}

impl fmt::Debug for CarrierConfig {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "CarrierConfig({})", self.trunk.name)
    }
}
