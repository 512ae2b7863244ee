//! A worker process, seen from the node: started, written to, read from, ended. Nobody waits for
//! it. One that stops answering or sends anything but frames is killed. A slow one is not: those
//! who feed it look at what waits for it, and hold back.

use std::collections::VecDeque;
use std::ffi::OsString;
use std::io;
use std::path::PathBuf;
use std::process::Stdio;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use serde::Serialize;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::process::{ChildStderr, ChildStdin, ChildStdout, Command};
use tokio::sync::{Notify, mpsc};
use tokio::task::yield_now;
use tokio::time::{MissedTickBehavior, interval, timeout};
use tokio_util::sync::{CancellationToken, DropGuard};
use tokio_util::task::TaskTracker;
use weir_media_host::worker_env;
use weir_media_rules::camera::pipe::{PIPE_HEAD_BYTES, PipeHead, PipeKind};

/// For the kernel to collect a killed process.
const EXIT_TIMEOUT: Duration = Duration::from_secs(1);
/// It writes no files but the list of plug-ins.
const FILE_MAX: u64 = 64 << 20;
/// Lines of complaints that are logged, each so long at most; the rest are counted.
const LOGGED_MAX: u64 = 100;
const LINE_MAX: u64 = 4 * 1024;
const PING_INTERVAL: Duration = Duration::from_secs(1);
/// Bytes that may wait for a worker: twice the longest backlog of a conversion.
pub(super) const WAITING_BYTES_MAX: usize = 64 << 20;
const FRAMES_WAITING_MAX: usize = 16;
const PIPE_BUFFER_BYTES: usize = 64 << 10;
/// The most that is kept of a worker's own words.
const WORDS_MAX: usize = 200;

/// How to start a worker.
#[derive(Debug, Clone)]
pub struct WorkerProgram {
    pub program: PathBuf,
    pub args: Vec<OsString>,
    /// A folder that is there, its working one; all workers may share it.
    pub folder: PathBuf,
    /// Address space, in MiB, set through `prlimit` of util-linux; `None`: no limit
    /// of ours. 640×360 takes some 410.
    pub memory_mib: Option<u32>,
    /// One that sends nothing for so long hangs. A busy host may keep it waiting for seconds, and
    /// before its first word it may have to look at every plug-in of GStreamer.
    pub answers_within: Duration,
}

impl WorkerProgram {
    pub(crate) fn command(&self) -> Command {
        let mut command = match self.memory_mib {
            None => Command::new(&self.program),
            Some(memory_mib) => {
                // It sets the limits and becomes the program: the same process.
                let mut command = Command::new("prlimit");
                command
                    .arg(format!("--as={}", u64::from(memory_mib) << 20))
                    .arg(format!("--fsize={FILE_MAX}"))
                    .args(["--core=0", "--nofile=256", "--"])
                    .arg(&self.program);
                command
            }
        };
        command.args(&self.args).stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true);
        worker_env::prepare(&mut command, &self.folder);
        command
    }
}

/// Why a worker was given up.
#[derive(Debug, thiserror::Error)]
pub(super) enum WorkerError {
    #[error("the worker says nothing")]
    Silent,
    #[error("the worker does not keep up")]
    Behind,
    #[error("the worker has ended: {0}")]
    Pipe(#[from] io::Error),
    #[error("the node is stopping")]
    Stopped,
}

pub(super) type WorkerFrame = (PipeHead, Vec<u8>);

#[derive(Debug, Default)]
struct WorkerBacklog {
    /// Frames end to end, in chunks that are each written at once.
    chunks: Mutex<VecDeque<Vec<u8>>>,
    bytes: AtomicUsize,
    filled: Notify,
    overflowed: Notify,
}

impl WorkerBacklog {
    fn chunks(&self) -> MutexGuard<'_, VecDeque<Vec<u8>>> {
        self.chunks.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// It may be cancelled and called again.
    async fn next_chunk(&self) -> Vec<u8> {
        loop {
            let chunk = self.chunks().pop_front();
            if let Some(chunk) = chunk {
                self.bytes.fetch_sub(chunk.len(), Ordering::Relaxed);
                return chunk;
            }
            self.filled.notified().await;
            // Other sources that are ready add theirs, and the worker wakes once for all.
            yield_now().await;
        }
    }
}

/// The way to a worker. It is bounded by [`WAITING_BYTES_MAX`], and never waits. That the worker
/// has ended is learnt from its output.
#[derive(Debug, Clone, Default)]
pub(super) struct WorkerInput {
    backlog: Arc<WorkerBacklog>,
}

impl WorkerInput {
    pub(super) fn send(&self, head: PipeHead, body: &[u8]) {
        let length = PIPE_HEAD_BYTES + body.len();
        if self.backlog.bytes.fetch_add(length, Ordering::Relaxed) > WAITING_BYTES_MAX {
            return self.backlog.overflowed.notify_one();
        }
        let mut chunks = self.backlog.chunks();
        if let Some(last) = chunks.back_mut().filter(|last| last.capacity() - last.len() >= length)
        {
            return head.append_with(body, last);
        }
        let mut chunk = Vec::with_capacity(length.max(PIPE_BUFFER_BYTES));
        head.append_with(body, &mut chunk);
        chunks.push_back(chunk);
        self.backlog.filled.notify_one();
    }

    pub(super) fn tell(&self, id: u32, at_ns: u64, message: &impl Serialize) {
        if let Ok(body) = serde_json::to_vec(message) {
            self.send(PipeHead { kind: PipeKind::Message, id, at_ns }, &body);
        }
    }

    pub(super) fn waiting_bytes(&self) -> usize {
        self.backlog.bytes.load(Ordering::Relaxed)
    }
}

/// The process ends when this is dropped.
pub(super) struct Worker {
    pub(super) pid: Option<u32>,
    pub(super) input: WorkerInput,
    frames: mpsc::Receiver<Result<WorkerFrame, WorkerError>>,
    _end: DropGuard,
}

impl Worker {
    /// `opening` is written before any frame.
    pub(super) fn start(
        program: &WorkerProgram,
        opening: &'static [u8],
        tasks: &TaskTracker,
        stop: &CancellationToken,
    ) -> io::Result<Self> {
        let mut child = program.command().stderr(Stdio::piped()).spawn()?;
        let pipes = (child.stdin.take(), child.stdout.take(), child.stderr.take());
        let (Some(stdin), Some(stdout), Some(stderr)) = pipes else {
            return Err(io::Error::other("no pipes"));
        };
        let input = WorkerInput::default();
        let (out, frames) = mpsc::channel(FRAMES_WAITING_MAX);
        let (pid, stop, backlog) = (child.id(), stop.child_token(), input.backlog.clone());
        let (stopped, answers_within) = (stop.clone(), program.answers_within);
        tasks.spawn(log(stderr, stop.clone()));
        tasks.spawn(async move {
            let error = tokio::select! {
                Err(error) = write(stdin, opening, &backlog) => error.into(),
                Err(error) = read(stdout, &out, answers_within) => error,
                () = backlog.overflowed.notified() => WorkerError::Behind,
                () = stopped.cancelled() => WorkerError::Stopped,
            };
            if timeout(EXIT_TIMEOUT, child.kill()).await.is_err() {
                tracing::warn!("a camera's worker cannot be killed yet / 摄像机进程暂时无法终止");
            }
            stopped.run_until_cancelled(out.send(Err(error))).await;
        });
        Ok(Self { pid, input, frames, _end: stop.drop_guard() })
    }

    /// The next unit or message. It may be cancelled and called again.
    pub(super) async fn next(&mut self) -> Result<WorkerFrame, WorkerError> {
        self.frames.recv().await.unwrap_or(Err(WorkerError::Stopped))
    }
}

/// A worker's words, fit for a log and a screen.
pub(super) fn printable(words: &str) -> String {
    words.chars().filter(|c| !c.is_control()).take(WORDS_MAX).collect()
}

/// It needs no time-out of its own: a worker that does not read answers no ping.
async fn write(mut stdin: ChildStdin, opening: &[u8], backlog: &WorkerBacklog) -> io::Result<()> {
    stdin.write_all(opening).await?;
    let mut pings = interval(PING_INTERVAL);
    pings.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        let bytes = tokio::select! {
            biased;
            _ = pings.tick() => PipeHead::PING.with(&[]),
            chunk = backlog.next_chunk() => chunk,
        };
        stdin.write_all(&bytes).await?;
    }
}

async fn read(
    stdout: ChildStdout,
    out: &mpsc::Sender<Result<WorkerFrame, WorkerError>>,
    answers_within: Duration,
) -> Result<(), WorkerError> {
    let mut stdout = BufReader::with_capacity(PIPE_BUFFER_BYTES, stdout);
    loop {
        let frame = async {
            let mut head = [0; PIPE_HEAD_BYTES];
            stdout.read_exact(&mut head).await?;
            let (head, length) = PipeHead::parse(&head)?;
            let (mut body, mut rest) =
                (Vec::with_capacity(length), (&mut stdout).take(length as u64));
            while body.len() < length {
                if rest.read_buf(&mut body).await? == 0 {
                    return Err(io::Error::from(io::ErrorKind::UnexpectedEof));
                }
            }
            Ok((head, body))
        };
        let frame = timeout(answers_within, frame).await.map_err(|_| WorkerError::Silent)??;
        if frame.0.kind != PipeKind::Ping && out.send(Ok(frame)).await.is_err() {
            return Ok(());
        }
    }
}

/// What it complains of goes to our log, within bounds.
async fn log(complaints: ChildStderr, stop: CancellationToken) {
    let mut complaints = BufReader::new(complaints);
    let mut lines = 0_u64;
    loop {
        let mut line = Vec::new();
        let mut limited = (&mut complaints).take(LINE_MAX);
        let read = tokio::select! {
            biased;
            read = limited.read_until(b'\n', &mut line) => read,
            () = stop.cancelled() => break,
        };
        if read.unwrap_or_default() == 0 {
            break;
        }
        lines += 1;
        let text = String::from_utf8_lossy(&line);
        if lines <= LOGGED_MAX && !text.trim().is_empty() {
            tracing::warn!(target: "weir::media::camera", "{}", text.trim());
        }
    }
    if lines > LOGGED_MAX {
        tracing::warn!(target: "weir::media::camera", lines, "and more that is not shown");
    }
}
