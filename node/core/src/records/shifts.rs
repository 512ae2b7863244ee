//! Shifts as the schedule plans them and as their records have changed them. Calls, plans and
//! responses all ask who is on duty, so shifts are read here and written by the feature `duty`.

use std::collections::BTreeMap;

use weir_consensus::site::RecordError;
use weir_model::directory::{Directory, DutyTeam, PlannedShift};
use weir_model::id::{SiteId, WallMs};
use weir_rules::shift::{Shift, SiteShift};

use super::Records;
use crate::clock_and_random;

/// A stand-in who has left the directory gives the seat back.
fn without_strangers(mut record: Shift, directory: &Directory) -> Shift {
    for (planned, (.., by)) in &mut record.replaced {
        if !directory.people.contains_key(by) {
            by.clone_from(planned);
        }
    }
    record
}

impl Records {
    /// Who is on duty at this node's site. It never waits.
    pub fn on_duty(&self, directory: &Directory, now: WallMs) -> DutyTeam {
        let Some(schedule) = directory.duty_schedule(&self.own) else { return DutyTeam::default() };
        let planned = schedule.shift_at(now);
        match self.shifts.borrow().get(&planned.starts) {
            Some(record) => record.team(&planned.team),
            None => planned.team,
        }
    }

    /// For [`Self::on_duty`]. What cannot be read stays as it was.
    pub async fn load_shifts(&self, directory: &Directory) {
        let Some(schedule) = directory.duty_schedule(&self.own) else { return };
        let (current, mut shifts) = (schedule.shift_at(clock_and_random::wall()), BTreeMap::new());
        for starts in [current.starts, current.ends] {
            let Ok(record) = self.get(Shift::id(&self.own, starts)).await else { return };
            shifts.insert(starts, without_strangers(record, directory));
        }
        self.shifts.send_replace(shifts);
    }

    /// The shift that began at this moment, by whichever schedule, or else the one that it lies in.
    pub async fn shift(
        &self,
        directory: &Directory,
        site: &SiteId,
        at: WallMs,
    ) -> Result<SiteShift, RecordError> {
        let mut planned = directory.duty_schedule(site).unwrap_or_default().shift_at(at);
        let mut record: Shift = self.get(Shift::id(site, at)).await?;
        let is_of_old_schedule = record.of.is_some() && at != planned.starts;
        if is_of_old_schedule {
            planned = PlannedShift { starts: at, ends: planned.ends, team: DutyTeam::default() };
        } else if at != planned.starts {
            record = self.get(Shift::id(site, planned.starts)).await?;
        }
        if let Some((_, ends, team)) = &record.staffed
            && (is_of_old_schedule || planned.ends <= clock_and_random::wall())
        {
            (planned.ends, planned.team) = (*ends, team.clone());
        }
        if planned.ends > clock_and_random::wall() {
            record = without_strangers(record, directory);
        }
        Ok(SiteShift { site: site.clone(), planned, record })
    }
}
