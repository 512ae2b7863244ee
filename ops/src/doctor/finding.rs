//! What is said of one thing that is wrong.

use serde::{Deserialize, Serialize};

/// Names that a finding shows; all are counted.
const NAMES_SHOWN_MAX: usize = 5;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Severity {
    /// Something does not work now.
    Error,
    /// It works, but not through the next fault, or not as well as it could.
    Warning,
}

/// Stable words for programs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Code {
    ConsensusStopped,
    Drained,
    NoMajority,
    Unrecorded,
    Restoring,
    Unconfirmed,
    IdentityShared,
    TooFewVoters,
    SatelliteVoter,
    SlowVoter,
    NoSecondNode,
    NoPair,
    PartnerSilent,
    CannotPage,
    IdleRelay,
    NoPassword,
    NoPin,
    NotRegistered,
    ChallengeUnanswered,
    WrongPassword,
    CallsRefused,
    LineDown,
    FaxUnavailable,
    HydrologicalDatabase,
    NumberUnknown,
    SoundsMissing,
    OnlyOneCopy,
    CopiesMissing,
    DiskNearlyFull,
    NoBackup,
    BackupFailed,
    BackupOld,
    UplinkSpent,
    NaturalVoice,
    StandardVoice,
    NoWebrtc,
    NoConsoleTelephone,
    NodeFile,
    SmsGateway,
    ManySounds,
    Unconfined,
    WrongClock,
    NodeSilent,
    SiteUnknown,
    NotListening,
    SecretFile,
    RecordingsNotCopied,
    /// A code that a feature declares itself, such as `sandbags-low`.
    #[serde(untagged)]
    Declared(String),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Finding {
    pub severity: Severity,
    pub code: Code,
    /// What is wrong; what to do.
    pub zh: String,
    pub en: String,
}

/// A finding about something that does not work now.
pub fn error(code: Code, zh: impl Into<String>, en: impl Into<String>) -> Finding {
    Finding { severity: Severity::Error, code, zh: zh.into(), en: en.into() }
}

/// A finding about something that works, but not as well as it should.
pub fn warning(code: Code, zh: impl Into<String>, en: impl Into<String>) -> Finding {
    Finding { severity: Severity::Warning, ..error(code, zh, en) }
}

/// The first of them.
pub(super) fn few(names: &[&str], comma: &str) -> String {
    let shown: Vec<&str> = names.iter().copied().take(NAMES_SHOWN_MAX).collect();
    shown.join(comma) + if names.len() > NAMES_SHOWN_MAX { " …" } else { "" }
}
