//! Rights over HTTPS: a layer above the handlers, which know none. Each request is held against
//! this node's own directory first, so that a person without the right learns so at once and in
//! words; the home site judges again by its own copy.

use std::sync::Arc;

use axum::Json;
use axum::body::{Body, to_bytes};
use axum::extract::{FromRequest, Path, Query, Request, State};
use axum::http::HeaderMap;
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use futures_util::future::BoxFuture;
use weir_model::cluster::State as ClusterState;
use weir_model::directory::{
    Action, Denied, Directory, Keyword, RoleKind, Scope, SiteClass, StepKind,
};
use weir_model::id::{NodeId, PersonId, SiteId};

use super::WebState;
use super::state::Web;
use super::view::plans::why;
use crate::api::board::BoardPost;
use crate::api::conferences::OrderAsked;
use crate::api::decision::author;
use crate::api::directory::Edit;
use crate::api::journal::{Erase, Export};
use crate::api::plans::{LaunchBody, RunDetails};
use crate::api::{Problem, conferences};
use crate::config::access::Allowed;
use crate::node::Node;
use crate::telephony::softphone;

/// To whom a path is open.
pub(crate) enum Access {
    /// To everybody, signed in or not.
    Public,
    /// To who is signed in and holds a role, at whichever site.
    SignedIn,
    /// To who may also do what the request asks.
    Right(Right),
}

/// Judges a request and gives it back whole, or says why not.
pub(crate) type Right = Arc<dyn Fn(Request, WebState) -> Judged + Send + Sync>;
type Judged = BoxFuture<'static, Result<Request, Response>>;
type RightResult = Result<(), Problem>;

/// The right that `judge` decides on. It reads of the request what the handler does, in the same
/// way: what the handler could not read is refused here with the same answer.
pub(crate) fn needs<A, M>(judge: fn(&Asker<'_>, A) -> RightResult) -> Access
where
    A: FromRequest<WebState, M> + Send + 'static,
    M: 'static,
{
    Access::Right(Arc::new(move |request, web| Box::pin(judged(judge, request, web))))
}

async fn judged<A: FromRequest<WebState, M>, M>(
    judge: fn(&Asker<'_>, A) -> RightResult,
    request: Request,
    web: WebState,
) -> Result<Request, Response> {
    let (parts, body) = request.into_parts();
    // `guard::whole_bodies` has read it, and bounded it.
    let body = to_bytes(body, usize::MAX).await;
    let body = body.map_err(|_| Problem::body_broken().into_response())?;
    let copy = Request::from_parts(parts.clone(), Body::from(body.clone()));
    let asked = A::from_request(copy, &web).await.map_err(IntoResponse::into_response)?;
    let asker = Asker::of(&web.0, &parts.headers).map_err(IntoResponse::into_response)?;
    judge(&asker, asked).map_err(IntoResponse::into_response)?;
    Ok(Request::from_parts(parts, Body::from(body)))
}

/// The layer above a handler that needs a right.
pub(crate) async fn judge(
    State((right, web)): State<(Right, WebState)>,
    request: Request,
    next: Next,
) -> Response {
    match right(request, web).await {
        Ok(request) => next.run(request).await,
        Err(refused) => refused,
    }
}

/// Who asks, and the directory to judge by.
pub(crate) struct Asker<'a> {
    web: &'a Web,
    person: PersonId,
    directory: Arc<Directory>,
}

impl<'a> Asker<'a> {
    fn of(web: &'a Web, headers: &HeaderMap) -> Result<Self, Problem> {
        let person = author(&web.node, headers)?.person.ok_or_else(Problem::not_signed_in)?;
        Ok(Self { web, person, directory: web.directory() })
    }

    fn may(&self, action: Action, site: &SiteId) -> RightResult {
        let role = self.directory.best_role(&self.person, action, site);
        role.map(drop).map_err(|no| denied(&no))
    }

    fn may_everywhere(&self, action: Action) -> RightResult {
        self.directory.may_everywhere(&self.person, action).map(drop).map_err(|no| denied(&no))
    }
}

fn denied(denied: &Denied) -> Problem {
    Problem::denied(why(denied))
}

fn parse<T: std::str::FromStr>(what: &str, text: &str) -> Result<T, Problem> {
    let bad = || Problem::bad_request(format!("{what} {text:?} 无效 / is not a {what}"));
    text.parse().map_err(|_| bad())
}

pub(crate) fn launch(
    asker: &Asker<'_>,
    (Path(plan), Json(launch)): (Path<String>, Json<LaunchBody>),
) -> RightResult {
    let (id, site) = (parse("plan", &plan)?, parse("site", &launch.site)?);
    if !asker.directory.plans.contains_key(&id) {
        return Err(Problem::plan_unknown(&id));
    }
    asker.directory.may_start(&asker.person, &id, &site).map(drop).map_err(|no| denied(&no))
}

type RunRequest = (Path<String>, Json<RunDetails>);

pub(crate) fn abort(asker: &Asker<'_>, (_, Json(about)): RunRequest) -> RightResult {
    asker.may(Action::AbortPlan, &parse("site", &about.site)?)
}

pub(crate) fn confirm(asker: &Asker<'_>, (Path(run), Json(about)): RunRequest) -> RightResult {
    let asked = asked(&asker.web.node, &run, &about);
    asker.may(Action::Confirm(asked), &parse("site", &about.site)?)
}

/// Whom a question asks, where this node knows the run; else anybody whom any
/// question may ask, and the home site judges.
fn asked(node: &Node, run: &str, about: &RunDetails) -> RoleKind {
    let picture = &node.site.view().borrow().picture.clone();
    let directory = node.consensus.view().borrow().state.directory.clone();
    let run = picture.activations.iter().find(|one| one.id.to_string() == run);
    let plan = run.and_then(|run| directory.plans.get(&run.plan));
    let steps = plan.into_iter().flat_map(|plan| &plan.steps);
    let mut named = steps.filter(|step| Some(step.id.as_str()) == about.step.as_deref());
    match named.next().map(|step| &step.kind) {
        Some(StepKind::Confirm(confirm)) => confirm.by,
        _ => RoleKind::SiteDuty,
    }
}

pub(crate) fn repeat(asker: &Asker<'_>, (_, Json(about)): RunRequest) -> RightResult {
    asker.may(Action::Page, &parse("site", &about.site)?)
}

/// To try everybody again whom a run did not reach.
pub(crate) fn repeat_all(asker: &Asker<'_>, Path(run): Path<String>) -> RightResult {
    let (site, _) = asker.web.run(&run).ok_or_else(|| Problem::run_unknown(&run))?;
    asker.may(Action::Page, &site)
}

/// To say that one sees to those whom a run did not reach.
pub(crate) fn take_charge(asker: &Asker<'_>, Path(run): Path<String>) -> RightResult {
    let (site, _) = asker.web.run(&run).ok_or_else(|| Problem::run_unknown(&run))?;
    asker.may(Action::Acknowledge, &site)
}

/// To page a zone without a plan, and to stop what pages it.
pub(crate) fn page<B>(asker: &Asker<'_>, (Path(zone), _): (Path<String>, Json<B>)) -> RightResult {
    let known = asker.directory.zones.get(zone.as_str());
    asker.may(Action::Page, &known.ok_or_else(|| Problem::zone_unknown(&zone))?.site)
}

/// To make and end calls of this node's site. It takes no order of a commander's, but a
/// dispatcher's or, at the own site, a duty officer's hand: the same right as to a page.
pub(crate) fn call<A>(asker: &Asker<'_>, _: A) -> RightResult {
    asker.may(Action::Page, &asker.web.node.config.site)
}

/// To say where calls to a telephone go: everybody for the own one, and for others who may call in
/// the site's name.
pub(crate) fn set_telephone<B>(
    asker: &Asker<'_>,
    (Path(number), _): (Path<String>, Json<B>),
) -> RightResult {
    let (directory, site) = (&asker.directory, &asker.web.node.config.site);
    let is_own = softphone::has_number(directory, site, (&asker.person, &number));
    if is_own { Ok(()) } else { asker.may(Action::Page, site) }
}

/// To record a call: one's own, or any for those who hear the site's recordings.
pub(crate) fn record_call(asker: &Asker<'_>, Path(id): Path<String>) -> RightResult {
    let node = &asker.web.node;
    let call = id.parse().ok().and_then(|call| node.telephony.as_ref()?.exchange.call(call));
    let call = call.ok_or_else(|| Problem::call_unknown(&id))?;
    let is_own = |number: &String| {
        asker.directory.person_at(number).is_some_and(|person| person.id == asker.person)
    };
    let may = [&call.from].into_iter().chain(&call.by).any(is_own)
        || asker.directory.hears_recordings(&asker.person, &node.config.site);
    may.then_some(()).ok_or_else(|| {
        Problem::denied("您只能给自己的通话录音 / you may record your own calls only")
    })
}

/// To say for everybody that an alarm was seen.
pub(crate) fn see_alarm(asker: &Asker<'_>, Path(id): Path<String>) -> RightResult {
    let alarms = asker.web.node.records.alarms();
    let alarm = alarms.iter().find(|(one, _)| id.parse() == Ok(*one));
    // One that is not shown is done with, or unknown: the handler says which.
    let raised = alarm.and_then(|(_, alarm)| alarm.raised.as_ref());
    raised.map_or(Ok(()), |raised| {
        let home = raised.cause.home.as_ref().unwrap_or(&raised.site);
        asker
            .may(Action::Acknowledge, home)
            .or_else(|_| asker.may(Action::Acknowledge, &raised.site))
    })
}

/// To turn a site's emergency mode on and off: its duty officer too, who may be alone.
pub(crate) fn switch_mode(asker: &Asker<'_>, Path(site): Path<String>) -> RightResult {
    asker.may(Action::Page, &parse("site", &site)?)
}

/// To say for everybody that a missed emergency call was seen.
pub(crate) fn see_call(asker: &Asker<'_>, Path(call): Path<String>) -> RightResult {
    let site = call.parse().ok().and_then(|id| asker.web.missed_at(id));
    asker.may(Action::Acknowledge, &site.ok_or_else(|| Problem::call_unknown(&call))?)
}

pub(crate) fn order_conference(
    asker: &Asker<'_>,
    (Path(room), Json(order)): (Path<String>, Json<OrderAsked>),
) -> RightResult {
    asker.may(Action::Page, &conferences::judged_at(&asker.web.node, &room, &order)?)?;
    if order.order == "invite" {
        // It is this site's trunk that rings.
        asker.may(Action::Page, &asker.web.node.config.site)?;
    }
    Ok(())
}

/// The directory is everybody's, roles included: who may edit at one site only could give
/// themselves every other.
pub(crate) fn edit_directory(asker: &Asker<'_>, Json(edit): Json<Edit>) -> RightResult {
    asker.directory.may_change(&asker.person, &edit.changes.changes).map_err(|no| denied(&no))
}

/// To see the directory's entries, drafts and history.
pub(crate) fn administer(asker: &Asker<'_>, _: HeaderMap) -> RightResult {
    asker.may_everywhere(Action::ReadHistory)
}

/// To set up devices, lines and sounds, and to import people.
pub(crate) fn configure(asker: &Asker<'_>, _: HeaderMap) -> RightResult {
    asker.may_everywhere(Action::Configure)
}

pub(crate) fn set_passwords(asker: &Asker<'_>, _: HeaderMap) -> RightResult {
    asker.may_everywhere(Action::SetPasswords)
}

/// To take texts and numbers out of the record: who may edit everything.
pub(crate) fn erase_texts(asker: &Asker<'_>, _: Json<Erase>) -> RightResult {
    asker.may_everywhere(Action::EditDirectory)
}

/// To write or wipe a line of the duty board.
pub(crate) fn write_board(asker: &Asker<'_>, Json(post): Json<BoardPost>) -> RightResult {
    let node = &asker.web.node;
    if node.config.access.allows(Allowed::WipeEveryLine) {
        return Ok(());
    }
    let state = node.consensus.view().borrow().state.clone();
    may_write(&state, &asker.person, &post.key, &post.text).map_err(|no| denied(&no))
}

/// To take away a whole journal, for who may read of the site where its node stands.
pub(crate) fn take_journal(asker: &Asker<'_>, Query(export): Query<Export>) -> RightResult {
    let node = &asker.web.node;
    if node.config.access.allows(Allowed::ExportEveryJournal) {
        return Ok(());
    }
    let state = node.consensus.view().borrow().state.clone();
    let of = export.node.map_or(node.belonging.node(), NodeId);
    let site = state.members.get(&of).map(|member| &member.site);
    may_take_journal(&state.directory, &asker.person, site).map_err(|no| denied(&no))
}

/// Whether a role looks after more than one site's own.
fn dispatches(role: RoleKind) -> bool {
    role.rank() <= RoleKind::Dispatcher.rank()
}

/// Whether `person` may write `text` on a line of the duty board; an empty one wipes it. A free
/// line is anybody's, and so is one that nobody known wrote, as programs do.
///
/// # Errors
/// When not; says which roles may.
fn may_write(state: &ClusterState, person: &PersonId, key: &str, text: &str) -> Result<(), Denied> {
    let directory = &state.directory;
    let line = state.board.get(key).filter(|line| !line.text.is_empty());
    let by = line.and_then(|line| directory.people.get(line.by.as_ref()?));
    let Some(by) = by.filter(|by| by.id != *person) else { return Ok(()) };
    let known = directory.people.get(person);
    let all = || known.into_iter().flat_map(|known| &known.roles);
    let roles = || all().filter(|held| Action::Acknowledge.allowed_to(held.role));
    // At night nobody else may be there to put a wrong gate right.
    let corrects = !text.trim().is_empty() && roles().any(|held| held.role == RoleKind::SiteDuty);
    let home = directory.home_of(by);
    let own = home.is_some_and(|home| roles().any(|held| held.sites.covers(home)));
    if corrects || own || roles().any(|held| dispatches(held.role)) {
        return Ok(());
    }
    let roles = RoleKind::ALL.iter().filter(|role| dispatches(**role)).map(|role| role.word());
    Err(Denied::Role { person: person.clone(), roles: roles.collect::<Vec<_>>().join(", ") })
}

/// Whether `person` may take away the whole journal of a node at `site`: by a role there, or as who
/// dispatches at headquarters or a regional centre. `None`: the node is a member no more.
///
/// # Errors
/// When not; says whether the role or its scope is lacking.
pub(crate) fn may_take_journal(
    directory: &Directory,
    person: &PersonId,
    site: Option<&SiteId>,
) -> Result<(), Denied> {
    let is_centre = |site: &SiteId| {
        directory.sites.get(site).is_some_and(|site| site.class != SiteClass::Reservoir)
    };
    let known = directory.people.get(person);
    let at_centre = known.and_then(|known| directory.home_of(known)).is_some_and(is_centre);
    let roles = || known.into_iter().flat_map(|known| &known.roles);
    let everywhere = roles().any(|held| match &held.sites {
        Scope::All => true,
        Scope::Sites(sites) => dispatches(held.role) && (at_centre || sites.iter().any(is_centre)),
    });
    match site {
        _ if everywhere => Ok(()),
        Some(site) if roles().any(|held| held.sites.covers(site)) => Ok(()),
        Some(site) => Err(Denied::Scope { person: person.clone(), site: site.clone() }),
        None => directory.may_everywhere(person, Action::ReadJournal).map(drop),
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use weir_model::cluster::BoardLine;
    use weir_model::directory::read;
    use weir_model::id::{Hash, WallMs};

    use super::*;

    const DEMO: &str = include_str!("../../../ops/deploy/demo/directory.toml");

    #[test]
    fn a_role_has_one_chinese_name_in_the_console_the_command_line_and_the_manual() {
        let console = include_str!("../../console/src/words/zh.ts");
        for role in RoleKind::ALL {
            let name = format!("'role.{role}': '{}',", role.zh());
            assert!(console.contains(&name), "the console does not say {name}");
        }
        let (first, separate) = RoleKind::ALL.split_at(5);
        let names: Vec<&str> = first.iter().map(|role| role.zh()).collect();
        let heading = format!("| | {} |", names.join(" | "));
        let manual = include_str!("../../../docs/zh/security.md");
        assert!(manual.contains(&heading), "the manual does not say {heading}");
        for role in separate {
            let name = format!("{} `{role}`", role.zh());
            assert!(manual.contains(&name), "the manual does not say {name}");
        }
    }

    #[test]
    fn a_duty_officer_corrects_any_line_and_wipes_none_of_another_site() {
        let line = |by: Option<&str>, text: &str| BoardLine {
            text: text.into(),
            revision: 1,
            chain: Hash::default(),
            by: by.map(|by| by.parse().unwrap()),
            at: WallMs(1),
        };
        let board = [
            ("hq", line(Some("ma.xiaolan"), "满负荷")),
            ("r3", line(Some("gao.yanfei"), "30%")),
            ("wiped", line(Some("ma.xiaolan"), "")),
            ("gauge", line(None, "102.4 m")),
        ];
        let state = ClusterState {
            directory: Arc::new(read(DEMO).unwrap()),
            board: Arc::new(board.map(|(key, line)| (key.into(), line.into())).into()),
            ..ClusterState::default()
        };
        let may = |person: &str, text: &str| {
            let person = person.parse().unwrap();
            ["hq", "r3", "wiped", "gauge", "new"]
                .map(|key| may_write(&state, &person, key, text).is_ok())
        };
        assert_eq!(may("li.qingsong", "35%"), [true; 5]);
        assert_eq!(may("li.qingsong", " "), [false, true, true, true, true]);
        assert_eq!(may("tang.yue", ""), [true; 5], "a dispatcher");
        let denied = may_write(&state, &"li.qingsong".parse().unwrap(), "hq", "").unwrap_err();
        assert!(denied.zh().contains("调度员") && !denied.zh().contains("值班"), "{}", denied.zh());
    }

    #[test]
    fn journals_of_other_sites_are_taken_away_by_who_dispatches_from_a_centre_only() {
        let demo = read(DEMO).unwrap();
        let (own, other): (SiteId, SiteId) = ("R3".parse().unwrap(), "R4".parse().unwrap());
        let take = |who: &str, site| may_take_journal(&demo, &who.parse().unwrap(), site);
        assert_eq!(take("li.qingsong", Some(&own)), Ok(()));
        assert!(matches!(take("li.qingsong", Some(&other)), Err(Denied::Scope { .. })));
        assert!(matches!(take("li.qingsong", None), Err(Denied::Role { .. })));
        for who in ["ma.xiaolan", "tang.yue", "lin.guodong", "shen.lu"] {
            assert_eq!([Some(&other), None].map(|site| take(who, site)), [Ok(()), Ok(())], "{who}");
        }
    }
}
