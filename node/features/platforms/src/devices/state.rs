//! The service: the driver once its port is open, and what the devices have told.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};

use tokio::sync::{broadcast, watch};
use weir_cameras::service::NodeVideo;
use weir_core::files::site_files::lock;
use weir_core::state::Core;
use weir_gb28181::id::GbId;
use weir_gb28181::manscdp::PtzPreset;
use weir_gb28181::platform::ChannelKey;
use weir_map::tracks::Tracks;
use weir_model::bilingual::BilingualText;
use weir_model::directory::Directory;
use weir_model::id::CameraId;
use weir_steering::SteeringApi;

use super::files::DeviceFiles;
use super::heads::DeviceHeads;
use super::listing::{self, Listing};
use super::movements::MovingCameras;
use super::table::{Channels, DeviceTable};
use crate::driver::PlatformDriver;

const PRESET_LISTS_MAX: usize = 64;

/// Counts by the label of a metric.
pub(super) type LabelCounters = BTreeMap<&'static str, u64>;

#[derive(Debug, Default)]
pub(super) struct DeviceStatus {
    pub(super) port_fault: Option<BilingualText>,
    /// Why the last catalogue could not be written.
    pub(super) disk_fault: Option<String>,
    pub(super) refusals: LabelCounters,
    pub(super) alarms: LabelCounters,
    pub(super) unreadable: u64,
}

pub struct Platforms {
    pub(crate) core: Arc<Core>,
    pub(crate) video: NodeVideo,
    pub(super) tracks: Arc<Tracks>,
    pub(super) files: DeviceFiles,
    pub(super) driver: OnceLock<PlatformDriver>,
    /// Changes when a device comes or goes.
    pub(crate) presence: watch::Sender<()>,
    pub(super) presets: broadcast::Sender<(ChannelKey, Vec<PtzPreset>)>,
    pub(super) moving: MovingCameras,
    table: Mutex<DeviceTable>,
    status: Mutex<DeviceStatus>,
    /// With the directory that it was read from.
    listing: Mutex<Option<(Arc<Directory>, Arc<Listing>)>>,
}

weir_core::extends!(Platforms, core: Core);

impl Platforms {
    /// Also lets `steering` reach the heads of the devices' cameras.
    pub fn new(
        core: &Arc<Core>,
        video: NodeVideo,
        tracks: Arc<Tracks>,
        steering: &SteeringApi,
    ) -> Arc<Self> {
        let platforms = Arc::new(Self {
            core: core.clone(),
            video,
            tracks,
            files: DeviceFiles::new(&core.config.data),
            driver: OnceLock::new(),
            presence: watch::Sender::new(()),
            presets: broadcast::Sender::new(PRESET_LISTS_MAX),
            moving: MovingCameras::open(&core.config.data),
            table: Mutex::default(),
            status: Mutex::default(),
            listing: Mutex::default(),
        });
        steering.set_gb_heads(Arc::new(DeviceHeads(platforms.clone())));
        platforms
    }

    /// Absent while the port is not open.
    pub(crate) fn driver(&self) -> Option<PlatformDriver> {
        self.driver.get().cloned()
    }

    pub(super) fn channels_of(&self, device: GbId) -> Channels {
        self.table().devices.get(&device).map(|one| one.channels.clone()).unwrap_or_default()
    }

    pub(crate) fn channel_of(&self, camera: &CameraId) -> Option<ChannelKey> {
        listing::channel_of(self.directory().cameras.get(camera)?)
    }

    /// Its device is online, and does not say that the channel is off or gone.
    pub(crate) fn is_channel_online(&self, key: ChannelKey) -> bool {
        self.table().devices.get(&key.device).is_some_and(|device| {
            let channel = device.channels.get(&key.channel);
            device.is_online
                && channel.is_none_or(|one| !one.is_absent && one.is_online != Some(false))
        })
    }

    pub(super) fn table(&self) -> MutexGuard<'_, DeviceTable> {
        lock(&self.table)
    }

    pub(super) fn status(&self) -> MutexGuard<'_, DeviceStatus> {
        lock(&self.status)
    }

    pub(super) fn listing(&self) -> Arc<Listing> {
        let (directory, mut kept) = (self.directory(), lock(&self.listing));
        if let Some((_, listing)) = kept.as_ref().filter(|(of, _)| Arc::ptr_eq(of, &directory)) {
            return listing.clone();
        }
        let listing = Arc::new(Listing::new(&directory, &self.sites.own));
        *kept = Some((directory, listing.clone()));
        listing
    }
}
