//! `weir edge` as a process of its own, set up by the steps of the manual.

use std::fs::File;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::{Child, Stdio};

use anyhow::{Context, Result};
use serde_json::Value;

use crate::program::{fake, run, weir, weir_binary};

const CERTIFICATE: &str = "cd \"$0\" && umask 077 && openssl req -x509 -days 90 -newkey ec \
    -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key.pem -out cert.pem -subj /CN=edge \
    -addext \"subjectAltName=IP:$1\"";

/// Where an edge listens.
#[derive(Debug, Clone, Copy)]
pub struct EdgePorts {
    /// UDP and TCP.
    pub tunnel: SocketAddr,
    pub https: SocketAddr,
    pub webrtc: SocketAddr,
}

/// An edge's folder and its process, which ends with this value.
pub struct Edge {
    pub ports: EdgePorts,
    fingerprint: String,
    config: PathBuf,
    process: Option<Child>,
}

async fn fingerprint(words: &[&str], config: &Path) -> Result<String> {
    let file = config.to_string_lossy();
    let printed = weir([words, &["-c", &file, "-o", "json"]].concat()).await?.ended_with(0)?;
    let printed: Value = serde_json::from_str(&printed.out)?;
    Ok(printed["fingerprint"].as_str().context("no fingerprint is printed")?.to_owned())
}

/// What an edge knows the node of this file by.
pub async fn node_fingerprint(config: &Path) -> Result<String> {
    fingerprint(&["guests", "fingerprint"], config).await
}

impl Edge {
    /// Makes its key, and a self-signed certificate, in a new folder.
    pub async fn init(folder: &Path, ports: EdgePorts) -> Result<Self> {
        std::fs::create_dir(folder)?;
        let ip = ports.https.ip().to_string();
        run("sh", ["-c", CERTIFICATE, &folder.to_string_lossy(), &ip]).await?.ended_with(0)?;
        let (config, url) = (folder.join("edge.toml"), format!("https://{}", ports.https));
        let fingerprint = fingerprint(&["edge", "init", "--url", &url], &config).await?;
        Ok(Self { ports, fingerprint, config, process: None })
    }

    /// The table by which a node dials it, at its own address or at one that leads there.
    pub fn dial_table(&self, address: SocketAddr) -> String {
        format!("[[edge.dial]]\naddress = \"{address}\"\nfingerprint = {:?}\n", self.fingerprint)
    }

    /// Writes its file, for one node and with further tables.
    pub fn admit(&self, site: &str, fingerprint: &str, tables: &str) -> Result<()> {
        let EdgePorts { tunnel, https, webrtc } = self.ports;
        let text = format!(
            "url = \"https://{https}\"\ntunnel = \"{tunnel}\"\nhttps = \"{https}\"\n\
             [tls]\ncert = \"cert.pem\"\nkey = \"key.pem\"\n\
             [webrtc]\nlisten = \"{webrtc}\"\naddresses = [\"{}\"]\n\
             [[node]]\nsite = {site:?}\nfingerprint = {fingerprint:?}\n{tables}",
            webrtc.ip()
        );
        Ok(std::fs::write(&self.config, text)?)
    }

    pub fn certificate(&self) -> PathBuf {
        self.config.with_file_name("cert.pem")
    }

    /// Starts it without waiting for it.
    pub fn spawn(&mut self, log: &Path) -> Result<()> {
        let log = File::options().create(true).append(true).open(log)?;
        let mut command = fake(weir_binary()?);
        command.args(["edge", "run", "-c"]).arg(&self.config);
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        self.process = Some(command.spawn().context("weir edge could not be started")?);
        Ok(())
    }

    /// SIGKILL, and gone when this returns.
    pub fn kill(&mut self) {
        if let Some(mut process) = self.process.take() {
            // Either fails only for a process that is gone.
            let _ = process.kill();
            let _ = process.wait();
        }
    }
}

impl Drop for Edge {
    fn drop(&mut self) {
        self.kill();
    }
}
