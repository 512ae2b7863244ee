//! Three voters and, later, a site behind a satellite, in the namespaces of their sites;
//! clients that write without pause. It breaks nothing by itself and judges nothing.

use std::time::Duration;

use anyhow::{Context, Result, bail};
use tokio::time::{Instant, interval};
use weir_tests::api::{Api, Status};
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};

use crate::basin::{HQ, SITES, Site, VOTERS};
use crate::wan::Wan;

pub(super) const PATIENCE: Duration = Duration::from_secs(60);
/// For one look at a node: far below what is measured.
const LOOK: Duration = Duration::from_millis(100);
/// For one write where its time is not judged.
const PATIENT_LOOK: Duration = Duration::from_secs(1);
const AGAIN: Duration = Duration::from_millis(20);

/// The cluster on which faults are tried while clients write to it.
pub(super) struct Field {
    pub(super) cluster: Cluster,
    probes: u64,
    /// Last: what is in its namespaces has ended before.
    pub(super) wan: Wan,
}

impl Field {
    /// # Errors
    /// When a node does not come up, or a capability of the machine is missing.
    pub(super) async fn open() -> Result<Self> {
        let links: Vec<_> = SITES.iter().map(Site::link).collect();
        let wan = Wan::open(&links, 11)?;
        let mut field = Self { cluster: Cluster::empty()?, probes: 0, wan };
        for site in &VOTERS {
            field.admit(site).await?;
        }
        field.cluster.has_voters(VOTERS.len());
        field.cluster.settled().await?;
        Ok(field)
    }

    /// Founds the cluster with a site's node, or lets it join.
    pub(super) async fn admit(&mut self, site: &Site) -> Result<()> {
        let place = Place { name: site.node, site: site.id };
        let mut node = Node::at(self.cluster.folder(), place, site.ports())?;
        if site.satellite {
            node.configure("[satellite]\nup_kbps = 512")?;
        }
        let words = match site == &HQ {
            true => vec!["init".to_owned(), "--profile".to_owned(), "lan".to_owned()],
            false => {
                let token = self.cluster.token(HQ.node, site.role, None).await?;
                ["join", "--token", &token, "--role", site.role].map(str::to_owned).to_vec()
            }
        };
        let node = self.wan.at(site.node)?.block_on(async || {
            let words: Vec<&str> = words.iter().map(String::as_str).collect();
            node.command(&words).await?;
            node.spawn()?;
            Ok(node)
        })?;
        self.cluster.adopt(node);
        self.cluster.node(site.node)?.answers().await?;
        if site == &HQ { self.cluster.leader(&[]).await.map(drop) } else { Ok(()) }
    }

    /// Every node must have come through without a panic.
    pub(super) fn end(self) -> Result<()> {
        let Self { cluster, wan, .. } = self;
        let ended = cluster.end();
        drop(wan);
        ended
    }

    pub(super) fn spawn(&mut self, site: &Site) -> Result<()> {
        let node = self.cluster.node(site.node)?;
        self.wan.at(site.node)?.enter(|| node.spawn())
    }

    pub(super) fn spawn_to_die(&mut self, site: &Site, place: &str) -> Result<()> {
        let node = self.cluster.node(site.node)?;
        self.wan.at(site.node)?.enter(|| node.spawn_to_die(place))
    }

    /// The voter that leads, and the two others.
    pub(super) async fn leader(&self) -> Result<(Site, [Site; 2])> {
        let name = self.cluster.leader(&[]).await?.leader.context("nobody leads")?;
        let at = VOTERS.iter().position(|site| site.node == name).context("a learner leads")?;
        Ok((VOTERS[at], [VOTERS[(at + 1) % 3], VOTERS[(at + 2) % 3]]))
    }

    pub(super) async fn status(&mut self, site: &Site) -> Result<Status> {
        Ok(Api::new(self.cluster.node(site.node)?.socket(), PATIENCE).status().await?)
    }

    /// How long from `since` until a write through one of these nodes is acknowledged: then
    /// somebody leads and a majority has it.
    pub(super) async fn serves(&mut self, doors: &[Site], since: Instant) -> Result<Duration> {
        self.probes += 1;
        let once = format!("probe-{}", self.probes);
        let look = if timing::is_judged() { LOOK } else { PATIENT_LOOK };
        let mut apis = Vec::new();
        for site in doors {
            apis.push(Api::new(self.cluster.node(site.node)?.socket(), look));
        }
        let mut ticks = interval(AGAIN);
        while since.elapsed() < PATIENCE {
            for api in &mut apis {
                ticks.tick().await;
                match api.post("probe", "is anybody there?", &once).await {
                    Ok(_) => return Ok(since.elapsed()),
                    Err(error) if error.is_open() => {}
                    Err(error) => return Err(error.into()),
                }
            }
        }
        bail!("no write within {PATIENCE:?}")
    }
}
