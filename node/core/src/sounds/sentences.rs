//! Sentences that people on the telephone have heard: the next one who needs them does not wait
//! until they are spoken again.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use tokio::sync::Semaphore;
use tokio::time::timeout;
use weir_media::rtp::relay::Music;
use weir_model::cluster::State;

use super::Sounds;

/// About a tenth of a megabyte each.
const SENTENCES_MAX: usize = 100;
/// How long one waits for those before it: then nobody would wait for the sentence.
const TURN_TIMEOUT: Duration = Duration::from_secs(5);

/// Sentences that were already rendered, the latest first.
pub(crate) struct Sentences {
    spoken: Mutex<VecDeque<(String, Music)>>,
    /// One at a time: announcements and emergency conferences need the voice, too.
    turn: Semaphore,
}

impl Default for Sentences {
    fn default() -> Self {
        Self { spoken: Mutex::default(), turn: Semaphore::new(1) }
    }
}

impl Sentences {
    fn get(&self, text: &str) -> Option<Music> {
        let known = self.spoken.lock().unwrap_or_else(PoisonError::into_inner);
        known.iter().find(|(one, _)| one == text).map(|(_, music)| music.clone())
    }

    fn put(&self, text: String, music: Music) {
        let mut known = self.spoken.lock().unwrap_or_else(PoisonError::into_inner);
        known.push_front((text, music));
        known.truncate(SENTENCES_MAX);
    }
}

impl Sounds {
    /// As it is played to a telephone; `None`: it cannot be spoken.
    pub async fn sentence(&self, agreed: &State, text: String) -> Option<Music> {
        if let Some(known) = self.sentences.get(&text) {
            return Some(known);
        }
        let turn = timeout(TURN_TIMEOUT, self.sentences.turn.acquire()).await.ok()?.ok()?;
        // Somebody may have needed it at the same time.
        if let Some(known) = self.sentences.get(&text) {
            return Some(known);
        }
        let spoken: Music = Arc::new(self.prompt(agreed, text.clone()).await?);
        drop(turn);
        self.sentences.put(text, spoken.clone());
        Some(spoken)
    }
}
