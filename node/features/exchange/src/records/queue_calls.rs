//! What became of a caller in a queue, in the journal. It is open while a call back is owed.

use serde::{Deserialize, Serialize};
use weir_media::queue::CallerFate;
use weir_model::id::SiteId;
use weir_model::record::{RecordEntry, RecordState};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum QueueEvent {
    /// Its texts are the caller's number and what he has typed.
    Left {
        queue: String,
        fate: CallerFate,
        waited_ms: u64,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        agent: Option<String>,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        skill: Option<String>,
        /// That he has come in by.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        line: Option<String>,
        /// His number is owed a call back already.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        is_repeat: bool,
        /// The queue was full, so he never waited.
        #[serde(default, skip_serializing_if = "std::ops::Not::not")]
        was_full: bool,
    },
    /// Written before the caller is dialled, so that he never is twice.
    CalledBack {
        agent: String,
    },
    /// Nobody was free for a day, or may dial that number.
    CallBackDropped,
    AgentPaused {
        queue: String,
        agent: String,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OwedCallBack {
    /// Where he called.
    pub site: SiteId,
    pub queue: String,
    pub arrived_ms: u64,
    pub number: String,
    pub typed: String,
    pub skill: Option<String>,
    pub line: Option<String>,
}

/// What the figures count of a caller.
#[derive(Debug)]
pub struct LeftCaller {
    pub site: SiteId,
    pub queue: String,
    pub fate: CallerFate,
    /// `None`: the queue was full.
    pub waited_ms: Option<u64>,
}

#[derive(Debug, Default)]
pub struct QueueRecord {
    pub left: Option<LeftCaller>,
    call_back: Option<OwedCallBack>,
    is_done: bool,
}

impl QueueRecord {
    pub fn owed(self) -> Option<OwedCallBack> {
        self.call_back.filter(|_| !self.is_done)
    }
}

impl RecordState for QueueRecord {
    const KIND: &'static str = "queue";
    type Event = QueueEvent;

    fn fold(&mut self, entry: RecordEntry<QueueEvent>) {
        if let QueueEvent::Left { queue, fate, waited_ms, was_full, .. } = &entry.event {
            let (site, waited_ms) = (entry.site.clone(), Some(*waited_ms).filter(|_| !was_full));
            self.left = Some(LeftCaller { site, queue: queue.clone(), fate: *fate, waited_ms });
        }
        match entry.event {
            QueueEvent::Left {
                queue,
                fate: CallerFate::CallBack,
                is_repeat: false,
                waited_ms,
                skill,
                line,
                ..
            } => {
                let [number, typed] =
                    [0, 1].map(|nth| entry.texts.get(nth).cloned().unwrap_or_default());
                let (site, arrived_ms) = (entry.site, entry.at.0.saturating_sub(waited_ms));
                self.call_back =
                    Some(OwedCallBack { site, queue, arrived_ms, number, typed, skill, line });
            }
            QueueEvent::CalledBack { .. } | QueueEvent::CallBackDropped => self.is_done = true,
            QueueEvent::Left { .. } | QueueEvent::AgentPaused { .. } => {}
        }
    }

    fn is_open(&self) -> bool {
        self.call_back.is_some() && !self.is_done
    }
}
