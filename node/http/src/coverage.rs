//! Which journals an answer about the past could not take in.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::local_time;
use weir_core::state::Core;
use weir_model::id::{SiteId, WallMs};

use crate::problem::Problem;
use crate::tr;

/// A member's journal that is not here, or may go on beyond what is.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct MissingJournal {
    pub node: String,
    pub site: SiteId,
    /// The time of its last fact here. `None`: nothing of it is kept here.
    pub until_ms: Option<u64>,
}

/// What a site did in this time was lost with its disk, and is in no journal.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct JournalGap {
    pub site: SiteId,
    pub from_ms: u64,
    pub until_ms: u64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct SearchCoverage {
    pub missing: Vec<MissingJournal>,
    #[serde(default)]
    pub lost: Vec<JournalGap>,
    /// Facts on this disk that are not in the index yet.
    pub unindexed: u64,
    /// The only sites that the person may search; empty: all.
    pub restricted_to: Vec<SiteId>,
}

async fn gaps(
    core: &Core,
    sites: BTreeSet<&SiteId>,
    times: &RangeInclusive<WallMs>,
) -> Result<Vec<JournalGap>, Problem> {
    let mut gaps = Vec::new();
    for site in sites {
        for loss in core.records.disk_losses(site).await? {
            // The clock of a new machine may be behind.
            let (from, until) = (loss.end.at, loss.began.max(loss.end.at));
            if from < *times.end() && *times.start() <= until {
                gaps.push(JournalGap { site: site.clone(), from_ms: from.0, until_ms: until.0 });
            }
        }
    }
    Ok(gaps)
}

/// How completely this node holds the journals of `sites` (empty: all) within `times`.
pub async fn coverage(
    core: &Core,
    sites: &[SiteId],
    restricted_to: Vec<SiteId>,
    times: RangeInclusive<WallMs>,
) -> Result<SearchCoverage, Problem> {
    let (heads, unindexed) = core.search.index.coverage().await?;
    let (state, mut missing) = (core.consensus.view().borrow().state.clone(), Vec::new());
    let others = state.members.values().filter(|member| member.id != core.membership.node());
    for member in others.filter(|member| sites.is_empty() || sites.contains(&member.site)) {
        let (last, mut until_ms) = (heads.iter().filter(|id| id.node == member.id).max(), None);
        if let Some(last) = last {
            let is_behind = state.heads.get(&member.id).is_some_and(|agreed| agreed.id > *last);
            if !is_behind && core.sites.is_reachable(member.id) {
                continue;
            }
            until_ms = core.search.index.fact(*last).await?.map(|fact| fact.at.0);
        }
        if until_ms.is_none_or(|last| last < times.end().0) {
            missing.push(MissingJournal {
                node: member.name.to_string(),
                site: member.site.clone(),
                until_ms,
            });
        }
    }
    let served = state.members.values().map(|member| &member.site);
    let asked = served.filter(|site| sites.is_empty() || sites.contains(site)).collect();
    let lost = gaps(core, asked, &times).await?;
    Ok(SearchCoverage { missing, lost, unindexed, restricted_to })
}

impl SearchCoverage {
    /// Whole lines for the command line.
    pub fn remarks(&self) -> String {
        let mut text = String::new();
        for journal in &self.missing {
            let (site, node) = (&journal.site, &journal.node);
            text += &match journal.until_ms.map(local_time::shown) {
                Some(until) => {
                    tr!([
                        "! {site} {node}: ",
                        ("日志只到", "its journal is here only up to"),
                        " {until}\n"
                    ])
                }
                None => tr!([
                    "! {site} {node}: ",
                    ("本节点没有其日志", "its journal is not kept here"),
                    "\n"
                ]),
            };
        }
        for JournalGap { site, from_ms, until_ms } in &self.lost {
            let (from, until) = (local_time::shown(*from_ms), local_time::shown(*until_ms));
            text += &tr!([
                "! {site}: ",
                ("这段时间的记录随磁盘丢失", "this time was lost with its disk"),
                ": {from} - {until}\n"
            ]);
        }
        if let count @ 1.. = self.unindexed {
            text += &tr!(["! {count} ", ("条尚未编入索引", "facts are not indexed yet"), "\n"]);
        }
        if !self.restricted_to.is_empty() {
            let sites: Vec<&str> = self.restricted_to.iter().map(|site| site.as_str()).collect();
            text += &tr!(
                ["! ", ("按权限只含", "your rights cover only"), ": {sites}\n"],
                sites = sites.join(", ")
            );
        }
        text
    }
}
