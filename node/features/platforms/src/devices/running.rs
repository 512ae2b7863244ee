//! The loops of the service: they open the port, tell the driver who may register, take what it
//! reports, and write catalogues down.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::task::spawn_blocking;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_core::clock_and_random::wall;
use weir_core::config::Gb28181Config;
use weir_core::tasks::Tasks;
use weir_core::wakeup::next_tick;
use weir_gb28181::id::GbId;
use weir_gb28181::manscdp::{DeviceAlarm, MobilePosition};
use weir_gb28181::platform::{ChannelKey, DeviceFlow, PlatformEvent, PlatformInput};
use weir_model::directory::GbDevice;
use weir_model::text;

use super::answers::{GbKnockReason, KnockingDevice};
use super::listing::{self, Listing};
use super::state::Platforms;
use super::table::{SavedChannel, label};
use super::{alarms, movements, positions};
use crate::driver::{DriverConfig, DriverEvent, KnockReason, PlatformDriver};

const OPEN_RETRY_DELAY: Duration = Duration::from_secs(5);
const LOOK_INTERVAL: Duration = Duration::from_millis(250);
const SAVE_INTERVAL: Duration = Duration::from_secs(5);
const REPORTS_WAITING_MAX: usize = 4_096;

/// Reports that need the disk wait here, so that the driver never does.
struct ReportQueues {
    alarms: mpsc::Sender<(ChannelKey, DeviceAlarm)>,
    positions: mpsc::Sender<(ChannelKey, MobilePosition)>,
}

pub(super) async fn run(platforms: Arc<Platforms>, tasks: Tasks) {
    let (alarms, alarmed) = mpsc::channel(REPORTS_WAITING_MAX);
    let Some(config) = &platforms.config.gb28181 else {
        // Alarms from before the port was closed must still end.
        return alarms::run(platforms.clone(), alarmed).await;
    };
    // A device that is refused because it came too early may wait minutes for its next try.
    load(&platforms, &platforms.listing()).await;
    tasks.spawn_until_stopped(movements::run(platforms.clone()));
    tasks.spawn_until_stopped(alarms::run(platforms.clone(), alarmed));
    let (driver, mut events) = open(&platforms, config, &tasks).await;
    let (positions, placed) = mpsc::channel(REPORTS_WAITING_MAX);
    tasks.spawn_until_stopped(follow_directory(platforms.clone(), driver.clone()));
    tasks.spawn_until_stopped(positions::run(platforms.clone(), placed));
    tasks.spawn(|stop| keep_saving(platforms.clone(), stop));
    platforms.video.videos.sources.invite_through(driver.invitations());
    platforms.driver.get_or_init(|| driver);
    let queues = ReportQueues { alarms, positions };
    while let Some(event) = events.recv().await {
        take(&platforms, &queues, event);
    }
}

/// Telephones and sirens work without this port, so one that is taken is tried again.
async fn open(
    platforms: &Platforms,
    config: &Gb28181Config,
    tasks: &Tasks,
) -> (PlatformDriver, mpsc::Receiver<DriverEvent>) {
    let (listen, [first, last]) = (config.listen, config.media_ports);
    let start = || {
        let id = GbId::parse(config.id.as_str()).ok_or_else(|| config.id.to_string())?;
        let (realm, advertise) = (config.realm(), config.announce);
        let config = DriverConfig { listen, id, realm, advertise, media_ports: first..=last };
        PlatformDriver::start(config, &tasks.tracker, tasks.stop.clone()).map_err(|e| e.to_string())
    };
    loop {
        match start() {
            Ok(started) => {
                platforms.status().port_fault = None;
                return started;
            }
            Err(error) => {
                let fault = text!(
                    "无法使用国标端口 {listen}（[gb28181] listen），请检查是否被占用",
                    "the port for GB/T 28181, {listen} ([gb28181] listen), cannot be used; see \
                     whether another program has it"
                );
                if platforms.status().port_fault.replace(fault.clone().into()).is_none() {
                    tracing::error!(%error, "{fault}");
                }
            }
        }
        sleep(OPEN_RETRY_DELAY).await;
    }
}

fn knock(user: &str, flow: DeviceFlow, agent: &str, reason: GbKnockReason) -> KnockingDevice {
    let (id, address, agent) = (label(user), flow.address.to_string(), label(agent));
    KnockingDevice { id, address, agent, reason, last_ms: wall().0, count: 1 }
}

fn take(platforms: &Platforms, queues: &ReportQueues, event: DriverEvent) {
    match event {
        DriverEvent::Platform(PlatformEvent::Alarm(key, alarm)) => {
            if queues.alarms.try_send((key, alarm)).is_err() {
                platforms.count_alarm(alarms::DROPPED);
            }
        }
        DriverEvent::Platform(PlatformEvent::Position(key, position)) => {
            // The next position makes up for it.
            let _dropped = queues.positions.try_send((key, position));
        }
        DriverEvent::Platform(PlatformEvent::Presets(key, presets)) => {
            let _unasked = platforms.presets.send((key, presets));
        }
        DriverEvent::Platform(event) => {
            let has_moved = matches!(event, PlatformEvent::Online(_) | PlatformEvent::Offline(..));
            platforms.table().take(wall().0, event);
            platforms.presence.send_if_modified(|()| has_moved);
        }
        DriverEvent::Registered { device, flow, .. } => platforms.table().register(device, flow),
        DriverEvent::Knocked { device, flow, agent, reason } => {
            let (reason, word) = match reason {
                KnockReason::NotListed => (GbKnockReason::NotListed, "not_listed"),
                KnockReason::NoPassword => (GbKnockReason::NoPassword, "no_password"),
                KnockReason::WrongPassword => (GbKnockReason::WrongPassword, "wrong_password"),
            };
            *platforms.status().refusals.entry(word).or_default() += 1;
            platforms.table().knock(knock(&device.to_string(), flow, &agent, reason));
        }
        DriverEvent::Misnamed { user, flow, agent } => {
            platforms.table().knock(knock(&user, flow, &agent, GbKnockReason::NotListed));
        }
        DriverEvent::Streams { device, streams } => {
            platforms.table().change(device, |device| device.facts.udp_streams = streams);
        }
        DriverEvent::Unreadable { device, error } => {
            platforms.status().unreadable += 1;
            let unreadable = Some((wall().0, error.to_string()));
            platforms.table().change(device, |device| device.unreadable = unreadable);
        }
    }
}

/// Reads the files of devices that the table lacks.
async fn load(platforms: &Platforms, listing: &Listing) {
    let lacking: Vec<GbId> = {
        let table = platforms.table();
        listing.devices.keys().filter(|id| !table.devices.contains_key(id)).copied().collect()
    };
    let files = platforms.files.clone();
    let read = move || lacking.into_iter().map(|id| (id, files.read(id))).collect::<Vec<_>>();
    for (id, device) in spawn_blocking(read).await.unwrap_or_default() {
        platforms.table().add(id, device);
    }
}

/// The entry and the password with which the driver has each device.
type Admitted = BTreeMap<GbId, (GbDevice, Option<String>)>;

async fn follow_directory(platforms: Arc<Platforms>, driver: PlatformDriver) {
    let mut passwords = platforms.video.password_changes();
    let mut wakeup = platforms.sites.wakeup(LOOK_INTERVAL).on(passwords.clone());
    let (mut admitted, mut last) = (Admitted::new(), Arc::new(Listing::default()));
    loop {
        let listing = platforms.listing();
        if !Arc::ptr_eq(&listing, &last) || passwords.has_changed().unwrap_or(false) {
            passwords.mark_unchanged();
            load(&platforms, &listing).await;
            admit(&platforms, &driver, &listing, &mut admitted).await;
            dismiss(&platforms, &driver, &listing, &mut admitted).await;
            platforms.presence.send_replace(());
            last = listing;
        }
        wakeup.wait().await;
    }
}

async fn admit(
    platforms: &Platforms,
    driver: &PlatformDriver,
    listing: &Listing,
    admitted: &mut Admitted,
) {
    for (&id, entry) in &listing.devices {
        let wanted = (entry.clone(), platforms.video.device_password(&id.to_string()));
        if admitted.get(&id) == Some(&wanted) {
            continue;
        }
        if !admitted.contains_key(&id) {
            let kept = platforms.table().devices.get(&id).map(|one| one.facts.udp_streams.clone());
            driver.restore_streams(id, kept.unwrap_or_default()).await;
        }
        driver.admit(id, listing::account(entry, wanted.1.clone())).await;
        if admitted.insert(id, wanted).is_none() {
            let kept = platforms.channels_of(id);
            let channels = kept.values().filter_map(SavedChannel::listed).collect();
            driver.send(PlatformInput::Restore(id, channels)).await;
        }
    }
}

async fn dismiss(
    platforms: &Platforms,
    driver: &PlatformDriver,
    listing: &Listing,
    admitted: &mut Admitted,
) {
    let listed: BTreeSet<GbId> = listing.devices.keys().copied().collect();
    let known: Vec<GbId> = platforms.table().devices.keys().copied().collect();
    for id in known.into_iter().filter(|id| !listed.contains(id)) {
        admitted.remove(&id);
        platforms.table().remove(id);
        driver.remove(id).await;
    }
    // A node that has yet to be sent the directory lists nobody.
    if platforms.directory().version > 0 {
        let files = platforms.files.clone();
        let _ended = spawn_blocking(move || files.keep_only(&listed)).await;
    }
}

async fn keep_saving(platforms: Arc<Platforms>, stop: CancellationToken) {
    while !stop.is_cancelled() {
        stop.run_until_cancelled(next_tick(SAVE_INTERVAL)).await;
        let unsaved = std::mem::take(&mut platforms.table().unsaved);
        if !unsaved.is_empty() {
            let platforms = platforms.clone();
            let _ended = spawn_blocking(move || save(&platforms, unsaved)).await;
        }
    }
}

fn save(platforms: &Platforms, unsaved: BTreeSet<GbId>) {
    let mut fault = None;
    for id in unsaved {
        let table = platforms.table();
        let known = table.devices.get(&id).map(|one| (one.facts.clone(), one.channels.clone()));
        drop(table);
        let Some((facts, channels)) = known else { continue };
        if let Err(error) = platforms.files.write(id, facts, &channels) {
            fault = Some(error.to_string());
            platforms.table().unsaved.insert(id);
        }
    }
    platforms.status().disk_fault = fault;
}
