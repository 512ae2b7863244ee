//! Sends one SMS to a person who has no console open while a task waits for them. Only the node
//! that serves the task's site does so.

use std::collections::BTreeMap;
use std::time::Duration;

use tokio::time::Instant;
use weir_consensus::site::RecordError;
use weir_core::clock_and_random::wall;
use weir_http::user_task::{GatheredTasks, Remind, TaskRow, UserTask};
use weir_model::directory::{Directory, Person};
use weir_model::id::WallMs;
use weir_model::intent::Mode;

use super::presence;
use crate::state::DutyApi;

/// How long a task waits before each look at who is away. Meanwhile a colleague may do it, and
/// consoles come back after a restart.
pub(super) const REMINDER_DELAY: Duration = Duration::from_secs(120);
/// A draft that was left lying wakes nobody.
const TASK_AGE_MAX_MS: u64 = 12 * 3_600_000;
const PEOPLE_PER_TASK_MAX: usize = 10;

/// When each task is next looked at, by its id.
#[derive(Default)]
pub(super) struct Reminders(BTreeMap<String, Instant>);

impl Reminders {
    pub(super) async fn look(
        &mut self,
        api: &DutyApi,
        all: &GatheredTasks,
    ) -> Result<(), RecordError> {
        let (known, now, mut due) = (std::mem::take(&mut self.0), Instant::now(), Vec::new());
        for task in all.tasks.iter().filter(|task| is_reminded_of(api, task)) {
            let next = known.get(&task.row.id).copied();
            due.extend(next.filter(|next| *next <= now).map(|_| task));
            let next = next.filter(|next| *next > now).unwrap_or(now + REMINDER_DELAY);
            self.0.insert(task.row.id.clone(), next);
        }
        if !due.is_empty() && api.messages.can_remind().await {
            for task in due {
                remind(api, &all.directory, task).await?;
            }
        }
        if all.failed.is_empty() && api.sites.has_devices() {
            let waiting: Vec<_> = all.tasks.iter().map(|task| task.row.id.as_str()).collect();
            api.messages.cancel_reminders_except(&waiting).await?;
        }
        Ok(())
    }
}

fn is_reminded_of(api: &DutyApi, task: &UserTask) -> bool {
    let since = WallMs(task.row.since_ms);
    task.remind != Remind::Nobody
        && task.row.mode == Mode::Real
        && wall().since(since) < TASK_AGE_MAX_MS
        && api.sites.has_devices()
        // The record of an earlier reminder may have been lost with the disk.
        && !api.records.recovery().is_earlier(since)
}

/// The shift comes first, then the site's own people, each by rank. People of other sites are
/// told only if none of these may act.
fn responsible<'a>(api: &DutyApi, directory: &'a Directory, task: &UserTask) -> Vec<&'a Person> {
    let team = api.records.on_duty(directory, wall());
    let is_on_duty = |one: &Person| team.on_duty().any(|who| *who == one.id);
    let mut people: Vec<_> =
        directory.people.values().filter(|one| !one.roles.is_empty()).collect();
    people.retain(|one| task.remind == Remind::Everybody || is_on_duty(one));
    people.sort_by_cached_key(|one| {
        (!is_on_duty(one), directory.home_of(one) != Some(&task.row.site), one.rank)
    });
    let able = people.into_iter().filter(|one| task.is_for(api, directory, &one.id));
    let mut able: Vec<_> = able.take(PEOPLE_PER_TASK_MAX).collect();
    let is_local = |one: &Person| is_on_duty(one) || directory.home_of(one) == Some(&task.row.site);
    if able.iter().any(|one| is_local(one)) {
        able.retain(|one| is_local(one) || directory.home_of(one).is_none());
    }
    able
}

async fn remind(api: &DutyApi, directory: &Directory, task: &UserTask) -> Result<(), RecordError> {
    let (TaskRow { id, site, site_name, title, .. }, mut untold) = (&task.row, Vec::new());
    for person in responsible(api, directory, task) {
        if api.messages.needs_reminder(id, person).await? {
            untold.push(person.id.clone());
        }
    }
    let sites = match task.is_listed_above {
        true => directory.chain_of_command(site),
        false => vec![site.clone()],
    };
    // It leaves the detail out, so that nobody takes the figures of a draft for an order.
    let text = format!("待您处理：{}，{}", site_name.zh, title.zh);
    for who in presence::away(api, &sites, untold).await {
        if let Some(person) = directory.people.get(&who) {
            api.messages.remind(id, person, &text).await?;
        }
    }
    Ok(())
}
