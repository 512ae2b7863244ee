//! A video meeting that is over, and one that goes on when the disaster strikes.

use anyhow::{Result, ensure};
use serde_json::{Value, json};
use weir_tests::phones::Baresip;

use super::super::super::sites::PATIENCE;
use super::super::{list, text};
use super::judge::Fate;
use super::stage::Stage;

pub(super) struct Meetings {
    past: String,
    running: String,
    /// What the past one's record said.
    record: Value,
}

fn column(rows: &Value, key: &str) -> Value {
    list(rows).iter().map(|row| row[key].clone()).collect()
}

/// Opens a meeting that shows the camera, and has a link that is open and one that is revoked.
async fn open(stage: &mut Stage, room_and_members: &str) -> Result<String> {
    let id = text(&stage.run(&format!("conference open {room_and_members} --video")).await?["id"])?;
    stage.run(&format!("meeting present {id} --camera gates")).await?;
    let link = |name| format!("meeting link {id} {name} --way wifi --origin https://site.example");
    stage.run(&link("王局长")).await?;
    let mistaken = text(&stage.run(&link("发错了")).await?["id"])?;
    stage.run(&format!("meeting revoke {id} {mistaken}")).await?;
    Ok(id)
}

async fn record(stage: &mut Stage, id: &str) -> Result<Value> {
    let shown = stage.show(&format!("meeting show {id}")).await?;
    Ok(json!({
        "times": [shown["opened"]["at_ms"], shown["ended_ms"]],
        "attended": column(&shown["attended"], "who"),
        "footage": column(&shown["footage"], "source"),
        "links": column(&shown["links"], "name"),
    }))
}

impl Meetings {
    /// `number` is that of `telephone`, which takes part in the first.
    pub(super) async fn hold(
        stage: &mut Stage,
        mut telephone: Baresip,
        number: &str,
    ) -> Result<Self> {
        let past = open(stage, &format!("598 {number}")).await?;
        telephone.called(PATIENCE).await?;
        telephone.answer()?;
        stage.until(&format!("meeting show {past}"), |shown| shown["joined"] == 1).await?;
        stage.run(&format!("meeting end {past}")).await?;
        stage.until(&format!("meeting show {past}"), |shown| shown["ended_ms"].is_u64()).await?;
        let record = record(stage, &past).await?;
        ensure!(
            record["attended"] == json!([number]) && record["footage"] == json!(["gates"]),
            "{record}"
        );
        Ok(Self { past, running: open(stage, "599").await?, record })
    }

    pub(super) async fn past_is_on_the_record(&self, stage: &mut Stage) -> Result<()> {
        let now = record(stage, &self.past).await?;
        ensure!(now == self.record, "{} has become {now}", self.record);
        Ok(())
    }

    /// A lost disk may have held a revocation, so no link opens afterwards.
    pub(super) async fn links_are_safe(&self, stage: &mut Stage, fate: Fate) -> Result<()> {
        let shown = stage.show(&format!("meeting show {}", self.running)).await?;
        let (has_ended, is_lost) = (shown["ended_ms"].is_u64(), fate == Fate::Lost);
        let first = match () {
            () if is_lost => "void",
            () if has_ended => "expired",
            () => "open",
        };
        ensure!(column(&shown["links"], "state") == json!([first, "revoked"]), "{shown}");
        ensure!(has_ended || !is_lost, "it runs without its conference: {shown}");
        Ok(())
    }
}
