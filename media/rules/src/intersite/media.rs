//! One end's SDP with its own bridge, and what of it the other site is told. Each
//! end has its own address, payload types and `o=` line; across goes only codec,
//! keys and direction. Refuses codecs that the way does not carry, and to give a
//! payload type two meanings in one call.

use core::net::{IpAddr, SocketAddr};

use serde::{Deserialize, Serialize};
use weir_model::directory::Codec;

use super::message::{AudioCapabilities, CODECS_MAX};
use crate::sip::sdp::{
    Audio, Direction, Format, PayloadKind, SdpError, SdpWriter, Session, own_audio, read,
    read_answer,
};

/// Where payload types are free to choose.
const DYNAMIC: core::ops::RangeInclusive<u8> = 96..=127;
const PTIME_MS: u32 = 20;

/// What lies between the sites, as far as codecs depend on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Path {
    /// Frames pass unchanged: both telephones must speak the same codec.
    pub same: bool,
    /// G.722 passes.
    pub wide: bool,
}

impl Path {
    fn carries(self, codec: Codec) -> bool {
        codec != Codec::G722 || self.wide
    }
}

/// How the sound of this end's bridge looks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct Telephone {
    pub codec: Codec,
    pub payload_type: u8,
    /// The payload type of telephone-event (RFC 4733), if negotiated.
    pub event_type: Option<u8>,
}

/// What an exchange of descriptions settled.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NegotiatedAudio {
    pub telephone: Telephone,
    /// Where the bridge takes sound.
    pub towards: SocketAddr,
}

/// One end as its bridge sees it.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct AudioEndpoint {
    path: Path,
    at: SocketAddr,
    writer: SdpWriter,
    /// What a payload type has meant in this call.
    #[serde(rename = "known")]
    payload_types: Vec<Format>,
}

fn codec(kind: PayloadKind) -> Option<Codec> {
    match kind {
        PayloadKind::Pcmu => Some(Codec::Pcmu),
        PayloadKind::Pcma => Some(Codec::Pcma),
        PayloadKind::G722 => Some(Codec::G722),
        PayloadKind::Opus => Some(Codec::Opus),
        PayloadKind::Event => None,
    }
}

fn kind(codec: Codec) -> PayloadKind {
    match codec {
        Codec::Pcmu => PayloadKind::Pcmu,
        Codec::Pcma => PayloadKind::Pcma,
        Codec::G722 => PayloadKind::G722,
        Codec::Opus => PayloadKind::Opus,
    }
}

impl AudioEndpoint {
    /// `session` tells sessions of this node apart; `at` is where our side of the
    /// call takes the bridge's sound.
    pub fn new(session: u64, at: SocketAddr, path: Path) -> Self {
        Self { path, at, writer: SdpWriter::new(session, at), payload_types: Vec::new() }
    }

    /// Our side of the call takes the bridge's sound there now; where it did before.
    pub fn move_to(&mut self, ip: IpAddr) -> IpAddr {
        let before = self.at.ip();
        self.at.set_ip(ip);
        self.writer.move_to(ip);
        before
    }

    /// What the bridge offers, in words for the other site.
    ///
    /// # Errors
    /// When nothing of it is carried.
    pub fn read_offer(&mut self, sdp: &str) -> Result<(Session, AudioCapabilities), SdpError> {
        let session = read(sdp)?;
        let mut codecs: Vec<Codec> = Vec::new();
        for codec in session.audio.formats.iter().filter_map(|format| codec(format.kind)) {
            if self.path.carries(codec) && !codecs.contains(&codec) && codecs.len() < CODECS_MAX {
                codecs.push(codec);
            }
        }
        if codecs.is_empty() {
            return Err(SdpError::NoFormat);
        }
        let events = session.audio.formats.iter().any(|format| format.kind == PayloadKind::Event);
        let capabilities = AudioCapabilities { codecs, events, direction: session.audio.direction };
        self.learn(&session.audio);
        Ok((session, capabilities))
    }

    /// The bridge is offered what the other site said. `None`: there is nothing
    /// that the way carries.
    pub fn offer(&mut self, capabilities: &AudioCapabilities) -> Option<(Audio, String)> {
        let path = self.path;
        let mut codecs: Vec<Codec> = capabilities.codecs.clone();
        if !path.same {
            // Every telephone has its own codec: what is coded anew may be any.
            codecs.extend(
                [Codec::Pcma, Codec::Pcmu].iter().filter(|c| !capabilities.codecs.contains(c)),
            );
        }
        codecs.retain(|codec| path.carries(*codec));
        let own = own_audio(self.at);
        let mut formats: Vec<Format> = Vec::new();
        for codec in &codecs {
            let format = own.formats.iter().find(|format| format.kind == kind(*codec))?;
            formats.push(self.numbered(format.clone(), &formats));
        }
        let events = own.formats.iter().find(|format| format.kind == PayloadKind::Event);
        if let Some(event) = events.filter(|_| capabilities.events) {
            // Keys are timed by the clock of the voice beside them.
            if codecs.iter().any(|codec| *codec != Codec::Opus) {
                formats.push(self.numbered(event.clone(), &formats));
            }
            if codecs.contains(&Codec::Opus) {
                let rtpmap = "telephone-event/48000".to_owned();
                let event = Format { clock_hz: 48_000, rtpmap, payload_type: 102, ..event.clone() };
                formats.push(self.numbered(event, &formats));
            }
        }
        if codecs.is_empty() {
            return None;
        }
        let audio = self.audio(formats, capabilities.direction);
        self.learn(&audio);
        let text = self.writer.write(&audio);
        Some((audio, text))
    }

    /// What the bridge answered to `offered`: the other site is told the one codec
    /// that is used.
    ///
    /// # Errors
    /// When it is no answer to `offered`, or nothing of it is carried.
    pub fn read_answer(
        &mut self,
        sdp: &str,
        offered: &Audio,
    ) -> Result<(AudioCapabilities, NegotiatedAudio), SdpError> {
        let audio = read_answer(sdp, offered)?.audio;
        let voice = audio.formats.iter().find_map(|format| {
            let codec = codec(format.kind).filter(|codec| self.path.carries(*codec))?;
            Some((codec, format))
        });
        let (codec, voice) = voice.ok_or(SdpError::NoFormat)?;
        let event = event_beside(&audio, voice);
        let event_type = event.map(|event| event.payload_type);
        let capabilities = AudioCapabilities {
            codecs: vec![codec],
            events: event.is_some(),
            direction: audio.direction,
        };
        let telephone = Telephone { codec, payload_type: voice.payload_type, event_type };
        self.learn(&audio);
        Ok((capabilities, NegotiatedAudio { telephone, towards: audio.rtp }))
    }

    /// The bridge is answered, with exactly one codec, what the other site said to
    /// its offer. `None`: they have none in common.
    pub fn answer(
        &mut self,
        offer: &Session,
        capabilities: &AudioCapabilities,
    ) -> Option<(String, NegotiatedAudio)> {
        let mut voices = offer.audio.formats.iter().filter_map(|format| {
            let codec = codec(format.kind).filter(|codec| self.path.carries(*codec))?;
            Some((codec, format))
        });
        let (codec, voice) = if self.path.same {
            let wanted = capabilities.codecs.first()?;
            voices.find(|(codec, _)| codec == wanted)?
        } else {
            voices.next()?
        };
        let event = event_beside(&offer.audio, voice).filter(|_| capabilities.events);
        let payload_type = voice.payload_type;
        let event_type = event.map(|event| event.payload_type);
        let formats = [Some(voice), event].into_iter().flatten().cloned().collect();
        let direction = capabilities.direction.answering(offer.audio.direction);
        let audio = self.audio(formats, direction);
        self.writer.follow_offer(offer);
        let text = self.writer.write(&audio);
        let telephone = Telephone { codec, payload_type, event_type };
        Some((text, NegotiatedAudio { telephone, towards: offer.audio.rtp }))
    }

    fn audio(&self, formats: Vec<Format>, direction: Direction) -> Audio {
        Audio { direction, formats, ptime_ms: Some(PTIME_MS), ..own_audio(self.at) }
    }

    fn learn(&mut self, audio: &Audio) {
        for format in &audio.formats {
            let taken = |one: &Format| one.payload_type == format.payload_type;
            if !self.payload_types.iter().any(|one| taken(one) || one.matches(format)) {
                self.payload_types.push(format.clone());
            }
        }
    }

    /// With the number that it has had, or its usual one, or one that is free.
    fn numbered(&self, format: Format, beside: &[Format]) -> Format {
        if let Some(known) = self.payload_types.iter().find(|one| one.matches(&format)) {
            return Format { payload_type: known.payload_type, ..format };
        }
        let taken = |number: u8| {
            self.payload_types.iter().chain(beside).any(|one| one.payload_type == number)
        };
        let mut numbers = core::iter::once(format.payload_type).chain(DYNAMIC);
        let payload_type = numbers.find(|number| !taken(*number)).unwrap_or(format.payload_type);
        Format { payload_type, ..format }
    }
}

/// Keys on the clock of the voice, else any.
fn event_beside<'a>(audio: &'a Audio, voice: &Format) -> Option<&'a Format> {
    let mut events = audio.formats.iter().filter(|format| format.kind == PayloadKind::Event);
    let same = events.clone().find(|event| event.clock_hz == voice.clock_hz);
    same.or_else(|| events.next())
}
