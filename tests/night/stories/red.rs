//! The red plan: the loudspeakers sound and every village head is called at once by the
//! site where it is launched, cut off or not. Judged by the trunk's ledger and the board.

use std::collections::BTreeSet;

use anyhow::{Context, Result};
use serde_json::Value;
use weir_tests::people::{Call, People};

use super::Told;
use super::orange::delivered;
use crate::acts::{Click, Run};
use crate::basin::{COMMANDER, HEADS, HQ, R1, TRUNK_R1};
use crate::cast::Cast;
use crate::stage::{Night, PATIENCE};

/// Everybody called once, everybody's key, and whose acknowledgement the board shows.
fn counted(calls: &[Call], step: &Value) -> (bool, String) {
    let to: BTreeSet<&str> = calls.iter().map(|call| call.invite.to.as_str()).collect();
    let keys = calls.iter().filter(|call| call.keys.len() == 1).count();
    let targets = step["targets"].as_array().map(Vec::as_slice).unwrap_or_default();
    let own = |one: &&Value| {
        let person = one["target"]["Person"].as_str();
        person.is_some() && one["by"].as_str() == person
    };
    let acks = targets.iter().filter(own).count();
    let well = [to.len(), calls.len(), keys, acks].iter().all(|count| *count == HEADS);
    let figure = format!(
        "{} calls to {} numbers, {keys} keys pressed, {acks} acknowledged on the board (asked \
         {HEADS} of each)",
        calls.len(),
        to.len()
    );
    (well, figure)
}

/// The village heads of a red run, once its calls are over.
pub(super) async fn heads(
    night: &Night,
    told: &Told<'_>,
    run: &Run,
    trunk: &str,
    people: &People,
) -> Result<()> {
    let step = night.done(run, "s2").await;
    let calls = people.calls_through(trunk)?.into_iter();
    let calls: Vec<_> = calls.filter(|call| call.invited_ms >= run.clicked_ms).collect();
    let name = format!("{}'s village heads rung once and acknowledged", run.site.id);
    let (well, figure) = counted(&calls, step.as_ref().unwrap_or(&Value::Null));
    let figure = step.err().map_or(figure.clone(), |error| format!("{figure}; {error:#}"));
    told.judge(well, &name, figure);
    Ok(())
}

/// Each of the site's loudspeakers was started once since the click.
fn once(night: &Night, run: &Run) -> Result<(bool, String)> {
    let calls = night.calls_since(&run.site, run.clicked_ms)?;
    let to: BTreeSet<&str> = calls.iter().map(|call| call.number.as_str()).collect();
    let wanted = run.site.horns().len();
    let figure = format!("{} starts of {} (asked {wanted} of each)", calls.len(), to.len());
    Ok((to.len() == wanted && calls.len() == wanted, figure))
}

/// By one click at headquarters, for R1.
pub(super) async fn tell(night: &Night, cast: &Cast, told: &Told<'_>) -> Result<()> {
    let before = delivered(night, 0)?.len();
    let run = night.launch(&HQ, Click::real("P-38-core"), &R1).await?;
    let after = night.all_sound(&run, PATIENCE).await;
    told.seen(after, "every loudspeaker of R1 warns", |after| {
        let last = after.iter().max().copied().unwrap_or_default();
        format!("{} sound, the last {last} ms after the click", after.len())
    });
    let people = cast.r1.as_ref().context("R1 has no village heads")?;
    heads(night, told, &run, TRUNK_R1, people).await?;
    let (well, figure) = once(night, &run)?;
    told.judge(well, "every loudspeaker of R1 once", figure);
    let messages = delivered(night, before)?.len();
    told.judge(messages == 0, "no messages, as the plan says", format!("{messages} (asked 0)"));
    night.stop(&R1, &run, COMMANDER).await
}
