//! The journal: the newest facts of everyone, and whole journals for export.

use std::collections::BTreeMap;
use std::convert::Infallible;
use std::pin::Pin;
use std::task::{Context, Poll};

use axum::Json;
use axum::body::{Body, Bytes, HttpBody};
use axum::extract::{Query, State};
use axum::http::{HeaderMap, header};
use axum::response::IntoResponse;
use hyper::body::{Frame, SizeHint};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use tokio::sync::{Semaphore, SemaphorePermit};
use tokio::task::spawn_blocking;
use weir_consensus::disk::Limit;
use weir_consensus::site::EraseError;
use weir_core::fact_text::{self, context, notes};
use weir_core::journal_file::{self, Verified};
use weir_core::state::Core;
use weir_http::decision::author;
use weir_http::problem::Problem;
use weir_http::rights::readable_sites;
use weir_model::format::SEALED_LEVEL;
use weir_model::id::NodeId;
use weir_model::journal::{Fact, FactBody, FactId, LONG_NOTE_MAX_BYTES, NOTE_MAX_BYTES};
use weir_model::{codec, text};

use crate::state::Shared;

#[derive(Debug, Deserialize, JsonSchema)]
pub struct Tail {
    limit: Option<usize>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "FactLine")]
pub struct FactAnswer {
    pub id: String,
    pub node: u64,
    pub site: String,
    pub seen: u64,
    pub(crate) depth: u64,
    pub at_ms: u64,
    pub kind: String,
    pub body: serde_json::Value,
    /// The same for all calls that people are led through, at every site.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "String")]
    pub(crate) conversation: Option<String>,
    /// The same as one readable sentence.
    #[serde(default)]
    pub(crate) line_zh: String,
    #[serde(default)]
    pub(crate) line_en: String,
}

pub fn answer(fact: &Fact, about: &context::Context<'_>) -> FactAnswer {
    let body = match &fact.body {
        FactBody::DutyNote { who, text } => {
            let text = notes::typed(text, who.is_some()).unwrap_or(text).to_owned();
            serde_json::to_value(FactBody::DutyNote { who: who.clone(), text })
        }
        other => serde_json::to_value(other),
    };
    let body = body.unwrap_or_default();
    let kind = match &body {
        serde_json::Value::Object(map) => map.keys().next().cloned().unwrap_or_default(),
        other => other.as_str().unwrap_or_default().to_owned(),
    };
    let line = fact_text::line(fact, about);
    FactAnswer {
        id: fact.id.to_string(),
        node: fact.id.node.0,
        site: fact.site.to_string(),
        seen: fact.seen,
        depth: fact.depth,
        at_ms: fact.at.0,
        kind,
        body,
        conversation: fact.conversation().map(|of| of.to_string()),
        line_zh: line.zh,
        line_en: line.en,
    }
}

pub(crate) async fn tail(
    State(api): Shared,
    Query(tail): Query<Tail>,
    headers: HeaderMap,
) -> Result<Json<Vec<FactAnswer>>, Problem> {
    let readable = readable_sites(&api, author(&api, &headers)?.person.as_ref())?;
    let view = api.site.view().borrow().clone();
    let directory = api.consensus.view().borrow().state.directory.clone();
    let about = api.search.names(&directory).knowing(&view.picture.activations, &view.facts);
    let facts = view.facts.iter().filter(|one| readable.is_empty() || readable.contains(&one.site));
    let older = facts.clone().count().saturating_sub(tail.limit.unwrap_or(50));
    Ok(Json(facts.skip(older).map(|fact| answer(fact, &about)).collect()))
}

#[derive(Debug, Deserialize, JsonSchema)]
pub struct Export {
    pub node: Option<u64>,
}

/// Most bytes of a journal that is exported or verified here; the command line exports a
/// longer one in parts.
const EXPORT_BYTES: usize = 256 << 20;
/// What the connection takes of it at a time.
const PIECE_BYTES: usize = 64 << 10;

/// Whole journals are in memory while they are exported or verified, so one each
/// at a time.
static EXPORTS: Semaphore = Semaphore::const_new(1);
static VERIFIES: Semaphore = Semaphore::const_new(1);

fn turn(turns: &'static Semaphore) -> Result<SemaphorePermit<'static>, Problem> {
    turns.try_acquire().map_err(|_| {
        Problem::busy(text!(
            "另一份日志正在导出或校验，请稍后重试",
            "another journal is being exported or verified; try again shortly"
        ))
    })
}

/// A body that keeps its turn for as long as any of it is still to be sent.
struct ExportBody {
    rest: Bytes,
    _turn: SemaphorePermit<'static>,
}

impl HttpBody for ExportBody {
    type Data = Bytes;
    type Error = Infallible;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        _: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, Infallible>>> {
        let len = self.rest.len().min(PIECE_BYTES);
        let piece = self.rest.split_to(len);
        Poll::Ready((!piece.is_empty()).then(|| Ok(Frame::data(piece))))
    }

    fn is_end_stream(&self) -> bool {
        self.rest.is_empty()
    }

    fn size_hint(&self) -> SizeHint {
        SizeHint::with_exact(u64::try_from(self.rest.len()).unwrap_or(u64::MAX))
    }
}

/// One node's journal as it is kept here, ready for `weir journal verify`.
pub(crate) async fn export(
    State(api): Shared,
    Query(export): Query<Export>,
) -> Result<impl IntoResponse, Problem> {
    let of = export.node.map_or(api.membership.node(), NodeId);
    let turn = turn(&EXPORTS)?;
    let records = records(&api, of).await?;
    let rest = journal_file::write(&records).into();
    let body = Body::new(ExportBody { rest, _turn: turn });
    Ok(([(header::CONTENT_TYPE, "application/vnd.weir.journal")], body))
}

async fn records(core: &Core, of: NodeId) -> Result<Vec<Vec<u8>>, Problem> {
    let (mut all, mut size, mut after) = (Vec::new(), 0, None);
    let limit = Limit { count: 1024, bytes: 1 << 20 };
    loop {
        let page = core.site.reader().page(of, after, limit).await;
        let page = page.map_err(Problem::internal)?;
        let Some(last) = page.last() else { return Ok(all) };
        let last: Fact = codec::decode(last).map_err(Problem::internal)?;
        after = Some(last.id);
        size += page.iter().map(Vec::len).sum::<usize>();
        if size > EXPORT_BYTES {
            return Err(Problem::busy(text!(
                "日志过大，节点无法一次处理；请用 weir journal export 导出，再用 weir journal \
                 verify 校验该文件",
                "the journal is too large for the node to take at once; write it to a file with \
                 weir journal export, and give that to weir journal verify"
            )));
        }
        all.extend(page);
    }
}

/// Reads a journal back and checks it against the head that was agreed on.
pub(crate) async fn verify(
    State(api): Shared,
    Query(export): Query<Export>,
) -> Result<Json<Verified>, Problem> {
    let of = export.node.map_or(api.membership.node(), NodeId);
    let turn = turn(&VERIFIES)?;
    let records = records(&api, of).await?;
    let agreed = api.consensus.view().borrow().state.heads.get(&of).cloned();
    // A long one takes seconds: not on the threads that carry calls and sirens.
    let checked = spawn_blocking(move || {
        let _turn = turn;
        journal_file::check(of.0, &records, agreed.as_ref())
    });
    checked.await.map(Json).map_err(Problem::internal)
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct Note {
    /// Up to 6,000 bytes; 512 before the upgrade is finished.
    pub text: String,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct Noted {
    /// `None`: the journal's disk has failed; it was not recorded.
    pub id: Option<String>,
}

pub(crate) async fn note(
    State(api): Shared,
    headers: HeaderMap,
    Json(note): Json<Note>,
) -> Result<Json<Noted>, Problem> {
    write_note(&api, &headers, note).await
}

pub async fn write_note(
    core: &Core,
    headers: &HeaderMap,
    note: Note,
) -> Result<Json<Noted>, Problem> {
    let sealed = core.consensus.view().borrow().state.level() >= SEALED_LEVEL;
    let most = if sealed { LONG_NOTE_MAX_BYTES } else { NOTE_MAX_BYTES };
    if note.text.is_empty() || note.text.len() > most {
        let detail = text!("内容须为 1 至 {most} 字节", "a note takes 1 to {most} bytes");
        return Err(Problem::bad_request(detail));
    }
    let who = author(core, headers)?.person;
    let text = notes::stored(note.text, who.is_some());
    let noted = core.site.note(who, text).await;
    let head = noted.map_err(Problem::busy)?;
    Ok(Json(Noted { id: head.map(|head| head.id.to_string()) }))
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub struct Erase {
    /// Such as `n4.1.17`.
    #[schemars(length(min = 1, max = 64))]
    pub facts: Vec<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct Erased {
    /// With what the site's other node had taken over of them.
    pub(crate) erased: usize,
}

/// Takes texts and numbers out of the record. What happened stays, and journals still verify.
pub(crate) async fn erase(
    State(api): Shared,
    headers: HeaderMap,
    Json(erase): Json<Erase>,
) -> Result<Json<Erased>, Problem> {
    if api.consensus.view().borrow().state.level() < SEALED_LEVEL {
        return Err(Problem::not_upgraded(text!(
            "集群尚未完成升级，还不能删除；请先执行 weir upgrade finish",
            "the cluster's upgrade is not finished, and until then nothing can be erased; run \
             weir upgrade finish"
        )));
    }
    let read = |id: &String| id.parse::<FactId>().map_err(Problem::bad_request);
    let facts = erase.facts.iter().map(read).collect::<Result<Vec<_>, _>>()?;
    let who = author(&api, &headers)?.person;
    let erased = api.site.erase(&api.config.site, who, &facts).await;
    let erased = erased.map_err(|error| match error {
        EraseError::Busy(_) => Problem::busy(error),
        EraseError::Journal(_) | EraseError::Unrecorded => Problem::internal(error),
        _ => Problem::bad_request(error),
    })?;
    Ok(Json(Erased { erased }))
}

/// What this node knows of every site, from the facts that reached it.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct JournalCopies {
    pub(crate) head: String,
    pub(crate) kept: String,
    pub(crate) kept_at_two: u64,
    pub(crate) unrecorded: bool,
    pub(crate) forks: Vec<String>,
    pub(crate) heads: BTreeMap<String, String>,
}

pub(crate) async fn kept(State(api): Shared) -> Json<JournalCopies> {
    let view = api.site.view().borrow().clone();
    let heads = api.consensus.view().borrow().state.heads.clone();
    Json(JournalCopies {
        head: view.head.id.to_string(),
        kept: format!("{:?}", view.kept),
        kept_at_two: view.kept_at_two,
        unrecorded: view.unrecorded,
        forks: view.forks.iter().map(ToString::to_string).collect(),
        heads: heads.iter().map(|(node, head)| (node.to_string(), head.id.to_string())).collect(),
    })
}
