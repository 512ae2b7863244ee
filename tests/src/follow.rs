//! A program that follows what the cluster decides: it reads Server-Sent Events from a
//! node's Unix socket and keeps the id to come back with. It refuses to come back by itself.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use bytes::Bytes;
use http_body_util::BodyExt;
use hyper::body::Incoming;
use hyper::{Request, StatusCode};
use serde_json::Value;
use tokio::time::timeout;

use crate::api::Problem;
use crate::http::HttpClient;

/// For an answer to begin.
const ANSWER: Duration = Duration::from_secs(20);

#[derive(Debug, Clone, PartialEq)]
pub struct Event {
    pub id: u64,
    pub name: String,
    pub data: Value,
}

/// Reads the cluster's decisions as Server-Sent Events, and keeps the id to resume from.
pub struct Follower {
    body: Incoming,
    text: String,
    _client: HttpClient,
}

/// How a node takes a request to follow.
pub enum Taken {
    Follows(Follower),
    Refused(Problem),
}

impl Follower {
    /// `last`: the id of the last event that was seen, anywhere.
    ///
    /// # Errors
    /// When the node does not answer.
    pub async fn open(socket: &Path, last: Option<u64>) -> Result<Taken> {
        let opening = async {
            let mut client = HttpClient::unix(socket).await?;
            let mut request = Request::get("/api/v1/changes").header("host", "weir");
            if let Some(last) = last {
                request = request.header("last-event-id", last);
            }
            let answer = client.stream(request.body(Bytes::new())?).await?;
            if answer.status() != StatusCode::OK {
                let body = answer.into_body().collect().await?.to_bytes();
                return Ok(Taken::Refused(serde_json::from_slice(&body)?));
            }
            let (body, text) = (answer.into_body(), String::new());
            Ok(Taken::Follows(Self { body, text, _client: client }))
        };
        timeout(ANSWER, opening).await.context("no answer to a follower")?
    }

    /// The next event, bookmarks among them.
    ///
    /// # Errors
    /// When the stream ends, or nothing comes for so long.
    pub async fn next(&mut self, patience: Duration) -> Result<Event> {
        loop {
            if let Some((piece, rest)) = self.text.split_once("\n\n") {
                let event = parsed(piece);
                self.text = rest.to_owned();
                match event? {
                    Some(event) => return Ok(event),
                    None => continue,
                }
            }
            let frame = timeout(patience, self.body.frame()).await.context("nothing comes")?;
            let frame = frame.context("the stream ended")??;
            if let Ok(bytes) = frame.into_data() {
                self.text += std::str::from_utf8(&bytes)?;
            }
        }
    }
}

/// `None`: a piece that carries no event.
fn parsed(piece: &str) -> Result<Option<Event>> {
    let (mut id, mut name, mut data) = (None, None, None);
    for line in piece.lines() {
        match line.split_once(": ") {
            Some(("id", text)) => id = Some(text.parse()?),
            Some(("event", text)) => name = Some(text.to_owned()),
            Some(("data", text)) => data = Some(serde_json::from_str(text)?),
            Some(("retry", _)) => {}
            _ => bail!("a line of no event: {line:?}"),
        }
    }
    let Some(name) = name else { return Ok(None) };
    let (id, data) = (id.context("an event without an id")?, data.context("without data")?);
    Ok(Some(Event { id, name, data }))
}
