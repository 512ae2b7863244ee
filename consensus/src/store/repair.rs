//! A damaged database must silence nobody. It is set aside, and a new one begins with a
//! copy of the agreed state and with what can still be read of the node's own journal:
//! enough to telephone and to page. It refuses to take part in consensus ever after,
//! because nobody knows what the node had promised.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use std::{fs, io};

use openraft::storage::RaftLogReader;
use tokio::sync::watch;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;
use weir_model::cluster::State;
use weir_model::id::NodeId;

use super::backup::{COPY, copy};
use super::recover::DAMAGED;
use super::wire::is_newer;
use super::{AppliedView, LogStore, Machine, Unwritable, journal_rows, pack, unwritable};
use crate::disk::{
    Batch, Disk, Family, Limit, NotWritable, OpenError, RocksDisk, salvage, was_damaged,
};
use crate::types::{Runtime, Types};

/// Where the new database is made, and where the old one goes.
const MENDING: &str = "mending";
const ASIDE: &str = "db-damaged";
const PAGE: Limit = Limit { count: 4096, bytes: 4 << 20 };
/// Between two copies.
const STATE_COPY_INTERVAL: Duration = Duration::from_secs(5);

/// A disk, and why its node takes no part in consensus, if it does not.
pub struct OpenedDisk {
    pub disk: RocksDisk,
    pub damaged: Option<String>,
    /// It can only be read.
    pub unwritable: Option<Unwritable>,
}

/// Opens the store of `me` in `folder`.
///
/// # Errors
/// When the folder cannot be used, or another process holds it.
pub async fn open<R: Runtime>(folder: &Path, me: NodeId) -> Result<OpenedDisk, OpenError> {
    let io = |source| OpenError::Folder { folder: folder.to_owned(), source };
    let (db, fresh) = (folder.join("db"), folder.join(MENDING));
    if !db.exists() && fresh.join("db").exists() {
        // Cut off between the two renames below.
        fs::rename(fresh.join("db"), &db).map_err(io)?;
    }
    let why = match RocksDisk::open(folder) {
        Ok(disk) => match readable::<R>(&disk, me).await {
            Ok(damaged) => return Ok(OpenedDisk { disk, damaged, unwritable: None }),
            Err(error) if was_damaged(&error) => error.to_string(),
            Err(error) if is_newer(&error) => {
                drop(disk);
                return read_only(folder, NotWritable::Newer).await;
            }
            Err(error) => return Err(io(error)),
        },
        Err(OpenError::Damaged { reason, .. }) => reason,
        Err(OpenError::Unwritable { why, .. }) => return read_only(folder, why).await,
        Err(error) => return Err(error),
    };
    tracing::error!(why, "the database is damaged and set aside / 数据库损坏，已移开");
    remove(&fresh).map_err(io)?;
    let disk = RocksDisk::open(&fresh)?;
    lay::<R>(folder, &disk, me, &why).await.map_err(io)?;
    drop(disk);
    remove(&folder.join(ASIDE)).map_err(io)?;
    fs::rename(&db, folder.join(ASIDE)).map_err(io)?;
    fs::rename(fresh.join("db"), &db).map_err(io)?;
    remove(&fresh).map_err(io)?;
    Ok(OpenedDisk { disk: RocksDisk::open(folder)?, damaged: Some(why), unwritable: None })
}

async fn read_only(folder: &Path, why: NotWritable) -> Result<OpenedDisk, OpenError> {
    let (disk, unwritable) = unwritable::read(folder, why).await?;
    Ok(OpenedDisk { disk, damaged: None, unwritable: Some(unwritable) })
}

fn remove(folder: &Path) -> io::Result<()> {
    match fs::remove_dir_all(folder) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
        Ok(()) | Err(_) => Ok(()),
    }
}

/// Reads what the node's start rests on.
async fn readable<R: Runtime>(disk: &RocksDisk, me: NodeId) -> io::Result<Option<String>> {
    let (machine, view) = Machine::open(disk.clone()).await?;
    drop(machine);
    let mut log = LogStore::<R, _>::new(disk.clone());
    RaftLogReader::<Types<R>>::read_vote(&mut log).await?;
    let applied = view.borrow().applied;
    read_log(disk, applied).await?;
    journal_rows::readable(disk, me).await?;
    let why = disk.get(Family::Meta, DAMAGED.to_vec()).await?;
    Ok(why.map(|text| String::from_utf8_lossy(&text).into_owned()))
}

/// Reads the Raft log once and cuts it at its first gap behind what was applied. A power cut may
/// take the end of one of `RocksDB`'s log files and leave what the next one holds: neither was
/// durable, so nobody counts on either. A gap before that is what a snapshot stands for.
async fn read_log(disk: &RocksDisk, applied: u64) -> io::Result<()> {
    let (mut from, mut expected) = (Vec::new(), None);
    loop {
        let entries = disk.scan(Family::Log, from, vec![0xff; 9], PAGE).await?;
        for (key, _) in &entries {
            let index = index_of(key)?;
            if expected.is_some_and(|expected| expected != index)
                && index.saturating_sub(1) > applied
            {
                tracing::warn!(
                    "断电后共识日志末尾不完整，已截去；已确认的内容没有丢失 / a power cut left a gap in the \
                     log of decisions; what follows it was never acknowledged and is cut off"
                );
                if !disk.takes_writes() {
                    return Ok(());
                }
                let mut batch = Batch::default();
                batch.delete_range(Family::Log, key.clone(), vec![0xff; 9]);
                return disk.write_synced(batch).await;
            }
            expected = index.checked_add(1);
        }
        let Some((last, _)) = entries.last() else { return Ok(()) };
        from = [last.as_slice(), &[0]].concat();
    }
}

fn index_of(key: &[u8]) -> io::Result<u64> {
    let bytes = key.try_into().map_err(|_| io::Error::from(io::ErrorKind::InvalidData))?;
    Ok(u64::from_be_bytes(bytes))
}

async fn lay<R: Runtime>(folder: &Path, disk: &RocksDisk, me: NodeId, why: &str) -> io::Result<()> {
    match copy(&folder.join("files")) {
        Some(packed) => packed.show::<R, _>(disk).await?,
        None => tracing::error!(
            "没有议定内容的副本，本节点不认识任何话机和广播区 / there is no copy of what was agreed; this \
             node knows no telephone and no zone"
        ),
    }
    let mut batch = Batch::default();
    let (from, to) = journal_rows::own_range(me);
    for (key, bytes) in salvage(folder, Family::Journal, &from, to) {
        batch.put(Family::Journal, key, bytes);
    }
    let (from, to) = journal_rows::epoch_range();
    let epoch = salvage(folder, Family::Meta, &from, to).pop().map(|(_, bytes)| bytes);
    journal_rows::leap_epochs(&mut batch, epoch);
    journal_rows::begins_anew(&mut batch, why);
    batch.put(Family::Meta, DAMAGED, why);
    disk.write_synced(batch).await
}

/// Keeps the copy until stopped. What people decide makes it anew; the heads of journals,
/// which change all the time, do not.
pub async fn keep_copy<D: Disk>(
    disk: D,
    mut view: watch::Receiver<Arc<AppliedView>>,
    term: impl Fn() -> u64,
    stop: CancellationToken,
) {
    let mut copied: Option<State> = None;
    loop {
        let now = view.borrow_and_update().clone();
        if now.state.cluster.is_some() && !copied.as_ref().is_some_and(|old| same(old, &now.state))
        {
            let written = match pack(&now, term()) {
                Ok(bytes) => disk.put_file(COPY.to_owned(), bytes).await,
                Err(error) => Err(error),
            };
            match written {
                Ok(()) => copied = Some(now.state.clone()),
                Err(error) => tracing::warn!(
                    %error,
                    "集群状态的副本未能保存，请检查数据盘 / the copy of the agreed state is not written; \
                     check the data disk"
                ),
            }
        }
        let next = async {
            sleep(STATE_COPY_INTERVAL).await;
            view.changed().await
        };
        tokio::select! {
            biased;
            () = stop.cancelled() => return,
            changed = next => if changed.is_err() { return },
        }
    }
}

fn same(old: &State, new: &State) -> bool {
    Arc::ptr_eq(&old.directory, &new.directory)
        && Arc::ptr_eq(&old.secrets, &new.secrets)
        && Arc::ptr_eq(&old.renderings, &new.renderings)
        && Arc::ptr_eq(&old.passwords, &new.passwords)
        && Arc::ptr_eq(&old.api_tokens, &new.api_tokens)
        && Arc::ptr_eq(&old.members, &new.members)
        && Arc::ptr_eq(&old.board, &new.board)
        && Arc::ptr_eq(&old.tokens, &new.tokens)
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;

    use openraft_rt_tokio::TokioRuntime;
    use weir_model::cluster::Cluster;
    use weir_model::cluster::decision::Profile;
    use weir_model::id::{ClusterId, Incarnation, SiteId, WallMs};
    use weir_model::journal::{Fact, FactBody, NOTE_MAX_BYTES};

    use super::*;
    use crate::site::{Journal, Writer};

    const ME: NodeId = NodeId(4);
    /// More than the database holds in memory, so that some of it lies in tables.
    const NOTES: usize = 30_000;

    async fn journal(disk: &RocksDisk) -> (Journal<RocksDisk>, Vec<Fact>) {
        let site = SiteId::new("R5").unwrap();
        let writer = Writer { node: ME, site, at: WallMs(1), seen: 0, known: None };
        Journal::open(disk.clone(), writer).await.unwrap()
    }

    fn agreed() -> Arc<AppliedView> {
        let (id, profile, founded) = (ClusterId([3; 16]), Profile::Lan, WallMs(1));
        let cluster = Some(Cluster { id, profile, founded, next_node: 9 });
        let state = State { cluster, ..State::default() };
        Arc::new(AppliedView { state, applied: 70, ..AppliedView::default() })
    }

    /// A node with a copy of the state and a long journal.
    async fn lived(folder: &Path) {
        let OpenedDisk { disk, damaged, .. } = open::<TokioRuntime>(folder, ME).await.unwrap();
        assert_eq!(damaged, None);
        let (keep, view) = watch::channel(agreed());
        drop(keep);
        // Stopped already: it makes one copy.
        let stop = CancellationToken::new();
        stop.cancel();
        keep_copy(disk.clone(), view, || 5, stop).await;
        let (mut journal, _) = journal(&disk).await;
        for from in (0..NOTES).step_by(1000) {
            let text = |n: usize| format!("{n}").repeat(NOTE_MAX_BYTES / 5);
            let note = |n| FactBody::DutyNote { who: None, text: text(n) };
            journal
                .append((from..from + 1000).map(note).collect(), WallMs(2), 0, &[])
                .await
                .unwrap();
        }
    }

    /// The longest file of the database with this ending.
    fn longest(folder: &Path, ending: &str) -> PathBuf {
        let files = fs::read_dir(folder.join("db")).unwrap().map(|entry| entry.unwrap().path());
        let files = files.filter(|path| path.extension().is_some_and(|one| one == ending));
        files.max_by_key(|path| path.metadata().unwrap().len()).unwrap()
    }

    #[tokio::test]
    async fn the_log_ends_at_the_gap_that_a_power_cut_left() {
        let folder = tempfile::tempdir().unwrap();
        let disk = RocksDisk::open(folder.path()).unwrap();
        let mut batch = Batch::default();
        for index in [7_u64, 8, 9, 11, 12] {
            batch.put(Family::Log, index.to_be_bytes(), *b"an entry");
        }
        disk.write(batch).await.unwrap();
        // At first a snapshot stands for what is missing.
        for (applied, left) in [(10, vec![7, 8, 9, 11, 12]), (9, vec![7, 8, 9])] {
            read_log(&disk, applied).await.unwrap();
            let entries = disk.scan(Family::Log, vec![], vec![0xff; 9], PAGE).await.unwrap();
            let indexes = entries.iter().map(|(key, _)| key[7]).collect::<Vec<_>>();
            assert_eq!(indexes, left);
        }
    }

    /// One flipped bit, in the log or in a table: the database is named as damaged, what
    /// was agreed is there, the journal goes on behind what could be read of it, and the
    /// node knows ever after that it takes no part.
    #[tokio::test]
    async fn a_flipped_bit_ends_the_nodes_part_and_leaves_it_all_that_it_pages_with() {
        for ending in ["log", "sst"] {
            let folder = tempfile::tempdir().unwrap();
            lived(folder.path()).await;
            let file = longest(folder.path(), ending);
            let mut bytes = fs::read(&file).unwrap();
            let middle = bytes.len() / 2;
            bytes[middle] ^= 1;
            fs::write(&file, bytes).unwrap();

            for _ in 0..2 {
                let OpenedDisk { disk, damaged, .. } =
                    open::<TokioRuntime>(folder.path(), ME).await.unwrap();
                let why = damaged.unwrap_or_else(|| panic!("a damaged {ending} is taken"));
                assert!(why.contains("orruption"), "{why}");
                let (_machine, view) = Machine::open(disk.clone()).await.unwrap();
                assert_eq!(view.borrow().state, agreed().state, "what was agreed is lost");
                assert_eq!(view.borrow().applied, 70);
                let (journal, facts) = journal(&disk).await;
                assert_eq!(journal.head().id.incarnation, Incarnation(2));
                assert!(facts.len() > 100, "of {NOTES} facts {} are left", facts.len());
            }
            assert!(folder.path().join(ASIDE).exists(), "nothing is left to look at");
        }
    }
}
