//! A link by SMS. Many people may read a stored message, so this one is not stored: it goes
//! straight to the gateway of this site or of a centre above it.

use std::time::Duration;

use axum::http::StatusCode;
use serde::{Deserialize, Serialize};
use tokio::time::timeout;
use weir_core::clock_and_random::wall;
use weir_core::endpoint::{CallOptions, Endpoint, RequestError, call};
use weir_core::state::Core;
use weir_http::problem::Problem;
use weir_messages::outlets::site::SiteOutlets;
use weir_messages::sms::{SmsOutcome, template};
use weir_model::directory::{MessageChannel, Person};
use weir_model::id::{RequestKey, SiteId};
use weir_model::{Text, both, text};
use weir_outlets::{SmsText, SmsTopic};
use weir_transport::{Class, Urgency};

use super::LinkToken;

const GATEWAY_TIMEOUT: Duration = Duration::from_secs(15);
/// For the link's issue to reach the centre that is asked to send it.
const ISSUE_TIMEOUT: Duration = Duration::from_secs(4);
const CENTRE_TIMEOUT: Duration = Duration::from_secs(24);
const REASON_CHARS_MAX: usize = 600;
const NO_GATEWAY: &str = both!(
    "本站和能联系上的上级中心都没有短信网关",
    "neither this site nor a centre that it reaches has an SMS gateway"
);
const NO_TEMPLATE: &str = both!(
    "短信服务商的模板中没有一个容得下完整的链接",
    "none of the SMS provider's templates has room for a whole link"
);

/// For the endpoint by which a kind of link asks a centre.
pub const SMS_OPTIONS: CallOptions =
    CallOptions::new(Class::Control, Urgency::Ordinary, CENTRE_TIMEOUT);

/// The centre words the SMS from its own copy of the link, so it sends nothing else.
#[derive(Debug, Serialize, Deserialize)]
pub struct LinkSms {
    pub token: LinkToken,
    pub to: String,
    pub key: RequestKey,
}

#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LinkSmsReply {
    Sent,
    Unknown,
    NotSent(String),
    NoGateway,
}

weir_model::stored! {
    LinkSms, 160, 128, "link for an SMS";
    LinkSmsReply, 161, 4 << 10, "reply about a link's SMS";
}

/// The SMS is the site's name, the plea and the address.
pub struct LinkWords {
    pub site: SiteId,
    pub plea: String,
    pub url: String,
}

/// The number that was typed, or else the person's.
pub fn number(typed: Option<&str>, person: Option<&Person>) -> Result<String, Problem> {
    let own = person.and_then(|one| one.contacts.sms.as_ref().or(one.contacts.mobile.as_ref()));
    let number = typed.filter(|typed| !typed.trim().is_empty()).or(own.map(String::as_str));
    number.and_then(|number| MessageChannel::Sms.address(number)).ok_or_else(|| {
        Problem::bad_request(text!("请填写一个手机号码", "give one mobile number to send it to"))
    })
}

pub fn not_sent(why: &str) -> Problem {
    let why = Text::read(why);
    let detail = text!(
        "短信未发出：{why}；请改用二维码，或稍后再试",
        "the SMS was not sent: {why}; use the QR code, or try again later"
    );
    Problem::new(StatusCode::CONFLICT, "sms-not-sent", text!("短信未发出", "not sent"), detail)
}

/// Returns whether a gateway has confirmed it, or why it has surely not left. Only in that case is
/// the next centre asked, with `request`.
pub async fn send<E: Endpoint<Reply = LinkSmsReply>>(
    core: &Core,
    outlets: &SiteOutlets,
    words: &LinkWords,
    sms: &LinkSms,
    request: &E::Request,
) -> Result<bool, String> {
    let mut reply = send_here(core, outlets, words, sms).await;
    for centre in core.directory().chain_of_command(&core.sites.own).into_iter().skip(1) {
        if matches!(reply, LinkSmsReply::Sent | LinkSmsReply::Unknown) {
            break;
        }
        let peer = core.sites.peer_of(&centre).filter(|peer| core.sites.is_reachable(*peer));
        let Some(peer) = peer else { continue };
        match call::<E>(&core.link, peer, request).await {
            Err(RequestError::Link(error)) if !error.surely_not_processed() => {
                reply = LinkSmsReply::Unknown;
            }
            Ok(LinkSmsReply::NoGateway) | Err(_) => {}
            Ok(answered) => reply = answered,
        }
    }
    match reply {
        LinkSmsReply::Sent => Ok(true),
        LinkSmsReply::Unknown => Ok(false),
        LinkSmsReply::NotSent(why) => Err(why),
        LinkSmsReply::NoGateway => Err(NO_GATEWAY.to_owned()),
    }
}

/// Sends for a site below. `words` has none unless the token opens a link; it is asked again as
/// facts arrive, for a few seconds.
pub async fn send_for_another<F: Future<Output = Option<LinkWords>>>(
    core: &Core,
    outlets: &SiteOutlets,
    sms: &LinkSms,
    words: impl Fn() -> F,
) -> Option<LinkSmsReply> {
    MessageChannel::Sms.address(&sms.to).filter(|to| *to == sms.to)?;
    let mut changes = core.records.table().ok()?.changes();
    let arrived = async {
        loop {
            if let Some(words) = words().await {
                return Some(words);
            }
            changes.changed().await.ok()?;
        }
    };
    let words = timeout(ISSUE_TIMEOUT, arrived).await.ok()??;
    Some(send_here(core, outlets, &words, sms).await)
}

async fn send_here(
    core: &Core,
    outlets: &SiteOutlets,
    LinkWords { site, plea, url }: &LinkWords,
    sms: &LinkSms,
) -> LinkSmsReply {
    let Some(gateway) = outlets.sms() else { return LinkSmsReply::NoGateway };
    let (directory, topic) = (core.directory(), SmsTopic::Message);
    let (site, time) = template::origin(&directory, site, wall());
    let text = format!("{site}{plea}：{url}");
    let whole = SmsText { to: &sms.to, text: &text, topic, site, time: &time };
    // A link that a template has shortened or split opens nothing.
    if !gateway.keeps_whole(&whole, url) {
        return LinkSmsReply::NotSent(NO_TEMPLATE.to_owned());
    }
    match timeout(GATEWAY_TIMEOUT, gateway.send(&whole, &sms.key.to_string())).await {
        Ok((SmsOutcome::Accepted, _)) => LinkSmsReply::Sent,
        Ok((SmsOutcome::Refused(why) | SmsOutcome::NotTaken(why), _)) => {
            LinkSmsReply::NotSent(why.chars().take(REASON_CHARS_MAX).collect())
        }
        Ok((SmsOutcome::Unknown(_) | SmsOutcome::NeverCame, _)) | Err(_) => LinkSmsReply::Unknown,
    }
}
