//! Three callers wait, the second for a call back, and the agent's telephone rings for the first,
//! when their node is killed.

use anyhow::{Result, ensure};
use serde_json::Value;
use weir_tests::phones::{Conduct, Way};
use weir_tests::wait::eventually_every;

use super::lan::NODES;
use super::site::{Pair, Parts};
use crate::calls::hotline::queue_shows;
use crate::calls::{LOOK, PATIENCE, PCMA, hears, tone_s};

const QUEUE: &str = r#"
[[queue]]
number = "5800"
site = "R3"
agents = ["5120"]
ring_s = 60
wrap_up_s = 1
call_back = true
announce_s = 10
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
    // The key counts once it has been offered.
    eventually_every(LOOK * 10, "the second has left his number", PATIENCE, async || {
        callers[1].press("1", Way::Rfc4733)?;
        let queues = pair.site.json(&["queue", "list"]).await?;
        ensure!(queues["queues"][0]["figures"]["call_backs"] == 1, "{queues}");
        Ok(())
    })
    .await?;
    callers[1].hang_up()?;
    callers[1].over(PATIENCE).await?;
    callers[1].forget();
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
    for (nth, caller) in callers.iter_mut().enumerate() {
        let shown = agent.called(PATIENCE).await?;
        ensure!(shown.contains(&caller.number), "it is the turn of {}, not {shown}", caller.number);
        agent.answer()?;
        if nth == 1 {
            caller.called(PATIENCE).await?;
            caller.answer()?;
        }
        hears("the caller hears the agent", 1.5, || Ok(tone_s(&caller.heard_so_far()?))).await?;
        agent.forget();
        caller.hang_up()?;
        agent.over(PATIENCE).await?;
    }
    let is_counted =
        |queue: &Value| queue["figures"]["handled"] == 3 && queue["figures"]["call_backs"] == 1;
    queue_shows(&mut pair.site, "all are served", is_counted).await?;
    pair.site.is_quiet().await?;
    pair.end()
}
