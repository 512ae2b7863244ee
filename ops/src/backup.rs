//! The daily backup as Prometheus and the doctor see it.

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct BackupCondition {
    pub is_configured: bool,
    /// The age of the last good backup; `None`: there is none.
    pub age_s: Option<u64>,
    /// How much that one holds.
    pub bytes: u64,
    /// What went wrong the last time, and what to do: `中文 / English`.
    pub fault: Option<String>,
}
