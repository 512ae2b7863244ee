//! `weir duty`.

use anyhow::Result;
use serde::Serialize;
use weir_core::local_time;
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::{paired, show};
use weir_http::input::TextRequest;
use weir_http::status::StatusAnswer;
use weir_http::{label, tr};

use super::duty_args::{DutyCommand, OneShift};
use crate::api::duty_log::{AdditionRequest, LogEntryAnswer, LogEntryRequest, ShiftDetail};
use crate::api::hand_over::SignatureRequest;
use crate::api::roll_calls::{RollCallAnswer, RollCallRequest, RollCallsAnswer};
use crate::api::shifts::{ReplacementRequest, ShiftAnswer, ShiftMemberAnswer, ShiftsAnswer};
use crate::records::{attendance, log_channel, report_topic};

impl OneShift {
    fn client(&self) -> Client<'_> {
        Client::new(&self.target.socket, &self.target.asking)
    }

    async fn shifts(&self) -> Result<String> {
        let site = match &self.site {
            Some(site) => site.clone(),
            None => self.client().get::<StatusAnswer>("/api/v1/status").await?.site,
        };
        Ok(format!("/api/v1/sites/{}/shifts", escaped(&site)))
    }

    async fn path(&self, rest: &str) -> Result<String> {
        let named = self.at.map_or("now".into(), |at| at.to_string());
        Ok(format!("{}/{named}{rest}", self.shifts().await?))
    }

    async fn get(&self) -> Result<ShiftDetail> {
        Ok(self.client().get(&self.path("").await?).await?)
    }

    async fn post(&self, rest: &str, body: &impl Serialize) -> Result<()> {
        self.print(&self.client().post(&self.path(rest).await?, body).await?)
    }

    fn print(&self, shift: &ShiftDetail) -> Result<()> {
        show(self.target.asking.output, shift, detail)
    }
}

pub async fn run(command: DutyCommand) -> Result<()> {
    match command {
        DutyCommand::List { shift, days } => {
            let from = shift.at.unwrap_or_else(|| weir_core::clock_and_random::wall().0);
            let path = format!("{}?from_ms={from}&days={days}", shift.shifts().await?);
            let all: ShiftsAnswer = shift.client().get(&path).await?;
            show(shift.target.asking.output, &all, |all| match all.of.scheduled {
                true => all.shifts.iter().map(line).collect(),
                false => tr!("请先在目录中添加 [[duty]]", "add a [[duty]] to the directory"),
            })
        }
        DutyCommand::Show(shift) => shift.print(&shift.get().await?),
        DutyCommand::Replace { shift, planned, by, swap_with } => {
            shift
                .post("/replacements", &ReplacementRequest { planned, by, swap_with_ms: swap_with })
                .await
        }
        DutyCommand::Write { shift, content, how, party, follow } => {
            let (at_ms, (proposal, handler, source)) = (shift.at, Default::default());
            let entry =
                LogEntryRequest { at_ms, how, party, content, proposal, handler, follow, source };
            shift.post("/entries", &entry).await
        }
        DutyCommand::Append { mut shift, entry, kind, text } => {
            // A matter of an earlier shift is shown among those that are open.
            let mut open = shift.get().await?.open.into_iter();
            let matter = open.find(|item| item.entry.as_ref() == Some(&entry));
            shift.at = matter.and_then(|item| item.shift_ms).or(shift.at);
            shift
                .post(
                    &format!("/entries/{}/additions", escaped(&entry)),
                    &AdditionRequest { kind, text },
                )
                .await
        }
        DutyCommand::Conditions { shift, topic, text } => {
            let path = shift.path(&format!("/reports/{topic:?}").to_lowercase()).await?;
            shift.print(&shift.client().put_json(&path, &TextRequest { text }).await?)
        }
        DutyCommand::Sign { shift, role, note } => {
            let open = shift.get().await?.open.into_iter().map(|item| item.key).collect();
            shift.post("/signatures", &SignatureRequest { role, note, open }).await
        }
        DutyCommand::RollCall { target, sites } => {
            let client = Client::new(&target.socket, &target.asking);
            let called = client.post("/api/v1/roll-calls", &RollCallRequest { sites }).await?;
            show(target.asking.output, &called, table)
        }
        DutyCommand::RollCalls { target } => {
            let all: RollCallsAnswer =
                Client::new(&target.socket, &target.asking).get("/api/v1/roll-calls").await?;
            show(target.asking.output, &all, |all| match all.roll_calls.is_empty() {
                true => tr!("尚未点名", "no roll call yet"),
                false => all.roll_calls.iter().map(table).collect(),
            })
        }
    }
}

fn seats<'a>(label: &str, seats: impl IntoIterator<Item = &'a ShiftMemberAnswer>) -> String {
    let name = |seat: &ShiftMemberAnswer| match seat.person == seat.planned {
        true => seat.name.clone(),
        false => format!("{} ({} {})", seat.name, label!("替", "for"), seat.planned_name),
    };
    let names: Vec<String> = seats.into_iter().map(name).collect();
    if names.is_empty() { String::new() } else { format!("  {label}: {}", names.join(", ")) }
}

fn line(shift: &ShiftAnswer) -> String {
    format!(
        "{} – {}{}{}{}\n",
        local_time::shown(shift.starts_ms),
        local_time::shown(shift.ends_ms),
        seats(label!("值班", "officers"), &shift.officers),
        seats(label!("带班", "leader"), &shift.leader),
        seats(label!("备班", "substitutes"), &shift.substitutes),
    )
}

fn entry(entry: &LogEntryAnswer) -> String {
    let LogEntryAnswer { id, party, content, proposal, handler, .. } = entry;
    let (at, (zh, en), by) =
        (local_time::shown(entry.at_ms), log_channel(entry.how), entry.written.by());
    let mut text = format!("{at}  {}  {party}  ({by}, {id})\n  {content}\n", paired(zh, en));
    for (label, said) in
        [(label!("拟办", "proposal"), proposal), (label!("承办", "handler"), handler)]
    {
        text.extend((!said.is_empty()).then(|| format!("  {label}: {said}\n")));
    }
    for addition in &entry.additions {
        let (kind, added) = (format!("{:?}", addition.kind).to_lowercase(), &addition.text);
        text += &format!("  + {kind} ({}): {}\n", added.written.by(), added.text);
    }
    text
}

fn detail(shift: &ShiftDetail) -> String {
    let mut text = format!("{}  {}", shift.of.site, line(&shift.shift));
    if shift.is_withheld {
        text += &tr!([("无权查看该站的值班日志", "you may not read this site's duty log"), "\n"]);
    }
    for (topic, report) in &shift.reports {
        let (zh, en) = report_topic(*topic);
        text += &format!("{}: {}\n", paired(zh, en), report.text);
    }
    text.extend(shift.entries.iter().map(entry));
    text.extend(shift.faxes.iter().map(weir_messages::cli::fax::lines));
    let handed =
        shift.hand_over.items.iter().flatten().map(|item| (label!("已移交", "handed over"), item));
    for (label, item) in shift.open.iter().map(|item| (label!("未结", "open"), item)).chain(handed)
    {
        let (zh, en) = (&item.text_zh, &item.text_en);
        text += &match &item.entry {
            Some(id) => format!("{label}: {zh} ({id})\n"),
            None => tr!(["{label}: ", ("{zh}", "{en}"), "\n"]),
        };
    }
    for signature in &shift.hand_over.signatures {
        let ((zh, en), at) = (signature.role.label(), local_time::shown(signature.written.at_ms));
        text +=
            &format!("{}: {}  {at}  {}\n", paired(zh, en), signature.written.by(), signature.note);
    }
    text
}

fn table(roll_call: &RollCallAnswer) -> String {
    let by = roll_call.called.name.as_deref().unwrap_or(label!("定时", "scheduled"));
    let mut text =
        format!("{}  {}  {by}\n", local_time::shown(roll_call.called.at_ms), roll_call.site);
    for row in &roll_call.rows {
        let ((zh, en), name) = (attendance(row.state), row.name.as_deref().unwrap_or_default());
        text += &tr!(["  {site}  ", ("{zh}", "{en}"), "  {name}\n"], site = row.site);
    }
    text
}
