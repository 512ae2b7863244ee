//! Which offered cameras are offline. Only a camera's own site can tell, so it keeps a live value
//! for each of them, and the sites that offer them watch these.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout};
use weir_consensus::live::{LiveScope, LiveWatch};
use weir_model::directory::{Camera, Directory};
use weir_model::id::{CameraId, SiteId};
use weir_video::WatchState;

use crate::devices::Platforms;

const PREFIX: &str = "camera-offline/";
const LOOK_INTERVAL: Duration = Duration::from_secs(1);
const PROBE_INTERVAL: Duration = Duration::from_secs(15);
const PROBE_TIMEOUT: Duration = Duration::from_secs(4);
const RTSP_PORT: u16 = 554;

fn key(camera: &CameraId) -> String {
    format!("{PREFIX}{camera}")
}

/// The cameras that upper platforms are offered: by any site, or by that one.
pub(super) fn offered_cameras(directory: &Directory, by: Option<&SiteId>) -> Vec<Camera> {
    let uppers = directory.gb_uppers().map(|(_, upper)| upper);
    let uppers = uppers.filter(|upper| by.is_none() || upper.site.as_ref() == by);
    let ids: BTreeSet<_> = uppers.flat_map(|upper| upper.channels).map(|one| one.camera).collect();
    ids.iter().filter_map(|id| directory.cameras.get(id).cloned()).collect()
}

/// Host and port of an RTSP address.
fn authority(url: &str) -> Option<String> {
    let written = url.strip_prefix("rtsp://")?.split(['/', '?', '#']).next()?.trim_end_matches(':');
    let has_port = written.rsplit(']').next()?.contains(':');
    Some(if has_port { written.to_owned() } else { format!("{written}:{RTSP_PORT}") })
}

/// It only connects: a login that is tried again and again would lock the user out.
async fn silent_cameras(cameras: Vec<&Camera>) -> BTreeSet<CameraId> {
    let probe = |camera: &Camera| {
        let (id, to) = (camera.id.clone(), authority(&camera.url));
        async move {
            let connected = timeout(PROBE_TIMEOUT, TcpStream::connect(to?)).await;
            (!matches!(connected, Ok(Ok(_)))).then_some(id)
        }
    };
    let probes: Vec<_> = cameras.into_iter().map(probe).collect();
    join_all(probes).await.into_iter().flatten().collect()
}

/// Judges the offered cameras of this node's site, for ever.
pub(super) async fn publish(platforms: Arc<Platforms>) {
    let (sites, video) = (&platforms.sites, &platforms.video);
    let mut wakeup = sites.wakeup(LOOK_INTERVAL).on(platforms.presence.subscribe());
    let (mut read_from, mut own, mut probe_at) = (None, Vec::new(), Instant::now());
    let (mut silent, mut published) = (BTreeSet::new(), BTreeSet::<String>::new());
    loop {
        let directory = platforms.directory();
        if read_from.as_ref().is_none_or(|old| !Arc::ptr_eq(old, &directory)) {
            own = offered_cameras(&directory, None);
            own.retain(|camera| camera.site == sites.own);
            (read_from, probe_at) = (Some(directory), Instant::now());
        }
        let judged = if sites.has_devices() { own.as_slice() } else { &[] };
        if probe_at <= Instant::now() && !judged.is_empty() {
            let moving =
                video.shown().into_iter().filter(|one| one.state == Some(WatchState::Moving));
            let moving: BTreeSet<_> = moving.map(|one| one.camera.id).collect();
            let idle: Vec<_> = judged.iter().filter(|one| !moving.contains(&one.id)).collect();
            silent = silent_cameras(idle).await;
            probe_at = Instant::now() + PROBE_INTERVAL;
        }
        let is_offline = |camera: &&Camera| match platforms.channel_of(&camera.id) {
            Some(channel) => !platforms.is_channel_online(channel),
            None if camera.pushes() => !video.videos.sources.is_pushing(&camera.id),
            None => silent.contains(&camera.id),
        };
        let offline: BTreeSet<_> =
            judged.iter().filter(is_offline).map(|one| key(&one.id)).collect();
        published.difference(&offline).for_each(|key| platforms.live.remove(key));
        let is_put = |key: &String| {
            published.contains(key)
                || platforms.live.put(key, b"1", LiveScope::Cluster, None).is_ok()
        };
        published = offline.into_iter().filter(is_put).collect();
        wakeup.again_if(!judged.is_empty());
        wakeup.wait().await;
    }
}

/// What the sites say of the cameras that this site offers.
#[derive(Default)]
pub(super) struct OfferedStates(BTreeMap<SiteId, LiveWatch>);

impl OfferedStates {
    /// Those of `offered` that are offline, or whose site cannot be reached.
    pub(super) fn offline(
        &mut self,
        platforms: &Platforms,
        offered: &[Camera],
    ) -> BTreeSet<CameraId> {
        let (sites, live) = (&platforms.sites, &platforms.live);
        self.0.retain(|site, _| offered.iter().any(|camera| camera.site == *site));
        let mut offline = BTreeSet::new();
        for Camera { id, site, .. } in offered {
            self.0.entry(site.clone()).or_insert_with(|| live.watch(site, PREFIX));
            let is_reached = *site == sites.own || sites.reaches(site);
            if !is_reached || live.get(site, &key(id)).is_some() {
                offline.insert(id.clone());
            }
        }
        offline
    }
}
