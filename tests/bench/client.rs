//! One HTTP/1.1 connection, kept alive, the same program for either store: only
//! where it leads and what is said on it differ. It refuses to ask again by
//! itself and to wait without end.

use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, Result};
use bytes::Bytes;
use hyper::{Method, StatusCode};
use tokio::time::timeout;
use weir_tests::http::{self, HttpClient};

/// For one request; far above any that is answered.
pub(crate) const PATIENCE: Duration = Duration::from_secs(10);

/// Where a store is spoken to.
#[derive(Debug, Clone)]
pub(crate) enum Door {
    Unix(PathBuf),
    Tcp(SocketAddr),
}

/// What is asked again and again.
pub(crate) struct Question {
    pub(crate) method: Method,
    pub(crate) path: String,
    pub(crate) body: String,
}

/// One HTTP/1.1 connection to either store, kept alive. It never retries.
pub(crate) struct Connection(HttpClient);

impl Connection {
    pub(crate) async fn open(door: &Door) -> Result<Self> {
        let opened = async {
            match door {
                Door::Unix(path) => HttpClient::unix(path).await,
                Door::Tcp(address) => HttpClient::tcp(*address).await,
            }
        };
        timeout(PATIENCE, opened).await.context("no connection in time")?.map(Self)
    }

    /// # Errors
    /// When the connection broke or was silent; it is of no use afterwards.
    pub(crate) async fn post(
        &mut self,
        path: &'static str,
        body: String,
    ) -> Result<(StatusCode, Bytes)> {
        self.ask(&Question { method: Method::POST, path: path.to_owned(), body }).await
    }

    /// As [`Self::post`].
    pub(crate) async fn ask(&mut self, question: &Question) -> Result<(StatusCode, Bytes)> {
        let request = http::request(question.method.clone(), "bench", &question.path);
        let request = request.body(Bytes::from(question.body.clone()))?;
        let answer =
            timeout(PATIENCE, self.0.send(request)).await.context("no answer in time")??;
        Ok((answer.status(), answer.into_body()))
    }
}
