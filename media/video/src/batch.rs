//! Converts units that are all there already, as fast as the processor allows and within the same
//! budgets as live pictures.

use std::time::Duration;

use tokio::time::timeout;
use weir_media_rules::camera::pipe::{ConversionTarget, ConvertOrder};
use weir_media_rules::video::VideoUnit;

use super::Videos;
use crate::camera::Converter;

const PLACE_TIMEOUT: Duration = Duration::from_secs(10);
const BATCH_TIMEOUT: Duration = Duration::from_secs(90);

#[derive(Debug)]
pub enum BatchError {
    /// The budget for such conversions is spent.
    NoPlace,
    /// In the converter's or the system's own words.
    Failed(String),
}

impl Videos {
    /// `units` are pictures from a key frame on, or sound. Their times must not wrap.
    ///
    /// # Errors
    /// When the budget is spent, or the converter fails.
    pub async fn convert(
        &self,
        target: ConversionTarget,
        units: &[VideoUnit],
    ) -> Result<Vec<VideoUnit>, BatchError> {
        let place = match target {
            ConversionTarget::Video { .. } => self.sources.transcode_place(),
            ConversionTarget::Still { .. } | ConversionTarget::Opus => {
                let is_sound = target == ConversionTarget::Opus;
                let places = if is_sound { &self.sound_places } else { &self.snapshot_places };
                let place = timeout(PLACE_TIMEOUT, places.clone().acquire_owned()).await;
                place.ok().and_then(Result::ok)
            }
        };
        let _place = place.ok_or(BatchError::NoPlace)?;
        let mut converter = Converter::start(&self.sources).map_err(BatchError::Failed)?;
        let ns = |unit: &VideoUnit| u64::from(unit.at_ms) * 1_000_000;
        converter.begin_as(target, units.len(), units.first().map_or(0, ns), true);
        units.iter().for_each(|unit| converter.feed(unit.kind, unit.codec, ns(unit), &unit.bytes));
        converter.order(ConvertOrder::End);
        let all = async {
            let mut made = Vec::new();
            loop {
                match Converter::next(Some(&mut converter)).await {
                    Ok(unit) => made.push(unit.to_video_unit()),
                    Err(why) if why.is_empty() => return Ok(made),
                    Err(why) => return Err(why),
                }
            }
        };
        let made = timeout(BATCH_TIMEOUT, all).await.unwrap_or_else(|late| Err(late.to_string()));
        made.map_err(BatchError::Failed)
    }
}
