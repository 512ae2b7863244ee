//! A site's recovery from a lost disk, as sentences.

use weir_dispatch::recovery::{RecoveryEvent, SiteRecovery};
use weir_model::cluster::refusal::BilingualText;
use weir_model::journal::Fact;
use weir_model::record::RecordEntry;

use super::context::message;

pub(crate) fn line(fact: &Fact, who: &BilingualText) -> Option<BilingualText> {
    let BilingualText { zh, en } = who;
    Some(match RecordEntry::read::<SiteRecovery>(fact)?.event {
        RecoveryEvent::Fetched { loss } => message(
            format!("更换磁盘后取回本站日志，至 {}", loss.end.id),
            format!("after a lost disk, the site's journal is back up to {}", loss.end.id),
        ),
        RecoveryEvent::Doubted { record, .. } => message(
            format!("事项 {record} 在更换磁盘时未办结，情况不明"),
            format!("{record} was open when the disk was lost; how it stands is unknown"),
        ),
        RecoveryEvent::Confirmed { record, .. } => message(
            format!("{zh}已核实事项 {record}"),
            format!("{en} confirms how {record} stands"),
        ),
        RecoveryEvent::Numbered { year, serial, .. } => message(
            format!("{zh}确认 {year} 年调度令已编至 {serial} 号"),
            format!("{en} confirms that the last gate order of {year} was number {serial}"),
        ),
    })
}
