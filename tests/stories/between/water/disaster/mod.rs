//! Disks are lost, filled and set back while functions are in mid-use. What another site had, what
//! the SMS gateway took and which numbers were given are the judges.
//!
//! `DEMO_BREAK=early-cut` cuts the link before anything has left the site, and `send-again` sends
//! an unknown message without asking; the judge must notice both.

mod edited;
mod failed_disk;
mod replaced_disk;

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

    /// By the manual, with the token made at `other`. Returns once the new node has its records.
    async fn replace_disk(&mut self, site: &Site, role: &str, other: &Site) -> Result<Value> {
        let node = self.sites.cluster.node(site.node)?;
        if node.pid().is_ok() {
            node.kill()?;
        }
        std::fs::remove_dir_all(node.data())?;
        let patience = super::PATIENCE * 2;
        let made =
            weir_tests::wait::eventually_every(super::LOOK, "a token", patience, async || {
                self.sites
                    .cluster
                    .ask(other.node, &["node", "replace", site.node])
                    .await?
                    .ended_with(0)
            });
        let token = made.await?.out;
        let node = self.sites.cluster.node(site.node)?;
        node.command(&["join", "--role", role, "--token", token.trim()]).await?;
        node.start().await?;
        let is_back = |shown: &Value| shown["is_restoring"] == false && !shown["lost"].is_null();
        self.until(site, &["recovery", "show"], is_back).await
    }

    /// The codes of what doctor finds.
    async fn findings(&mut self, site: &Site) -> Result<Vec<String>> {
        let said = self.sites.cluster.ask(site.node, &["doctor", "-o", "json"]).await?;
        let found: Value = serde_json::from_str(&said.out)?;
        ensure!(found.is_array(), "{found}");
        list(&found).iter().map(|one| super::text(&one["code"])).collect()
    }
}
