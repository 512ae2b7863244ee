//! Questions about the cluster, and small decisions.

use anyhow::Result;
use clap::Subcommand;
use serde::de::DeserializeOwned;
use weir_http::cli::client::Client;
use weir_http::cli::output::{show, stacked};
use weir_http::cli::target::Target;
use weir_http::cli::values::{ConsistencyArg, RoleArg};
use weir_http::status::{PeerAnswer, StatusAnswer};
use weir_http::{label, tr};
use weir_model::cluster::decision::MemberRole;

use crate::api::board::{BoardEntry, BoardPost, Posted};
use crate::api::cluster::{LinkEmulation, MintToken, Minted};
use crate::api::setup::{CODE_PATH, SetupCode};

async fn get<T: DeserializeOwned>(target: &Target, path: &str) -> Result<T> {
    Ok(Client::new(&target.socket, &target.asking).get(path).await?)
}

fn stopped(why: &str) -> String {
    let advice = stacked(
        "本节点不再参与决策；请执行 weir doctor，排除故障（如数据盘已满）后重启 weir\n",
        "this node decides nothing now; run weir doctor, mend the fault (such as a full data \
         disk), then restart weir\n",
    );
    format!("{}: {why}\n{advice}", label!(en = "CONSENSUS STOPPED", zh = "共识停止"))
}

pub async fn status(target: &Target) -> Result<()> {
    let status: StatusAnswer = get(target, "/api/v1/status").await?;
    show(target.asking.output, &status, |status| {
        let cut_off = status.majority_in_reach == Some(false) && status.stopped.is_none();
        let leader = match cut_off {
            true => label!(en = "no majority in reach", zh = "与多数节点失联").to_owned(),
            false => format!(
                "{} {}",
                label!(en = "leader", zh = "领导"),
                status.leader.as_deref().unwrap_or(label!(en = "none", zh = "无"))
            ),
        };
        let mut text = format!(
            "{} ({}) {}  {leader}  term {}  applied {}  directory v{}\n",
            status.node,
            status.site,
            status.part,
            status.term,
            status.applied,
            status.directory_version,
        );
        if cut_off {
            text += &stacked(
                "本站的呼叫、广播和预案照常；目录、密码、成员和值班白板暂时不能修改，见 weir doctor\n",
                "calls, pages and plans of this site go on; the directory, passwords, \
                 members and the duty board cannot change: see weir doctor\n",
            );
        }
        text += &match status.age_ms {
            Some(age) => format!(
                "{}: {}.{} s ago\n",
                label!(en = "up to date", zh = "数据时效"),
                age / 1000,
                age / 100 % 10
            ),
            None => format!(
                "{}: {}\n",
                label!(en = "up to date", zh = "数据时效"),
                label!(en = "unknown", zh = "未知")
            ),
        };
        if let Some(why) = &status.stopped {
            text += &stopped(why);
        }
        if let Some(pair) = &status.pair {
            let partner = pair.partner.as_deref().unwrap_or(label!(en = "none", zh = "无"));
            text += &format!(
                "{} {}  epoch {}  {} {partner}\n",
                label!(en = "pair", zh = "双机"),
                pair.part,
                pair.epoch,
                label!(en = "partner", zh = "对方")
            );
        }
        for peer in &status.peers {
            let link = match (peer.connected, peer.on_demand) {
                (true, _) => label!(en = "up", zh = "通"),
                (false, true) => label!(en = "on demand", zh = "按需"),
                (false, false) => label!(en = "down", zh = "断"),
            };
            let rtt = peer.rtt_ms.map_or("-".into(), |rtt| format!("{rtt} ms"));
            let heard =
                peer.heard_ms_ago.map_or("never".into(), |ago| format!("{} s ago", ago / 1000));
            text += &format!("  {:<12} {link:<6} rtt {rtt:<8} heard {heard}", peer.node);
            text += &worth(peer);
            text.push('\n');
        }
        text
    })
}

/// Loss, rate and ways, as far as they are known.
fn worth(peer: &PeerAnswer) -> String {
    let mut text = String::new();
    if let Some(ppm) = peer.path.loss_ppm {
        text += &format!(
            "  {} {}.{:02} %",
            label!(en = "loss", zh = "丢包"),
            ppm / 10_000,
            ppm / 100 % 100
        );
    }
    if let Some(bps) = peer.path.rate_bps {
        text += &format!("  {} {} kbit/s", label!(en = "rate", zh = "速率"), bps / 1000);
    }
    for way in &peer.ways {
        let state = match (way.used, way.rtt_ms) {
            (true, _) => label!(en = "in use", zh = "使用中"),
            (false, Some(_)) => label!(en = "stands by", zh = "备用"),
            (false, None) => label!(en = "down", zh = "断"),
        };
        text += &format!("  {} {state}", way.host);
    }
    text
}

pub async fn token(command: TokenCommand) -> Result<()> {
    match command {
        TokenCommand::Create { target, role, ttl } => create_token(&target, role.into(), ttl).await,
        TokenCommand::Setup(target) => {
            let code: SetupCode = get(&target, CODE_PATH).await?;
            show(target.asking.output, &code, |code| code.link.clone())
        }
    }
}

async fn create_token(target: &Target, role: MemberRole, ttl_s: Option<u64>) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let minted: Minted = client.post("/api/v1/tokens", &MintToken { role, ttl_s }).await?;
    show(target.asking.output, &minted, |minted| minted.token.clone())
}

/// The way to what was agreed, as new as asked for.
pub(crate) fn read(path: &str, how: ConsistencyArg) -> String {
    let how = match how {
        ConsistencyArg::Local => "local",
        ConsistencyArg::Lease => "lease",
        ConsistencyArg::Linearizable => "linearizable",
    };
    format!("{path}?consistency={how}")
}

pub async fn board(command: BoardCommand) -> Result<()> {
    match command {
        BoardCommand::List { target, consistency } => show_board(&target, consistency).await,
        BoardCommand::Set { target, key, text } => post(&target, key, text).await,
    }
}

async fn show_board(target: &Target, how: ConsistencyArg) -> Result<()> {
    let lines: Vec<BoardEntry> = get(target, &read("/api/v1/board", how)).await?;
    show(target.asking.output, &lines, |lines| {
        let line = |l: &BoardEntry| {
            let by = l.line.by.as_deref().unwrap_or("-");
            format!("{:<20} {}  ({by}, r{})\n", l.key, l.line.text, l.line.revision)
        };
        lines.iter().map(line).collect()
    })
}

async fn post(target: &Target, key: String, text: String) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let posted: Posted = client.post("/api/v1/board", &BoardPost { key, text }).await?;
    show(target.asking.output, &posted, |posted| format!("revision {}", posted.revision))
}

pub async fn link(command: LinkCommand) -> Result<()> {
    match command {
        LinkCommand::Cut { target } => shape(&target, true).await,
        LinkCommand::Heal { target } => shape(&target, false).await,
    }
}

async fn shape(target: &Target, cut: bool) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let shape: LinkEmulation =
        client.post("/api/v1/link", &LinkEmulation { cut, ..LinkEmulation::default() }).await?;
    show(target.asking.output, &shape, |shape| {
        if shape.cut {
            tr!([(en = "link cut", zh = "链路已断开")])
        } else {
            tr!([(en = "link healed", zh = "链路已恢复")])
        }
    })
}

#[derive(Debug, Subcommand)]
pub enum TokenCommand {
    /// Make a token that lets one node join once / 生成加入令牌，用一次即失效
    Create {
        #[command(flatten)]
        target: Target,
        /// What the node that joins with it may be / 凭它加入的节点可担任的角色
        #[arg(long, value_enum, default_value = "learner")]
        role: RoleArg,
        /// Seconds until it expires; an hour if absent / 多少秒后失效，默认一小时
        #[arg(long)]
        ttl: Option<u64>,
    },
    /// Show the link that sets a new cluster up in the browser / 显示新集群的首次设置链接
    Setup(Target),
}

#[derive(Debug, Subcommand)]
pub enum BoardCommand {
    /// Show the board / 查看白板
    List {
        #[command(flatten)]
        target: Target,
        /// How new it must be; all but local ask the leader / 数据须多新；除 local 外都要询问领导节点
        #[arg(long, value_enum, default_value = "local")]
        consistency: ConsistencyArg,
    },
    /// Write a line; an empty text wipes it / 写一行，空文字即擦除
    Set {
        #[command(flatten)]
        target: Target,
        /// The line's name / 行名
        key: String,
        /// What it says / 内容
        text: String,
    },
}

#[derive(Debug, Subcommand)]
pub enum LinkCommand {
    /// Cut this node off / 断开本节点
    Cut {
        #[command(flatten)]
        target: Target,
    },
    /// Join it again / 恢复连接
    Heal {
        #[command(flatten)]
        target: Target,
    },
}
