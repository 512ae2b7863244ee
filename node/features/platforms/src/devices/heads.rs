//! How steering reaches the head of a camera that is a device's channel.

use std::sync::Arc;
use std::time::Duration;

use futures_util::future::BoxFuture;
use tokio::sync::broadcast::error::RecvError;
use tokio::time::timeout;
use weir_gb28181::platform::{ChannelCommand, ChannelKey, PlatformInput};
use weir_gb28181::ptz::PtzCommand;
use weir_model::bilingual::BilingualText;
use weir_model::id::CameraId;
use weir_model::text;
use weir_steering::GbHeads;

use super::state::Platforms;
use super::views::offline;
use crate::driver::PlatformDriver;

/// The next command waits for this one, and it may be the one that stops the camera.
const CONFIRMATION_TIMEOUT: Duration = Duration::from_millis(1_500);
const PRESETS_TIMEOUT: Duration = Duration::from_secs(3);

pub(super) struct DeviceHeads(pub(super) Arc<Platforms>);

fn way_to(
    platforms: &Platforms,
    camera: &CameraId,
) -> Result<(PlatformDriver, ChannelKey), BilingualText> {
    let key = platforms.channel_of(camera).ok_or_else(offline)?;
    Ok((platforms.driver_of(key.device).ok_or_else(offline)?, key))
}

async fn control(
    platforms: Arc<Platforms>,
    camera: CameraId,
    command: PtzCommand,
) -> Result<(), BilingualText> {
    let (driver, key) = way_to(&platforms, &camera)?;
    let sent = driver.command(key, ChannelCommand::Steer(command));
    Err(BilingualText::from(match timeout(CONFIRMATION_TIMEOUT, sent).await {
        Ok(Some(200..300)) => return Ok(()),
        Ok(Some(code)) => text!(
            "设备拒绝云台命令（{code}）；请检查该通道是否带云台",
            "the device refused with {code}; check that the channel can be steered"
        ),
        Ok(None) | Err(_) => text!(
            "设备未确认云台命令；请检查其网络",
            "the device did not confirm the command; check its network"
        ),
    }))
}

async fn presets(
    platforms: Arc<Platforms>,
    camera: CameraId,
) -> Result<Vec<(u8, String)>, BilingualText> {
    let mut answers = platforms.presets.subscribe();
    let (driver, key) = way_to(&platforms, &camera)?;
    driver.send(PlatformInput::Command(key, ChannelCommand::ListPresets)).await;
    // Some cameras answer under the device's id.
    let own = [key, ChannelKey { channel: key.device, ..key }];
    let answered = async {
        loop {
            match answers.recv().await {
                Ok((of, presets)) if own.contains(&of) => return Some(presets),
                Err(RecvError::Closed) => return None,
                Ok(_) | Err(RecvError::Lagged(_)) => {}
            }
        }
    };
    let presets = timeout(PRESETS_TIMEOUT, answered).await.ok().flatten().ok_or_else(|| {
        text!(
            "设备未列出预置位；请在目录中为摄像机填写预置位编号",
            "the device does not list its presets; give their numbers in the camera's entry"
        )
    })?;
    Ok(presets.into_iter().map(|preset| (preset.number, preset.name)).collect())
}

impl GbHeads for DeviceHeads {
    fn control(
        &self,
        camera: CameraId,
        command: PtzCommand,
    ) -> BoxFuture<'static, Result<(), BilingualText>> {
        Box::pin(control(self.0.clone(), camera, command))
    }

    fn presets(
        &self,
        camera: CameraId,
    ) -> BoxFuture<'static, Result<Vec<(u8, String)>, BilingualText>> {
        Box::pin(presets(self.0.clone(), camera))
    }
}
