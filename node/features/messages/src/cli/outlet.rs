//! `weir outlet`: a site's SMS gateway, mail server, robots and webhooks.

use std::path::{Path, PathBuf};

use anyhow::{Result, anyhow, ensure};
use clap::{Args, Subcommand};
use weir_core::{local_time, text_file};
use weir_http::cli::client::{Client, escaped};
use weir_http::cli::output::show;
use weir_http::cli::secret_input;
use weir_http::cli::target::Target;
use weir_http::site_job::{COMMAND_TIMEOUT, site_query};
use weir_http::{label, tr};
use weir_model::text;

use crate::api::outlets::{
    OutletAnswer, OutletRequest, OutletSaved, OutletState, OutletTestRequest, OutletsAnswer,
};

const OUTLETS: &str = "/api/v1/outlets";

#[derive(Debug, Args)]
pub struct OneOutlet {
    #[command(flatten)]
    target: Target,
    /// sms, mail, robot:NAME, webhook:NAME or cap:NAME / 发送通道，如 sms、mail、robot:名称
    outlet: String,
    /// Ask the node of this site / 改由该站点的节点执行
    #[arg(long)]
    site: Option<String>,
}

#[derive(Debug, Subcommand)]
pub enum OutletCommand {
    /// A site's outlets, and how their last message ended / 站点的发送通道及最近一次发送的结果
    List {
        #[command(flatten)]
        target: Target,
        /// Ask the node of this site / 改由该站点的节点执行
        #[arg(long)]
        site: Option<String>,
    },
    /// Set one up or change it, without a restart / 设置或修改，无须重启
    Set {
        #[command(flatten)]
        one: OneOutlet,
        /// A TOML file with its keys / 写有其各项设置的 TOML 文件
        file: PathBuf,
        /// Read its secret from the keyboard or standard input / 从键盘或标准输入读取密码或密钥
        #[arg(long)]
        secret: bool,
        /// A PEM file with the certificate to trust / 要信任的证书（PEM 文件）
        #[arg(long)]
        certificate: Option<PathBuf>,
    },
    /// Send a test message, and fail if it is not taken / 发送测试消息，未被接收则报错
    Test {
        #[command(flatten)]
        one: OneOutlet,
        /// A mobile number for SMS, an address for mail / 接收测试的手机号或邮箱
        #[arg(long)]
        to: Option<String>,
    },
    /// Remove one with its secret / 连同密钥一起删除
    Remove(OneOutlet),
}

impl OneOutlet {
    fn path(&self, rest: &str) -> String {
        format!("{OUTLETS}/{}{rest}{}", escaped(&self.outlet), site_query(self.site.as_deref()))
    }

    fn client(&self) -> Client<'_> {
        Client::patient(&self.target.socket, &self.target.asking, COMMAND_TIMEOUT)
    }
}

pub async fn run(command: OutletCommand) -> Result<()> {
    match command {
        OutletCommand::List { target, site } => {
            let path = format!("{OUTLETS}{}", site_query(site.as_deref()));
            let all: OutletsAnswer = Client::new(&target.socket, &target.asking).get(&path).await?;
            show(target.asking.output, &all, |all| match all.outlets.is_empty() {
                true => tr!("该站点没有发送通道", "this site has no outlets"),
                false => all.outlets.iter().map(line).collect(),
            })
        }
        OutletCommand::Set { one, file, secret, certificate } => {
            let request = request(&file, secret, certificate.as_deref())?;
            let answer = one.client().put_json(&one.path(""), &request).await?;
            show(one.target.asking.output, &answer, saved)
        }
        OutletCommand::Test { one, to } => {
            let tested: OutletAnswer =
                one.client().post(&one.path("/test"), &OutletTestRequest { to }).await?;
            show(one.target.asking.output, &tested, line)?;
            ensure!(tested.state == OutletState::Works, text!("测试未通过", "the test failed"));
            Ok(())
        }
        OutletCommand::Remove(one) => {
            show(one.target.asking.output, &one.client().delete(&one.path("")).await?, saved)
        }
    }
}

fn request(file: &Path, has_secret: bool, certificate: Option<&Path>) -> Result<OutletRequest> {
    // The whole error would quote the line, which may hold a robot's URL.
    let settings = toml::from_str(&text_file::read(file)?)
        .map_err(|error| anyhow!("{}: {}", file.display(), error.message()))?;
    let certificate = certificate.map(text_file::read).transpose()?;
    let secret = has_secret.then(secret_input::of_a_device).transpose()?;
    Ok(OutletRequest { settings, secret, certificate })
}

fn line(outlet: &OutletAnswer) -> String {
    let state = match outlet.state {
        OutletState::Works => label!("可用", "works"),
        OutletState::Fails => label!("发送失败", "fails"),
        OutletState::Untried => label!("尚未发送", "untried"),
        OutletState::Unusable => label!("设置有误", "unusable"),
    };
    let mut cells = vec![outlet.id.clone(), outlet.host.clone(), state.to_owned()];
    cells.extend(outlet.tried_ms.map(local_time::shown));
    cells.extend(outlet.settings.is_none().then(|| label!("配置文件", "node's file").to_owned()));
    cells.extend(outlet.said.as_ref().map(ToString::to_string));
    cells.join("  ") + "\n"
}

fn saved(saved: &OutletSaved) -> String {
    match saved.silent.join(", ") {
        silent if silent.is_empty() => tr!("已生效", "done"),
        silent => {
            tr!("已生效；{silent} 联通后自动获取", "done; {silent} will get it when reachable")
        }
    }
}
