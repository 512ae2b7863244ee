//! Disks are lost and filled, clocks step and nodes are killed while every function is in mid-use.
//! `scene.rs` puts them to use and `judge.rs` judges what is left, the same after each disaster.
//!
//! `DEMO_BREAK=early-cut` cuts the link before anything has left the site, and `send-again` sends
//! an unknown message without asking; the judge must notice both.

mod clock;
mod edited;
mod failed_disk;
mod judge;
mod kept_disks;
mod lost_disks;
mod meetings;
mod old_days;
mod patrol;
mod positions;
mod scene;
mod stage;

use anyhow::{Result, ensure};
use serde_json::Value;
use weir_tests::sms::Sms;

use super::super::sites::Site;
use super::{Basin, list};

fn is_broken(how: &str) -> bool {
    std::env::var("DEMO_BREAK").is_ok_and(|broken| broken == how)
}

/// The texts that the gateway was given, in order.
fn texts(sms: &Sms) -> Result<Vec<String>> {
    Ok(sms.posts()?.into_iter().filter_map(|post| post.text).collect())
}

fn has_active(shown: &Value, kind: &str) -> bool {
    list(&shown["alarms"]).iter().any(|one| one["kind"] == kind && one["cleared_ms"].is_null())
}

impl Basin {
    /// Waits until another site has all that a site has written.
    async fn is_kept_elsewhere(&mut self, site: &Site) -> Result<()> {
        let is_kept = |kept: &Value| kept["kept"] == "KeptAtTwo" || kept["kept"] == "KeptAtThree";
        self.until(site, &["journal", "kept"], is_kept).await.map(drop)
    }

    /// The codes of what doctor finds.
    async fn findings(&mut self, site: &Site) -> Result<Vec<String>> {
        let said = self.sites.cluster.ask(site.node, &["doctor", "-o", "json"]).await?;
        let found: Value = serde_json::from_str(&said.out)?;
        ensure!(found.is_array(), "{found}");
        list(&found).iter().map(|one| super::text(&one["code"])).collect()
    }
}
