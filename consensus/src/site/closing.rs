//! The end of a site's task. Calls end when the node stops, so their last facts come after the
//! signal to stop; nothing else is taken any more.

use std::time::Duration;

use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until};

use super::driver::{Driver, Site};
use super::effects::Effects;
use super::inbox::SiteInput;
use crate::disk::Disk;

/// For calls to end.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(2);

/// A site that stops waits a moment until this is dropped.
#[derive(Debug)]
pub struct CallWriter {
    _open: watch::Receiver<()>,
}

impl<D: Disk> Site<D> {
    /// Held while [`Self::record_call`] may still be called.
    pub fn call_writer(&self) -> CallWriter {
        CallWriter { _open: self.call_writers.subscribe() }
    }
}

impl<D: Disk, E: Effects> Driver<D, E> {
    pub(super) async fn close(mut self, mut inbox: mpsc::Receiver<SiteInput>) {
        let (writers, deadline) = (self.call_writers.clone(), Instant::now() + CLOSE_TIMEOUT);
        let mut is_closed = false;
        while Instant::now() < deadline {
            let input = tokio::select! {
                biased;
                () = writers.closed(), if !is_closed => {
                    // What is in it can still be read.
                    inbox.close();
                    is_closed = true;
                    continue;
                }
                input = inbox.recv() => input,
                () = sleep_until(deadline) => None,
            };
            match input {
                Some(SiteInput::Call(body, about)) => self.record_call(body, about).await,
                Some(_) => {}
                None => break,
            }
        }
        self.journal.save(true).await;
    }
}
