//! Threads that carry sound and pictures. One that ends though nobody has asked it to
//! is noticed in that moment: it is counted and said, what it carried is given up, so
//! that whoever owns that can end it in words, and it begins anew. It refuses to hurry:
//! what fails again and again would take the processor from those that work.

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::time::{Duration, Instant};

use tokio::sync::mpsc::error::TrySendError;

/// Before it begins anew; doubled each time until it has lived for [`STABLE_DURATION`].
const RESTART_DELAY: Duration = Duration::from_millis(10);
const PAUSE_MAX: Duration = Duration::from_secs(1);
const STABLE_DURATION: Duration = Duration::from_secs(10);
/// How long those who must hear of it may take, all together.
const NOTIFY_TIMEOUT: Duration = Duration::from_secs(5);

/// What the thread and those who watch it share.
#[derive(Debug, Default)]
pub struct ThreadRestarts {
    deaths: AtomicU64,
    is_tripped: AtomicBool,
}

impl ThreadRestarts {
    /// How often it ended unasked.
    pub fn deaths(&self) -> u64 {
        self.deaths.load(Ordering::Relaxed)
    }

    /// For tests: makes the thread fail at its next [`Self::panic_if_tripped`].
    #[doc(hidden)]
    pub fn trip(&self) {
        self.is_tripped.store(true, Ordering::Release);
    }

    /// Threads call this only under `cfg(test)`.
    #[doc(hidden)]
    pub fn panic_if_tripped(&self) {
        assert!(!self.is_tripped.swap(false, Ordering::AcqRel), "a test has tripped this thread");
    }
}

/// What a thread does.
pub trait SupervisedThread {
    /// Until it is asked to end.
    fn live(&mut self);

    fn is_stopped(&self) -> bool;

    /// Drops all that it carried, and tells whose that was.
    fn give_up(&mut self);

    /// Cleans up before the thread exits.
    fn end(&mut self);
}

/// Runs a thread until it is stopped, and restarts it whenever it fails.
pub fn run(name: &str, restarts: &ThreadRestarts, mut life: impl SupervisedThread) {
    let mut pause = RESTART_DELAY;
    loop {
        let began = Instant::now();
        let lived = catch_unwind(AssertUnwindSafe(|| life.live()));
        if life.is_stopped() {
            break;
        }
        restarts.deaths.fetch_add(1, Ordering::Relaxed);
        tracing::error!(
            thread = name,
            panicked = lived.is_err(),
            "媒体线程异常退出，其上的通话和画面已结束，线程正在重新启动；如反复出现，请保存日志并升级 / a \
             media thread has failed: its calls and pictures end and it starts again; if that \
             repeats, keep the log and upgrade"
        );
        pause = if began.elapsed() >= STABLE_DURATION { RESTART_DELAY } else { pause };
        // What is half done must not keep the rest from ending.
        let _half_done = catch_unwind(AssertUnwindSafe(|| life.give_up()));
        // Commands wake it, and it does not hurry for them.
        let until = Instant::now() + pause;
        while !life.is_stopped() && Instant::now() < until {
            std::thread::park_timeout(until.saturating_duration_since(Instant::now()));
        }
        pause = (pause * 2).min(PAUSE_MAX);
    }
    let _half_done = catch_unwind(AssertUnwindSafe(|| life.end()));
}

/// Sends events to a queue that may be full for a while. Returns how many were not delivered.
pub fn notify_reliably<T>(
    queue: &tokio::sync::mpsc::Sender<T>,
    words: impl IntoIterator<Item = T>,
    is_stopped: impl Fn() -> bool,
) -> u64 {
    let began = Instant::now();
    let told = |mut word: T| loop {
        match queue.try_send(word) {
            Ok(()) => return true,
            Err(TrySendError::Full(back)) if began.elapsed() < NOTIFY_TIMEOUT && !is_stopped() => {
                word = back
            }
            Err(TrySendError::Full(_) | TrySendError::Closed(_)) => return false,
        }
        std::thread::park_timeout(RESTART_DELAY);
    };
    words.into_iter().map(|word| u64::from(!told(word))).sum()
}

/// Runs a thread that cannot be restarted, and reports it if it ends unexpectedly.
pub fn once(
    name: &str,
    restarts: &ThreadRestarts,
    is_stopped: impl FnOnce() -> bool,
    live: impl FnOnce(),
) {
    let lived = catch_unwind(AssertUnwindSafe(live));
    if is_stopped() {
        return;
    }
    restarts.deaths.fetch_add(1, Ordering::Relaxed);
    tracing::error!(
        thread = name,
        panicked = lived.is_err(),
        "媒体线程异常退出，此功能已停止，请重启本节点并保存日志 / a media thread has failed and what it \
         did stands still; restart this node and keep the log"
    );
}
