//! A video meeting for the visitor. The fake people take part by telephone, so the host shows the
//! drone's picture.

use std::time::Duration;

use anyhow::{Context, Result};
use serde_json::{Value, json};

use crate::api::{Api, Click, list};
use crate::cameras::DRONE;
use crate::place::{HQ1, HTTPS, OFFICER, PLACES};
use crate::stage::Stage;
use crate::wait::until;

const PLAN: &str = "P-meeting";
const OPEN_TIMEOUT: Duration = Duration::from_secs(20);

async fn running(hq1: &Api) -> Result<String> {
    let all: Value = hq1.get("/api/v1/meetings").await?;
    let is_open_here = |one: &&Value| one["ended_ms"].is_null() && one["site"] == PLACES[HQ1].site;
    let id = list(&all["meetings"]).find(is_open_here).and_then(|one| one["id"].as_str());
    Ok(id.context("no meeting runs")?.to_owned())
}

/// Starts the plan, unless a meeting runs already. Returns how to join it, with a new link.
pub(crate) async fn open(stage: &Stage) -> Result<String> {
    let hq1 = stage.nodes[HQ1].api();
    if running(&hq1).await.is_err() {
        let site = PLACES[HQ1].site;
        hq1.click(Click { who: OFFICER, plan: PLAN, site, not_after_s: None }).await?;
    }
    let id =
        until("the plan opens its meeting", OPEN_TIMEOUT, async || running(&hq1).await).await?;
    let [orders, links] = ["orders", "links"].map(|end| format!("/api/v1/meetings/{id}/{end}"));
    hq1.post::<Value>(&orders, Some(OFFICER), &json!({ "order": "show", "camera": DRONE })).await?;
    let guest = json!({ "name": "县防办", "way": "edge" });
    let link: Value = hq1.post(&links, Some(OFFICER), &guest).await?;
    let url = link["url"].as_str().context("the link has no address")?;
    let console = PLACES[HQ1].seen(HTTPS, stage.terms.open_to);
    Ok(format!(
        "视频会商已召开，正在显示无人机画面 / the video meeting is open, and shows the drone\n\
         主持人 Host ({OFFICER})  https://{console}/#/meetings/{id}\n\
         来宾，须主持人准入 Guest, whom the host admits  {url}"
    ))
}
