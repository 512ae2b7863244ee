//! Waiting for a condition, with a deadline. What was last missing is part of
//! the failure. It refuses to wait for time alone. With `WEIR_WAITS=FILE` each wait
//! leaves a line there: percent of its time that it took, that time in seconds, what for.

use std::fs::File;
use std::io::Write;
use std::time::Duration;

use anyhow::{Result, anyhow};
use tokio::time::{Instant, MissedTickBehavior, interval, timeout_at};

/// How often a condition is looked at.
const LOOK: Duration = Duration::from_millis(5);
/// A look that takes long, such as one that starts a program, is followed by a pause so many
/// times as long: whoever waits must not keep busy what he waits for.
const PAUSE_PER_LOOK: u32 = 3;
/// A test that judges no timing looks less often the longer it has waited, which leaves the
/// processor to the tests beside it. It pauses for this fraction of the wait so far.
const WAIT_PER_PAUSE: u32 = 20;
const LONG_WAIT_PAUSE_MAX: Duration = Duration::from_millis(200);

/// Looks until `condition` gives a value; its error says what is missing.
///
/// # Errors
/// When `patience` ran out; names `what` and the last thing missing.
pub async fn eventually<T>(
    what: &str,
    patience: Duration,
    condition: impl AsyncFnMut() -> Result<T>,
) -> Result<T> {
    eventually_every(LOOK, what, patience, condition).await
}

/// As [`eventually`], looking less often, where the looking itself would disturb
/// what is looked at.
///
/// # Errors
/// When `patience` ran out; names `what` and the last thing missing.
pub async fn eventually_every<T>(
    look: Duration,
    what: &str,
    patience: Duration,
    mut condition: impl AsyncFnMut() -> Result<T>,
) -> Result<T> {
    let began = Instant::now();
    let deadline = began + patience;
    let mut ticks = interval(look);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let may_slow_down = std::env::var_os("NEXTEST").is_some() && !timing::is_judged();
    let mut missing = anyhow!("not looked at even once");
    loop {
        ticks.tick().await;
        let looked = Instant::now();
        match timeout_at(deadline, condition()).await {
            Ok(Ok(value)) => {
                note(what, patience, began.elapsed());
                return Ok(value);
            }
            Ok(Err(error)) => missing = error,
            Err(_) => {
                return Err(missing.context(format!("not within {patience:?}: {what}")));
            }
        }
        if Instant::now() >= deadline {
            return Err(missing.context(format!("not within {patience:?}: {what}")));
        }
        let mut pause = (looked.elapsed() * PAUSE_PER_LOOK).max(look);
        if may_slow_down {
            pause = pause.max((began.elapsed() / WAIT_PER_PAUSE).min(LONG_WAIT_PAUSE_MAX));
        }
        ticks.reset_after(pause.min(deadline.saturating_duration_since(Instant::now())));
    }
}

fn note(what: &str, patience: Duration, took: Duration) {
    let Some(path) = std::env::var_os("WEIR_WAITS") else { return };
    let percent = took.as_millis() * 100 / patience.as_millis().max(1);
    let line = format!("{percent}\t{}\t{what}\n", patience.as_secs());
    let file = File::options().create(true).append(true).open(path);
    // One write a line, because many tests share the file.
    if let Err(error) = file.and_then(|mut file| file.write_all(line.as_bytes())) {
        eprintln!("WEIR_WAITS: {error}");
    }
}
