//! Converts units that are all there already, as fast as the processor allows and within the same
//! budgets as live pictures.

use std::time::Duration;

use tokio::time::timeout;
use weir_media_rules::camera::pipe::ConversionTarget;
use weir_media_rules::video::VideoUnit;

use super::Videos;

#[derive(Debug)]
pub enum BatchError {
    /// The budget for such conversions stayed spent.
    NoPlace,
    /// In the converter's or the system's own words.
    Failed(String),
}

impl Videos {
    /// `units` are pictures from a key frame on, or sound. Their times must not wrap. While
    /// the budget is spent, it waits for its turn up to `wait`.
    ///
    /// # Errors
    /// When its turn does not come, or the converter fails.
    pub async fn convert(
        &self,
        target: ConversionTarget,
        units: &[VideoUnit],
        wait: Duration,
    ) -> Result<Vec<VideoUnit>, BatchError> {
        let place = match target {
            ConversionTarget::Video { .. } | ConversionTarget::Turned { .. } => {
                self.sources.transcode_place_within(wait).await
            }
            ConversionTarget::Still { .. } | ConversionTarget::Opus => {
                let is_sound = target == ConversionTarget::Opus;
                let places = if is_sound { &self.sound_places } else { &self.snapshot_places };
                let place = timeout(wait, places.clone().acquire_owned()).await;
                place.ok().and_then(Result::ok)
            }
        };
        let _place = place.ok_or(BatchError::NoPlace)?;
        self.sources.convert_all(target, units).await.map_err(BatchError::Failed)
    }
}
