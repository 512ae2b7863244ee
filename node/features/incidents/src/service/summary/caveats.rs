//! Which sites' records a summary lacks, so that silence is not read as a quiet night.

use std::collections::BTreeMap;

use weir_http::coverage::JournalGap;
use weir_model::id::{SiteId, WallMs};
use weir_model::{Text, text};

use super::scope::SummaryScope;
use crate::service::timeline::SearchCoverage;

fn lost(scope: &SummaryScope<'_>, gap: &JournalGap) -> Text {
    let (site, began) = (scope.directory.site_label(&gap.site), WallMs(gap.from_ms));
    let (from, until) = (scope.minute(began), scope.minute_after(began, WallMs(gap.until_ms)));
    text!(
        "{site}更换过磁盘，{from} 至 {until} 的记录缺失，其间的预警和执行情况可能未计入。",
        "{site} lost its disk; what was done there from {from} to {until} may not be counted."
    )
}

/// `served`: the site of each member of the cluster.
pub(crate) fn of(
    scope: &SummaryScope<'_>,
    coverage: &SearchCoverage,
    served: &[SiteId],
) -> Vec<Text> {
    let mut ends: BTreeMap<&SiteId, Vec<Option<u64>>> = BTreeMap::new();
    for journal in &coverage.missing {
        ends.entry(&journal.site).or_default().push(journal.until_ms);
    }
    let mut caveats = Vec::new();
    for id in scope.sites {
        let (site, ends) = (scope.directory.site_label(id), ends.remove(id).unwrap_or_default());
        let nodes = served.iter().filter(|one| *one == id).count();
        caveats.push(match ends.iter().min() {
            None if nodes > 0 => continue,
            None => text!(
                "{site}没有在用的节点，其记录可能不全。",
                "{site} has no node; its record may be incomplete."
            ),
            Some(_) if ends.len() < nodes => text!(
                "{site}有一个节点的记录未收全。",
                "The record of one node of {site} is incomplete here."
            ),
            Some(None) => text!(
                "缺少{site}的记录，该站的预警和执行情况可能未计入。",
                "The record of {site} is missing; what was done there may not be counted."
            ),
            Some(Some(until)) => text!(
                "{site}的记录只收到 {until} 为止，此后情况不明。",
                "The record of {site} is here only up to {until}; what followed is unknown.",
                until = scope.minute(WallMs(*until))
            ),
        });
    }
    caveats.extend(coverage.lost.iter().map(|gap| lost(scope, gap)));
    if !coverage.restricted_to.is_empty() {
        let sites = scope.site_names(&coverage.restricted_to);
        caveats
            .insert(0, text!("受权限所限，只含{sites}。", "Access rights limit this to {sites}."));
    }
    caveats
}
