//! Standing in for somebody, and swapping shifts.

use weir_model::directory::{Action, Directory, DutyTeam, PlannedShift};
use weir_model::id::{PersonId, SiteId, WallMs};

use super::{Shift, ShiftChange, ShiftRefusal};
use crate::refusal::person_name;

/// A shift as the schedule plans it and as its record has changed it.
#[derive(Debug, Clone)]
pub struct SiteShift {
    pub site: SiteId,
    pub planned: PlannedShift,
    pub record: Shift,
}

impl SiteShift {
    pub fn team(&self) -> DutyTeam {
        self.record.team(&self.planned.team)
    }

    /// What gives `by` the seat of `planned`. `None` if `by` has it already.
    pub fn stand_in(
        &self,
        planned: &PersonId,
        by: &PersonId,
        directory: &Directory,
        now: WallMs,
    ) -> Result<Option<ShiftChange>, ShiftRefusal> {
        let Some(by_name) = directory.people.get(by).map(|one| one.name.clone()) else {
            return Err(ShiftRefusal::UnknownPerson(by.clone()));
        };
        if self.planned.ends <= now {
            return Err(ShiftRefusal::Over);
        }
        if !self.planned.team.everybody().any(|one| one == planned) {
            return Err(ShiftRefusal::NotPlanned { name: person_name(directory, planned) });
        }
        if self.record.seated(planned) == by {
            return Ok(None);
        }
        if self.team().on_duty().any(|one| one == by) {
            return Err(ShiftRefusal::OnDuty { by_name });
        }
        let signs = self.planned.team.on_duty().any(|one| one == planned);
        if signs && by != planned && directory.best_role(by, Action::Page, &self.site).is_err() {
            return Err(ShiftRefusal::NoRole { by_name });
        }
        let known = self.record.replaced.get(planned).map_or(0, |(revision, ..)| *revision);
        let (planned, by, revision) = (planned.clone(), by.clone(), known.saturating_add(1));
        Ok(Some(ShiftChange::Replaced { planned, by, revision }))
    }

    /// Who goes to the other shift of a swap in which `by` takes the seat of `planned`.
    pub fn swapped_out<'a>(&'a self, planned: &'a PersonId, by: &PersonId) -> Option<&'a PersonId> {
        // A stand-in that is there already may still become a swap.
        [self.record.seated(planned), planned].into_iter().find(|one| *one != by)
    }

    /// What gives `person` the seat that `by` has in this shift, the other one of a swap.
    pub fn return_of_swap(
        &self,
        person: &PersonId,
        by: &PersonId,
        directory: &Directory,
        now: WallMs,
    ) -> Result<Option<ShiftChange>, ShiftRefusal> {
        let seat_of =
            |who| self.planned.team.on_duty().find(|seat| self.record.seated(seat) == who);
        match (seat_of(by), seat_of(person)) {
            (Some(seat), _) => self.stand_in(seat, person, directory, now),
            // An interrupted request has already done this half.
            (None, Some(seat)) if seat == by => Ok(None),
            (None, _) => Err(ShiftRefusal::NotInOtherShift(person_name(directory, by))),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shift::ShiftEvent;
    use crate::testing::{add, directory, id};

    fn shift(officer: &str) -> SiteShift {
        let (leader, officers) = (Some(id("lin")), vec![id(officer)]);
        let team = DutyTeam { leader, officers, substitutes: Vec::new() };
        let planned = PlannedShift { starts: WallMs(0), ends: WallMs(10), team };
        SiteShift { site: id("HQ"), planned, record: Shift::default() }
    }

    fn changed(mut shift: SiteShift, change: ShiftChange) -> SiteShift {
        add(&mut shift.record, ShiftEvent { site: id("HQ"), starts: WallMs(0), change }, &[]);
        shift
    }

    #[test]
    fn a_stand_in_is_free_and_may_write_at_the_site() {
        let refusal = |planned, by, now| {
            shift("chen").stand_in(&id(planned), &id(by), &directory(), WallMs(now)).unwrap_err()
        };
        assert_eq!(refusal("chen", "wu", 10), ShiftRefusal::UnknownPerson(id("wu")));
        assert_eq!(refusal("chen", "zhao", 10), ShiftRefusal::Over);
        assert_eq!(refusal("li", "zhao", 9), ShiftRefusal::NotPlanned { name: "李".into() });
        assert_eq!(refusal("chen", "lin", 9), ShiftRefusal::OnDuty { by_name: "林".into() });
        assert_eq!(refusal("chen", "li", 9), ShiftRefusal::NoRole { by_name: "李".into() });
    }

    #[test]
    fn a_swap_that_is_asked_for_twice_is_made_once() {
        let [chen, zhao] = ["chen", "zhao"].map(id::<PersonId>);
        let there = |shift: &SiteShift| shift.stand_in(&chen, &zhao, &directory(), WallMs(0));
        let back = |shift: &SiteShift| shift.return_of_swap(&chen, &zhao, &directory(), WallMs(0));
        let own = changed(shift("chen"), there(&shift("chen")).unwrap().unwrap());
        let other = changed(shift("zhao"), back(&shift("zhao")).unwrap().unwrap());
        assert_eq!((own.team(), other.team()), (shift("zhao").team(), shift("chen").team()));
        assert_eq!((there(&own), back(&other)), (Ok(None), Ok(None)));
        assert_eq!(back(&shift("chen")), Err(ShiftRefusal::NotInOtherShift("赵".into())));
        assert_eq!(own.swapped_out(&chen, &zhao), Some(&chen));
        assert_eq!(own.swapped_out(&chen, &chen), Some(&zhao));
        assert_eq!(shift("chen").swapped_out(&chen, &chen), None);
    }
}
