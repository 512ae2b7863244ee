//! Open follow-up actions as tasks, at every node that knows of them.

use std::sync::Arc;

use weir_core::fact_text::context::message;
use weir_http::user_task::{
    NewTask, Remind, TaskKind, TaskQuery, TaskResult, TaskSource, UserTask,
};

use super::record::ReviewItem;
use super::rules::{ReviewedIncident, can_act};
use super::store;
use crate::state::IncidentsApi;

const ACTION: TaskKind =
    TaskKind { name: "incident_action", rank: 70, verb: ("办理", "See to it") };
const DETAIL_CHARS_MAX: usize = 60;

pub(crate) fn sources() -> Vec<TaskSource<IncidentsApi>> {
    vec![TaskSource {
        name: ("整改事项", "Follow-up actions"),
        kinds: &[ACTION],
        read: |api, query| Box::pin(tasks(api, query)),
    }]
}

async fn tasks(api: &IncidentsApi, query: &TaskQuery) -> TaskResult {
    let mut all = Vec::new();
    for incident in store::open(&api.records).await?.into_iter().map(Arc::new) {
        let items = incident.review.items().into_iter();
        all.extend(items.filter_map(|item| task(&incident, item, query)));
    }
    Ok(all.into_iter().collect())
}

fn task(
    incident: &Arc<ReviewedIncident>,
    item: ReviewItem<'_>,
    query: &TaskQuery,
) -> Option<UserTask> {
    let (assignment, directory, id) = (item.pending()?, &*query.directory, item.id);
    let (person, name) = (directory.people.get(&assignment.person), item.person_name(directory));
    let is_own = can_act(directory, &assignment.person);
    let title = match person {
        Some(_) if is_own => message("整改事项", "Follow-up action"),
        Some(_) => message(format!("督办{name}的整改事项"), format!("Follow up with {name}")),
        None => message(
            format!("整改事项待转交：{name}已不在通讯录"),
            format!("Hand on an action: {name} has left"),
        ),
    };
    let mut chars = item.wording.text.chars();
    let mut detail: String = chars.by_ref().take(DETAIL_CHARS_MAX).collect();
    detail.extend(chars.next().map(|_| '…'));
    let new = NewTask {
        kind: ACTION,
        key: format!("{}/{id}", incident.id),
        // This site's node counts the task and sends its reminder.
        site: person.and_then(|one| directory.home_of(one)).unwrap_or(&item.first.site),
        since: item.wording.at,
        title,
        detail: message(&detail, &detail),
        path: format!("/api/v1/incidents/{}/review/{id}/state", incident.id),
        page: format!("#/actions/{id}"),
    };
    let incident = incident.clone();
    let mut task = query.task(new, move |_, directory, who| {
        incident.review.item(id).is_some_and(|item| incident.waits_for(item, directory, who))
    });
    (task.row.due_ms, task.is_listed_above) = (Some(assignment.due_at.0), true);
    task.remind = if is_own { Remind::Everybody } else { Remind::Nobody };
    Some(task)
}
