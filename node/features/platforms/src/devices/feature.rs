//! What devices give the program: routes, an endpoint, tasks, metrics and findings.

use std::sync::Arc;

use weir_core::endpoint::Registry;
use weir_core::records::kind::RecordKind;
use weir_core::tasks::Tasks;
use weir_gb28181::id::GbId;
use weir_http::feature::Feature;
use weir_http::route::Route;
use weir_http::site_job;
use weir_http::user_task::TaskSource;
use weir_model::bilingual::BilingualText;
use weir_ops::doctor::{Code, Finding, Snapshot, error, warning};
use weir_ops::{Counted, Metrics, Scrape};

use super::jobs::DevicesJob;
use super::state::{LabelCounters, Platforms};
use super::table::KnownDevice;
use super::{alarms, api, movements, running};

const NAMED_MAX: usize = 5;

#[derive(Debug, Default)]
pub struct DeviceMetrics {
    devices: Vec<Counted>,
    channels: u64,
    streams: u64,
    refusals: Vec<Counted>,
    alarms: Vec<Counted>,
    unreadable: u64,
}

impl Metrics for DeviceMetrics {
    fn report(&self, scrape: &mut Scrape) {
        let help = "The site's GB/T 28181 devices: online, offline or never_seen.";
        scrape.gauge_by("weir_gb28181_devices", help, "state", &self.devices);
        scrape.gauge("weir_gb28181_channels", "Channels in their catalogues.", self.channels);
        scrape.gauge("weir_gb28181_streams", "Streams that are asked of them.", self.streams);
        let help = "Refused registrations: not_listed, no_password or wrong_password.";
        scrape.counter_by(
            "weir_gb28181_registrations_refused_total",
            help,
            "reason",
            &self.refusals,
        );
        let help = "Alarms that devices sent: raised, repeated, not_adopted or dropped.";
        scrape.counter_by("weir_gb28181_alarms_total", help, "outcome", &self.alarms);
        let help = "Messages of devices whose XML was unreadable.";
        scrape.counter("weir_gb28181_unreadable_total", help, self.unreadable);
    }
}

fn counted(counters: &LabelCounters, labels: &[&'static str]) -> Vec<Counted> {
    labels.iter().map(|label| (*label, counters.get(label).copied().unwrap_or(0))).collect()
}

pub struct DevicesFeature;

impl Feature for DevicesFeature {
    type State = Platforms;
    type Metrics = DeviceMetrics;

    const RECORDS: &'static [RecordKind] = &[];

    fn routes() -> Vec<Route<Platforms>> {
        api::routes()
    }

    fn user_tasks() -> Vec<TaskSource<Platforms>> {
        Vec::new()
    }

    fn endpoints(platforms: &Arc<Platforms>, registry: &mut Registry) {
        site_job::serve::<DevicesJob>(platforms, registry);
        movements::endpoints(platforms, registry);
    }

    fn start(_: &Arc<Platforms>, _: &Tasks) {}

    fn maintain(platforms: &Arc<Platforms>, tasks: &Tasks) {
        tasks.spawn_until_stopped(running::run(platforms.clone(), tasks.clone()));
    }

    async fn metrics(platforms: &Platforms) -> DeviceMetrics {
        let (mut devices, mut channels) = ([("online", 0), ("offline", 0), ("never_seen", 0)], 0);
        for device in platforms.table().devices.values() {
            devices[device.state() as usize].1 += 1;
            channels += device.channels.len() as u64;
        }
        let streams = platforms.driver().map_or(0, |driver| driver.streams() as u64);
        let status = platforms.status();
        DeviceMetrics {
            devices: devices.into(),
            channels,
            streams,
            refusals: counted(&status.refusals, &["not_listed", "no_password", "wrong_password"]),
            alarms: counted(&status.alarms, &alarms::OUTCOMES),
            unreadable: status.unreadable,
        }
    }

    async fn findings(platforms: &Platforms, seen: &mut Snapshot) {
        seen.declared.extend(findings(platforms));
    }
}

/// A warning about some devices, which names the first.
fn about(code: &str, ids: &[GbId], zh: &str, en: &str) -> Option<Finding> {
    let names: Vec<_> = ids.chunks(NAMED_MAX).next()?.iter().map(GbId::to_string).collect();
    let (count, names) = (ids.len(), names.join(", "));
    Some(warning(
        Code::Declared(code.into()),
        format!("{count} 台国标设备（{names}）{zh}"),
        format!("GB/T 28181 devices ({count}: {names}) {en}"),
    ))
}

pub(super) fn findings(platforms: &Platforms) -> Vec<Finding> {
    let listed: Vec<GbId> = platforms.listing().devices.keys().copied().collect();
    if platforms.config.gb28181.is_none() {
        let zh = "无法注册；请在节点文件中加上 [gb28181]";
        let en = "cannot register; add [gb28181] to the node's file";
        return about("gb-off", &listed, zh, en).into_iter().collect();
    }
    let has_password = |id: &&GbId| platforms.video.device_password(&id.to_string()).is_some();
    let (ready, lacking): (Vec<GbId>, Vec<GbId>) = listed.iter().partition(has_password);
    let is_serving = platforms.sites.has_devices();
    let those = |fits: fn(&KnownDevice) -> bool| -> Vec<GbId> {
        let table = platforms.table();
        let fits = |id: &&GbId| is_serving && table.devices.get(id).is_some_and(fits);
        ready.iter().filter(fits).copied().collect()
    };
    let away = those(|one| !one.is_online && !one.facts.has_signed_off);
    let partial = those(|one| one.is_online && one.facts.catalog.is_some_and(|it| !it.is_whole));
    let of_devices = [
        about(
            "gb-password",
            &lacking,
            "没有密码；请用 weir camera password 设置",
            "have no password; set it with weir camera password",
        ),
        about(
            "gb-offline",
            &away,
            "不在线；请用 weir gb devices 查看原因",
            "are not online; weir gb devices says why",
        ),
        about(
            "gb-catalog",
            &partial,
            "的目录未收全；若总是如此，请改用 TCP 注册",
            "sent an incomplete catalogue; if that lasts, register them by TCP",
        ),
    ];
    of_node(platforms).into_iter().chain(of_devices).flatten().collect()
}

fn of_node(platforms: &Platforms) -> [Option<Finding>; 2] {
    let (status, folder) = (platforms.status(), platforms.files.folder().display());
    let port = |BilingualText { zh, en }| error(Code::Declared("gb-port".into()), zh, en);
    let disk = |why: &String| {
        warning(
            Code::Declared("gb-unsaved".into()),
            format!("无法保存设备目录（{why}）；请检查 {folder} 所在磁盘"),
            format!("catalogues cannot be saved ({why}); check the disk of {folder}"),
        )
    };
    [status.port_fault.clone().map(port), status.disk_fault.as_ref().map(disk)]
}
