//! Who hosts a meeting, and who may take a seat in it from a console.

use weir_media::conference::ConferenceView;
use weir_model::directory::{Action, Directory};
use weir_model::id::{PersonId, SiteId};

use super::meeting::Meeting;
use super::people::member_as_person;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Standing {
    pub(crate) is_invited: bool,
    pub(crate) is_host: bool,
    pub(crate) may_join: bool,
}

impl Standing {
    /// That of the administrator at the node's socket.
    pub(crate) const ADMINISTRATOR: Self =
        Self { is_invited: false, is_host: true, may_join: false };

    /// `view` is the conference at the site `own`. A viewer has no standing.
    pub(crate) fn of(
        who: &PersonId,
        meeting: &Meeting,
        view: Option<&ConferenceView>,
        own: &SiteId,
        directory: &Directory,
    ) -> Self {
        let commands = |site| directory.best_role(who, Action::Page, site).is_ok();
        let is_invited = meeting.record.roster.contains_key(who.as_str())
            || member_as_person(view, who, directory).is_some();
        let is_host = meeting.terms.by.as_ref() == Some(who)
            || commands(&meeting.terms.root)
            || view.is_some_and(|view| leads(who, view, own, directory));
        let is_locked = view.is_some_and(|view| view.locked);
        let may_join =
            is_host || is_invited || (!is_locked && meeting.record.sites.iter().any(commands));
        let may_act = !directory.is_viewer(who);
        Self { is_invited, is_host: is_host && may_act, may_join: may_join && may_act }
    }
}

/// The chair and the root's dispatchers lead a conference. A site that is cut off from the root
/// has its own officers.
pub(crate) fn leads(
    who: &PersonId,
    view: &ConferenceView,
    own: &SiteId,
    directory: &Directory,
) -> bool {
    let commands = |site| directory.best_role(who, Action::Page, site).is_ok();
    let is_alone = view.orphaned || view.missing.contains(&view.root);
    view.chair.as_deref() == Some(who.as_str())
        || commands(&view.root)
        || (is_alone && commands(own))
}
