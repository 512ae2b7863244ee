//! Declaring, changing and ending a response: who approves it, and which sites it concerns.

use weir_dispatch::alarm::Alarm;
use weir_model::directory::{
    Action, Denied, Directory, Keyword, ResponseHazard, ResponseLevel, RoleKind,
};
use weir_model::id::{PersonId, RecordId, SiteId, WallMs};
use weir_model::text;

use super::{EmergencyResponse, ResponseDeclaration, ResponseTerms};
use crate::refusal::{RefusalKind, RuleRefusal, person_name};

/// What somebody wants a site's response to be.
#[derive(Debug, Clone)]
pub struct ResponseChange {
    pub site: SiteId,
    pub hazard: ResponseHazard,
    /// `None` ends it.
    pub level: Option<ResponseLevel>,
    pub approved_by: PersonId,
    /// The sites concerned, sorted.
    pub sites: Vec<SiteId>,
    pub document: String,
    /// An empty area keeps the one that is in force.
    pub area: String,
    pub seen_revision: Option<u64>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ResponseRefusal {
    #[error("{}", text!(
        "该应急响应未启动或已终止，请刷新后查看",
        "no such response is in force; look again"
    ))]
    NotInForce,
    #[error("{}", text!(
        "他人刚调整了该响应，请查看后重新提交",
        "somebody has just changed this response; look at it and try again"
    ))]
    ChangedMeanwhile,
    #[error("{}", text!(
        "{zh}响应须由{role_zh}或更高的角色批准，{name} 不是；请核对批准人",
        "level {level} takes the approval of a {role} or above, which {name} is not; check who \
         approved it",
        zh = .level.zh(),
        role_zh = .role.zh()
    ))]
    NotApproved { level: ResponseLevel, role: RoleKind, name: String },
    #[error("{}", text!("{zh}", "{error}", zh = .0.zh(), error = .0))]
    Denied(Denied),
}

impl RuleRefusal for ResponseRefusal {
    fn kind(&self) -> RefusalKind {
        match self {
            Self::NotInForce | Self::ChangedMeanwhile => RefusalKind::Conflict,
            Self::NotApproved { .. } | Self::Denied(_) => RefusalKind::Denied,
        }
    }
}

fn is_under(directory: &Directory, site: &SiteId, centre: &SiteId) -> bool {
    directory.chain_of_command(site).contains(centre)
}

/// The highest level that the water alarms at and under a site call for.
pub fn proposed_level(
    directory: &Directory,
    site: &SiteId,
    alarms: &[(RecordId, Alarm)],
) -> Option<ResponseLevel> {
    let active = alarms.iter().filter_map(|(_, alarm)| alarm.active());
    let gravest = active
        .filter(|one| one.cause.station.is_some() && is_under(directory, &one.site, site))
        .filter_map(|one| one.cause.level)
        .max()?;
    ResponseLevel::ALL.iter().copied().rfind(|level| {
        let from = directory.level_measures(site, *level).proposed_by.level();
        from.is_some_and(|from| gravest >= from)
    })
}

impl ResponseChange {
    fn repeats(&self, last: &ResponseDeclaration) -> bool {
        let ResponseDeclaration { terms, document, area, .. } = last;
        (terms.level, document, &terms.approved_by)
            == (self.level, &self.document, &self.approved_by)
            && (self.level.is_none() || (&terms.sites, area) == (&self.sites, &self.area))
    }

    fn check_approval(
        &self,
        directory: &Directory,
        level: ResponseLevel,
    ) -> Result<(), ResponseRefusal> {
        let role = directory.level_measures(&self.site, level).approver();
        if directory.best_role(&self.approved_by, Action::Confirm(role), &self.site).is_err() {
            let name = person_name(directory, &self.approved_by);
            return Err(ResponseRefusal::NotApproved { level, role, name });
        }
        Ok(())
    }
}

impl EmergencyResponse {
    /// The sites concerned when none are named: as they are, or `own` and all that report to it.
    pub fn usual_sites(&self, directory: &Directory, own: &SiteId) -> Vec<SiteId> {
        let is_concerned = |site: &&SiteId| match self.in_force() {
            Some((standing, _)) => standing.terms.sites.contains(site),
            None => is_under(directory, site, own),
        };
        directory.sites.keys().filter(is_concerned).cloned().collect()
    }

    /// The declaration that `who` makes with a change. `None`: the last one says the same.
    pub fn declare(
        &self,
        mut change: ResponseChange,
        directory: &Directory,
        who: &PersonId,
        now: WallMs,
    ) -> Result<Option<ResponseDeclaration>, ResponseRefusal> {
        let (last, standing) = (self.declarations.last(), self.in_force().map(|(one, _)| one));
        if let Some(standing) = standing.filter(|_| change.area.is_empty()) {
            change.area.clone_from(&standing.area);
        }
        if last.is_some_and(|last| change.repeats(last)) {
            return Ok(None);
        }
        if change.level.is_none() && standing.is_none() {
            return Err(ResponseRefusal::NotInForce);
        }
        if last.zip(change.seen_revision).is_some_and(|(last, seen)| last.terms.revision != seen) {
            return Err(ResponseRefusal::ChangedMeanwhile);
        }
        // Lowering or ending a level takes the approval that declaring it took.
        for level in change.level.into_iter().chain(standing.and_then(|one| one.terms.level)) {
            change.check_approval(directory, level)?;
        }
        let ResponseChange { site, hazard, level, approved_by, sites, document, area, .. } = change;
        for other in sites.iter().filter(|other| !is_under(directory, other, &site)) {
            directory.best_role(who, Action::Page, other).map_err(ResponseRefusal::Denied)?;
        }
        let revision = last.map_or(1, |one| one.terms.revision.saturating_add(1));
        let since = standing.map_or(now, |one| one.terms.since);
        let terms = ResponseTerms { revision, level, site, hazard, sites, approved_by, since };
        Ok(Some(ResponseDeclaration { terms, at: now, who: Some(who.clone()), document, area }))
    }
}

#[cfg(test)]
mod tests {
    use weir_model::directory::ResponseLevel::{Four, Two};

    use super::*;
    use crate::testing::{directory, id};

    fn change(level: Option<ResponseLevel>, approved_by: &str) -> ResponseChange {
        ResponseChange {
            site: id("R3"),
            hazard: ResponseHazard::Flood,
            level,
            approved_by: id(approved_by),
            sites: vec![id("R3")],
            document: "1".into(),
            area: String::new(),
            seen_revision: None,
        }
    }

    fn declare(
        response: &mut EmergencyResponse,
        change: ResponseChange,
    ) -> Result<(), ResponseRefusal> {
        let now = response.declarations.last().map_or(WallMs(0), |last| last.at.plus_ms(1));
        let declared = response.declare(change, &directory(), &id("li"), now)?;
        response.declarations.extend(declared);
        Ok(())
    }

    #[test]
    fn lowering_or_ending_a_level_takes_the_approval_that_declaring_it_took() {
        let (response, role) = (&mut EmergencyResponse::default(), RoleKind::Commander);
        let refused = Err(ResponseRefusal::NotApproved { level: Two, role, name: "赵".into() });
        assert_eq!(declare(response, change(None, "lin")), Err(ResponseRefusal::NotInForce));
        assert_eq!(declare(response, change(Some(Two), "zhao")), refused);
        assert_eq!(declare(response, change(Some(Two), "lin")), Ok(()));
        assert_eq!(declare(response, change(Some(Four), "zhao")), refused);
        assert_eq!(declare(response, change(None, "zhao")), refused);
        assert_eq!(declare(response, change(None, "lin")), Ok(()));
    }

    #[test]
    fn a_change_keeps_the_area_and_the_start_and_is_made_once() {
        let response = &mut EmergencyResponse::default();
        let first = ResponseChange { area: "下游".into(), ..change(Some(Four), "zhao") };
        let second = |level| ResponseChange { seen_revision: Some(1), ..change(level, "lin") };
        for change in [first, second(Some(Two)), second(Some(Two))] {
            declare(response, change).unwrap();
        }
        assert_eq!(declare(response, second(None)), Err(ResponseRefusal::ChangedMeanwhile));
        let ResponseDeclaration { terms, area, .. } = response.in_force().unwrap().0;
        assert_eq!((terms.revision, terms.since, area.as_str()), (2, WallMs(0), "下游"));
    }

    #[test]
    fn a_site_outside_the_chain_of_command_takes_a_role_there() {
        let response = &mut EmergencyResponse::default();
        assert_eq!(response.usual_sites(&directory(), &id("R3")), [id::<SiteId>("R3")]);
        let above = ResponseChange { sites: vec![id("HQ")], ..change(Some(Four), "zhao") };
        assert!(matches!(declare(response, above), Err(ResponseRefusal::Denied(_))));
    }
}
