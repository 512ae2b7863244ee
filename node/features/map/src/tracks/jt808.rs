//! JT/T 808 of 2013 and 2019: the frames of a vehicle's terminal, and the platform's answers.
//! Sections and tables are those of 2013. Pure: it takes bytes and returns bytes.

use chrono::{DateTime, Datelike, NaiveDateTime, Timelike};
use weir_model::geo::from_gcj02;
use weir_model::id::WallMs;

use super::report::{Fix, FixTime, PositionReport, from_beijing};

const FLAG: u8 = 0x7e;
const ESCAPE: u8 = 0x7d;
/// The longest header, body and checksum, with every byte escaped.
const FRAME_BYTES_MAX: usize = 2 * (21 + 1_023 + 1);
const PARTS_MAX: u16 = 64;

// The properties of a body (figure 2). The edition of 2019 sets a bit that was reserved.
const LENGTH_BITS: u16 = 0x03ff;
const ENCRYPTION_BITS: u16 = 0x1c00;
const PARTED_BIT: u16 = 0x2000;
const VERSIONED_BIT: u16 = 0x4000;

/// An alarm flag (table 24) that a terminal keeps set until the platform has confirmed it.
const EMERGENCY_BIT: u32 = 1;

// The status of a position (table 25).
const FIXED_BIT: u32 = 1 << 1;
const SOUTH_BIT: u32 = 1 << 2;
const WEST_BIT: u32 = 1 << 3;
/// The coordinates have passed the state's 保密插件, which makes them GCJ-02.
const OFFSET_BIT: u32 = 1 << 5;

/// What an answer has to repeat of a frame (§4.4.3).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TerminalHeader {
    message: u16,
    /// Only the edition of 2019 has it.
    version: Option<u8>,
    number: Vec<u8>,
    serial: u16,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TerminalMessage {
    /// 0x0100, with the bytes of maker, model and terminal id.
    Register(Vec<u8>),
    /// 0x0102, with the code.
    Authenticate(Vec<u8>),
    /// 0x0200, or the newest of 0x0704 with the newest emergency and the newest fix before it.
    Positions(Vec<PositionReport>),
    /// 0x0004 of 2019, by which a terminal sets its clock.
    TimeQuery,
    /// A heartbeat, a deregistration or a part of a long message, which are only acknowledged.
    Notice,
    /// 0x0001, which is not answered.
    Acknowledgement,
    Malformed,
    Unsupported,
}

/// The results of 0x8001 (table 5).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum GeneralResult {
    Success = 0,
    Failure = 1,
    Malformed = 2,
    Unsupported = 3,
    AlarmConfirmed = 4,
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PlatformAnswer {
    General(GeneralResult),
    /// This and the next two are results of 0x8100 (table 8).
    Registered {
        code: String,
    },
    VehicleTaken,
    TerminalUnknown,
    /// 0x8004 of 2019.
    Time(WallMs),
    /// 0x8203, for all of a terminal's emergency alarms.
    EmergencyConfirmed,
}

impl TerminalHeader {
    /// The terminal's number (终端手机号), without the zeros that pad it.
    pub fn number(&self) -> String {
        digits(&self.number).trim_start_matches('0').to_owned()
    }

    /// The whole frame, in the terminal's own edition.
    pub fn answer(&self, serial: u16, answer: &PlatformAnswer) -> Vec<u8> {
        let [high, low] = self.message.to_be_bytes();
        let reply = |result: &[u8]| [&self.serial.to_be_bytes()[..], result].concat();
        let (message, body): (u16, _) = match answer {
            PlatformAnswer::General(result) => (0x8001, reply(&[high, low, *result as u8])),
            PlatformAnswer::Registered { code } => {
                (0x8100, [reply(&[0]), code.clone().into()].concat())
            }
            PlatformAnswer::VehicleTaken => (0x8100, reply(&[1])),
            PlatformAnswer::TerminalUnknown => (0x8100, reply(&[4])),
            PlatformAnswer::Time(now) => (0x8004, utc_digits(*now).to_vec()),
            PlatformAnswer::EmergencyConfirmed => {
                (0x8203, [&[0, 0][..], &EMERGENCY_BIT.to_be_bytes()].concat())
            }
        };
        let properties = body.len() as u16 | self.version.map_or(0, |_| VERSIONED_BIT);
        let mut plain = [message, properties].map(u16::to_be_bytes).concat();
        plain.extend(self.version);
        plain.extend(&self.number);
        plain.extend(serial.to_be_bytes());
        plain.extend(body);
        plain.push(checksum(&plain));
        let escaped = plain.into_iter().flat_map(|byte| match byte {
            ESCAPE => vec![ESCAPE, 1],
            FLAG => vec![ESCAPE, 2],
            _ => vec![byte],
        });
        [FLAG].into_iter().chain(escaped).chain([FLAG]).collect()
    }
}

/// The parts of a long message that have come so far.
#[derive(Debug, Default)]
struct LongMessage {
    message: u16,
    parts: Vec<Option<Vec<u8>>>,
}

/// Reads one connection. What is no frame is passed over, and the terminal sends it again.
#[derive(Debug, Default)]
pub struct TerminalDecoder {
    escaped: Vec<u8>,
    long: LongMessage,
}

impl TerminalDecoder {
    pub fn feed(&mut self, bytes: &[u8]) -> Vec<(TerminalHeader, TerminalMessage)> {
        let mut found = Vec::new();
        for byte in bytes {
            if *byte == FLAG {
                let plain = unescape(&std::mem::take(&mut self.escaped));
                found.extend(plain.and_then(|plain| self.read_frame(&plain)));
            } else if self.escaped.len() <= FRAME_BYTES_MAX {
                self.escaped.push(*byte);
            }
        }
        found
    }

    fn read_frame(&mut self, plain: &[u8]) -> Option<(TerminalHeader, TerminalMessage)> {
        let (_, mut rest) = plain.split_last().filter(|_| checksum(plain) == 0)?;
        let (message, properties) = (word(&mut rest)?, word(&mut rest)?);
        let has = |bits: u16| properties & bits != 0;
        let version = if has(VERSIONED_BIT) { Some(*rest.split_off_first()?) } else { None };
        let number = rest.split_off(..if version.is_some() { 10 } else { 6 })?.to_vec();
        let header = TerminalHeader { message, version, number, serial: word(&mut rest)? };
        let part = if has(PARTED_BIT) { Some((word(&mut rest)?, word(&mut rest)?)) } else { None };
        let read = match part {
            _ if rest.len() != usize::from(properties & LENGTH_BITS) => None,
            _ if has(ENCRYPTION_BITS) => Some(TerminalMessage::Unsupported),
            Some((total, _)) if total > PARTS_MAX => Some(TerminalMessage::Unsupported),
            Some((total, index)) => self.add_part(&header, total.into(), index.into(), rest),
            None => read_body(&header, rest),
        };
        Some((header, read.unwrap_or(TerminalMessage::Malformed)))
    }

    /// `index` counts from 1 (table 3).
    fn add_part(
        &mut self,
        header: &TerminalHeader,
        total: usize,
        index: usize,
        body: &[u8],
    ) -> Option<TerminalMessage> {
        if index == 1 || (self.long.message, self.long.parts.len()) != (header.message, total) {
            self.long = LongMessage { message: header.message, parts: vec![None; total] };
        }
        *self.long.parts.get_mut(index.checked_sub(1)?)? = Some(body.to_vec());
        if self.long.parts.contains(&None) {
            return Some(TerminalMessage::Notice);
        }
        let whole: Vec<u8> = self.long.parts.drain(..).flatten().flatten().collect();
        read_body(header, &whole)
    }
}

fn read_body(header: &TerminalHeader, mut body: &[u8]) -> Option<TerminalMessage> {
    Some(match header.message {
        0x0001 => TerminalMessage::Acknowledgement,
        0x0002 | 0x0003 => TerminalMessage::Notice,
        0x0004 => TerminalMessage::TimeQuery,
        0x0100 => {
            // Many terminals still register as in 2011, with a model of 8 bytes.
            let length = match header.version {
                Some(_) => 11 + 30 + 30,
                None if body.len() < 37 => 5 + 8 + 7,
                None => 5 + 20 + 7,
            };
            TerminalMessage::Register(body.get(4..4 + length)?.to_vec())
        }
        0x0102 => {
            if header.version.is_some() {
                let length = usize::from(*body.split_off_first()?);
                body = body.get(..length)?;
            }
            TerminalMessage::Authenticate(body.split(|byte| *byte == 0).next()?.to_vec())
        }
        0x0200 => TerminalMessage::Positions(vec![read_position(body)?.report(false)]),
        0x0704 => TerminalMessage::Positions(read_batch(body)?),
        _ => TerminalMessage::Unsupported,
    })
}

/// Tables 76 and 77. No trail is kept, so only the end of a batch matters.
fn read_batch(mut body: &[u8]) -> Option<Vec<PositionReport>> {
    let (count, is_saved) = (word(&mut body)?, *body.split_off_first()? != 0);
    let mut all = Vec::new();
    for _ in 0..count {
        let length = usize::from(word(&mut body)?);
        all.push(read_position(body.split_off(..length)?)?);
    }
    all.sort_by_key(|one| one.at);
    let newest = all.pop()?.report(is_saved);
    let sos = all.iter().rfind(|one| one.is_sos && !newest.is_sos);
    let fixed = all.iter().rfind(|one| one.fix.is_some() && newest.fix.is_none());
    Some(sos.into_iter().chain(fixed).map(|one| one.report(true)).chain([newest]).collect())
}

struct TerminalPosition {
    at: Option<WallMs>,
    fix: Option<Fix>,
    is_sos: bool,
}

impl TerminalPosition {
    fn report(&self, is_saved: bool) -> PositionReport {
        let time = if is_saved { self.at.map(FixTime::Saved) } else { self.at.map(FixTime::At) };
        let time = time.unwrap_or(FixTime::Unreadable);
        PositionReport { fix: self.fix, time, is_sos: self.is_sos }
    }
}

/// Table 23. Other alarms, height, speed, direction and additional items are not read.
fn read_position(body: &[u8]) -> Option<TerminalPosition> {
    let dword = |at: usize| Some(u32::from_be_bytes(*body.get(at..)?.first_chunk()?));
    let (status, lat, lon) = (dword(4)?, dword(8)?, dword(12)?);
    let has = |bit: u32| status & bit != 0;
    let degrees = |value: u32, sign: u32| f64::from(value) / if has(sign) { -1e6 } else { 1e6 };
    let fix = Fix::new(degrees(lon, WEST_BIT), degrees(lat, SOUTH_BIT), None);
    let fix = fix.filter(|_| has(FIXED_BIT)).map(|fix| match has(OFFSET_BIT) {
        true => Fix { at: from_gcj02(fix.at), is_approximate: true, ..fix },
        false => fix,
    });
    let time = NaiveDateTime::parse_from_str(&digits(body.get(22..28)?), "%y%m%d%H%M%S");
    let is_sos = dword(0)? & EMERGENCY_BIT != 0;
    Some(TerminalPosition { at: time.ok().and_then(from_beijing), fix, is_sos })
}

fn word(bytes: &mut &[u8]) -> Option<u16> {
    Some(u16::from_be_bytes(*bytes.split_off(..2)?.first_chunk()?))
}

fn digits(bcd: &[u8]) -> String {
    bcd.iter().map(|byte| format!("{byte:02x}")).collect()
}

/// The platform tells the time in UTC, although positions bear Beijing time.
fn utc_digits(at: WallMs) -> [u8; 6] {
    let at = i64::try_from(at.0).ok().and_then(DateTime::from_timestamp_millis).unwrap_or_default();
    [at.year().unsigned_abs() % 100, at.month(), at.day(), at.hour(), at.minute(), at.second()]
        .map(|number| (number / 10 * 16 + number % 10) as u8)
}

fn checksum(bytes: &[u8]) -> u8 {
    bytes.iter().fold(0, |sum, byte| sum ^ byte)
}

/// Undoes §4.4.2.
fn unescape(escaped: &[u8]) -> Option<Vec<u8>> {
    let (mut plain, mut bytes) = (Vec::new(), escaped.iter());
    while let Some(byte) = bytes.next() {
        plain.push(match *byte {
            ESCAPE => match bytes.next()? {
                1 => ESCAPE,
                2 => FLAG,
                _ => return None,
            },
            other => other,
        });
    }
    Some(plain)
}
