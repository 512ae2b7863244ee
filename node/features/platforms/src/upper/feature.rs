//! What the cascade gives the program.

use std::sync::Arc;

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_http::user_task::TaskSource;
use weir_model::bilingual::BilingualText;
use weir_ops::doctor::{Code, Snapshot, warning};
use weir_ops::{Metrics, Scrape};

use super::service::Uppers;
use super::status::UpperState;
use super::{api, liveness};

#[derive(Debug, Default)]
pub struct UpperMetrics {
    listed: u64,
    registered: u64,
    streams: u64,
}

impl Metrics for UpperMetrics {
    fn report(&self, scrape: &mut Scrape) {
        let help = "Upper platforms at which this node is to register.";
        scrape.gauge("weir_gb28181_uppers", help, self.listed);
        let help = "Upper platforms at which it is registered.";
        scrape.gauge("weir_gb28181_uppers_registered", help, self.registered);
        scrape.gauge(
            "weir_gb28181_upper_streams",
            "Pictures sent to upper platforms.",
            self.streams,
        );
    }
}

pub struct UpperFeature;

impl Feature for UpperFeature {
    type State = Uppers;
    type Metrics = UpperMetrics;

    const RECORDS: &'static [RecordKind] = &[];

    fn routes() -> Vec<Route<Uppers>> {
        api::routes()
    }

    fn user_tasks() -> Vec<TaskSource<Uppers>> {
        Vec::new()
    }

    fn endpoints(uppers: &Arc<Uppers>, registry: &mut Registry) {
        api::endpoints(uppers, registry);
    }

    fn start(_: &Arc<Uppers>, _: &Tasks) {}

    fn maintain(uppers: &Arc<Uppers>, tasks: &Tasks) {
        tasks.spawn(|stop| uppers.clone().keep_links(stop));
        tasks.spawn_until_stopped(liveness::publish(uppers.platforms.clone()));
    }

    async fn metrics(uppers: &Uppers) -> UpperMetrics {
        let mut metrics = UpperMetrics::default();
        for (_, report) in uppers.reports() {
            metrics.listed += 1;
            metrics.registered += u64::from(report.state == UpperState::Registered);
            metrics.streams += report.streams.len() as u64;
        }
        metrics
    }

    async fn findings(uppers: &Uppers, seen: &mut Snapshot) {
        let failed = uppers.reports().into_iter().filter_map(|(id, report)| {
            let problem = report.problem.filter(|_| report.state != UpperState::Registered);
            let BilingualText { zh, en } = problem?;
            Some(warning(
                Code::Declared("upper-platform".into()),
                format!("未注册到上级平台 {id}：{zh}"),
                format!("not registered at the upper platform {id}: {en}"),
            ))
        });
        seen.declared.extend(failed);
    }
}
