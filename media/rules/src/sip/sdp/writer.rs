//! Writes what one leg is told: the far side's audio with our address in it.
//! Refuses to change a word without a new version, or a version without a
//! change (RFC 3264 §8): a refresh is the same to the byte.

use core::fmt::Write as _;
use core::net::{IpAddr, SocketAddr};

use serde::{Deserialize, Serialize};

use super::Format;
use super::session::{Audio, DeclinedMedia, Direction, Profile, Session};

/// Versions that nobody writes as many of in the moment of a change of hands.
const VERSIONS_SKIPPED: u64 = 1_000;

/// One `m=` line of this leg's session. Lines stay where they are for the life
/// of the session, whoever offers.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
enum MediaLine {
    Audio(Profile),
    Declined(DeclinedMedia),
}

/// The writer of one leg.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SdpWriter {
    session: u64,
    #[serde(rename = "at")]
    address: SocketAddr,
    #[serde(rename = "slots")]
    media_lines: Vec<MediaLine>,
    /// The version of the description written last.
    version: u64,
    /// All but the `o=` line of it.
    last: Option<String>,
}

impl SdpWriter {
    /// `session` tells sessions of this node apart; `address` is where this leg is to
    /// send its sound.
    pub fn new(session: u64, address: SocketAddr) -> Self {
        Self {
            session,
            address,
            media_lines: vec![MediaLine::Audio(Profile::Avp)],
            version: 0,
            last: None,
        }
    }

    /// Takes the `m=` lines of what this leg offered: the answer, and every
    /// later offer, has as many in the same order.
    pub fn follow_offer(&mut self, offer: &Session) {
        let others = offer.declined.iter().cloned().map(MediaLine::Declined);
        self.media_lines = others.collect();
        let index = offer.media_index.min(self.media_lines.len());
        self.media_lines.insert(index, MediaLine::Audio(offer.profile));
    }

    /// What to tell this leg of the far side, as an offer or as an answer.
    pub fn write(&mut self, remote: &Audio) -> String {
        let rest = self.rest(remote);
        if self.last.as_ref() != Some(&rest) {
            self.version = self.version.saturating_add(1);
        }
        let text = self.text(&rest);
        self.last = Some(rest);
        text
    }

    /// Where this leg is to send its sound from the next text on; the port stays.
    pub fn move_to(&mut self, ip: IpAddr) {
        self.address.set_ip(ip);
    }

    /// Where this leg was told to send its sound.
    pub fn address(&self) -> SocketAddr {
        self.address
    }

    /// The same session, with another port of ours from now on.
    #[must_use]
    pub fn continued_at(mut self, address: SocketAddr) -> Self {
        self.address = address;
        self.last = None;
        self
    }

    /// Another node has perhaps written more than is known here.
    pub fn skip_versions(&mut self) {
        self.version = self.version.saturating_add(VERSIONS_SKIPPED);
        self.last = None;
    }

    /// An offer of all that is relayed, for one who called without any.
    pub fn own_offer(&mut self) -> String {
        self.write(&self.own_audio())
    }

    /// What [`own_offer`](Self::own_offer) offers.
    pub fn own_audio(&self) -> Audio {
        own_audio(self.address)
    }

    /// Whether [`write`](Self::write) would give what it gave last.
    pub fn is_refresh(&self, remote: &Audio) -> bool {
        self.last.as_ref().is_some_and(|last| *last == self.rest(remote))
    }

    /// The version of what was written last; 0: nothing was.
    pub fn version(&self) -> u64 {
        self.version
    }

    fn text(&self, rest: &str) -> String {
        let (family, ip) = (family(self.address.ip()), self.address.ip());
        let (session, version) = (self.session, self.version);
        format!("v=0\r\no=weir {session} {version} IN {family} {ip}\r\n{rest}")
    }

    /// All below the `o=` line. Writing to a String cannot fail.
    fn rest(&self, remote: &Audio) -> String {
        let (family, ip) = (family(self.address.ip()), self.address.ip());
        let mut text = format!("s=-\r\nc=IN {family} {ip}\r\nt=0 0\r\n");
        for slot in &self.media_lines {
            match slot {
                MediaLine::Audio(profile) => self.audio(&mut text, *profile, remote),
                MediaLine::Declined(DeclinedMedia { media, profile, format }) => {
                    let _ = write!(text, "m={media} 0 {profile} {format}\r\n");
                }
            }
        }
        text
    }

    fn audio(&self, text: &mut String, profile: Profile, remote: &Audio) {
        let _ = write!(text, "m=audio {} {}", self.address.port(), profile.name());
        for format in &remote.formats {
            let _ = write!(text, " {}", format.payload_type);
        }
        text.push_str("\r\n");
        for Format { payload_type, rtpmap, fmtp, .. } in &remote.formats {
            let _ = write!(text, "a=rtpmap:{payload_type} {rtpmap}\r\n");
            if let Some(fmtp) = fmtp {
                let _ = write!(text, "a=fmtp:{payload_type} {fmtp}\r\n");
            }
        }
        if let Some(ms) = remote.ptime_ms {
            let _ = write!(text, "a=ptime:{ms}\r\n");
        }
        let _ = write!(text, "a={}\r\n", remote.direction.name());
    }
}

fn family(ip: IpAddr) -> &'static str {
    if ip.is_ipv4() { "IP4" } else { "IP6" }
}

/// All that is relayed, best first, with numbers of our own.
pub fn own_audio(at: SocketAddr) -> Audio {
    let format = |payload_type, map: &str, fmtp| Format::new(payload_type, Some(map), fmtp);
    let formats = [
        format(96, "opus/48000/2", Some("useinbandfec=1")),
        format(9, "G722/8000", None),
        format(8, "PCMA/8000", None),
        format(0, "PCMU/8000", None),
        format(101, "telephone-event/8000", Some("0-15")),
    ];
    Audio {
        rtp: at,
        rtcp: SocketAddr::new(at.ip(), at.port().saturating_add(1)),
        direction: Direction::Both,
        formats: formats.into_iter().flatten().collect(),
        ptime_ms: Some(20),
    }
}
