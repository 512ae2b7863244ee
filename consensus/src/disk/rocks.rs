//! The real disk: RocksDB with one write-ahead log, and a folder of files. One
//! thread writes, one syncs for everybody who waits (group commit), others read; no
//! async task ever blocks on storage. Writes are done in the order in which their
//! callers got on. A failed write ends writing for good: storage that lied once is
//! not asked again.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::thread::JoinHandle;

use bytes::Bytes;
use rocksdb::{
    ColumnFamilyDescriptor, DB, DBCompressionType, Direction, Env, ErrorKind, IteratorMode,
    Options, ReadOptions,
};
use rustix::fs::{FlockOperation, fcntl_lock};
use rustix::io::Errno;
use tokio::sync::{mpsc, oneshot};
use weir_model::{Text, text};

use super::not_writable::NotWritable;
use super::reserve::{Reserve, give_all_back};
use super::storage::{Batch, Disk, Family, Limit, Pair, Synced};
use super::writing::{Write1, WriteFailure, handle, sync_loop, write_loop};

/// Requests that may wait for a disk thread before callers wait too.
const QUEUE: usize = 1024;
/// Longest batch that may be left to the queue, so that it is bounded in bytes as well.
const QUEUED_MAX_BYTES: usize = 64 << 10;
/// Ends the name of a file that is being written.
const UNFINISHED: &str = ".unfinished";

/// Why the storage folder cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    #[error("{}", text!(
        [("打不开数据目录 {folder}", "cannot open the data folder {folder}"), ": {source}"],
        folder = .folder.display()
    ))]
    Folder { folder: PathBuf, source: io::Error },
    #[error("{}", text!(
        [("{folder} 中的数据库已损坏", "the database in {folder} is damaged"), ": {reason}"],
        folder = .folder.display(),
        reason = Text::read(.reason)
    ))]
    Damaged { folder: PathBuf, reason: String },
    #[error("{}", text!(
        [("不能写入 {folder}", "cannot write to {folder}"), ": {why}"],
        folder = .folder.display()
    ))]
    Unwritable { folder: PathBuf, why: NotWritable },
    #[error("{}", text!(
        [("打不开 {folder} 中的数据库", "cannot open the database in {folder}"), ": {reason}"],
        folder = .folder.display(),
        reason = Text::read(.reason)
    ))]
    Database { folder: PathBuf, reason: String },
}

impl OpenError {
    fn io(folder: &Path, source: io::Error) -> Self {
        let folder = folder.to_owned();
        match NotWritable::of(&source) {
            Some(why) => Self::Unwritable { folder, why },
            None => Self::Folder { folder, source },
        }
    }

    fn rocks(folder: &Path, error: &rocksdb::Error) -> Self {
        let (folder, reason) = (folder.to_owned(), error.to_string());
        match NotWritable::from_message(&reason) {
            Some(why) => Self::Unwritable { folder, why },
            None if is_damage(error) => Self::Damaged { folder, reason },
            None => Self::Database { folder, reason },
        }
    }
}

type Read1 = Box<dyn FnOnce(&RocksReader) + Send>;

struct RocksReader {
    db: Arc<DB>,
    files: PathBuf,
}

struct Threads(Vec<JoinHandle<()>>);

impl Drop for Threads {
    // The queues are closed by then (they are dropped before), so all end.
    fn drop(&mut self) {
        for thread in self.0.drain(..) {
            let _ = thread.join();
        }
    }
}

struct Shared {
    writes: mpsc::Sender<Write1>,
    reads: mpsc::Sender<Read1>,
    /// Apart from the other reads: syncing a file may take long.
    file_work: mpsc::Sender<Read1>,
    files: PathBuf,
    /// Why writing ended, once it has.
    failed: Arc<OnceLock<String>>,
    _threads: Threads,
    db: Arc<DB>,
    /// Keeps other processes out of a database that is only read.
    _held: Option<File>,
}

/// A disk made of RocksDB and a folder of files. No async task blocks on it.
#[derive(Clone)]
pub struct RocksDisk(Arc<Shared>);

impl RocksDisk {
    /// Opens, or creates, the database and the folder of files in `folder`.
    ///
    /// # Errors
    /// When the folder cannot be written, or another process holds it.
    pub fn open(folder: &Path) -> Result<Self, OpenError> {
        let files = folder.join("files");
        fs::create_dir_all(&files).map_err(|error| OpenError::io(folder, error))?;
        let reserve = Reserve::open(folder);
        NotWritable::probe(folder).map_err(|error| OpenError::io(folder, error))?;
        let db = DB::open_cf_descriptors(&options(), folder.join("db"), families())
            .map_err(|error| OpenError::rocks(folder, &error))?;
        forget_unfinished(&files);
        Self::run(db, files, Some(reserve), Default::default())
    }

    /// What can be read of a database in a folder that takes no write, and says `why` to
    /// whoever tries.
    ///
    /// # Errors
    /// When it cannot be read, or another process holds it.
    pub(crate) fn open_unwritable(folder: &Path, why: NotWritable) -> Result<Self, OpenError> {
        let held = hold(&folder.join("db/LOCK")).map_err(|error| OpenError::io(folder, error))?;
        give_all_back(folder);
        let mut patient = options();
        patient.set_wal_recovery_mode(rocksdb::DBRecoveryMode::PointInTime);
        let path = folder.join("db");
        let db = DB::open_cf_descriptors_read_only(&patient, path, families(), false)
            .map_err(|error| OpenError::rocks(folder, &error))?;
        let failed = OnceLock::from(why.to_string());
        Self::run(db, folder.join("files"), None, (failed, held))
    }

    /// An empty database that takes no write, and says `why`.
    pub(crate) fn nothing(why: NotWritable) -> Result<Self, OpenError> {
        Self::in_memory_with(OnceLock::from(why.to_string()))
    }

    /// An empty database in memory, which ends with the process. It has no folder of files.
    ///
    /// # Errors
    /// When there is no memory for it.
    pub fn in_memory() -> Result<Self, OpenError> {
        Self::in_memory_with(OnceLock::new())
    }

    fn in_memory_with(failed: OnceLock<String>) -> Result<Self, OpenError> {
        // Some folder that is there: nothing is written to it.
        let folder = std::env::temp_dir();
        let wrong = |error| OpenError::rocks(&folder, &error);
        let mut options = options();
        options.set_env(&Env::mem_env().map_err(wrong)?);
        let db = DB::open_cf_descriptors(&options, &folder, families()).map_err(wrong)?;
        Self::run(db, folder.join("weir-has-no-files"), None, (failed, None))
    }

    /// Starts its threads. Writing has ended already where `failed` says why.
    fn run(
        db: DB,
        files: PathBuf,
        reserve: Option<Reserve>,
        (failed, _held): (OnceLock<String>, Option<File>),
    ) -> Result<Self, OpenError> {
        let (folder, shown) = (files.clone(), files.clone());
        let (db, failed) = (Arc::new(db), Arc::new(failed));
        let reserve_in = reserve.as_ref().map(|reserve| reserve.folder().to_owned());
        let failure = || WriteFailure::new(failed.clone(), reserve_in.clone());
        let (while_writing, while_syncing) = (failure(), failure());
        let (writes, write_queue) = mpsc::channel(QUEUE);
        let (syncs, sync_queue) = std::sync::mpsc::sync_channel(QUEUE);
        let (reads, read_queue) = mpsc::channel(QUEUE);
        let (file_work, file_queue) = mpsc::channel(QUEUE);
        let reader = RocksReader { db: db.clone(), files: files.clone() };
        let file_reader = RocksReader { db: db.clone(), files };
        let spawn = |name: &str, run: Box<dyn FnOnce() + Send>| {
            std::thread::Builder::new()
                .name(name.to_owned())
                .spawn(run)
                .map_err(|source| OpenError::Folder { folder: folder.clone(), source })
        };
        let (written, also) = (db.clone(), db.clone());
        let write = move || write_loop(&written, write_queue, &syncs, &while_writing, reserve);
        let sync = move || sync_loop(&also, &sync_queue, &while_syncing);
        let threads = vec![
            spawn("disk-write", Box::new(write))?,
            spawn("disk-sync", Box::new(sync))?,
            spawn("disk-read", Box::new(move || read_loop(&reader, read_queue)))?,
            spawn("disk-files", Box::new(move || read_loop(&file_reader, file_queue)))?,
        ];
        let (files, _threads) = (shown, Threads(threads));
        let shared = Shared { writes, reads, file_work, files, failed, _threads, db, _held };
        Ok(Self(Arc::new(shared)))
    }

    /// Passes every pair of a family to `take`, in order and as they all were at one moment. It
    /// blocks the calling thread, and holds up no other reader or writer.
    pub(crate) fn each_pair(
        &self,
        family: Family,
        mut take: impl FnMut(&[u8], &[u8]) -> io::Result<()>,
    ) -> io::Result<()> {
        let (db, mut once) = (&self.0.db, ReadOptions::default());
        once.fill_cache(false);
        for pair in db.iterator_cf_opt(handle(db, family)?, once, IteratorMode::Start) {
            let (key, value) = pair.map_err(io::Error::other)?;
            take(&key, &value)?;
        }
        Ok(())
    }

    async fn submit(&self, write: Write1) -> io::Result<()> {
        if !self.takes_writes() {
            return Err(self.closed());
        }
        self.0.writes.send(write).await.map_err(|_| self.closed())
    }

    /// Returns once the batch has its place among the writes; a long one is waited for.
    async fn queue(&self, batch: Batch, synced: Option<Synced>) -> io::Result<()> {
        if batch.bytes() > QUEUED_MAX_BYTES {
            return self.written(batch, synced).await;
        }
        self.submit(Write1 { batch, written: None, synced }).await
    }

    async fn written(&self, batch: Batch, synced: Option<Synced>) -> io::Result<()> {
        let (written, answer) = oneshot::channel();
        self.submit(Write1 { batch, written: Some(written), synced }).await?;
        answer.await.map_err(|_| self.closed())?
    }

    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&RocksReader) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        self.ask(&self.0.reads, read).await
    }

    async fn file<T: Send + 'static>(
        &self,
        work: impl FnOnce(&RocksReader) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        self.ask(&self.0.file_work, work).await
    }

    async fn ask<T: Send + 'static>(
        &self,
        queue: &mpsc::Sender<Read1>,
        read: impl FnOnce(&RocksReader) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let (answer, answered) = oneshot::channel();
        let task: Read1 = Box::new(move |reader| {
            // Nobody waits any more: the caller was cancelled.
            let _ = answer.send(read(reader));
        });
        queue.send(task).await.map_err(|_| self.closed())?;
        answered.await.map_err(|_| self.closed())?
    }

    fn closed(&self) -> io::Error {
        let why = self.0.failed.get().map_or("it was closed", String::as_str);
        let text =
            text!([("存储已停止，请排除故障后重启", "storage has stopped, mend it"), ": {why}"])
                .to_string();
        io::Error::new(io::ErrorKind::BrokenPipe, text)
    }
}

fn options() -> Options {
    let mut options = Options::default();
    options.create_if_missing(true);
    options.create_missing_column_families(true);
    options.set_keep_log_file_num(2);
    options.set_max_log_file_size(16 << 20);
    options.set_max_background_jobs(2);
    options.set_max_total_wal_size(64 << 20);
    // All families reach their tables together: one that were ahead of a damaged log would
    // let nothing be salvaged.
    options.set_atomic_flush(true);
    // A torn tail of the log is what a power cut leaves; anything else is damage.
    options.set_wal_recovery_mode(rocksdb::DBRecoveryMode::TolerateCorruptedTailRecords);
    options
}

fn families() -> impl Iterator<Item = ColumnFamilyDescriptor> {
    let all = Family::ALL.iter();
    all.map(|family| ColumnFamilyDescriptor::new(family.name(), family_options(*family)))
}

/// Takes the lock that RocksDB takes to write. `None`: it cannot be taken, and so by nobody.
fn hold(lock: &Path) -> io::Result<Option<File>> {
    let Ok(file) = File::options().write(true).open(lock) else { return Ok(None) };
    match fcntl_lock(&file, FlockOperation::NonBlockingLockExclusive) {
        Ok(()) => Ok(Some(file)),
        Err(Errno::AGAIN | Errno::ACCESS) => Err(io::ErrorKind::ResourceBusy.into()),
        Err(_) => Ok(None),
    }
}

fn family_options(family: Family) -> Options {
    let mut options = Options::default();
    options.set_write_buffer_size(if family == Family::Log { 32 << 20 } else { 8 << 20 });
    options.set_compression_type(DBCompressionType::Lz4);
    options
}

/// Whether the disk gave back something else than was written, or nothing.
fn is_damage(error: &rocksdb::Error) -> bool {
    error.kind() == ErrorKind::Corruption || error.to_string().contains("Input/output error")
}

/// As [`is_damage`], of what reading said. A record of a newer Weir is no damage.
pub(crate) fn was_damaged(error: &io::Error) -> bool {
    let inner = error.get_ref().and_then(|inner| inner.downcast_ref::<rocksdb::Error>());
    inner.is_some_and(is_damage)
}

/// What can still be read of a damaged database: the pairs from `from` to `to`, up to the
/// first that is not what was written.
pub(crate) fn salvage(folder: &Path, family: Family, from: &[u8], to: Vec<u8>) -> Vec<Pair> {
    let mut patient = options();
    patient.set_wal_recovery_mode(rocksdb::DBRecoveryMode::PointInTime);
    let names = Family::ALL.map(Family::name);
    let opened = DB::open_cf_for_read_only(&patient, folder.join("db"), names, false);
    let Ok(db) = opened.inspect_err(|error| tracing::error!(%error, "nothing can be read of it"))
    else {
        return Vec::new();
    };
    let Ok(handle) = handle(&db, family) else { return Vec::new() };
    let mut bounds = ReadOptions::default();
    bounds.set_iterate_upper_bound(to);
    let pairs = db.iterator_cf_opt(handle, bounds, IteratorMode::From(from, Direction::Forward));
    pairs.map_while(Result::ok).map(|(key, value)| (key.into_vec(), value.into_vec())).collect()
}

/// What a crash left half-written. Whoever holds the database holds the files too.
fn forget_unfinished(files: &Path) {
    for entry in fs::read_dir(files).into_iter().flatten().flatten() {
        if entry.file_name().to_string_lossy().ends_with(UNFINISHED) {
            // It only takes room.
            let _ = fs::remove_file(entry.path());
        }
    }
}

fn read_loop(reader: &RocksReader, mut queue: mpsc::Receiver<Read1>) {
    while let Some(task) = queue.blocking_recv() {
        task(reader);
    }
}

impl RocksReader {
    fn scan(
        &self,
        family: Family,
        from: &[u8],
        to: Vec<u8>,
        limit: Limit,
    ) -> io::Result<Vec<Pair>> {
        let mut bounds = ReadOptions::default();
        bounds.set_iterate_upper_bound(to);
        let start = IteratorMode::From(from, Direction::Forward);
        let (mut pairs, mut bytes) = (Vec::new(), 0);
        for pair in self.db.iterator_cf_opt(handle(&self.db, family)?, bounds, start) {
            let (key, value) = pair.map_err(io::Error::other)?;
            bytes += key.len() + value.len();
            if pairs.len() >= limit.count || (!pairs.is_empty() && bytes > limit.bytes) {
                break;
            }
            pairs.push((key.into_vec(), value.into_vec()));
        }
        Ok(pairs)
    }

    fn last(&self, family: Family, to: Vec<u8>) -> io::Result<Option<Pair>> {
        let mut bounds = ReadOptions::default();
        bounds.set_iterate_upper_bound(to);
        let mut backwards =
            self.db.iterator_cf_opt(handle(&self.db, family)?, bounds, IteratorMode::End);
        let pair = backwards.next().transpose().map_err(io::Error::other)?;
        Ok(pair.map(|(key, value)| (key.into_vec(), value.into_vec())))
    }

    /// Under another name first, so that a crash leaves the old file or the new.
    fn put_file(&self, name: &str, bytes: &[u8]) -> io::Result<()> {
        let unfinished = self.files.join(format!("{name}{UNFINISHED}"));
        let written = File::create(&unfinished).and_then(|mut file| {
            file.write_all(bytes)?;
            file.sync_all()?;
            fs::rename(&unfinished, self.files.join(name))
        });
        if let Err(error) = written {
            // Half a file takes room from a disk that may be full.
            let _ = fs::remove_file(&unfinished);
            return Err(error);
        }
        File::open(&self.files)?.sync_all()
    }

    fn files(&self, prefix: &str) -> io::Result<Vec<String>> {
        let mut names = Vec::new();
        for entry in found(fs::read_dir(&self.files))?.into_iter().flatten() {
            if let Ok(name) = entry?.file_name().into_string()
                && name.starts_with(prefix)
                && !name.ends_with(UNFINISHED)
            {
                names.push(name);
            }
        }
        names.sort();
        Ok(names)
    }
}

/// Turns "there is none" into `None`.
fn found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Ok(value) => Ok(Some(value)),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(error),
    }
}

impl Disk for RocksDisk {
    fn takes_writes(&self) -> bool {
        self.0.failed.get().is_none()
    }

    fn has_file(&self, name: &str) -> bool {
        self.0.files.join(name).exists()
    }

    async fn write(&self, batch: Batch) -> io::Result<()> {
        self.written(batch, None).await
    }

    async fn write_behind(&self, batch: Batch) -> io::Result<()> {
        self.queue(batch, None).await
    }

    async fn write_then(&self, batch: Batch, synced: Synced) -> io::Result<()> {
        self.queue(batch, Some(synced)).await
    }

    async fn write_synced(&self, batch: Batch) -> io::Result<()> {
        let (done, durable) = oneshot::channel();
        // Nobody listens any more when the writer was cancelled.
        let tell: Synced = Box::new(move |result| drop(done.send(result)));
        self.submit(Write1 { batch, written: None, synced: Some(tell) }).await?;
        durable.await.map_err(|_| self.closed())?
    }

    async fn get(&self, family: Family, key: Vec<u8>) -> io::Result<Option<Vec<u8>>> {
        self.read(move |reader| {
            reader.db.get_cf(handle(&reader.db, family)?, key).map_err(io::Error::other)
        })
        .await
    }

    fn forget(&self, family: Family, from: Vec<u8>, to: Vec<u8>) {
        let compact: Read1 = Box::new(move |reader| {
            if let Ok(handle) = handle(&reader.db, family) {
                reader.db.compact_range_cf(handle, Some(from), Some(to));
            }
        });
        if self.0.file_work.try_send(compact).is_err() {
            tracing::warn!("the disk is busy; old bytes stay until RocksDB rewrites their file");
        }
    }

    async fn scan(
        &self,
        family: Family,
        from: Vec<u8>,
        to: Vec<u8>,
        limit: Limit,
    ) -> io::Result<Vec<Pair>> {
        self.read(move |reader| reader.scan(family, &from, to, limit)).await
    }

    async fn last(&self, family: Family, to: Vec<u8>) -> io::Result<Option<Pair>> {
        self.read(move |reader| reader.last(family, to)).await
    }

    async fn put_file(&self, name: String, bytes: Bytes) -> io::Result<()> {
        self.file(move |reader| reader.put_file(&name, &bytes)).await
    }

    async fn get_file(&self, name: String) -> io::Result<Option<Bytes>> {
        self.file(move |reader| Ok(found(fs::read(reader.files.join(name)))?.map(Bytes::from)))
            .await
    }

    async fn files(&self, prefix: String) -> io::Result<Vec<String>> {
        self.file(move |reader| reader.files(&prefix)).await
    }

    async fn delete_file(&self, name: String) -> io::Result<()> {
        self.file(move |reader| found(fs::remove_file(reader.files.join(name))).map(drop)).await
    }
}
