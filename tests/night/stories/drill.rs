//! A drill beside it all: nothing real sounds, rings or is sent, and a real alarm ends
//! it.

use anyhow::{Context, Result, ensure};
use weir_tests::wait::eventually_every;

use super::Told;
use super::orange::delivered;
use crate::acts::Click;
use crate::api::wall_ms;
use crate::basin::{COMMANDER, DUTY_R3, R3, Site};
use crate::cast::Cast;
use crate::stage::{LOOK, Night, PATIENCE};

/// How often anybody rang since a moment, mobiles too.
fn rings(cast: &Cast, since_ms: u64) -> Result<usize> {
    let mut rang = 0;
    for people in [&cast.r3, &cast.rc] {
        rang += people.calls()?.iter().filter(|call| call.invited_ms >= since_ms).count();
    }
    Ok(rang)
}

/// `at`: where the drill and the alarm are clicked.
pub(super) async fn tell(night: &Night, cast: &Cast, told: &Told<'_>, at: &Site) -> Result<()> {
    let before = delivered(night, 0)?.len();
    let mode = if night.breaks("real-drill") { "real" } else { "drill" };
    let since_ms = wall_ms()?;
    if !night.quick {
        // The orange plan whole, conference, messages and pictures too.
        let whole = night.launch(at, Click { mode, ..Click::real("P-37-core") }, &R3).await?;
        night.step(&whole, "s4", &["running", "done"]).await?;
    }
    // Its last question stays open, so this one still runs when the alarm comes.
    let drill = night.launch(at, Click { mode, ..Click::real("P-night-steps") }, &R3).await?;
    for question in ["before-s3", "before-s5"] {
        night.confirm(&drill, question, DUTY_R3).await?;
    }
    night.step(&drill, "s5", &["waiting", "running", "done"]).await?;
    let calls = night.calls_since(&R3, since_ms)?.len();
    let rings = rings(cast, since_ms)?;
    let messages = delivered(night, before)?.len();
    let camera = night.cameras.get(R3.id).context("no camera")?;
    let (_, pictures) = camera.opened(since_ms)?;
    let figure = format!(
        "{calls} loudspeakers, {rings} people, {messages} messages, {pictures} cameras (asked 0 of \
         each)"
    );
    told.judge(
        calls + rings + messages + pictures == 0,
        "nothing real sounds, rings or is sent",
        figure,
    );
    let log = std::fs::read_to_string(night.data(&R3)?.join("drill.log"))?;
    // The drill goes on, and its last line may be half written.
    let log = log.rsplit_once('\n').map_or("", |(whole, _)| whole);
    let marked = log.lines().filter(|line| line.contains("演练")).count();
    let all = log.lines().count();
    let figure = format!("{marked} of {all} lines marked 演练");
    told.judge(marked == all && all > 0, "the drill sink is marked", figure);

    let mode = if night.breaks("soft-alarm") { "drill" } else { "real" };
    let alarm = night.launch(at, Click { mode, ..Click::real("P-38-page") }, &R3).await?;
    let ended = eventually_every(LOOK, "the drill ends", PATIENCE, async || {
        let ended = night.shown(&drill).await?["ended"].clone();
        ensure!(ended.to_string().contains("uperseded"), "it is {ended}");
        Ok(ended)
    });
    told.seen(ended.await, "a real alarm ends it", ToString::to_string);
    let after = night.all_sound(&alarm, PATIENCE).await;
    told.seen(after, "the real alarm sounds", |after| {
        let last = after.iter().max().copied().unwrap_or_default();
        format!("{} loudspeakers, the last {last} ms after its click", after.len())
    });
    night.stop(&R3, &alarm, COMMANDER).await
}
