//! What comes over an RTSP connection, cut into answers, requests and packets (RFC 2326
//! §4 to §7 and §10.12). It keeps no more than one of them, and refuses lengths that no
//! camera needs.

use super::failure::RtspFailure;

/// Longest head of a message, and longest description.
const HEAD_MAX: usize = 16 << 10;
const BODY_MAX: usize = 64 << 10;
/// Most that is passed over before a packet or a message begins: as long as one packet can be.
const RUBBISH_MAX: usize = 64 << 10;
/// How messages begin: answers, and what a camera may ask (RFC 2326 §10).
const BEGINNINGS: [&[u8]; 7] = [
    b"RTSP/",
    b"OPTIONS ",
    b"ANNOUNCE ",
    b"REDIRECT ",
    b"TEARDOWN ",
    b"GET_PARAMETER ",
    b"SET_PARAMETER ",
];

#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum RtspItem {
    /// An interleaved packet with its channel number.
    Packet(u8, Vec<u8>),
    Answer(Answer),
    /// The camera wants something.
    Request {
        method: String,
        number: String,
    },
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Answer {
    pub(super) status: u16,
    pub(super) reason: String,
    headers: Vec<(String, String)>,
    pub(super) body: String,
}

impl Answer {
    pub(super) fn all<'a>(&'a self, name: &'a str) -> impl Iterator<Item = &'a str> {
        let named = self.headers.iter().filter(move |(one, _)| one.eq_ignore_ascii_case(name));
        named.map(|(_, value)| value.as_str())
    }

    pub(super) fn header<'a>(&'a self, name: &'a str) -> Option<&'a str> {
        self.all(name).next()
    }
}

/// Splits an RTSP byte stream into responses, requests and packets.
#[derive(Debug, Default)]
pub(super) struct Splitter {
    bytes: Vec<u8>,
    /// What was read of them.
    at: usize,
    /// It has said something that could be understood.
    met: bool,
    /// What was passed over since.
    rubbish: usize,
}

impl Splitter {
    pub(super) fn push(&mut self, bytes: &[u8]) {
        self.bytes.drain(..std::mem::take(&mut self.at));
        self.bytes.extend_from_slice(bytes);
    }

    /// `None`: more must come first.
    pub(super) fn next(&mut self) -> Result<Option<RtspItem>, RtspFailure> {
        self.pass_over()?;
        let rest = self.bytes.get(self.at..).unwrap_or_default();
        let found = match rest {
            [] => None,
            [b'$', channel, high, low, rest @ ..] => {
                let length = usize::from(u16::from_be_bytes([*high, *low]));
                rest.get(..length)
                    .map(|body| (RtspItem::Packet(*channel, body.to_vec()), length + 4))
            }
            [b'$', ..] => None,
            _ => message(rest)?,
        };
        if found.is_none() && self.at > 0 {
            // Hundreds of cameras would each keep room for the longest read.
            self.bytes = self.bytes.split_off(std::mem::take(&mut self.at).min(self.bytes.len()));
        }
        Ok(found.map(|(item, length)| {
            self.at += length;
            (self.met, self.rubbish) = (true, 0);
            item
        }))
    }

    /// To where something begins. Some cameras (Canon VB-H47) send pieces of packets between
    /// others; but who never said anything else does not speak RTSP.
    fn pass_over(&mut self) -> Result<(), RtspFailure> {
        let rest = self.bytes.get(self.at..).unwrap_or_default();
        let blank = rest.iter().take_while(|byte| matches!(byte, b'\r' | b'\n')).count();
        self.at += blank;
        let rest = rest.get(blank..).unwrap_or_default();
        if rest.is_empty() || begins(rest, self.rubbish > 0) {
            return Ok(());
        }
        let next =
            (1..rest.len()).find(|at| rest.get(*at..).is_some_and(|rest| begins(rest, true)));
        let length = next.unwrap_or(rest.len());
        self.at += length;
        self.rubbish += length;
        if self.met && self.rubbish <= RUBBISH_MAX { Ok(()) } else { Err(RtspFailure::Garbled) }
    }
}

/// Whether a packet or a message begins here, as far as it came. `doubtful`: after rubbish, in
/// which any byte may stand.
fn begins(rest: &[u8], doubtful: bool) -> bool {
    match rest {
        // RTP and RTCP are of version 2 (RFC 3550 §5.1, §6.4.1).
        [b'$', _, _, _, first, ..] => !doubtful || first >> 6 == 2,
        [b'$', ..] => true,
        _ => BEGINNINGS.iter().any(|one| one.iter().zip(rest).all(|(one, byte)| one == byte)),
    }
}

/// Where the head ends and the body begins: some cameras write bare line feeds.
fn head_end(rest: &[u8]) -> Option<(usize, usize)> {
    let lines = rest.iter().enumerate().filter(|(_, byte)| **byte == b'\n').map(|(at, _)| at);
    lines.into_iter().find_map(|at| match rest.get(at + 1..) {
        Some([b'\n', ..]) => Some((at, at + 2)),
        Some([b'\r', b'\n', ..]) => Some((at, at + 3)),
        _ => None,
    })
}

/// A whole message and its length.
fn message(rest: &[u8]) -> Result<Option<(RtspItem, usize)>, RtspFailure> {
    let Some((head, body)) = head_end(rest) else {
        return if rest.len() > HEAD_MAX { Err(RtspFailure::Garbled) } else { Ok(None) };
    };
    let text = String::from_utf8_lossy(rest.get(..head).unwrap_or_default());
    let mut lines = text.lines();
    let first = lines.next().unwrap_or_default();
    let header = |line: &str| {
        let (name, value) = line.split_once(':')?;
        Some((name.trim().to_owned(), value.trim().to_owned()))
    };
    let mut answer = Answer { headers: lines.filter_map(header).collect(), ..Answer::default() };
    let length = match answer.header("Content-Length") {
        Some(length) => length.parse().ok().filter(|length| *length <= BODY_MAX),
        None => Some(0),
    };
    let end = body + length.ok_or(RtspFailure::Garbled)?;
    let Some(bytes) = rest.get(body..end) else { return Ok(None) };
    answer.body = String::from_utf8_lossy(bytes).into_owned();
    let Some(status) = first.strip_prefix("RTSP/") else {
        let method = first.split(' ').next().unwrap_or_default().to_owned();
        let number = answer.header("CSeq").unwrap_or_default().to_owned();
        return Ok(Some((RtspItem::Request { method, number }, end)));
    };
    let mut words = status.splitn(3, ' ').skip(1);
    let code = words.next().and_then(|code| code.trim().parse().ok());
    answer.status = code.ok_or(RtspFailure::Garbled)?;
    answer.reason = words.next().unwrap_or_default().trim().to_owned();
    Ok(Some((RtspItem::Answer(answer), end)))
}
