//! What Prometheus would read off a node. It refuses anything but numbers.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use bytes::Bytes;
use hyper::Request;
use tokio::time::timeout;

use crate::http::HttpClient;

const PATIENCE: Duration = Duration::from_secs(30);

/// One scrape.
#[derive(Debug, Clone)]
pub struct Metrics(String);

impl Metrics {
    /// # Errors
    /// When the node does not answer.
    pub async fn of(at: SocketAddr) -> Result<Self> {
        let exchange = async {
            let request = Request::get("/metrics").header("host", at.to_string());
            let request = request.header("connection", "close").body(Bytes::new())?;
            let answer = HttpClient::tcp(at).await?.send(request).await?;
            let text = String::from_utf8(answer.body().to_vec())?;
            ensure!(answer.status() == 200, "{}: {text}", answer.status());
            Ok(Self(text))
        };
        timeout(PATIENCE, exchange).await.context("no answer to a scrape")?
    }

    /// The sum of all series of that name whose labels hold `word`; 0 without any.
    pub fn sum(&self, name: &str, word: &str) -> u64 {
        let ours = |line: &&str| {
            let series = line.split([' ', '{']).next().unwrap_or_default();
            series == name && line.contains(word)
        };
        let value = |line: &str| line.rsplit(' ').next()?.parse::<u64>().ok();
        self.0.lines().filter(ours).filter_map(value).sum()
    }

    /// Whether this is one of its lines.
    pub fn has(&self, line: &str) -> bool {
        self.0.lines().any(|one| one == line)
    }

    /// The labels and values of a counter that are not 0.
    pub fn shown(&self, name: &str) -> String {
        let ours = |line: &&str| line.starts_with(&format!("{name}{{")) && !line.ends_with(" 0");
        let short = |line: &str| line.trim_start_matches(name).to_owned();
        self.0.lines().filter(ours).map(short).collect::<Vec<_>>().join(" ")
    }
}
