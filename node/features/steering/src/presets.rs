//! Listing and saving a camera's presets, at its site. Both go beside its commands, so that a slow
//! list holds up no Stop.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::timeout;
use weir_gb28181::ptz::PtzCommand;
use weir_media_rules::camera::steering::SteerCommand;
use weir_model::bilingual::BilingualText;
use weir_model::directory::Directory;
use weir_model::id::CameraId;
use weir_model::text;

use crate::driver::{HeadTarget, gb_preset};
use crate::failure::SteerFailure;
use crate::message::{Preset, SiteOrder, Steerer, SteeringPresets};
use crate::records::SteeringEvent;
use crate::service::SteeringApi;

/// Some GB/T 28181 devices never answer the question.
const LIST_TIMEOUT: Duration = Duration::from_secs(8);

pub(crate) struct PresetToSave {
    pub(crate) by: Steerer,
    pub(crate) sequence: u64,
    pub(crate) name: String,
    /// `None`: a new one.
    pub(crate) token: Option<String>,
}

pub(crate) fn named_presets(directory: &Directory, camera: &CameraId) -> Vec<Preset> {
    let named = directory.camera_settings(camera.as_str()).presets.into_iter();
    named.map(|one| Preset { token: one.token, name: one.name }).collect()
}

impl SteeringApi {
    pub(crate) async fn presets_here(
        &self,
        camera: &CameraId,
    ) -> Result<SteeringPresets, SteerFailure> {
        let target = self.target_of(camera)?;
        let mut presets = named_presets(&self.directory(), camera);
        let own = timeout(LIST_TIMEOUT, self.own_presets(camera, &target)).await;
        let own = own.unwrap_or_else(|_| Err(SteerFailure::unanswered()));
        let said = own.as_ref().err().map(|why| BilingualText::read(&why.to_string()));
        for preset in own.unwrap_or_default() {
            if presets.iter().all(|listed| listed.token != preset.token) {
                presets.push(preset);
            }
        }
        Ok(SteeringPresets { presets, said })
    }

    async fn own_presets(
        &self,
        camera: &CameraId,
        target: &HeadTarget,
    ) -> Result<Vec<Preset>, SteerFailure> {
        if let HeadTarget::Onvif { access, profile } = target {
            return Ok(self.sign_in(camera, access, profile.as_deref()).await?.presets().await?);
        }
        let listed = self.gb()?.presets(camera.clone()).await.map_err(SteerFailure::Camera)?;
        let preset = |(number, name): (u8, String)| {
            let token = number.to_string();
            Preset { name: if name.is_empty() { token.clone() } else { name }, token }
        };
        Ok(listed.into_iter().map(preset).collect())
    }

    pub(crate) async fn save_here(
        self: &Arc<Self>,
        camera: &CameraId,
        wanted: PresetToSave,
    ) -> Result<Preset, SteerFailure> {
        let PresetToSave { by, sequence, name, token } = wanted;
        // The camera must stand still, and be nobody else's.
        let command = SteerCommand::Stop;
        let stop = SiteOrder { by: by.clone(), sequence, expires_ms: u64::MAX, command };
        self.carry_out(camera, stop, false).await?;
        let token = match self.target_of(camera)? {
            HeadTarget::Onvif { access, profile } => {
                let mut head = self.sign_in(camera, &access, profile.as_deref()).await?;
                head.save_preset(&name, token.as_deref()).await?
            }
            HeadTarget::Gb => {
                let number = match token {
                    Some(token) => gb_preset(&token)?,
                    None => self.free_gb_preset(camera).await?,
                };
                self.control_gb(camera, PtzCommand::SetPreset(number)).await?;
                number.to_string()
            }
        };
        let event = SteeringEvent::PresetSaved { camera: camera.clone(), token: token.clone() };
        self.journal(event, &by, &name);
        Ok(Preset { token, name })
    }

    /// Without the device's list, any number might overwrite a preset.
    async fn free_gb_preset(&self, camera: &CameraId) -> Result<u8, SteerFailure> {
        let SteeringPresets { presets, said } = self.presets_here(camera).await?;
        let is_free = |number: &u8| presets.iter().all(|one| one.token.parse() != Ok(*number));
        (1..=u8::MAX).find(is_free).filter(|_| said.is_none()).ok_or_else(|| {
            SteerFailure::camera(text!(
                "设备未给出空闲的预置位；请指定编号（1 至 255）",
                "the device names no free preset; give a number from 1 to 255"
            ))
        })
    }
}
