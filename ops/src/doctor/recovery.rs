//! Findings about a site that has lost a disk, and about a node whose identity is shared.

use super::finding::{Code, Finding, warning};

#[derive(Debug, Clone, Default)]
pub struct RecoverySnapshot {
    pub is_restoring: bool,
    /// Records that were open and that nobody has confirmed.
    pub unknown: usize,
    /// The last number of a gate order is not confirmed.
    pub has_number_suffix: bool,
    /// Why two machines seem to be one node, in Chinese and in English.
    pub shared_identities: Vec<(String, String)>,
}

pub(super) fn examine(seen: &RecoverySnapshot) -> Vec<Finding> {
    let shared = seen.shared_identities.iter();
    let mut found: Vec<_> = shared.map(|(zh, en)| warning(Code::IdentityShared, zh, en)).collect();
    if seen.is_restoring {
        found.push(warning(
            Code::Restoring,
            "正在从其他节点取回本站此前的记录；通话和广播照常。若长时间不结束，请检查链路",
            "the site's earlier records are being fetched from other nodes; calls and pages work. \
             If it does not end, check the link",
        ));
        return found;
    }
    if let count @ 1.. = seen.unknown {
        found.push(warning(
            Code::Unconfirmed,
            format!("更换磁盘时有 {count} 项未办结，情况不明；请按 weir recovery show 逐项核实"),
            format!(
                "{count} records were open when the disk was lost, and are unknown; go through \
                 weir recovery show"
            ),
        ));
    }
    if seen.has_number_suffix {
        found.push(warning(
            Code::Unconfirmed,
            "更换磁盘后，调度令文号暂加后缀；请执行 weir recovery confirm --last-order 最后的序号",
            "since the disk was lost, numbers of gate orders carry a suffix; run weir recovery \
             confirm --last-order with the last serial number given",
        ));
    }
    found
}
