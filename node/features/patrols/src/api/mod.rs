//! The handlers: those of the team's page, and those of consoles.

pub(crate) mod first_report;
pub(crate) mod guest;
pub(crate) mod patrols;
pub(crate) mod reports;

use axum::http::HeaderMap;
use weir_core::state::Core;
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_http::rights::readable_sites;
use weir_model::id::SiteId;

/// The sites whose patrols and reports the asker may read: those whose journals he may.
struct ReadableSites(Vec<SiteId>);

impl ReadableSites {
    fn of(core: &Core, headers: &HeaderMap) -> Result<Self, Problem> {
        readable_sites(core, author(core, headers)?.person.as_ref()).map(Self)
    }

    fn has(&self, site: &SiteId) -> bool {
        // An empty list stands for all sites.
        self.0.is_empty() || self.0.contains(site)
    }
}
