//! The task that takes a backup every day, and whenever a person asks; one at a time. What it knows
//! outlives the process in a small file, so that a restart neither skips a backup nor adds one.

use std::fs::{self, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result};
use serde::{Deserialize, Serialize};
use tokio::sync::{oneshot, watch};
use tokio::time::{Instant, sleep, timeout};
use tokio_util::sync::CancellationToken;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::Reader;
use weir_consensus::store;
use weir_core::clock_and_random;
use weir_core::config::Config;
use weir_core::config::backup::BackupConfig;
use weir_core::consensus::Consensus;
use weir_core::files::site_files::SiteFiles;
use weir_model::id::{Hash, NodeId};
use weir_model::{both, text};

use super::files::STATUS_FILE;
use super::footage::wait_for_pins;
use super::status::{BackupReport, BackupStatus};
use super::taking::BackupJob;

/// Between two looks at the clock, and before the first: a node that starts has more urgent work.
const LOOK_INTERVAL: Duration = Duration::from_secs(5);
const RETRY_DELAY: Duration = Duration::from_secs(3_600);
pub(crate) const BACKUP_TIMEOUT: Duration = Duration::from_secs(20 * 3_600);
/// Calls and pages get the processor first.
const NICENESS: i32 = 10;

/// Where the agreed state and the rows come from.
pub struct BackupSource {
    pub me: NodeId,
    pub consensus: Consensus,
    pub rows: Reader<RocksDisk>,
    pub files: Arc<SiteFiles>,
}

type Outcome = Result<BackupReport, String>;

/// The file in the data folder.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
struct SavedStatus {
    /// Chunk ids are salted with it. Without it the next backup copies everything.
    secret: Option<Hash>,
    /// The folder and the keys for which the rest holds.
    settings: Hash,
    last_good: Option<BackupReport>,
    failure: Option<String>,
}

pub struct DailyBackup {
    config: Config,
    secret: Option<Hash>,
    status: watch::Sender<BackupStatus>,
}

fn keys_hash(settings: &BackupConfig) -> Hash {
    let mut keys: Vec<_> = settings.public_keys.iter().map(|key| key.trim().as_bytes()).collect();
    keys.sort_unstable();
    Hash::of(&keys)
}

fn settings_hash(settings: &BackupConfig) -> Hash {
    Hash::of(&[settings.folder.as_os_str().as_encoded_bytes(), &keys_hash(settings).0])
}

impl DailyBackup {
    pub fn open(config: &Config) -> Self {
        let bytes = fs::read(config.data.join(STATUS_FILE)).unwrap_or_default();
        let saved: SavedStatus = serde_json::from_slice(&bytes).unwrap_or_default();
        let fresh = || clock_and_random::mint().ok().map(|random| Hash::of_file(&random));
        let mut status = BackupStatus { configured: config.backup.is_some(), ..Default::default() };
        if config.backup.as_ref().map(settings_hash) == Some(saved.settings) {
            (status.last_good, status.failure) = (saved.last_good, saved.failure);
        }
        let (secret, status) = (saved.secret.or_else(fresh), watch::Sender::new(status));
        Self { config: config.clone(), secret, status }
    }

    pub fn status(&self) -> BackupStatus {
        self.status.borrow().clone()
    }

    /// Asks for a backup that begins after now. `None`: none is set up.
    pub(crate) fn ask(&self) -> Option<BackupStatus> {
        self.config.backup.as_ref()?;
        self.status.send_modify(|status| status.asked += 1);
        Some(self.status())
    }

    pub async fn run(self: Arc<Self>, source: BackupSource, stop: CancellationToken) {
        let Some(settings) = &self.config.backup else { return };
        let (mut changes, mut retry_at) = (self.status.subscribe(), Instant::now());
        loop {
            let asked = async { changes.wait_for(|it| it.asked > it.answered).await.is_ok() };
            let is_asked = tokio::select! {
                biased;
                () = stop.cancelled() => return,
                is_asked = asked => is_asked,
                // A backup is due by the wall clock, which may be set at any time.
                () = sleep(LOOK_INTERVAL) => false,
            };
            let is_member = source.consensus.view().borrow().state.cluster.is_some();
            let is_due = self.status().is_due(clock_and_random::wall());
            if is_asked || (is_member && is_due && Instant::now() >= retry_at) {
                self.take(settings, &source, &stop).await;
                retry_at = Instant::now() + RETRY_DELAY;
            }
        }
    }

    async fn take(
        self: &Arc<Self>,
        settings: &BackupConfig,
        of: &BackupSource,
        stop: &CancellationToken,
    ) {
        let (asked, give_up) = (self.status().asked, stop.child_token());
        self.status.send_modify(|status| status.running = true);
        stop.run_until_cancelled(wait_for_pins(&of.files.footage)).await;
        let mut ended = match self.job(settings, of, give_up.clone()).and_then(|it| self.begin(it))
        {
            Ok(ended) => ended,
            Err(error) => return self.note(asked, Err(error.to_string())),
        };
        match timeout(BACKUP_TIMEOUT, &mut ended).await {
            Ok(_) if stop.is_cancelled() => {}
            Ok(outcome) => self.note(asked, outcome.unwrap_or_else(|gone| Err(gone.to_string()))),
            Err(_) => {
                give_up.cancel();
                let why = both!(
                    "备份 20 小时仍未完成；请检查备份盘",
                    "a backup took more than 20 hours; check its disk"
                );
                self.note(asked, Err(why.into()));
                // A thread that a disk holds cannot be ended, and must not get a second beside it.
                let _ended = stop.run_until_cancelled(ended).await;
            }
        }
    }

    fn job(
        &self,
        settings: &BackupConfig,
        BackupSource { me, consensus, rows, files }: &BackupSource,
        stop: CancellationToken,
    ) -> Result<BackupJob> {
        let view = consensus.view().borrow().clone();
        let cluster = view.state.cluster.as_ref().context(text!(
            "本节点尚未收到集群的数据；请查看 weir status",
            "this node has not heard from its cluster yet; see weir status"
        ))?;
        // A node that takes this one's name must never prune its backups, so the ids are in it.
        let cluster: String = cluster.id.to_string().chars().take(8).collect();
        let name = format!("{}-{me}-{cluster}", self.config.name);
        let secret = self.secret.ok_or(clock_and_random::NoRandomSource)?;
        Ok(BackupJob {
            node: self.config.clone(),
            settings: settings.clone(),
            folder: settings.folder.join(name),
            // With other keys every chunk is a new one, and is encrypted to them.
            salt: Hash::of(&[&secret.0, &keys_hash(settings).0]),
            now_ms: clock_and_random::wall().0,
            // The term is read after the state: none of its entries is of a later one.
            state: store::pack(&view, consensus.status().term)?,
            rows: rows.clone(),
            files: files.clone(),
            stop,
        })
    }

    /// Not one of the runtime's threads: the node can stop while a destination hangs.
    fn begin(self: &Arc<Self>, job: BackupJob) -> Result<oneshot::Receiver<Outcome>> {
        let ((tell, ended), this) = (oneshot::channel(), self.clone());
        std::thread::Builder::new().name("backup".into()).spawn(move || {
            // On Linux this holds for the one thread, and for the programs that it starts.
            let _as_before = rustix::process::nice(NICENESS);
            let outcome = job.take().map_err(|error| error.to_string());
            if !job.stop.is_cancelled() {
                this.save(&job.settings, &outcome);
            }
            drop(job);
            let _nobody_waits = tell.send(outcome);
        })?;
        Ok(ended)
    }

    fn note(&self, asked: u64, outcome: Outcome) {
        self.status.send_modify(|status| {
            (status.running, status.answered) = (false, asked);
            status.failure = outcome.as_ref().err().cloned();
            status.last_good = outcome.ok().or(status.last_good.take());
        });
        match self.status().fault() {
            Some(fault) => tracing::warn!("每日备份 / daily backup: {fault}"),
            None => tracing::info!("每日备份已完成 / the daily backup is written and checked"),
        }
    }

    fn save(&self, settings: &BackupConfig, outcome: &Outcome) {
        let saved = SavedStatus {
            secret: self.secret,
            settings: settings_hash(settings),
            last_good: outcome.clone().ok().or_else(|| self.status().last_good),
            failure: outcome.clone().err(),
        };
        if let Err(error) = write(&self.config.data.join(STATUS_FILE), &saved) {
            tracing::warn!(%error, "备份结果未能记下 / the backup's outcome was not written down");
        }
    }
}

fn write(file: &Path, saved: &SavedStatus) -> io::Result<()> {
    let (fresh, mut open) = (file.with_extension("new"), OpenOptions::new());
    let mut to = open.write(true).create(true).truncate(true).mode(0o600).open(&fresh)?;
    to.write_all(&serde_json::to_vec(saved)?)?;
    to.sync_all()?;
    fs::rename(fresh, file)
}
