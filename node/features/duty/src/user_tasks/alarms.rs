//! Unacknowledged alarms as tasks: one row for a station, and one for a site's faults of one cause.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use weir_core::fact_text::context::message;
use weir_core::state::Core;
use weir_dispatch::alarm::{Alarm, AlarmStage, RaisedAlarm};
use weir_dispatch::water::UNVERIFIED_KINDS;
use weir_http::user_task::{FoundTasks, NewTask, TaskKind, TaskQuery, TaskReferences, UserTask};
use weir_messages::service::courier::NOT_SENT;
use weir_model::directory::Action;
use weir_model::id::{RecordId, SiteId};
use weir_orders::wording::gate_orders::joined;

use crate::alarms::deadlines::REPORT_DUE;
use crate::alarms::equipment::MISSED;
use crate::alarms::inputs::INPUT;
use crate::service::lost_sites::{CUT_OFF, SITE_LOST};

pub(super) const ALARM: TaskKind =
    TaskKind { name: "alarm", rank: 20, verb: ("确认", "Acknowledge") };
pub(super) const FAULT: TaskKind = TaskKind { name: "fault", rank: u8::MAX, ..ALARM };
/// Kinds that begin so are about people's work, not about equipment.
const WORK_PREFIXES: [&str; 4] = ["order_", "response_", "call_back_", INPUT];
/// Kinds that begin so ask for a step that only the alarm's own site can take.
const SITE_WORK_PREFIXES: [&str; 2] = ["order_", "response_"];

struct WaitingAlarm<'a> {
    id: RecordId,
    alarm: &'a Alarm,
    raised: &'a RaisedAlarm,
}

impl WaitingAlarm<'_> {
    fn home(&self) -> &SiteId {
        self.raised.cause.home.as_ref().unwrap_or(&self.raised.site)
    }

    fn has_ended(&self) -> bool {
        self.alarm.cleared().is_some()
    }

    fn is_fault(&self) -> bool {
        let RaisedAlarm { kind, cause, .. } = self.raised;
        cause.gravity().is_none()
            && !UNVERIFIED_KINDS.contains(&kind.as_str())
            && !WORK_PREFIXES.iter().any(|prefix| kind.starts_with(prefix))
    }

    /// Acknowledging it here would stop the calls to the site that has to act. It becomes this
    /// site's task only when this site is rung for it in turn.
    fn is_work_of_another(&self, own: &SiteId) -> bool {
        self.home() != own
            && SITE_WORK_PREFIXES.iter().any(|prefix| self.raised.kind.starts_with(prefix))
            && self.alarm.escalations.iter().all(|one| one.site != *own)
    }

    /// The order, report or call whose task it rings for.
    fn subject(&self) -> Option<String> {
        let cause = &self.raised.cause;
        let keyed =
            cause.key.split_once('/').filter(|(kind, _)| [REPORT_DUE, MISSED].contains(kind));
        cause.order.map(|id| id.to_string()).or(keyed.map(|(_, of)| of.to_owned()))
    }

    /// Alarms with the same key share a row.
    fn row_key(&self) -> String {
        match &self.raised.cause.station {
            _ if self.is_fault() => format!("{}/{}", self.home(), self.raised.kind),
            Some(station) => station.to_string(),
            None => self.id.to_string(),
        }
    }

    fn page(&self) -> String {
        let RaisedAlarm { kind, cause, .. } = self.raised;
        match (&cause.station, cause.order) {
            (Some(station), _) => format!("#/water/{station}"),
            (_, Some(order)) => format!("#/orders/{order}"),
            _ if kind == NOT_SENT => "#/messages".into(),
            _ if kind == "tracker_sos" => "#/map/positions".into(),
            _ if kind == "dyke_danger" => cause.key.replacen(kind, "#/patrols/reports", 1),
            _ if kind == "patrol_missed" => "#/patrols".into(),
            _ if kind.starts_with("response_") => "#/response".into(),
            _ => format!("#/site/{}", self.home()),
        }
    }
}

pub(super) fn tasks(core: &Core, query: &TaskQuery) -> FoundTasks {
    let (open, mut rows) = (core.records.alarms(), BTreeMap::<_, Vec<_>>::new());
    for (id, alarm) in open.iter() {
        let Some(raised) = &alarm.raised else { continue };
        let one = WaitingAlarm { id: *id, alarm, raised };
        let is_seen = alarm.acknowledged.is_some() || alarm.shelved(query.now).is_some();
        let is_done = one.has_ended() && one.subject().is_some();
        // Each site tells of its own links.
        let is_foreign_link =
            raised.site != core.config.site && [SITE_LOST, CUT_OFF].contains(&&*raised.kind);
        if !(is_seen || is_done || is_foreign_link || one.is_work_of_another(&core.config.site)) {
            rows.entry(one.row_key()).or_default().push(one);
        }
    }
    rows.into_iter().filter_map(|(key, alarms)| row(query, key, alarms)).collect()
}

fn row(query: &TaskQuery, key: String, mut alarms: Vec<WaitingAlarm<'_>>) -> Option<UserTask> {
    alarms.sort_by_key(|one| {
        let RaisedAlarm { cause, at, .. } = one.raised;
        (one.has_ended(), Reverse((cause.level, cause.at_stake, *at)))
    });
    let (worst, count) = (alarms.first()?, alarms.len());
    // An alarm about work may count as cleared only so that acknowledging it is enough.
    let has_ended = worst.has_ended() && !worst.raised.kind.starts_with("call_back_");
    let ended = has_ended.then(|| message("已结束", "ended"));
    let counted = (count > 1).then(|| message(format!("共 {count} 条"), format!("{count} alarms")));
    let new = NewTask {
        kind: if worst.is_fault() { FAULT } else { ALARM },
        key,
        site: worst.home(),
        since: alarms.iter().map(|one| one.raised.at).max()?,
        title: worst.raised.text.clone(),
        detail: joined(ended.into_iter().chain(counted)),
        path: format!("/api/v1/alarms/{}/acknowledge", worst.id),
        page: worst.page(),
    };
    let sites: BTreeSet<[SiteId; 2]> =
        alarms.iter().map(|one| [one.home().clone(), one.raised.site.clone()]).collect();
    let mut task = query.task(new, move |_, directory, who| {
        let may = |site| directory.best_role(who, Action::Acknowledge, site).is_ok();
        sites.iter().all(|[home, raiser]| may(home) || may(raiser))
    });
    let planned = alarms.iter().find(|one| one.raised.cause.plan.is_some());
    let mut escalations = planned.into_iter().flat_map(|one| &one.alarm.escalations);
    let started = escalations.find(|one| one.stage == AlarmStage::Plan && one.run.is_some());
    task.row.about = TaskReferences {
        alarms: alarms.iter().map(|one| one.id.to_string()).collect(),
        cause: Some(worst.raised.kind.clone()),
        station: worst.raised.cause.station.clone(),
        order: worst.raised.cause.order.map(|id| id.to_string()),
        plan: planned.and_then(|one| one.raised.cause.plan.clone()),
        plan_ran_ms: started.map(|one| one.at.0),
        run: started.and_then(|one| one.run).map(|run| run.to_string()),
        ..TaskReferences::default()
    };
    (task.row.level, task.has_ended) = (worst.raised.cause.level, has_ended);
    (task.subject, task.plan_offered) = (worst.subject(), planned.map(|one| one.raised.at));
    Some(task)
}
