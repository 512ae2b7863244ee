//! A fax's worker process, seen from the node. Nothing that it says is trusted beyond its form, and
//! the node opens no file that it wrote.

use std::io;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::io::{AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};
use tokio::time::timeout;
use weir_media_rules::fax::{
    FAX_FRAME_MAX_BYTES, FaxJob, FaxJobError, FaxPages, ModemInput, ModemOutput,
};

/// Address space, of which the program and its libraries take a good part.
const MEMORY_MAX_BYTES: u64 = 2 << 30;
/// The CPU time limit for a conversion. It ends a renderer whose worker was killed.
const PROCESSOR_MAX_S: u32 = 120;
const CONVERT_TIMEOUT: Duration = Duration::from_secs(80);
const JOB_TIMEOUT: Duration = Duration::from_secs(20);
/// The far machine has given up by then.
const STEP_TIMEOUT: Duration = Duration::from_secs(10);
/// Far more than a second of samples or packets.
const STEP_MAX_BYTES: usize = 1 << 20;

/// Dropped, the process is killed.
#[derive(Debug)]
pub struct FaxWorker {
    _child: Child,
    input: ChildStdin,
    output: BufReader<ChildStdout>,
}

impl FaxWorker {
    /// Starts a process in this folder, and returns when it has done the job or is ready for the
    /// call.
    ///
    /// # Errors
    /// When the job cannot be done, or the process fails or takes too long.
    pub async fn start(folder: &Path, job: &FaxJob) -> Result<(Self, FaxPages), FaxJobError> {
        let failed = |error: io::Error| FaxJobError::Failed(error.to_string());
        let mut worker = Self::spawn(folder, job).map_err(|error| match error.kind() {
            io::ErrorKind::NotFound if folder.is_dir() => {
                FaxJobError::NotInstalled("util-linux".into())
            }
            _ => failed(error),
        })?;
        let within = if *job == FaxJob::Convert { CONVERT_TIMEOUT } else { JOB_TIMEOUT };
        match worker.ask::<Result<_, _>>(job, within, FAX_FRAME_MAX_BYTES).await {
            Ok(answer) => Ok((worker, answer?)),
            Err(error) if *job == FaxJob::Convert => {
                tracing::info!(%error, "a document ended the process that converts it");
                Err(FaxJobError::Unreadable)
            }
            Err(error) => Err(failed(error)),
        }
    }

    fn spawn(folder: &Path, job: &FaxJob) -> io::Result<Self> {
        let libraries =
            ["PATH", "LD_LIBRARY_PATH"].map(|name| Some((name, std::env::var_os(name)?)));
        let mut command = Command::new("prlimit");
        command.arg(format!("--as={MEMORY_MAX_BYTES}"));
        command.args((*job == FaxJob::Convert).then(|| format!("--cpu={PROCESSOR_MAX_S}")));
        command.arg(format!("--fsize={FAX_FRAME_MAX_BYTES}"));
        command.args(["--core=0", "--nofile=256", "--"]);
        // The file of the program may have been replaced by a newer one.
        command.arg(format!("/proc/{}/exe", std::process::id())).arg("fax-worker");
        command.current_dir(folder).env_clear().envs(libraries.into_iter().flatten());
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
        let mut child = command.kill_on_drop(true).spawn()?;
        let pipes = child.stdin.take().zip(child.stdout.take());
        let (input, output) = pipes.ok_or_else(|| io::Error::other("no pipes"))?;
        Ok(Self { _child: child, input, output: BufReader::new(output) })
    }

    pub(super) async fn step(&mut self, inputs: &[ModemInput]) -> io::Result<ModemOutput> {
        self.ask(&inputs, STEP_TIMEOUT, STEP_MAX_BYTES).await
    }

    async fn ask<T: DeserializeOwned>(
        &mut self,
        message: &impl Serialize,
        within: Duration,
        most_bytes: usize,
    ) -> io::Result<T> {
        let message = postcard::to_allocvec(message).map_err(io::Error::other)?;
        let length = u32::try_from(message.len()).map_err(io::Error::other)?;
        let exchange = async {
            self.input.write_all(&[&length.to_be_bytes(), &message[..]].concat()).await?;
            let length = self.output.read_u32().await? as usize;
            if length > most_bytes {
                return Err(io::ErrorKind::FileTooLarge.into());
            }
            let mut answer = vec![0; length];
            self.output.read_exact(&mut answer).await?;
            postcard::from_bytes(&answer).map_err(io::Error::other)
        };
        timeout(within, exchange).await?
    }
}
