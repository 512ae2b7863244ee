//! The worker process of one camera, seen from the node: started, told what is
//! wanted, read from, ended. It refuses to wait for one that says nothing, and
//! believes nothing but frames.

use std::ffi::OsString;
use std::io;
use std::path::PathBuf;
use std::process::Stdio;
use std::time::Duration;

use serde::Serialize;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, ChildStderr, ChildStdin, ChildStdout, Command};
use tokio::sync::Mutex;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_host::worker_env;
use weir_media_rules::rtsp::Stream;

use super::frame::FrameError;
use super::rung::CameraRung;

/// How long it may take to go by itself.
const EXIT_TIMEOUT: Duration = Duration::from_secs(1);
/// It writes no files but the list of plug-ins.
const FILE_MAX: u64 = 64 << 20;
/// Lines of complaints that are logged, each so long at most; the rest are counted.
const LOGGED_MAX: u64 = 100;
const LINE_MAX: u64 = 4 * 1024;
/// A worker reports every second; one that says nothing for so long hangs.
pub(super) const WORKER_REPORT_TIMEOUT: Duration = Duration::from_secs(5);

/// How to start a worker.
#[derive(Debug, Clone)]
pub struct WorkerProgram {
    pub program: PathBuf,
    pub args: Vec<OsString>,
    /// A folder that is there, its working one; all cameras may share it.
    pub folder: PathBuf,
    /// Address space, in MiB, set through `prlimit` of util-linux; `None`: no limit
    /// of ours. 640×360 takes some 410.
    pub memory_mib: Option<u32>,
    /// Before its first word it may have to look at every plug-in of GStreamer: a second of
    /// work, and from a slow disk many.
    pub starts_within: Duration,
}

/// The first line. What the camera is called, and how it lets us in, is not the worker's.
#[derive(Serialize)]
pub(super) struct WorkerOpening {
    pub(super) camera: CameraJob,
}

#[derive(Serialize)]
pub(super) struct CameraJob {
    pub(super) order: u32,
    pub(super) rung: CameraRung,
}

#[derive(Serialize)]
#[serde(tag = "do", rename_all = "lowercase")]
pub(super) enum WorkerOrder {
    Rung {
        order: u32,
        rung: CameraRung,
    },
    Key {},
    /// Packets follow, until it is lost.
    Begin {
        session: u32,
        #[serde(flatten)]
        stream: Stream,
    },
    Lost {},
}

/// What the worker is told: orders, a line each, and packets between them.
pub(super) struct WorkerInput(Mutex<ChildStdin>);

impl WorkerInput {
    pub(super) async fn tell(&self, what: &impl Serialize) -> io::Result<()> {
        let mut line = serde_json::to_vec(what)?;
        line.push(b'\n');
        self.pass(&line).await
    }

    /// A busy machine's worker is late to read. Whoever replaces it sooner than one that says
    /// nothing makes the machine busier, and the next one later.
    pub(super) async fn pass(&self, bytes: &[u8]) -> io::Result<()> {
        let mut input = self.0.lock().await;
        let written = timeout(WORKER_REPORT_TIMEOUT, input.write_all(bytes)).await;
        written.unwrap_or_else(|_| Err(io::ErrorKind::TimedOut.into()))
    }
}

pub(super) struct CameraProcess {
    child: Child,
}

impl CameraProcess {
    pub(super) fn start(
        recipe: &WorkerProgram,
        tasks: &TaskTracker,
        stop: &CancellationToken,
    ) -> io::Result<(Self, WorkerInput, BufReader<ChildStdout>)> {
        let mut command = recipe.command();
        worker_env::prepare(&mut command, &recipe.folder);
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::piped())
            .kill_on_drop(true)
            .spawn()?;
        let pipes = (child.stdin.take(), child.stdout.take(), child.stderr.take());
        let (Some(input), Some(output), Some(complaints)) = pipes else {
            return Err(io::Error::other("no pipes"));
        };
        tasks.spawn(log(complaints, stop.clone()));
        let output = BufReader::with_capacity(64 << 10, output);
        Ok((Self { child }, WorkerInput(Mutex::new(input)), output))
    }

    pub(super) fn pid(&self) -> Option<u32> {
        self.child.id()
    }

    /// Lets it go by itself, then makes it; says how it went.
    pub(super) async fn stop(self, input: WorkerInput) -> Option<String> {
        let Self { mut child } = self;
        drop(input);
        let ended = timeout(EXIT_TIMEOUT, child.wait()).await;
        if ended.is_err() {
            kill(&mut child).await;
        }
        ended.ok()?.ok().filter(|status| !status.success()).map(|status| status.to_string())
    }

    /// It cannot be reasoned with.
    pub(super) async fn kill(mut self) {
        kill(&mut self.child).await;
    }
}

async fn kill(child: &mut Child) {
    // SIGKILL leaves no choice but the kernel's; the wait only collects it.
    if timeout(EXIT_TIMEOUT, child.kill()).await.is_err() {
        tracing::warn!("a camera's worker cannot be killed yet / 摄像机进程暂时无法终止");
    }
}

impl WorkerProgram {
    pub(crate) fn command(&self) -> Command {
        let Some(memory_mib) = self.memory_mib else {
            let mut command = Command::new(&self.program);
            command.args(&self.args);
            return command;
        };
        // It sets the limits and becomes the program: the same process.
        let mut command = Command::new("prlimit");
        command
            .arg(format!("--as={}", u64::from(memory_mib) << 20))
            .arg(format!("--fsize={FILE_MAX}"))
            .args(["--core=0", "--nofile=256", "--"])
            .arg(&self.program)
            .args(&self.args);
        command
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

/// Why a worker was given up.
#[derive(Debug, thiserror::Error)]
pub(super) enum CameraWorkerError {
    #[error("it does not start: {0}")]
    Start(io::Error),
    #[error("it takes no orders: {0}")]
    Deaf(io::Error),
    #[error("it says nothing")]
    Silent,
    #[error(transparent)]
    Frame(#[from] FrameError),
}

#[cfg(test)]
mod tests {
    use tokio::time::Instant;

    use super::*;

    /// In virtual time: nothing is read, so that only the time-out ends it.
    #[tokio::test(start_paused = true)]
    async fn a_worker_that_is_late_to_read_is_kept_as_long_as_one_that_says_nothing() {
        let mut reads_nothing = Command::new("sleep");
        reads_nothing.arg("60").stdin(Stdio::piped()).kill_on_drop(true);
        let mut reads_nothing = reads_nothing.spawn().unwrap();
        let input = WorkerInput(Mutex::new(reads_nothing.stdin.take().unwrap()));
        let began = Instant::now();
        // More than a pipe holds.
        let refused = input.pass(&vec![0; 4 << 20]).await.unwrap_err();
        assert_eq!(refused.kind(), io::ErrorKind::TimedOut);
        assert!(began.elapsed() >= WORKER_REPORT_TIMEOUT, "{:?}", began.elapsed());
    }
}
