//! Puts a node's video together from its file, the directory and the cameras' secrets.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use anyhow::Context;
use tokio::net::TcpListener;
use tokio::sync::broadcast;
use tokio::task::spawn_blocking;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_core::config::Config;
use weir_core::sites::Sites;
use weir_core::wakeup::next_tick;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{CameraId, SiteId};
use weir_model::text;
use weir_video::camera::{
    CameraAddress, CameraWorkers, InvitedAddress, PushKeyOf, RtspAddress, WorkerProgram,
};
use weir_video::webrtc::{ViewerLimits, Viewers};
use weir_video::{CameraOf, CameraSource, VideoParts, Videos};

use super::{FieldSources, NodeVideo, ParticipantSources, links};
use crate::passwords::{CameraLogin, CameraPasswords};

/// The address space of a worker.
const WORKER_MIB: u32 = 1_024;
const WORKER_ANSWER_TIMEOUT: Duration = Duration::from_secs(30);
/// How often the passwords are looked at.
const PASSWORD_CHECK_INTERVAL: Duration = Duration::from_secs(1);

/// Pulls that the recorder has yet to hear of.
const PULLS_WAITING_MAX: usize = 1_024;

impl NodeVideo {
    /// # Errors
    /// When the node's file names a port that cannot be used.
    pub async fn start(
        config: &Config,
        sites: &Sites,
        tasks: &TaskTracker,
        stop: &CancellationToken,
    ) -> anyhow::Result<Self> {
        let named = config.clone();
        let passwords = spawn_blocking(move || CameraPasswords::open(&named)).await?;
        let started: Arc<OnceLock<Videos>> = Arc::default();
        let (agreed, field) = (sites.agreed.clone(), Arc::new(FieldSources::new()?));
        let seats = Arc::<ParticipantSources>::default();
        let parts = VideoParts {
            site: sites.own.clone(),
            cameras: with_seats(
                sites,
                seats.clone(),
                sources(sites, passwords.clone(), field.clone()),
            ),
            send: links::sender(sites),
            ask: links::asker(sites),
            peer_of: sites.peers(),
            budget: links::budget(sites, started.clone()),
            dish: links::dishes(sites),
            spent: Arc::new(weir_core::sites::budget::is_spent),
            is_upgraded: Arc::new(move || agreed.borrow().state.level() >= THIRD_LEVEL),
            push_key: push_keys(sites, passwords.clone(), field.clone()),
            workers: workers(config).await?,
            transcodes_max: transcodes_max(config),
        };
        let videos = Videos::start(parts, tasks, stop.clone())?;
        let _ = started.set(videos.clone());
        if let Some(address) = config.cameras.as_ref().and_then(|cameras| cameras.rtmp) {
            videos.sources.serve_rtmp(TcpListener::bind(address).await.with_context(|| {
                text!(
                    "无法使用推流端口 {address}（[cameras] rtmp），请检查是否被占用",
                    "the port for RTMP, {address} ([cameras] rtmp), cannot be used; see whether \
                     another program has it"
                )
            })?);
        }
        let viewers = config.webrtc.as_ref().map(|webrtc| {
            let (listen, advertise) = (webrtc.listen, &webrtc.advertise);
            Viewers::start(listen, advertise, ViewerLimits::default(), tasks, stop.clone())
        });
        let video = Self {
            videos,
            pulled: broadcast::Sender::new(PULLS_WAITING_MAX),
            turned: broadcast::Sender::new(PULLS_WAITING_MAX),
            viewers: viewers.transpose()?,
            open: Arc::default(),
            field,
            seats,
            passwords: passwords.clone(),
            sites: sites.clone(),
            tasks: tasks.clone(),
            stop: stop.clone(),
        };
        tasks.spawn(video.clone().tidy());
        tasks.spawn(video.clone().follow(passwords));
        Ok(video)
    }

    /// Takes up passwords of the site's cameras when somebody saves them.
    async fn follow(self, passwords: CameraPasswords) {
        let mut typed = passwords.typed.subscribe();
        while !self.stop.is_cancelled() {
            let view = self.sites.agreed.borrow().clone();
            let cameras = view.state.directory.cameras.values();
            let cameras = cameras.filter(|camera| camera.site == self.sites.own);
            let cameras: Vec<_> =
                cameras.map(|camera| (camera.id.clone(), camera.url.clone())).collect();
            if typed.borrow_and_update().has_changed() {
                passwords.announce();
                self.videos.passwords_saved();
            }
            let passwords = passwords.clone();
            if let Ok(true) = spawn_blocking(move || passwords.reload(&cameras)).await {
                self.videos.passwords_saved();
            }
            // Nothing announces that the saved passwords were edited.
            self.stop.run_until_cancelled(next_tick(PASSWORD_CHECK_INTERVAL)).await;
        }
    }
}

fn transcodes_max(config: &Config) -> usize {
    let half = || std::thread::available_parallelism().map_or(1, |cores| cores.get().div_ceil(2));
    config.cameras.as_ref().and_then(|cameras| cameras.transcodes).map_or_else(half, usize::from)
}

async fn workers(config: &Config) -> anyhow::Result<CameraWorkers> {
    let folder = config.data.join("cameras");
    if let Err(error) = tokio::fs::create_dir_all(&folder).await {
        // Telephones and sirens do without.
        tracing::error!(%error, "no folder for cameras, no pictures / 暂无摄像机画面");
    }
    let lacks = weir_gstreamer::unconfined().join(" ");
    if !lacks.is_empty() {
        tracing::warn!(
            "内核缺少 {lacks}，媒体进程未受隔离 / the kernel lacks {lacks}: media workers are not \
             confined"
        );
    }
    let program = std::env::current_exe()
        .context(text!("找不到 weir 程序本身", "cannot find the weir program itself"))?;
    let [unpacker, converter] = ["unpack-worker", "media-worker"].map(|command| WorkerProgram {
        program: program.clone(),
        args: vec![command.into()],
        folder: folder.clone(),
        memory_mib: Some(WORKER_MIB),
        answers_within: WORKER_ANSWER_TIMEOUT,
    });
    Ok(CameraWorkers { unpacker, converter })
}

/// Field units and GB/T 28181 devices send to the one node of their site that serves devices.
fn at_serving_node(sites: &Sites, site: SiteId, address: CameraAddress) -> CameraSource {
    let is_elsewhere = site == sites.own && !sites.has_devices();
    let receiver = sites.peers()(&site).filter(|node| is_elsewhere && *node != sites.me);
    CameraSource { site, receiver, address }
}

fn field_source(sites: &Sites, field: &FieldSources, camera: &CameraId) -> Option<CameraSource> {
    Some(at_serving_node(sites, field.open_at(camera)?, CameraAddress::Push(camera.clone())))
}

fn with_seats(sites: &Sites, seats: Arc<ParticipantSources>, cameras: CameraOf) -> CameraOf {
    let sites = sites.clone();
    Arc::new(move |feed| {
        let Some(site) = seats.site_of(&feed.camera) else { return cameras(feed) };
        let address =
            CameraAddress::Layer { camera: feed.camera.clone(), is_small: feed.is_second };
        Some(at_serving_node(&sites, site, address))
    })
}

/// What the directory and the node's own file say of a camera's stream.
fn sources(sites: &Sites, passwords: CameraPasswords, field: Arc<FieldSources>) -> CameraOf {
    let (agreed, own, sites) = (sites.agreed.clone(), sites.own.clone(), sites.clone());
    Arc::new(move |feed| {
        let (camera, view) = (&feed.camera, agreed.borrow().clone());
        let Some(known) = view.state.directory.cameras.get(camera) else {
            return field_source(&sites, &field, camera).filter(|_| !feed.is_second);
        };
        let site = known.site.clone();
        if known.pushes() {
            let address = CameraAddress::Push(camera.clone());
            return (!feed.is_second).then_some(CameraSource { site, receiver: None, address });
        }
        if let Some(gb) = known.gb_channel() {
            let (device, channel) = (gb.device.to_string(), gb.channel.to_string());
            let address = InvitedAddress { device, channel, is_second: feed.is_second };
            let has_stream = !feed.is_second
                || view.state.directory.camera_settings(camera.as_str()).has_second_stream();
            return has_stream
                .then(|| at_serving_node(&sites, site, CameraAddress::Invited(address)));
        }
        let login =
            |url| if site == own { passwords.of(camera, url) } else { CameraLogin::default() };
        // A password belongs to the host of the main stream, so that is asked for first.
        let (mut url, mut allowed) = (known.url.clone(), login(&known.url));
        if feed.is_second {
            url = view.state.directory.camera_settings(camera.as_str()).second_url?;
            allowed = if site == own { passwords.of(camera, &url) } else { allowed };
        }
        let ((user, password), other_host) = (allowed.login.unzip(), allowed.other_host);
        let address = CameraAddress::Rtsp(RtspAddress { url, user, password, other_host });
        Some(CameraSource { site, receiver: None, address })
    })
}

fn push_keys(sites: &Sites, passwords: CameraPasswords, field: Arc<FieldSources>) -> PushKeyOf {
    let (agreed, own) = (sites.agreed.clone(), sites.own.clone());
    Arc::new(move |camera| {
        let view = agreed.borrow().clone();
        let Some(known) = view.state.directory.cameras.get(camera) else {
            return (field.open_at(camera)? == own).then(|| field.key.clone());
        };
        passwords.push_key(camera).filter(|_| known.site == own && known.pushes())
    })
}
