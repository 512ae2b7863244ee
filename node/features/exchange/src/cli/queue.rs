//! `weir queue`.

use anyhow::Result;
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::{paired, show};
use weir_http::{label, tr};
use weir_model::directory::{Keyword, PauseReason, plain_number};

use super::queue_args::{OneAgent, PauseArg, QueueCommand};
use crate::api::queues::{AgentAnswer, AgentChange, AgentState, QueueAnswer, QueuesAnswer};

pub async fn run(command: QueueCommand) -> Result<()> {
    let (OneAgent { target, number }, change) = match command {
        QueueCommand::List { target } => {
            let all: QueuesAnswer =
                Client::new(&target.socket, &target.asking).get("/api/v1/queues").await?;
            return show(target.asking.output, &all, |all| match all.queues.is_empty() {
                true => tr!("目录中没有 [[queue]]", "the directory has no [[queue]]"),
                false => all.queues.iter().map(lines).collect(),
            });
        }
        QueueCommand::Ready(agent) => (agent, AgentChange::Ready),
        QueueCommand::SignOut(agent) => (agent, AgentChange::SignedOut),
        QueueCommand::Pause { agent, reason } => {
            let reason = match reason {
                PauseArg::Rest => PauseReason::Rest,
                PauseArg::Meal => PauseReason::Meal,
                PauseArg::Training => PauseReason::Training,
                PauseArg::Paperwork => PauseReason::Paperwork,
                PauseArg::Other => PauseReason::Other,
            };
            (agent, AgentChange::Paused { reason })
        }
    };
    let path = format!("/api/v1/agents/{}", escaped(&plain_number(&number)));
    let now: AgentState =
        Client::new(&target.socket, &target.asking).put_json(&path, &change).await?;
    show(target.asking.output, &now, |now| format!("{}  {}", now.number, status(now)))
}

fn status(agent: &AgentState) -> String {
    let zh = match agent.status.as_str() {
        "signed_out" => "已签出",
        "free" => "空闲",
        "ringing" => "振铃",
        "talking" => "通话",
        "wrap_up" => "话后处理",
        "paused" => "小休",
        "busy" => "忙",
        "unavailable" => "无法接听",
        _ => "未知",
    };
    let reason = agent.reason.map(|reason| format!(": {}", paired(reason.zh(), reason.word())));
    format!("{}{}", paired(zh, &agent.status), reason.unwrap_or_default()).replace('_', " ")
}

fn percent(share: Option<f64>) -> String {
    share.map_or("–".into(), |share| format!("{:.0} %", share * 100.0))
}

fn lines(queue: &QueueAnswer) -> String {
    let QueueAnswer { number, name, site, target_s, figures, .. } = queue;
    let mut text = format!("{number}  {name}  {site}\n");
    if !queue.is_whole {
        text += &tr!([
            "  ",
            ("联系不上该站点，只显示本站", "its site is out of reach; this site only"),
            "\n"
        ]);
    }
    text += &format!(
        "  {} {}  {} {} s\n  {}: {} {}  {} {}  {} {}  {} {}  {} {}\n",
        label!("排队", "waiting"),
        figures.waiting,
        label!("最久", "longest"),
        figures.longest_wait_ms / 1_000,
        label!("今日", "today"),
        label!("接听", "answered"),
        figures.answered,
        paired(format!("{target_s} 秒内"), "in time"),
        percent(figures.service_level),
        label!("放弃", "abandoned"),
        figures.abandoned,
        label!("平均等待", "average wait"),
        figures.average_wait_ms.map_or("–".into(), |ms| format!("{} s", ms / 1_000)),
        label!("工时利用率", "occupancy"),
        percent(figures.occupancy)
    );
    for AgentAnswer { state, name, site, calls, .. } in &queue.agents {
        let (name, seconds) = (name.as_deref().unwrap_or_default(), state.for_ms / 1_000);
        text += &format!(
            "  {}  {site}  {}  {seconds} s  {calls} {}  {name}\n",
            state.number,
            status(state),
            label!("通", "calls")
        );
    }
    text
}
