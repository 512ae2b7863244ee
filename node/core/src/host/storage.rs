//! What the node's storage asks of its host, and whether the node takes part in consensus:
//! not when its database was damaged, or takes no write. Then it telephones and pages with what
//! can be read of what was agreed, and says what to do.

use std::fs::File;
use std::path::Path;
use std::sync::Arc;

use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_consensus::Settings;
use weir_consensus::disk::{NotWritable, RocksDisk};
use weir_consensus::net::QuicTransport;
use weir_consensus::store::{self, OpenedDisk, Unwritable};
use weir_model::cluster::refusal::BilingualText;
use weir_model::id::NodeName;
use weir_model::{format, text};

use super::clock;
use crate::consensus::Consensus;

/// What a node's part in consensus rests on.
pub struct Part<'a> {
    pub settings: Settings,
    pub opened: OpenedDisk,
    pub transport: QuicTransport,
    pub name: &'a NodeName,
}

/// Takes part, or gives consensus up where the disk does not allow it, and goes on from the
/// time that was agreed on.
pub async fn take_part(
    part: Part<'_>,
    tasks: &TaskTracker,
    stop: &CancellationToken,
) -> anyhow::Result<Consensus> {
    let Part { settings, opened: OpenedDisk { disk, damaged, unwritable }, transport, name } = part;
    let consensus = match unwritable {
        Some(Unwritable { why, agreed }) => {
            let why = unrecorded(why);
            tracing::error!("{why}");
            Consensus::start_read_only(
                settings,
                agreed,
                disk.clone(),
                RocksDisk::in_memory()?,
                transport,
                &why,
            )
            .await?
        }
        None => Consensus::start(settings, disk.clone(), transport).await?,
    };
    let agreed = consensus.view().borrow().state.now;
    weir_transport::never_before(agreed, clock::is_synchronized);
    if let Some(level) = consensus.outdated_by() {
        let why = format::upgrade_needed(level);
        tracing::error!("{why}");
        consensus.give_up(&why).await;
    }
    if let Some(why) = damaged {
        consensus.give_up(&no_part(name, &why)).await;
    }
    if consensus.status().stopped.is_none() {
        let node = consensus.clone();
        let term = move || node.status().term;
        tasks.spawn(store::keep_copy(disk, consensus.view(), term, stop.clone()));
    }
    Ok(consensus)
}

fn unrecorded(why: NotWritable) -> String {
    let BilingualText { zh, en } = why.message();
    text!(
        "{zh}，然后重启 weir。在此之前，通话、广播和预案照常，但不作记录、不参与决策，目录保持原样",
        "{en}, then restart weir. Until then calls, pages and plans go on, but nothing is \
         recorded or decided here, and the directory stays as it is"
    )
    .to_string()
}

fn no_part(name: &NodeName, why: &str) -> String {
    text!(
        "本节点的数据库曾损坏（{why}），不再参与决策；请检查磁盘，在其他节点执行 weir member \
         remove {name}，再让本节点从空数据目录 weir join；若没有其他投票节点，停止本节点，执行 \
         weir node recover，或用较新的备份 weir backup restore",
        "this node's database was damaged ({why}), it takes no part in decisions any more; check \
         the disk, run weir member remove {name} on another node, then weir join from an empty \
         data folder; if no other voter is left, stop this node and run weir node recover, or \
         weir backup restore with a newer backup"
    )
    .to_string()
}

/// A call takes four sockets, a database many files.
const OPEN_FILES_MIN: u64 = 8_192;

/// As many open files as the host allows; says so when that is few.
pub fn raise_open_files() {
    use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
    let Rlimit { maximum, .. } = getrlimit(Resource::Nofile);
    let wanted = Rlimit { current: maximum, maximum };
    if let Err(error) = setrlimit(Resource::Nofile, wanted) {
        tracing::warn!(%error, "无法提高可打开文件数的上限 / the limit of open files stays");
    }
    let now = getrlimit(Resource::Nofile).current.unwrap_or(u64::MAX);
    if now < OPEN_FILES_MIN {
        tracing::warn!(
            now,
            "打开文件数上限过低，通话容量受限；请调高 LimitNOFILE / few open files are allowed, which \
             limits calls; raise LimitNOFILE"
        );
    }
}

/// More files than that are synced with their whole file system.
const SINGLE_SYNCS_MAX: usize = 8;

/// Syncs files of one file system. Each sync makes that write its own journal and flush the disk,
/// so many files are synced in one go.
pub fn sync_files(files: &[Arc<File>]) -> std::io::Result<()> {
    match files.get(SINGLE_SYNCS_MAX) {
        Some(file) => Ok(rustix::fs::syncfs(file)?),
        None => {
            let each: Vec<_> = files.iter().map(|file| file.sync_data()).collect();
            each.into_iter().collect()
        }
    }
}

/// Free and total bytes.
pub fn disk_room(folder: &Path) -> Option<(u64, u64)> {
    let disk = rustix::fs::statvfs(folder).ok()?;
    Some((disk.f_bavail.saturating_mul(disk.f_frsize), disk.f_blocks.saturating_mul(disk.f_frsize)))
}
