//! What this crate gives the program: records, routes, endpoints, tasks, metrics and findings.

use std::sync::Arc;

use weir_core::config::Config;
use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::state::Core;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_model::directory::{Directory, ExtensionKind};
use weir_ops::doctor::Snapshot;

pub struct WebFeature;

impl Feature for WebFeature {
    type State = Core;
    type Metrics = ();

    const RECORDS: &'static [RecordKind] = crate::records::RECORDS;

    fn routes() -> Vec<Route<Core>> {
        // Its own routes need the sessions, so the HTTPS router adds them when it starts.
        Vec::new()
    }

    fn endpoints(core: &Arc<Core>, registry: &mut Registry) {
        crate::endpoints::endpoints(core, registry);
    }

    fn start(_: &Arc<Core>, _: &Tasks) {}

    fn maintain(_: &Arc<Core>, _: &Tasks) {}

    async fn metrics(_: &Core) {}

    async fn findings(core: &Core, seen: &mut Snapshot) {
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
