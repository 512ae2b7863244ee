//! `weir voicemail`: messages in the mailboxes of this site.

use anyhow::{Context, Result};
use chrono::{DateTime, Local};
use weir_http::cli::client::Client;
use weir_http::cli::output::{show, show_saved};
use weir_http::tr;
use weir_model::text;

use super::voicemail_args::VoicemailCommand;
use crate::api::voicemail::{VoiceMessageAnswer, VoiceMessagesAnswer};

pub async fn run(command: VoicemailCommand) -> Result<()> {
    match command {
        VoicemailCommand::List { target } => {
            let client = Client::new(&target.socket, &target.asking);
            let all: VoiceMessagesAnswer = client.get("/api/v1/voicemail").await?;
            show(target.asking.output, &all, |all| match all.messages.is_empty() {
                true => tr!("没有留言", "no messages"),
                false => all.messages.iter().map(line).collect(),
            })
        }
        VoicemailCommand::Save { target, id, file } => {
            let client = Client::new(&target.socket, &target.asking);
            let sound = client.bytes(&format!("/api/v1/voicemail/{id}/sound")).await?;
            std::fs::write(&file, sound).with_context(|| {
                text!([("无法写入", "cannot write"), " {file}"], file = file.display())
            })?;
            show_saved(target.asking.output, &file);
            Ok(())
        }
        VoicemailCommand::Remove { target, id } => {
            let client = Client::new(&target.socket, &target.asking);
            let removed: VoiceMessageAnswer =
                client.delete(&format!("/api/v1/voicemail/{id}")).await?;
            show(target.asking.output, &removed, |one| {
                tr!([("已删除", "removed"), " {line}"], line = line(one))
            })
        }
    }
}

fn line(one: &VoiceMessageAnswer) -> String {
    let VoiceMessageAnswer { id, mailbox, from, name, left_unix_ms, seconds, heard } = one;
    let at = i64::try_from(*left_unix_ms).ok().and_then(DateTime::from_timestamp_millis);
    let at = at.map(|at| at.with_timezone(&Local).format("%m-%d %H:%M").to_string());
    let at = at.unwrap_or_default();
    let (state, name) = (if *heard { "heard" } else { "new" }, name.as_deref().unwrap_or("–"));
    format!("{id}  {at}  {mailbox:<8} {state:<6} {seconds:>3} s  {from} {name}\n")
}
