//! A camera beyond the satellite: seen by one and by many as one stream, and as stills
//! with their age while the satellite has no room for more.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use weir_tests::camera::Camera;
use weir_tests::wait::eventually_every;

use super::basin::{Basin, FAR, LOOK, PATIENCE, UP_KBPS, now_ms};
use super::browser::{Browser, Delay, Frame, Still, Viewer, advance, delay};
use super::wire::Wire;

/// The rung that 512 kbit/s have room for.
const RUNG_LINES: u32 = 360;
const RUNG_FPS: u64 = 15;
/// How long bytes are counted, with one viewer and with five.
const COUNTED_MS: u64 = 6_000;
/// What a stream, its errors and its reports may weigh more with five.
const RATIO_MAX_PERCENT: u64 = 115;
/// What each of the five gets of what the one got; an encoder's rate wavers.
const SHARE_MIN_PERCENT: u64 = 75;
/// A satellite rate that is enough for stills only. From a much lower one the estimate recovers too
/// slowly for a story.
const THIN_KBPS: u32 = 100;
/// What a still's age may leave out: what a packet is on its way over the satellite, and
/// waits before it.
const WAY_MAX_MS: u64 = 1_500;

/// Somebody at headquarters watches; until the first picture is there.
pub(super) async fn begins(browser: &Browser) -> Result<Viewer<'_>> {
    let mut viewer = browser.watch("hq1", "far-1", FAR).await?;
    viewer.sees("the spillway", PATIENCE, |frame| frame.number.is_some()).await?;
    Ok(viewer)
}

/// What went out of R5 and into the viewers, up to now.
struct Count {
    at_ms: u64,
    /// As the node counts it.
    link: u64,
    /// Each browser's picture.
    seen: Vec<u64>,
}

async fn count(basin: &Basin, viewers: &mut [&mut Viewer<'_>]) -> Result<Count> {
    let mut seen = Vec::new();
    for viewer in viewers {
        viewer.look().await?;
        seen.push(viewer.bytes);
    }
    let link = basin.metric("r5", "weir_link_bytes_total", &["direction=\"sent\""]).await?;
    Ok(Count { at_ms: now_ms()?, link, seen })
}

/// Bytes a second.
struct Rates {
    link: u64,
    wire: u64,
    seen: Vec<u64>,
}

async fn counted(basin: &Basin, wire: &Wire, viewers: &mut [&mut Viewer<'_>]) -> Result<Rates> {
    let before = count(basin, viewers).await?;
    let until_ms = before.at_ms + COUNTED_MS;
    let first = viewers.first_mut().context("no viewers")?;
    first.sees("pictures for a while", PATIENCE, |frame| frame.at_ms >= until_ms).await?;
    let after = count(basin, viewers).await?;
    let passed_ms = after.at_ms - before.at_ms;
    let rate = |before: u64, after: u64| (after - before) * 1_000 / passed_ms;
    let seen = before.seen.iter().zip(&after.seen).map(|(before, after)| rate(*before, *after));
    Ok(Rates {
        link: rate(before.link, after.link),
        wire: rate(wire.bytes(before.at_ms)?, wire.bytes(after.at_ms)?),
        seen: seen.collect(),
    })
}

/// Four more people at two nodes come to watch, and the satellite still carries one stream.
/// In runs that judge timing it carries no more bytes than before, and the first sees at least
/// nine of ten pictures of its rung all the while.
pub(super) async fn seen_by_one_and_by_many<'a>(
    basin: &Basin,
    camera: &Camera,
    browser: &'a Browser,
    viewer: &mut Viewer<'a>,
) -> Result<()> {
    let alone = match timing::is_judged() {
        true => Some(alone(basin, viewer).await?),
        false => None,
    };
    let mut more = Vec::new();
    for (node, name) in [("hq1", "far-2"), ("rc1", "far-3"), ("rc1", "far-4"), ("hq1", "far-5")] {
        more.push(browser.watch(node, name, FAR).await?);
    }
    for another in &mut more {
        another.sees("the spillway too", PATIENCE, |frame| frame.number.is_some()).await?;
    }
    if let Some(Alone { wire, one, .. }) = &alone {
        let mut all: Vec<&mut Viewer<'a>> =
            std::iter::once(&mut *viewer).chain(&mut more).collect();
        one_stream(one, &counted(basin, wire, &mut all).await?)?;
    }
    let streams = basin.metric("r5", "weir_picture_streams_out", &[]).await?;
    ensure!(streams == 1, "R5 says that it sends {streams} streams");
    ensure!(camera.connections()? <= 2, "{} pull the camera", camera.connections()?);
    for another in more {
        another.leave().await?;
    }
    let until_ms = now_ms()?;
    viewer.sees("it to the end", PATIENCE, |frame| frame.at_ms >= until_ms).await?;
    let different = advance(&viewer.frames)?;
    ensure!(different > 1, "the picture stands still");
    match alone {
        Some(Alone { from_ms, .. }) => all_the_while(camera, viewer, from_ms, until_ms),
        None => Ok(()),
    }
}

/// While nobody else watches: since when, what counts, and what was counted.
struct Alone {
    from_ms: u64,
    wire: Wire,
    one: Rates,
}

async fn alone(basin: &Basin, viewer: &mut Viewer<'_>) -> Result<Alone> {
    let wire = Wire::tap(basin.cluster.folder(), basin.link("r5")?).await?;
    let rung = |frame: &Frame| frame.lines == RUNG_LINES;
    let from_ms = viewer.sees("its rung", PATIENCE, rung).await?.at_ms;
    let one = counted(basin, &wire, &mut [viewer]).await?;
    Ok(Alone { from_ms, wire, one })
}

/// How many pictures of its rung somebody saw between two moments, and how late.
fn all_the_while(camera: &Camera, viewer: &Viewer<'_>, from_ms: u64, until_ms: u64) -> Result<()> {
    let frames = viewer.between(from_ms, until_ms);
    let different = advance(&frames)?;
    let expected = usize::try_from(RUNG_FPS * (until_ms - from_ms) / 1_000)?;
    let other = frames.iter().filter(|frame| frame.lines != RUNG_LINES).count();
    let Delay { median_ms, worst_ms } = delay(camera, &frames)?;
    eprintln!(
        "pictures: far: {different} of {expected} pictures, {other} of another rung; from drawn \
         to seen {median_ms} ms (median), {worst_ms} ms at most"
    );
    ensure!(different * 100 >= expected * 90, "{different} of {expected} pictures were seen");
    Ok(())
}

fn one_stream(one: &Rates, many: &Rates) -> Result<()> {
    let percent = |one: u64, many: u64| many * 100 / one.max(1);
    let (link, wire) = (percent(one.link, many.link), percent(one.wire, many.wire));
    let alone = *one.seen.first().context("nobody watched")?;
    let shares: Vec<u64> = many.seen.iter().map(|each| percent(alone, *each)).collect();
    eprintln!(
        "pictures: over the satellite {} B/s for one viewer, {} B/s for five ({link} %); counted \
         on the wire {} and {} ({wire} %); the one saw {alone} B/s, the five {shares:?} % of that",
        one.link, many.link, one.wire, many.wire
    );
    ensure!(link <= RATIO_MAX_PERCENT, "five viewers cost {link} % of one");
    ensure!(wire <= RATIO_MAX_PERCENT, "five viewers cost {wire} % of one on the wire");
    // Streams that share the link would each be worse, and the sum the same.
    let whole = shares.iter().all(|share| *share >= SHARE_MIN_PERCENT);
    ensure!(whole, "the five see {shares:?} % of what the one saw");
    Ok(())
}

/// The next still that is newer than `than`, as a person's browser gets it.
async fn still(
    browser: &Browser,
    than: Option<u16>,
    camera: &Camera,
    patience: Duration,
) -> Result<(Still, u64)> {
    eventually_every(LOOK * 4, "a new still", patience, async || {
        let still = browser.still("hq1", FAR).await?;
        ensure!(still.status == 200, "{still:?}");
        let number = still.number.with_context(|| format!("no counter in {still:?}"))?;
        ensure!(Some(number) != than, "still the same: {still:?}");
        let drawn = camera.drawn()?;
        let drawn_ms = *drawn.get(&number).with_context(|| format!("{number} was not drawn"))?;
        let old_ms = still.at_ms.saturating_sub(drawn_ms);
        Ok((still, old_ms))
    })
    .await
}

/// What it says of its age is so, but for the way that it had.
fn honest(still: &Still, old_ms: u64) -> Result<()> {
    let told_ms = still.age_ms.with_context(|| format!("no age: {still:?}"))?;
    ensure!(told_ms <= old_ms, "it was drawn {old_ms} ms ago: {still:?}");
    timing::at_most("what a still's age leaves out, ms", old_ms - told_ms, WAY_MAX_MS);
    ensure!(still.kind.as_deref() == Some("image/jpeg"), "{still:?}");
    ensure!(still.cache.as_deref() == Some("no-store"), "{still:?}");
    Ok(())
}

/// The satellite all but closes: stills with their age, in the same session; it opens,
/// and the picture moves again.
pub(super) async fn the_satellite_becomes_thin(
    basin: &Basin,
    camera: &Camera,
    browser: &Browser,
    viewer: &mut Viewer<'_>,
) -> Result<()> {
    basin.satellite_carries(THIN_KBPS).await?;
    let thin_ms = now_ms()?;
    let shown = basin.becomes("hq1", FAR, &["still"], PATIENCE).await?;
    let down_ms = now_ms()? - thin_ms;
    let every_ms = shown.every_ms.with_context(|| format!("how often? {shown:?}"))?;
    let said = shown.said.context("it does not say why")?;
    ensure!(said.zh.contains("静止画面") && said.en.contains("still"), "{said:?}");
    let wait = Duration::from_millis(every_ms * 3) + PATIENCE;
    let (first, first_old_ms) = still(browser, None, camera, wait).await?;
    honest(&first, first_old_ms)?;
    let (next, next_old_ms) = still(browser, first.number, camera, wait).await?;
    honest(&next, next_old_ms)?;
    viewer.look().await?;
    viewer.kept()?;

    basin.satellite_carries(UP_KBPS).await?;
    let wide_ms = now_ms()?;
    basin.becomes("hq1", FAR, &["moving"], PATIENCE * 2).await?;
    let moves = |frame: &Frame| frame.at_ms > wide_ms && frame.number.is_some();
    let seen = viewer.sees("it move again", PATIENCE, moves).await?;
    eprintln!(
        "pictures: at {THIN_KBPS} kbit/s stills after {down_ms} ms, one every {every_ms} ms, seen \
         {first_old_ms} and {next_old_ms} ms after they were drawn, told {:?} and {:?}; moving \
         {} ms after the link was wide, {} lines",
        first.age_ms,
        next.age_ms,
        seen.at_ms - wide_ms,
        seen.lines
    );
    viewer.kept()
}
