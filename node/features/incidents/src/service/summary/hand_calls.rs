//! Calls that were dialled by hand and answered at somebody's own telephone. A mailbox, a queue
//! or a number that is nobody's reaches no person.

use weir_core::fact_text::context::Context;
use weir_core::numbers::leads_outside;
use weir_model::directory::{Directory, ExtensionKind};
use weir_model::id::{PersonId, SiteId, WallMs};
use weir_model::journal::{Fact, FactBody};

pub(crate) struct HandCall {
    pub(super) at: WallMs,
    pub(super) site: SiteId,
    /// The name of who called, or else the telephone's number.
    pub(super) caller: String,
    pub(super) callee: PersonId,
}

impl HandCall {
    pub(crate) fn of(fact: &Fact, directory: &Directory, names: &Context<'_>) -> Option<Self> {
        let FactBody::CallAnswered { from, dialled, by, emergency: false, .. } = &fact.body else {
            return None;
        };
        let kind = |number: &str| directory.extensions.get(number).map(|one| one.kind);
        kind(from).filter(|kind| !leads_outside(*kind))?;
        let callee = match kind(by) {
            // An extension that answers through a line was forwarded, to whomever.
            Some(ExtensionKind::Trunk) if kind(dialled).is_some() => None,
            Some(ExtensionKind::Trunk) => {
                names.owner(dialled).or_else(|| names.owner(dialled.strip_prefix('9')?))
            }
            _ => names.owner(by),
        }?;
        names.owner(from).is_none_or(|caller| caller.id != callee.id).then(|| Self {
            at: fact.at,
            site: fact.site.clone(),
            caller: names.caller(from),
            callee: callee.id.clone(),
        })
    }
}
