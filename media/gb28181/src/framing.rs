//! The RTP packets in what a device sends to a media port.

use std::collections::VecDeque;

const UNPROVEN_MAX: usize = 4;
/// So many bytes, for so long, without a packet of the stream among them, are a broken stream.
const NOISE_BYTES_MAX: usize = 4_096;
const NOISE_TIMEOUT_MS: u64 = 2_000;

/// Takes a whole packet off the front of a TCP stream (RFC 4571 §2). Some devices put `$` and a
/// channel before the length, as RTSP does; then the third byte cannot begin RTP.
pub fn take_frame<'a>(bytes: &mut &'a [u8]) -> Option<&'a [u8]> {
    let framed = match *bytes {
        [b'$', _, 0..0x80, ..] => bytes.get(2..)?,
        plain => plain,
    };
    let (length, rest) = framed.split_first_chunk()?;
    let (frame, rest) = rest.split_at_checked(usize::from(u16::from_be_bytes(*length)))?;
    *bytes = rest;
    Some(frame)
}

/// RTCP may share the port (RFC 5761 §4).
fn is_rtcp(packet: &[u8]) -> bool {
    matches!(packet, [0x80..0xc0, 192..=223, ..])
}

/// `None` for what is not RTP.
pub fn ssrc_of(packet: &[u8]) -> Option<u32> {
    let &[first, .., a, b, c, d] = packet.first_chunk::<12>()?;
    (first >> 6 == 2 && !is_rtcp(packet)).then_some(u32::from_be_bytes([a, b, c, d]))
}

#[derive(Debug, PartialEq, Eq)]
pub enum PacketVerdict {
    /// `held` is the packet of this SSRC that came before, and goes first.
    Stream {
        ssrc: u32,
        held: Option<Vec<u8>>,
    },
    Skipped,
    Garbled,
}

/// A quarter of all noise looks like RTP, so an SSRC counts only from its second packet on
/// (RFC 3550 §6.2.1).
#[derive(Debug, Default)]
pub struct PacketSieve {
    proven: Option<u32>,
    unproven: VecDeque<(u32, Vec<u8>)>,
    /// Since when nothing but noise has come, and how many bytes of it.
    noise: Option<(u64, usize)>,
}

impl PacketSieve {
    pub fn judge(&mut self, now_ms: u64, packet: &[u8]) -> PacketVerdict {
        if is_rtcp(packet) {
            return PacketVerdict::Skipped;
        }
        if let Some(ssrc) = ssrc_of(packet) {
            let place = self.unproven.iter().position(|(other, _)| *other == ssrc);
            let held = place.and_then(|place| self.unproven.remove(place)).map(|(_, held)| held);
            if held.is_some() || self.proven == Some(ssrc) {
                (self.proven, self.noise) = (Some(ssrc), None);
                return PacketVerdict::Stream { ssrc, held };
            }
            self.unproven.truncate(UNPROVEN_MAX - 1);
            self.unproven.push_front((ssrc, packet.to_vec()));
        }
        let (since_ms, bytes) = self.noise.get_or_insert((now_ms, 0));
        *bytes = bytes.saturating_add(packet.len());
        let has_lasted = now_ms.saturating_sub(*since_ms) >= NOISE_TIMEOUT_MS;
        if has_lasted && *bytes > NOISE_BYTES_MAX {
            return PacketVerdict::Garbled;
        }
        PacketVerdict::Skipped
    }
}

#[cfg(test)]
mod tests {
    use proptest::collection::vec;
    use proptest::prelude::*;

    use super::*;

    fn rtp(ssrc: u8, length: usize) -> Vec<u8> {
        [vec![0x80, 96, 0, 0, 0, 0, 0, 0, 0, 0, 0, ssrc], vec![b'$'; length - 12]].concat()
    }

    fn frames(stream: &[u8], piece_bytes: usize) -> Vec<Vec<u8>> {
        let (mut unread, mut frames) = (Vec::new(), Vec::new());
        for piece in stream.chunks(piece_bytes) {
            unread.extend_from_slice(piece);
            let mut rest = unread.as_slice();
            frames.extend(std::iter::from_fn(|| take_frame(&mut rest)).map(<[u8]>::to_vec));
            let taken = unread.len() - rest.len();
            unread.drain(..taken);
        }
        frames
    }

    #[test]
    fn a_slow_stream_loses_no_packet_and_is_not_called_garbled() {
        let (mut sieve, packet) = (PacketSieve::default(), rtp(7, 9_000));
        assert_eq!(sieve.judge(0, &packet), PacketVerdict::Skipped);
        assert_eq!(sieve.judge(4_000, &[0x80, 200, 0, 0]), PacketVerdict::Skipped);
        let held = Some(packet.clone());
        assert_eq!(sieve.judge(5_000, &packet), PacketVerdict::Stream { ssrc: 7, held });
        assert_eq!(sieve.judge(9_000, &[0; 9_000]), PacketVerdict::Skipped);
        assert_eq!(sieve.judge(12_000, &packet), PacketVerdict::Stream { ssrc: 7, held: None });
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        /// The lengths from 0x2400 on begin with `$` themselves.
        #[test]
        fn packets_come_whole_in_either_framing_and_any_pieces(
            sent in vec(
                (prop_oneof![12..1_500_usize, 0x2400..0x2500_usize], any::<Option<u8>>()),
                1..6,
            ),
            piece_bytes in prop_oneof![1..5_usize, 5..3_000_usize],
        ) {
            let mut stream = Vec::new();
            for (length, channel) in &sent {
                stream.extend(channel.iter().flat_map(|channel| [b'$', *channel]));
                stream.extend(u16::try_from(*length).unwrap().to_be_bytes());
                stream.extend(rtp(1, *length));
            }
            let packets: Vec<_> = sent.iter().map(|(length, _)| rtp(1, *length)).collect();
            prop_assert_eq!(frames(&stream, piece_bytes), packets);
        }

        #[test]
        fn any_bytes_are_cut_alike_in_any_pieces(
            stream in vec(prop_oneof![Just(b'$'), Just(0_u8), 0..8_u8, any::<u8>()], 0..300),
            piece_bytes in 1..20_usize,
        ) {
            prop_assert_eq!(frames(&stream, piece_bytes), frames(&stream, 300));
        }

        #[test]
        fn noise_is_called_garbled_and_never_a_stream(heads in vec(any::<[u8; 12]>(), 100)) {
            let (mut sieve, mut is_garbled) = (PacketSieve::default(), false);
            for (head, nth) in heads.iter().zip(0..) {
                match sieve.judge(nth * 40, &head.repeat(50)) {
                    PacketVerdict::Stream { .. } => prop_assert!(false, "a stream at {}", nth),
                    verdict => is_garbled |= verdict == PacketVerdict::Garbled,
                }
            }
            prop_assert!(is_garbled);
        }
    }
}
