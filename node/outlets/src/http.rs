//! One HTTP request on a connection of its own. No redirect is followed: only the host that was
//! set up is ever called.

use std::io;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD as BASE64;
use bytes::Bytes;
use chrono::DateTime;
use http_body_util::{BodyExt, Full, Limited};
use hyper::body::Incoming;
use hyper::http::request::Builder;
use hyper::{HeaderMap, Request, StatusCode, Uri, header};
use hyper_util::rt::TokioIo;
use tokio::time::timeout;
use weir_model::text;

use crate::connection::{Host, Stream, failure_in_chinese};
use crate::{OutletError, SendOutcome};

/// Name, TCP and TLS over a satellite.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(8);
/// From the request's first byte to the end of its answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(10);
const ANSWER_BYTES_MAX: usize = 64 << 10;
/// A piece of a URL that is at least this long is taken for a secret.
const SECRET_BYTES_MIN: usize = 12;

#[derive(Clone)]
pub struct HttpEndpoint {
    url: Uri,
    host: Host,
    answer_bytes_max: usize,
    keeps_broken_answers: bool,
}

/// Each with what went wrong, unless time ran out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum HttpFailure {
    /// Nothing was sent.
    NotConnected(Option<String>),
    Unanswered(Option<String>),
}

pub struct HttpAnswer {
    pub status: StatusCode,
    /// `None` where it broke off.
    pub body: Option<Bytes>,
    pub retry_after: Option<Duration>,
    /// The values of its `WWW-Authenticate` headers.
    pub challenges: Vec<String>,
}

impl HttpFailure {
    pub fn reason(&self) -> String {
        let (Self::NotConnected(said) | Self::Unanswered(said)) = self;
        let en = said.as_deref().unwrap_or("timed out");
        let zh = failure_in_chinese(en);
        match self {
            Self::NotConnected(_) => text!("连不上对方（{zh}）", "cannot connect: {en}").into(),
            Self::Unanswered(_) => text!("对方没有答复（{zh}）", "no answer came: {en}").into(),
        }
    }

    pub(crate) fn outcome(self) -> SendOutcome {
        match self {
            Self::NotConnected(_) => SendOutcome::NotTaken(self.reason()),
            Self::Unanswered(_) => SendOutcome::Unknown(self.reason()),
        }
    }
}

pub(crate) fn percent_decoded(text: &str) -> Vec<u8> {
    let (mut plain, mut rest) = (Vec::new(), text.as_bytes());
    while let [first, after @ ..] = rest {
        let escaped = after.get(..2).filter(|_| *first == b'%');
        let escaped = escaped.and_then(|digits| str::from_utf8(digits).ok());
        let escaped = escaped.and_then(|digits| u8::from_str_radix(digits, 16).ok());
        plain.push(escaped.unwrap_or(*first));
        rest = if escaped.is_some() { &after[2..] } else { after };
    }
    plain
}

/// Seconds, or a time by the server's own clock (RFC 9110 §10.2.3).
fn retry_after(headers: &HeaderMap) -> Option<Duration> {
    let text = |name: header::HeaderName| headers.get(name)?.to_str().ok();
    let time = |name| DateTime::parse_from_rfc2822(text(name)?).ok();
    match text(header::RETRY_AFTER)?.trim().parse() {
        Ok(seconds) => Some(Duration::from_secs(seconds)),
        Err(_) => (time(header::RETRY_AFTER)? - time(header::DATE)?).to_std().ok(),
    }
}

impl HttpEndpoint {
    /// `authorities`: PEM, trusted in place of the machine's.
    ///
    /// # Errors
    /// When the URL or the certificates cannot be used.
    pub fn new(url: &str, authorities: Option<&str>) -> Result<Self, OutletError> {
        let url: Uri = url.parse().map_err(|_| OutletError::Url)?;
        let is_secure = url.scheme_str() == Some("https");
        let port = url.port_u16().unwrap_or(if is_secure { 443 } else { 80 });
        let host = Host::new(url.host().ok_or(OutletError::Url)?, port, is_secure, authorities)?;
        Ok(Self { url, host, answer_bytes_max: ANSWER_BYTES_MAX, keeps_broken_answers: false })
    }

    #[must_use]
    pub fn with_answers_up_to(self, answer_bytes_max: usize) -> Self {
        Self { answer_bytes_max, ..self }
    }

    /// For devices that overstate `Content-Length`, and a caller that can tell a whole body.
    #[must_use]
    pub fn keeping_broken_answers(self) -> Self {
        Self { keeps_broken_answers: true, ..self }
    }

    /// For a URL from somebody who need not be the machine's operator.
    #[must_use]
    pub fn avoiding_host_services(mut self) -> Self {
        self.host.avoids_host_services = true;
        self
    }

    pub fn url(&self) -> &Uri {
        &self.url
    }

    /// The URL's path and query, with `more` added to the query.
    pub fn target(&self, more: &str) -> String {
        let (path, query) = (self.url.path(), self.url.query());
        match (query, more) {
            (None, "") => path.to_owned(),
            (None | Some(""), query) | (Some(query), "") => format!("{path}?{query}"),
            (Some(query), more) => format!("{path}?{query}&{more}"),
        }
    }

    /// The `Authorization` for `user:password@` in the URL.
    pub fn basic(&self) -> Option<String> {
        let (user, _) = self.url.authority()?.as_str().rsplit_once('@')?;
        Some(format!("Basic {}", BASE64.encode(percent_decoded(user))))
    }

    /// What of the URL an answer must not bring into the journal.
    pub(crate) fn secrets(&self) -> Vec<String> {
        let target = self.target("");
        let pieces = target.split(['/', '?', '&', '=']);
        pieces.filter(|piece| piece.len() >= SECRET_BYTES_MIN).map(str::to_owned).collect()
    }

    /// As the `Host` header has it.
    pub fn host(&self) -> &str {
        let authority = self.url.authority().map_or("", |authority| authority.as_str());
        authority.rsplit('@').next().unwrap_or(authority)
    }

    pub(crate) fn post(&self, more: &str, content_type: &str) -> Builder {
        let request = Request::post(self.target(more))
            .header(header::HOST, self.host())
            .header(header::USER_AGENT, "Weir")
            .header(header::CONTENT_TYPE, content_type);
        self.basic().into_iter().fold(request, |all, one| all.header(header::AUTHORIZATION, one))
    }

    async fn connect(&self) -> io::Result<Box<dyn Stream>> {
        self.host.secure(self.host.connect().await?).await
    }

    /// Whether anybody answers there. Nothing is sent.
    ///
    /// # Errors
    /// With the reason that nobody does.
    pub async fn is_there(&self) -> io::Result<()> {
        timeout(CONNECT_TIMEOUT, self.connect()).await?.map(drop)
    }

    /// Status and body of the answer; `None` where the body broke off.
    ///
    /// # Errors
    /// When there is no answer.
    pub async fn exchange(
        &self,
        request: Builder,
        body: Vec<u8>,
    ) -> Result<(StatusCode, Option<Bytes>), HttpFailure> {
        self.answer(request, body).await.map(|answer| (answer.status, answer.body))
    }

    async fn read_body(&self, body: Incoming) -> Option<Bytes> {
        let (mut body, mut read) = (Limited::new(body, self.answer_bytes_max), Vec::new());
        while let Some(frame) = body.frame().await {
            let Ok(frame) = frame else { return self.keeps_broken_answers.then(|| read.into()) };
            read.extend_from_slice(&frame.into_data().unwrap_or_default());
        }
        Some(read.into())
    }

    /// # Errors
    /// When there is no answer.
    pub async fn answer(&self, request: Builder, body: Vec<u8>) -> Result<HttpAnswer, HttpFailure> {
        let unsent = |why: &dyn std::fmt::Display| HttpFailure::NotConnected(Some(why.to_string()));
        let request = request.body(Full::new(Bytes::from(body))).map_err(|why| unsent(&why))?;
        let connect = async {
            let stream = self.connect().await.map_err(|why| unsent(&why))?;
            let shaken = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await;
            shaken.map_err(|why| unsent(&why))
        };
        let connected = timeout(CONNECT_TIMEOUT, connect).await;
        let (mut sender, connection) = connected.map_err(|_| HttpFailure::NotConnected(None))??;
        let answer = async {
            let response = sender.send_request(request).await?;
            let (status, retry_after) = (response.status(), retry_after(response.headers()));
            let challenges = response.headers().get_all(header::WWW_AUTHENTICATE).iter();
            let challenges = challenges.map(|one| String::from_utf8_lossy(one.as_bytes()).into());
            let challenges = challenges.collect();
            let body = self.read_body(response.into_body()).await;
            Ok::<_, hyper::Error>(HttpAnswer { status, body, retry_after, challenges })
        };
        let both = async {
            tokio::pin!(answer);
            tokio::select! {
                biased;
                answer = &mut answer => answer,
                _closed = connection => answer.await,
            }
        };
        let answer =
            timeout(ANSWER_TIMEOUT, both).await.map_err(|_| HttpFailure::Unanswered(None))?;
        answer.map_err(|why| HttpFailure::Unanswered(Some(why.to_string())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failed_connection_is_told_in_each_language() {
        let reason = |said: &str| HttpFailure::NotConnected(Some(said.into())).reason();
        assert_eq!(
            reason("Connection refused (os error 111)"),
            "连不上对方（连接被拒绝） / cannot connect: Connection refused (os error 111)"
        );
        assert!(reason("error 7").starts_with("连不上对方（error 7）"));
    }

    #[test]
    fn retry_after_is_read_as_seconds_or_as_a_time() {
        let seconds = |value: &str| {
            let mut headers = HeaderMap::new();
            headers.insert(header::DATE, "Mon, 20 Jul 2026 07:00:00 GMT".parse().unwrap());
            headers.insert(header::RETRY_AFTER, value.parse().unwrap());
            retry_after(&headers).map(|delay| delay.as_secs())
        };
        let all = ["7", "Mon, 20 Jul 2026 07:01:30 GMT", "-1", "soon"].map(seconds);
        assert_eq!(all, [Some(7), Some(90), None, None]);
    }
}
