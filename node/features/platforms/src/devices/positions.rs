//! Positions of devices go to the map's trackers, where duty decides whether they are kept.

use std::sync::Arc;

use chrono::{DateTime, NaiveDateTime};
use tokio::sync::mpsc;
use weir_gb28181::manscdp::MobilePosition;
use weir_gb28181::platform::ChannelKey;
use weir_map::tracks::report::{Fix, FixTime, PositionReport, from_beijing};
use weir_model::directory::GbGrid;
use weir_model::geo::Point;
use weir_model::id::WallMs;

use super::listing::on_map;
use super::state::Platforms;

pub(super) async fn run(
    platforms: Arc<Platforms>,
    mut reported: mpsc::Receiver<(ChannelKey, MobilePosition)>,
) {
    while let Some((ChannelKey { device, channel }, position)) = reported.recv().await {
        let listing = platforms.listing();
        let Some(grid) = listing.devices.get(&device).map(|one| one.grid) else {
            continue;
        };
        // Makers ship one channel id in every device, so the device's own id goes first.
        let own = (!device.is_folder()).then_some(device);
        let listed = platforms.channels_of(device).contains_key(&channel).then_some(channel);
        let ids: Vec<String> = own.into_iter().chain(listed).map(|id| id.to_string()).collect();
        // A device that reports under its own id speaks for all its channels.
        let cameras: Vec<_> = match channel == device {
            true => listing.cameras_of(device).cloned().collect(),
            false => listing.cameras_at(ChannelKey { device, channel }).to_vec(),
        };
        platforms.tracks.take_from_device(&cameras, &ids, report(&position, grid)).await;
    }
}

pub(super) fn report(position: &MobilePosition, grid: GbGrid) -> PositionReport {
    let at = position.place.and_then(|place| Point::new(place.longitude, place.latitude));
    let is_approximate = grid == GbGrid::Gcj02;
    let fix = at.map(|at| Fix { at: on_map(at, grid), accuracy_m: None, is_approximate });
    PositionReport { fix, time: fix_time(position.time.trim()), is_sos: false }
}

/// The standard's times have no zone, but some devices name one. Parts of a second are left out.
fn fix_time(written: &str) -> FixTime {
    if written.is_empty() {
        return FixTime::Ago(0);
    }
    let written = written.replacen(' ', "T", 1);
    if let Ok(time) = DateTime::parse_from_rfc3339(&written) {
        let ms = u64::try_from(time.timestamp() * 1_000);
        return ms.map_or(FixTime::Unreadable, |ms| FixTime::At(WallMs(ms)));
    }
    let time = NaiveDateTime::parse_and_remainder(&written, "%Y-%m-%dT%H:%M:%S").ok();
    time.and_then(|(time, _)| from_beijing(time)).map_or(FixTime::Unreadable, FixTime::At)
}
