//! One side of a call as a maker of sound: what it said, and what it was told of
//! the other. Refuses to forget where a side is when it is put on hold without
//! an address.

use core::net::{IpAddr, SocketAddr};

use serde::{Deserialize, Serialize};

use super::order::{CallSide, RelayTarget};
use crate::dtmf::DtmfFormat;
use crate::sip::sdp::{Audio, Direction, Format, PayloadKind, SdpWriter};

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(super) struct Party {
    pub(super) writer: SdpWriter,
    /// What it said last, as far as it was agreed.
    #[serde(rename = "said")]
    local_audio: Option<Audio>,
    /// The direction that it wants, whatever the other side leaves room for.
    #[serde(rename = "will")]
    direction: Direction,
    /// What it was told last, and took.
    #[serde(rename = "told")]
    pub(super) remote_audio: Option<Audio>,
    /// Where it was when it last named an address.
    #[serde(rename = "place")]
    last_address: Option<(SocketAddr, SocketAddr)>,
    /// Answers to changes that nobody waits for any more.
    #[serde(rename = "late")]
    pub(super) stale_answers: u32,
}

impl Party {
    pub(super) fn new(session: u64, at: SocketAddr) -> Self {
        let writer = SdpWriter::new(session, at);
        Self {
            writer,
            local_audio: None,
            direction: Direction::Both,
            remote_audio: None,
            last_address: None,
            stale_answers: 0,
        }
    }

    /// We are found at `ip` now. A side that is another site's has its own end here, which
    /// moved as well.
    pub(super) fn move_to(&mut self, before: IpAddr, ip: IpAddr) {
        self.writer.move_to(ip);
        let local_audio = self
            .local_audio
            .iter_mut()
            .flat_map(|local_audio| [&mut local_audio.rtp, &mut local_audio.rtcp]);
        let last_address = self.last_address.iter_mut().flat_map(|(rtp, rtcp)| [rtp, rtcp]);
        local_audio
            .chain(last_address)
            .filter(|one| one.ip() == before)
            .for_each(|one| one.set_ip(ip));
    }

    pub(super) fn description(&self) -> Option<&Audio> {
        self.local_audio.as_ref()
    }

    /// It offers. While it is on hold it may say so in its offers, and means
    /// nothing by it.
    pub(super) fn offers(&mut self, audio: Audio) {
        let room = self
            .remote_audio
            .as_ref()
            .map_or(Direction::Both, |remote_audio| remote_audio.direction);
        let follows = room != Direction::Both && audio.direction == Direction::Both.answering(room);
        if !follows {
            self.direction = audio.direction;
        }
        self.set_audio(audio);
    }

    /// It answers what it was `offered`, and takes that. One who is put on hold
    /// answers `recvonly`, and wants to talk all the same.
    pub(super) fn answers(&mut self, audio: Audio, offered: Audio) {
        if self.direction.answering(offered.direction) != audio.direction {
            let most = Direction::Both.answering(offered.direction);
            let content = audio.direction == most;
            self.direction = if content { Direction::Both } else { audio.direction };
        }
        self.remote_audio = Some(offered);
        self.set_audio(audio);
    }

    pub(super) fn direction(&self) -> Direction {
        self.direction
    }

    /// What to offer the other side in its name.
    pub(super) fn offer(&self) -> Option<Audio> {
        let local_audio = self.local_audio.clone()?;
        Some(Audio { direction: self.direction, ..local_audio })
    }

    /// Whether it put the other side on hold.
    pub(super) fn is_holding(&self) -> bool {
        self.direction != Direction::Both
    }

    /// Whether it knows this of the other side already.
    pub(super) fn is_up_to_date(&self, other: &Audio) -> bool {
        self.remote_audio.as_ref().is_some_and(|remote_audio| {
            remote_audio.direction == other.direction
                && remote_audio.formats == other.formats
                && remote_audio.ptime_ms == other.ptime_ms
        })
    }

    fn set_audio(&mut self, audio: Audio) {
        if !audio.rtp.ip().is_unspecified() {
            self.last_address = Some((audio.rtp, audio.rtcp));
        }
        self.local_audio = Some(audio);
    }

    pub(super) fn target(&self, leg: CallSide) -> Option<RelayTarget> {
        let local_audio = self.local_audio.as_ref()?;
        let (rtp, rtcp) = self.last_address.unwrap_or((local_audio.rtp, local_audio.rtcp));
        let mut formats: Vec<(u8, PayloadKind)> = Vec::new();
        let remote_audio = self.remote_audio.iter().flat_map(|remote_audio| &remote_audio.formats);
        for Format { payload_type, kind, .. } in remote_audio.chain(&local_audio.formats) {
            if formats.iter().all(|(number, _)| number != payload_type) {
                formats.push((*payload_type, *kind));
            }
        }
        Some(RelayTarget {
            leg,
            rtp,
            rtcp,
            is_receiving: local_audio.direction.receives(),
            formats,
        })
    }

    /// How it takes keys: as it agreed to, else as sound.
    pub(super) fn takes_keys(&self) -> Option<DtmfFormat> {
        let formats = &self.description()?.formats;
        let event = formats.iter().find(|format| format.kind == PayloadKind::Event);
        if let Some(Format { payload_type, .. }) = event {
            return Some(DtmfFormat::Event { payload_type: *payload_type });
        }
        let voice = formats.iter().find(|format| format.kind.is_voice())?;
        matches!(voice.kind, PayloadKind::Pcma | PayloadKind::Pcmu).then_some(DtmfFormat::Tone)
    }

    /// Whether it was told before the answer, with early media, that it may send
    /// what `answer` does not take: it keeps to what it was told first (RFC 3261 §13.2.1).
    pub(super) fn is_misled(&self, answer: &Audio) -> bool {
        let taken = |format: &Format| {
            answer.matching(format).is_some_and(|like| like.payload_type == format.payload_type)
        };
        self.remote_audio.as_ref().is_some_and(|told| {
            !told.formats.iter().all(taken) || told.direction != answer.direction
        })
    }

    /// Whether it would send something that `other` does not take, or not under
    /// that number.
    pub(super) fn missends_to(&self, other: &Audio) -> bool {
        let (Some(remote_audio), Some(local_audio)) = (&self.remote_audio, &self.local_audio)
        else {
            return false;
        };
        let number = |audio: &Audio, like: &Format| Some(audio.matching(like)?.payload_type);
        local_audio
            .formats
            .iter()
            .any(|format| number(remote_audio, format) != number(other, format))
    }
}
