//! Headquarters sends an SMS through its provider, and looks at its outside line.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;

use super::Scene;
use crate::checks::{Outward, reaches_outside};
use crate::place::{COMMANDER, HQ1, LIAISON, LINE, SMS_TEXT};
use crate::wait::until;

/// The first report is fetched after three seconds.
const REPORT_TIMEOUT: Duration = Duration::from_secs(20);

impl Scene<'_> {
    pub(super) async fn headquarters_reaches_outside(&mut self) -> Result<()> {
        let at = self.now();
        let hq1 = &self.stage.nodes[HQ1];
        let words = ["message", "send", SMS_TEXT, "--to", LIAISON, "--as", COMMANDER, "-o", "json"];
        let sent: Value = serde_json::from_str(&hq1.ask(&words).await?)?;
        let id = sent["id"].as_str().context("the message has no id")?;
        let (api, path) = (hq1.api(), format!("/api/v1/messages/{id}"));
        let text = |value: &Value| value.as_str().unwrap_or_default().to_owned();
        let mut seen = Outward::default();
        // Whether it came about is judged below.
        let _ = until("the line is up and the SMS delivered", REPORT_TIMEOUT, async || {
            let (message, lines): (Value, Value) =
                (api.get(&path).await?, api.get("/api/v1/trunks").await?);
            let line = lines["trunks"].as_array().into_iter().flatten();
            let line = line.filter(|line| line["number"] == LINE);
            seen.line_state = line.map(|line| text(&line["state"])).collect();
            seen.report = text(&message["addressees"][0]["report"]);
            ensure!(seen.line_state == "up" && seen.report == "delivered", "{seen:?}");
            Ok(())
        })
        .await;
        let carrier = self.stage.outside.taken("carrier")?;
        seen.registrations = carrier.iter().filter(|one| one["event"] == "registered").count();
        let provider = self.stage.outside.taken("aliyun")?;
        seen.messages_taken = provider.iter().filter(|one| one["values"][1] == SMS_TEXT).count();
        self.judge(at, "HQ sends an SMS through Aliyun's mock", reaches_outside(&seen));
        Ok(())
    }
}
