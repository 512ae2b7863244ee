//! A public warning (预警) as a record: what an authority told the public, for where and until when.
//! It is neither an alarm nor a response level, and a named person issues it.

use serde::{Deserialize, Serialize};
use weir_model::directory::{Action, Denied, Directory, IncidentKind, Level};
use weir_model::id::{PersonId, RecordId, SiteId, WallMs};
use weir_model::record::{RecordEntry, RecordState};
use weir_model::text;

use crate::refusal::{RefusalKind, RuleRefusal};

const LASTS_MAX_MS: u64 = 31 * 86_400_000;

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct WarningTerms {
    pub kind: IncidentKind,
    pub level: Level,
    pub sites: Vec<SiteId>,
    pub until: WallMs,
    /// The warning whose place it takes, at another level or for another area.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replaces: Option<RecordId>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "what", rename_all = "snake_case")]
pub enum WarningEvent {
    /// Its texts are the authority, the area, and the words for the public.
    Issued { terms: WarningTerms },
    /// Its text is the area.
    Lifted {
        kind: IncidentKind,
        level: Level,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        replaced_by: Option<RecordId>,
    },
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IssuedWarning {
    pub terms: WarningTerms,
    /// Where it was written.
    pub site: SiteId,
    pub at: WallMs,
    pub who: Option<PersonId>,
    pub authority: String,
    pub area: String,
    pub text: String,
}

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct LiftedWarning {
    pub at: WallMs,
    pub site: SiteId,
    pub who: Option<PersonId>,
    pub replaced_by: Option<RecordId>,
}

/// A public warning (预警): what an authority told the public, for where and until when.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct PublicWarning {
    /// `None`: that fact has not come here.
    pub issued: Option<IssuedWarning>,
    pub lifted: Option<LiftedWarning>,
}

#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum WarningRefusal {
    #[error("{}", text!(
        "预警分蓝、黄、橙、红四级，请选择其一",
        "a warning is blue, yellow, orange or red; choose one"
    ))]
    NoColour,
    #[error("{}", text!(
        "有效期须在今后 31 天以内，请核对",
        "it must end within the next 31 days; check the time"
    ))]
    BadEnd,
    #[error("{}", text!(
        "要变更的预警已不再有效，请刷新后重新发布",
        "the warning to be replaced is not in force; look again, and issue a new one"
    ))]
    NotInForce,
    #[error("{}", text!("{zh}", "{error}", zh = .0.zh(), error = .0))]
    Denied(Denied),
}

impl RuleRefusal for WarningRefusal {
    fn kind(&self) -> RefusalKind {
        match self {
            Self::NoColour | Self::BadEnd => RefusalKind::Invalid,
            Self::NotInForce => RefusalKind::Conflict,
            Self::Denied(_) => RefusalKind::Denied,
        }
    }
}

impl WarningTerms {
    pub fn check(&self, now: WallMs) -> Result<(), WarningRefusal> {
        if self.level == Level::Clear {
            return Err(WarningRefusal::NoColour);
        }
        let ends_in_time = (1..=LASTS_MAX_MS).contains(&self.until.since(now));
        ends_in_time.then_some(()).ok_or(WarningRefusal::BadEnd)
    }

    /// Issuing, replacing or lifting a warning takes the right to start a plan of its colour at
    /// each of its sites. The site `here` stands for one that was removed.
    pub fn check_right(
        &self,
        directory: &Directory,
        who: &PersonId,
        here: &SiteId,
    ) -> Result<(), WarningRefusal> {
        let action = Action::StartPlan(self.level);
        self.sites.iter().try_for_each(|site| {
            let site = if directory.sites.contains_key(site) { site } else { here };
            directory.best_role(who, action, site).map(drop).map_err(WarningRefusal::Denied)
        })
    }
}

impl PublicWarning {
    /// The warning as it was issued, while another can take its place or it can be lifted.
    pub fn standing(&self, now: WallMs) -> Result<&IssuedWarning, WarningRefusal> {
        self.issued.as_ref().filter(|_| self.is_in_force(now)).ok_or(WarningRefusal::NotInForce)
    }

    pub fn is_in_force(&self, now: WallMs) -> bool {
        self.lifted.is_none() && self.issued.as_ref().is_some_and(|one| now < one.terms.until)
    }
}

impl RecordState for PublicWarning {
    const KIND: &'static str = "warning";
    type Event = WarningEvent;

    fn fold(&mut self, entry: RecordEntry<WarningEvent>) {
        let RecordEntry { site, at, who, event, texts, .. } = entry;
        match event {
            WarningEvent::Issued { terms }
                if self.issued.as_ref().is_none_or(|one| at < one.at) =>
            {
                let [authority, area, text] =
                    std::array::from_fn(|nth| texts.get(nth).cloned().unwrap_or_default());
                self.issued = Some(IssuedWarning { terms, site, at, who, authority, area, text });
            }
            WarningEvent::Issued { .. } => {}
            WarningEvent::Lifted { replaced_by, .. } => {
                let lifted = LiftedWarning { at, site, who, replaced_by };
                self.lifted = self.lifted.take().into_iter().chain([lifted]).min();
            }
        }
    }

    /// It runs out by itself, so it is listed under its end instead.
    fn is_open(&self) -> bool {
        false
    }
}

#[cfg(test)]
mod tests {
    use weir_model::directory::Keyword;

    use super::*;
    use crate::testing::{add, directory, id};

    fn terms(level: Level, site: &str) -> WarningTerms {
        let (kind, until) = (IncidentKind::ALL[0], WallMs(LASTS_MAX_MS + 1));
        WarningTerms { kind, level, sites: vec![id(site)], until, replaces: None }
    }

    #[test]
    fn a_warning_has_a_colour_and_ends_within_a_month() {
        let blue = terms(Level::Blue, "R3");
        assert_eq!(blue.check(WallMs(1)), Ok(()));
        assert_eq!(blue.check(WallMs(0)), Err(WarningRefusal::BadEnd));
        assert_eq!(blue.check(blue.until), Err(WarningRefusal::BadEnd));
        assert_eq!(terms(Level::Clear, "R3").check(WallMs(0)), Err(WarningRefusal::NoColour));
    }

    #[test]
    fn a_warning_takes_a_right_at_its_site_or_here_if_that_was_removed() {
        let may = |who, site| {
            terms(Level::Blue, site).check_right(&directory(), &id(who), &id("R3")).is_ok()
        };
        assert!(may("lin", "HQ") && may("lin", "R9"));
        assert!(!may("li", "HQ"));
    }

    #[test]
    fn only_a_warning_in_force_is_replaced() {
        let (mut warning, terms) = (PublicWarning::default(), terms(Level::Blue, "R3"));
        let WarningTerms { kind, level, until, .. } = terms;
        add(&mut warning, WarningEvent::Issued { terms }, &[]);
        assert!(warning.standing(WallMs(1)).is_ok());
        assert_eq!(warning.standing(until), Err(WarningRefusal::NotInForce));
        add(&mut warning, WarningEvent::Lifted { kind, level, replaced_by: None }, &[]);
        assert_eq!(warning.standing(WallMs(1)), Err(WarningRefusal::NotInForce));
    }
}
