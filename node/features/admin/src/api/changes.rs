//! What decisions change, as they happen: Server-Sent Events (WHATWG HTML §9.2) whose ids are
//! revisions, the same at every node. Whoever comes back, here or elsewhere, goes on where he
//! was: nothing twice, nothing missing. It refuses to go on behind a gap (410), and to hold
//! more for slow readers than it may (503): each is sent only what he has room for.

use std::convert::Infallible;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use axum::body::{Body, Bytes};
use axum::extract::{Query, State};
use axum::http::{HeaderMap, header};
use axum::response::{IntoResponse, Response};
use futures_util::stream;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::sync::{OwnedSemaphorePermit, watch};
use tokio::time::{Instant, sleep_until};
use tokio_util::sync::CancellationToken;
use weir_consensus::disk::RocksDisk;
use weir_consensus::store::{AppliedView, Events, EventsError};
use weir_http::problem::Problem;
use weir_model::cluster::decision::MemberRole;
use weir_model::cluster::{Event, EventKind};
use weir_model::text;

use crate::problems;
use crate::state::{AdminApi, Shared};

/// Where nothing happens, a bookmark comes this often.
const BOOKMARK_INTERVAL: Duration = Duration::from_secs(10);
const RETRY: &str = "retry: 1000\n\n";

#[derive(Debug, Default, Deserialize, JsonSchema)]
pub struct Since {
    /// The revision to go on from; Last-Event-ID goes first; without either, from now on.
    after: Option<u64>,
}

/// The data of each event of `/api/v1/changes`, by the event's name.
#[derive(JsonSchema)]
#[expect(dead_code, reason = "only its schema is used")]
pub struct ChangeEvents {
    change: ChangeEvent<'static>,
    bookmark: Bookmark,
}

#[derive(Debug, Serialize, JsonSchema)]
struct Bookmark {
    revision: u64,
}

/// An event as programs read it.
#[derive(Debug, Serialize, JsonSchema)]
struct ChangeEvent<'a> {
    revision: u64,
    at_ms: u64,
    by: Option<&'a str>,
    changes: Vec<Change<'a>>,
}

#[derive(Debug, Serialize, JsonSchema)]
#[serde(tag = "kind", rename_all = "kebab-case")]
enum Change<'a> {
    Line { key: &'a str, text: &'a str, revision: u64 },
    LineGone { key: &'a str },
    Directory { version: u64 },
    Member { id: u64, name: &'a str, site: &'a str, role: MemberRole },
    MemberGone { id: u64 },
}

impl<'a> From<&'a EventKind> for Change<'a> {
    fn from(became: &'a EventKind) -> Self {
        match became {
            EventKind::Line { key, line: Some(line) } => {
                Self::Line { key, text: &line.text, revision: line.revision }
            }
            EventKind::Line { key, line: None } => Self::LineGone { key },
            EventKind::Directory { version } => Self::Directory { version: *version },
            EventKind::Member { node, name, site, role } => {
                Self::Member { id: node.0, name: name.as_str(), site: site.as_str(), role: *role }
            }
            EventKind::MemberGone { node } => Self::MemberGone { id: node.0 },
        }
    }
}

fn piece(event: &Event) -> String {
    let told = ChangeEvent {
        revision: event.revision,
        at_ms: event.at.0,
        by: event.by.as_ref().map(|person| person.as_str()),
        changes: event.changes.iter().map(Change::from).collect(),
    };
    let data = serde_json::to_string(&told).unwrap_or_default();
    format!("id: {}\nevent: change\ndata: {data}\n\n", event.revision)
}

fn bookmark(revision: u64) -> String {
    let data = serde_json::to_string(&Bookmark { revision }).unwrap_or_default();
    format!("id: {revision}\nevent: bookmark\ndata: {data}\n\n")
}

/// Until when somebody may follow; cancelled in turn when he goes.
pub struct FollowPermit {
    pub ended: CancellationToken,
    /// Asked with every bookmark.
    pub still: Box<dyn Fn() -> bool + Send + Sync>,
}

impl Drop for FollowPermit {
    fn drop(&mut self) {
        self.ended.cancel();
    }
}

/// Follows without a session: on the node's own socket, or with an API token.
pub async fn follow(
    State(api): Shared,
    from: Query<Since>,
    headers: HeaderMap,
) -> Result<Response, Problem> {
    let leave = FollowPermit { ended: CancellationToken::new(), still: Box::new(|| true) };
    open(&api, &from, &headers, leave).await
}

/// Begins a stream after `Last-Event-ID`, after `?after=`, or now.
pub async fn open(
    api: &Arc<AdminApi>,
    from: &Since,
    headers: &HeaderMap,
    leave: FollowPermit,
) -> Result<Response, Problem> {
    let place = api.followers.clone().try_acquire_owned().map_err(|_| Problem::streams_full())?;
    let view = api.consensus.view();
    let last = headers.get("last-event-id").map(|id| {
        let id = id.to_str().ok().and_then(|id| id.parse().ok());
        id.ok_or_else(|| {
            Problem::bad_request(text!("Last-Event-ID 应为修订号", "it is a revision"))
        })
    });
    let after = match (last.transpose()?, from.after) {
        (Some(last), _) => last,
        (None, Some(after)) => after,
        (None, None) => view.borrow().applied,
    };
    let events = api.consensus.events();
    // Said before the stream begins, where a program sees it.
    match events.after(after).await {
        Err(EventsError::Compacted { oldest }) => return Err(problems::compacted(oldest)),
        Err(error @ (EventsError::Unwritten | EventsError::Disk(_))) => {
            return Err(Problem::internal(error));
        }
        Ok(_) => {}
    }
    let greeting = Some(format!("{RETRY}{}", bookmark(after)));
    let follower = Follower { events, view, at: after, greeting, leave, _place: place };
    let body = Body::from_stream(stream::unfold(follower, |mut follower| async move {
        let next = follower.next().await?;
        Some((Ok::<_, Infallible>(Bytes::from(next)), follower))
    }));
    Ok(([(header::CONTENT_TYPE, "text/event-stream")], body).into_response())
}

struct Follower {
    events: Events<RocksDisk>,
    view: watch::Receiver<Arc<AppliedView>>,
    /// Everything up to here was sent.
    at: u64,
    greeting: Option<String>,
    leave: FollowPermit,
    _place: OwnedSemaphorePermit,
}

impl Follower {
    /// What comes next; `None` ends the stream, and whoever comes back learns why.
    async fn next(&mut self) -> Option<String> {
        if let Some(greeting) = self.greeting.take() {
            return Some(greeting);
        }
        let ended = self.leave.ended.clone();
        tokio::select! {
            biased;
            () = ended.cancelled() => None,
            next = self.read() => next,
        }
    }

    async fn read(&mut self) -> Option<String> {
        let mut due = pin!(sleep_until(Instant::now() + BOOKMARK_INTERVAL));
        loop {
            let happened = self.events.after(self.at).await.ok()?;
            self.at = happened.through;
            if !happened.events.is_empty() {
                return Some(happened.events.iter().map(piece).collect());
            }
            let at = self.at;
            tokio::select! {
                more = self.view.wait_for(|view| view.told > at) => drop(more.ok()?),
                () = &mut due => return (self.leave.still)().then(|| bookmark(at)),
            }
        }
    }
}
