//! The tone that invites a caller to speak, or tells that a call is recorded.

use std::sync::Arc;

use weir_model::directory::Codec;

use super::Music;
use super::clip::Clip;
use super::tone::tone_450_hz;
use crate::codec::g711;
use crate::transcode::mu_law_of;

/// 400 ms.
const BEEP_SAMPLES: usize = 3_200;

/// A short tone that invites the caller to speak.
pub fn beep() -> Music {
    let samples = tone_450_hz().take(BEEP_SAMPLES).map(g711::a_encode);
    let clip = Clip::new(Codec::Pcma, samples.collect());
    let clips =
        clip.into_iter().flat_map(|clip| [(Codec::Pcmu, mu_law_of(&clip)), (Codec::Pcma, clip)]);
    Arc::new(clips.collect())
}
