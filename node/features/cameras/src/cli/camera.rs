//! `weir camera`: which cameras there are, and how it stands with those that
//! somebody watches at this node; passwords, and keys for devices that push.

use anyhow::Result;
use clap::{Args, Subcommand};
use serde::Serialize;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::secret_input;
use weir_http::cli::target::Target;
use weir_http::site_job::COMMAND_TIMEOUT;
use weir_http::tr;
use weir_model::id::CameraId;
use weir_model::text;

use crate::api::cameras::{CameraAnswer, CamerasAnswer};
use crate::api::passwords::{CameraPasswordRequest, CameraPasswordSaved, PATH};
use crate::passwords::typed::PasswordOwner;

/// Keys are typed into a drone's remote control: no capitals, and nothing that looks like another.
const KEY_SIGNS: &[u8; 32] = b"abcdefghijkmnpqrstuvwxyz23456789";
/// 100 bits.
const KEY_LENGTH: usize = 20;

#[derive(Serialize)]
struct NewKey {
    camera: CameraId,
    key: String,
}

pub async fn run(command: CameraCommand) -> Result<()> {
    match command {
        CameraCommand::List { target } => list(target).await,
        CameraCommand::Key { camera, target } => key(camera, &target),
        CameraCommand::Password(wanted) => password(wanted).await,
    }
}

async fn password(wanted: PasswordArgs) -> Result<()> {
    let PasswordArgs { id, user, device, site_devices, upper, remove, target } = wanted;
    let of = match (device, site_devices, upper) {
        (true, ..) => PasswordOwner::GbDevice,
        (_, true, _) => PasswordOwner::GbSite,
        (.., true) => PasswordOwner::GbUpper,
        _ => PasswordOwner::Camera,
    };
    let password = if remove { String::new() } else { secret_input::of_a_device()? };
    anyhow::ensure!(
        remove || !password.is_empty(),
        text!("密码为空，未作更改", "no password was given, nothing changed")
    );
    let client = Client::patient(&target.socket, &target.asking, COMMAND_TIMEOUT);
    let request = CameraPasswordRequest { of, id, user, password };
    let saved: CameraPasswordSaved = client.put_json(PATH, &request).await?;
    show(target.asking.output, &saved, |saved| match saved.silent.join(", ") {
        silent if silent.is_empty() => tr!("已保存", "saved"),
        silent => {
            tr!("已保存；{silent} 联通后自动获取", "saved; {silent} will get it when reachable")
        }
    })
}

fn key(camera: CameraId, target: &Target) -> Result<()> {
    let mut random = [0_u8; KEY_LENGTH];
    getrandom::fill(&mut random).map_err(|error| anyhow::anyhow!("{error}"))?;
    let key = random.iter().map(|byte| char::from(KEY_SIGNS[usize::from(byte % 32)])).collect();
    show(target.asking.output, &NewKey { camera, key }, |NewKey { camera, key }| {
        let hint = tr!(
            "# 加到站点节点的凭据文件（[cameras] secrets）；设备推到 rtmp://节点/{camera}/{key}",
            "# Add this to [cameras] secrets at the site; push to rtmp://NODE/{camera}/{key}"
        );
        format!("{}\n[\"{camera}\"]\nkey = \"{key}\"\n", hint.trim_end())
    })
}

async fn list(target: Target) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let all: CamerasAnswer = client.get("/api/v1/cameras").await?;
    show(target.asking.output, &all, |all| match all.cameras.is_empty() {
        true => tr!("目录中没有摄像机", "the directory has no cameras"),
        false => all.cameras.iter().map(line).collect(),
    })
}

fn line(camera: &CameraAnswer) -> String {
    let age = camera.age_ms.map(|ms| format!(" {}.{} s", ms / 1_000, ms % 1_000 / 100));
    let said = camera.said.as_ref().map(|said| format!("  {said}"));
    let about = [&camera.codec, &camera.sound, &camera.way, &camera.failed_step];
    let about: String = about.into_iter().flatten().map(|word| format!(" [{word}]")).collect();
    format!(
        "{:<20} {:<6} {:<12} {:>3} {}{}{about}{}\n",
        camera.id,
        camera.site,
        camera.state,
        camera.viewers,
        camera.name,
        age.unwrap_or_default(),
        said.unwrap_or_default()
    )
}

#[derive(Debug, Args)]
pub struct PasswordArgs {
    /// The id of the camera, or of what a switch names / 摄像机或开关所指对象的编号
    id: String,
    /// The camera's user / 摄像机的用户名
    #[arg(long, group = "owner")]
    user: Option<String>,
    /// It is a GB/T 28181 device / 国标设备
    #[arg(long, group = "owner")]
    device: bool,
    /// It is a site, for its GB/T 28181 devices that have none / 站点，供未单设密码的国标设备使用
    #[arg(long, group = "owner")]
    site_devices: bool,
    /// It is an upper platform / 上级平台
    #[arg(long, group = "owner")]
    upper: bool,
    /// Remove it, so that the file of secrets counts again / 删除，改用凭据文件中的
    #[arg(long)]
    remove: bool,
    #[command(flatten)]
    target: Target,
}

#[derive(Debug, Subcommand)]
pub enum CameraCommand {
    /// Those of the directory; state is of this node's viewers / 目录中的摄像机
    List {
        #[command(flatten)]
        target: Target,
    },
    /// Sets a password, typed or from standard input / 设置密码，从键盘或标准输入读取
    Password(PasswordArgs),
    /// Makes a key for a device that pushes / 为推流设备生成密钥
    Key {
        /// The camera's id / 摄像机编号
        camera: CameraId,
        #[command(flatten)]
        target: Target,
    },
}
