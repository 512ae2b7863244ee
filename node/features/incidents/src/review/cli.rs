//! The words of `weir incident` for lessons and follow-up actions.

use anyhow::Result;
use clap::{Args, Subcommand};
use weir_core::local_time;
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::show;
use weir_http::cli::target::Target;
use weir_http::{label, tr};

use super::answers::{ItemAnswer, ReviewItems};
use super::api::{ACTIONS_PATH, NewReviewItem, ReviewItemChange, ReviewItemMark};
use super::record::ItemState;

#[derive(Debug, Args)]
pub struct OneReview {
    #[command(flatten)]
    target: Target,
    /// From `weir incident list` / 事件编号
    id: String,
}

#[derive(Debug, Args)]
pub struct OneItem {
    #[command(flatten)]
    review: OneReview,
    /// From `weir incident review` / 条目编号
    item: String,
}

#[derive(Debug, Subcommand)]
pub enum ReviewCommand {
    /// Show an incident's lessons and follow-up actions / 经验教训和整改事项
    Review(OneReview),
    /// List the open follow-up actions of all incidents / 未办结的整改事项
    Actions {
        #[command(flatten)]
        target: Target,
    },
    /// Add a lesson / 添加经验教训
    Lesson {
        #[command(flatten)]
        review: OneReview,
        /// What was learnt / 内容
        text: String,
    },
    /// Add a follow-up action / 添加整改事项
    Assign {
        #[command(flatten)]
        review: OneReview,
        /// What is to be done / 内容
        text: String,
        /// The responsible person's name or id / 责任人的姓名或编号
        #[arg(long)]
        to: String,
        /// The last day, such as 2026-08-15 / 完成期限
        #[arg(long, value_parser = day)]
        due: String,
    },
    /// Correct a lesson or an action, or hand an action on / 修改经验教训，修改或转交整改事项
    Amend {
        #[command(flatten)]
        item: OneItem,
        /// The new text / 新的内容
        #[arg(long, required_unless_present_any = ["to", "due"])]
        text: Option<String>,
        /// The new responsible person's name or id / 新责任人的姓名或编号
        #[arg(long)]
        to: Option<String>,
        /// The new last day / 新的完成期限
        #[arg(long, value_parser = day)]
        due: Option<String>,
    },
    /// Finish a follow-up action / 办结整改事项
    Done {
        #[command(flatten)]
        item: OneItem,
        /// What was done / 整改情况
        note: String,
    },
    /// Withdraw a lesson or an action / 撤销经验教训或整改事项
    Withdraw {
        #[command(flatten)]
        item: OneItem,
        /// The reason / 原因
        note: Option<String>,
    },
    /// Reopen a lesson or an action / 重新打开已办结或已撤销的条目
    Reinstate {
        #[command(flatten)]
        item: OneItem,
        /// The reason / 原因
        note: Option<String>,
    },
}

/// Takes a date in any spelling that other commands take.
fn day(typed: &str) -> Result<String, String> {
    let shown = local_time::shown(local_time::until_ms(typed)?);
    Ok(shown.split(' ').next().unwrap_or_default().to_owned())
}

fn client(target: &Target) -> Client<'_> {
    Client::new(&target.socket, &target.asking)
}

impl OneReview {
    fn path(&self) -> String {
        format!("/api/v1/incidents/{}/review", escaped(&self.id))
    }

    async fn add(&self, new: NewReviewItem) -> Result<()> {
        let added: ItemAnswer = client(&self.target).post(&self.path(), &new).await?;
        show(self.target.asking.output, &added, lines)
    }
}

impl OneItem {
    fn path(&self) -> String {
        format!("{}/{}", self.review.path(), escaped(&self.item))
    }

    async fn mark(&self, state: ItemState, note: Option<String>) -> Result<()> {
        let (target, mark) = (&self.review.target, ReviewItemMark { state, note, revision: None });
        let marked: ItemAnswer = client(target).post(&(self.path() + "/state"), &mark).await?;
        show(target.asking.output, &marked, lines)
    }
}

pub(crate) async fn run(command: ReviewCommand) -> Result<()> {
    match command {
        ReviewCommand::Review(review) => list(&review.target, &review.path()).await,
        ReviewCommand::Actions { target } => list(&target, ACTIONS_PATH).await,
        ReviewCommand::Lesson { review, text } => {
            review.add(NewReviewItem { text, person: None, due: None }).await
        }
        ReviewCommand::Assign { review, text, to, due } => {
            review.add(NewReviewItem { text, person: Some(to), due: Some(due) }).await
        }
        ReviewCommand::Amend { item, text, to, due } => {
            let (target, change) =
                (&item.review.target, ReviewItemChange { text, person: to, due, revision: None });
            let changed: ItemAnswer = client(target).put_json(&item.path(), &change).await?;
            show(target.asking.output, &changed, lines)
        }
        ReviewCommand::Done { item, note } => item.mark(ItemState::Done, Some(note)).await,
        ReviewCommand::Withdraw { item, note } => item.mark(ItemState::Withdrawn, note).await,
        ReviewCommand::Reinstate { item, note } => item.mark(ItemState::Open, note).await,
    }
}

async fn list(target: &Target, path: &str) -> Result<()> {
    let all: ReviewItems = client(target).get(path).await?;
    show(target.asking.output, &all, |all| match all.items.is_empty() {
        true => tr!("没有条目", "there are none"),
        false => all.items.iter().map(lines).collect(),
    })
}

/// The first line begins with the two ids that other commands take.
fn lines(item: &ItemAnswer) -> String {
    let ItemAnswer { incident, id, incident_title, text, action, note, .. } = item;
    let state = match (item.state, action) {
        (ItemState::Withdrawn, _) => label!("已撤销", "withdrawn"),
        (ItemState::Done, _) => label!("已办结", "done"),
        (ItemState::Open, None) => label!("经验教训", "lesson"),
        (ItemState::Open, Some(action)) if action.is_overdue => label!("已逾期", "overdue"),
        (ItemState::Open, Some(_)) => label!("待整改", "open"),
    };
    let owed =
        action.as_ref().map(|one| format!("  {}  {}", one.name, one.due)).unwrap_or_default();
    let marked = item
        .marked
        .as_ref()
        .map(|one| format!("  {}  {}  {note}\n", local_time::shown(one.at_ms), one.by()));
    format!(
        "{incident} {id}  {incident_title}\n  [{state}]{owed}  {text}\n{}",
        marked.unwrap_or_default()
    )
}
