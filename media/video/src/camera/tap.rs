//! A source's own units for a reader that comes for them now and then, as a recorder does. A tap
//! keeps its source open, shares the connection with its views, and has no task.

use std::sync::Arc;
use std::time::Duration;

use super::config::CameraAddress;
use super::sources::{OpenSource, Sources};
use super::stage::{CameraSubscriber, Unit};

/// A camera that sent nothing for so long is lost.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(5);

#[derive(Debug)]
pub struct SourceTap {
    open: Arc<OpenSource>,
    units: CameraSubscriber,
}

impl Sources {
    /// To be called within a runtime.
    pub fn tap(self: &Arc<Self>, address: &CameraAddress) -> SourceTap {
        let open = self.open(address, SILENCE_TIMEOUT);
        SourceTap { units: open.source.stage.subscribe(), open }
    }
}

impl SourceTap {
    /// Asks for a key frame to begin with, unless the last one is among so many past units.
    pub(crate) fn with_backlog_max(mut self, units_max: usize) -> Self {
        if !self.units.limit_past(units_max) {
            self.ask_for_key();
        }
        self
    }

    /// Waits for the next unit. It may be cancelled and called again.
    pub(crate) async fn next(&mut self) -> Option<Arc<Unit>> {
        self.units.next().await
    }

    /// The next unit that has come. Some seconds of them wait; beyond that they are lost.
    pub fn try_next(&mut self) -> Option<Arc<Unit>> {
        self.units.try_next()
    }

    pub fn lost(&self) -> u64 {
        self.units.lost()
    }

    pub fn ask_for_key(&self) {
        self.open.source.key.notify_one();
    }
}
