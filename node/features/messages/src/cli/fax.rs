//! `weir fax`.

use std::io::Read;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result};
use serde::Serialize;
use weir_core::local_time;
use weir_http::cli::client::{Client, ClientError, escaped};
use weir_http::cli::output::{localized, paired, show, show_saved};
use weir_http::cli::target::Target;
use weir_http::problem::Problem;
use weir_http::{label, tr};
use weir_media::fax::FAX_DOCUMENT_MAX_BYTES;
use weir_model::text;

use super::fax_args::{FaxCommand, OneFax};
use crate::api::faxes::answer::FaxAnswer;
use crate::api::faxes::{FaxRemarkRequest, FaxRepetition, FaxesAnswer};
use crate::fax::error::FaxError;
use crate::records::faxes::state;

const FAXES: &str = "/api/v1/faxes";
/// A document is converted, or fetched from another site, before the node answers.
const DOCUMENT_TIMEOUT: Duration = Duration::from_secs(150);

fn client(target: &Target) -> Client<'_> {
    Client::patient(&target.socket, &target.asking, DOCUMENT_TIMEOUT)
}

/// `&name=value`, if there is one.
fn parameter(name: &str, value: Option<impl ToString>) -> String {
    value.map(|value| format!("&{name}={}", escaped(&value.to_string()))).unwrap_or_default()
}

impl OneFax {
    fn path(&self, rest: &str) -> String {
        format!("{FAXES}/{}{rest}", escaped(&self.id))
    }

    async fn post(&self, rest: &str, body: &impl Serialize) -> Result<()> {
        show(
            self.target.asking.output,
            &client(&self.target).post(&self.path(rest), body).await?,
            lines,
        )
    }
}

fn read_document(file: &Path) -> Result<Vec<u8>> {
    let mut document = Vec::new();
    std::fs::File::open(file)
        .and_then(|file| file.take(FAX_DOCUMENT_MAX_BYTES as u64 + 1).read_to_end(&mut document))
        .with_context(|| text!([("无法读取", "cannot read"), " {file}"], file = file.display()))?;
    match document.len() <= FAX_DOCUMENT_MAX_BYTES {
        true => Ok(document),
        false => Err(ClientError::Problem(Box::new(Problem::from(FaxError::Size))).into()),
    }
}

pub async fn run(command: FaxCommand) -> Result<()> {
    match command {
        FaxCommand::List { target, open, site, until } => {
            let path = format!(
                "{FAXES}?open={open}{}{}",
                parameter("site", site),
                parameter("until_ms", until)
            );
            show(target.asking.output, &client(&target).get(&path).await?, list)
        }
        FaxCommand::Send { target, number, file, subject, until } => {
            let rest = parameter("subject", subject) + &parameter("expires_ms", until);
            let path = format!("{FAXES}?to={}{rest}", escaped(&number));
            let queued = client(&target).post_bytes(&path, read_document(&file)?.into()).await?;
            show(target.asking.output, &queued, lines)
        }
        FaxCommand::Show(fax) => {
            show(fax.target.asking.output, &client(&fax.target).get(&fax.path("")).await?, detail)
        }
        FaxCommand::Save { fax, file } => {
            client(&fax.target).download(&fax.path("/pdf"), &file).await?;
            show_saved(fax.target.asking.output, &file);
            Ok(())
        }
        FaxCommand::Handle { fax, note } => {
            let request = FaxRemarkRequest { note: note.unwrap_or_default(), ..Default::default() };
            fax.post("/handle", &request).await
        }
        FaxCommand::Confirm { fax, with, note } => {
            fax.post("/confirm", &FaxRemarkRequest { with, note: note.unwrap_or_default() }).await
        }
        FaxCommand::Again { fax, to, until } => {
            fax.post("/again", &FaxRepetition { to, expires_ms: until }).await
        }
        FaxCommand::Cancel(fax) => fax.post("/cancel", &FaxRemarkRequest::default()).await,
    }
}

fn list(all: &FaxesAnswer) -> String {
    let mut text: String =
        all.unavailable.iter().map(localized).map(|why| format!("! {why}\n")).collect();
    text.extend(all.faxes.iter().map(lines));
    text.extend(all.faxes.is_empty().then(|| tr!([("没有传真", "no faxes"), "\n"])));
    text.extend(
        all.next_until_ms
            .map(|_| tr!([("更早的传真请用 --until", "use --until for older ones"), "\n"])),
    );
    text
}

pub fn lines(fax: &FaxAnswer) -> String {
    let FaxAnswer { id, site, number, name, pages, subject, .. } = fax;
    let (at, (zh, en)) = (local_time::shown(fax.at_ms), state(fax.state));
    let way = if fax.queued.is_some() {
        label!("传真发往", "fax to")
    } else {
        label!("传真来自", "fax from")
    };
    let far = format!("{number} {name}");
    let head = format!(
        "{id}  {at}  {site}  {way} {}  {pages} {}  {}  {subject}",
        far.trim(),
        label!("页", "p."),
        paired(zh, en)
    );
    let mut text = format!("{}\n", head.trim_end());
    text.extend(fax.reason.iter().map(localized).map(|why| format!("  {why}\n")));
    let next = fax.next_attempt_ms.filter(|_| !fax.attempts.is_empty());
    text.extend(next.map(|at| {
        format!("  {}: {}\n", label!("下次拨号", "next attempt"), local_time::shown(at))
    }));
    for (label, remark) in [
        (label!("承办", "handler"), &fax.handled),
        (label!("电话确认", "confirmed"), &fax.confirmed),
    ] {
        text.extend(remark.iter().map(|one| {
            let (by, at) = (one.written.by(), local_time::shown(one.written.at_ms));
            format!("{}\n", format!("  {label}: {by}  {at}  {} {}", one.with, one.note).trim_end())
        }));
    }
    text
}

fn detail(fax: &FaxAnswer) -> String {
    let mut text = lines(fax);
    let facts = [
        (label!("对方标识", "station id"), Some(&fax.station_id).filter(|id| !id.is_empty())),
        ("SHA-256", fax.sha256.as_ref()),
        (label!("重发自", "repeats"), fax.repeats.as_ref()),
        (label!("已重发为", "sent again as"), fax.repeated_as.as_ref()),
    ];
    text.extend(
        facts.into_iter().filter_map(|(label, value)| Some(format!("  {label}: {}\n", value?))),
    );
    for (nth, attempt) in (1..).zip(&fax.attempts) {
        let usual = if attempt.ending.is_some() {
            tr!("已发出", "sent")
        } else {
            tr!("正在发送", "sending")
        };
        let (at, how) =
            (local_time::shown(attempt.at_ms), attempt.reason.as_ref().map_or(usual, localized));
        text += &format!("  {nth}. {at}  {how}\n");
    }
    text
}
