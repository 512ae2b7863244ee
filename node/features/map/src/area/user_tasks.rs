//! A real warning that a site has perhaps not carried out waits for a person. People whom a site
//! has tried in vain are a task of their run.

use weir_core::fact_text::context::message;
use weir_http::user_task::{NewTask, TaskKind, TaskQuery, TaskResult, TaskSource, UserTask};
use weir_model::bilingual::BilingualText;
use weir_model::id::RecordId;

use super::api::may_take;
use super::delivery::Warning;
use super::record::AreaRecord;
use super::state::{Areas, PATH};

const UNDELIVERED: TaskKind =
    TaskKind { name: "area_undelivered", rank: 19, verb: ("处理", "See to it") };

pub(super) fn sources() -> Vec<TaskSource<Areas>> {
    vec![TaskSource {
        name: ("区域预警", "Area warnings"),
        kinds: &[UNDELIVERED],
        read: |areas, query| Box::pin(read(areas, query)),
    }]
}

async fn read(areas: &Areas, query: &TaskQuery) -> TaskResult {
    let open = Warning::open(areas).await?;
    Ok(open.iter().filter_map(|one| task(one.id, &one.record, query)).collect())
}

fn task(id: RecordId, record: &AreaRecord, query: &TaskQuery) -> Option<UserTask> {
    let ordered = record.ordered.as_ref()?;
    let counts = record
        .missed(query.now)
        .map(|(_, one)| (one.targets.zones.len(), one.targets.people.len()));
    let (zones, people) = counts.reduce(|all, one| (all.0 + one.0, all.1 + one.1))?;
    let new = NewTask {
        kind: UNDELIVERED,
        key: id.to_string(),
        site: &ordered.site,
        since: ordered.at,
        title: message("区域预警未全部送达", "Area warning not fully delivered"),
        detail: missed_text(zones, people),
        path: format!("{PATH}/{id}/take"),
        page: format!("#/area/{id}"),
    };
    let (sender, site) = (ordered.who.clone(), ordered.site.clone());
    let mut task =
        query.task(new, move |_, directory, who| may_take(directory, who, &sender, &site).is_ok());
    (task.row.level, task.is_listed_above) = (Some(ordered.terms.level), true);
    Some(task)
}

fn missed_text(zones: usize, people: usize) -> BilingualText {
    match (zones, people) {
        (_, 0) => message(format!("涉及 {zones} 个广播区"), format!("Zones: {zones}")),
        (0, _) => message(format!("涉及 {people} 人"), format!("People: {people}")),
        _ => message(
            format!("涉及 {zones} 个广播区、{people} 人"),
            format!("Zones: {zones}, people: {people}"),
        ),
    }
}

#[cfg(test)]
mod tests {
    use super::missed_text;

    #[test]
    fn an_undelivered_warning_counts_only_what_it_has() {
        let said = [(1, 0), (0, 3), (1, 3)].map(|(zones, people)| missed_text(zones, people).zh);
        assert_eq!(said, ["涉及 1 个广播区", "涉及 3 人", "涉及 1 个广播区、3 人"]);
    }
}
