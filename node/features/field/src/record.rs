//! A link as a record, and its lines in the journal.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};
use weir_core::fact_text::context::{Context, EventNames, message};
use weir_core::fact_text::records::texts;
use weir_core::records::kind::{AfterLostDisk, Declaration, RecordKind};
use weir_core::records::searched::{FactKind, Searched};
use weir_guests::link::LinkWay;
use weir_model::cluster::refusal::BilingualText;
use weir_model::format::THIRD_LEVEL;
use weir_model::id::{Hash, NodeId, PersonId, RequestKey, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};

/// How long after its expiry a link still delivers what was queued.
pub(crate) const LATE_MS_MAX: u64 = 24 * 3_600_000;

pub const RECORDS: &[RecordKind] = &[&LINK];

const LINK: Declaration<LinkRecord> = Declaration {
    lists_open: false,
    sentence,
    searched: Searched::under(FactKind::Picture),
    // The lost disk may have held its revocation.
    after_lost_disk: AfterLostDisk::Confirm {
        lasts: LinkRecord::may_deliver,
        concerns: |link, site, _| link.sites().is_some_and(|all| all.contains(&site)),
    },
};

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct LinkTerms {
    /// For which the unit works.
    pub(crate) site: SiteId,
    pub(crate) served_by: SiteId,
    pub(crate) way: LinkWay,
    /// The page's address, without the token.
    pub(crate) page: String,
    pub(crate) person: Option<PersonId>,
    pub(crate) expires: WallMs,
    pub(crate) token_hash: Hash,
    /// A node with an older directory cannot tell whether its person or site has left.
    #[serde(default)]
    pub(crate) directory_version: u64,
    /// The last node that had joined. No disk that was replaced until then held anything of it.
    pub(crate) newest_node: Option<NodeId>,
}

/// The first text of each fact is the unit's name.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub(crate) enum LinkEvent {
    Issued {
        terms: LinkTerms,
    },
    /// The second text is the number.
    Texted {
        key: RequestKey,
        is_confirmed: bool,
    },
    /// The unit sends, for the first time or after a pause.
    Began,
    Revoked,
    /// The serving site has heard of a revocation at another site.
    Closed,
    /// Its person or site has left the directory. A new entry with that id does not inherit it.
    Voided,
}

pub(crate) type LinkEntry = RecordEntry<LinkEvent>;

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct LinkRecord {
    pub(crate) issued: Option<LinkEntry>,
    pub(crate) texted: BTreeMap<RequestKey, LinkEntry>,
    pub(crate) began: Option<WallMs>,
    pub(crate) revoked: Option<LinkEntry>,
    pub(crate) is_closed: bool,
    pub(crate) is_voided: bool,
}

impl LinkRecord {
    fn terms(&self) -> Option<&LinkTerms> {
        let LinkEvent::Issued { terms } = &self.issued.as_ref()?.event else { return None };
        Some(terms)
    }

    fn sites(&self) -> Option<[&SiteId; 3]> {
        let (issued, terms) = self.issued.as_ref().zip(self.terms())?;
        Some([&issued.site, &terms.site, &terms.served_by])
    }

    /// Whether nothing on record keeps it from delivering what was queued.
    pub(crate) fn may_deliver(&self, now: WallMs) -> bool {
        let has_ended = self.revoked.is_some() || self.is_closed || self.is_voided;
        !has_ended && self.terms().is_some_and(|terms| now.since(terms.expires) < LATE_MS_MAX)
    }
}

fn is_first(new: &LinkEntry, old: Option<&LinkEntry>) -> bool {
    old.is_none_or(|old| (new.at, new.node) < (old.at, old.node))
}

impl RecordState for LinkRecord {
    const KIND: &'static str = "field_link";
    type Event = LinkEvent;

    fn fold(&mut self, entry: LinkEntry) {
        match entry.event {
            LinkEvent::Issued { .. } if is_first(&entry, self.issued.as_ref()) => {
                self.issued = Some(entry);
            }
            LinkEvent::Texted { key, .. } if is_first(&entry, self.texted.get(&key)) => {
                self.texted.insert(key, entry);
            }
            LinkEvent::Revoked if is_first(&entry, self.revoked.as_ref()) => {
                self.revoked = Some(entry);
            }
            LinkEvent::Began => self.began = self.began.max(Some(entry.at)),
            LinkEvent::Closed => self.is_closed = true,
            LinkEvent::Voided => self.is_voided = true,
            LinkEvent::Issued { .. } | LinkEvent::Texted { .. } | LinkEvent::Revoked => {}
        }
    }

    fn is_open(&self) -> bool {
        false
    }

    fn level(_: &LinkEvent) -> u8 {
        THIRD_LEVEL
    }
}

fn sentence(
    entry: &LinkEntry,
    about: &Context<'_>,
    EventNames { who, .. }: &EventNames,
) -> BilingualText {
    let ([name, to], BilingualText { zh, en }) = (texts(entry), who);
    match &entry.event {
        LinkEvent::Issued { terms } => {
            let site = about.site(&terms.site);
            let minutes = terms.expires.since(entry.at).div_ceil(60_000);
            let (lasts_zh, lasts_en) = match minutes % 60 {
                0 => (format!("{} 小时", minutes / 60), format!("{} h", minutes / 60)),
                _ => (format!("{minutes} 分钟"), format!("{minutes} min")),
            };
            message(
                format!("{zh}为{}签发单兵链接：{name}，{lasts_zh}内有效", site.zh),
                format!("{en} issues a field link for {} to {name}, for {lasts_en}", site.en),
            )
        }
        LinkEvent::Texted { is_confirmed, .. } => {
            let doubt =
                if *is_confirmed { ["", ""] } else { ["（未确认）", " (unconfirmed)"] };
            message(
                format!("{zh}把 {name} 的单兵链接用短信发给 {to}{}", doubt[0]),
                format!("{en} sends the field link of {name} by SMS to {to}{}", doubt[1]),
            )
        }
        LinkEvent::Began => {
            message(format!("单兵 {name} 开始回传"), format!("field unit {name} begins to send"))
        }
        LinkEvent::Revoked => message(
            format!("{zh}撤销 {name} 的单兵链接"),
            format!("{en} revokes the field link of {name}"),
        ),
        LinkEvent::Closed => message(
            format!("{name} 的单兵链接已在接入站点失效"),
            format!("the serving site has closed the field link of {name}"),
        ),
        LinkEvent::Voided => message(
            format!("{name} 的单兵链接作废：其人员或站点已不在目录中"),
            format!("the field link of {name} is void: its person or site has left the directory"),
        ),
    }
}
