//! `weir message`.

use anyhow::Result;
use serde::Serialize;
use weir_core::local_time;
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::{paired, show};
use weir_http::cli::target::Target;
use weir_http::{label, tr};
use weir_model::directory::Keyword;
use weir_rules::message::DeliveryState;

use super::message_args::{MessageCommand, MessageOptions, OneMessage};
use crate::api::messages::answer::{DeliveryAnswer, MessageAnswer, MessagesAnswer};
use crate::api::messages::{MessageRequest, ResendRequest};
use crate::records::messages::{report, state};

const MESSAGES: &str = "/api/v1/messages";

fn client(target: &Target) -> Client<'_> {
    Client::new(&target.socket, &target.asking)
}

async fn post(target: &Target, path: &str, body: &impl Serialize) -> Result<()> {
    show(target.asking.output, &client(target).post(path, body).await?, details)
}

impl OneMessage {
    fn path(&self, rest: &str) -> String {
        format!("{MESSAGES}/{}{rest}", escaped(&self.id))
    }
}

pub async fn run(command: MessageCommand) -> Result<()> {
    match command {
        MessageCommand::List { target } => {
            let all: MessagesAnswer = client(&target).get(MESSAGES).await?;
            show(target.asking.output, &all, |all| match all.messages.is_empty() {
                true => tr!("没有消息", "no messages"),
                false => all.messages.iter().map(line).collect(),
            })
        }
        MessageCommand::Show(one) => {
            show(one.target.asking.output, &client(&one.target).get(&one.path("")).await?, details)
        }
        MessageCommand::Send(MessageOptions {
            target,
            text,
            to,
            subject,
            template,
            order,
            expires_in,
        }) => {
            let [subject, text] = [subject, text].map(Option::unwrap_or_default);
            let request =
                MessageRequest { to, subject, text, template, order, expires_in_s: expires_in };
            post(&target, MESSAGES, &request).await
        }
        MessageCommand::Cancel(one) => post(&one.target, &one.path("/cancel"), &()).await,
        MessageCommand::Resend { message, addressees } => {
            post(&message.target, &message.path("/resend"), &ResendRequest { addressees }).await
        }
    }
}

fn line(message: &MessageAnswer) -> String {
    let MessageAnswer { id, site, subject, .. } = message;
    let counts = message.counts.iter().map(|(one, count)| {
        let (zh, en) = state(*one);
        match (one, message.delivered) {
            (DeliveryState::Sent, delivered @ 1..) => {
                format!(
                    "{} {count} ({} {delivered})",
                    paired(zh, en),
                    label!("已送达", "delivered")
                )
            }
            _ => format!("{} {count}", paired(zh, en)),
        }
    });
    let (time, counts) = (local_time::shown(message.written.at_ms), counts.collect::<Vec<_>>());
    format!("{id}  {time}  {site}  {subject}\n  {}\n", counts.join(", "))
}

fn details(message: &MessageAnswer) -> String {
    let each = message.addressees.iter().map(|one| {
        let DeliveryAnswer { index, channel, name, address, site, reason, .. } = one;
        let (zh, en) = one.report.map_or(state(one.state), report);
        let late = if one.is_late { label!(" ", ("延迟", "late")) } else { "" };
        let row = format!(
            "{index:>4}  {}  {name} {address}  {}{late}  {site}  {reason}",
            paired(channel.zh(), channel),
            paired(zh, en)
        );
        format!("{}\n", row.trim_end())
    });
    [line(message), format!("{}\n", message.text)].into_iter().chain(each).collect()
}
