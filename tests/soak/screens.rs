//! People at screens: they sign in over HTTPS, read the stream of events for a while
//! and sign out. Each trusts the certificate that the node itself keeps, and no other.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use bytes::Bytes;
use http_body_util::BodyExt;
use hyper::{Method, Request, header};
use serde_json::json;
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout, timeout_at};
use tokio_rustls::TlsConnector;
use tokio_util::sync::CancellationToken;
use weir_tests::http::{self, HttpClient};

use crate::directory::{PASSWORD, PERSON};
use crate::pass;
use crate::stage::{Door, Stage};
use crate::tally::SipMetrics;

pub(crate) const KIND: &str = "screens";
const PATIENCE: Duration = Duration::from_secs(10);
/// How long one reads.
const READS: Duration = Duration::from_secs(25);
/// Longer than the node stays silent.
const SILENCE: Duration = Duration::from_secs(15);
/// How many sit at each node.
const SEATS: u64 = 2;

/// A way to one node's HTTPS.
#[derive(Clone)]
pub(crate) struct Glass {
    to: SocketAddr,
    tls: TlsConnector,
}

impl Glass {
    pub(crate) fn at(door: &Door) -> Result<Self> {
        let tls = weir_tests::browser::trusting(&door.certificate())?;
        Ok(Self { to: door.https, tls })
    }

    pub(crate) async fn connect(&self) -> Result<HttpClient> {
        timeout(PATIENCE, HttpClient::tls(self.to, &self.tls)).await.context("no connection")?
    }

    fn request(
        &self,
        method: Method,
        path: &str,
        cookie: &str,
        body: String,
    ) -> Result<Request<Bytes>> {
        let request = http::request(method, &self.to.to_string(), path);
        Ok(request.header(header::COOKIE, cookie).body(Bytes::from(body))?)
    }

    /// The cookie.
    pub(crate) async fn sign_in(&self, wire: &mut HttpClient) -> Result<String> {
        let body = json!({ "person": PERSON, "password": PASSWORD }).to_string();
        let request = self.request(Method::POST, "/api/v1/session", "", body)?;
        let answer = timeout(PATIENCE, wire.send(request)).await;
        let answer = answer.context("no answer to a sign-in")??;
        ensure!(answer.status().is_success(), "sign-in: {}", answer.status());
        http::cookie(&answer).context("no cookie")
    }

    /// Reads events for so long; how many bytes came.
    pub(crate) async fn read(
        &self,
        wire: &mut HttpClient,
        cookie: &str,
        lasting: Duration,
    ) -> Result<u64> {
        let request = self.request(Method::GET, "/api/v1/events", cookie, String::new())?;
        let answer = timeout(PATIENCE, wire.stream(request)).await;
        let mut answer = answer.context("no answer to a reader")??;
        ensure!(answer.status().is_success(), "events: {}", answer.status());
        let (mut bytes, end) = (0, Instant::now() + lasting);
        while Instant::now() < end {
            match timeout_at(end, timeout(SILENCE, answer.frame())).await {
                Ok(Ok(Some(frame))) => {
                    let data = frame?.into_data().map(|data| data.len()).unwrap_or(0);
                    bytes += u64::try_from(data)?;
                }
                Ok(Ok(None)) => anyhow::bail!("the stream ended"),
                Ok(Err(_)) => anyhow::bail!("the stream fell silent"),
                Err(_) => break,
            }
        }
        ensure!(bytes > 0, "nothing was told");
        Ok(bytes)
    }

    async fn sit(&self, lasting: Duration) -> Result<u64> {
        let mut wire = self.connect().await?;
        let cookie = self.sign_in(&mut wire).await?;
        let bytes = self.read(&mut wire, &cookie, lasting).await?;
        // A stream takes a connection of its own to its end.
        let mut wire = self.connect().await?;
        let request = self.request(Method::DELETE, "/api/v1/session", &cookie, String::new())?;
        let answer = timeout(PATIENCE, wire.stream(request)).await;
        let answer = answer.context("no answer to a sign-out")??;
        ensure!(answer.status().is_success(), "sign-out: {}", answer.status());
        Ok(bytes)
    }
}

pub(crate) fn work(
    stage: &Stage,
    all: &mut JoinSet<()>,
    tally: &SipMetrics,
    stop: &CancellationToken,
) -> Result<()> {
    for door in &stage.doors {
        for seat in 0..SEATS {
            let (glass, tally, stop) = (Glass::at(door)?, tally.clone(), stop.clone());
            all.spawn_local(async move {
                pass(Duration::from_secs(1 + seat * 12)).await;
                while !stop.is_cancelled() {
                    tally.tried(KIND);
                    let came = glass.sit(READS).await;
                    tally.units(KIND, *came.as_ref().unwrap_or(&0));
                    tally.ended(KIND, came.map(drop));
                }
            });
        }
    }
    Ok(())
}
