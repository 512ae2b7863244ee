//! `weir response` and `weir warning`.

use anyhow::Result;
use serde::Serialize;
use weir_core::local_time;
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::{paired, show};
use weir_http::cli::target::Target;
use weir_http::{label, tr};
use weir_model::directory::{Keyword, ResponseLevel};

use super::response_args::{ApprovalOptions, OneResponse, ResponseCommand, WarningCommand};
use crate::api::public_warnings::{WarningAnswer, WarningRequest, WarningsAnswer};
use crate::api::responses::{
    AttendanceRequest, DeclarationRequest, ResponseAnswer, ResponsesAnswer, SituationReportRequest,
};

const RESPONSES: &str = "/api/v1/responses";
const WARNINGS: &str = "/api/v1/warnings";

fn client(target: &Target) -> Client<'_> {
    Client::new(&target.socket, &target.asking)
}

impl OneResponse {
    fn path(&self, rest: &str) -> String {
        format!("{RESPONSES}/{}/{}{rest}", escaped(&self.declarer), self.hazard)
    }

    async fn post(&self, rest: &str, body: &impl Serialize) -> Result<()> {
        show(
            self.target.asking.output,
            &client(&self.target).post(&self.path(rest), body).await?,
            lines,
        )
    }

    async fn declare(
        &self,
        level: Option<ResponseLevel>,
        approval: ApprovalOptions,
        (area, sites): (String, Vec<String>),
    ) -> Result<()> {
        let ApprovalOptions { approved_by, document } = approval;
        let request =
            DeclarationRequest { level, approved_by, document, area, sites, revision: None };
        show(
            self.target.asking.output,
            &client(&self.target).put_json(&self.path(""), &request).await?,
            lines,
        )
    }
}

pub async fn response(command: ResponseCommand) -> Result<()> {
    match command {
        ResponseCommand::List { target } => {
            let all: ResponsesAnswer = client(&target).get(RESPONSES).await?;
            show(target.asking.output, &all, |all| {
                let proposed = all.proposed.map(|level| {
                    tr!(
                        ["! ", ("建议启动{zh}响应", "level {level} is proposed"), "\n"],
                        zh = level.zh()
                    )
                });
                let text: String =
                    proposed.into_iter().chain(all.responses.iter().map(lines)).collect();
                if text.is_empty() { tr!("没有应急响应", "no responses") } else { text }
            })
        }
        ResponseCommand::Declare { response, level, approval, area, sites } => {
            response.declare(Some(level), approval, (area.unwrap_or_default(), sites)).await
        }
        ResponseCommand::End { response, approval } => {
            response.declare(None, approval, Default::default()).await
        }
        ResponseCommand::Report { response, site, text } => {
            response.post("/reports", &SituationReportRequest { site, text }).await
        }
        ResponseCommand::Attend { response, who: person, left } => {
            response.post("/staff", &AttendanceRequest { person, is_present: !left }).await
        }
    }
}

fn lines(response: &ResponseAnswer) -> String {
    let head = format!("{}  {}", response.site, paired(response.hazard.zh(), response.hazard));
    let Some(measures) = &response.measures else {
        return format!("{head}  {}\n", label!("已终止", "ended"));
    };
    let last = response
        .history
        .first()
        .map(|one| format!("{} {} {}", one.document, one.approved_by, one.area));
    let (since, present) = (local_time::shown(response.since_ms), response.staff.len());
    let due = response.sites.iter().filter_map(|one| {
        Some(format!(
            "  {} {}: {}\n",
            one.site,
            label!("下次报告", "next report"),
            local_time::shown(one.report_due_ms?)
        ))
    });
    format!(
        "{head}  {}  {since}  {}\n  {}: {present}/{}\n{}",
        measures.level.zh(),
        last.unwrap_or_default(),
        label!("在岗", "on duty"),
        measures.strength,
        due.collect::<String>()
    )
}

pub async fn warning(command: WarningCommand) -> Result<()> {
    match command {
        WarningCommand::List { target } => {
            let all: WarningsAnswer = client(&target).get(WARNINGS).await?;
            show(target.asking.output, &all, |all| match all.warnings.is_empty() {
                true => tr!("没有预警", "no warnings"),
                false => all.warnings.iter().map(warning_line).collect(),
            })
        }
        WarningCommand::Issue {
            target,
            kind,
            level,
            text,
            sites,
            area,
            authority,
            until,
            replaces,
        } => {
            let request = WarningRequest {
                kind,
                level,
                sites,
                until_ms: until,
                authority,
                area,
                text,
                replaces,
            };
            show(
                target.asking.output,
                &client(&target).post(WARNINGS, &request).await?,
                warning_line,
            )
        }
        WarningCommand::Cap { target, id, file } => {
            client(&target).download(&format!("{WARNINGS}/{}/cap", escaped(&id)), &file).await?;
            let written = serde_json::json!({ "file": file.to_string_lossy() });
            show(target.asking.output, &written, |_| {
                tr!([("已写入", "written"), ": {file}"], file = file.display())
            })
        }
        WarningCommand::Lift { target, id } => {
            let path = format!("{WARNINGS}/{}/lift", escaped(&id));
            show(target.asking.output, &client(&target).post(&path, &()).await?, warning_line)
        }
    }
}

fn warning_line(warning: &WarningAnswer) -> String {
    let WarningAnswer { id, kind, level, area, text, .. } = warning;
    let state = match (&warning.lifted, warning.is_in_force) {
        (Some(_), _) if warning.replaced_by.is_some() => label!("已变更", "replaced").to_owned(),
        (Some(_), _) => label!("已解除", "lifted").to_owned(),
        (None, false) => label!("已过期", "expired").to_owned(),
        (None, true) => {
            format!("{} {}", label!("至", "until"), local_time::shown(warning.until_ms))
        }
    };
    let what = paired(format!("{}{}", kind.zh(), level.zh()), format!("{level} {kind}"));
    format!("{id}  {what}  {state}  {area}: {text}\n")
}
