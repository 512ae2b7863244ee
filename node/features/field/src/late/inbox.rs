//! Recordings that are still arriving, one for each link. They lie in memory only, because a
//! mobile keeps its own until it is told that the footage is on the disk.

use std::collections::BTreeMap;

use weir_model::id::{RecordId, WallMs};

pub(super) const RECORDING_MAX_BYTES: usize = 8 << 20;
const ARRIVING_MAX_BYTES: usize = 16 * RECORDING_MAX_BYTES;
const IDLE_TIMEOUT_MS: u64 = 120_000;
/// A link may deliver 4 Mbit for each second since it was issued, and one recording at once.
const ALLOWED_BYTES_PER_MS: u64 = 500;
/// Even the smallest recording costs a process and a file.
const CHARGE_MIN_BYTES: usize = 250_000;
/// No link delivers for longer than this after it was issued.
const ACCOUNT_DURATION_MS: u64 = 9 * 24 * 3_600_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct RecordingName {
    pub(super) link: RecordId,
    pub(super) began_ms: u64,
    pub(super) total_bytes: usize,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct RecordingPiece<'a> {
    pub(super) name: RecordingName,
    /// When its link was issued.
    pub(super) issued: WallMs,
    pub(super) offset: usize,
    pub(super) bytes: &'a [u8],
}

#[derive(Debug, PartialEq, Eq)]
pub(super) enum InboxRefusal {
    TooLarge,
    /// The piece ends beyond its recording.
    Misplaced,
    Full,
    OverAllowance,
}

#[derive(Debug)]
struct ArrivingRecording {
    name: RecordingName,
    bytes: Vec<u8>,
    touched: WallMs,
}

#[derive(Debug)]
struct LinkAccount {
    issued: WallMs,
    charged_bytes: u64,
}

#[derive(Debug, Default)]
pub(super) struct Inbox {
    arriving: BTreeMap<RecordId, ArrivingRecording>,
    accounts: BTreeMap<RecordId, LinkAccount>,
}

impl Inbox {
    /// Returns how much of the recording is here. A piece that does not follow that is left out.
    pub(super) fn put(
        &mut self,
        now: WallMs,
        piece: RecordingPiece<'_>,
    ) -> Result<usize, InboxRefusal> {
        let RecordingPiece { name, issued, offset, bytes } = piece;
        if name.total_bytes > RECORDING_MAX_BYTES {
            return Err(InboxRefusal::TooLarge);
        }
        if offset.saturating_add(bytes.len()) > name.total_bytes {
            return Err(InboxRefusal::Misplaced);
        }
        self.arriving.retain(|link, one| {
            let is_displaced = *link == name.link && one.name != name;
            !is_displaced && now.0.abs_diff(one.touched.0) < IDLE_TIMEOUT_MS
        });
        if !self.arriving.contains_key(&name.link) {
            self.admit(now, name, issued)?;
        }
        let new = || ArrivingRecording { name, bytes: Vec::new(), touched: now };
        let recording = self.arriving.entry(name.link).or_insert_with(new);
        if offset == recording.bytes.len() && !bytes.is_empty() {
            recording.bytes.extend_from_slice(bytes);
            recording.touched = now;
        }
        Ok(recording.bytes.len())
    }

    fn admit(
        &mut self,
        now: WallMs,
        name: RecordingName,
        issued: WallMs,
    ) -> Result<(), InboxRefusal> {
        let promised: usize = self.arriving.values().map(|one| one.name.total_bytes).sum();
        if promised + name.total_bytes > ARRIVING_MAX_BYTES {
            return Err(InboxRefusal::Full);
        }
        self.accounts.retain(|_, one| now.0.saturating_sub(one.issued.0) < ACCOUNT_DURATION_MS);
        let account =
            self.accounts.entry(name.link).or_insert(LinkAccount { issued, charged_bytes: 0 });
        let earned = now.0.saturating_sub(issued.0).saturating_mul(ALLOWED_BYTES_PER_MS);
        if account.charged_bytes > earned.saturating_add(RECORDING_MAX_BYTES as u64) {
            return Err(InboxRefusal::OverAllowance);
        }
        Ok(())
    }

    /// Hands over a recording that is whole, and charges its link.
    pub(super) fn take(&mut self, name: RecordingName) -> Option<Vec<u8>> {
        let recording = self.arriving.get(&name.link)?;
        if recording.name != name || recording.bytes.len() < name.total_bytes {
            return None;
        }
        if let Some(account) = self.accounts.get_mut(&name.link) {
            account.charged_bytes += name.total_bytes.max(CHARGE_MIN_BYTES) as u64;
        }
        self.arriving.remove(&name.link).map(|recording| recording.bytes)
    }
}
