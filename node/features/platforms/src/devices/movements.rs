//! A GB/T 28181 camera turns until it is told to stop. Movements are noted on the disk, so that
//! one whose stop was lost, with the node or with the link, is stopped when its device is back.

use std::collections::BTreeMap;
use std::io::{self, Write};
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use tokio::sync::watch;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, timeout};
use weir_gb28181::id::GbId;
use weir_gb28181::platform::{ChannelCommand, ChannelKey};
use weir_gb28181::ptz::PtzCommand;
use weir_model::id::CameraId;

use super::state::Platforms;

/// A line for each movement: camera, device and channel.
const FILE: &str = "moving.txt";
const LOOK_INTERVAL: Duration = Duration::from_millis(250);
const STOP_TIMEOUT: Duration = Duration::from_secs(5);
const STOP_RETRY_DELAY: Duration = Duration::from_secs(2);

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Movement {
    key: ChannelKey,
    /// Its stop was not confirmed, or never sent.
    is_abandoned: bool,
}

type Movements = BTreeMap<CameraId, Movement>;

#[derive(Default)]
pub(super) struct MovingCameras(watch::Sender<Movements>);

/// Whether the device has answered. The port makes up 408 and 503 when it has not.
pub(super) fn is_heard(code: u16) -> bool {
    !matches!(code, 408 | 503)
}

impl MovingCameras {
    pub(super) fn channel_of(&self, camera: &CameraId) -> Option<ChannelKey> {
        self.0.borrow().get(camera).map(|movement| movement.key)
    }

    pub(super) fn begin(&self, camera: &CameraId, key: ChannelKey) {
        let movement = Movement { key, is_abandoned: false };
        self.0.send_if_modified(|all| all.insert(camera.clone(), movement) != Some(movement));
    }

    pub(super) fn end(&self, camera: &CameraId) {
        self.0.send_if_modified(|all| all.remove(camera).is_some());
    }

    pub(super) fn abandon(&self, camera: &CameraId) {
        self.0.send_if_modified(|all| {
            all.get_mut(camera).is_some_and(|one| !std::mem::replace(&mut one.is_abandoned, true))
        });
    }
}

fn read(folder: &Path) -> Movements {
    let movement = |line: &str| {
        let (rest, channel) = line.rsplit_once(' ')?;
        let (camera, device) = rest.rsplit_once(' ')?;
        let key = ChannelKey { device: GbId::parse(device)?, channel: GbId::parse(channel)? };
        Some((CameraId::new(camera).ok()?, Movement { key, is_abandoned: true }))
    };
    let text = std::fs::read_to_string(folder.join(FILE)).unwrap_or_default();
    text.lines().filter_map(movement).collect()
}

fn write(folder: &Path, text: &str) -> io::Result<()> {
    std::fs::create_dir_all(folder)?;
    let fresh = folder.join(FILE).with_extension("new");
    let mut file = std::fs::File::create(&fresh)?;
    file.write_all(text.as_bytes())?;
    file.sync_all()?;
    std::fs::rename(fresh, folder.join(FILE))?;
    std::fs::File::open(folder)?.sync_all()
}

/// To be awaited before the port opens.
pub(super) async fn load(platforms: &Platforms) {
    let folder = platforms.files.folder().to_owned();
    let kept = spawn_blocking(move || read(&folder)).await.unwrap_or_default();
    platforms.moving.0.send_replace(kept);
}

/// The camera does not wait for the disk.
pub(super) async fn keep_saving(platforms: Arc<Platforms>) {
    let mut changes = platforms.moving.0.subscribe();
    if !changes.borrow().is_empty() {
        changes.mark_changed();
    }
    let line = |(camera, Movement { key, .. }): (&CameraId, &Movement)| {
        format!("{camera} {} {}\n", key.device, key.channel)
    };
    while changes.changed().await.is_ok() {
        let text: String = changes.borrow_and_update().iter().map(line).collect();
        let folder = platforms.files.folder().to_owned();
        if let Ok(Err(error)) = spawn_blocking(move || write(&folder, &text)).await {
            tracing::warn!(%error, "无法记下转动中的摄像机 / moving cameras cannot be noted");
        }
    }
}

pub(super) async fn stop_abandoned(platforms: Arc<Platforms>) {
    let moving = &platforms.moving.0;
    let mut wakeup = platforms.sites.wakeup(LOOK_INTERVAL);
    wakeup = wakeup.on(platforms.presence.subscribe()).on(moving.subscribe());
    loop {
        let mut abandoned = moving.borrow().clone();
        abandoned.retain(|_, movement| movement.is_abandoned);
        let stops = abandoned.iter().map(|(camera, movement)| stop(&platforms, camera, *movement));
        let is_unheard = join_all(stops).await.contains(&false);
        if is_unheard {
            wakeup.at(Instant::now() + STOP_RETRY_DELAY);
        }
        wakeup.wait().await;
    }
}

/// Returns false if it is to be tried again, though the device neither comes nor goes.
async fn stop(platforms: &Platforms, camera: &CameraId, movement: Movement) -> bool {
    let key = movement.key;
    let is_unlisted =
        platforms.directory().version > 0 && !platforms.listing().devices.contains_key(&key.device);
    if !is_unlisted {
        let Some(driver) = platforms.driver_of(key.device) else { return true };
        let sent = driver.command(key, ChannelCommand::Steer(PtzCommand::STOP));
        if !timeout(STOP_TIMEOUT, sent).await.is_ok_and(|code| code.is_some_and(is_heard)) {
            return false;
        }
    }
    // Somebody may have begun a new movement meanwhile.
    let end =
        |all: &mut Movements| all.get(camera) == Some(&movement) && all.remove(camera).is_some();
    platforms.moving.0.send_if_modified(end);
    true
}
