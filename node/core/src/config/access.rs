//! `[access]` in the node's file: what people and other nodes may do here beyond their own site.

use serde::Deserialize;
use weir_model::cluster::SiteNodes;

/// What stays closed unless the file names it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Allowed {
    /// While this node leads, nodes that do not vote set passwords for every site.
    DecideForEverySite,
    /// Every role takes the journals of every site away.
    ExportEveryJournal,
    /// Every role wipes every line of the duty board.
    WipeEveryLine,
    /// Others on the machine may read files with secrets, as in containers, where there are none.
    ExposedFiles,
}

#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct AccessConfig {
    allow: Vec<Allowed>,
}

impl AccessConfig {
    pub fn allows(&self, what: Allowed) -> bool {
        self.allow.contains(&what)
    }

    pub fn site_nodes(&self) -> SiteNodes {
        match self.allows(Allowed::DecideForEverySite) {
            true => SiteNodes::EverySite,
            false => SiteNodes::OwnSite,
        }
    }
}
