//! Reading the emergency responses that are in force.

use std::collections::BTreeSet;

use weir_consensus::site::RecordError;
use weir_core::records::Records;
use weir_model::directory::Directory;
use weir_model::id::{PersonId, RecordId, SiteId, WallMs};
use weir_rules::response::EmergencyResponse;

/// More than there are sites, for each hazard.
const RESPONSES_MAX: usize = 4_096;

pub async fn open_responses(
    records: &Records,
) -> Result<Vec<(RecordId, EmergencyResponse)>, RecordError> {
    records.table()?.open(None, RESPONSES_MAX).await
}

/// The site's shift, and those who have come for the response.
pub async fn response_staff(
    records: &Records,
    response: &EmergencyResponse,
    directory: &Directory,
    site: &SiteId,
    now: WallMs,
) -> Result<BTreeSet<PersonId>, RecordError> {
    let team = records.shift(directory, site, now).await?.team();
    Ok(team.on_duty().chain(response.present()).cloned().collect())
}
