//! `weir field`.

use anyhow::Result;
use clap::Subcommand;
use weir_core::clock_and_random::wall;
use weir_guests::link::LinkWay;
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::show;
use weir_http::cli::target::Target;
use weir_http::site_job::COMMAND_TIMEOUT;
use weir_http::tr;

use crate::answers::{FieldLink, FieldLinkList, FieldLinkSmsOutcome};
use crate::api::{FieldLinkSmsRequest, PATH};
use crate::issuing::IssueRequest;
use crate::link::LinkState;

#[derive(Debug, Subcommand)]
pub enum FieldCommand {
    /// Issue a link, and print its address / 签发链接并显示其地址
    Issue {
        /// The site that the unit works for / 单兵所属站点
        site: String,
        /// What the unit is called; by default the person's name / 单兵名称，默认为人员姓名
        #[arg(required_unless_present = "holder")]
        name: Option<String>,
        /// Its holder in the directory / 目录中的持有人
        #[arg(long = "person", value_name = "PERSON")]
        holder: Option<String>,
        /// Through an edge, or on this site's Wi-Fi / 经边缘网关，或经本站 Wi-Fi
        #[arg(long, value_enum, default_value = "edge")]
        way: LinkWay,
        /// How long it lasts; 720 by default, at most 10080 / 有效分钟数，默认 720，最多 10080
        #[arg(long)]
        minutes: Option<u32>,
        /// On Wi-Fi: this node as mobiles reach it / 经 Wi-Fi 时手机访问本节点的地址
        #[arg(long, value_name = "https://HOST")]
        origin: Option<String>,
        #[command(flatten)]
        target: Target,
    },
    /// Links, and what their units are doing / 链接及单兵的状态
    List {
        #[command(flatten)]
        target: Target,
    },
    /// One link with its address / 一个链接及其地址
    Show {
        /// The link's id / 链接编号
        id: String,
        #[command(flatten)]
        target: Target,
    },
    /// Send a link by SMS / 用短信发送链接
    Sms {
        /// The link's id / 链接编号
        id: String,
        /// The number; by default the person's / 手机号码，默认为持有人的
        to: Option<String>,
        #[command(flatten)]
        target: Target,
    },
    /// Revoke a link, and end what it sends / 撤销链接并结束回传
    Revoke {
        /// The link's id / 链接编号
        id: String,
        #[command(flatten)]
        target: Target,
    },
}

fn client(target: &Target) -> Client<'_> {
    Client::patient(&target.socket, &target.asking, COMMAND_TIMEOUT)
}

pub async fn run(command: FieldCommand) -> Result<()> {
    let path = |id: &str| format!("{PATH}/{}", escaped(id));
    let (link, target): (FieldLink, _) = match command {
        FieldCommand::List { target } => {
            let list = client(&target).get(PATH).await?;
            return show(target.asking.output, &list, lines);
        }
        FieldCommand::Issue { site, name, holder, way, minutes, origin, target } => {
            let request = IssueRequest { site, name, person: holder, way, minutes, origin };
            (client(&target).post(PATH, &request).await?, target)
        }
        FieldCommand::Show { id, target } => (client(&target).get(&path(&id)).await?, target),
        FieldCommand::Revoke { id, target } => (client(&target).delete(&path(&id)).await?, target),
        FieldCommand::Sms { id, to, target } => {
            let request = FieldLinkSmsRequest { to };
            (client(&target).post(&(path(&id) + "/sms"), &request).await?, target)
        }
    };
    show(target.asking.output, &link, details)
}

fn lines(list: &FieldLinkList) -> String {
    match list.links.is_empty() {
        true => tr!("没有单兵链接", "no field links"),
        false => list.links.iter().map(line).collect::<Vec<_>>().join("\n"),
    }
}

fn line(link: &FieldLink) -> String {
    let FieldLink { id, site, name, served_by, .. } = link;
    let minutes = link.expires_ms.saturating_sub(wall().0).div_ceil(60_000);
    let mut words = vec![format!("{id}  {site}  {name}")];
    words.push(match link.state {
        LinkState::Open => tr!("还有 {minutes} 分钟有效", "open for {minutes} min"),
        LinkState::Expired => tr!("已过期", "expired"),
        LinkState::Revoked => tr!("已撤销", "revoked"),
        LinkState::Void => tr!("已作废", "void"),
        LinkState::Unconfirmed => {
            tr!("待确认，见 weir recovery show", "unconfirmed; see weir recovery show")
        }
    });
    if link.is_undelivered {
        words.push(tr!(
            "尚未传到接入站点 {served_by}",
            "{served_by}, which serves it, is yet to hear"
        ));
    }
    if let Some(live) = &link.live {
        words.extend(live.is_sending.then(|| tr!("正在回传", "sending")));
        words.extend(live.position.as_ref().map(|one| {
            let (at, seconds) = (format!("{:.5}, {:.5}", one.lon, one.lat), one.age_ms / 1_000);
            tr!("{seconds} 秒前在 {at}", "at {at} {seconds} s ago")
        }));
    }
    words.join("  ")
}

fn details(link: &FieldLink) -> String {
    let texts = link.texts.iter().map(|sms| match (&sms.outcome, &sms.to) {
        (FieldLinkSmsOutcome::Sent, to) => tr!("短信已发给 {to}", "sent by SMS to {to}"),
        (FieldLinkSmsOutcome::Unknown, to) => {
            tr!(
                "发给 {to} 的短信未确认，请电话核实",
                "the SMS to {to} is unconfirmed; ask by telephone"
            )
        }
    });
    let all: Vec<_> = [line(link)].into_iter().chain(texts).chain(link.url.clone()).collect();
    all.join("\n")
}
