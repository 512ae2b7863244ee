//! The public URL under which guests reach a site. Each site publishes its own as a live value.

use std::time::Duration;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::time::timeout;
use weir_consensus::live::{LiveScope, LiveWatch};
use weir_core::config::console_url::ConsoleUrl;
use weir_http::guest::base_path;
use weir_model::id::SiteId;

use crate::state::Guests;

/// Its value is `https://HOST`, or empty at a site that has no connected edge.
const LIVE_KEY: &str = "edge";
/// For the first answer of other sites, also over a satellite.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub struct EdgeEntrance {
    /// The site whose node will serve the guest.
    pub site: SiteId,
    /// Where its guests' paths begin, such as `https://flood.example/g/HQ/`.
    pub url: String,
}

/// An edge's word becomes a link, so it must be an origin and nothing more.
pub(crate) fn origin(said: &str) -> Option<String> {
    ConsoleUrl::try_from(said.to_owned()).ok().map(|url| url.0)
}

impl Guests {
    pub(crate) fn publish_entrance(&self) {
        let url = self.edges.iter().find_map(|edge| origin(&edge.tunnel()?.welcome().url));
        let url = url.unwrap_or_default();
        if self.live.get(&self.sites.own, LIVE_KEY).is_none_or(|old| old.bytes != url.as_bytes()) {
            // If the site has too many values, the next look tries again.
            let _full = self.live.put(LIVE_KEY, url.as_bytes(), LiveScope::Cluster, None);
        }
    }

    /// The connected edge of `site`, or else of the nearest centre above it that can be reached.
    /// It waits a few seconds at most, and only for sites that have not answered.
    pub async fn entrance(&self, site: &SiteId) -> Option<EdgeEntrance> {
        self.publish_entrance();
        let mut changes = self.live.remote_changes();
        let mut sites = self.directory().chain_of_command(site);
        sites.retain(|one| *one == self.sites.own || self.sites.reaches(one));
        let watches: Vec<_> = sites.iter().map(|one| self.live.watch(one, LIVE_KEY)).collect();
        let is_decided = || {
            let mut values = watches.iter().map(LiveWatch::value);
            let first = values.find(|one| one.as_ref().is_none_or(|one| !one.bytes.is_empty()));
            !matches!(first, Some(None))
        };
        let decided = async { while !is_decided() && changes.changed().await.is_ok() {} };
        let _late = timeout(ANSWER_TIMEOUT, decided).await;
        watches.iter().filter_map(LiveWatch::value).find_map(|value| {
            let url = origin(str::from_utf8(&value.bytes).ok()?)? + &base_path(&value.site);
            Some(EdgeEntrance { site: value.site, url })
        })
    }
}
