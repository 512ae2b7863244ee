//! How a node takes up its part in the cluster: its disk is read, Raft begins, and the tasks
//! beside it.

use std::io;
use std::sync::{Arc, Mutex, OnceLock};

use tokio::sync::watch;
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;
use weir_model::cluster::SiteNodes;
use weir_model::cluster::decision::Profile;
use weir_model::id::NodeId;
use weir_model::text;

use crate::clocks::Clocks;
use crate::cluster::{Consensus, Inner, WallClock};
use crate::disk::Disk;
use crate::net::{Peers, Server, Transport};
use crate::read_index::{ReadIndexTask, Reads};
use crate::store::{AppliedView, LogStore, Machine};
use crate::types::Runtime;
use crate::{heads, profile, reconcile};

/// What a node must know to take part.
#[derive(Clone)]
pub struct Settings {
    pub node: NodeId,
    pub profile: Profile,
    pub wall: WallClock,
    /// What this node takes from nodes that do not vote, while it leads.
    pub site_nodes: SiteNodes,
}

/// Why a node cannot take part.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    #[error("{}", text!(
        [("数据无法读取", "what the disk holds cannot be read"), ": {error}"],
        error = .0
    ))]
    Store(#[from] io::Error),
    #[error("{}", text!(
        [("时序配置无效", "the timing profile is invalid"), ": {error}"],
        error = .0
    ))]
    Profile(#[from] openraft::ConfigError),
    #[error("{}", text!([("共识无法启动", "consensus did not start"), ": {what}"], what = .0))]
    Raft(String),
}

impl<R: Runtime, D: Disk, T: Transport> Consensus<R, D, T> {
    /// Reads the disk and takes up the node's part where it left off.
    ///
    /// # Errors
    /// When the disk cannot be read or holds what is not ours.
    pub async fn start(settings: Settings, disk: D, transport: T) -> Result<Self, StartError> {
        let (machine, view) = Machine::open(disk.clone()).await?;
        Self::run(settings, machine, view, disk.clone(), disk, transport).await
    }

    /// For a node whose disk takes no write, as `why` says: it shows what was `agreed` and
    /// takes no part. Raft cannot do without a log and gets an `empty` one.
    ///
    /// # Errors
    /// When Raft does not start.
    pub async fn start_read_only(
        settings: Settings,
        agreed: Arc<AppliedView>,
        disk: D,
        empty: D,
        transport: T,
        why: &str,
    ) -> Result<Self, StartError> {
        let (machine, _of_nothing) = Machine::open(empty.clone()).await?;
        let (_nothing_follows, view) = watch::channel(agreed);
        let consensus = Self::run(settings, machine, view, disk, empty, transport).await?;
        consensus.give_up(why).await;
        Ok(consensus)
    }

    async fn run(
        settings: Settings,
        machine: Machine<D>,
        view: watch::Receiver<Arc<AppliedView>>,
        disk: D,
        log: D,
        transport: T,
    ) -> Result<Self, StartError> {
        let Settings { node, profile, wall, site_nodes } = settings;
        let server_disk = log.clone();
        let log = LogStore::<R, D>::beside(machine.unkept(), log);
        let outdated = machine.outdated();
        let peers = Peers::new(node, transport.clone());
        let raft = openraft::Raft::new(node, profile::config(profile)?, peers, log, machine)
            .await
            .map_err(|error| StartError::Raft(error.to_string()))?;
        let server = Server::new(raft.clone(), server_disk);
        let (stop, timing) = (CancellationToken::new(), profile::timing(profile));
        let asker = ReadIndexTask {
            node,
            raft: raft.clone(),
            transport: transport.clone(),
            view: view.clone(),
            attempt: timing.attempt(),
        };
        let reads = Reads::start(asker, stop.clone());
        let consensus = Self(Arc::new(Inner {
            node,
            raft,
            server,
            transport,
            view,
            stamp: Mutex::default(),
            heads: Mutex::default(),
            wall,
            clocks: Clocks::default(),
            started: Instant::now(),
            timing,
            site_nodes,
            stop,
            given_up: OnceLock::new(),
            outdated,
            reads,
            disk,
        }));
        let (raft, view) = (consensus.0.raft.clone(), consensus.view());
        // Owned by the token: it ends when the node shuts down.
        drop(R::spawn(reconcile::run::<R, D>(node, raft, view, consensus.0.stop.clone())));
        let inner = Arc::downgrade(&consensus.0);
        drop(R::spawn(heads::propose_batches(inner, consensus.0.stop.clone())));
        Ok(consensus)
    }

    /// Makes this node the first and only voter of a new cluster. Asking again
    /// changes nothing.
    ///
    /// # Errors
    /// When Raft has stopped.
    pub async fn found(&self) -> Result<(), StartError> {
        let me = [(self.0.node, openraft::EmptyNode::default())];
        let raft = &self.0.raft;
        let founded = raft.is_initialized().await.map_err(|e| StartError::Raft(e.to_string()))?;
        if founded {
            return Ok(());
        }
        let nodes: std::collections::BTreeMap<_, _> = me.into_iter().collect();
        raft.initialize(nodes).await.map_err(|error| StartError::Raft(error.to_string()))
    }
}
