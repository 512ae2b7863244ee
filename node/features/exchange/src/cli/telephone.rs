//! `weir telephone`: the telephones of this site, and where their calls go.

use anyhow::{Context, Result};
use weir_http::cli::client::Client;
use weir_http::cli::output::{paired, show};
use weir_http::cli::target::Target;
use weir_http::{label, tr};
use weir_model::text;

use super::conference_args::OnOff;
use super::telephone_args::{TelephoneCommand, TelephoneSettingArgs};
use crate::api::telephones::{TelephoneAnswer, TelephonesAnswer};
use crate::telephony::number_settings::{TelephoneSettings, VoicemailMode};

pub async fn run(command: TelephoneCommand) -> Result<()> {
    match command {
        TelephoneCommand::List { target } => {
            let all = list(&target).await?;
            show(target.asking.output, &all, |all| match all.telephones.is_empty() {
                true => tr!("本站没有话机", "this site has no telephones"),
                false => all.telephones.iter().map(line).collect(),
            })
        }
        TelephoneCommand::Set { target, number, settings } => set(&target, &number, settings).await,
    }
}

async fn list(target: &Target) -> Result<TelephonesAnswer> {
    let client = Client::new(&target.socket, &target.asking);
    Ok(client.get("/api/v1/telephones").await?)
}

/// `off` in the place of a number: nowhere any more.
fn forward(before: Option<String>, asked: Option<String>) -> Option<String> {
    match asked {
        None => before,
        Some(to) => Some(to).filter(|to| !to.eq_ignore_ascii_case("off")),
    }
}

async fn set(target: &Target, number: &str, asked: TelephoneSettingArgs) -> Result<()> {
    let all = list(target).await?;
    let known = all.telephones.into_iter().find(|one| one.number == number);
    // For an unknown number, the node's refusal says what to do.
    let before = known.map(|one| one.settings).unwrap_or_default();
    let settings = TelephoneSettings {
        always: forward(before.always, asked.always),
        busy: forward(before.busy, asked.busy),
        no_answer: forward(before.no_answer, asked.no_answer),
        no_answer_s: asked.after.unwrap_or(before.no_answer_s),
        do_not_disturb: asked
            .do_not_disturb
            .map_or(before.do_not_disturb, |turn| matches!(turn, OnOff::On)),
        voicemail: asked.voicemail.unwrap_or(before.voicemail),
        mobile_rings: asked.mobile_rings.map_or(before.mobile_rings, |turn| turn == OnOff::On),
    };
    let client = Client::new(&target.socket, &target.asking);
    let path = format!("/api/v1/telephones/{number}");
    let now: TelephoneAnswer = client
        .put_json(&path, &settings)
        .await
        .context(text!("未作更改", "nothing was changed"))?;
    show(target.asking.output, &now, line)
}

fn line(one: &TelephoneAnswer) -> String {
    let state = match (one.registered, one.in_call) {
        (_, true) => "in call",
        (true, false) => "idle",
        (false, false) => "offline",
    };
    let TelephoneSettings { always, busy, no_answer, no_answer_s, .. } = &one.settings;
    let mut rest = Vec::new();
    rest.extend(always.as_ref().map(|to| format!("{} → {to}", label!("全部转移", "always"))));
    rest.extend(busy.as_ref().map(|to| format!("{} → {to}", label!("遇忙", "busy"))));
    let no_answer = no_answer.as_ref();
    let after = paired(format!("{no_answer_s} 秒无应答"), format!("after {no_answer_s} s"));
    rest.extend(no_answer.map(|to| format!("{after} → {to}")));
    rest.extend(one.settings.do_not_disturb.then(|| label!("免打扰", "do not disturb").to_owned()));
    rest.extend(
        (!one.settings.mobile_rings)
            .then(|| label!("手机不同振", "mobile does not ring").to_owned()),
    );
    rest.extend(match one.settings.voicemail {
        VoicemailMode::Off => None,
        VoicemailMode::On => Some(label!("语音信箱", "voicemail").to_owned()),
        VoicemailMode::Sms => {
            Some(label!("语音信箱，短信通知", "voicemail with SMS notices").to_owned())
        }
    });
    let (number, name) = (&one.number, one.name.as_deref().unwrap_or("–"));
    format!("{number:<8} {state:<8} {name}  {}\n", rest.join("；"))
}
