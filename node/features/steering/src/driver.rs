//! A command on its way to a camera, in the camera's protocol.

use std::collections::BTreeMap;
use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio::time::timeout;
use weir_core::files::site_files::lock;
use weir_gb28181::ptz::PtzCommand;
use weir_media_rules::camera::steering::{Motion, SteerCommand};
use weir_model::bilingual::BilingualText;
use weir_model::id::CameraId;
use weir_model::text;
use weir_onvif::OnvifFailure;

use crate::failure::SteerFailure;
use crate::message::OnvifAccess;
use crate::onvif::{self, OnvifError, OnvifHead};
use crate::service::SteeringApi;

/// A Stop waits behind the command before it for at most this long.
const COMMAND_TIMEOUT: Duration = Duration::from_secs(2);
/// Longer than an order waits, so that the next one finds a slow camera signed in.
const SIGN_IN_TIMEOUT: Duration = Duration::from_secs(15);
/// Cameras lock a user out after a few wrong passwords, and the picture would go too.
const REFUSED_LOGIN_DELAY_MS: u64 = 60_000;

/// The heads of the GB/T 28181 cameras of this node's site.
pub trait GbHeads: Send + Sync {
    /// Ends when the device has confirmed the command.
    fn control(
        &self,
        camera: CameraId,
        command: PtzCommand,
    ) -> BoxFuture<'static, Result<(), BilingualText>>;

    /// Numbers and names, as the device lists them.
    fn presets(
        &self,
        camera: CameraId,
    ) -> BoxFuture<'static, Result<Vec<(u8, String)>, BilingualText>>;
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum HeadTarget {
    Gb,
    Onvif { access: OnvifAccess, profile: Option<String> },
}

#[derive(Debug, Clone)]
pub(crate) enum DriverFailure {
    Onvif(OnvifFailure),
    Other(SteerFailure),
}

impl DriverFailure {
    /// The camera understood the login, and not the command.
    pub(crate) fn is_declined(&self) -> bool {
        matches!(self, Self::Onvif(OnvifFailure::Unsupported | OnvifFailure::Fault(_)))
    }

    fn is_about_login(&self) -> bool {
        use OnvifFailure::{Clock, Forbidden, Refused};
        matches!(self, Self::Onvif(Clock | Forbidden | Refused))
    }
}

impl From<SteerFailure> for DriverFailure {
    fn from(failure: SteerFailure) -> Self {
        Self::Other(failure)
    }
}

impl From<OnvifError> for DriverFailure {
    fn from(error: OnvifError) -> Self {
        match error {
            OnvifError::Answered(failure) => Self::Onvif(failure),
            other => Self::Other(other.into()),
        }
    }
}

impl From<DriverFailure> for SteerFailure {
    fn from(failure: DriverFailure) -> Self {
        match failure {
            DriverFailure::Onvif(failure) => Self::camera(failure),
            DriverFailure::Other(failure) => failure,
        }
    }
}

pub(crate) struct LoginRefusal {
    access: OnvifAccess,
    until_ms: u64,
    why: DriverFailure,
}

pub(crate) type LoginRefusals = BTreeMap<CameraId, LoginRefusal>;

impl SteeringApi {
    /// How a camera of this site is steered.
    pub(crate) fn target_of(&self, camera: &CameraId) -> Result<HeadTarget, SteerFailure> {
        if self.site_of(camera)? != self.sites.own {
            return Err(SteerFailure::NoCamera);
        }
        let directory = self.directory();
        let settings = directory.camera_settings(camera.as_str());
        let Some(address) = settings.onvif else {
            let channel = directory.cameras.get(camera).and_then(|known| known.gb_channel());
            return channel.map(|_| HeadTarget::Gb).ok_or(SteerFailure::Fixed);
        };
        // The password goes only to the host that it was saved for, whatever the directory says.
        let stream = onvif::host(&address).map(|host| format!("rtsp://{host}/"));
        let login = stream.and_then(|stream| self.video.camera_login(camera, &stream));
        let access = OnvifAccess { address, login };
        Ok(HeadTarget::Onvif { access, profile: settings.onvif_profile })
    }

    /// A login that was refused is not shown again for a minute.
    pub(crate) async fn sign_in(
        &self,
        camera: &CameraId,
        access: &OnvifAccess,
        profile: Option<&str>,
    ) -> Result<OnvifHead, DriverFailure> {
        {
            let (mut refusals, now_ms) = (lock(&self.refusals), self.now_ms());
            refusals.retain(|_, refusal| now_ms < refusal.until_ms);
            if let Some(refusal) = refusals.get(camera).filter(|one| one.access == *access) {
                return Err(refusal.why.clone());
            }
        }
        let opened = timeout(SIGN_IN_TIMEOUT, OnvifHead::open(access, profile)).await;
        let opened = opened.map_err(|_| SteerFailure::unanswered())?.map_err(DriverFailure::from);
        if let Some(why) = opened.as_ref().err().filter(|why| why.is_about_login()) {
            self.note_refusal(camera, access, why);
        }
        opened
    }

    fn note_refusal(&self, camera: &CameraId, access: &OnvifAccess, why: &DriverFailure) {
        let until_ms = self.now_ms().saturating_add(REFUSED_LOGIN_DELAY_MS);
        let refusal = LoginRefusal { access: access.clone(), until_ms, why: why.clone() };
        lock(&self.refusals).insert(camera.clone(), refusal);
    }

    pub(crate) fn gb(&self) -> Result<&dyn GbHeads, SteerFailure> {
        self.gb_heads.get().map(|heads| &**heads).ok_or_else(|| {
            SteerFailure::camera(text!(
                "该站点的节点未开通国标接入；请在其配置中加 [gb28181]",
                "the site's node takes no GB/T 28181 devices; give it [gb28181]"
            ))
        })
    }

    pub(crate) async fn control_gb(
        &self,
        camera: &CameraId,
        command: PtzCommand,
    ) -> Result<(), SteerFailure> {
        let confirmed = timeout(COMMAND_TIMEOUT, self.gb()?.control(camera.clone(), command)).await;
        confirmed.map_err(|_| SteerFailure::unanswered())?.map_err(SteerFailure::Camera)
    }
}

pub(crate) fn gb_preset(token: &str) -> Result<u8, SteerFailure> {
    token.parse().ok().filter(|number| *number > 0).ok_or_else(|| {
        SteerFailure::camera(text!(
            "没有该预置位；国标摄像机的预置位编号为 1 至 255",
            "there is no such preset; a GB/T 28181 camera numbers them from 1 to 255"
        ))
    })
}

/// The slowest speed that was asked for is still a movement.
fn gb_move(motion: Motion) -> PtzCommand {
    let scaled = |percent: i8, most: i16| {
        (i16::from(percent).abs() * most + 99) / 100 * i16::from(percent.signum())
    };
    let [pan, tilt, zoom] = motion.percents();
    PtzCommand::Move {
        pan: scaled(pan, 255),
        tilt: scaled(tilt, 255),
        zoom: scaled(zoom, 15) as i8,
    }
}

pub(crate) struct HeadDriver<'a> {
    api: &'a SteeringApi,
    camera: &'a CameraId,
    /// With what it was opened for.
    session: Option<(HeadTarget, OnvifHead)>,
}

impl<'a> HeadDriver<'a> {
    pub(crate) fn new(api: &'a SteeringApi, camera: &'a CameraId) -> Self {
        Self { api, camera, session: None }
    }

    /// Signs in where that is still needed.
    pub(crate) async fn prepare(&mut self, target: &HeadTarget) -> Result<(), DriverFailure> {
        self.session.take_if(|(opened_for, _)| opened_for != target);
        if let (None, HeadTarget::Onvif { access, profile }) = (&self.session, target) {
            let head = self.api.sign_in(self.camera, access, profile.as_deref()).await?;
            self.session = Some((target.clone(), head));
        }
        Ok(())
    }

    pub(crate) async fn send(
        &mut self,
        target: &HeadTarget,
        command: &SteerCommand,
    ) -> Result<(), DriverFailure> {
        if *target == HeadTarget::Gb {
            let command = match command {
                SteerCommand::Move(motion) => gb_move(*motion),
                SteerCommand::Preset(token) => PtzCommand::GoToPreset(gb_preset(token)?),
                SteerCommand::Stop => PtzCommand::STOP,
                // Its steps are then timed.
                SteerCommand::Step(_) => {
                    return Err(DriverFailure::Onvif(OnvifFailure::Unsupported));
                }
            };
            return Ok(self.api.control_gb(self.camera, command).await?);
        }
        let outcome = match self.send_by_onvif(target, command).await {
            // A camera that has restarted may have another time, or other profiles.
            Err(DriverFailure::Onvif(
                OnvifFailure::Clock | OnvifFailure::Refused | OnvifFailure::NoProfile,
            )) if self.session.is_some() => {
                self.session = None;
                self.send_by_onvif(target, command).await
            }
            outcome => outcome,
        };
        // A user who may only watch signs in, and is then refused like a wrong password.
        if let (Err(why), HeadTarget::Onvif { access, .. }) = (&outcome, target)
            && why.is_about_login()
            && self.session.take().is_some()
        {
            self.api.note_refusal(self.camera, access, why);
        }
        outcome
    }

    async fn send_by_onvif(
        &mut self,
        target: &HeadTarget,
        command: &SteerCommand,
    ) -> Result<(), DriverFailure> {
        self.prepare(target).await?;
        let (_, head) = self.session.as_mut().ok_or(SteerFailure::Fixed)?;
        let taken = timeout(COMMAND_TIMEOUT, head.steer(command.clone())).await;
        Ok(taken.map_err(|_| SteerFailure::unanswered())??)
    }
}
