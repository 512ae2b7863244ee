//! Writing to gate orders, and reading those that are open.

use weir_consensus::site::RecordError;
use weir_core::clock_and_random;
use weir_core::records::{RecordChange, Records};
use weir_model::directory::Directory;
use weir_model::id::{PersonId, RecordId};
use weir_rules::gate_order::{GateOrder, GateOrderEvent};

pub const ORDERS_OPEN_MAX: usize = 1_000;

pub async fn open_orders(records: &Records) -> Result<Vec<(RecordId, GateOrder)>, RecordError> {
    records.table()?.open(None, ORDERS_OPEN_MAX).await
}

/// From when it is issued, both its sites and the centres above them are sent each fact.
pub async fn change_order(
    records: &Records,
    id: RecordId,
    directory: &Directory,
    who: Option<PersonId>,
    event: GateOrderEvent,
    texts: Vec<String>,
) -> Result<(), RecordError> {
    let (known, now): (GateOrder, _) = (records.get(id).await?, clock_and_random::wall());
    let terms = match &event {
        GateOrderEvent::Spoken { terms, .. } | GateOrderEvent::Signed { terms, .. } => {
            Some(terms.clone())
        }
        _ => known.wording().filter(|_| known.issued().is_some()).map(|one| one.terms),
    };
    let told = terms
        .iter()
        .flat_map(|terms| [&terms.from, &terms.to])
        .flat_map(|site| directory.chain_of_command(site));
    let is_listed = known.entries.is_empty() || matches!(event, GateOrderEvent::Signed { .. });
    let mut change = RecordChange::<GateOrder>::new(id, event).by(who).to(told);
    change.header.listed = is_listed.then(|| known.entries.first().map_or(now, |one| one.at));
    records.write(RecordChange { texts, ..change }).await
}
