//! Whom a roll call rings when the caller names no site.

use weir_model::id::SiteId;

/// A caller who commands the `own` site calls those of its schedule, even without a role there.
/// Otherwise the call goes to the other sites that have a node and that the caller commands.
pub(crate) fn usual_sites<'a>(
    own: &SiteId,
    scheduled: Vec<SiteId>,
    with_node: impl Iterator<Item = &'a SiteId>,
    commands: impl Fn(&SiteId) -> bool,
) -> Vec<SiteId> {
    if !scheduled.is_empty() && commands(own) {
        return scheduled;
    }
    with_node.filter(|&site| site != own && commands(site)).cloned().collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sites(ids: &str) -> Vec<SiteId> {
        ids.split_whitespace().map(|id| id.parse().unwrap()).collect()
    }

    #[test]
    fn the_schedule_counts_only_for_a_caller_who_commands_the_calling_site() {
        let all = sites("HQ R3 RC");
        let called = |scheduled: &str, commanded: &str| {
            let commanded = sites(commanded);
            usual_sites(&all[0], sites(scheduled), all.iter(), |site| commanded.contains(site))
        };
        assert_eq!(called("RC R3", "HQ"), sites("RC R3"));
        assert_eq!(called("RC", "R3"), sites("R3"));
        assert_eq!(called("", "HQ R3 R4 RC"), sites("R3 RC"));
        assert_eq!(called("", "HQ"), sites(""));
    }
}
