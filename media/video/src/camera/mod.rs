//! The cameras of this site. A *source* is one stream of a device: pulled by RTSP, pushed by RTMP
//! or WHIP, or invited by GB/T 28181. One confined worker unpacks all sources. A *view* hands a
//! source on as it is, or through a converter of its own. Nothing here decodes a picture or waits
//! for a viewer, and a password is sent to its camera only.

mod client;
mod config;
mod converter;
mod demuxer;
mod invited;
mod key_frames;
mod layers;
mod login_attempts;
mod process;
mod push;
mod rtmp;
mod rung;
mod socket;
mod sound_share;
mod source;
mod sources;
mod stage;
mod state;
mod tap;
#[cfg(test)]
pub(crate) mod tests;
mod unpack;
mod unpack_worker;
mod view;

use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{Notify, watch};
use tokio_util::sync::DropGuard;
use weir_media_rules::rtsp;
use weir_model::text;

pub use config::{CameraAddress, CameraConfig, InvitedAddress, RtspAddress};
pub(crate) use converter::Converter;
pub use demuxer::DemuxError;
pub use invited::{Invitation, InvitedEvent};
pub use layers::LayerPusher;
pub use process::WorkerProgram;
pub(crate) use push::PushedPacket;
pub use push::Pusher;
pub use rung::CameraRung;
pub use socket::UNWATCHED_READ_INTERVAL;
pub use source::now_ns;
pub use sources::{CameraWorkers, PushKeyOf, SourceStats, Sources};
use stage::CameraStage;
pub use stage::{CameraSubscriber, Unit};
pub use state::{CameraState, Status};
pub use tap::SourceTap;
pub use unpack_worker::serve_unpacking;
use view::{RungRequest, ViewShared, ViewTask};

#[derive(Debug, thiserror::Error)]
pub enum CameraError {
    #[error("{}", text!(
        "摄像机地址无效；应为 rtsp://主机/路径（不支持 rtsps），用户名和密码另填",
        "not a camera's address; write rtsp://host/path (rtsps is not supported), and name and \
         password apart from it"
    ))]
    Url,
}

/// A handle to a view of a local camera, which ends when the last clone is dropped.
#[derive(Debug, Clone)]
pub struct Camera {
    shared: Arc<ViewShared>,
    _end: Arc<DropGuard>,
}

impl Camera {
    /// # Errors
    /// When the address is none, or holds a password.
    pub fn start(config: &CameraConfig, sources: &Arc<Sources>) -> Result<Self, CameraError> {
        if let CameraAddress::Rtsp(address) = &config.address {
            host_of(&address.url).ok_or(CameraError::Url)?;
        }
        let shared = Arc::new(ViewShared {
            stage: CameraStage::new(),
            status: watch::Sender::new(Status::default()),
            request: watch::Sender::new(RungRequest { order: 1, rung: config.rung.bounded() }),
            key: Notify::new(),
        });
        let (open, stop) =
            (sources.open(&config.address, config.silent), sources.stop.child_token());
        sources.tasks.spawn(ViewTask::new(sources.clone(), open, shared.clone()).run(stop.clone()));
        Ok(Self { shared, _end: Arc::new(stop.drop_guard()) })
    }

    /// Begins with the last key frame and what followed it, if there was one.
    pub fn subscribe(&self) -> CameraSubscriber {
        self.shared.stage.subscribe()
    }

    /// Turns to another rung, without asking the camera anew. Says which number
    /// the pictures carry that are made for it.
    pub fn rung(&self, rung: CameraRung) -> u32 {
        let mut order = 0;
        self.shared.request.send_modify(|request| {
            order = request.order.wrapping_add(1);
            *request = RungRequest { order, rung: rung.bounded() };
        });
        order
    }

    /// Asks for a key frame; a still is taken at once.
    pub fn key(&self) {
        self.shared.key.notify_one();
    }

    pub fn status(&self) -> Status {
        self.shared.status.borrow().clone()
    }

    /// The same, for whoever waits for a change.
    pub fn watch_status(&self) -> watch::Receiver<Status> {
        self.shared.status.subscribe()
    }

    pub fn age_of_last_frame(&self) -> Option<Duration> {
        self.shared.stage.age()
    }
}

/// The host of a camera's address; `None`: it is none.
pub fn host_of(url: &str) -> Option<String> {
    rtsp::host_and_port(url).map(|(host, _)| host)
}
