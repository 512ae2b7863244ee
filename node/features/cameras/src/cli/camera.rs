//! `weir camera`: which cameras there are, and how it stands with those that
//! somebody watches at this node.

use anyhow::Result;
use clap::Subcommand;
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::cli::target::Target;
use weir_http::tr;

use crate::api::cameras::{CameraAnswer, CamerasAnswer};

pub async fn run(command: CameraCommand) -> Result<()> {
    let CameraCommand::List { target } = command;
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
    format!(
        "{:<20} {:<6} {:<12} {:>3} {}{}{}\n",
        camera.id,
        camera.site,
        camera.state,
        camera.viewers,
        camera.name,
        age.unwrap_or_default(),
        said.unwrap_or_default()
    )
}

#[derive(Debug, Subcommand)]
pub enum CameraCommand {
    /// Those of the directory; state is of this node's viewers / 目录中的摄像机
    List {
        #[command(flatten)]
        target: Target,
    },
}
