//! One connection of a JT/T 808 terminal: it registers once, authenticates, and reports.

use weir_consensus::site::RecordError;
use weir_core::clock_and_random::wall;
use weir_model::id::{Hash, RecordId};

use super::jt808::{GeneralResult, PlatformAnswer, TerminalDecoder, TerminalMessage};
use super::record::{Tracker, TrackerChange, key_hash, spell_key};
use super::report::PositionReport;
use super::service::{ReportOutcome, Tracks};

#[derive(Debug, Default)]
pub(super) struct TerminalSession {
    decoder: TerminalDecoder,
    serial: u16,
    /// The hash of the code with which it has authenticated.
    key: Option<Hash>,
    /// Its last report had the emergency flag. Some terminals leave that set for a long time.
    is_in_sos: bool,
}

impl TerminalSession {
    pub(super) fn is_authenticated(&self) -> bool {
        self.key.is_some()
    }

    /// Returns the frames to send back. After an error, the terminal connects and sends again.
    pub(super) async fn feed(
        &mut self,
        tracks: &Tracks,
        bytes: &[u8],
    ) -> Result<Vec<u8>, RecordError> {
        let mut frames = Vec::new();
        for (header, message) in self.decoder.feed(bytes) {
            let number = header.number();
            let answer = match message {
                TerminalMessage::Acknowledgement => continue,
                TerminalMessage::Register(device) => register(tracks, &number, &device).await?,
                other => self.handle(tracks, &number, other).await?,
            };
            // Some terminals take the result as the confirmation, and others wait for 0x8203.
            let confirms = answer == PlatformAnswer::General(GeneralResult::AlarmConfirmed);
            let confirmation = confirms.then_some(PlatformAnswer::EmergencyConfirmed);
            for answer in [answer].into_iter().chain(confirmation) {
                frames.extend(header.answer(self.serial, &answer));
                self.serial = self.serial.wrapping_add(1);
            }
        }
        Ok(frames)
    }

    /// The code is checked for every message, so removing a vehicle ends an open connection too.
    async fn handle(
        &mut self,
        tracks: &Tracks,
        number: &str,
        message: TerminalMessage,
    ) -> Result<PlatformAnswer, RecordError> {
        if let TerminalMessage::Authenticate(code) = &message {
            self.key = Some(key_hash(code));
        }
        let key = self.key.take();
        let fits =
            |_, one: &Tracker| has_number(one, number) && key.is_some() && one.key.value == key;
        let Some((id, tracker)) = tracks.find(fits).await? else {
            tracks.count(ReportOutcome::Refused);
            return Ok(PlatformAnswer::General(GeneralResult::Failure));
        };
        self.key = key;
        Ok(PlatformAnswer::General(match message {
            TerminalMessage::TimeQuery => return Ok(PlatformAnswer::Time(wall())),
            TerminalMessage::Positions(reports) => self.take(tracks, id, &tracker, reports).await?,
            TerminalMessage::Malformed => {
                tracks.count(ReportOutcome::Malformed);
                GeneralResult::Malformed
            }
            TerminalMessage::Unsupported => GeneralResult::Unsupported,
            _ => GeneralResult::Success,
        }))
    }

    /// A terminal would keep what is refused and send it again, so a dropped report succeeds too.
    async fn take(
        &mut self,
        tracks: &Tracks,
        id: RecordId,
        tracker: &Tracker,
        reports: Vec<PositionReport>,
    ) -> Result<GeneralResult, RecordError> {
        let mut result = GeneralResult::Success;
        for report in reports {
            tracks.take(id, tracker, report).await;
            if report.is_sos {
                result = GeneralResult::AlarmConfirmed;
                if !self.is_in_sos {
                    tracks.raise_sos(id, tracker, report).await?;
                }
            }
            self.is_in_sos = report.is_sos;
        }
        Ok(result)
    }
}

fn has_number(tracker: &Tracker, number: &str) -> bool {
    !number.is_empty() && tracker.terminal == number
}

/// The first device that registers under a vehicle's number is bound to it. The code follows from
/// the device, so one that has lost its code gets the same again, and nothing is written.
async fn register(
    tracks: &Tracks,
    number: &str,
    device: &[u8],
) -> Result<PlatformAnswer, RecordError> {
    let _alone = tracks.changing.lock().await;
    let Some((id, tracker)) = tracks.find(|_, one| has_number(one, number)).await? else {
        tracks.count(ReportOutcome::Refused);
        return Ok(PlatformAnswer::TerminalUnknown);
    };
    let code = spell_key(&Hash::of(&[b"terminal code", &id.0, device]).0);
    let hash = key_hash(code.as_bytes());
    match tracker.key.value {
        None => tracks.write(id, &tracker, TrackerChange::KeyIssued { hash }, None).await?,
        Some(bound) if bound == hash => {}
        Some(_) => {
            tracks.count(ReportOutcome::Refused);
            return Ok(PlatformAnswer::VehicleTaken);
        }
    }
    Ok(PlatformAnswer::Registered { code })
}
