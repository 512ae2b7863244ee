//! A call's samples as the packets that a device asked for.

use weir_gb28181::mux::{GbRtpPacker, PsMuxer, RTP_PAYLOAD_MAX};
use weir_gb28181::platform::TalkMedia;
use weir_gb28181::sdp::{GbPayload, GbTransport};
use weir_media::rtp::g711;
use weir_media_rules::video::UnitCodec;

const SAMPLES_PER_MS: usize = 8;

pub(super) struct TalkPacker {
    rtp: GbRtpPacker,
    /// `None`: bare G.711.
    muxer: Option<PsMuxer>,
    encode: fn(i16) -> u8,
    packet_samples: usize,
    waiting: Vec<u8>,
    sent_samples: u64,
}

impl TalkPacker {
    /// `ssrc` counts if the device has named none.
    pub(super) fn new(media: &TalkMedia, ssrc: u32) -> Self {
        let (payload_type, payload) = media.format;
        let (ssrc, is_tcp) = (media.ssrc.unwrap_or(ssrc), media.transport != GbTransport::Udp);
        let packet_samples = usize::from(media.packet_ms) * SAMPLES_PER_MS;
        Self {
            rtp: GbRtpPacker { payload_type, ssrc, sequence: 0, is_tcp },
            muxer: PsMuxer::new(&[UnitCodec::Alaw]).filter(|_| payload == GbPayload::Ps),
            encode: if payload == GbPayload::Mulaw { g711::mu_encode } else { g711::a_encode },
            packet_samples: packet_samples.clamp(SAMPLES_PER_MS, RTP_PAYLOAD_MAX),
            waiting: Vec::new(),
            sent_samples: 0,
        }
    }

    /// The packets that these samples fill. The rest waits for the next ones.
    pub(super) fn pack(&mut self, samples: &[i16]) -> Vec<Vec<u8>> {
        self.waiting.extend(samples.iter().copied().map(self.encode));
        let mut packets = Vec::new();
        while self.waiting.len() >= self.packet_samples {
            let sound: Vec<u8> = self.waiting.drain(..self.packet_samples).collect();
            packets.extend(match &mut self.muxer {
                None => self.rtp.g711(self.sent_samples, &sound, sound.len()),
                Some(muxer) => {
                    let ticks = self.sent_samples * 90 / SAMPLES_PER_MS as u64;
                    let pack = muxer.pack(UnitCodec::Alaw, false, ticks, &sound);
                    self.rtp.program(ticks, &pack.unwrap_or_default())
                }
            });
            self.sent_samples += sound.len() as u64;
        }
        packets
    }
}
