//! Who may use this feature's routes over HTTPS.

use axum::Json;
use axum::extract::Query;
use weir_core::config::access::Allowed;
use weir_http::rights::{Asker, RightResult, denied, may_take_journal};
use weir_model::directory::Action;
use weir_model::id::NodeId;

use super::journal::{Erase, Export};
use crate::state::IncidentsApi;

/// To take texts and numbers out of the record: who may edit everything.
pub(crate) fn erase_texts(asker: &Asker<'_, IncidentsApi>, _: Json<Erase>) -> RightResult {
    asker.may_everywhere(Action::EditDirectory)
}

/// To take away a whole journal, for who may read of the site where its node stands.
pub(crate) fn take_journal(
    asker: &Asker<'_, IncidentsApi>,
    Query(export): Query<Export>,
) -> RightResult {
    let api = asker.state;
    if api.config.access.allows(Allowed::ExportEveryJournal) {
        return Ok(());
    }
    let state = api.consensus.view().borrow().state.clone();
    let of = export.node.map_or(api.membership.node(), NodeId);
    let site = state.members.get(&of).map(|member| &member.site);
    may_take_journal(&state.directory, &asker.person, site).map_err(|no| denied(&no))
}
