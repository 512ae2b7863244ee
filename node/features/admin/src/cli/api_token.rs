//! `weir api-token`: the tokens with which programs use the API over HTTPS.

use anyhow::Result;
use clap::{Args, Subcommand};
use weir_core::local_time::shown;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::target::Target;
use weir_http::tr;
use weir_model::id::{ApiArea, ApiTokenName, PersonId};
use weir_rules::api_token::{ApiTokenState, DAY_S, NewApiToken};

use crate::api::api_tokens::{ApiTokenLine, ApiTokenList, IssuedApiToken, RevokedApiToken};

const PATH: &str = "/api/v1/api-tokens";

#[derive(Debug, Subcommand)]
pub enum ApiTokenCommand {
    /// Issue an API token and print its secret, once / 签发 API 令牌，密钥只显示一次
    Create(CreateApiToken),
    /// List API tokens with their scope and expiry / 列出 API 令牌及其范围和有效期
    List(Target),
    /// List the areas to which an API token can be limited / 列出 API 令牌可限定的接口范围
    Areas(Target),
    /// Revoke an API token at every node / 在所有节点吊销 API 令牌
    Revoke {
        #[command(flatten)]
        target: Target,
        /// The token's name / 令牌名称
        name: ApiTokenName,
    },
}

#[derive(Debug, Args)]
pub struct CreateApiToken {
    #[command(flatten)]
    target: Target,
    /// A name for the token, such as gauge-import / 令牌名称，如 gauge-import
    name: ApiTokenName,
    /// The person whose roles the program gets / 程序使用何人的角色
    #[arg(long = "for", value_name = "PERSON")]
    acts_for: PersonId,
    /// Let it write as well as read / 除读取外还允许写入
    #[arg(long)]
    write: bool,
    /// Only these areas, such as readings,stations / 仅限这些接口范围，如 readings,stations
    #[arg(long, value_delimiter = ',')]
    area: Vec<ApiArea>,
    /// Days until it expires, up to 730 / 有效天数，最多 730
    #[arg(long, default_value_t = 90)]
    days: u64,
}

pub async fn run(command: ApiTokenCommand) -> Result<()> {
    match command {
        ApiTokenCommand::Create(args) => create(args).await,
        ApiTokenCommand::List(target) => {
            let list: ApiTokenList = client(&target).get(PATH).await?;
            show(target.asking.output, &list.tokens, |tokens| match tokens.is_empty() {
                true => tr!("没有 API 令牌", "no API tokens"),
                false => tokens.iter().map(line).collect::<Vec<_>>().join("\n"),
            })
        }
        ApiTokenCommand::Areas(target) => {
            let list: ApiTokenList = client(&target).get(PATH).await?;
            show(target.asking.output, &list.areas, |areas| areas.join("\n"))
        }
        ApiTokenCommand::Revoke { target, name } => {
            let done: RevokedApiToken = client(&target).delete(&format!("{PATH}/{name}")).await?;
            show(target.asking.output, &done, |_| tr!("已吊销 {name}", "{name} is revoked"))
        }
    }
}

fn client(target: &Target) -> Client<'_> {
    Client::new(&target.socket, &target.asking)
}

async fn create(args: CreateApiToken) -> Result<()> {
    let new = NewApiToken {
        name: args.name,
        person: args.acts_for,
        may_write: args.write,
        areas: args.area.into_iter().collect(),
        ttl_s: args.days.saturating_mul(DAY_S),
    };
    let issued: IssuedApiToken = client(&args.target).post(PATH, &new).await?;
    show(args.target.asking.output, &issued, |issued| {
        // Standard output has the secret alone, so that it can go straight into a file.
        let end = shown(issued.expires_ms);
        eprintln!("{}", tr!("只显示这一次；有效至 {end}", "shown only once; valid until {end}"));
        issued.secret.reveal().to_owned()
    })
}

fn line(token: &ApiTokenLine) -> String {
    let state = match token.state {
        ApiTokenState::Valid => tr!("有效", "valid"),
        ApiTokenState::Expiring => tr!("即将到期", "expiring"),
        ApiTokenState::Expired => tr!("已过期", "expired"),
    };
    let access = if token.may_write { tr!("读写", "write") } else { tr!("只读", "read") };
    let areas: Vec<&str> = token.areas.iter().map(ApiArea::as_str).collect();
    let areas = if areas.is_empty() { tr!("全部范围", "all areas") } else { areas.join(",") };
    let (name, person, end) = (token.name.as_str(), token.person.as_str(), shown(token.expires_ms));
    format!("{name:<20} {person:<16} {end}  {state}  {access}  {areas}")
}
