//! A link as the API shows it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::fact_text::records::texts;
use weir_guests::link::LinkWay;
use weir_http::problem::Problem;
use weir_http::signed_by::SignedBy;
use weir_model::directory::{Directory, Person};
use weir_model::id::{CameraId, PersonId, RecordId, SiteId, WallMs};
use weir_model::record::RecordState;

use crate::link::{Link, LinkState};
use crate::links::FieldLinks;
use crate::presence::{Presence, published};
use crate::record::{LinkEntry, LinkEvent, LinkRecord};

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FieldLink {
    pub(crate) id: RecordId,
    /// The unit's id among the cameras.
    pub(crate) source: CameraId,
    pub(crate) name: String,
    pub(crate) person: Option<PersonId>,
    /// For which the unit works.
    pub(crate) site: SiteId,
    pub(crate) served_by: SiteId,
    pub(crate) way: LinkWay,
    pub(crate) state: LinkState,
    pub(crate) issued: SignedBy,
    pub(crate) issued_at: SiteId,
    pub(crate) expires_ms: u64,
    pub(crate) revoked: Option<SignedBy>,
    /// The serving site is not known to have the link's issue, or its revocation.
    pub(crate) is_undelivered: bool,
    /// The secret address of one open link, at the node that issued it, for who may issue it.
    pub(crate) url: Option<String>,
    /// The oldest first.
    pub(crate) texts: Vec<FieldLinkSms>,
    /// When the unit last began to send.
    pub(crate) began_ms: Option<u64>,
    /// Absent when the link is not open, or the serving site has not answered.
    pub(crate) live: Option<FieldUnitLive>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FieldLinkSms {
    pub(crate) to: String,
    pub(crate) outcome: FieldLinkSmsOutcome,
    pub(crate) sent: SignedBy,
}

#[derive(Debug, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "snake_case")]
pub(crate) enum FieldLinkSmsOutcome {
    Sent,
    Unknown,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FieldUnitLive {
    pub(crate) is_sending: bool,
    pub(crate) is_talking: bool,
    /// Since its page was last heard, to some seconds. Absent if it has not been.
    pub(crate) seen_age_ms: Option<u64>,
    pub(crate) position: Option<FieldUnitPosition>,
}

/// WGS-84.
#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct FieldUnitPosition {
    pub(crate) lat: f64,
    pub(crate) lon: f64,
    pub(crate) accuracy_m: f64,
    pub(crate) age_ms: u64,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "FieldLinks")]
pub(crate) struct FieldLinkList {
    pub(crate) now_ms: u64,
    /// Open ones first, then those that expired within 7 days; among each the newest first.
    pub(crate) links: Vec<FieldLink>,
}

fn live((presence, now): (Presence, WallMs)) -> FieldUnitLive {
    FieldUnitLive {
        is_sending: presence.is_sending,
        is_talking: presence.is_talking,
        seen_age_ms: presence.seen_ms.map(|seen| now.since(WallMs(seen))),
        position: presence.position.map(|one| FieldUnitPosition {
            lat: one.lat,
            lon: one.lon,
            accuracy_m: one.accuracy_m,
            age_ms: now.since(WallMs(one.at_ms)),
        }),
    }
}

/// As with trackers, administrators and auditors have no need to know where people are.
fn may_locate(directory: &Directory, who: Option<&PersonId>, link: &Link) -> bool {
    let watches =
        |one: &Person| one.is_viewer() || one.roles.iter().any(|held| held.role.commands());
    who.is_none_or(|who| {
        link.terms.person.as_ref() == Some(who) || directory.people.get(who).is_some_and(watches)
    })
}

impl FieldLinks {
    /// Asks the serving sites what these units are doing.
    pub(crate) async fn watch_units(&self, links: &[&Link]) {
        let is_heard = |site: &SiteId| *site != self.sites.own && self.sites.reaches(site);
        let far = links.iter().filter(|one| is_heard(&one.terms.served_by) && self.is_open(one));
        let far = far.map(|one| (&one.terms.served_by, one.unit.id)).collect();
        self.presences.watch(&self.live, far).await;
    }

    /// It has no address. `who` asks; `None` is the administrator at the node's socket.
    pub(crate) async fn answer(
        &self,
        link: &Link,
        who: Option<&PersonId>,
    ) -> Result<FieldLink, Problem> {
        let (directory, state) = (self.directory(), self.judge(|at| link.state(at)));
        let (id, served_by) = (link.unit.id, &link.terms.served_by);
        let is_own = *served_by == self.sites.own;
        let is_undelivered = match state {
            _ if is_own => false,
            LinkState::Open => {
                self.records.table()?.is_undelivered(LinkRecord::KIND, id, served_by).await?
            }
            _ => link.awaits_closing(),
        };
        let signed = |entry: &LinkEntry| SignedBy::new(&directory, entry.at, entry.who.as_ref());
        let sms = |entry: &LinkEntry| FieldLinkSms {
            to: texts(entry)[1].to_owned(),
            outcome: match entry.event {
                LinkEvent::Texted { is_confirmed: true, .. } => FieldLinkSmsOutcome::Sent,
                _ => FieldLinkSmsOutcome::Unknown,
            },
            sent: signed(entry),
        };
        let mut texts: Vec<_> = link.record.texted.values().map(sms).collect();
        texts.sort_by_key(|one| one.sent.at_ms);
        let presence = match is_own {
            // A node that stands by hears no unit.
            true if !self.sites.has_devices() => None,
            true => Some((self.presences.get(id), self.judge(|at| at.now))),
            false => published(&self.live, served_by, id),
        };
        let presence = presence.map(|(presence, now)| {
            let position = presence.position.filter(|_| may_locate(&directory, who, link));
            (Presence { position, ..presence }, now)
        });
        Ok(FieldLink {
            id,
            source: link.unit.source.clone(),
            name: link.unit.name.clone(),
            person: link.terms.person.clone(),
            site: link.terms.site.clone(),
            served_by: served_by.clone(),
            way: link.terms.way,
            state,
            issued: signed(&link.issued),
            issued_at: link.issued.site.clone(),
            expires_ms: link.terms.expires.0,
            revoked: link.record.revoked.as_ref().map(signed),
            is_undelivered,
            url: None,
            texts,
            began_ms: link.record.began.map(|at| at.0),
            live: presence.filter(|_| state == LinkState::Open).map(live),
        })
    }
}
