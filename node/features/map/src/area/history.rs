//! The area warnings of a past time, for reports. They name also those whom no run ever tried.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use weir_consensus::site::RecordError;
use weir_core::clock_and_random::wall;
use weir_core::state::Core;
use weir_model::directory::Level;
use weir_model::id::{ActivationId, PersonId, SiteId, WallMs};
use weir_model::intent::Mode;
use weir_model::journal::{StepState, Target};

use super::record::{AreaPartState, AreaRecord, part_id};

pub struct GivenWarning {
    pub at: WallMs,
    pub site: SiteId,
    pub who: PersonId,
    pub text: String,
    pub level: Level,
    pub mode: Mode,
    pub parts: Vec<GivenPart>,
}

pub struct GivenPart {
    pub site: SiteId,
    pub run: ActivationId,
    pub targets: Vec<Target>,
    /// What became of the targets, as far as the sender knows without the site's journal.
    pub state: StepState,
}

/// The newest `count` that were given within `times`.
pub async fn given_warnings(
    core: &Core,
    times: RangeInclusive<WallMs>,
    count: usize,
) -> Result<Vec<GivenWarning>, RecordError> {
    let (table, mut warnings) = (core.records.table()?, Vec::new());
    let listed = table.listed::<AreaRecord>(*times.end(), count).await?;
    let ids: BTreeSet<_> =
        listed.into_iter().filter(|(at, _)| times.contains(at)).map(|(_, id)| id).collect();
    for id in ids {
        let record: AreaRecord = table.get(id).await?;
        let Some(ordered) = record.ordered.clone() else { continue };
        let terms = ordered.terms;
        let parts = record.parts.iter().map(|(&index, part)| {
            let zones = part.targets.zones.iter().filter(|_| terms.pages).cloned();
            let people = part.targets.people.iter().filter(|_| terms.calls || terms.texts).cloned();
            GivenPart {
                site: part.targets.site.clone(),
                run: ActivationId(part_id(id, index).0),
                targets: zones.map(Target::Zone).chain(people.map(Target::Person)).collect(),
                state: match record.state(index, wall()) {
                    AreaPartState::Sending => StepState::Pending,
                    AreaPartState::NotDelivered => StepState::Expired,
                    AreaPartState::Refused => StepState::Failed,
                    AreaPartState::TakenBack => StepState::Vetoed,
                    _ => StepState::Unknown,
                },
            }
        });
        warnings.push(GivenWarning {
            at: ordered.at,
            site: ordered.site,
            who: ordered.who,
            text: ordered.text,
            level: terms.level,
            mode: terms.mode,
            parts: parts.collect(),
        });
    }
    Ok(warnings)
}
