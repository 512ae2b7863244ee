//! `weir task`.

use anyhow::Result;
use clap::Subcommand;
use weir_core::local_time;
use weir_http::cli::client::Client;
use weir_http::cli::output::{localized, paired, show};
use weir_http::cli::target::Target;
use weir_http::user_task::{TaskList, TaskRow};
use weir_http::{label, tr};
use weir_model::directory::Keyword;
use weir_model::intent::Mode;

use crate::user_tasks::PATH;

#[derive(Debug, Subcommand)]
pub enum TaskCommand {
    /// What waits for the person in --as, or else for anybody / 列出某人或所有人的待办
    List {
        #[command(flatten)]
        target: Target,
    },
}

pub async fn run(TaskCommand::List { target }: TaskCommand) -> Result<()> {
    let list: TaskList = Client::new(&target.socket, &target.asking).get(PATH).await?;
    show(target.asking.output, &list, |TaskList { tasks, more, failed }| {
        let mut lines: Vec<_> =
            failed.iter().map(localized).chain(tasks.iter().map(line)).collect();
        lines.extend((*more > 0).then(|| tr!("另有 {more} 项", "and {more} more")));
        if lines.is_empty() { tr!("没有待办", "nothing waits") } else { lines.join("\n") }
    })
}

fn line(task: &TaskRow) -> String {
    let TaskRow { site_name, action, about, .. } = task;
    let (at, verb) = (local_time::shown(task.since_ms), paired(&action.label.zh, &action.label.en));
    let mut text = format!("{at}  {}  [{verb}]", localized(site_name));
    text.extend(task.level.map(|level| format!("  {}", paired(level.zh(), level))));
    text.extend((task.mode != Mode::Real).then_some(label!("  ", ("演练", "drill"))));
    text.extend(task.is_fault.then_some(label!("  ", ("故障", "fault"))));
    text.extend(
        about.plan_ran_ms.map(|at| {
            format!("  {} {}", label!("预案已执行", "its plan ran"), local_time::shown(at))
        }),
    );
    text.extend(
        task.due_ms.map(|at| format!("  {} {}", label!("期限", "due"), local_time::shown(at))),
    );
    for words in [&task.title, &task.detail].into_iter().filter(|one| !one.zh.is_empty()) {
        text.extend(["\n  ", &localized(words)]);
    }
    // The commands that act on a task take these.
    let ids: Vec<_> = match about.cause {
        Some(_) => about.alarms.iter().collect(),
        None => [&about.order, &about.run, &about.step].into_iter().flatten().collect(),
    };
    text.extend(ids.into_iter().flat_map(|id| ["\n  ", id.as_str()]));
    text
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::tests::rig_with;

    #[test]
    fn a_task_is_listed_with_its_whole_due_date() {
        let (rig, _) = rig_with("");
        let draft = json!({ "to": "R3", "figures": { "outflow": 210 } });
        rig.person("dispatcher").post("/api/v1/gate-orders", draft).unwrap();
        let list = rig.person("chief").get(PATH).unwrap();
        let mut task = serde_json::from_value::<TaskList>(list).unwrap().tasks.remove(0);
        task.due_ms = local_time::until_ms("2999-01-05").ok();
        assert!(line(&task).contains("2999-01-05 23:59"), "{}", line(&task));
    }
}
