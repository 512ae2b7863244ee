//! Reads the sheets of a file. A workbook is opened by a process of its own with limits on memory
//! and time, because a small one can unpack to any size.

use std::io::{Read, Write};
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, Result};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::process::Command;
use tokio::sync::Semaphore;
use tokio::time::timeout;
use weir_model::text;
use weir_phonebook::{FILE_MAX_BYTES, ReadError, Sheet, is_workbook, read_text, read_workbook};

use crate::text_file;

const READ_TIMEOUT: Duration = Duration::from_secs(20);
/// Address space, of which the program and its libraries take a good part.
const MEMORY_MAX_BYTES: u64 = 1 << 30;
const ANSWER_MAX_BYTES: u64 = 32 << 20;

type Sheets = Result<Vec<Sheet>, ReadError>;

/// The worker: a workbook on standard input becomes JSON on standard output.
///
/// # Errors
/// When either is closed.
pub fn run() -> Result<()> {
    let mut bytes = Vec::new();
    std::io::stdin().take(FILE_MAX_BYTES as u64).read_to_end(&mut bytes)?;
    Ok(std::io::stdout().write_all(&serde_json::to_vec(&read_workbook(&bytes))?)?)
}

/// # Errors
/// When no worker can be started, or others have kept it busy for too long.
pub async fn read(turns: &Semaphore, bytes: Vec<u8>) -> Result<Sheets> {
    let turn = timeout(READ_TIMEOUT, turns.acquire()).await;
    let _turn = turn.context(text!(
        "正在读取别的文件，请稍后再试",
        "another file is being read; try again"
    ))??;
    if !is_workbook(&bytes) {
        let read = move || read_text(&text_file::text(&bytes).ok_or(ReadError::Encoding)?);
        return Ok(tokio::task::spawn_blocking(read).await?);
    }
    let libraries = ["PATH", "LD_LIBRARY_PATH"].map(|name| Some((name, std::env::var_os(name)?)));
    let mut command = Command::new("prlimit");
    command.arg(format!("--as={MEMORY_MAX_BYTES}")).args(["--fsize=0", "--core=0", "--"]);
    // The file of the program may have been replaced by a newer one.
    command.arg(format!("/proc/{}/exe", std::process::id())).arg("sheet-worker");
    command.env_clear().envs(libraries.into_iter().flatten()).kill_on_drop(true);
    command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut worker = command.spawn().context(text!(
        "无法启动 prlimit，请安装 util-linux；或改用 CSV",
        "cannot start prlimit; install util-linux, or use CSV"
    ))?;
    let (input, output) = (worker.stdin.take(), worker.stdout.take());
    let ask = async {
        input?.write_all(&bytes).await.ok()?;
        let mut answer = Vec::new();
        output?.take(ANSWER_MAX_BYTES).read_to_end(&mut answer).await.ok()?;
        serde_json::from_slice::<Sheets>(&answer).ok()
    };
    Ok(match timeout(READ_TIMEOUT, ask).await {
        Ok(Some(sheets)) => sheets,
        Ok(None) | Err(_) => Err(ReadError::Unopened),
    })
}
