//! Rings people and speaks to them until they press the key. Each call-out is a
//! task of its own that carries out what `weir_media_rules::callout` says. It
//! refuses to ring more people at once than the site has lines for: the others
//! wait, and who has waited too long is not rung at all.

pub(crate) mod offer;
pub(crate) mod person;
mod recording;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::{AcquireError, Semaphore, SemaphorePermit, mpsc, oneshot};
use tokio::time::{Instant, sleep_until, timeout_at};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
pub use weir_media_rules::callout::CalloutOutcome;
use weir_model::directory::Codec;

pub use recording::CalloutRecording;

use super::rtp::Ports;
use crate::audio::Clip;
use crate::leg::Dialler;

/// People rung or spoken to at once. 600 people are five steps of a plan, which have 160 under
/// way: with fewer lines the last of them are not rung before their window closes.
const CALLS_MAX: usize = 192;

/// One person to be rung.
#[derive(Debug, Clone)]
pub struct CalloutOrder {
    /// A registered number: the person's telephone, or a trunk.
    pub to: String,
    /// Through a trunk: the number outside.
    pub dial: Option<String>,
    /// Through a trunk, and there is another way: a dead one is given up within seconds.
    pub others: bool,
    /// The number shown, and its name.
    pub from: String,
    pub from_name: String,
    /// The key that acknowledges.
    pub ack: char,
    /// Takes the keys before it, which are wrong ones otherwise.
    pub typed: Option<mpsc::Sender<char>>,
    pub ring: Duration,
    /// It does not ring before then: its line was full a moment ago.
    pub begins: Instant,
    /// It must begin to ring by then, or not at all.
    pub window_ends: Instant,
    /// The same announcement in each codec that is held.
    pub clips: BTreeMap<Codec, Clip>,
    /// `None`: it is not recorded.
    pub recording: Option<CalloutRecording>,
}

/// How a call-out ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum CalloutEnd {
    Ended(CalloutOutcome),
    /// No line was free before its window closed: nobody was rung.
    NotBegun,
}

/// Clones share the lines.
#[derive(Debug, Clone)]
pub struct Callouts {
    dialler: Dialler,
    ports: Ports,
    call_permits: Arc<Semaphore>,
    tasks: TaskTracker,
    stop: CancellationToken,
}

impl Callouts {
    pub fn start(
        dialler: Dialler,
        ports: Ports,
        tasks: &TaskTracker,
        stop: CancellationToken,
    ) -> Self {
        let call_permits = Arc::new(Semaphore::new(CALLS_MAX));
        Self { dialler, ports, call_permits, tasks: tasks.clone(), stop }
    }

    /// Rings. `done` hears once how it ended; it is dropped unheard only when the
    /// node stops, and the call is *unknown* then.
    /// `stop` stops it, wherever it stands; the report says that it was told to.
    pub fn ring(
        &self,
        order: CalloutOrder,
        cease: CancellationToken,
        done: oneshot::Sender<CalloutEnd>,
    ) {
        let callouts = self.clone();
        self.tasks.spawn(async move {
            let ended = tokio::select! {
                biased;
                () = callouts.stop.cancelled() => return,
                ended = callouts.carry(order, cease) => ended,
            };
            let _nobody_waits = done.send(ended);
        });
    }

    async fn carry(&self, order: CalloutOrder, cease: CancellationToken) -> CalloutEnd {
        if Instant::now() > order.window_ends {
            return CalloutEnd::NotBegun;
        }
        let line = tokio::select! {
            biased;
            () = cease.cancelled() => return CalloutEnd::Ended(CalloutOutcome::Stopped),
            line = timeout_at(order.window_ends, self.take_permit(order.begins)) => line,
        };
        let Ok(Ok(_line)) = line else { return CalloutEnd::NotBegun };
        CalloutEnd::Ended(person::call(&self.dialler, &self.ports, &self.tasks, order, cease).await)
    }

    /// Whoever waits for their time keeps none from others.
    async fn take_permit(&self, begins: Instant) -> Result<SemaphorePermit<'_>, AcquireError> {
        sleep_until(begins).await;
        self.call_permits.acquire().await
    }
}
