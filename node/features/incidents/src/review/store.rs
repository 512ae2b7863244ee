//! Reads reviews from this node's records.

use weir_consensus::site::RecordError;
use weir_core::records::Records;
use weir_model::id::{IncidentId, RecordId};
use weir_rules::incident::Incident;

use super::record::IncidentReview;
use super::rules::ReviewedIncident;

/// The most incidents whose open actions are listed.
const OPEN_REVIEWS_MAX: usize = 1_000;

pub(super) async fn get(
    records: &Records,
    id: IncidentId,
) -> Result<Option<ReviewedIncident>, RecordError> {
    with_incident(records, id, records.get(RecordId(id.0)).await?).await
}

/// The reviews that have an open action.
pub(super) async fn open(records: &Records) -> Result<Vec<ReviewedIncident>, RecordError> {
    let mut all = Vec::new();
    for (id, review) in records.table()?.open::<IncidentReview>(None, OPEN_REVIEWS_MAX).await? {
        all.extend(with_incident(records, IncidentId(id.0), review).await?);
    }
    Ok(all)
}

/// A node that does not have the incident goes by what the newest wording says of it.
async fn with_incident(
    records: &Records,
    id: IncidentId,
    review: IncidentReview,
) -> Result<Option<ReviewedIncident>, RecordError> {
    let defined = records.get::<Incident>(RecordId(id.0)).await?.definition;
    let is_here = defined.is_some();
    let known = defined.map(|one| (one.title, one.extent.sites)).or_else(|| {
        let newest = review.items().into_iter().max_by_key(|item| item.wording.at)?.wording;
        Some((newest.incident_title.clone(), newest.incident_sites.clone()))
    });
    Ok(known.map(|(title, sites)| ReviewedIncident { id, title, sites, is_here, review }))
}
