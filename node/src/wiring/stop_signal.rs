//! SIGTERM and SIGINT. They are heard on a thread of their own, because a disk that hangs can block
//! every thread of the runtime.

use std::io;
use std::thread::{self, JoinHandle};
use std::time::Duration;

use rustix::process::{Signal, getpid, kill_process};
use tokio::signal::unix::{SignalKind, signal};
use tokio_util::sync::CancellationToken;

/// How long a start may go on after the signal. One that ends in time is drained as usual.
const START_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Clone, Default)]
pub(crate) struct StopSignal {
    pub(crate) asked: CancellationToken,
    /// Cancelled once the node serves, and can be drained.
    pub(crate) ready: CancellationToken,
}

impl StopSignal {
    /// Call it outside of any runtime.
    pub(crate) fn listen() -> io::Result<Self> {
        let stop = Self::default();
        // Owned by the process: it ends after the first signal, or with it.
        let _thread = stop.clone().watch(START_TIMEOUT, kill)?;
        Ok(stop)
    }

    fn watch(self, patience: Duration, give_up: fn()) -> io::Result<JoinHandle<()>> {
        let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
        let (mut term, mut int) = {
            let _inside = runtime.enter();
            (signal(SignalKind::terminate())?, signal(SignalKind::interrupt())?)
        };
        let watched = async move {
            tokio::select! {
                _ = term.recv() => {}
                _ = int.recv() => {}
            }
            self.asked.cancel();
            if !self.ready.is_cancelled() {
                // The log may lie on the disk that hangs.
                drop(tokio::task::spawn_blocking(move || warn(patience)));
            }
            if tokio::time::timeout(patience, self.ready.cancelled()).await.is_err() {
                give_up();
            }
        };
        thread::Builder::new().name("stop-signal".into()).spawn(move || runtime.block_on(watched))
    }
}

fn warn(patience: Duration) {
    tracing::warn!(
        within_s = patience.as_secs(),
        "启动中收到停止信号，届时仍未就绪则强制结束 / told to stop while starting; the process is \
         killed unless it gets ready in time"
    );
}

/// An ordinary exit would wait for the database's threads. What is stored survives this as it does
/// a power cut.
fn kill() {
    let _never_returns = kill_process(getpid(), Signal::KILL);
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use super::*;

    /// No runtime runs meanwhile, as when the disk blocks all of its threads.
    fn is_given_up(stop: &StopSignal, signal: Signal) -> bool {
        static IS_GIVEN_UP: AtomicBool = AtomicBool::new(false);
        let give_up = || IS_GIVEN_UP.store(true, Ordering::SeqCst);
        let thread = stop.clone().watch(Duration::ZERO, give_up).unwrap();
        kill_process(getpid(), signal).unwrap();
        thread.join().unwrap();
        assert!(stop.asked.is_cancelled());
        IS_GIVEN_UP.swap(false, Ordering::SeqCst)
    }

    #[test]
    fn a_signal_ends_a_start_that_hangs_and_lets_a_ready_node_drain() {
        for signal in [Signal::TERM, Signal::INT] {
            assert!(is_given_up(&StopSignal::default(), signal));
            let serving = StopSignal::default();
            serving.ready.cancel();
            assert!(!is_given_up(&serving, signal));
        }
    }
}
