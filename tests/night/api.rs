//! What the night asks of a node over its Unix socket, on a person's behalf, and when
//! it asked. One connection a question, a deadline for each; it refuses to ask twice
//! by itself.

use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use anyhow::{Context, Result, ensure};
use bytes::Bytes;
use hyper::{Method, Request, StatusCode};
use serde::Deserialize;
use serde_json::Value;
use tokio::time::timeout;
use weir_tests::http::{self, HttpClient};

/// Much longer than a click waits before it is told that it is on its way.
const PATIENCE: Duration = Duration::from_secs(60);

/// As browsers are shown it.
#[derive(Debug, Clone, Deserialize)]
pub(crate) struct Overview {
    pub(crate) local_mode: LocalMode,
    pub(crate) sites: Vec<SiteHealth>,
}

#[derive(Debug, Clone, Copy, Deserialize)]
pub(crate) struct LocalMode {
    pub(crate) on: bool,
    pub(crate) suspect: bool,
}

#[derive(Debug, Clone, Deserialize)]
pub(crate) struct SiteHealth {
    pub(crate) id: String,
    pub(crate) health: String,
}

pub(crate) fn wall_ms() -> Result<u64> {
    let now = SystemTime::now().duration_since(UNIX_EPOCH).context("a clock before 1970")?;
    Ok(u64::try_from(now.as_millis())?)
}

/// A node's door.
#[derive(Debug, Clone)]
pub(crate) struct Door(PathBuf);

impl Door {
    pub(crate) fn new(socket: &Path) -> Self {
        Self(socket.to_owned())
    }

    pub(crate) async fn get(&self, path: &str) -> Result<Value> {
        Ok(self.ask(Method::GET, path, None, Bytes::new()).await?.1)
    }

    /// When it was sent, and the answer.
    pub(crate) async fn post(&self, path: &str, who: &str, body: &Value) -> Result<(u64, Value)> {
        self.ask(Method::POST, path, Some(who), body.to_string().into()).await
    }

    async fn ask(
        &self,
        method: Method,
        path: &str,
        who: Option<&str>,
        body: Bytes,
    ) -> Result<(u64, Value)> {
        let request = http::local_request(method, path, who).body(body)?;
        let answer = timeout(PATIENCE, self.exchange(path, request)).await;
        answer.with_context(|| format!("{path}: no answer within {PATIENCE:?}"))?
    }

    /// What is not JSON; None: there is none.
    pub(crate) async fn bytes(&self, path: &str) -> Result<Option<Vec<u8>>> {
        let request = Request::get(path).header("host", "weir").body(Bytes::new())?;
        let answer = timeout(PATIENCE, self.raw(request)).await;
        let (_, status, bytes) =
            answer.with_context(|| format!("{path}: no answer within {PATIENCE:?}"))??;
        Ok(status.is_success().then(|| bytes.to_vec()))
    }

    async fn exchange(&self, path: &str, request: Request<Bytes>) -> Result<(u64, Value)> {
        let (sent_ms, status, bytes) = self.raw(request).await?;
        let said = String::from_utf8_lossy(&bytes);
        ensure!(status.is_success(), "{path}: {status}: {said}");
        Ok((sent_ms, serde_json::from_str(&said).with_context(|| format!("not JSON: {said}"))?))
    }

    async fn raw(&self, request: Request<Bytes>) -> Result<(u64, StatusCode, Bytes)> {
        let mut client = HttpClient::unix(&self.0).await?;
        let sent_ms = wall_ms()?;
        let answer = client.send(request).await?;
        Ok((sent_ms, answer.status(), answer.into_body()))
    }
}
