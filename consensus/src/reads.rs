//! How new a read is. A linearizable one waits until a majority has confirmed, after it
//! was asked for, who leads and how far the log had come (read index: Ongaro, *Consensus:
//! Bridging Theory and Practice*, §6.4). One by *lease* takes the leader's word that it led a
//! moment ago, which a voter that has just restarted may have made untrue (§6.4.1), and so may
//! an answer that was long on its way. A local one asks nobody, and knows how old it may be.
//! It refuses to guess: without a majority there is no answer but the local one.

use std::sync::Arc;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use tokio::time::{Instant, sleep, timeout_at};
use tokio_util::sync::CancellationToken;
use weir_model::text;

use crate::cluster::Consensus;
use crate::consistency::Consistency;
use crate::disk::Disk;
use crate::net::Transport;
use crate::store::{AppliedView, Events};
use crate::types::Runtime;

/// How often a node asks by itself, so that it knows how old its state is.
const READ_INDEX_INTERVAL: Duration = Duration::from_secs(1);
/// The same over a satellite, where a question costs some 300 bytes.
const SATELLITE_READ_INDEX_INTERVAL: Duration = Duration::from_secs(60);
/// How long a question of its own may take.
const READ_INDEX_TIMEOUT: Duration = Duration::from_secs(4);

/// Why there is no answer but the local one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ReadError {
    #[error("{}", text!(
        "没有多数节点可以确认；本节点现有的内容可用 consistency=local 读取",
        "no majority in reach to confirm it; consistency=local reads what this node has"
    ))]
    Unconfirmed,
    #[error("{}", text!(
        "本节点尚未赶上最新内容；请稍后再试，或用 consistency=local",
        "this node has not caught up; try again, or read with consistency=local"
    ))]
    Behind,
}

impl<R: Runtime, D: Disk, T: Transport> Consensus<R, D, T> {
    /// What was agreed, as new as asked for.
    ///
    /// # Errors
    /// See [`ReadError`].
    pub async fn read(
        &self,
        how: Consistency,
        wait: Duration,
    ) -> Result<Arc<AppliedView>, ReadError> {
        let mut view = self.view();
        if how != Consistency::Local {
            let until = Instant::now() + wait;
            let index = self.0.reads.index(how, until).await.ok_or(ReadError::Unconfirmed)?;
            let there = view.wait_for(|view| view.applied >= index);
            timeout_at(until, there).await.map_err(|_| ReadError::Behind)?.map_err(|_| {
                // The machine has stopped.
                ReadError::Behind
            })?;
        }
        Ok(view.borrow().clone())
    }

    /// How long ago this node surely held all that was agreed; `None`: never yet.
    pub fn age(&self) -> Option<Duration> {
        self.0.reads.age(self.view().borrow().applied)
    }

    /// Asks now and then, until stopped, so that the age is known though nobody reads.
    pub async fn know_age(&self, satellite: bool, stop: CancellationToken) {
        let apart = if satellite { SATELLITE_READ_INDEX_INTERVAL } else { READ_INDEX_INTERVAL };
        loop {
            let next = async {
                // Whether it was confirmed shows in the age.
                let _ = self
                    .0
                    .reads
                    .index(Consistency::Lease, Instant::now() + READ_INDEX_TIMEOUT)
                    .await;
                sleep(apart).await;
            };
            tokio::select! {
                biased;
                () = stop.cancelled() => return,
                () = next => {}
            }
        }
    }

    /// What decisions changed, from any revision that is still kept.
    pub fn events(&self) -> Events<D> {
        Events::new(self.0.disk.clone(), self.view())
    }

    /// Another node asks how far it must have come.
    pub(crate) async fn read_at(&self, how: Consistency, wait: Duration) -> Option<u64> {
        let leader = self.0.raft.metrics().borrow_watched().current_leader;
        if leader != Some(self.0.node) {
            return None;
        }
        self.0.reads.index(how, Instant::now() + wait).await
    }
}
