//! The name of a site and the time there, as the templates of messages have them.

use weir_core::local_time::site_time;
use weir_model::directory::Directory;
use weir_model::id::{SiteId, WallMs};

pub(crate) const TIME_FORMAT: &str = "%-m月%-d日%H:%M";
pub(crate) fn site_name<'a>(directory: &'a Directory, site: &'a SiteId) -> &'a str {
    directory.sites.get(site).map_or(site.as_str(), |site| &site.name_zh)
}

/// A site's name and the time there, as a template has them.
pub fn origin<'a>(directory: &'a Directory, site: &'a SiteId, at: WallMs) -> (&'a str, String) {
    (site_name(directory, site), site_time(directory, site, at, TIME_FORMAT))
}
