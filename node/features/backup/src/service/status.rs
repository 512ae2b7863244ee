//! What is known of the daily backup, and when the next one is due.

use serde::{Deserialize, Serialize};
use weir_model::id::WallMs;
use weir_model::{Text, const_text, text};
use weir_ops::BackupCondition;
use weir_ops::doctor::BACKUP_AGE_MAX_S;

const BACKUP_INTERVAL_MS: u64 = 24 * 3_600_000;
/// A clock that is corrected by less than this costs no backup.
const CLOCK_STEP_MAX_MS: u64 = 3_600_000;

pub(crate) const NOT_SET_UP: Text = const_text!(
    "本节点没有每日备份；请在配置文件中写入 [backup]，然后重启节点",
    "this node makes no daily backup; write [backup] into its file, then restart the node"
);

/// A backup that was written and read back.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct BackupReport {
    /// What `verify` and `restore` are given.
    pub folder: String,
    pub number: u64,
    pub(crate) taken_ms: u64,
    pub files: usize,
    pub bytes: u64,
    /// What the destination did not have.
    pub(crate) copied_bytes: u64,
    pub(crate) on_data_disk: bool,
    /// Files of the backup before it. What was needed of them was copied again.
    pub(crate) damaged: Vec<String>,
    /// Files that it lacks.
    pub(crate) unread: Vec<String>,
    /// Why older backups were not removed.
    pub(crate) unpruned: Option<String>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct BackupStatus {
    pub(crate) configured: bool,
    pub running: bool,
    /// Requests for a backup since the node started, and how many of them were carried out.
    pub asked: u64,
    pub answered: u64,
    pub last_good: Option<BackupReport>,
    /// Why the last try wrote none.
    pub(crate) failure: Option<String>,
}

impl BackupStatus {
    /// The age of the last good backup. One from the future has none that could be trusted.
    fn age_ms(&self, now: WallMs) -> Option<u64> {
        let taken = WallMs(self.last_good.as_ref()?.taken_ms);
        (taken.since(now) < CLOCK_STEP_MAX_MS).then(|| now.since(taken))
    }

    pub(crate) fn is_due(&self, now: WallMs) -> bool {
        self.failure.is_some() || self.age_ms(now).is_none_or(|age| age >= BACKUP_INTERVAL_MS)
    }

    /// Whether a recent and complete backup would outlive the data disk.
    pub(crate) fn is_second_copy(&self, now: WallMs) -> bool {
        let is_recent = self.age_ms(now).is_some_and(|age| age / 1_000 <= BACKUP_AGE_MAX_S);
        let is_safe = |last: &BackupReport| !last.on_data_disk && last.unread.is_empty();
        is_recent && self.last_good.as_ref().is_some_and(is_safe)
    }

    /// What a person has to see to: `中文 / English`.
    pub fn fault(&self) -> Option<String> {
        let (None, Some(last)) = (&self.failure, &self.last_good) else {
            return self.failure.clone();
        };
        let (unread, damaged) = (last.unread.join(", "), last.damaged.join(", "));
        let unread = (!unread.is_empty()).then(|| {
            let zh = format!("缺少读不了的文件 {unread}；请检查其权限和数据盘，以及备份盘的空间");
            let advice = "check their rights and the data disk, and the room for backups";
            (zh, format!("it lacks {unread}; {advice}"))
        });
        let damaged = (!damaged.is_empty()).then(|| {
            let zh = format!(
                "{damaged} 已损坏或缺失，本次已重新复制，更早的备份可能无法恢复；请检查备份盘"
            );
            let en = format!(
                "damaged or missing: {damaged}; it was copied again, but earlier backups may not \
                 restore; check the backup's disk"
            );
            (zh, en)
        });
        let (zh, en): (Vec<_>, Vec<_>) = unread.into_iter().chain(damaged).unzip();
        let found = (!zh.is_empty())
            .then(|| text!("{zh}", "{en}", zh = zh.join("。"), en = en.join(". ")).to_string());
        found.or_else(|| last.unpruned.clone())
    }

    pub fn condition(&self, now: WallMs) -> BackupCondition {
        BackupCondition {
            is_configured: self.configured,
            age_s: self.age_ms(now).map(|age| age / 1_000),
            bytes: self.last_good.as_ref().map_or(0, |last| last.bytes),
            fault: self.fault(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_is_due_after_a_day_after_a_failure_and_when_the_clock_was_wrong() {
        let hour = |hours: u64| WallMs(hours * 3_600_000);
        let last_good = Some(BackupReport { taken_ms: hour(100).0, ..BackupReport::default() });
        let good = BackupStatus { last_good, ..BackupStatus::default() };
        assert!(BackupStatus::default().is_due(hour(100)));
        assert_eq!([98, 100, 123, 124].map(|at| good.is_due(hour(at))), [true, false, false, true]);
        assert_eq!(good.condition(hour(102)).age_s, Some(7_200));
        assert!(BackupStatus { failure: Some("full".into()), ..good }.is_due(hour(101)));
    }

    #[test]
    fn only_a_recent_and_complete_backup_on_another_disk_is_a_second_copy() {
        let counts = |last_good: Option<BackupReport>, hours: u64| {
            let status = BackupStatus { last_good, ..BackupStatus::default() };
            status.is_second_copy(WallMs(hours * 3_600_000))
        };
        let good = BackupReport::default;
        assert!(counts(Some(good()), 36));
        assert!(!counts(Some(good()), 37) && !counts(None, 1));
        assert!(!counts(Some(BackupReport { on_data_disk: true, ..good() }), 1));
        assert!(!counts(Some(BackupReport { unread: vec!["recordings".into()], ..good() }), 1));
    }
}
