//! Who may use this feature's routes over HTTPS.

use axum::Json;
use axum::extract::Path;
use weir_core::state::Core;
use weir_http::input::parse;
use weir_http::rights::{Asker, RightResult, denied};
use weir_model::directory::{Action, RoleKind, StepKind};

use super::plans::{LaunchBody, RunDetails};
use crate::problems;

pub(crate) fn launch(
    asker: &Asker<'_, Core>,
    (Path(plan), Json(launch)): (Path<String>, Json<LaunchBody>),
) -> RightResult {
    let (id, site) = (parse("plan", &plan)?, parse("site", &launch.site)?);
    if !asker.directory.plans.contains_key(&id) {
        return Err(problems::plan_unknown(&id));
    }
    asker.directory.may_start(&asker.person, &id, &site).map(drop).map_err(|no| denied(&no))
}

type RunRequest = (Path<String>, Json<RunDetails>);

pub(crate) fn abort(asker: &Asker<'_, Core>, (_, Json(about)): RunRequest) -> RightResult {
    asker.may(Action::AbortPlan, &parse("site", &about.site)?)
}

pub(crate) fn confirm(
    asker: &Asker<'_, Core>,
    (Path(run), Json(about)): RunRequest,
) -> RightResult {
    let asked = asked(asker.state, &run, &about);
    asker.may(Action::Confirm(asked), &parse("site", &about.site)?)
}

/// Whom a question asks, where this node knows the run; else anybody whom any
/// question may ask, and the home site judges.
fn asked(core: &Core, run: &str, about: &RunDetails) -> RoleKind {
    let picture = &core.site.view().borrow().picture.clone();
    let directory = core.consensus.view().borrow().state.directory.clone();
    let run = picture.activations.iter().find(|one| one.id.to_string() == run);
    let plan = run.and_then(|run| directory.plans.get(&run.plan));
    let steps = plan.into_iter().flat_map(|plan| &plan.steps);
    let mut named = steps.filter(|step| Some(step.id.as_str()) == about.step.as_deref());
    match named.next().map(|step| &step.kind) {
        Some(StepKind::Confirm(confirm)) => confirm.by,
        _ => RoleKind::SiteDuty,
    }
}

pub(crate) fn repeat(asker: &Asker<'_, Core>, (_, Json(about)): RunRequest) -> RightResult {
    asker.may(Action::Page, &parse("site", &about.site)?)
}
