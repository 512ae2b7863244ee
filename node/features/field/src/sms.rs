//! A link by SMS. Many people may read a stored message, so this one is not stored: it goes
//! straight to the gateway of this site or of a centre above it, and the record says only to whom.

use std::sync::Arc;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::timeout;
use weir_core::clock_and_random::wall;
use weir_core::endpoint::{CallOptions, RequestError, call};
use weir_core::local_time::site_time;
use weir_http::problem::Problem;
use weir_messages::sms::{SmsOutcome, template};
use weir_model::directory::MessageChannel;
use weir_model::id::{NodeId, PersonId, RecordId, RequestKey};
use weir_model::{both, text};
use weir_outlets::{SmsText, SmsTopic};
use weir_transport::{Class, Urgency};

use crate::issuing::address;
use crate::link::Link;
use crate::problems;
use crate::record::LinkEvent;
use crate::state::FieldUnits;
use crate::token::LinkToken;

const SMS_PER_LINK_MAX: usize = 10;
const GATEWAY_TIMEOUT: Duration = Duration::from_secs(15);
/// For the link's issue to reach the centre that is asked to send it.
const ISSUE_TIMEOUT: Duration = Duration::from_secs(4);
const CENTRE_TIMEOUT: Duration = Duration::from_secs(24);
const TURN_TIMEOUT: Duration = Duration::from_secs(10);
const REASON_CHARS_MAX: usize = 600;
const NO_GATEWAY: &str = both!(
    "本站和能联系上的上级中心都没有短信网关",
    "neither this site nor a centre that it reaches has an SMS gateway"
);
const NO_TEMPLATE: &str = both!(
    "短信服务商的模板中没有一个容得下完整的链接",
    "none of the SMS provider's templates has room for a whole link"
);

/// The centre words the SMS from its own copy of the link, so it sends nothing else.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct LinkSms {
    pub(crate) token: LinkToken,
    pub(crate) to: String,
    pub(crate) key: RequestKey,
}

#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) enum LinkSmsReply {
    Sent,
    Unknown,
    NotSent(String),
    NoGateway,
}

weir_model::stored! {
    LinkSms, 160, 128, "field link for an SMS";
    LinkSmsReply, 161, 4 << 10, "reply about a field link's SMS";
}

weir_core::endpoint! {
    pub(crate) SmsEndpoint: LinkSms => LinkSmsReply,
        CallOptions::new(Class::Control, Urgency::Ordinary, CENTRE_TIMEOUT);
}

/// Sends for a site below. It declines a token that opens no link.
pub(crate) async fn answer(
    units: Arc<FieldUnits>,
    _: NodeId,
    sms: LinkSms,
) -> Option<LinkSmsReply> {
    MessageChannel::Sms.address(&sms.to).filter(|to| *to == sms.to)?;
    let mut changes = units.records.table().ok()?.changes();
    let arrived = async {
        loop {
            if let Some(link) = units.known().await.ok()?.opened_by(sms.token) {
                return Some(link.clone());
            }
            changes.changed().await.ok()?;
        }
    };
    let link = timeout(ISSUE_TIMEOUT, arrived).await.ok()??;
    let link = Some(link).filter(|link| units.is_open(link))?;
    Some(units.send_here(&link, &sms).await)
}

impl FieldUnits {
    pub(crate) async fn text(
        &self,
        id: RecordId,
        to: Option<&str>,
        key: RequestKey,
        who: Option<PersonId>,
    ) -> Result<(), Problem> {
        let _alone = timeout(TURN_TIMEOUT, self.texting.lock()).await.map_err(|_| {
            Problem::busy(text!(
                "另一条短信正在发送，请稍后再试",
                "another SMS is leaving; try again"
            ))
        })?;
        let link = self.read(id).await?.ok_or_else(|| problems::unknown(&id.to_string()))?;
        if link.record.texted.contains_key(&key) {
            return Ok(());
        }
        let sms = LinkSms { token: self.token_to_send(&link)?, to: self.number(&link, to)?, key };
        let is_confirmed = match self.send(&link, &sms).await {
            LinkSmsReply::Sent => true,
            LinkSmsReply::Unknown => false,
            LinkSmsReply::NotSent(why) => return Err(problems::not_texted(&why)),
            LinkSmsReply::NoGateway => return Err(problems::not_texted(NO_GATEWAY)),
        };
        let mut change = link.change(LinkEvent::Texted { key, is_confirmed }, &self.directory());
        change.texts.push(sms.to);
        self.records.write_or_log(change.by(who)).await;
        Ok(())
    }

    fn token_to_send(&self, link: &Link) -> Result<LinkToken, Problem> {
        let site = &link.issued.site;
        Err(problems::not_now(match self.token(link) {
            Some(token) if link.record.texted.len() < SMS_PER_LINK_MAX => return Ok(token),
            Some(_) => text!(
                "此链接已发过 {SMS_PER_LINK_MAX} 条短信；请签发新的链接",
                "this link was sent {SMS_PER_LINK_MAX} times; issue a new one"
            ),
            None if self.is_open(link) => text!(
                "此链接由 {site} 的另一节点签发；请在那里发送，或签发新的链接",
                "another node, at {site}, has issued this link; send it there, or issue a new one"
            ),
            None => text!("此链接已失效；请签发新的链接", "this link has ended; issue a new one"),
        }))
    }

    fn number(&self, link: &Link, typed: Option<&str>) -> Result<String, Problem> {
        let directory = self.directory();
        let person = link.terms.person.as_ref().and_then(|one| directory.people.get(one));
        let own = person.and_then(|one| one.contacts.sms.as_ref().or(one.contacts.mobile.as_ref()));
        let number = typed.filter(|typed| !typed.trim().is_empty()).or(own.map(String::as_str));
        number.and_then(|number| MessageChannel::Sms.address(number)).ok_or_else(|| {
            Problem::bad_request(text!(
                "请填写一个手机号码",
                "give one mobile number to send it to"
            ))
        })
    }

    /// The next site is asked only if the SMS has surely not left.
    async fn send(&self, link: &Link, sms: &LinkSms) -> LinkSmsReply {
        let mut reply = self.send_here(link, sms).await;
        for centre in self.directory().chain_of_command(&self.sites.own).into_iter().skip(1) {
            if matches!(reply, LinkSmsReply::Sent | LinkSmsReply::Unknown) {
                break;
            }
            let peer = self.sites.peer_of(&centre).filter(|peer| self.sites.is_reachable(*peer));
            let Some(peer) = peer else { continue };
            match call::<SmsEndpoint>(&self.link, peer, sms).await {
                Err(RequestError::Link(error)) if !error.surely_not_processed() => {
                    reply = LinkSmsReply::Unknown;
                }
                Ok(LinkSmsReply::NoGateway) | Err(_) => {}
                Ok(answered) => reply = answered,
            }
        }
        reply
    }

    async fn send_here(&self, link: &Link, sms: &LinkSms) -> LinkSmsReply {
        let Some(gateway) = self.outlets.sms() else { return LinkSmsReply::NoGateway };
        let (directory, topic) = (self.directory(), SmsTopic::Message);
        let (site, time) = template::origin(&directory, &link.terms.site, wall());
        let until = site_time(&directory, &link.terms.site, link.terms.expires, "%-m月%-d日%H:%M");
        let url = address(link, sms.token);
        let text = format!("{site}请您回传现场画面，{until}前有效，请勿转发：{url}");
        let (whole, key) =
            (SmsText { to: &sms.to, text: &text, topic, site, time: &time }, sms.key);
        // A link that a template has shortened or split opens nothing.
        if !gateway.keeps_whole(&whole, &url) {
            return LinkSmsReply::NotSent(NO_TEMPLATE.to_owned());
        }
        match timeout(GATEWAY_TIMEOUT, gateway.send(&whole, &key.to_string())).await {
            Ok((SmsOutcome::Accepted, _)) => LinkSmsReply::Sent,
            Ok((SmsOutcome::Refused(why) | SmsOutcome::NotTaken(why), _)) => {
                LinkSmsReply::NotSent(why.chars().take(REASON_CHARS_MAX).collect())
            }
            Ok((SmsOutcome::Unknown(_) | SmsOutcome::NeverCame, _)) | Err(_) => {
                LinkSmsReply::Unknown
            }
        }
    }
}
