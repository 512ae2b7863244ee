//! The task that owns the rules: beats in and out, witnesses asked, orders given. It never
//! waits for what it orders.

use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::{Duration, Instant};

use serde::{Deserialize, Serialize};
use tokio::sync::{Notify, mpsc, watch};
use tokio::task::{JoinSet, spawn_blocking};
use tokio::time::{MissedTickBehavior, interval, timeout};
use tokio_util::sync::CancellationToken;
use weir_media::failover::{
    FailoverInput, FailoverOutput, HEARTBEAT_INTERVAL_MS, Pair, PairPlacement, PairRole,
    ServiceClaim,
};

use super::address;
use super::devices::ServiceOrder;
use super::heartbeat::Heartbeats;
use super::parts::Lease;

/// What the rules order and was not yet done.
pub(crate) const ORDERS: usize = 32;

pub(crate) struct Task {
    /// Where the epochs are kept that this node has seen.
    pub(crate) claim_file: PathBuf,
    /// Whether this node takes over when neither serves.
    pub(crate) first: bool,
    pub(crate) placement: PairPlacement,
    pub(crate) witnesses: Vec<Ipv4Addr>,
    pub(crate) lease: Arc<Lease>,
    /// Asks for the site to be given back to its own node.
    pub(crate) returns: Arc<Notify>,
}

type PartSender = watch::Sender<(PairRole, ServiceClaim)>;

/// How long the epoch may take to be written down before nobody waits for it: a beat.
const EPOCH_WRITE_TIMEOUT: Duration = Duration::from_millis(HEARTBEAT_INTERVAL_MS);

/// The epochs that this node has seen, over a restart.
#[derive(Debug, Default, Serialize, Deserialize)]
struct SeenEpochs {
    epoch: u64,
    witnessed: u64,
}

pub(crate) async fn read_claim(path: &Path) -> ServiceClaim {
    let bytes = tokio::fs::read(path).await.unwrap_or_default();
    let SeenEpochs { epoch, witnessed } = serde_json::from_slice(&bytes).unwrap_or_default();
    ServiceClaim { epoch, witnessed }
}

/// Not synced: whoever loses its power hears the newest from the other.
fn write_claim(path: &Path, claim: ServiceClaim) {
    let ServiceClaim { epoch, witnessed } = claim;
    let fresh = path.with_extension("new");
    let bytes = serde_json::to_vec(&SeenEpochs { epoch, witnessed }).unwrap_or_default();
    if let Err(error) = std::fs::write(&fresh, bytes).and_then(|()| std::fs::rename(&fresh, path)) {
        tracing::warn!(
            %error,
            "双机状态未能保存；请检查数据盘 / the pair's epoch is not written down; see to the data \
             disk"
        );
    }
}

/// A number that no other life has.
fn life() -> u64 {
    let mut bytes = [0; 8];
    match getrandom::fill(&mut bytes) {
        Ok(()) => u64::from_ne_bytes(bytes),
        Err(_) => weir_core::clock_and_random::wall().0,
    }
}

impl Task {
    pub(crate) async fn run(
        self,
        mut beats: Heartbeats,
        claim: ServiceClaim,
        shown: PartSender,
        orders: mpsc::Sender<ServiceOrder>,
        mut leaves: mpsc::Receiver<()>,
        stop: CancellationToken,
    ) {
        let began = Instant::now();
        let now_ms = || u64::try_from(began.elapsed().as_millis()).unwrap_or(u64::MAX);
        let mut pair = Pair::new(0, self.first, self.placement, life(), claim);
        let mut turns = interval(Duration::from_millis(HEARTBEAT_INTERVAL_MS));
        turns.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let (mut asked, mut heard) = (JoinSet::new(), None::<Instant>);
        loop {
            let input = tokio::select! {
                biased;
                () = stop.cancelled() => return,
                _ = turns.tick() => FailoverInput::Tick,
                heard = beats.next() => heard,
                Some(answer) = asked.join_next() => match answer {
                    Ok(true) => FailoverInput::Witness,
                    Ok(false) | Err(_) => continue,
                },
                Some(()) = leaves.recv() => FailoverInput::Leave,
            };
            // One that has only just started carries out nothing.
            if let FailoverInput::Beat(beat) | FailoverInput::NewerBeat(beat) = &input
                && beat.part.serves()
            {
                heard = Some(Instant::now());
            }
            let (before, anew) = (pair.part(), pair.part() != PairRole::Leaving);
            for output in pair.step(now_ms(), input) {
                let order = match output {
                    FailoverOutput::Beat(beat) => {
                        beats.send(beat);
                        continue;
                    }
                    FailoverOutput::Ask => {
                        self.ask(&mut asked);
                        continue;
                    }
                    FailoverOutput::Serve { epoch, inherits } => {
                        let silent = heard.map(|at| at.elapsed());
                        ServiceOrder::Serve { epoch, inherits, silent }
                    }
                    FailoverOutput::Hold => ServiceOrder::Hold,
                    FailoverOutput::GoOn => ServiceOrder::GoOn,
                    FailoverOutput::StandDown => ServiceOrder::StandDown { anew },
                    FailoverOutput::Announce => ServiceOrder::Announce,
                    FailoverOutput::GiveBack => {
                        self.returns.notify_one();
                        continue;
                    }
                };
                give(&orders, order);
            }
            self.lease.renew(pair.speaks());
            if (before, pair.part()) == (PairRole::Waiting, PairRole::Standby) {
                give(&orders, ServiceOrder::StandBy);
            }
            let now = (pair.part(), pair.claim());
            if shown.borrow().1 != now.1 {
                self.keep(now.1).await;
            }
            shown.send_if_modified(|last| std::mem::replace(last, now) != now);
        }
    }

    async fn keep(&self, claim: ServiceClaim) {
        let path = self.claim_file.clone();
        let written = spawn_blocking(move || write_claim(&path, claim));
        // A disk that hangs must not silence the beats.
        let _on_its_way = timeout(EPOCH_WRITE_TIMEOUT, written).await;
    }

    /// Each one once at a time.
    fn ask(&self, asked: &mut JoinSet<bool>) {
        if asked.is_empty() {
            for witness in self.witnesses.clone() {
                asked.spawn(async move {
                    let witness = witness.to_string();
                    let words = ["-n", "-q", "-c", "1", "-W", "1", &witness];
                    address::run("ping", &words).await.unwrap_or(false)
                });
            }
        }
    }
}

fn give(orders: &mpsc::Sender<ServiceOrder>, order: ServiceOrder) {
    let busy = orders.capacity() < ORDERS / 2;
    if busy && matches!(order, ServiceOrder::Announce) {
        return;
    }
    if orders.try_send(order).is_err() {
        // Whoever cannot even let go of the site's address must not keep it.
        tracing::error!(?order, "本机不再响应，进程退出 / this host does not respond; ending");
        std::process::exit(1);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn epochs_read_as_they_were_written() {
        record_samples::check_json::<SeenEpochs>("pair");
    }
}
