//! What `weir doctor` goes by: what this node knows now. It refuses to ask any other node,
//! so that it answers whatever is broken.

use std::sync::Arc;
use std::time::Duration;

use axum::Json;
use axum::extract::State;
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use weir_core::config::{Config, address};
use weir_core::state::Core;
use weir_model::cluster::refusal::BilingualText;
use weir_ops::doctor::{Disk, Finding, Snapshot, examine};

use super::monitoring::Monitoring;
use crate::config_check;

/// A disk that takes longer to say what is free has no say.
const DISK_TIMEOUT: Duration = Duration::from_secs(2);

pub(crate) async fn findings(State(monitoring): State<Arc<Monitoring>>) -> Json<Vec<Finding>> {
    let core = &monitoring.core;
    let mut seen = snapshot(core);
    let (disk, file_faults, secret_files, ()) = tokio::join!(
        disk(core),
        of_files(core, until_a_restart),
        // Which files others can read, and which this node cannot.
        of_files(core, config_check::secrets_while_running),
        monitoring.findings(&mut seen),
    );
    Json(examine(&Snapshot { disk, file_faults, secret_files, ..seen }))
}

/// What belongs to no feature: the host, its listeners and the journal's disk.
fn snapshot(core: &Core) -> Snapshot {
    let listen = core.config.listen.ip();
    let unrecorded = core.site.view().borrow().unrecorded;
    Snapshot {
        site: core.config.site.to_string(),
        foreign_listen: (!address::is_here(listen)).then(|| listen.to_string()),
        closed: core.closed.all().into_iter().map(|one| (one.zh, one.en)).collect(),
        unrecorded,
        unconfined: weir_gstreamer::unconfined().into_iter().map(Into::into).collect(),
        uplink: core.budget.today(),
        ..Snapshot::default()
    }
}

async fn of_files(core: &Core, look: fn(&Config) -> Vec<BilingualText>) -> Vec<(String, String)> {
    let config = core.config.clone();
    let looked = spawn_blocking(move || look(&config));
    let said = timeout(DISK_TIMEOUT, looked).await.ok().and_then(Result::ok).unwrap_or_default();
    said.into_iter().map(|one| (one.zh, one.en)).collect()
}

/// A running node takes up nothing else of its file.
fn until_a_restart(config: &Config) -> Vec<BilingualText> {
    let faults = config_check::while_running(config).into_iter();
    let to_do = |one: BilingualText| BilingualText {
        zh: format!("{}，然后重启节点", one.zh),
        en: format!("{}, then restart the node", one.en),
    };
    faults.map(to_do).collect()
}

pub(crate) async fn disk(core: &Core) -> Option<Disk> {
    let data = core.config.data.clone();
    let asked = spawn_blocking(move || rustix::fs::statvfs(&data));
    let said = timeout(DISK_TIMEOUT, asked).await.ok()?.ok()?.ok()?;
    let bytes = |blocks: u64| blocks.saturating_mul(said.f_frsize);
    Some(Disk { free_bytes: bytes(said.f_bavail), bytes: bytes(said.f_blocks) })
}
