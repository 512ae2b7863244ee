//! Debian's `age`, as a process: what goes in at one end comes out encrypted, or decrypted,
//! at the other. It refuses passphrases, because the program takes them from a terminal only.

use std::fs::File;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::process::{Child, ChildStdin, ChildStdout, Command};
use tokio::time::timeout;
use weir_model::text;

/// How long it may take to end once nothing goes in or comes out.
const EXIT_TIMEOUT: Duration = Duration::from_secs(60);
/// How long it may take for bytes that are in memory.
const FILTER_TIMEOUT: Duration = Duration::from_secs(300);
/// What it says of an error is a line or two.
const ERROR_TEXT_BYTES: u64 = 4 << 10;

/// A running `age` process, which ends when this is dropped.
pub(crate) struct Age(Child);

impl Age {
    /// Encrypts to each of `recipients` what is written to the second, into `out`.
    pub(crate) fn encrypting(recipients: &[String], out: File) -> Result<(Self, ChildStdin)> {
        let mut age = start(encrypting_to(recipients).stdin(Stdio::piped()).stdout(out))?;
        let input = age.stdin.take().context("age: stdin")?;
        Ok((Self(age), input))
    }

    /// What `file` holds can be read from the second.
    pub(crate) fn decrypting(file: &Path, key: &Path) -> Result<(Self, ChildStdout)> {
        let mut command = decrypting_with(key);
        command.arg("--").arg(file);
        let mut age = start(command.stdin(Stdio::null()).stdout(Stdio::piped()))?;
        let output = age.stdout.take().context("age: stdout")?;
        Ok((Self(age), output))
    }

    /// Waits until it has ended.
    ///
    /// # Errors
    /// When it failed, in its own words.
    pub(crate) async fn ended(&mut self) -> Result<()> {
        let mut said = String::new();
        let ending = async {
            if let Some(stderr) = self.0.stderr.take() {
                stderr.take(ERROR_TEXT_BYTES).read_to_string(&mut said).await?;
            }
            self.0.wait().await
        };
        let ended = timeout(EXIT_TIMEOUT, ending)
            .await
            .context(text!("age 没有结束", "age does not end"))??;
        if !ended.success() {
            let said = said.lines().next().unwrap_or_default();
            bail!(text!(
                "age 未能完成，请核对密钥和文件：{said}",
                "age failed; check that the key is the right one and the file is whole: {said}"
            ));
        }
        Ok(())
    }
}

fn encrypting_to(recipients: &[String]) -> Command {
    let mut command = Command::new("age");
    command.arg("--encrypt");
    for recipient in recipients {
        command.args(["--recipient", recipient.trim()]);
    }
    command
}

fn decrypting_with(key: &Path) -> Command {
    let mut command = Command::new("age");
    command.args(["--decrypt", "--identity"]).arg(key);
    command
}

pub(crate) async fn encrypt(recipients: &[String], plain: &[u8]) -> Result<Vec<u8>> {
    filter(encrypting_to(recipients), plain).await
}

pub(crate) async fn decrypt(key: &Path, sealed: &[u8]) -> Result<Vec<u8>> {
    filter(decrypting_with(key), sealed).await
}

async fn filter(mut command: Command, bytes: &[u8]) -> Result<Vec<u8>> {
    let mut age = start(command.stdin(Stdio::piped()).stdout(Stdio::piped()))?;
    let (mut input, mut output) = age.stdin.take().zip(age.stdout.take()).context("age: pipes")?;
    let mut out = Vec::new();
    let write = async move { input.write_all(bytes).await };
    let both = async { tokio::join!(write, output.read_to_end(&mut out)) };
    let (written, read) =
        timeout(FILTER_TIMEOUT, both).await.context(text!("age 没有结束", "age does not end"))?;
    // If it ended early, its own reason says more than the pipe that broke.
    Age(age).ended().await?;
    written.and(read)?;
    Ok(out)
}

fn start(command: &mut Command) -> Result<Child> {
    command.stderr(Stdio::piped()).kill_on_drop(true).spawn().context(text!(
        "无法运行 age，请先安装：apt-get install age",
        "cannot run the program age; install it first: apt-get install age"
    ))
}
