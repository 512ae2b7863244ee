//! `weir recording`: finding recordings, keeping them, and taking them away with proof.

use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, bail};
use tokio::time::sleep;
use weir_core::{journal_file, local_time};
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::{show, show_saved};
use weir_http::cli::target::Target;
use weir_http::cli::values::Output;
use weir_http::input::SwitchChange;
use weir_http::{label, tr};
use weir_media::recording::GapCause;
use weir_model::id::NodeId;
use weir_model::text;

use super::recording_args::{OneCall, OneRecording, RecordingCommand};
use crate::api::recordings::{CallRecorded, LockChange, NewNote, RecordingsAnswer};
use crate::service::description::{RecordingAnswer, RecordingState};
use crate::service::verify;

const RECORDINGS: &str = "/api/v1/call-recordings";
const FAULTS_SHOWN_MAX: usize = 40;
const FETCH_POLL_INTERVAL: Duration = Duration::from_millis(300);

fn client(target: &Target) -> Client<'_> {
    Client::new(&target.socket, &target.asking)
}

impl OneRecording {
    fn path(&self, rest: &str) -> String {
        format!("{RECORDINGS}/{}{rest}", escaped(&self.id))
    }

    fn show(&self, answer: &RecordingAnswer) -> Result<()> {
        show(self.target.asking.output, answer, details)
    }
}

pub async fn run(command: RecordingCommand) -> Result<()> {
    match command {
        RecordingCommand::List { target, words, from, until, locked, limit } => {
            let (words, from_ms) = (escaped(&words.join(" ")), from.unwrap_or_default());
            let path = format!("{RECORDINGS}?words={words}&from_ms={from_ms}&locked={locked}");
            list(&target, &path, until.unwrap_or(u64::MAX), limit).await
        }
        RecordingCommand::Show(one) => one.show(&client(&one.target).get(&one.path("")).await?),
        RecordingCommand::Fetch(one) => one.show(&fetch(&one).await?),
        RecordingCommand::Lock(one) => lock(&one, true).await,
        RecordingCommand::Unlock(one) => lock(&one, false).await,
        RecordingCommand::Note { recording: one, text } => {
            one.show(&client(&one.target).post(&one.path("/notes"), &NewNote { text }).await?)
        }
        RecordingCommand::Export { recording: one, file } => {
            fetch(&one).await?;
            client(&one.target).download(&one.path("/export"), &file).await?;
            show_saved(one.target.asking.output, &file);
            Ok(())
        }
        RecordingCommand::Verify { file, journals, printing } => {
            verify(&file, &journals, printing.output)
        }
        RecordingCommand::Start(call) => switch(&call, true).await,
        RecordingCommand::Stop(call) => switch(&call, false).await,
    }
}

async fn list(target: &Target, path: &str, until_ms: u64, limit: usize) -> Result<()> {
    let mut all = RecordingsAnswer { recordings: Vec::new(), more_before_ms: Some(until_ms) };
    let mut seen = BTreeSet::new();
    while let Some(until_ms) = all.more_before_ms.filter(|_| all.recordings.len() < limit) {
        let more: RecordingsAnswer =
            client(target).get(&format!("{path}&until_ms={until_ms}")).await?;
        all.recordings
            .extend(more.recordings.into_iter().filter(|one| seen.insert(one.id.clone())));
        all.more_before_ms = more.more_before_ms;
    }
    if let Some(first_left_out) = all.recordings.get(limit) {
        all.more_before_ms = Some(first_left_out.began_ms + first_left_out.ms);
        all.recordings.truncate(limit);
    }
    show(target.asking.output, &all, |all| {
        let more = all.more_before_ms.map(|_| {
            tr!("可能还有更早的，请加大 --limit", "there may be older ones; raise --limit")
        });
        match all.recordings.is_empty() {
            true => tr!("没有录音", "no recordings"),
            false => {
                all.recordings.iter().map(line).collect::<String>() + &more.unwrap_or_default()
            }
        }
    })
}

async fn lock(one: &OneRecording, locked: bool) -> Result<()> {
    one.show(&client(&one.target).put_json(&one.path("/lock"), &LockChange { locked }).await?)
}

async fn switch(OneCall { target, call }: &OneCall, on: bool) -> Result<()> {
    let path = format!("/api/v1/calls/{}/recording", escaped(call));
    let now: CallRecorded = client(target).put_json(&path, &SwitchChange { on }).await?;
    let words = if on {
        tr!("正在录音", "is recorded")
    } else {
        tr!("录音已停止", "is not recorded any more")
    };
    show(target.asking.output, &now, |now| format!("{} {words}", now.id))
}

/// Waits for as long as parts come; each piece has its own time-out at the node.
async fn fetch(one: &OneRecording) -> Result<RecordingAnswer> {
    let client = client(&one.target);
    let mut now: RecordingAnswer = client.post(&one.path("/fetch"), &()).await?;
    while now.fetching {
        sleep(FETCH_POLL_INTERVAL).await;
        now = client.get(&one.path("")).await?;
    }
    for part in now.parts.iter().filter(|part| !part.here && part.state != RecordingState::Removed)
    {
        let site = &part.site;
        eprintln!(
            "{}",
            tr!([
                "weir: ",
                (
                    "缺少 {site} 的一段：通话未结束、链路不通，或卫星当日流量已用完",
                    "a part of {site} is missing: the call goes on, its node is out of reach, or \
                     today's satellite budget is spent"
                )
            ])
        );
    }
    Ok(now)
}

fn clock(ms: u64) -> String {
    format!("{}:{:02}.{}", ms / 60_000, ms / 1_000 % 60, ms / 100 % 10)
}

fn line(one: &RecordingAnswer) -> String {
    let RecordingAnswer { id, from, dialled, .. } = one;
    let state = match one.state {
        RecordingState::Recording => label!(" ", ("录音中", "recording")),
        RecordingState::Saved => "",
        RecordingState::Removed => label!(" ", ("已删除", "removed")),
    };
    let people = one.parties.iter().filter_map(|party| party.name.as_deref());
    let names: Vec<&str> = people.chain(one.names.get(dialled).map(|name| &*name.zh)).collect();
    let (at, lock) = (
        local_time::shown(one.began_ms),
        if one.locked { label!(" ", ("已锁定", "locked")) } else { "" },
    );
    format!(
        "{id}  {at}  {:>8}  {from} → {dialled}  {}{state}{lock}\n",
        clock(one.ms),
        names.join(", ")
    )
}

fn details(one: &RecordingAnswer) -> String {
    let mut text = line(one);
    for party in &one.parties {
        let name = party.name.as_deref().unwrap_or_default();
        let number = if party.is_browser { label!("浏览器", "browser") } else { &party.number };
        let _ = writeln!(text, "  {:<5}  {number} {name} @{}", party.side, party.site);
        for gap in &party.gaps {
            let why = match gap.why {
                GapCause::Held => tr!("保持或静音", "on hold or muted"),
                GapCause::NoSound => tr!("未收到声音", "no sound came"),
                GapCause::NotRecorded => tr!("未能录下", "not recorded"),
            };
            let (from, length) = (clock(gap.from_ms.into()), clock(gap.ms.into()));
            let _ = writeln!(text, "         {} {from} + {length}  {why}", label!("缺口", "gap"));
        }
    }
    for part in &one.parts {
        let (hash, here) =
            (part.sha256.as_deref().unwrap_or("–"), if part.here { "here" } else { "" });
        let copy = part.copied_to.as_ref().map(|site| format!(" +{site}")).unwrap_or_default();
        let _ = writeln!(text, "  part   {hash}  {} B  @{}{copy}  {here}", part.bytes, part.site);
    }
    for note in &one.notes {
        let at = local_time::shown(note.by.at_ms);
        let _ = writeln!(
            text,
            "  {at}  {} {}: {}",
            note.by.by(),
            label!("备注", "notes"),
            note.text.escape_debug()
        );
    }
    for listener in &one.listened {
        let what = if listener.exported {
            label!("导出", "exported")
        } else {
            label!("收听", "listened")
        };
        let _ = writeln!(
            text,
            "  {}  {} {what}",
            local_time::shown(listener.by.at_ms),
            listener.by.by()
        );
    }
    text
}

/// Whose journal it is, and its records, if it verifies.
fn journal(path: &Path) -> Result<(NodeId, Vec<Vec<u8>>)> {
    let bytes = std::fs::read(path)
        .with_context(|| text!([("无法读取", "cannot read"), " {path}"], path = path.display()))?;
    let records = journal_file::read(&bytes)?;
    let node = journal_file::owner(&records);
    if let Some(broken) = journal_file::check(node, &records, None).broken {
        bail!("{}: {broken}", path.display());
    }
    Ok((NodeId(node), records))
}

fn verify(file: &Path, journals: &[PathBuf], output: Output) -> Result<()> {
    let journals: Vec<_> = journals.iter().map(|path| journal(path)).collect::<Result<_>>()?;
    let check = verify::verify(file, &journals)?;
    if !check.faults.is_empty() {
        let faults = check.faults.iter().take(FAULTS_SHOWN_MAX).map(ToString::to_string);
        let more = (check.faults.len() > FAULTS_SHOWN_MAX).then(|| "…".to_owned());
        bail!("{}", faults.chain(more).collect::<Vec<_>>().join("\n"));
    }
    show(output, &check, |check| {
        let mut text: String = check.parts.iter().map(|part| format!("{part}\n")).collect();
        for part in &check.removed {
            let _ = writeln!(
                text,
                "{}",
                text!([("导出前已删除", "removed before the export"), ": {part}"])
            );
        }
        for note in &check.later {
            let _ = writeln!(
                text,
                "{}",
                text!([("导出后的备注", "noted after the export"), ": {note}"])
            );
        }
        text + &match check.in_journal {
            true => tr!("完好，且与日志一致", "intact, and as the journal says"),
            false => {
                tr!(
                    "完好；用 --journal 可与日志核对",
                    "intact; --journal compares it with the journal"
                )
            }
        }
    })
}
