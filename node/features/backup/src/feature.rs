//! What this crate gives the program: records, routes, endpoints, tasks, metrics and findings.

use std::sync::Arc;

use weir_core::clock_and_random;
use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::state::Core;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_http::user_task::TaskSource;
use weir_model::cluster::State as Agreed;
use weir_ops::doctor::{RecoverySnapshot, Snapshot};

use crate::metrics::{self, BackupMetrics};
use crate::recovery::RecoveryTask;
use crate::recovery::faults::{JournalWatch, identity_shared};
use crate::service::daily::BackupSource;
use crate::state::BackupApi;

pub struct BackupFeature;

impl Feature for BackupFeature {
    type State = BackupApi;
    type Metrics = BackupMetrics;

    const RECORDS: &'static [RecordKind] = &[];

    fn routes() -> Vec<Route<BackupApi>> {
        crate::routes::routes()
    }

    fn user_tasks() -> Vec<TaskSource<BackupApi>> {
        Vec::new()
    }

    fn endpoints(api: &Arc<BackupApi>, registry: &mut Registry) {
        crate::endpoints::endpoints(api, registry);
    }

    fn start(api: &Arc<BackupApi>, tasks: &Tasks) {
        api.copies.start(api.ca.clone());
        let recovery = RecoveryTask {
            records: api.records.clone(),
            sites: api.sites.clone(),
            messages: api.messages.messages.clone(),
            faxes: api.messages.faxes.clone(),
            hotline: api.exchange.telephony.as_ref().map(|own| own.hotline.clone()),
            site: api.site.clone(),
        };
        tasks.spawn_until_stopped(recovery.run());
        let journal = JournalWatch {
            records: api.records.clone(),
            sites: api.sites.clone(),
            own_site: api.site.view(),
            failed: api.failed_disks.clone(),
        };
        tasks.spawn_until_stopped(journal.run());
    }

    fn maintain(api: &Arc<BackupApi>, tasks: &Tasks) {
        let source = BackupSource {
            me: api.membership.node(),
            consensus: api.consensus.clone(),
            rows: api.site.reader().clone(),
            files: api.files.clone(),
        };
        tasks.spawn(|stop| api.backup.clone().run(source, stop));
    }

    async fn metrics(api: &BackupApi) -> BackupMetrics {
        metrics::measure(api)
    }

    async fn findings(api: &BackupApi, seen: &mut Snapshot) {
        let backup = api.backup.status();
        seen.backup = Some(backup.condition(clock_and_random::wall()));
        seen.copies = api.copies.snapshot(&backup);
        seen.recordings_lack_copy =
            api.recordings.lacks_second_copy() && !api.copies.relies_on(&backup);
        let view = api.consensus.view().borrow().clone();
        seen.recovery = recovery(api, &view.state);
        seen.recovery.unknown = api.records.unknown().await.map_or(0, |all| all.len());
    }
}

fn recovery(core: &Core, agreed: &Agreed) -> RecoverySnapshot {
    let (status, view) = (core.records.recovery(), core.site.view().borrow().clone());
    let mut shared: Vec<_> = view.forks.iter().map(|fork| fork.node).collect();
    shared.dedup();
    let forked = shared.iter().filter_map(|id| agreed.members.get(id)).map(|one| {
        let name = &one.name;
        (
            format!(
                "节点 {name} 的日志有两个版本：可能有两台机器使用同一身份（克隆）；请关停其中一台"
            ),
            format!(
                "the journal of {name} has two histories: two machines may share its identity (a \
                 clone); stop one of them"
            ),
        )
    });
    let own = view.is_rolled_back.then(|| identity_shared(core.config.name.as_str()));
    RecoverySnapshot {
        is_restoring: status.restoring.is_some() && !agreed.members.is_empty(),
        unknown: 0,
        has_number_suffix: status.record.number_suffix().is_some(),
        shared_identities: own.map(|one| (one.zh, one.en)).into_iter().chain(forked).collect(),
    }
}
