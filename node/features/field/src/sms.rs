//! A field link by SMS. The record says only to whom it went.

use std::sync::Arc;
use std::time::Duration;

use tokio::time::timeout;
use weir_core::local_time::site_time;
use weir_guests::link::LinkToken;
use weir_guests::link::sms::{self, LinkSms, LinkSmsReply, LinkWords, SMS_OPTIONS};
use weir_http::problem::Problem;
use weir_model::id::{NodeId, PersonId, RecordId, RequestKey};
use weir_model::text;

use crate::link::Link;
use crate::problems;
use crate::record::LinkEvent;
use crate::state::FieldUnits;

const SMS_PER_LINK_MAX: usize = 10;
const TURN_TIMEOUT: Duration = Duration::from_secs(10);

weir_core::endpoint! {
    pub(crate) SmsEndpoint: LinkSms => LinkSmsReply, SMS_OPTIONS;
}

/// Sends for a site below. It declines a token that opens no link.
pub(crate) async fn answer(
    units: Arc<FieldUnits>,
    _: NodeId,
    sms: LinkSms,
) -> Option<LinkSmsReply> {
    let words = || async {
        let known = units.known().await.ok()?;
        let link = known.opened_by(sms.token).filter(|link| units.is_open(link))?;
        Some(units.words(link, sms.token))
    };
    sms::send_for_another(&units, &units.outlets, &sms, words).await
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
        let (token, directory) = (self.token_to_send(&link)?, self.directory());
        let person = link.terms.person.as_ref().and_then(|one| directory.people.get(one));
        let (sms, words) =
            (LinkSms { token, to: sms::number(to, person)?, key }, self.words(&link, token));
        let sent = sms::send::<SmsEndpoint>(self, &self.outlets, &words, &sms, &sms).await;
        let is_confirmed = sent.map_err(|why| sms::not_sent(&why))?;
        let mut change = link.change(LinkEvent::Texted { key, is_confirmed }, &directory);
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

    fn words(&self, link: &Link, token: LinkToken) -> LinkWords {
        let site = link.terms.site.clone();
        let until = site_time(&self.directory(), &site, link.terms.expires, "%-m月%-d日%H:%M");
        let plea = format!("请您回传现场画面，{until}前有效，请勿转发");
        LinkWords { site, plea, url: token.address(&link.terms.page) }
    }
}
