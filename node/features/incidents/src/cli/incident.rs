//! `weir incident`.

use std::fs::File;
use std::io::BufReader;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use serde::Serialize;
use weir_core::local_time;
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::{paired, show};
use weir_http::cli::target::Target;
use weir_http::input::TextRequest;
use weir_http::{label, tr};
use weir_model::directory::Keyword;
use weir_model::text;

use super::incident_args::{IncidentCommand, OneIncident};
use super::{search, summary};
use crate::api::incidents::{IncidentRequest, IncidentsAnswer, PictureRequest};
use crate::service::bundle;
use crate::service::timeline::{IncidentAnswer, TimelineAnswer};

const INCIDENTS: &str = "/api/v1/incidents";
/// Pictures may have to cross a satellite first.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(120);

fn client(target: &Target) -> Client<'_> {
    Client::patient(&target.socket, &target.asking, ANSWER_TIMEOUT)
}

impl OneIncident {
    fn path(&self, rest: &str) -> String {
        format!("{INCIDENTS}/{}{rest}", escaped(&self.id))
    }

    async fn post(&self, rest: &str, body: &impl Serialize) -> Result<()> {
        show(
            self.target.asking.output,
            &client(&self.target).post(&self.path(rest), body).await?,
            line,
        )
    }

    async fn summary(&self) -> Result<()> {
        let answer = client(&self.target).get(&self.path("/summary")).await?;
        show(self.target.asking.output, &answer, summary::written)
    }

    async fn close(&self, until: Option<u64>) -> Result<()> {
        let (client, path) = (client(&self.target), self.path(""));
        let IncidentAnswer { title, sites, until_ms, revision, .. } = client.get(&path).await?;
        let sites = sites.iter().map(ToString::to_string).collect();
        // The node takes a time in the future for now.
        let until_ms = until.or(until_ms).or(Some(u64::MAX));
        let closed = client
            .put_json(
                &path,
                &IncidentRequest {
                    title,
                    sites,
                    kind: None,
                    from_ms: None,
                    until_ms,
                    revision: Some(revision),
                },
            )
            .await?;
        show(self.target.asking.output, &closed, line)
    }

    async fn export(&self, file: &Path, is_english: bool) -> Result<()> {
        let extension = file.extension().unwrap_or_default().to_string_lossy().to_lowercase();
        let format = match extension.as_str() {
            "pdf" | "docx" => extension.as_str(),
            "tar" => "bundle",
            _ => bail!(text!(
                "文件名须以 .pdf、.docx 或 .tar 结尾",
                "the file's name must end in .pdf, .docx or .tar"
            )),
        };
        let lang = if is_english { "en" } else { "zh-CN" };
        client(&self.target)
            .download(&self.path(&format!("/report?format={format}&lang={lang}")), file)
            .await?;
        let written = serde_json::json!({ "file": file.to_string_lossy() });
        show(self.target.asking.output, &written, |_| {
            tr!([("已写入", "written"), ": {file}"], file = file.display())
        })
    }
}

pub async fn run(command: IncidentCommand) -> Result<()> {
    match command {
        IncidentCommand::List { target } => {
            let all: IncidentsAnswer = client(&target).get(INCIDENTS).await?;
            show(target.asking.output, &all, |all| match all.incidents.is_empty() {
                true => tr!("没有事件", "no incidents"),
                false => all.incidents.iter().map(line).collect(),
            })
        }
        IncidentCommand::Open { target, title, kind, sites, from } => {
            let request = IncidentRequest {
                title,
                sites,
                kind,
                from_ms: from,
                until_ms: None,
                revision: None,
            };
            show(target.asking.output, &client(&target).post(INCIDENTS, &request).await?, line)
        }
        IncidentCommand::Show(incident) => {
            let timeline: TimelineAnswer = client(&incident.target).get(&incident.path("")).await?;
            show(incident.target.asking.output, &timeline, |shown| {
                let cut = if shown.is_cut {
                    tr!(["! ", ("较早的记录未列出", "older lines are left out"), "\n"])
                } else {
                    String::new()
                };
                let lines = search::text(shown.lines_as_they_happened(), &shown.coverage);
                line(&shown.incident) + &cut + &lines
            })
        }
        IncidentCommand::Summary(incident) => incident.summary().await,
        IncidentCommand::Note { incident, text } => {
            incident.post("/notes", &TextRequest { text }).await
        }
        IncidentCommand::Picture { incident, camera } => {
            incident.post("/pictures", &PictureRequest { camera }).await
        }
        IncidentCommand::Close { incident, until } => incident.close(until).await,
        IncidentCommand::Review(command) => crate::review::cli::run(command).await,
        IncidentCommand::Export { incident, file, english } => {
            incident.export(&file, english).await
        }
        IncidentCommand::Verify { file, key, printing } => {
            let opened = File::open(&file).with_context(|| {
                text!("读不到 {file}", "cannot read {file}", file = file.display())
            })?;
            let manifest = bundle::verify(BufReader::new(opened), key)?;
            show(printing.output, &manifest, |manifest| {
                let (count, node, made) =
                    (manifest.files.len(), &manifest.node, local_time::shown(manifest.made.0));
                let signer = match key {
                    Some(_) => tr!("公钥相符", "the key matches --key"),
                    None => {
                        tr!(
                            [("请用 --key 核对公钥", "check it with --key"), ": {key}"],
                            key = manifest.key
                        )
                    }
                };
                tr!(["{count} ", ("个文件完好", "files are intact"), "; {node}, {made}\n{signer}"])
            })
        }
    }
}

fn line(incident: &IncidentAnswer) -> String {
    let sites: Vec<&str> = incident.sites.iter().map(|site| site.as_str()).collect();
    let plans: String = incident.plans.iter().map(|plan| format!(" {plan}")).collect();
    let kind = incident
        .kind
        .map(|kind| format!("  ({}){plans}", paired(kind.zh(), kind)))
        .unwrap_or_default();
    let until = incident.until_ms.map_or(label!("进行中", "open").into(), local_time::shown);
    format!(
        "{}  {} – {until}  {}  {}{kind}\n",
        incident.id,
        local_time::shown(incident.from_ms),
        sites.join(","),
        incident.title
    )
}
