//! The first stage of the start: the data folder, the link to other nodes, and consensus.

use std::sync::{Arc, OnceLock};

use futures_util::future::LocalBoxFuture;
use tokio::sync::watch;
use weir_consensus::Settings;
use weir_consensus::disk::RocksDisk;
use weir_consensus::net::QuicTransport;
use weir_consensus::store::{self, AppliedView};
use weir_model::id::NodeId;
use weir_model::text;
use weir_transport::{BindError, Ca, Identity, Link, LinkConfig, ShaperControl};

use super::inbound::Inbound;
use crate::clock_and_random;
use crate::config::{Config, address};
use crate::consensus::{Consensus, Runtime};
use crate::folder::{DataFolder, SavedMembership};
use crate::host::storage;
use crate::membership::admission::MemberAdmission;
use crate::membership::peers::peers;
use crate::tasks::Tasks;

type SharedView = Arc<OnceLock<watch::Receiver<Arc<AppliedView>>>>;

/// A node that takes part in consensus, and serves nothing yet.
pub struct ClusterMember {
    pub config: Config,
    pub membership: SavedMembership,
    pub identity: Arc<Identity>,
    pub ca: OnceLock<Ca>,
    pub disk: RocksDisk,
    pub link: Link,
    pub shaper: Option<ShaperControl>,
    pub transport: QuicTransport,
    pub consensus: Consensus,
}

impl ClusterMember {
    pub fn start(
        config: Config,
        inbound: Arc<Inbound>,
        tasks: &Tasks,
    ) -> LocalBoxFuture<'_, anyhow::Result<Self>> {
        Box::pin(Self::open(config, inbound, tasks))
    }

    async fn open(config: Config, inbound: Arc<Inbound>, tasks: &Tasks) -> anyhow::Result<Self> {
        let folder = DataFolder::new(&config.data);
        let membership = folder.load()?;
        let identity = Arc::new(Identity::load(&folder.identity())?);
        let config = config.at_site(identity.site());
        membership.must_be_of(identity.node())?;
        let ca = folder.load_ca()?.map(OnceLock::from).unwrap_or_default();
        let opened = store::open::<Runtime>(&folder.store(), membership.node()).await?;
        let disk = opened.disk.clone();

        let view = Arc::new(OnceLock::new());
        let (link, shaper) = bind(&config, &identity, &view, inbound)?;

        let far = Arc::new(satellites(view.clone()));
        let transport = QuicTransport::new(link.clone(), tasks.tracker.clone(), far);
        let settings = settings(&config, &membership);
        let part =
            storage::Part { settings, opened, transport: transport.clone(), name: &config.name };
        let consensus = storage::take_part(part, &tasks.tracker, &tasks.stop).await?;
        let _ = view.set(consensus.view());
        link.set_peers(peers(&config.site, &membership, &consensus.view().borrow(), None))?;
        Ok(Self { config, membership, identity, ca, disk, link, shaper, transport, consensus })
    }
}

/// The sockets to other nodes, and what makes them worse where the file says so.
fn bind(
    config: &Config,
    identity: &Arc<Identity>,
    view: &SharedView,
    inbound: Arc<Inbound>,
) -> anyhow::Result<(Link, Option<ShaperControl>)> {
    let shaper = config.shaper().map(|params| ShaperControl::new(params, identity.node().0));
    let mut link_config = LinkConfig::new(identity.clone(), config.listen);
    link_config.satellite = config.satellite();
    link_config.hosts = config.advertised().iter().map(|addr| addr.ip().to_canonical()).collect();
    link_config.shaper.clone_from(&shaper);
    let admission = Arc::new(MemberAdmission::new(view.clone()));
    let link = Link::bind(link_config, admission, inbound).map_err(|error| match &error {
        BindError::Socket { addr, source } => {
            anyhow::anyhow!("{}", address::unable("listen", *addr, source))
        }
        other => anyhow::anyhow!(text!("listen：{zh}", "{other}", zh = other.zh())),
    })?;
    Ok((link, shaper))
}

fn settings(config: &Config, membership: &SavedMembership) -> Settings {
    Settings {
        node: membership.node(),
        profile: membership.profile,
        wall: Arc::new(clock_and_random::wall),
        site_nodes: config.access.site_nodes(),
    }
}

/// Tells whether a node is behind a satellite link.
fn satellites(view: SharedView) -> impl Fn(NodeId) -> bool {
    move |node| {
        let members = view.get().map(|view| view.borrow().state.members.clone());
        members.and_then(|members| members.get(&node).map(|m| m.satellite)).unwrap_or(false)
    }
}
