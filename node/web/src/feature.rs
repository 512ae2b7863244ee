//! What this crate gives the program: records, routes, endpoints, tasks, metrics and findings.

use std::sync::Arc;

use weir_core::config::Config;
use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::{GET, Route, guest};
use weir_http::user_task::TaskSource;
use weir_model::directory::{Directory, ExtensionKind};
use weir_ops::doctor::Snapshot;

use crate::assets;
use crate::events::metrics::StreamMetrics;
use crate::mirrors::SiteMirrors;

pub struct WebFeature;

impl Feature for WebFeature {
    type State = SiteMirrors;
    type Metrics = StreamMetrics;

    const RECORDS: &'static [RecordKind] = crate::records::RECORDS;

    fn routes() -> Vec<Route<SiteMirrors>> {
        // Its other routes need the sessions, so the HTTPS router adds them when it starts.
        vec![
            guest(GET, "/g/{site}/{page}", assets::guest_page),
            guest(GET, "/g/{site}/assets/{file}", assets::guest_asset),
        ]
    }

    fn user_tasks() -> Vec<TaskSource<SiteMirrors>> {
        crate::user_tasks::sources()
    }

    fn endpoints(mirrors: &Arc<SiteMirrors>, registry: &mut Registry) {
        crate::endpoints::endpoints(&mirrors.core, registry);
    }

    fn start(_: &Arc<SiteMirrors>, _: &Tasks) {}

    fn maintain(_: &Arc<SiteMirrors>, _: &Tasks) {}

    async fn metrics(mirrors: &SiteMirrors) -> StreamMetrics {
        *mirrors.metrics.borrow()
    }

    async fn findings(SiteMirrors { core, .. }: &SiteMirrors, seen: &mut Snapshot) {
        let console = core.config.https.filter(|_| core.config.webrtc.is_none());
        seen.console_without_webrtc = console.map(|at| at.ip());
        seen.console_numbers_without_sip =
            console_numbers_without_sip(&core.config, &core.directory());
    }
}

fn console_numbers_without_sip(config: &Config, directory: &Directory) -> Vec<String> {
    if config.https.is_none() || config.sip.is_some() {
        return Vec::new();
    }
    let own = directory.extensions.values().filter(|one| one.site == config.site);
    own.filter(|one| one.kind == ExtensionKind::Console).map(|one| one.number.to_string()).collect()
}
