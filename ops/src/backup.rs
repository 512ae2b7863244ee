//! The daily backup as Prometheus and the doctor see it.

use prometheus::Registry;

use crate::media::gauge;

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

pub(crate) fn backup(registry: &Registry, reading: &BackupCondition) -> prometheus::Result<()> {
    let help = "1 if the node's file sets up a daily backup.";
    gauge(registry, "weir_backup_configured", help, reading.is_configured.into())?;
    let help = "1 if the last backup failed, lacks a file, or found damage at its destination.";
    gauge(registry, "weir_backup_failed", help, reading.fault.is_some().into())?;
    let Some(age_s) = reading.age_s else { return Ok(()) };
    gauge(registry, "weir_backup_age_seconds", "Since the last good backup was taken.", age_s)?;
    gauge(registry, "weir_backup_bytes", "What the last good backup holds.", reading.bytes)
}
