//! What is wrong with the natural voice, if anything is.

use std::sync::{Mutex, PoisonError};

/// Why the natural voice does not speak, for `weir doctor`.
#[derive(Debug, Default)]
pub struct VoiceFault(Mutex<Option<String>>);

impl VoiceFault {
    pub fn get(&self) -> Option<String> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub fn set(&self, why: Option<String>) {
        if let Some(why) = &why {
            tracing::warn!(
                why,
                "自然语音程序不能用，由 espeak-ng 朗读 / the natural voice fails, and espeak-ng speaks"
            );
        }
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = why;
    }
}
