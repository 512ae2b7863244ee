//! What this crate gives the program: records, routes, endpoints, tasks, metrics and findings.

use std::sync::Arc;
use std::sync::atomic::Ordering;

use weir_core::clock_and_random;
use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_dispatch::alarm::Alarm;
use weir_exchange::broadcast::OrderSender;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_ops::Reading;
use weir_ops::doctor::Snapshot;

use crate::alarms::deadlines::DeadlineWatch;
use crate::alarms::equipment::EquipmentWatch;
use crate::alarms::inputs;
use crate::alarms::responder::AlarmResponder;
use crate::state::DutyApi;

pub struct DutyFeature;

impl Feature for DutyFeature {
    type State = DutyApi;

    const RECORDS: &'static [RecordKind] = crate::records::RECORDS;

    fn routes() -> Vec<Route<DutyApi>> {
        crate::routes::routes()
    }

    fn endpoints(_: &Arc<DutyApi>, _: &mut Registry) {}

    fn start(api: &Arc<DutyApi>, tasks: &Tasks) {
        let equipment = EquipmentWatch {
            records: api.records.clone(),
            sites: api.sites.clone(),
            sip: api.exchange.telephony.as_ref().map(|own| own.sip.clone()),
            video: api.video.clone(),
            own_site: api.site.view(),
            blind: Default::default(),
        };
        tasks.spawn_until_stopped(equipment.run());
        let (records, sites) = (api.records.clone(), api.sites.clone());
        let deadlines = DeadlineWatch {
            records: records.clone(),
            sites: sites.clone(),
            water: api.water.clone(),
        };
        tasks.spawn_until_stopped(deadlines.run());
        let removed_inputs = inputs::clear_removed(records.clone(), sites.clone());
        tasks.spawn_until_stopped(removed_inputs);
        let responder = AlarmResponder {
            records,
            sites,
            sender: Arc::new(OrderSender::of(api)),
            has_telephones: api.exchange.telephony.is_some(),
        };
        tasks.spawn_until_stopped(responder.run());
    }

    fn maintain(_: &Arc<DutyApi>, _: &Tasks) {}

    async fn metrics(api: &DutyApi, reading: &mut Reading) {
        let open = api.records.alarms();
        let is_ours =
            |alarm: &&Alarm| alarm.raised.as_ref().is_some_and(|one| one.site == api.config.site);
        let ours = || open.iter().map(|(_, alarm)| alarm).filter(is_ours);
        let active = || ours().filter(|alarm| alarm.cleared().is_none());
        let unacknowledged = || ours().filter(|alarm| alarm.acknowledged.is_none());
        let team = api.records.on_duty(&api.directory(), clock_and_random::wall());
        let records = &mut reading.records;
        records.alarms_active = active().count() as u64;
        records.alarms_unacknowledged = unacknowledged().count() as u64;
        records.alarm_active_age_s = oldest_s(active());
        records.alarm_unacknowledged_age_s = oldest_s(unacknowledged());
        records.emergency_mode = api.records.is_emergency_mode();
        records.duty_officers = team.officers.len() as u64;
        records.roll_calls = vec![
            ("answered", api.roll_calls.answered.load(Ordering::Relaxed)),
            ("missed", api.roll_calls.missed.load(Ordering::Relaxed)),
        ];
    }

    async fn findings(_: &DutyApi, _: &mut Snapshot) {}
}

/// How long ago the oldest alarm that is not shelved was raised; 0 without one.
fn oldest_s<'a>(alarms: impl Iterator<Item = &'a Alarm>) -> u64 {
    let now = clock_and_random::wall();
    let raised = alarms.filter(|one| one.shelved(now).is_none()).flat_map(|one| &one.raised);
    raised.map(|one| now.since(one.at) / 1_000).max().unwrap_or(0)
}
