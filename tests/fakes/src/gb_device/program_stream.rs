//! MPEG-2 program stream in RTP (ISO/IEC 13818-1, 2.5), laid out as cameras do it: a packet for
//! each NAL unit, a time only on a frame's first, and sound without a pack header of its own.

use crate::picture::{FPS, units};

const RTP_PAYLOAD_MAX: usize = 1_400;
const PES_PAYLOAD_MAX: usize = 5_000;
/// A camera's clock does not begin at 0.
const FIRST_TICKS: u64 = 3_000_000_000;
const SOUND_PACKET_TICKS: u64 = 1_800;
const SYSTEM_HEADER: [u8; 12] =
    [0x81, 0x47, 0xaf, 0x04, 0xe1, 0x7f, 0xe0, 0xe0, 0x80, 0xc0, 0xc0, 0x08];

pub(crate) struct Packer {
    ssrc: u32,
    is_h265: bool,
    has_private_packets: bool,
    sequence: u16,
}

fn packet(stream: u8, body: &[u8]) -> Vec<u8> {
    [&[0, 0, 1, stream][..], &(body.len() as u16).to_be_bytes(), body].concat()
}

fn pes(stream: u8, ticks: Option<u64>, payload: &[u8]) -> Vec<u8> {
    let head = match ticks {
        Some(ticks) => {
            let parts = ((ticks >> 30) & 7, (ticks >> 15) & 0x7fff, ticks & 0x7fff);
            let time = 0x21_0001_0001 | (parts.0 << 33) | (parts.1 << 17) | (parts.2 << 1);
            [&[0x8c, 0x80, 7][..], &time.to_be_bytes()[3..], &[0xff, 0xfc]].concat()
        }
        None => vec![0x8c, 0, 2, 0xff, 0xfc],
    };
    packet(stream, &[&head, payload].concat())
}

fn crc(bytes: &[u8]) -> u32 {
    bytes.iter().fold(u32::MAX, |crc, byte| {
        let shift = |crc: u32, _| (crc << 1) ^ if crc >> 31 == 1 { 0x04c1_1db7 } else { 0 };
        (0..8).fold(crc ^ (u32::from(*byte) << 24), shift)
    })
}

impl Packer {
    pub(crate) fn new(ssrc: u32, is_h265: bool, has_private_packets: bool) -> Self {
        // The sequence number soon wraps.
        Self { ssrc, is_h265, has_private_packets, sequence: u16::MAX - 20 }
    }

    /// The RTP packets of one frame and its sound.
    pub(crate) fn pack(&mut self, nth: u32, frame: &[u8], sound: &[Vec<u8>]) -> Vec<Vec<u8>> {
        let ticks = FIRST_TICKS + u64::from(nth) * u64::from(90_000 / FPS);
        let (mut pack, units) = (self.pack_header(nth, ticks), units(frame));
        let first_set = if self.is_h265 { 0x40 } else { 0x67 };
        if units.iter().any(|unit| unit.get(4) == Some(&first_set)) {
            pack.extend(packet(0xbb, &SYSTEM_HEADER));
            pack.extend(self.stream_map());
        }
        let mut time = Some(ticks);
        for part in units.iter().flat_map(|unit| unit.chunks(PES_PAYLOAD_MAX)) {
            pack.extend(pes(0xe0, time.take(), part));
        }
        if self.has_private_packets {
            // Its payload looks like the start of a key frame.
            pack.extend(pes(0xbd, Some(ticks), &[0, 2, 0, 0, 1, 0x65, 0, 0, 1, 0xe0, 0xff, 0xff]));
        }
        let mut packets = self.rtp(ticks, &pack);
        for (nth, sound) in (0..).zip(sound) {
            let ticks = ticks + nth * SOUND_PACKET_TICKS;
            packets.extend(self.rtp(ticks, &pes(0xc0, Some(ticks), sound)));
        }
        packets
    }

    fn pack_header(&self, nth: u32, ticks: u64) -> Vec<u8> {
        let parts = ((ticks >> 30) & 7, (ticks >> 15) & 0x7fff, ticks & 0x7fff);
        let clock = 0x4400_0400_0401 | (parts.0 << 43) | (parts.1 << 27) | (parts.2 << 11);
        let stuffing = match self.has_private_packets {
            true => [&[0xfe, 0xff, 0xff][..], &nth.to_be_bytes()].concat(),
            false => vec![0xf8],
        };
        [&[0, 0, 1, 0xba][..], &clock.to_be_bytes()[2..], &[0x02, 0x8f, 0x5f], &stuffing].concat()
    }

    fn stream_map(&self) -> Vec<u8> {
        let video = if self.is_h265 { 0x24 } else { 0x1b };
        let body = [0xe0, 0xff, 0, 0, 0, 8, video, 0xe0, 0, 0, 0x90, 0xc0, 0, 0, 0, 0, 0, 0];
        let mut map = packet(0xbc, &body);
        map.truncate(map.len() - 4);
        map.extend(crc(&map).to_be_bytes());
        map
    }

    fn rtp(&mut self, ticks: u64, bytes: &[u8]) -> Vec<Vec<u8>> {
        let count = bytes.len().div_ceil(RTP_PAYLOAD_MAX);
        let packets = (1..).zip(bytes.chunks(RTP_PAYLOAD_MAX)).map(|(nth, payload)| {
            self.sequence = self.sequence.wrapping_add(1);
            let start = [0x80, if nth == count { 0x80 | 96 } else { 96 }];
            let (sequence, time) = (self.sequence.to_be_bytes(), (ticks as u32).to_be_bytes());
            [&start[..], &sequence, &time, &self.ssrc.to_be_bytes(), payload].concat()
        });
        packets.collect()
    }
}
