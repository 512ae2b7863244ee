//! What groups, queues and menus have in common: a number that is no telephone's, hours, and others
//! who are called in their place.

use super::extension::check_number;
use super::fault::{Findings, fault};
use super::fax_number::FaxNumber;
use super::menu::Menu;
use super::number::plain;
use super::numbering::is_number;
use super::queue::CallQueue;
use super::record::Directory;
use super::reference::RecordRef;
use super::resource_body::ResourceBody;
use super::ring_group::RingGroup;
use super::{Radio, TalkGroup};
use crate::id::{Extension, ResourceName, SiteId};

pub(super) fn is_dialable(text: &str) -> bool {
    let digits = plain(text);
    is_number(digits.strip_prefix('+').unwrap_or(&digits))
}

/// `next` is called in the place of `own`.
pub(super) fn check_follower(key: &str, next: Option<&str>, own: &str, found: &mut Findings<'_>) {
    if let Some(next) = next.filter(|next| !is_dialable(next) || plain(next) == own) {
        let fault = fault!(
            BadValue,
            "{next:?} 不能接在 {own} 之后",
            "{next:?} cannot follow {own}",
            "写另一个号码，例如 \"5001\"",
            "write another number, such as \"5001\"",
        );
        found.add(key, fault);
    }
}

impl Directory {
    /// Whether the node answers this number itself, at whichever site it is dialled.
    pub fn is_queue_or_menu(&self, number: &str) -> bool {
        [CallQueue::KIND, Menu::KIND].into_iter().any(|kind| self.sharer(kind, number).is_some())
    }

    fn sharer(&self, kind: &str, number: &str) -> Option<RecordRef> {
        let name = ResourceName::new(format!("{kind}/{number}")).ok()?;
        self.resources.contains_key(&name).then_some(RecordRef::Resource(name))
    }

    /// What the directory gives this number to, beside a record of this kind.
    fn owner_of(&self, number: &Extension, own_kind: &str) -> Option<RecordRef> {
        let kinds = [RingGroup::KIND, CallQueue::KIND, Menu::KIND, FaxNumber::KIND]
            .into_iter()
            .chain([Radio::KIND, TalkGroup::KIND]);
        let mut others = kinds.filter(|kind| *kind != own_kind);
        (self.endpoint(number).map(|one| one.reference()))
            .or_else(|| self.room_at(number.as_str()).map(RecordRef::Site))
            .or_else(|| others.find_map(|kind| self.sharer(kind, number.as_str())))
    }

    pub(super) fn check_shared_number<T: ResourceBody>(
        &self,
        number: &str,
        name: &str,
        site: &SiteId,
        found: &mut Findings<'_>,
    ) {
        check_number("number", number, found);
        if !name.is_empty() {
            found.label("name", name);
        }
        if !self.sites.contains_key(site) {
            found.unknown("site", RecordRef::Site(site.clone()));
        }
        self.check_prefix("number", number, site, found);
        let owner = Extension::new(number).ok().and_then(|own| self.owner_of(&own, T::KIND));
        if let Some(owner) = owner {
            found.taken("number", number, &owner);
        }
    }

    /// `path`: before the keys `calendar` and `closed`.
    pub(super) fn check_hours(
        &self,
        path: &str,
        calendar: Option<&str>,
        has_closed: bool,
        found: &mut Findings<'_>,
    ) {
        match calendar {
            Some(calendar) if self.calendar(calendar).is_none() => {
                let fault = fault!(
                    UnknownReference,
                    "日历 {calendar} 不存在",
                    "there is no calendar {calendar}",
                    "改正名称，或添加该 [[calendar]]",
                    "correct the name, or add that [[calendar]]",
                );
                found.add(format!("{path}calendar"), fault);
            }
            None if has_closed => {
                let fault = fault!(
                    MissingKey,
                    "只有 closed，没有 calendar",
                    "`closed` stands without `calendar`",
                    "写明日历，或删去 closed",
                    "name the calendar, or remove `closed`",
                );
                found.add(format!("{path}closed"), fault);
            }
            _ => {}
        }
    }

    /// Without a calendar, or with one that is gone, it is always open.
    pub fn is_open(&self, calendar: Option<&str>, at: crate::id::WallMs) -> bool {
        calendar.and_then(|id| self.calendar(id)).is_none_or(|calendar| calendar.is_open(at))
    }
}
