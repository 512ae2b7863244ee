//! What a plan's step asks of whichever feature steers cameras.

use weir_model::id::CameraId;
use weir_model::intent::Priority;
use weir_model::journal::EffectKey;

/// A plan's step wants a camera turned to its preset of this name.
#[derive(Debug, Clone)]
pub struct PlannedRecall {
    pub key: EffectKey,
    pub camera: CameraId,
    pub preset: String,
    pub priority: Priority,
}
