//! Questions about devices, which the node that serves their site answers.

use serde::{Deserialize, Serialize};
use serde_json::Value;
use tokio::task::spawn_blocking;
use weir_gb28181::id::GbId;
use weir_gb28181::platform::PlatformInput;
use weir_http::problem::{Problem, conflict};
use weir_http::site_job::{JobResult, SiteJob};
use weir_model::id::PersonId;
use weir_model::text;

use super::answers::PAGE_MAX;
use super::state::Platforms;
use super::views::{PageWanted, offline};

#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(super) enum DevicesJob {
    Devices(PageWanted),
    Channels {
        device: String,
        wanted: PageWanted,
        is_unadopted: bool,
    },
    /// Answered with those of the channels that are in the catalogue.
    Chosen {
        device: String,
        channels: Vec<String>,
    },
    Refresh {
        device: String,
    },
}

pub(super) fn not_listed() -> Problem {
    Problem::new(
        axum::http::StatusCode::NOT_FOUND,
        "gb-device-unknown",
        text!("没有这个国标设备", "no such device"),
        text!(
            "该站点的目录中没有这个编号；请用 weir gb devices 查看",
            "the site lists no device of this id; see weir gb devices"
        ),
    )
}

fn json(answer: impl Serialize) -> JobResult {
    serde_json::to_value(answer).map_err(Problem::internal)
}

impl SiteJob for DevicesJob {
    type State = Platforms;
    const KIND: u8 = 194;

    fn only_reads(&self) -> bool {
        !matches!(self, Self::Refresh { .. })
    }

    fn is_open_to_every_node(&self) -> bool {
        self.only_reads()
    }

    fn needs_devices(&self) -> bool {
        true
    }

    async fn run(self, platforms: &Platforms, _: Option<PersonId>) -> JobResult {
        let id = |device: &str| GbId::parse(device).ok_or_else(not_listed);
        match self {
            Self::Devices(wanted) => json(platforms.devices(&wanted)),
            Self::Channels { device, wanted, is_unadopted } => {
                let catalog = platforms.catalog(id(&device)?).ok_or_else(not_listed)?;
                let page = spawn_blocking(move || catalog.page(&wanted, is_unadopted));
                json(page.await.map_err(Problem::internal)?)
            }
            Self::Chosen { device, channels } => {
                let kept = platforms.channels_of(id(&device)?);
                let chosen = channels.iter().filter_map(|id| kept.get(&GbId::parse(id)?));
                json(chosen.take(PAGE_MAX).collect::<Vec<_>>())
            }
            Self::Refresh { device } => {
                let device = id(&device)?;
                let driver = platforms.driver_of(device).ok_or_else(|| conflict(offline()))?;
                driver.send(PlatformInput::RefreshCatalog(device)).await;
                Ok(Value::Null)
            }
        }
    }
}
