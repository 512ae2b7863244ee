//! `weir steer`.

use std::time::Duration;

use anyhow::Result;
use clap::{Args, Subcommand};
use tokio::time::{Instant, MissedTickBehavior, interval};
use weir_http::cli::client::{Client, ClientError};
use weir_http::cli::output::show;
use weir_http::cli::target::Target;
use weir_http::tr;
use weir_model::id::CameraId;

use super::ANSWER_TIMEOUT;
use crate::api::steering::{SavePresetRequest, SteerAction, SteerRequest, SteeringState};
use crate::message::{Preset, SteeringPresets};

const RENEWAL_INTERVAL: Duration = Duration::from_millis(200);

#[derive(Debug, Args)]
pub struct SteeredCamera {
    #[command(flatten)]
    target: Target,
    /// The camera's id / 摄像机编号
    camera: CameraId,
}

#[derive(Debug, Args)]
pub struct Direction {
    /// To the right, -100 to 100 / 向右，-100 至 100
    #[arg(long, allow_negative_numbers = true)]
    pan: Option<i32>,
    /// Upwards, -100 to 100 / 向上，-100 至 100
    #[arg(long, allow_negative_numbers = true)]
    tilt: Option<i32>,
    /// Closer, -100 to 100 / 拉近，-100 至 100
    #[arg(long, allow_negative_numbers = true)]
    zoom: Option<i32>,
}

#[derive(Debug, Subcommand)]
pub enum SteerCommandLine {
    /// Who holds a camera / 云台占用情况
    Show(SteeredCamera),
    /// Move for a while, then stop / 转动一段时间后停止
    Move {
        #[command(flatten)]
        at: SteeredCamera,
        #[command(flatten)]
        direction: Direction,
        /// For so many milliseconds / 持续毫秒数
        #[arg(long, default_value_t = 1_000)]
        ms: u16,
    },
    /// Move by one step; works over a satellite / 步进一次，卫星链路可用
    Step {
        #[command(flatten)]
        at: SteeredCamera,
        #[command(flatten)]
        direction: Direction,
    },
    /// Go to a preset / 转到预置位
    Goto {
        #[command(flatten)]
        at: SteeredCamera,
        /// Its name in the directory, or its token / 目录中的名称或预置位编号
        preset: String,
        /// Read it as a token, even if a preset has that name / 按编号理解，即使有同名的预置位
        #[arg(long)]
        token: bool,
    },
    /// Stop a camera / 停止转动
    Stop(SteeredCamera),
    /// Let others steer at once / 立即释放云台
    Release(SteeredCamera),
    /// A camera's presets / 列出预置位
    Presets(SteeredCamera),
    /// Save where it points as a preset / 将当前位置存为预置位
    Save {
        #[command(flatten)]
        at: SteeredCamera,
        /// The preset's name / 预置位名称
        name: String,
        /// The preset to overwrite / 要覆盖的预置位编号
        #[arg(long)]
        token: Option<String>,
    },
}

impl Direction {
    fn request(&self, action: SteerAction) -> SteerRequest {
        SteerRequest { pan: self.pan, tilt: self.tilt, zoom: self.zoom, ..plain(action) }
    }
}

fn plain(action: SteerAction) -> SteerRequest {
    SteerRequest { action, ..SteerRequest::default() }
}

impl SteeredCamera {
    fn client(&self) -> Client<'_> {
        Client::patient(&self.target.socket, &self.target.asking, ANSWER_TIMEOUT)
    }

    fn path(&self, part: &str) -> String {
        format!("/api/v1/cameras/{}/{part}", self.camera)
    }

    async fn order(&self, request: &SteerRequest) -> Result<SteeringState> {
        Ok(self.client().post(&self.path("steering"), request).await?)
    }

    /// The time counts from when the camera has begun to move.
    async fn move_for(&self, direction: &Direction, lasts: Duration) -> Result<SteeringState> {
        let request = direction.request(SteerAction::Move);
        self.order(&request).await?;
        let until = Instant::now() + lasts;
        let mut renewals = interval(RENEWAL_INTERVAL);
        renewals.set_missed_tick_behavior(MissedTickBehavior::Delay);
        while tokio::time::timeout_at(until, renewals.tick()).await.is_ok()
            && Instant::now() < until
        {
            match self.client().post::<SteeringState>(&self.path("steering"), &request).await {
                // The next renewal moves it again.
                Err(ClientError::Problem(problem)) if problem.kind.ends_with(":steering-late") => {}
                renewed => drop(renewed?),
            }
        }
        self.order(&plain(SteerAction::Stop)).await
    }

    async fn list_presets(&self) -> Result<()> {
        let all: SteeringPresets = self.client().get(&self.path("presets")).await?;
        show(self.target.asking.output, &all, |all| match &all.said {
            None if all.presets.is_empty() => tr!("没有预置位", "no presets"),
            said => {
                let lines =
                    all.presets.iter().map(|one| format!("{:<8} {}\n", one.token, one.name));
                lines.chain(said.as_ref().map(ToString::to_string)).collect()
            }
        })
    }

    async fn save(&self, name: String, token: Option<String>) -> Result<()> {
        let request = SavePresetRequest { name, token, console: None, sequence: None };
        let saved: Preset = self.client().post(&self.path("presets"), &request).await?;
        show(self.target.asking.output, &saved, |Preset { token, .. }| {
            tr!("已存为预置位 {token}", "saved as preset {token}")
        })
    }
}

pub async fn run_steer(command: SteerCommandLine) -> Result<()> {
    let (state, at) = match command {
        SteerCommandLine::Presets(at) => return at.list_presets().await,
        SteerCommandLine::Save { at, name, token } => return at.save(name, token).await,
        SteerCommandLine::Show(at) => {
            let state: SteeringState = at.client().get(&at.path("steering")).await?;
            (state, at)
        }
        SteerCommandLine::Stop(at) => (at.order(&plain(SteerAction::Stop)).await?, at),
        SteerCommandLine::Release(at) => (at.order(&plain(SteerAction::Release)).await?, at),
        SteerCommandLine::Move { at, direction, ms } => {
            (at.move_for(&direction, Duration::from_millis(ms.into())).await?, at)
        }
        SteerCommandLine::Step { at, direction } => {
            (at.order(&direction.request(SteerAction::Step)).await?, at)
        }
        SteerCommandLine::Goto { at, preset, token } => {
            let (preset, token) = if token { (None, Some(preset)) } else { (Some(preset), None) };
            let request = SteerRequest { preset, token, ..plain(SteerAction::Preset) };
            (at.order(&request).await?, at)
        }
    };
    show(at.target.asking.output, &state, |state| match &state.holder {
        None => tr!("无人控制该摄像机", "nobody holds the camera"),
        Some(holder) => {
            let (name, seconds) = (&holder.name, holder.left_ms.div_ceil(1_000));
            tr!(
                "{name} 占用云台，还有 {seconds} 秒",
                "{name} holds the camera for {seconds} s more"
            )
        }
    })
}
