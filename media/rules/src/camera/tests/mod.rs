//! Streams as devices write them, byte by byte from their specifications. Real encoders and
//! decoders judge the same code in `weir-video` and in `make accept-video`.

mod containers;
mod converting;
mod habits;
mod holding;
mod hostile;
mod packets;
mod playing;
mod sound;
mod vp8;

use super::*;
use crate::video::{UnitCodec, UnitKind};

const MS: u64 = 1_000_000;
/// As x264 writes them for 1920×1080 High, and x265 for 3840×2160 Main.
const SPS: &str = "67640028acd940780227e5c044000003000400000300c83c60c658";
const PPS: &str = "68ce0fc8";
const VPS_265: &str = "40010c01ffff016000000300900000030000030096959409";
const SPS_265: &str =
    "420101016000000300900000030000030096a001e020021c5965654a4c2f016808000003000800000300c840";
const PPS_265: &str = "4401c172b46240";

fn hex(text: &str) -> Vec<u8> {
    let byte = |at: usize| u8::from_str_radix(&text[at..at + 2], 16).unwrap();
    (0..text.len()).step_by(2).map(byte).collect()
}

/// The first slice of a picture, behind this NAL header.
fn slice(header: &[u8], length: usize) -> Vec<u8> {
    let body = (0..length).map(|at| 0x88 | (at % 8) as u8);
    header.iter().copied().chain(body).collect()
}

fn annex_b(nals: &[&[u8]]) -> Vec<u8> {
    nals.iter().flat_map(|nal| [&[0, 0, 0, 1], *nal].concat()).collect()
}

fn rtp(number: u16, ticks: u32, marker: bool, payload: &[u8]) -> Vec<u8> {
    let head = [0x80, 96 | (u8::from(marker) << 7)];
    [&head[..], &number.to_be_bytes(), &ticks.to_be_bytes(), &[1, 2, 3, 4], payload].concat()
}

/// An unpacker, and all that it has made.
struct Bench {
    unpacker: SourceUnpacker,
    now_ms: u64,
    units: Vec<SourceUnit>,
    reports: Vec<UnpackReport>,
}

impl Bench {
    fn new(format: &SourceFormat) -> Self {
        Self {
            unpacker: SourceUnpacker::new(format),
            now_ms: 60_000,
            units: vec![],
            reports: vec![],
        }
    }

    fn rtp(codec: RtpCodec, config: Option<&str>, is_ordered: bool) -> Self {
        let tracks = vec![RtpTrack { codec, clock: 90_000, config: config.map(Into::into) }];
        Self::new(&SourceFormat::Rtp { tracks, is_ordered })
    }

    fn take(&mut self, track: u8, packet: &[u8]) {
        for one in self.unpacker.take(self.now_ms * MS, track, packet) {
            match one {
                Unpacked::Unit(unit) => self.units.push(unit),
                Unpacked::Report(report) => self.reports.push(report),
            }
        }
    }

    fn kinds(&self) -> Vec<UnitKind> {
        self.units.iter().map(|unit| unit.kind).collect()
    }
}
