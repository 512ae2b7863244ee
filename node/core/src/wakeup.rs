//! How a background loop waits: for a change of what it reads, or for its next deadline.
//!
//! Time is cut into ticks that the whole process shares. A change is answered at the loop's next
//! tick, so changes that come together are seen together, a busy input cannot spin a loop, and all
//! loops that have to sample wake the process once between them.

use std::ops::Range;
use std::sync::LazyLock;
use std::time::Duration;

use futures_util::stream::{self, BoxStream, SelectAll};
use futures_util::{FutureExt, StreamExt};
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};
use weir_model::id::WallMs;

use crate::clock_and_random;

/// Every loop looks this often, so an input that it fails to name delays its work but loses none.
const SWEEP_INTERVAL: Duration = Duration::from_secs(30);

static FIRST_TICK: LazyLock<Instant> = LazyLock::new(|| std::time::Instant::now().into());

pub(crate) fn tick_after(at: Instant, interval: Duration) -> Instant {
    let past_ns = at.duration_since(*FIRST_TICK).as_nanos().checked_rem(interval.as_nanos());
    at + interval - Duration::from_nanos(past_ns.and_then(|ns| ns.try_into().ok()).unwrap_or(0))
}

/// Waits for the next tick, at most `interval`. It is for a loop whose input can only be sampled.
pub async fn next_tick(interval: Duration) {
    sleep_until(tick_after(Instant::now(), interval)).await;
}

/// Yields for each change, and ends when the sender is gone.
pub(crate) fn changes<T: Send + Sync + 'static>(of: watch::Receiver<T>) -> BoxStream<'static, ()> {
    stream::unfold(of, |mut of| async move { of.changed().await.ok().map(|()| ((), of)) }).boxed()
}

/// Tells a loop when to look. Inputs are named once; a deadline or a request to look again holds
/// for one wait, so each look states its own.
pub struct Wakeup {
    interval: Duration,
    inputs: SelectAll<BoxStream<'static, ()>>,
    looks_again: bool,
    deadline: Instant,
    wall_span: Option<Range<WallMs>>,
    wall: fn() -> WallMs,
    /// Set once there is a reason to look, so that a cancelled wait does not forget it.
    next_look: Option<Instant>,
}

impl Wakeup {
    /// A change is answered within `interval`. The first wait lasts exactly so long.
    pub fn new(interval: Duration) -> Self {
        let first = Instant::now() + interval;
        Self {
            interval,
            inputs: SelectAll::new(),
            looks_again: false,
            deadline: first,
            wall_span: None,
            wall: clock_and_random::wall,
            next_look: Some(first),
        }
    }

    /// Wakes for every change of `input`, also for one that happens during a look.
    #[must_use]
    pub fn on<T: Send + Sync + 'static>(self, input: watch::Receiver<T>) -> Self {
        self.on_each(changes(input))
    }

    pub(crate) fn on_each(mut self, input: BoxStream<'static, ()>) -> Self {
        self.inputs.push(input);
        self
    }

    /// Wakes at the next tick: to try again what failed, or to sample what announces no change.
    pub fn again(&mut self) {
        self.again_if(true);
    }

    pub fn again_if(&mut self, is_needed: bool) {
        self.looks_again |= is_needed;
    }

    /// Wakes at `deadline`, or at the next tick if it has passed.
    pub fn at(&mut self, deadline: impl Into<Instant>) {
        let deadline: Instant = deadline.into();
        match deadline > Instant::now() {
            true => self.deadline = self.deadline.min(deadline),
            false => self.again(),
        }
    }

    /// Wakes when the wall clock has left `span`. The clock is read at every tick, because it may
    /// be set forward or back at any time.
    pub fn when_clock_leaves(&mut self, span: Range<WallMs>) {
        self.wall_span = Some(span);
    }

    /// Returns when it is time to look. It is cancel safe.
    pub async fn wait(&mut self) {
        let at = match self.next_look {
            Some(at) => at,
            None => self.wait_for_reason().await,
        };
        self.next_look = Some(at);
        sleep_until(at).await;
        // The look that follows sees whatever has changed so far.
        for _ in 0..self.inputs.len() {
            let _seen = self.inputs.next().now_or_never();
        }
        (self.next_look, self.looks_again, self.wall_span) = (None, false, None);
        self.deadline = tick_after(Instant::now(), SWEEP_INTERVAL);
    }

    /// Returns the time of the next look.
    async fn wait_for_reason(&mut self) -> Instant {
        loop {
            let tick = tick_after(Instant::now(), self.interval);
            tokio::select! {
                biased;
                () = sleep_until(self.deadline) => return self.deadline,
                () = std::future::ready(()), if self.looks_again => break,
                () = sleep_until(tick), if self.wall_span.is_some() => {
                    if self.wall_span.as_ref().is_some_and(|span| !span.contains(&(self.wall)())) {
                        return tick;
                    }
                }
                Some(()) = self.inputs.next() => break,
            }
        }
        tick_after(Instant::now(), self.interval).min(self.deadline)
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU64, Ordering};

    use tokio::time::{advance, timeout};

    use super::*;

    const INTERVAL: Duration = Duration::from_millis(250);
    /// Timers are rounded up to milliseconds.
    const ROUNDING: Duration = Duration::from_millis(3);

    /// A loop with one input, right after a sweep.
    async fn idle_loop() -> (watch::Sender<()>, Wakeup) {
        advance(FIRST_TICK.duration_since(Instant::now())).await;
        let (input, changes) = watch::channel(());
        let mut wakeup = Wakeup::new(INTERVAL).on(changes);
        assert!(wakes_after(&mut wakeup, INTERVAL).await);
        wakeup.wait().await;
        (input, wakeup)
    }

    async fn wakes_after(wakeup: &mut Wakeup, expected: Duration) -> bool {
        let began = Instant::now();
        wakeup.wait().await;
        began.elapsed().abs_diff(expected) <= ROUNDING
    }

    async fn wakes_within(wakeup: &mut Wakeup, time: Duration) -> bool {
        timeout(time + ROUNDING, wakeup.wait()).await.is_ok()
    }

    #[tokio::test(start_paused = true)]
    async fn an_idle_loop_only_sweeps_even_when_its_input_is_gone() {
        let (input, mut wakeup) = idle_loop().await;
        assert!(wakes_after(&mut wakeup, SWEEP_INTERVAL).await);
        drop(input);
        assert!(wakes_after(&mut wakeup, SWEEP_INTERVAL).await);
    }

    #[tokio::test(start_paused = true)]
    async fn a_change_during_a_wait_is_answered_at_the_next_tick() {
        let (input, mut wakeup) = idle_loop().await;
        let change = advance(INTERVAL * 9 / 2).map(|()| input.send_replace(()));
        assert!(tokio::join!(wakes_after(&mut wakeup, INTERVAL * 5), change).0);
    }

    #[tokio::test(start_paused = true)]
    async fn changes_during_every_look_make_one_look_a_tick() {
        let (input, mut wakeup) = idle_loop().await;
        for _ in 0..10 {
            input.send_replace(());
            assert!(wakes_after(&mut wakeup, INTERVAL).await);
        }
        assert!(!wakes_within(&mut wakeup, INTERVAL * 10).await);
    }

    #[tokio::test(start_paused = true)]
    async fn a_cancelled_wait_loses_no_change() {
        let (input, mut wakeup) = idle_loop().await;
        input.send_replace(());
        assert!(!wakes_within(&mut wakeup, INTERVAL / 2).await);
        assert!(wakes_within(&mut wakeup, INTERVAL / 2).await);
    }

    #[tokio::test(start_paused = true)]
    async fn the_earliest_deadline_is_met_and_one_that_has_passed_does_not_spin() {
        let (_input, mut wakeup) = idle_loop().await;
        wakeup.at(Instant::now());
        assert!(wakes_after(&mut wakeup, INTERVAL).await);
        wakeup.at(Instant::now() + INTERVAL * 5 / 2);
        wakeup.at(Instant::now() + INTERVAL * 4);
        assert!(wakes_after(&mut wakeup, INTERVAL * 5 / 2).await);
        assert!(!wakes_within(&mut wakeup, INTERVAL * 10).await);
    }

    #[tokio::test(start_paused = true)]
    async fn loops_that_sample_wake_together() {
        let (_input, mut wakeup) = idle_loop().await;
        wakeup.again();
        wakeup.again_if(false);
        let later = advance(INTERVAL / 3).then(|()| next_tick(INTERVAL));
        let now = |()| Instant::now();
        let (one, other) = tokio::join!(wakeup.wait().map(now), later.map(now));
        assert_eq!(one, other);
    }

    #[tokio::test(start_paused = true)]
    async fn a_wall_clock_that_is_set_either_way_is_noticed_within_a_tick() {
        static WALL_MS: AtomicU64 = AtomicU64::new(0);
        let (_input, mut wakeup) = idle_loop().await;
        wakeup.wall = || WallMs(WALL_MS.load(Ordering::Relaxed));
        for set_to in [9_000_000, 999] {
            WALL_MS.store(1_000, Ordering::Relaxed);
            wakeup.when_clock_leaves(WallMs(1_000)..WallMs(9_000_000));
            assert!(!wakes_within(&mut wakeup, INTERVAL * 10).await);
            WALL_MS.store(set_to, Ordering::Relaxed);
            assert!(wakes_within(&mut wakeup, INTERVAL).await);
        }
    }
}
