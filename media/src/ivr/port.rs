//! The sound of a call that the node has answered: a frame every 20 ms, silence where nothing is
//! played, and what the caller says and presses.

use std::time::Duration;

use bytes::Bytes;
use tokio::sync::mpsc::error::TryRecvError;
use tokio::time::{Instant, sleep_until};
use weir_media_rules::dtmf::DtmfMethod;
use weir_media_rules::intersite::NegotiatedAudio;
use weir_media_rules::sip::sdp::PayloadKind;
use weir_model::directory::Codec;

use super::recording::Recorder;
use crate::audio::{Clip, FRAME_BYTES, FRAME_MS, Music};
use crate::codec::format::Format;
use crate::codec::g711;
use crate::intersite::audio;
use crate::packet;
use crate::packet::{RandomStart, RtpPacket};
use crate::rtp::MediaPort;
use crate::rtp::dtmf::{DtmfDetector, kind_of};
use crate::rtp::local_participant::{LocalParticipant, MixerFrame};
use crate::rtp::media_port::PortKind;

const FRAME_DURATION: Duration = Duration::from_millis(FRAME_MS as u64);
/// After a longer stall, frames are skipped instead of sent in a burst.
const BURST_MAX: Duration = Duration::from_millis(160);
/// 300 ms.
const LEAD_IN_FRAMES: u32 = 15;
const DATAGRAMS_PER_STEP_MAX: usize = 16;

/// Sends and receives the RTP of a call that the node has answered.
#[derive(Debug)]
pub(super) struct IvrPort {
    port: MediaPort,
    audio: NegotiatedAudio,
    formats: Vec<(u8, PayloadKind)>,
    keys: DtmfDetector,
    playing: Option<(Clip, usize)>,
    music: Option<(Music, usize)>,
    /// Frames of silence before the first sound: some telephones swallow the beginning.
    lead_in: u32,
    next: RandomStart,
    due: Instant,
    /// With what the caller has said that is no whole frame yet.
    joined: Option<(LocalParticipant, Vec<u8>)>,
}

fn formats(audio: &NegotiatedAudio) -> Vec<(u8, PayloadKind)> {
    let telephone = audio.telephone;
    let voice = match telephone.codec {
        Codec::Pcmu => PayloadKind::Pcmu,
        _ => PayloadKind::Pcma,
    };
    let event = telephone.event_type.map(|payload_type| (payload_type, PayloadKind::Event));
    [Some((telephone.payload_type, voice)), event].into_iter().flatten().collect()
}

impl IvrPort {
    /// `None`: the host gives no random numbers.
    pub(super) fn new(port: MediaPort, audio: NegotiatedAudio) -> Option<Self> {
        port.expect_audio();
        let formats = formats(&audio);
        let keys = DtmfDetector::new(&formats, true);
        let (next, due) = (audio::first().ok()?, Instant::now());
        let (playing, joined, lead_in) = (None, None, LEAD_IN_FRAMES);
        Some(Self { port, audio, formats, keys, playing, music: None, lead_in, next, due, joined })
    }

    /// After a re-INVITE: another codec or address.
    pub(super) fn connect(&mut self, audio: NegotiatedAudio) {
        self.formats = formats(&audio);
        self.keys.set_formats(&self.formats, true);
        self.audio = audio;
    }

    pub(super) fn play(&mut self, sound: &Music) {
        self.playing = sound.get(&self.audio.telephone.codec).map(|clip| (clip.clone(), 0));
    }

    pub(super) fn stop(&mut self) {
        self.playing = None;
    }

    pub(super) fn set_music(&mut self, music: Option<Music>) {
        self.music = music.map(|music| (music, 0));
    }

    fn music_frame(&mut self) -> Option<Bytes> {
        let (music, at) = self.music.as_mut()?;
        let clip = music.get(&self.audio.telephone.codec)?;
        *at = (*at + 1).checked_rem(clip.frames())?;
        clip.frame(*at)
    }

    pub(super) fn is_playing(&self) -> bool {
        self.playing.is_some()
    }

    pub(super) fn join(&mut self, sound: Option<LocalParticipant>) {
        self.joined = sound.map(|sound| (sound, Vec::new()));
    }

    pub(super) fn is_joined(&self) -> bool {
        self.joined.is_some()
    }

    /// The next frame of what was joined, in the caller's codec.
    fn joined_frame(&mut self) -> Option<Bytes> {
        let encode = match self.audio.telephone.codec {
            Codec::Pcmu => g711::mu_encode,
            _ => g711::a_encode,
        };
        match self.joined.as_mut()?.0.from_room.try_recv() {
            Ok(MixerFrame::Linear(samples)) => Some(samples.into_iter().map(encode).collect()),
            Ok(MixerFrame::Coded(..)) | Err(TryRecvError::Empty) => None,
            Err(TryRecvError::Disconnected) => {
                self.joined = None;
                None
            }
        }
    }

    /// Waits until one is due.
    pub(super) async fn next_frame(&self) {
        sleep_until(self.due).await;
    }

    /// Sends a frame, and reads what came. Returns a key that was pressed.
    pub(super) fn step(&mut self, recorder: Option<&mut Recorder>) -> Option<(char, DtmfMethod)> {
        self.due += FRAME_DURATION;
        if self.due + BURST_MAX < Instant::now() {
            self.due = Instant::now();
        }
        self.send();
        self.read(recorder)
    }

    fn send(&mut self) {
        let codec = self.audio.telephone.codec;
        let frame = match self.lead_in {
            0 => {
                let next = self.playing.take();
                next.and_then(|(clip, at)| {
                    let frame = clip.frame(at)?;
                    self.playing = Some((clip, at + 1));
                    Some(frame)
                })
            }
            _ => {
                self.lead_in -= 1;
                None
            }
        };
        let silence =
            || Bytes::from(vec![Format::of(codec).silence.unwrap_or_default(); FRAME_BYTES]);
        let joined = self.joined_frame();
        let payload = frame.or(joined).or_else(|| self.music_frame()).unwrap_or_else(silence);
        let RandomStart { ssrc, seq, timestamp } = self.next;
        let payload_type = self.audio.telephone.payload_type;
        let mut datagram = Vec::with_capacity(FRAME_BYTES + 12);
        RtpPacket { marker: false, payload_type, seq, timestamp, ssrc, payload: &payload }
            .write(&mut datagram);
        // What the host does not take is lost, as on any network.
        let _ = self.port.send(PortKind::Rtp, &datagram, self.audio.towards);
        self.next.seq = seq.wrapping_add(1);
        self.next.timestamp = timestamp.wrapping_add(Format::of(codec).frame_steps);
    }

    fn read(&mut self, mut recorder: Option<&mut Recorder>) -> Option<(char, DtmfMethod)> {
        let (mut pressed, mut buffer) = (None, [0; 1_500]);
        for _ in 0..DATAGRAMS_PER_STEP_MAX {
            // A second key stays in the socket until the next step.
            if pressed.is_some() {
                break;
            }
            let Ok((len, from)) = self.port.receive(PortKind::Rtp, &mut buffer) else { break };
            // Only the relay sends here.
            if from != self.audio.towards {
                continue;
            }
            let Some(packet) = buffer.get(..len).and_then(packet::parse) else { continue };
            let Some(kind) = kind_of(&self.formats, packet.payload_type) else { continue };
            let on_key = |key, method| pressed = pressed.or(Some((key, method)));
            self.keys.handle_packet(&packet, kind, on_key);
            if let Some((sound, said)) = self.joined.as_mut().filter(|_| kind.is_voice()) {
                said.extend(packet.payload);
                let (frames, rest) = said.as_chunks::<FRAME_BYTES>();
                // Whoever is behind loses frames.
                frames
                    .iter()
                    .for_each(|one| _ = sound.to_room.try_send(MixerFrame::Coded(kind, *one)));
                *said = rest.to_vec();
            }
            if let Some(recorder) = recorder.as_deref_mut() {
                recorder.push(&packet, kind);
            }
        }
        if let Some(recorder) = recorder {
            recorder.tick(FRAME_MS);
        }
        pressed
    }
}
