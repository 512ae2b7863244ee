//! `weir member`: who belongs to the cluster, and who votes.

use anyhow::Result;
use clap::Subcommand;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::target::Target;
use weir_http::tr;
use weir_model::cluster::decision::MemberRole;

use crate::api::cluster::{MemberAnswer, Removed};
use crate::api::members::{Changed, NewRole, Suggestion};

#[derive(Debug, Subcommand)]
pub enum MemberCommand {
    /// Every node, and whether it votes / 全部节点及其角色
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Which nodes should vote, and why / 建议由谁投票
    Suggest {
        #[command(flatten)]
        target: Target,
    },
    /// Let a node vote once it has caught up / 提升为投票节点
    Promote {
        #[command(flatten)]
        target: Target,
        /// Its name, from `weir member list` / 节点名
        name: String,
    },
    /// Let a node only listen from now on / 改为学习节点
    Demote {
        #[command(flatten)]
        target: Target,
        /// Its name, from `weir member list` / 节点名
        name: String,
    },
    /// Remove a node for good; its certificate is invalid at once / 永久移除节点
    Remove {
        #[command(flatten)]
        target: Target,
        /// Its name, from `weir member list` / 节点名
        name: String,
    },
}

pub async fn run(command: MemberCommand) -> Result<()> {
    match command {
        MemberCommand::List { target } => list(&target).await,
        MemberCommand::Suggest { target } => suggest(&target).await,
        MemberCommand::Promote { target, name } => {
            set_role(&target, &name, MemberRole::Voter).await
        }
        MemberCommand::Demote { target, name } => {
            set_role(&target, &name, MemberRole::Learner).await
        }
        MemberCommand::Remove { target, name } => remove(&target, &name).await,
    }
}

fn word(role: MemberRole) -> &'static str {
    match role {
        MemberRole::Voter => "voter",
        MemberRole::Learner => "learner",
    }
}

async fn list(target: &Target) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let members: Vec<MemberAnswer> = client.get("/api/v1/members").await?;
    show(target.asking.output, &members, |members| {
        let line = |m: &MemberAnswer| {
            let (role, at) = (word(m.role), m.addresses.join(" "));
            let votes = if m.votes { "votes" } else { "listens" };
            let path = if m.satellite { "satellite" } else { "terrestrial" };
            format!(
                "{:<12} n{:<4} {:<8} {role:<8} {votes:<8} {path:<12} {at}\n",
                m.name, m.id, m.site
            )
        };
        members.iter().map(line).collect()
    })
}

async fn suggest(target: &Target) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let all: Vec<Suggestion> = client.get("/api/v1/voters").await?;
    show(target.asking.output, &all, |all| {
        let line = |one: &Suggestion| {
            let (name, site, why) = (&one.name, &one.site, &one.why);
            let order = match (one.role, one.suggested) {
                (MemberRole::Learner, MemberRole::Voter) => {
                    format!("  → weir member promote {name}")
                }
                (MemberRole::Voter, MemberRole::Learner) => {
                    format!("  → weir member demote {name}")
                }
                _ => String::new(),
            };
            format!("{name:<12} {site:<8} {:<8} {why}{order}\n", word(one.suggested))
        };
        all.iter().map(line).collect()
    })
}

async fn set_role(target: &Target, name: &str, role: MemberRole) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let path = format!("/api/v1/members/{name}/role");
    let changed: Changed = client.put_json(&path, &NewRole { role }).await?;
    show(target.asking.output, &changed, |_| match role {
        MemberRole::Voter => {
            tr!(["{name} ", ("追平后即投票", "votes as soon as it has caught up")])
        }
        MemberRole::Learner => tr!(["{name} ", ("不再投票", "no longer votes")]),
    })
}

async fn remove(target: &Target, name: &str) -> Result<()> {
    let path = format!("/api/v1/members/{name}");
    let removed: Removed = Client::new(&target.socket, &target.asking).delete(&path).await?;
    show(target.asking.output, &removed, |removed| match removed.votes {
        false => tr!(["{name} ", (en = "removed", zh = "已移除")]),
        true => tr!(
            "{name} 已移除，但其投票仍计入；请勿立即关机，稍后用 weir member list 确认",
            "{name} removed, but its vote still counts: do not switch it off before weir member \
             list says otherwise"
        ),
    })
}
