//! A start that takes long says so. It is not given up unasked: a disk that hangs may come back,
//! and a long journal takes its time.

use std::pin::pin;
use std::time::Duration;

use tokio::time::{Instant, timeout};

const REMINDER_INTERVAL: Duration = Duration::from_secs(20);

/// Awaits `start`, and meanwhile tells `remind` how long it has taken.
pub(super) async fn reminding<T>(
    start: impl Future<Output = T>,
    mut remind: impl FnMut(Duration),
) -> T {
    let (mut start, began) = (pin!(start), Instant::now());
    loop {
        match timeout(REMINDER_INTERVAL, &mut start).await {
            Ok(started) => return started,
            Err(_) => remind(began.elapsed()),
        }
    }
}

pub(super) fn warn(waited: Duration) {
    tracing::warn!(
        waited_s = waited.as_secs(),
        "仍在启动，请检查数据盘是否响应 / still starting; check that the data disk answers"
    );
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_start_that_hangs_is_reported_until_it_ends() {
        let hangs = timeout(Duration::from_secs(50), std::future::pending::<()>());
        let mut reported = Vec::new();
        let _ended = reminding(hangs, |waited| reported.push(waited.as_secs())).await;
        assert_eq!(reported, [20, 40]);
    }
}
