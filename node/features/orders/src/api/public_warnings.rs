//! Public warnings (预警): issuing and lifting them. Whoever may start a plan of a colour at a site
//! may issue a warning of that colour for it.

use axum::Json;
use axum::extract::{Path, State};
use axum::http::HeaderMap;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use weir_core::records::RecordChange;
use weir_http::decision::{Shared, key};
use weir_http::input::limited;
use weir_http::problem::Problem;
use weir_http::signed_by::SignedBy;
use weir_model::directory::{IncidentKind, Level};
use weir_model::id::{RecordId, SiteId, WallMs};
use weir_rules::public_warning::{
    IssuedWarning, PublicWarning, WarningEvent, WarningRefusal, WarningTerms,
};

use super::responses::{ResponseAsker, concerned_sites};

const LISTED_MAX: usize = 200;

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct WarningRequest {
    pub(crate) kind: IncidentKind,
    pub(crate) level: Level,
    pub(crate) sites: Vec<String>,
    pub(crate) until_ms: u64,
    pub(crate) authority: String,
    pub(crate) area: String,
    pub(crate) text: String,
    /// A warning in force, whose place it takes.
    pub(crate) replaces: Option<String>,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
#[schemars(rename = "PublicWarning")]
pub(crate) struct WarningAnswer {
    pub(crate) id: String,
    pub(crate) kind: IncidentKind,
    pub(crate) level: Level,
    pub(crate) sites: Vec<SiteId>,
    pub(crate) until_ms: u64,
    pub(crate) authority: String,
    pub(crate) area: String,
    pub(crate) text: String,
    pub(crate) issued: SignedBy,
    pub(crate) lifted: Option<SignedBy>,
    /// The warning that took its place.
    pub(crate) replaced_by: Option<String>,
    pub(crate) is_in_force: bool,
    pub(crate) may_lift: bool,
}

#[derive(Debug, Serialize, Deserialize, JsonSchema)]
pub(crate) struct WarningsAnswer {
    /// Those in force first.
    pub(crate) warnings: Vec<WarningAnswer>,
}

impl ResponseAsker<'_> {
    fn may_warn(&self, terms: &WarningTerms) -> Result<(), Problem> {
        let who = self.who.as_ref().ok_or_else(Problem::who)?;
        terms.check_right(&self.directory, who, &self.site).map_err(Problem::against_rule)
    }

    async fn warning(&self, id: RecordId) -> Result<WarningAnswer, Problem> {
        let warning: PublicWarning = self.core.records.get(id).await?;
        let is_in_force = warning.is_in_force(self.now);
        let IssuedWarning { terms, at, who, authority, area, text, .. } =
            warning.issued.ok_or_else(Problem::nothing_here)?;
        let (may_lift, WarningTerms { kind, level, sites, until, .. }) =
            (is_in_force && self.may_warn(&terms).is_ok(), terms);
        let issued = SignedBy::new(&self.directory, at, who.as_ref());
        let replaced_by =
            warning.lifted.as_ref().and_then(|one| Some(one.replaced_by?.to_string()));
        let lifted =
            warning.lifted.map(|one| SignedBy::new(&self.directory, one.at, one.who.as_ref()));
        let (id, until_ms) = (id.to_string(), until.0);
        Ok(WarningAnswer {
            id,
            kind,
            level,
            sites,
            until_ms,
            authority,
            area,
            text,
            issued,
            lifted,
            replaced_by,
            is_in_force,
            may_lift,
        })
    }

    async fn change_warning(
        &self,
        id: RecordId,
        terms: &WarningTerms,
        event: WarningEvent,
        texts: Vec<String>,
    ) -> Result<(), Problem> {
        self.may_warn(terms)?;
        let told = terms
            .sites
            .iter()
            .chain([&self.site])
            .flat_map(|site| self.directory.chain_of_command(site));
        let mut change =
            RecordChange::<PublicWarning>::new(id, event).by(self.who.clone()).to(told);
        (change.header.listed, change.texts) = (Some(terms.until), texts);
        Ok(self.core.records.write(change).await?)
    }

    /// One that is no longer in force stays as it is.
    async fn lift_warning(
        &self,
        id: RecordId,
        replaced_by: Option<RecordId>,
    ) -> Result<(), Problem> {
        let warning: PublicWarning = self.core.records.get(id).await?;
        let Ok(IssuedWarning { terms, area, .. }) = warning.standing(self.now) else {
            return Ok(());
        };
        let lifted = WarningEvent::Lifted { kind: terms.kind, level: terms.level, replaced_by };
        self.change_warning(id, terms, lifted, vec![area.clone()]).await
    }

    async fn check_replaced(&self, id: RecordId) -> Result<(), Problem> {
        let earlier: PublicWarning = self.core.records.get(id).await?;
        self.may_warn(&earlier.standing(self.now).map_err(Problem::against_rule)?.terms)
    }
}

pub(crate) async fn list(
    State(core): Shared,
    headers: HeaderMap,
) -> Result<Json<WarningsAnswer>, Problem> {
    let (asked, mut warnings) =
        (ResponseAsker::new(&core, core.config.site.as_str(), &headers)?, Vec::new());
    for (_, id) in
        core.records.table()?.listed::<PublicWarning>(WallMs(u64::MAX), LISTED_MAX).await?
    {
        if core.records.get::<PublicWarning>(id).await?.issued.is_some() {
            warnings.push(asked.warning(id).await?);
        }
    }
    warnings.sort_by_key(|one| (!one.is_in_force, std::cmp::Reverse(one.issued.at_ms)));
    Ok(Json(WarningsAnswer { warnings }))
}

pub(crate) async fn issue(
    State(core): Shared,
    headers: HeaderMap,
    Json(request): Json<WarningRequest>,
) -> Result<Json<WarningAnswer>, Problem> {
    let (asked, id) = (
        ResponseAsker::new(&core, core.config.site.as_str(), &headers)?,
        RecordId(key(&headers)?.0),
    );
    let WarningRequest { kind, level, sites, until_ms, authority, area, text, replaces } = request;
    let terms = WarningTerms {
        kind,
        level,
        sites: concerned_sites(&asked.directory, &sites)?,
        until: WallMs(until_ms),
        replaces: replaces
            .map(|id| id.trim().parse())
            .transpose()
            .map_err(|_| Problem::against_rule(WarningRefusal::NotInForce))?,
    };
    terms.check(asked.now).map_err(Problem::against_rule)?;
    let texts = vec![
        limited("authority", &authority, 1, 100)?,
        limited("area", &area, 1, 200)?,
        limited("text", &text, 1, 1_000)?,
    ];
    if core.records.get::<PublicWarning>(id).await?.issued.is_none() {
        if let Some(earlier) = terms.replaces {
            asked.check_replaced(earlier).await?;
        }
        asked
            .change_warning(id, &terms, WarningEvent::Issued { terms: terms.clone() }, texts)
            .await?;
    }
    if let Some(earlier) =
        core.records.get::<PublicWarning>(id).await?.issued.and_then(|one| one.terms.replaces)
    {
        asked.lift_warning(earlier, Some(id)).await?;
    }
    asked.warning(id).await.map(Json)
}

pub(crate) async fn lift(
    State(core): Shared,
    Path(id): Path<String>,
    headers: HeaderMap,
) -> Result<Json<WarningAnswer>, Problem> {
    let asked = ResponseAsker::new(&core, core.config.site.as_str(), &headers)?;
    let id: RecordId = id.parse().map_err(|_| Problem::nothing_here())?;
    asked.lift_warning(id, None).await?;
    asked.warning(id).await.map(Json)
}
