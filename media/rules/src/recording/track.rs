//! What the parties of a part sent, packet by packet as it was on the wire, each with its place in
//! time. An entry is a byte for the party, one for the content, four for the milliseconds since the
//! part began and two for the length of the RTP packet that follows; numbers are big-endian. Keys
//! are left out: they may be a PIN.

use crate::intersite::audio::opus_steps;
use crate::sip::sdp::PayloadKind;

pub const PARTIES_MAX: usize = 2;
/// A packet is placed by its sender's clock, as long as that is no further from ours.
pub const DRIFT_MAX_MS: u32 = 1_000;
/// What may wait for the disk: a minute of two parties.
const WAITING_MAX_BYTES: usize = 1 << 20;
/// For so long nothing may come.
const NO_SOUND_TIMEOUT_MS: u32 = 1_200;
const ENTRY_HEAD_BYTES: usize = 8;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum TrackContent {
    Voice(PayloadKind),
    /// The party has said that it sends no voice for now: comfort noise, or a key.
    Quiet,
    /// Nobody hears the party for now, so it is not recorded.
    Held,
    /// What came before this entry did not reach the disk.
    Lost,
    /// Voice is expected again; or the part ends.
    Mark,
}

/// By their numbers in a file, which stay.
const CONTENTS: [TrackContent; 8] = [
    TrackContent::Voice(PayloadKind::Pcmu),
    TrackContent::Voice(PayloadKind::Pcma),
    TrackContent::Voice(PayloadKind::G722),
    TrackContent::Voice(PayloadKind::Opus),
    TrackContent::Quiet,
    TrackContent::Held,
    TrackContent::Lost,
    TrackContent::Mark,
];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TrackEntry<'a> {
    pub party: usize,
    pub content: TrackContent,
    pub at_ms: u32,
    /// RTP, with its header; empty unless it is voice.
    pub packet: &'a [u8],
}

impl TrackEntry<'_> {
    /// The packet without header and padding (RFC 3550 §5.1).
    pub fn payload(&self) -> &[u8] {
        let payload = || {
            let first = *self.packet.first()?;
            let mut rest = self.packet.get(12 + usize::from(first & 0x0f) * 4..)?;
            if first & 0x10 != 0 {
                let ([_, _, high, low], after) = rest.split_first_chunk()?;
                rest = after.get(usize::from(u16::from_be_bytes([*high, *low])) * 4..)?;
            }
            let padding = if first & 0x20 != 0 { *rest.last()? } else { 0 };
            rest.get(..rest.len().checked_sub(padding.into())?)
        };
        payload().unwrap_or_default()
    }

    pub fn end_ms(&self) -> u32 {
        let lasts_ms = match self.content {
            TrackContent::Voice(PayloadKind::Opus) => {
                u32::from(opus_steps(self.payload()).unwrap_or(1)) * 20
            }
            _ => u32::try_from(self.payload().len() / 8).unwrap_or_default(),
        };
        self.at_ms.saturating_add(lasts_ms)
    }
}

/// Up to the first that is cut short. What only a later version knows is passed over.
pub fn read_track_entries(mut bytes: &[u8]) -> impl Iterator<Item = TrackEntry<'_>> {
    std::iter::from_fn(move || {
        loop {
            let (head, rest) = bytes.split_first_chunk::<ENTRY_HEAD_BYTES>()?;
            let [party, content, a, b, c, d, high, low] = *head;
            let packet;
            (packet, bytes) = rest.split_at_checked(u16::from_be_bytes([high, low]).into())?;
            let (party, at_ms) = (usize::from(party), u32::from_be_bytes([a, b, c, d]));
            if let Some(&content) = CONTENTS.get(usize::from(content))
                && party < PARTIES_MAX
            {
                return Some(TrackEntry { party, content, at_ms, packet });
            }
        }
    })
}

/// Ties a sender's clock to ours.
#[derive(Debug, Clone, Copy)]
struct ClockAnchor {
    ssrc: u32,
    steps_per_ms: i64,
    timestamp: u32,
    at_ms: u32,
}

#[derive(Debug, Clone, Copy, Default)]
struct TrackParty {
    anchor: Option<ClockAnchor>,
    is_held: bool,
    is_quiet: bool,
    /// Since when nothing has come.
    heard_ms: u32,
}

/// Entries on their way to the disk. Times count from the beginning of the part.
#[derive(Debug)]
pub struct TrackWriter {
    parties: Vec<TrackParty>,
    waiting: Vec<u8>,
    has_lost: bool,
}

impl TrackWriter {
    pub fn new(parties: usize) -> Self {
        let parties = vec![TrackParty::default(); parties.min(PARTIES_MAX)];
        Self { parties, waiting: Vec::new(), has_lost: false }
    }

    fn push(&mut self, party: usize, content: TrackContent, at_ms: u32, packet: &[u8]) {
        let number = CONTENTS.iter().position(|one| *one == content);
        let (Some(number), Ok(len)) = (number, u16::try_from(packet.len())) else { return };
        if self.waiting.len() >= WAITING_MAX_BYTES {
            self.has_lost = true;
            return;
        }
        self.waiting.extend([party, number].map(|small| u8::try_from(small).unwrap_or(u8::MAX)));
        self.waiting.extend(at_ms.to_be_bytes());
        self.waiting.extend(len.to_be_bytes());
        self.waiting.extend_from_slice(packet);
    }

    /// An RTP packet of a party. `kind`: `None` is comfort noise.
    pub fn packet(&mut self, now_ms: u32, party: usize, kind: Option<PayloadKind>, packet: &[u8]) {
        let Some(from) = self.parties.get_mut(party).filter(|one| !one.is_held) else { return };
        let Some(&[_, _, _, _, a, b, c, d, e, f, g, h]) = packet.first_chunk() else { return };
        from.heard_ms = now_ms;
        let kind = kind.filter(|kind| kind.is_voice());
        let was_quiet = std::mem::replace(&mut from.is_quiet, kind.is_none());
        let Some(kind) = kind else {
            if !was_quiet {
                self.push(party, TrackContent::Quiet, now_ms, &[]);
            }
            return;
        };
        let (timestamp, ssrc) =
            (u32::from_be_bytes([a, b, c, d]), u32::from_be_bytes([e, f, g, h]));
        let steps_per_ms = if kind == PayloadKind::Opus { 48 } else { 8 };
        let known = from.anchor.filter(|one| (one.ssrc, one.steps_per_ms) == (ssrc, steps_per_ms));
        let by_its_clock = known.and_then(|anchor| {
            let steps = i64::from(timestamp.wrapping_sub(anchor.timestamp).cast_signed());
            let at_ms = u32::try_from(i64::from(anchor.at_ms) + steps / steps_per_ms).ok()?;
            (at_ms.abs_diff(now_ms) <= DRIFT_MAX_MS).then_some(at_ms)
        });
        if by_its_clock.is_none() {
            from.anchor = Some(ClockAnchor { ssrc, steps_per_ms, timestamp, at_ms: now_ms });
        }
        self.push(party, TrackContent::Voice(kind), by_its_clock.unwrap_or(now_ms), packet);
    }

    /// What somebody says whom nobody hears is not recorded.
    pub fn set_held(&mut self, now_ms: u32, party: usize, is_held: bool) {
        let Some(one) = self.parties.get_mut(party).filter(|one| one.is_held != is_held) else {
            return;
        };
        (one.is_held, one.is_quiet, one.heard_ms) = (is_held, false, now_ms);
        self.push(
            party,
            if is_held { TrackContent::Held } else { TrackContent::Mark },
            now_ms,
            &[],
        );
    }

    pub fn end(&mut self, now_ms: u32) {
        for party in 0..self.parties.len() {
            self.push(party, TrackContent::Mark, now_ms, &[]);
            self.parties.iter_mut().skip(party).take(1).for_each(|one| one.is_held = true);
        }
    }

    /// The entries since the last time.
    pub fn take(&mut self, now_ms: u32) -> Vec<u8> {
        let room = Vec::with_capacity(self.waiting.len());
        let taken = std::mem::replace(&mut self.waiting, room);
        if std::mem::take(&mut self.has_lost) {
            self.note_loss(now_ms);
        }
        taken
    }

    /// What was taken last has not reached the disk.
    pub fn note_loss(&mut self, now_ms: u32) {
        let later = std::mem::take(&mut self.waiting);
        for party in 0..self.parties.len() {
            self.push(party, TrackContent::Lost, now_ms, &[]);
        }
        self.waiting.extend(later);
    }

    /// Whether a party has never been heard, or, with `or_all`, none is any more. One that only
    /// listens may send nothing, so a single silence proves nothing.
    pub fn lacks_sound(&self, now_ms: u32, or_all: bool) -> bool {
        let is_missed = |one: &TrackParty| {
            let is_due = now_ms.saturating_sub(one.heard_ms) >= NO_SOUND_TIMEOUT_MS;
            is_due && !one.is_held && !one.is_quiet
        };
        self.parties.iter().any(|one| is_missed(one) && one.anchor.is_none())
            || (or_all && self.parties.iter().all(is_missed))
    }
}
