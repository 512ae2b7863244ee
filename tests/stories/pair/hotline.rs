//! Three callers wait, and the agent's telephone rings for the first, when their node is killed.

use anyhow::{Result, ensure};
use serde_json::Value;
use weir_tests::phones::Conduct;

use super::lan::NODES;
use super::site::{Pair, Parts};
use crate::calls::hotline::queue_shows;
use crate::calls::{PATIENCE, PCMA, hears, tone_s};

const QUEUE: &str = r#"
[[queue]]
number = "5800"
site = "R3"
agents = ["5120"]
ring_s = 60
wrap_up_s = 1
"#;

pub(super) async fn outlives_its_node(mut pair: Pair) -> Result<()> {
    pair.site.node = pair.settled().await?.serving;
    pair.site.apply(&(crate::calls::directory(&NODES) + QUEUE)).await?;
    pair.site.cluster.directory_everywhere().await?;
    let (site, conduct) = (&mut pair.site, Conduct::answers(&[PCMA], None));
    let (mut agent, mut callers) = pair.lan.devices()?.block_on(async || {
        let mut callers = Vec::new();
        for number in ["5123", "5121", "5122"] {
            callers.push(site.pjsua(number, &conduct).await?);
        }
        Ok((site.pjsua("5120", &conduct).await?, callers))
    })?;
    for (count, caller) in (1..).zip(&mut callers) {
        caller.dial("5800")?;
        let waits = |queue: &Value| queue["figures"]["waiting"] == count;
        queue_shows(&mut pair.site, "one more waits", waits).await?;
        super::phones::listen(&[caller]).await?;
    }
    let Parts { serving, standby } = pair.settled().await?;
    pair.site.node = serving;
    pair.site.json(&["queue", "ready", "5120"]).await?;
    agent.called(PATIENCE).await?;
    super::phones::listen(&[&callers[0]]).await?;
    agent.forget();
    pair.kill(serving)?;
    pair.takes_over(standby).await?;
    // What rang for the dead node is silenced.
    agent.over(PATIENCE).await?;
    for caller in &mut callers {
        let shown = agent.called(PATIENCE).await?;
        ensure!(shown.contains(&caller.number), "it is the turn of {}, not {shown}", caller.number);
        agent.answer()?;
        hears("the caller hears the agent", 1.5, || Ok(tone_s(&caller.heard_so_far()?))).await?;
        agent.forget();
        caller.hang_up()?;
        agent.over(PATIENCE).await?;
    }
    queue_shows(&mut pair.site, "all are served", |queue| queue["figures"]["handled"] == 3).await?;
    pair.site.is_quiet().await?;
    pair.end()
}
