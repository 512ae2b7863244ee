//! Issuing a link, showing its address again, and revoking it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::clock_and_random::wall;
use weir_core::config::console_url::ConsoleUrl;
use weir_core::records::RecordChange;
use weir_guests::{EdgeEntrance, Guests};
use weir_http::guest::base_path;
use weir_http::input::{known_site, limited};
use weir_http::problem::Problem;
use weir_model::directory::Directory;
use weir_model::id::{PersonId, RecordId, WallMs};
use weir_model::text;

use crate::link::{Link, told};
use crate::links::FieldLinks;
use crate::problems;
use crate::record::{LinkEvent, LinkRecord, LinkTerms, LinkWay};
use crate::token::LinkToken;

const DEFAULT_MINUTES: u32 = 12 * 60;
const MINUTES_MAX: u32 = 7 * 24 * 60;
const NAME_CHARS_MAX: usize = 40;
/// Links that have not expired, also revoked ones.
const UNEXPIRED_MAX: usize = 1_000;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "FieldLinkRequest")]
pub struct IssueRequest {
    /// For which the unit works.
    pub site: String,
    /// What the unit is called; by default the person's name.
    pub name: Option<String>,
    /// Somebody of the directory. The link is void once they leave it.
    pub person: Option<String>,
    pub way: LinkWay,
    /// 720 by default, and at most 10080.
    pub minutes: Option<u32>,
    /// For `wifi`: `https://HOST` as the mobile reaches this node; by default `console_url`.
    pub origin: Option<String>,
}

impl IssueRequest {
    fn holder(&self, directory: &Directory) -> Result<(String, Option<PersonId>), Problem> {
        let find = |id: &str| directory.people.get(id).ok_or_else(|| Problem::person_unknown(id));
        let person = self.person.as_deref().map(find).transpose()?;
        let typed = self.name.as_deref().filter(|name| !name.trim().is_empty());
        let name = match (typed, person) {
            (None, Some(person)) => person.name.chars().take(NAME_CHARS_MAX).collect(),
            _ => typed.unwrap_or_default().replace(char::is_control, " "),
        };
        Ok((limited("name", &name, 1, NAME_CHARS_MAX)?, person.map(|one| one.id.clone())))
    }

    fn lasts_ms(&self) -> Result<u64, Problem> {
        match self.minutes.unwrap_or(DEFAULT_MINUTES) {
            minutes @ 1..=MINUTES_MAX => Ok(u64::from(minutes) * 60_000),
            _ => Err(Problem::bad_request(text!(
                "有效期须为 1 分钟至 7 天",
                "a link lasts from 1 minute to 7 days"
            ))),
        }
    }
}

impl FieldLinks {
    /// Returns the link's address. A repeat with the same `id` changes nothing; it returns `None`
    /// if another node has issued the link. A link through an edge needs `guests`.
    pub async fn issue(
        &self,
        id: RecordId,
        request: &IssueRequest,
        who: Option<PersonId>,
        guests: Option<&Guests>,
    ) -> Result<Option<String>, Problem> {
        if let Some(link) = self.read(id).await? {
            return Ok(self.address(&link));
        }
        let directory = self.directory();
        let site = known_site(&directory, &request.site)?;
        let ((name, person), lasts_ms) = (request.holder(&directory)?, request.lasts_ms()?);
        let EdgeEntrance { site: served_by, url } = match (request.way, guests) {
            (LinkWay::Wifi, _) => Some(self.wifi_entrance(request.origin.clone())?),
            (LinkWay::Edge, Some(guests)) => guests.entrance(&site).await,
            (LinkWay::Edge, None) => None,
        }
        .ok_or_else(|| problems::no_edge(&site))?;

        let _alone = self.writing.lock().await;
        if self.read(id).await?.is_none() {
            self.check_room().await?;
            let (expires, page) = (wall().plus_ms(lasts_ms), url + "field");
            let (token_hash, way) = (self.derive(id, expires).hash(), request.way);
            let told = told([&self.sites.own, &site, &served_by], &directory);
            let terms = LinkTerms { site, served_by, way, page, person, expires, token_hash };
            let mut change = RecordChange::<LinkRecord>::new(id, LinkEvent::Issued { terms });
            (change.header.listed, change.texts) = (Some(expires), vec![name]);
            self.records.try_write_for_site(change.by(who).to(told), &self.sites).await?;
        }
        Ok(self.read(id).await?.and_then(|link| self.address(&link)))
    }

    fn wifi_entrance(&self, origin: Option<String>) -> Result<EdgeEntrance, Problem> {
        let typed = origin.map(ConsoleUrl::try_from).transpose().map_err(Problem::bad_request)?;
        let origin = typed.or_else(|| ConsoleUrl::of(&self.config)).ok_or_else(|| {
            Problem::bad_request(text!(
                "不知道手机用什么地址访问本节点；请给出 origin，或在节点文件中写明 console_url",
                "it is not known how mobiles reach this node; give an origin, or set console_url \
                 in the node's file"
            ))
        })?;
        let site = self.sites.own.clone();
        Ok(EdgeEntrance { url: origin.0 + &base_path(&site), site })
    }

    async fn check_room(&self) -> Result<(), Problem> {
        let (known, now) = (self.known().await?, wall());
        if known.all.values().filter(|link| link.terms.expires > now).count() < UNEXPIRED_MAX {
            return Ok(());
        }
        Err(problems::not_now(text!(
            "未到期的单兵链接已有 {UNEXPIRED_MAX} 个；请沿用已有的，或等其到期",
            "{UNEXPIRED_MAX} field links have not run out yet; use one of them, or wait"
        )))
    }

    fn derive(&self, id: RecordId, expires: WallMs) -> LinkToken {
        LinkToken::derive(id, expires, |message| self.identity.sign(message))
    }

    /// `None`: the link is not open, or another node has issued it.
    pub(crate) fn token(&self, link: &Link) -> Option<LinkToken> {
        let token = self.derive(link.unit.id, link.terms.expires);
        (token.hash() == link.terms.token_hash && self.is_open(link)).then_some(token)
    }

    pub(crate) fn address(&self, link: &Link) -> Option<String> {
        self.token(link).map(|token| address(link, token))
    }

    /// An expired link is revoked too, since it may still deliver what was queued.
    pub(crate) async fn revoke(&self, id: RecordId, who: Option<PersonId>) -> Result<(), Problem> {
        let _alone = self.writing.lock().await;
        if let Some(link) = self.read(id).await?.filter(|link| link.record.revoked.is_none()) {
            let change = link.change(LinkEvent::Revoked, &self.directory()).by(who);
            self.records.try_write_for_site(change, &self.sites).await?;
        }
        Ok(())
    }
}

/// Browsers send a fragment to no server, so the token reaches no log on the way.
pub(crate) fn address(link: &Link, token: LinkToken) -> String {
    format!("{}#{}", link.terms.page, token.reveal())
}
