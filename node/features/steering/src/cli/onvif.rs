//! `weir onvif`.

use anyhow::Result;
use clap::Subcommand;
use toml::Value;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::secret_input;
use weir_http::cli::target::Target;
use weir_http::tr;
use weir_model::id::CameraId;

use super::ANSWER_TIMEOUT;
use crate::api::onvif::{
    DESCRIPTIONS, OnvifDescriptionRequest, OnvifSearch, OnvifSearchRequest, SEARCHES,
};
use crate::message::{OnvifChannel, OnvifDescription, OnvifFound};

#[derive(Debug, Subcommand)]
pub enum OnvifCommand {
    /// Find the cameras on a site's networks / 搜索站点网络中的摄像机
    Search {
        #[command(flatten)]
        target: Target,
        /// Whose node searches / 由哪个站点搜索
        site: String,
    },
    /// Print a camera's entry for the directory / 读取摄像机，输出目录条目
    Describe {
        #[command(flatten)]
        target: Target,
        /// Where the camera is / 摄像机所在站点
        site: String,
        /// Its host, perhaps with a port / 摄像机地址，可带端口
        address: String,
        /// Its ONVIF user; the password is asked for / ONVIF 用户名；随后输入密码
        #[arg(long)]
        user: Option<String>,
        /// Its id in the directory / 目录中的编号
        #[arg(long, default_value = "camera")]
        id: CameraId,
    },
}

pub async fn run_onvif(command: OnvifCommand) -> Result<()> {
    match command {
        OnvifCommand::Search { target, site } => {
            let client = Client::patient(&target.socket, &target.asking, ANSWER_TIMEOUT);
            let found: OnvifSearch = client.post(SEARCHES, &OnvifSearchRequest { site }).await?;
            show(target.asking.output, &found, |found| match found.cameras.is_empty() {
                true => tr!(
                    "没有摄像机应答；搜索不跨路由器，可用 weir onvif describe 直接读取",
                    "no camera answered; a search crosses no router, but weir onvif describe does"
                ),
                false => found.cameras.iter().map(line).collect(),
            })
        }
        OnvifCommand::Describe { target, site, address, user, id } => {
            let password = user.as_ref().map(|_| secret_input::of_a_device()).transpose()?;
            let request = OnvifDescriptionRequest { site: site.clone(), address, user, password };
            let client = Client::patient(&target.socket, &target.asking, ANSWER_TIMEOUT);
            let camera: OnvifDescription = client.post(DESCRIPTIONS, &request).await?;
            show(target.asking.output, &camera, |camera| entries(camera, &site, &id))
        }
    }
}

fn line(OnvifFound { address, name, hardware, camera }: &OnvifFound) -> String {
    let known = camera.as_ref().map(|id| format!("  [{id}]")).unwrap_or_default();
    format!("{address:<48} {name} {hardware}{known}\n")
}

/// TOML for the directory, with the remarks as comments.
pub(crate) fn entries(camera: &OnvifDescription, site: &str, id: &CameraId) -> String {
    let OnvifDescription { maker, model, firmware, channels, remarks, .. } = camera;
    let mut text = format!("# {maker} {model} {firmware}\n");
    text.extend(remarks.iter().map(|remark| format!("# {remark}\n")));
    for (place, channel) in channels.iter().enumerate() {
        let id = if channels.len() == 1 { id.to_string() } else { format!("{id}-{}", place + 1) };
        text.push_str(&entry(channel, &camera.address, site, &id));
    }
    text
}

fn entry(channel: &OnvifChannel, address: &str, site: &str, id: &str) -> String {
    let key = |key: &str, value: &str| format!("{key} = {}\n", Value::from(value));
    let name = if channel.name.is_empty() { id } else { &channel.name };
    let mut text = "\n[[camera]]\n".to_owned();
    text.extend([key("id", id), key("site", site), key("name", name), key("url", &channel.url)]);
    text.extend(channel.second_url.as_deref().map(|url| key("second_url", url)));
    if channel.steers {
        text.extend([key("onvif", address), key("onvif_profile", &channel.profile)]);
        text.push_str("steers = true\n");
        for preset in &channel.presets {
            text.push_str("\n[[camera.preset]]\n");
            text.extend([key("name", &preset.name), key("token", &preset.token)]);
        }
    }
    text
}
