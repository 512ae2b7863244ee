//! What is wrong with the daily backup. The node works without one, so all of it is a warning.

use weir_model::bilingual::halves;

use super::finding::{Code, Finding, warning};
use crate::BackupCondition;

/// A day, and half of one for a backup that takes long or is tried again.
pub const BACKUP_AGE_MAX_S: u64 = 36 * 3_600;

pub(super) fn examine(backup: &BackupCondition) -> Vec<Finding> {
    if !backup.is_configured {
        return vec![warning(
            Code::NoBackup,
            "本节点没有每日备份；请按 docs/zh/administer/backup.md 在配置文件中写入 [backup]，然后重启节点",
            "this node makes no daily backup; write [backup] into its file as \
             docs/en/administer/backup.md says, then restart the node",
        )];
    }
    let failed = backup.fault.as_deref().map(|why| {
        let (zh, en) = halves(why);
        warning(Code::BackupFailed, format!("每日备份：{zh}"), format!("the daily backup: {en}"))
    });
    let old = match backup.age_s {
        None if failed.is_none() => Some(warning(
            Code::NoBackup,
            "首次备份尚未完成；请稍后查看 weir backup status",
            "the first backup is not finished; look at weir backup status in a while",
        )),
        Some(age_s) if age_s > BACKUP_AGE_MAX_S => {
            let hours = age_s / 3_600;
            Some(warning(
                Code::BackupOld,
                format!("最近一次成功的备份在 {hours} 小时前；请执行 weir backup run"),
                format!("the last good backup is {hours} hours old; run weir backup run"),
            ))
        }
        None | Some(_) => None,
    };
    failed.into_iter().chain(old).collect()
}
