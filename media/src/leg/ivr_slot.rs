//! A call that the node has answered, as the next life or the site's other node goes on with it.
//! Only a session that has left a resume state is saved: what that says is its holder's business.

use std::sync::{Arc, Mutex, PoisonError};

use serde::{Deserialize, Serialize};
use weir_media_rules::intersite::{AudioEndpoint, NegotiatedAudio};
use weir_model::id::CallId;

#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct SavedIvrCall {
    pub(crate) port: u16,
    pub(crate) call: CallId,
    pub(crate) to: String,
    pub(crate) from: String,
    pub(crate) endpoint: AudioEndpoint,
    pub(crate) audio: NegotiatedAudio,
    #[serde(rename = "memo")]
    pub(crate) resume_state: Option<String>,
}

/// Where a session shows its leg how it stands.
#[derive(Debug, Clone, Default)]
pub struct IvrSlot(Arc<Mutex<Option<SavedIvrCall>>>);

impl IvrSlot {
    pub(crate) fn change(&self, change: impl FnOnce(&mut Option<SavedIvrCall>)) {
        change(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner));
    }

    pub(crate) fn saved(&self) -> Option<SavedIvrCall> {
        let saved = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        saved.clone().filter(|saved| saved.resume_state.is_some())
    }
}
