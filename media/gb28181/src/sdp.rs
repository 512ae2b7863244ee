//! The SDP of live picture and of talk-back, with the lines `y=` and `f=` that only GB/T 28181 has.

use core::net::{IpAddr, SocketAddr};

use weir_model::text;

use crate::id::GbId;

/// The most bytes in a description that is read.
pub const GB_SDP_MAX: usize = 8_192;
const FORMATS_MAX: usize = 32;

/// An offer or an answer. Everything is said from the side of its writer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GbSdp {
    /// The user in `o=`, if it is an id.
    pub owner: Option<GbId>,
    pub purpose: GbPurpose,
    /// `m=video`; otherwise `m=audio`.
    pub is_video: bool,
    pub address: SocketAddr,
    pub transport: GbTransport,
    pub direction: GbDirection,
    /// The payload types that we know, in the writer's order. Never empty when read.
    pub formats: Vec<(u8, GbPayload)>,
    /// `y=`
    pub ssrc: Option<u32>,
    /// 0 is the main stream, 1 the second. Written as `streamnumber` and as `streamprofile`.
    pub stream: Option<u8>,
    /// `f=`
    pub parameters: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GbPurpose {
    Play,
    Talk,
    Playback,
    Download,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GbTransport {
    Udp,
    /// The writer listens.
    TcpPassive,
    /// The writer connects.
    TcpActive,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GbDirection {
    Send,
    Receive,
    Both,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GbPayload {
    Ps,
    H264,
    H265,
    Alaw,
    Mulaw,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{}", text!(
    "SDP 中没有可用的 {part}，请检查对方的传输方式和编码设置",
    "the SDP has no usable {part}; check the other side's settings of transport and codec",
    part = .0
))]
pub struct GbSdpError(pub &'static str);

impl GbTransport {
    /// What the other side does.
    pub fn opposite(self) -> Self {
        match self {
            Self::Udp => Self::Udp,
            Self::TcpPassive => Self::TcpActive,
            Self::TcpActive => Self::TcpPassive,
        }
    }
}

impl GbPurpose {
    const ALL: [Self; 4] = [Self::Play, Self::Talk, Self::Playback, Self::Download];

    fn word(self) -> &'static str {
        match self {
            Self::Play => "Play",
            Self::Talk => "Talk",
            Self::Playback => "Playback",
            Self::Download => "Download",
        }
    }
}

impl GbPayload {
    const ALL: [Self; 5] = [Self::Ps, Self::H264, Self::H265, Self::Alaw, Self::Mulaw];

    /// Its name in `a=rtpmap`, and its clock.
    fn encoding(self) -> (&'static str, u32) {
        match self {
            Self::Ps => ("PS", 90_000),
            Self::H264 => ("H264", 90_000),
            Self::H265 => ("H265", 90_000),
            Self::Alaw => ("PCMA", 8_000),
            Self::Mulaw => ("PCMU", 8_000),
        }
    }
}

/// The session's lines, and those of one medium: the picture if there is one.
struct SdpLines<'a> {
    all: Vec<&'a str>,
    /// The medium's, then the session's.
    own: Vec<&'a str>,
}

fn after<'a>(lines: &[&'a str], prefix: &str) -> Option<&'a str> {
    lines.iter().copied().find_map(|line| line.strip_prefix(prefix)).map(str::trim)
}

impl<'a> SdpLines<'a> {
    fn new(text: &'a str) -> Option<Self> {
        let all: Vec<&str> = text.lines().map(str::trim).collect();
        let find = |prefix: &str| all.iter().position(|line| line.starts_with(prefix));
        let (first, chosen) = (find("m=")?, find("m=video").or_else(|| find("m=audio"))?);
        let rest = all[chosen + 1..].iter().take_while(|line| !line.starts_with("m="));
        let own = all[chosen..=chosen].iter().chain(rest).chain(&all[..first]).copied().collect();
        Some(Self { all, own })
    }

    fn format(&self, word: &str) -> Option<(u8, GbPayload)> {
        let number = word.parse::<u8>().ok().filter(|number| *number < 128)?;
        let payload = match (after(&self.own, &format!("a=rtpmap:{number} ")), number) {
            (Some(map), _) => {
                let name = map.split('/').next()?;
                GbPayload::ALL
                    .into_iter()
                    .find(|one| one.encoding().0.eq_ignore_ascii_case(name))?
            }
            (None, 0) => GbPayload::Mulaw,
            (None, 8) => GbPayload::Alaw,
            (None, 96) => GbPayload::Ps,
            (None, _) => return None,
        };
        Some((number, payload))
    }

    fn transport(&self, protocol: &str) -> GbTransport {
        let is_tcp = protocol.to_ascii_uppercase().contains("TCP");
        match (is_tcp, after(&self.own, "a=setup:"), self.direction()) {
            (false, ..) => GbTransport::Udp,
            (true, Some("active"), _) => GbTransport::TcpActive,
            (true, Some(_), _) => GbTransport::TcpPassive,
            // Where nothing is said, a sender connects.
            (true, None, GbDirection::Send) => GbTransport::TcpActive,
            (true, None, _) => GbTransport::TcpPassive,
        }
    }

    fn direction(&self) -> GbDirection {
        let said = self.own.iter().find_map(|line| match *line {
            "a=sendonly" => Some(GbDirection::Send),
            "a=recvonly" => Some(GbDirection::Receive),
            "a=sendrecv" => Some(GbDirection::Both),
            _ => None,
        });
        said.unwrap_or(GbDirection::Both)
    }
}

impl GbSdp {
    /// Asks for a live picture. The main stream is not named, for old devices know no other.
    pub fn live_offer(
        owner: GbId,
        address: SocketAddr,
        transport: GbTransport,
        ssrc: u32,
        stream: u8,
    ) -> Self {
        Self {
            owner: Some(owner),
            purpose: GbPurpose::Play,
            is_video: true,
            address,
            transport,
            direction: GbDirection::Receive,
            formats: vec![(96, GbPayload::Ps)],
            ssrc: Some(ssrc),
            stream: (stream > 0).then_some(stream),
            parameters: None,
        }
    }

    /// Agrees to send: PS to a platform that asks for a live picture, or sound to a device that
    /// fetches a broadcast, as bare G.711 if it takes that. `None` if we cannot send what it wants.
    pub fn answer(&self, owner: GbId, address: SocketAddr) -> Option<Self> {
        let is_live = matches!(self.purpose, GbPurpose::Play | GbPurpose::Talk);
        if !is_live || self.direction == GbDirection::Send {
            return None;
        }
        let offered = |wanted| self.formats.iter().copied().find(|format| format.1 == wanted);
        let bare = offered(GbPayload::Alaw).or_else(|| offered(GbPayload::Mulaw));
        let format = bare.filter(|_| !self.is_video).or_else(|| offered(GbPayload::Ps))?;
        Some(Self {
            owner: Some(owner),
            address,
            transport: self.transport.opposite(),
            direction: GbDirection::Send,
            formats: vec![format],
            // No picture; G.711 at 64 kbit/s and 8 kHz.
            parameters: (!self.is_video).then(|| "v/////a/1/8/1".to_owned()),
            ..*self
        })
    }

    pub fn read(bytes: &[u8]) -> Result<Self, GbSdpError> {
        if bytes.len() > GB_SDP_MAX {
            return Err(GbSdpError("Content-Length"));
        }
        let text = String::from_utf8_lossy(bytes).replace('\0', "");
        let lines = SdpLines::new(&text).ok_or(GbSdpError("m="))?;
        let medium: Vec<&str> = after(&lines.own, "m=").unwrap_or("").split_whitespace().collect();
        let [kind, port, protocol, numbers @ ..] = medium.as_slice() else {
            return Err(GbSdpError("m="));
        };
        let port = port.parse::<u16>().map_err(|_| GbSdpError("m="))?;
        let host = |prefix: &str| -> Option<IpAddr> {
            after(&lines.own, prefix)?.split_whitespace().next_back()?.parse().ok()
        };
        let host = host("c=").or_else(|| host("o=")).ok_or(GbSdpError("c="))?;
        let formats: Vec<_> =
            numbers.iter().take(FORMATS_MAX).filter_map(|word| lines.format(word)).collect();
        if formats.is_empty() {
            return Err(GbSdpError("a=rtpmap"));
        }
        let name = after(&lines.own, "s=").unwrap_or("");
        let purpose = GbPurpose::ALL.into_iter().find(|one| one.word().eq_ignore_ascii_case(name));
        let stream =
            after(&lines.own, "a=streamnumber:").or_else(|| after(&lines.own, "a=streamprofile:"));
        Ok(Self {
            owner: after(&lines.own, "o=").and_then(|line| GbId::parse(line.split(' ').next()?)),
            // Devices put their own name there.
            purpose: purpose.unwrap_or(GbPurpose::Play),
            is_video: *kind == "video",
            address: SocketAddr::new(host, port),
            transport: lines.transport(protocol),
            direction: lines.direction(),
            formats,
            ssrc: after(&lines.all, "y=").and_then(|digits| digits.parse().ok()),
            stream: stream.and_then(|digits| digits.parse().ok()),
            parameters: after(&lines.all, "f=").map(printable).filter(|text| !text.is_empty()),
        })
    }

    pub fn write(&self) -> String {
        let family = if self.address.is_ipv4() { "IP4" } else { "IP6" };
        let host = format!("IN {family} {}", self.address.ip());
        let owner = self.owner.map_or_else(|| "-".to_owned(), |id| id.to_string());
        let kind = if self.is_video { "video" } else { "audio" };
        let (protocol, setup) = match self.transport {
            GbTransport::Udp => ("RTP/AVP", None),
            GbTransport::TcpPassive => ("TCP/RTP/AVP", Some("passive")),
            GbTransport::TcpActive => ("TCP/RTP/AVP", Some("active")),
        };
        let numbers: Vec<String> = self.formats.iter().map(|format| format.0.to_string()).collect();
        let direction = match self.direction {
            GbDirection::Send => "sendonly",
            GbDirection::Receive => "recvonly",
            GbDirection::Both => "sendrecv",
        };
        let mut lines = vec![
            format!(
                "v=0\r\no={owner} 0 0 {host}\r\ns={}\r\nc={host}\r\nt=0 0",
                self.purpose.word()
            ),
            format!("m={kind} {} {protocol} {}", self.address.port(), numbers.join(" ")),
            format!("a={direction}"),
        ];
        for (number, payload) in &self.formats {
            let (name, clock) = payload.encoding();
            lines.push(format!("a=rtpmap:{number} {name}/{clock}"));
        }
        lines.extend(setup.map(|role| format!("a=setup:{role}\r\na=connection:new")));
        lines.extend(self.stream.map(|n| format!("a=streamnumber:{n}\r\na=streamprofile:{n}")));
        lines.extend(self.ssrc.map(|ssrc| format!("y={ssrc:010}")));
        lines.extend(self.parameters.as_deref().map(|text| format!("f={}", printable(text))));
        lines.push(String::new());
        lines.join("\r\n")
    }
}

fn printable(text: &str) -> String {
    text.chars().filter(char::is_ascii_graphic).take(64).collect()
}
