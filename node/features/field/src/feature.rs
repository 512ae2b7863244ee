//! What this crate gives the program: records, routes, endpoints, tasks and metrics.

use std::sync::Arc;

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::served;
use weir_core::tasks::Tasks;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_http::user_task::TaskSource;
use weir_ops::doctor::Snapshot;
use weir_ops::{Counted, Metrics, Scrape};

use crate::sms::{self, SmsEndpoint};
use crate::state::FieldUnits;
use crate::watching;

#[derive(Debug, Default)]
pub struct FieldMetrics {
    open: u64,
    sending: u64,
    refused: Vec<Counted>,
}

impl Metrics for FieldMetrics {
    fn report(&self, scrape: &mut Scrape) {
        scrape.gauge("weir_field_links", "Open field links that this site serves.", self.open);
        scrape.gauge("weir_field_units_sending", "Field units that send here.", self.sending);
        let help = "Guests' requests whose field link was expired or invalid.";
        scrape.counter_by("weir_field_refused_total", help, "reason", &self.refused);
    }
}

pub struct FieldFeature;

impl Feature for FieldFeature {
    type State = FieldUnits;
    type Metrics = FieldMetrics;

    const RECORDS: &'static [RecordKind] = crate::record::RECORDS;

    fn routes() -> Vec<Route<FieldUnits>> {
        crate::routes::routes()
    }

    fn user_tasks() -> Vec<TaskSource<FieldUnits>> {
        Vec::new()
    }

    fn endpoints(units: &Arc<FieldUnits>, registry: &mut Registry) {
        registry.request(served!(SmsEndpoint), units, sms::answer);
    }

    fn start(units: &Arc<FieldUnits>, tasks: &Tasks) {
        tasks.spawn_until_stopped(watching::run(units.clone()));
    }

    fn maintain(_: &Arc<FieldUnits>, _: &Tasks) {}

    async fn metrics(units: &FieldUnits) -> FieldMetrics {
        let open = units.open.borrow().clone();
        let served = || open.values().filter(|unit| unit.served_by == units.sites.own);
        let [expired, invalid] = *units.refusals.borrow();
        FieldMetrics {
            open: served().count() as u64,
            sending: served().filter(|unit| units.presences.get(unit.id).is_sending).count() as u64,
            refused: vec![("expired", expired), ("invalid", invalid)],
        }
    }

    async fn findings(_: &FieldUnits, _: &mut Snapshot) {}
}
