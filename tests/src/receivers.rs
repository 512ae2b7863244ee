//! A mail server, group robots, a webhook and a receiver of CAP, as a process of their own
//! (`tests/receivers/receivers.py`), and what they took.

use std::fs::File;
use std::path::PathBuf;
use std::process::{Child, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tempfile::TempDir;

use crate::program::{self, fake};
use crate::wait::eventually;

const TIMEOUT: Duration = Duration::from_secs(60);
/// Debian's own, which its aiosmtpd belongs to.
const PYTHON: &str = "/usr/bin/python3";

/// Fake receivers of mail, group robots' messages, webhooks and CAP. They end with their story.
pub struct Receivers {
    folder: TempDir,
    process: Child,
}

impl Receivers {
    /// # Errors
    /// When Python, aiosmtpd or openssl is missing.
    pub async fn start() -> Result<Self> {
        let folder = tempfile::tempdir()?;
        let certificate = "cd \"$0\" && umask 077 && echo bmlnaHQtc2VjcmV0 >secret && openssl req \
                 -x509 \
            -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem \
            -subj /CN=receivers -addext subjectAltName=IP:127.0.0.1";
        program::run("sh", ["-c", certificate, &folder.path().to_string_lossy()])
            .await?
            .ended_with(0)?;
        let here = std::env::var("CARGO_MANIFEST_DIR")
            .context("请用 make test 运行 / run this with make test")?;
        let mut command = fake(PYTHON);
        command
            // No compiled files in the checkout.
            .arg("-B")
            .arg(format!("{here}/receivers/receivers.py"))
            .arg(folder.path())
            .stdin(Stdio::null());
        command.stdout(File::create(folder.path().join("ledger"))?);
        let process = command.stderr(File::create(folder.path().join("log"))?).spawn()?;
        let receivers = Self { folder, process };
        receivers.took("start", 1).await?;
        Ok(receivers)
    }

    /// A file in its folder, such as `secret`.
    pub fn file(&self, name: &str) -> PathBuf {
        self.folder.path().join(name)
    }

    /// Where the SMS providers listen (`tests/receivers/sms_providers.py`).
    ///
    /// # Errors
    /// When the ledger cannot be read.
    pub fn sms_url(&self) -> Result<String> {
        let ports = self.taken("start")?.pop().context("it has not started")?;
        Ok(format!("http://127.0.0.1:{}", ports["sms"]))
    }

    /// For a node's file. Each robot has the name of its kind, the others are `hook` and
    /// `platform`.
    ///
    /// # Errors
    /// When the ledger cannot be read.
    pub fn node_tables(&self) -> Result<String> {
        let ports = self.taken("start")?.pop().context("it has not started")?;
        let [ca, secret] = ["cert.pem", "secret"].map(|name| self.folder.path().join(name));
        let endpoint = |table: &str, name: &str, path: &str| {
            format!(
                "[[{table}]]\nname = {name:?}\nurl \
                 = \"https://127.0.0.1:{}/{path}?key=bmlnaHQtc2VjcmV0\"\n\
                 ca = {ca:?}\nsecret_file = {secret:?}\n",
                ports["web"]
            )
        };
        let robots = ["dingtalk", "wecom", "feishu"]
            .map(|kind| format!("{}kind = {kind:?}\n", endpoint("robot", kind, kind)));
        Ok(format!(
            "[mail]\nhost = \"127.0.0.1\"\nport = {}\nsecurity = \"starttls\"\nfrom \
             = \"weir@example.org\"\n\
             password_file = {secret:?}\nca = {ca:?}\n{}{}{}sender = \"flood.example.org\"\n",
            ports["mail"],
            robots.concat(),
            endpoint("webhook", "hook", "webhook"),
            endpoint("cap", "platform", "cap"),
        ))
    }

    /// What `mail`, `dingtalk`, `wecom`, `feishu`, `webhook` or `cap` has taken so far.
    ///
    /// # Errors
    /// When the ledger cannot be read.
    pub fn taken(&self, by: &str) -> Result<Vec<Value>> {
        let ledger = std::fs::read_to_string(self.folder.path().join("ledger"))?;
        let whole = ledger.split_inclusive('\n').filter(|line| line.ends_with('\n'));
        let all: Vec<Value> = whole.map(serde_json::from_str).collect::<Result<_, _>>()?;
        Ok(all.into_iter().filter(|one| one["by"] == by).collect())
    }

    /// Waits until it has taken so many, and no more.
    ///
    /// # Errors
    /// When it does not come to that.
    pub async fn took(&self, by: &str, count: usize) -> Result<Vec<Value>> {
        eventually(&format!("{by} has taken {count}"), TIMEOUT, async || {
            let (taken, log) =
                (self.taken(by)?, std::fs::read_to_string(self.folder.path().join("log"))?);
            ensure!(taken.len() == count, "{taken:?}\n{log}");
            Ok(taken)
        })
        .await
    }
}

impl Drop for Receivers {
    fn drop(&mut self) {
        // It may have ended by itself; either way it is gone afterwards.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
