//! The end of a call that only listens: G.711 comes in, and steady frames of samples come out.

use std::net::SocketAddr;

use weir_media_rules::intersite::NegotiatedAudio;
use weir_model::directory::Codec;

use super::jitter::{FRAME_SAMPLES, MixerJitterBuffer};
use super::law::Law;
use super::media_port::{MediaPort, PortKind};
use crate::packet::{self, RandomStart, RtpPacket};

/// Datagrams that are read at one tick.
const DATAGRAMS_MAX: usize = 64;
const DATAGRAM_BYTES_MAX: usize = 1_500;

/// 20 ms at 8 kHz.
pub type SoundFrame = [i16; FRAME_SAMPLES];

#[derive(Debug)]
pub(crate) struct SoundSink {
    port: MediaPort,
    buffer: MixerJitterBuffer,
    /// The numbers of the next packet that is sent.
    next: RandomStart,
}

impl SoundSink {
    pub(crate) fn new(port: MediaPort, first: RandomStart) -> Self {
        port.expect_audio();
        Self { port, buffer: MixerJitterBuffer::default(), next: first }
    }

    pub(crate) fn address(&self) -> SocketAddr {
        self.port.address()
    }

    /// To be called every 20 ms. Silence goes back, so that the call does not seem dead.
    pub(crate) fn tick(&mut self, audio: &NegotiatedAudio) -> SoundFrame {
        self.tick_with(audio.towards, audio.telephone.codec, audio.telephone.payload_type)
    }

    /// Like [`Self::tick`], for a sender with which nothing was negotiated.
    pub(crate) fn tick_with(
        &mut self,
        sender: SocketAddr,
        codec: Codec,
        payload_type: u8,
    ) -> SoundFrame {
        let law = if codec == Codec::Pcmu { Law::Mu } else { Law::A };
        let mut datagram = [0; DATAGRAM_BYTES_MAX];
        for _ in 0..DATAGRAMS_MAX {
            let Ok((length, from)) = self.port.receive(PortKind::Rtp, &mut datagram) else { break };
            let packet = datagram.get(..length).and_then(packet::parse);
            if let Some(packet) = packet
                && from == sender
                && packet.payload_type == payload_type
            {
                self.buffer.put(packet.ssrc, packet.timestamp, law.decode(packet.payload));
            }
        }
        let (mut frame, mut silence) = ([0; FRAME_SAMPLES], [0; FRAME_SAMPLES]);
        law.encode(&frame, &mut silence);
        let RandomStart { ssrc, seq, timestamp } = self.next;
        let mut bytes = Vec::new();
        RtpPacket { marker: false, payload_type, seq, timestamp, ssrc, payload: &silence }
            .write(&mut bytes);
        self.port.send(PortKind::Rtp, &bytes, sender);
        self.next.seq = seq.wrapping_add(1);
        self.next.timestamp = timestamp.wrapping_add(FRAME_SAMPLES as u32);
        self.buffer.take(&mut frame);
        frame
    }
}
