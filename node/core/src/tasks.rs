//! The owner of a node's background tasks.

use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// When the node stops it cancels `stop`, and waits a few seconds for all that `tracker` holds.
#[derive(Debug, Clone, Default)]
pub struct Tasks {
    pub tracker: TaskTracker,
    pub stop: CancellationToken,
}

impl Tasks {
    /// Starts a task that is given the signal to stop, and ends by itself after it.
    pub fn spawn<F>(&self, task: impl FnOnce(CancellationToken) -> F)
    where
        F: Future<Output: Send + 'static> + Send + 'static,
    {
        self.tracker.spawn(task(self.stop.clone()));
    }

    /// Starts a task that is dropped, wherever it waits, when the node stops.
    pub fn spawn_until_stopped<F>(&self, task: F)
    where
        F: Future<Output: Send + 'static> + Send + 'static,
    {
        self.spawn(|stop| stop.run_until_cancelled_owned(task));
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use tokio::time::timeout;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn tasks_run_until_the_node_stops() {
        let tasks = Tasks::default();
        tasks.spawn(CancellationToken::cancelled_owned);
        tasks.spawn_until_stopped(std::future::pending::<()>());
        tasks.tracker.close();
        let ended = || timeout(Duration::from_secs(1), tasks.tracker.wait());
        assert!(ended().await.is_err());
        assert_eq!(tasks.tracker.len(), 2);
        tasks.stop.cancel();
        assert!(ended().await.is_ok());
    }
}
