//! Finding frames in a stream of bytes, and writing their answers (§6.2 to §6.5).

use std::ops::Range;

use crc::{CRC_16_MODBUS, Crc};

use crate::civil_time::CivilTime;

/// Sent with its high byte first, unlike in Modbus.
const CHECKSUM: Crc<u16> = Crc::<u16>::new(&CRC_16_MODBUS);
const STX: u8 = 0x02;
const ETX: u8 = 0x03;
const EOT: u8 = 0x04;
const ENQ: u8 = 0x05;
const ACK: u8 = 0x06;
const NAK: u8 = 0x15;
const SYN: u8 = 0x16;
const ETB: u8 = 0x17;
const ESC: u8 = 0x1b;
/// Centre, station, password, function and length.
const HEADER_BYTES: usize = 11;
/// A packet of a long message may be longer than the 4,095 bytes of other frames.
const BODY_MAX_BYTES: usize = 8_192;
const DOWNLINK: u16 = 0x8000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Coding {
    Binary,
    Ascii,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Address(pub [u8; 5]);

/// What a frame is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Function(pub u8);

/// One from a station, with a right checksum.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Frame {
    pub coding: Coding,
    pub centre: u8,
    pub station: Address,
    pub password: u16,
    pub function: Function,
    /// For a long message (mode M3): how many packets it has, and which this is, from 1.
    pub packet: Option<(u16, u16)>,
    pub body: Vec<u8>,
    /// The station waits for an answer and sends nothing more.
    pub is_last: bool,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FrameFault {
    Checksum,
    /// It does not end where its length says.
    Length,
}

/// What comes next in a stream.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Found {
    Frame(Frame, Range<usize>),
    /// Look on behind the first byte of the range: a sound frame may begin inside it.
    Broken(Address, FrameFault, Range<usize>),
    /// So many bytes are no part of any frame; the rest may begin one.
    Nothing(usize),
}

impl Function {
    pub const KEEP_ALIVE: Self = Self(0x2f);
    pub const TEST: Self = Self(0x30);
    /// One element at even steps of time.
    pub const EVEN_STEPS: Self = Self(0x31);
    pub const PICTURE: Self = Self(0x36);
    pub const SET_CLOCK: Self = Self(0x4a);
}

impl std::fmt::Display for Address {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02X}"))
    }
}

impl Address {
    /// How it may stand in a station book. Behind an area code, the last two bytes are a binary
    /// number, which some write in decimal.
    pub fn spellings(self) -> Vec<String> {
        let ([first, .., high, low], plain) = (self.0, self.to_string());
        let (area, number) = (&plain[..6], u16::from_be_bytes([high, low]));
        match first {
            0 => vec![plain.clone(), plain[2..].to_owned()],
            _ => vec![plain.clone(), format!("{area}{number:05}"), format!("{area}{number:06}")],
        }
    }
}

pub(super) fn from_hex(text: &[u8]) -> Option<Vec<u8>> {
    let digit = |byte: &u8| char::from(*byte).to_digit(16).and_then(|one| u8::try_from(one).ok());
    let (pairs, []) = text.as_chunks::<2>() else { return None };
    pairs.iter().map(|[high, low]| Some(digit(high)? << 4 | digit(low)?)).collect()
}

impl Coding {
    fn start(self) -> &'static [u8] {
        match self {
            Self::Binary => &[0x7e, 0x7e],
            Self::Ascii => &[0x01],
        }
    }

    /// How many bytes on the wire encode one byte.
    pub(super) fn width(self) -> usize {
        match self {
            Self::Binary => 1,
            Self::Ascii => 2,
        }
    }

    pub(super) fn read(self, wire: &[u8]) -> Option<Vec<u8>> {
        match self {
            Self::Binary => Some(wire.to_vec()),
            Self::Ascii => from_hex(wire),
        }
    }

    fn write(self, bytes: &[u8]) -> Vec<u8> {
        match self {
            Self::Binary => bytes.to_vec(),
            Self::Ascii => {
                bytes.iter().flat_map(|byte| format!("{byte:02X}").into_bytes()).collect()
            }
        }
    }
}

enum Attempt {
    Whole(Frame, usize),
    Broken(Address, FrameFault, usize),
    Short(Option<Address>),
    NoFrame,
}

/// Reads a frame that would begin with the first byte.
fn attempt(bytes: &[u8]) -> Attempt {
    let begins =
        |one: &Coding| bytes.iter().zip(one.start()).all(|(found, wanted)| found == wanted);
    let Some(coding) = [Coding::Binary, Coding::Ascii].into_iter().find(begins) else {
        return Attempt::NoFrame;
    };
    let body_at = coding.start().len() + HEADER_BYTES * coding.width() + 1;
    let Some([header @ .., opening]) = bytes.get(coding.start().len()..body_at) else {
        return Attempt::Short(None);
    };
    let header = coding.read(header).filter(|_| [STX, SYN].contains(opening));
    let Some(&[centre, a, b, c, d, e, p1, p2, function, l1, l2]) = header.as_deref() else {
        return Attempt::NoFrame;
    };
    let (station, length) = (Address([a, b, c, d, e]), usize::from(u16::from_be_bytes([l1, l2])));
    if !(1..=BODY_MAX_BYTES).contains(&length) {
        return Attempt::NoFrame;
    }
    let (end_at, whole) = (body_at + length, body_at + length + 1 + 2 * coding.width());
    let Some([end, checksum @ ..]) = bytes.get(end_at..whole) else {
        return Attempt::Short(Some(station));
    };
    if ![ETX, ETB].contains(end) {
        return Attempt::Broken(station, FrameFault::Length, whole);
    }
    if coding.read(checksum).as_deref() != Some(&CHECKSUM.checksum(&bytes[..=end_at]).to_be_bytes())
    {
        return Attempt::Broken(station, FrameFault::Checksum, whole);
    }
    let (mut body, mut packet) = (&bytes[body_at..end_at], None);
    if *opening == SYN {
        let counts = body.get(..3 * coding.width()).and_then(|counts| coding.read(counts));
        let Some(&[a, b, c]) = counts.as_deref() else {
            return Attempt::Broken(station, FrameFault::Length, whole);
        };
        packet = Some((u16::from_be_bytes([a, b]) >> 4, u16::from_be_bytes([b, c]) & 0xfff));
        body = &body[3 * coding.width()..];
    }
    let (password, function) = (u16::from_be_bytes([p1, p2]), Function(function));
    let (body, is_last) = (body.to_vec(), *end == ETX);
    Attempt::Whole(
        Frame { coding, centre, station, password, function, packet, body, is_last },
        whole,
    )
}

/// The next frame of a stream. One whose length promises more than has come is given up as soon as
/// a whole frame follows it, or when `is_over` says that nothing more will come.
pub fn find(bytes: &[u8], is_over: bool) -> Found {
    let mut waiting: Option<(usize, Option<Address>)> = None;
    for at in 0..bytes.len() {
        match (attempt(&bytes[at..]), waiting) {
            (Attempt::Whole(..), Some((from, Some(station)))) => {
                return Found::Broken(station, FrameFault::Length, from..at);
            }
            (Attempt::Whole(frame, length), _) => return Found::Frame(frame, at..at + length),
            (Attempt::Broken(station, fault, length), None) => {
                return Found::Broken(station, fault, at..at + length);
            }
            (Attempt::Short(station), None) => waiting = Some((at, station)),
            _ => {}
        }
    }
    match waiting {
        Some((from, Some(station))) if is_over => {
            Found::Broken(station, FrameFault::Length, from..bytes.len())
        }
        Some((from, _)) if !is_over => Found::Nothing(from),
        _ => Found::Nothing(bytes.len()),
    }
}

impl Frame {
    /// Stations set their clocks by the time in it.
    fn downlink(
        &self,
        serial: u16,
        now: CivilTime,
        packet: Option<(u16, u16)>,
        end: u8,
    ) -> Vec<u8> {
        let (year, fields) = now.fields();
        let fields = [u8::try_from(year.rem_euclid(100)).unwrap_or(0)].into_iter().chain(fields);
        let counts =
            packet.map(|(total, nth)| (u32::from(total) << 12 | u32::from(nth)).to_be_bytes());
        let mut body: Vec<u8> = counts.iter().flat_map(|counts| &counts[1..]).copied().collect();
        body.extend(
            serial
                .to_be_bytes()
                .into_iter()
                .chain(fields.map(|one| ((one / 10) << 4) | (one % 10))),
        );
        let body = self.coding.write(&body);
        let length = (DOWNLINK | body.len() as u16).to_be_bytes();
        let password = self.password.to_be_bytes();
        let header =
            [&self.station.0[..], &[self.centre], &password, &[self.function.0], &length].concat();
        let opening = if packet.is_some() { SYN } else { STX };
        let bytes =
            [self.coding.start(), &self.coding.write(&header), &[opening], &body, &[end]].concat();
        [bytes.as_slice(), &self.coding.write(&CHECKSUM.checksum(&bytes).to_be_bytes())].concat()
    }

    /// Confirms it, or the whole message that it completes.
    pub fn answer(&self, serial: u16, now: CivilTime) -> Vec<u8> {
        let whole = self.packet.map(|(total, _)| (total, total));
        self.downlink(serial, now, whole, if self.is_last || whole.is_some() { EOT } else { ACK })
    }

    /// Confirms it and keeps the station on the line, and then tells it to set its clock.
    pub fn answer_and_set_clock(&self, serial: u16, now: CivilTime) -> [Vec<u8>; 2] {
        let whole = self.packet.map(|(total, _)| (total, total));
        let command = Self { function: Function::SET_CLOCK, body: Vec::new(), ..*self };
        // What the centre begins has the serial number 0.
        [self.downlink(serial, now, whole, ESC), command.downlink(0, now, None, ENQ)]
    }

    /// Asks for a packet of its message again.
    pub fn ask_again(&self, serial: u16, now: CivilTime, missing: u16) -> Vec<u8> {
        self.downlink(serial, now, self.packet.map(|(total, _)| (total, missing)), NAK)
    }
}
