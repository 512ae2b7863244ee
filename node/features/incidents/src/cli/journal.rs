//! `weir journal`: what happened, and proof of it.

use std::fs::File;
use std::io::Write;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use chrono::{DateTime, Local};
use serde::Serialize;
use weir_core::journal_file::{self, Verified};
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::target::{OptionalTarget, Target};
use weir_http::status::StatusAnswer;
use weir_http::{label, tr};
use weir_model::journal::{Fact, FactId};
use weir_model::{codec, text};

use super::journal_args::JournalCommand;
use crate::api::journal::{Erase, Erased, FactAnswer, JournalCopies, Note, Noted};

/// The journal is not what was written.
#[derive(Debug, thiserror::Error)]
#[error("{}", text!([("日志校验失败", "the journal does not verify"), ": {what}"], what = .0))]
pub(crate) struct DoesNotVerify(String);

/// The note stands nowhere.
#[derive(Debug, thiserror::Error)]
#[error("{}", text!(
    "日志磁盘故障，请另行记录",
    "the journal's disk has failed; write it down elsewhere"
))]
struct NotNoted;

#[derive(Debug, Serialize)]
struct ExportSummary {
    records: usize,
}

pub async fn run(command: JournalCommand) -> Result<()> {
    match command {
        JournalCommand::Tail { target, limit } => tail(&target, limit).await,
        JournalCommand::Search(args) => crate::cli::search::run(args).await,
        JournalCommand::Kept { target } => kept(&target).await,
        JournalCommand::Note { target, text } => note(&target, text).await,
        JournalCommand::Erase { target, facts } => erase(&target, facts).await,
        JournalCommand::Verify { target, file: Some(file), .. } => verify_file(&target, &file),
        JournalCommand::Verify { target, file: None, node } => verify_at(&target, node).await,
        JournalCommand::Export { target, file, node } => export(&target, &file, node).await,
    }
}

fn of(node: Option<u64>) -> String {
    node.map(|node| format!("?node={node}")).unwrap_or_default()
}

async fn tail(target: &Target, limit: usize) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let facts: Vec<FactAnswer> = client.get(&format!("/api/v1/journal?limit={limit}")).await?;
    show(target.asking.output, &facts, |facts| facts.iter().map(line).collect())
}

/// Which fact, where, when, and what happened.
fn line(fact: &FactAnswer) -> String {
    let at = i64::try_from(fact.at_ms).ok().and_then(DateTime::from_timestamp_millis);
    let at = at.map(|at| at.with_timezone(&Local).format("%m-%d %H:%M:%S").to_string());
    let at = at.unwrap_or_default();
    format!("{:<12} {:<6} {at}  {}\n", fact.id, fact.site, sentence(fact))
}

fn sentence(fact: &FactAnswer) -> String {
    let (zh, en) = (&fact.line_zh, &fact.line_en);
    // The node may be older than this program.
    if zh.is_empty() { format!("{} {}", fact.kind, fact.body) } else { in_both(zh, en) }
}

/// What somebody wrote stands there once.
pub(crate) fn in_both(zh: &str, en: &str) -> String {
    match (zh.split_once('：'), en.split_once(": ")) {
        _ if zh == en => zh.to_owned(),
        (Some((zh, text)), Some((en, same))) if text == same => tr!([("{zh}", "{en}"), ": {text}"]),
        _ => tr!("{zh}", "{en}"),
    }
}

async fn kept(target: &Target) -> Result<()> {
    let kept: JournalCopies =
        Client::new(&target.socket, &target.asking).get("/api/v1/kept").await?;
    show(target.asking.output, &kept, |kept| {
        let copies = match kept.kept.as_str() {
            "KeptHere" => tr!("仅在本站", "at this site only"),
            "KeptAtTwo" => tr!("两个站点各有一份", "at two sites"),
            "KeptAtThree" => tr!("三个站点各有一份", "at three sites"),
            _ => tr!("尚未保存", "not kept yet"),
        };
        let mut text = format!("{} {}  {copies}", kept.head, kept.kept);
        if kept.unrecorded {
            text += label!("  ", (en = "UNRECORDED", zh = "未记录"));
        }
        for fork in &kept.forks {
            text += &format!("\n{} {fork}", label!(en = "FORK", zh = "分叉"));
        }
        text
    })
}

async fn note(target: &Target, text: String) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let noted: Noted = client.post("/api/v1/journal", &Note { text }).await?;
    show(target.asking.output, &noted, |noted| match &noted.id {
        Some(id) => tr!(["{id} ", (en = "kept here", zh = "已记录")]),
        None => label!(en = "UNRECORDED", zh = "未记录").into(),
    })?;
    noted.id.map(drop).ok_or_else(|| NotNoted.into())
}

async fn erase(target: &Target, facts: Vec<String>) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let erased: Erased = client.post("/api/v1/journal/erase", &Erase { facts }).await?;
    show(target.asking.output, &erased, |erased| {
        tr!(
            "已删除 {erased} 条中的文字和号码",
            "texts and numbers of {erased} facts erased",
            erased = erased.erased
        )
    })
}

fn told(target: &OptionalTarget, verified: &Verified) -> Result<()> {
    show(target.asking.output, verified, |verified| match &verified.head {
        Some(head) => format!("n{} ok: {} records to {head}", verified.node, verified.records),
        None => format!("n{} {}", verified.node, label!(en = "BROKEN", zh = "损坏")),
    })?;
    match &verified.broken {
        Some(why) => Err(DoesNotVerify(why.clone()).into()),
        None => Ok(()),
    }
}

fn verify_file(target: &OptionalTarget, file: &Path) -> Result<()> {
    let bytes = std::fs::read(file)
        .with_context(|| text!("读不到 {file}", "cannot read {file}", file = file.display()))?;
    let records = journal_file::read(&bytes)?;
    told(target, &journal_file::check(journal_file::owner(&records), &records, None))
}

async fn verify_at(target: &OptionalTarget, node: Option<u64>) -> Result<()> {
    let path = format!("/api/v1/journal/verify{}", of(node));
    let verified: Verified = Client::new(target.socket(), &target.asking).post(&path, &()).await?;
    told(target, &verified)
}

async fn export(target: &Target, file: &Path, node: Option<u64>) -> Result<()> {
    // Under another name until it is whole: the beginning of a journal verifies too.
    let unfinished = PathBuf::from(format!("{}.unfinished", file.display()));
    let copied = copy(target, &unfinished, node).await;
    let records = copied.inspect_err(|_| drop(std::fs::remove_file(&unfinished)))?;
    std::fs::rename(&unfinished, file)
        .with_context(|| text!("写不了 {file}", "cannot write {file}", file = file.display()))?;
    show(target.asking.output, &ExportSummary { records }, |_| {
        tr!(["{records} ", (en = "records", zh = "条")])
    })
}

/// Part by part, as a backup takes it: no journal is too long for that. Returns how many
/// records there are.
async fn copy(target: &Target, to: &Path, node: Option<u64>) -> Result<usize> {
    let client = Client::new(&target.socket, &target.asking);
    let node = match node {
        Some(node) => node,
        None => client.get::<StatusAnswer>("/api/v1/status").await?.id,
    };
    let cannot = || text!("写不了 {to}", "cannot write {to}", to = to.display());
    let mut out = File::create(to).with_context(cannot)?;
    // Every part begins with the first line, the file has it once.
    let first = journal_file::write(&[]);
    out.write_all(&first).with_context(cannot)?;
    let (mut path, mut count) = (format!("/api/v1/backup/journals/{node}"), 0);
    loop {
        let part = client.bytes(&path).await?;
        let records = journal_file::read(&part)?;
        let Some(last) = records.last() else { return Ok(count) };
        out.write_all(part.get(first.len()..).unwrap_or_default()).with_context(cannot)?;
        count += records.len();
        let FactId { incarnation, seq, .. } = codec::decode::<Fact>(last)?.id;
        path = format!("/api/v1/backup/journals/{node}?incarnation={}&seq={seq}", incarnation.0);
    }
}

#[cfg(test)]
mod tests {
    use axum::Router;
    use axum::extract::Query;
    use axum::routing::get;
    use weir_core::journal_file::JournalCursor;
    use weir_http::cli::target::Asking;
    use weir_http::cli::values::Output;
    use weir_model::id::{Incarnation, NodeId, WallMs};
    use weir_model::journal::{Chain, FactBody};

    use super::*;

    #[test]
    fn the_newest_lines_are_sentences_and_repeat_nothing() {
        let shown = |line_zh: &str, line_en: &str| {
            let fact = serde_json::json!({
                "id": "n4.1.17", "node": 4, "site": "R3", "seen": 1, "depth": 1,
                "at_ms": 1_800_014_400_000_u64, "kind": "DutyNote",
                "body": {"DutyNote": {"who": null, "text": "开闸 30%"}},
                "line_zh": line_zh, "line_en": line_en,
            });
            let line = line(&serde_json::from_value(fact).unwrap());
            assert!(line.starts_with("n4.1.17      R3     01-1"), "{line}");
            let (_, said) = line.strip_suffix('\n').unwrap().split_once(":00  ").unwrap();
            said.to_owned()
        };
        assert_eq!(shown("记录：开闸 30%", "noted: 开闸 30%"), "记录 / noted: 开闸 30%");
        assert_eq!(
            shown("开始记录日志", "the journal begins"),
            "开始记录日志 / the journal begins"
        );
        assert!(shown("", "").contains("开闸 30%"));
    }

    #[tokio::test]
    async fn a_journal_that_comes_in_parts_is_one_file_that_verifies() {
        let (site, at) = ("R3".parse().unwrap(), WallMs(0));
        let (mut chain, began) =
            Chain::begin(site, NodeId(4), Incarnation(1), None, at, 0).unwrap();
        let note = FactBody::DutyNote { who: None, text: "开闸 30%".into() };
        let noted = chain.next(note, at, 0, &[]).unwrap();
        let facts = [began.bytes, noted.bytes];
        // One fact a part.
        let part = move |Query(behind): Query<JournalCursor>| {
            let from = usize::try_from(behind.seq.unwrap_or(0)).unwrap();
            std::future::ready(journal_file::write(facts.get(from..=from).unwrap_or_default()))
        };
        let node = Router::new().route("/api/v1/backup/journals/4", get(part));
        let socket = std::env::temp_dir().join(format!("weir-export-{}", std::process::id()));
        let listener = tokio::net::UnixListener::bind(&socket).unwrap();
        let asking = Asking { person: None, idempotency_key: None, output: Output::Text };
        let file = socket.with_extension("journal");
        let target = Target { socket, asking };
        tokio::select! {
            served = axum::serve(listener, node).into_future() => panic!("{served:?}"),
            exported = export(&target, &file, Some(4)) => exported.unwrap(),
        }
        let records = journal_file::read(&std::fs::read(&file).unwrap()).unwrap();
        let verified = journal_file::check(4, &records, Some(chain.head()));
        assert_eq!((verified.records, verified.broken), (2, None));
        std::fs::remove_file(&target.socket).unwrap();
        std::fs::remove_file(&file).unwrap();
    }
}
