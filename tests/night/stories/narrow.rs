//! R5's link is stepped down to 128 and 64 kbit/s with 15 % loss: the picture falls to
//! stills, talk goes on, and so do pages.

use anyhow::{Context, Result, ensure};
use weir_tests::wait::eventually_every;

use super::Told;
use crate::acts::Click;
use crate::api::wall_ms;
use crate::basin::{CAMERA_R5, COMMANDER, R5, Site};
use crate::camera::Looker;
use crate::cast::{Pair, call_over_the_dish};
use crate::heard::talks;
use crate::screen::Viewer;
use crate::stage::{LOOK, Night, PATIENCE};

const LOSS_PPM: u32 = 150_000;
/// Share of a tone that may be missing when 15 of 100 packets are.
const MISSING: f64 = 0.10;
/// The same within five seconds, where one hole of 300 ms is 6 %.
const MISSING_BRIEFLY: f64 = 0.20;
/// From a step of the link until both ends have adapted.
const SETTLES_MS: u64 = 4_000;
/// Two seconds of it, and less in a short night.
const FRAMES: usize = 30;
const FEW_FRAMES: usize = 10;
/// How far the stated age of a still may be off: two trips over a satellite, and queues.
const AGE_MS: u64 = 2_000;
/// For a page over the thin link.
const SOUNDS_MS: u64 = 10_000;

/// What each missed of the other between two moments.
fn missing(pair: &Pair, from_ms: u64, to_ms: u64) -> Result<[f64; 2]> {
    let talks = talks(&pair.people())?;
    let one = |number: &str, hz: u32| {
        let talk = talks.get(number).with_context(|| format!("{number} heard nothing"))?;
        talk.missing(hz, from_ms, to_ms)
    };
    let [(_, first, first_hz), (_, second, second_hz)] = pair.speakers;
    Ok([one(first, second_hz)?, one(second, first_hz)?])
}

async fn listen(pair: &Pair, until_ms: u64) -> Result<()> {
    eventually_every(LOOK * 3, "they have listened long enough", PATIENCE, async || {
        let talks = talks(&pair.people())?;
        for (_, number, _) in pair.speakers {
            let last = talks.get(number).and_then(|talk| talk.looks.last());
            let at = last.map(|(at, _)| *at).context("heard nothing")?;
            ensure!(at >= until_ms, "{number} has listened until {at} of {until_ms}");
        }
        Ok(())
    })
    .await
}

/// Waits until each has heard the other once more.
async fn hear_since(pair: &Pair, from_ms: u64) -> Result<()> {
    let [(_, first, first_hz), (_, second, second_hz)] = pair.speakers;
    eventually_every(LOOK * 3, "both hear each other", PATIENCE, async || {
        let talks = talks(&pair.people())?;
        for (number, hz) in [(first, second_hz), (second, first_hz)] {
            let talk = talks.get(number).with_context(|| format!("{number} heard nothing"))?;
            let heard = talk.looks.iter().any(|(at, look)| *at >= from_ms && look.hz.contains(&hz));
            ensure!(heard && !talk.over, "{number} hears {:?}", talk.looks.last());
        }
        Ok(())
    })
    .await
}

/// What R5 sent so far, bytes, and packets of it that the dish had no room for.
fn offered(night: &Night) -> Result<(u64, u64)> {
    let (up, _) = night.wan.seen()?.sites.get("r5").copied().context("no r5")?;
    Ok((up.bytes, up.full))
}

/// A moving picture over the whole link: the browser decodes frame after frame, and the
/// link carries them.
async fn moves(
    night: &Night,
    told: &Told<'_>,
    at: &str,
    viewer: &mut Viewer<'_>,
    pair: &Pair,
) -> Result<()> {
    let from_ms = wall_ms()?;
    if night.breaks("frozen-camera") {
        night.cameras.get(R5.id).context("no camera")?.freeze()?;
    }
    let (bytes, _) = offered(night)?;
    let frames = if night.quick { FEW_FRAMES } else { FRAMES };
    let moving = viewer.moves(from_ms, frames, PATIENCE).await;
    told.seen(
        moving,
        &format!("camera moving in the browser at {at}, 512 kbit/s"),
        |(first, all)| {
            format!("{frames} pictures by their counter, first after {first} ms, all after {all}")
        },
    );
    if timing::is_judged() {
        listen(pair, wall_ms()?.max(from_ms + 3_000)).await?;
    }
    let kbps = (offered(night)?.0 - bytes) * 8 / (wall_ms()? - from_ms).max(1);
    let figure = format!("{kbps} kbit/s cross the link (asked 60 to 512)");
    told.timing((60..=512).contains(&kbps), "the link carries it", figure);
    Ok(())
}

/// What the browser shows while the link is thin: its own session, and a still that says
/// truly how old it is.
async fn shown(night: &Night, told: &Told<'_>, kbps: u32, viewer: &mut Viewer<'_>) -> Result<()> {
    let (kept, ways) = viewer.kept().await?;
    let name = format!("the browser's session survives {kbps} kbit/s, 15 % loss");
    told.judge(kept, &name, format!("its states: {ways} (asked connecting, connected)"));
    let camera = night.cameras.get(R5.id).context("no camera")?;
    let aged = eventually_every(LOOK * 4, "a still in the browser", PATIENCE, async || {
        let still = night.screen()?.still(CAMERA_R5).await?;
        ensure!(still.status == 200, "it is answered {}", still.status);
        let mut said = still.age_ms.context("it has no age")?;
        if night.breaks("young-still") {
            // As if the node did not know how long it was under way.
            said = 0;
        }
        let number = still.number.context("its counter cannot be read")?;
        let drawn = camera.drawn()?.get(&u64::from(number)).copied();
        Ok((said, still.at_ms.saturating_sub(drawn.context("it was never drawn")?)))
    });
    let aged = aged.await;
    let name = format!("the still is there in the browser, with its age, at {kbps} kbit/s");
    match aged {
        Ok((said, truly)) => {
            let figure = format!(
                "it says {said} ms, by the camera's ledger {truly} (asked within {AGE_MS} of that)"
            );
            told.judge(true, &name, "with a counter that the camera drew");
            told.timing(said.abs_diff(truly) <= AGE_MS, &format!("{name}: how old"), figure);
        }
        Err(error) => told.judge(false, &name, format!("{error:#}")),
    }
    Ok(())
}

async fn step(
    night: &Night,
    told: &Told<'_>,
    kbps: u32,
    at: &Site,
    pair: &Pair,
    looker: &Looker,
    viewer: &mut Viewer<'_>,
) -> Result<()> {
    let (up, down) = R5.ways();
    let rate = if night.breaks("choked") { 8 } else { kbps };
    let narrow = [up, down].map(|way| way.at(rate).losing(LOSS_PPM));
    night.wan.set(R5.node, narrow[0], narrow[1])?;
    let stepped_ms = wall_ms()?;
    let still = looker.shows(stepped_ms, "still", PATIENCE).await;
    let name = format!("the picture falls to stills at {kbps} kbit/s, 15 % loss");
    let after = told.seen(still, &name, |ms| format!("after {ms} ms"));
    // Two of them may be half a minute apart.
    if let (Some(after), false) = (after, night.quick) {
        let fresh = looker.pictures(stepped_ms + after, 2, PATIENCE).await;
        let name = format!("stills keep coming at {kbps} kbit/s, 15 % loss");
        told.seen(fresh, &name, |ms| format!("two of them within {ms} ms"));
    }
    // They talk while the first stills are under way.
    let (seen, talked) = tokio::join!(
        shown(night, told, kbps, viewer),
        talk_goes_on(night, told, kbps, stepped_ms, pair)
    );
    seen.and(talked)?;
    let name = format!("a page from {} at {kbps} kbit/s, 15 % loss", at.id);
    let last = told.seen(page(night, at).await, &name, |_| "all of R5 sound".to_owned());
    if let Some(ms) = last {
        let figure = format!("all of R5 sound within {ms} ms (asked {SOUNDS_MS})");
        told.timing(ms <= SOUNDS_MS, &format!("{name} in time"), figure);
    }
    Ok(())
}

async fn talk_goes_on(
    night: &Night,
    told: &Told<'_>,
    kbps: u32,
    stepped_ms: u64,
    pair: &Pair,
) -> Result<()> {
    // It takes a few round trips until both ends know.
    let from_ms = stepped_ms + SETTLES_MS;
    let name = format!("talk goes on at {kbps} kbit/s, 15 % loss");
    let hear = hear_since(pair, wall_ms()?).await;
    told.seen(hear, &name, |()| "both hear each other".to_owned());
    if !timing::is_judged() {
        return Ok(());
    }
    let (seconds, asked) = if night.quick { (5, MISSING_BRIEFLY) } else { (20, MISSING) };
    let (before, since_ms) = (offered(night)?, wall_ms()?);
    let until_ms = since_ms.max(from_ms) + seconds * 1_000;
    listen(pair, until_ms).await?;
    let (after, ms) = (offered(night)?, wall_ms()? - since_ms);
    let offers = (after.0 - before.0) * 8 / ms;
    let figure = format!("R5 offers {offers} kbit/s, {} packets find it full", after.1 - before.1);
    let name = format!("R5 keeps within the link's {kbps} kbit/s");
    told.timing(offers <= u64::from(kbps), &name, figure);
    let [here, there] = missing(pair, from_ms, until_ms)?;
    let [early, early_there] = missing(pair, stepped_ms, from_ms)?;
    let percent = |share: f64| format!("{:.1} %", share * 100.0);
    let figure = format!(
        "missing {} at the centre, {} at R5 (asked {}); in the first {SETTLES_MS} ms {} and {}",
        percent(here),
        percent(there),
        percent(asked),
        percent(early),
        percent(early_there)
    );
    let name = format!("talk at {kbps} kbit/s, 15 % loss, misses little");
    told.timing(here <= asked && there <= asked, &name, figure);
    Ok(())
}

/// `at`: where the picture is looked at, and who talks with R5.
pub(super) async fn tell(night: &Night, told: &Told<'_>, at: &Site) -> Result<()> {
    let screen = night.screen()?;
    let (pair, opened) = tokio::join!(call_over_the_dish(night, "narrow", at), screen.open());
    let pair = pair?;
    opened?;
    let looker = Looker::at(night, at, CAMERA_R5)?;
    let mut viewer = screen.watch(CAMERA_R5).await?;
    moves(night, told, at.id, &mut viewer, &pair).await?;
    // What a short night leaves out, `make accept-main-job` plays.
    let steps: &[u32] = if night.quick { &[128] } else { &[128, 64] };
    for &kbps in steps {
        step(night, told, kbps, at, &pair, &looker, &mut viewer).await?;
    }
    let (up, down) = R5.ways();
    night.wan.set(R5.node, up, down)?;
    viewer.leave().await
}

async fn page(night: &Night, at: &Site) -> Result<u64> {
    let run = night.launch(at, Click::real("P-37-page"), &R5).await?;
    let after = night.all_sound(&run, PATIENCE).await?;
    night.stop(&R5, &run, COMMANDER).await?;
    Ok(after.into_iter().max().unwrap_or_default())
}
