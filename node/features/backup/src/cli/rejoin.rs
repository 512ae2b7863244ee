//! `weir join --keep-data`: a node that has outlived its cluster becomes a member of the restored
//! one. Its keys and what Raft kept are replaced, and all else stays where it is. It refuses to
//! change anything before the cluster has let it in.

use std::os::unix::net::UnixStream;

use anyhow::{Result, ensure};
use weir_admin::cli::identity::{self, BadToken};
use weir_consensus::disk::RocksDisk;
use weir_consensus::{site, store};
use weir_core::config::Config;
use weir_core::folder::{DataFolder, FolderError, cluster_id};
use weir_http::cli::values::Output;
use weir_model::cluster::decision::MemberRole;
use weir_model::id::{NodeId, NodeName, SiteId};
use weir_model::text;
use weir_transport::{Identity, Token};

/// Why the data folder is as it was.
#[derive(Debug, thiserror::Error)]
pub enum NotRejoined {
    #[error("{}", text!(
        "节点仍在运行，请先 systemctl stop weir",
        "the node is running; run systemctl stop weir first"
    ))]
    Running,
    #[error("{}", text!(
        "令牌属于另一个集群，未作更改；请使用由本集群的备份恢复的节点所发的令牌",
        "the token is another cluster's, so nothing was changed; use one of the node that was \
         restored from this cluster's backup"
    ))]
    OtherCluster,
    #[error("{}", text!(
        "这些数据属于站点 {id}，未作更改；请把配置中的 site 改回 {id}",
        "this data belongs to the site {id}, so nothing was changed; write that as site into the \
         node's file",
        id = .0
    ))]
    OtherSite(SiteId),
    #[error("{}", text!(
        "集群给出的编号 {id} 以前用过，数据未作更改；请执行 weir member remove {name}，\
         再用新令牌加入",
        "the cluster gave out the id {id}, which was used before, so the data is unchanged; run \
         weir member remove {name}, and join with a new token",
        id = .0,
        name = .1
    ))]
    UsedId(NodeId, NodeName),
}

pub async fn run(config: &Config, token: &str, role: MemberRole, output: Output) -> Result<()> {
    let folder = DataFolder::new(&config.data);
    let parsed: Token = token.trim().parse().map_err(|error| BadToken { error })?;
    ensure!(UnixStream::connect(config.socket()).is_err(), NotRejoined::Running);
    match folder.load() {
        Ok(old) => ensure!(cluster_id(&old) == Some(parsed.cluster), NotRejoined::OtherCluster),
        // An earlier try was cut off, or the data came out of a backup.
        Err(FolderError::Empty(_)) if folder.store().exists() => {}
        Err(error) => return Err(error.into()),
    }
    let before = Identity::load(&folder.identity()).ok();
    if let Some(old) = &before {
        let is_same = old.site().as_str().eq_ignore_ascii_case(config.site.as_str());
        ensure!(is_same, NotRejoined::OtherSite(old.site().clone()));
    }
    // Held to the end, so that no node starts meanwhile.
    let disk = RocksDisk::open(&folder.store())?;
    let used = site::journals_on(&disk).await?;
    let (identity, saved) = identity::be_admitted(config, token, role).await?;
    ensure!(!used.contains(&saved.node()), NotRejoined::UsedId(saved.node(), config.name.clone()));
    folder.forget_membership()?;
    store::forget_membership(&disk, before.is_some()).await?;
    folder.remove_keys()?;
    identity::settle(config, &identity, &saved, output).await
}
