//! Gauges report, and alarms follow. What a station is answered, whose telephone rings and what
//! another site shows are the judges.

mod alarms;
mod night;
mod readings;

use std::collections::BTreeMap;
use std::net::SocketAddr;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::cluster::Cluster;
use weir_tests::ports;
use weir_tests::wait::eventually_every;

use super::basin::people;
use super::sites::{LOOK, PATIENCE, Site, Sites};

/// The duty officers of R3 and R5.
const OFFICERS: &str = r#"
[[person]]
id = "li"
name = "李青松"
roles = [{ role = "site_duty", sites = ["R3"] }]
contacts = { extension = "5111" }

[[person]]
id = "wu"
name = "吴敏"
roles = [{ role = "site_duty", sites = ["R5"] }]
contacts = { extension = "7111" }

[[extension]]
number = "5111"
site = "R3"
kind = "desk_phone"

[[extension]]
number = "7111"
site = "R5"
kind = "desk_phone"
"#;

/// Sites whose nodes take SL 651.
struct Basin {
    sites: Sites,
    listens: BTreeMap<&'static str, SocketAddr>,
}

impl Basin {
    /// `more`: further keys of `[gauges]`, and tables, for a site's node.
    async fn open(sites: &[Site], directory: &str, more: impl Fn(&Site) -> String) -> Result<Self> {
        let listens = sites.iter().map(|site| Ok((site.id, ports::free()?.sip)));
        let listens: BTreeMap<_, _> = listens.collect::<Result<_>>()?;
        let gauges =
            |site: &Site| format!("[gauges]\nlisten = \"{}\"\n{}", listens[site.id], more(site));
        let directory = format!("{}{OFFICERS}{directory}", people()?);
        Ok(Self {
            sites: Sites::open_in(Cluster::empty()?, sites, &directory, gauges).await?,
            listens,
        })
    }

    /// Waits until what a command shows fits.
    async fn until(
        &mut self,
        site: &Site,
        words: &[&str],
        fits: impl Fn(&Value) -> bool,
    ) -> Result<Value> {
        eventually_every(
            LOOK,
            &format!("{words:?} at {} fits", site.id),
            PATIENCE * 2,
            async || {
                let shown = self.sites.json(site.node, words).await?;
                ensure!(fits(&shown), "{shown}");
                Ok(shown)
            },
        )
        .await
    }

    /// Each alarm about a station that a site's journal has raised, with how often it was cleared.
    async fn history(&mut self, site: &Site) -> Result<Vec<(String, usize)>> {
        let words = ["journal", "search", "--kind", "alarm", "--site", site.id, "--limit", "500"];
        let found = self.sites.json(site.node, &words).await?;
        let alarms = list(&found["lines"]).iter().filter_map(|line| {
            let text = line["line_en"].as_str()?.strip_prefix("alarm: ")?.to_owned();
            Some((
                text,
                list(&line["outcomes"])
                    .iter()
                    .filter(|one| one["line_en"] == "an alarm is cleared")
                    .count(),
            ))
        });
        Ok(alarms.collect())
    }
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn text(value: &Value) -> Result<String> {
    Ok(value.as_str().with_context(|| format!("{value} is no text"))?.to_owned())
}
