//! From a click to the first sound out of a loudspeaker, on the LAN and over the
//! satellite. The clicker's clock and the loudspeakers' are the same machine's.

use anyhow::{Context, Result};

use super::Told;
use crate::acts::Click;
use crate::basin::{HQ, R3, R5, Site};
use crate::emulator::Way;
use crate::stage::{Night, PATIENCE};

const LAN_MS: u64 = 500;
/// One way, and what is left for everything else.
const SATELLITE_MS: u64 = 300 + 400;

/// First sound and last loudspeaker's, for each click.
async fn clicks(
    night: &Night,
    told: &Told<'_>,
    at: &Site,
    site: &Site,
    count: usize,
) -> Result<Vec<(u64, u64)>> {
    let (mut seen, mut starts) = (Vec::new(), 0);
    for _ in 0..count {
        let run = night.launch(at, Click::real("P-37-page"), site).await?;
        let after = night.all_sound(&run, PATIENCE).await?;
        let first = after.iter().min().copied().context("no loudspeaker")?;
        seen.push((first, after.iter().max().copied().unwrap_or_default()));
        night.stop(site, &run, crate::basin::COMMANDER).await?;
        starts += night.calls_since(site, run.clicked_ms)?.len();
    }
    let (name, wanted) = (format!("{} sounds, clicked at {}", site.id, at.id), site.horns().len());
    let figure = format!("{count} clicks, {starts} starts of {wanted} loudspeakers");
    told.judge(starts == count * wanted, &name, figure);
    Ok(seen)
}

fn p95(mut of: Vec<u64>) -> u64 {
    of.sort_unstable();
    let at = (of.len() * 95).div_ceil(100).max(1) - 1;
    of.get(at).copied().unwrap_or(u64::MAX)
}

fn line(told: &Told<'_>, seen: &[(u64, u64)], name: &str, asked: u64) {
    let (first, last): (Vec<u64>, Vec<u64>) = seen.iter().copied().unzip();
    let (p95_first, p95_last) = (p95(first.clone()), p95(last));
    let fastest = first.iter().min().copied().unwrap_or_default();
    let figure = format!(
        "p95 {p95_first} ms (asked {asked}), fastest {fastest}; last loudspeaker p95 {p95_last}; \
         {} clicks",
        seen.len()
    );
    told.timing(p95_first <= asked, name, figure);
}

/// Over the LAN.
pub(super) async fn ground(night: &Night, told: &Told<'_>) -> Result<()> {
    let count = if night.quick { 1 } else { 30 };
    if night.breaks("slow-click") {
        let (up, down) = R3.ways();
        let late = |way: Way| Way { delay_ms: way.delay_ms + 600, ..way };
        night.wan.set(R3.node, late(up), late(down))?;
    }
    let seen = clicks(night, told, &HQ, &R3, count).await;
    let (up, down) = R3.ways();
    night.wan.set(R3.node, up, down)?;
    line(told, &seen?, "to first audio at R3, clicked at HQ", LAN_MS);
    Ok(())
}

/// Over the satellite.
pub(super) async fn dish(night: &Night, told: &Told<'_>) -> Result<()> {
    let count = if night.quick { 1 } else { 20 };
    if night.breaks("slow-dish") {
        let (up, down) = R5.ways();
        let late = |way: Way| Way { delay_ms: way.delay_ms + 400, ..way };
        night.wan.set(R5.node, late(up), late(down))?;
    }
    let seen = clicks(night, told, &HQ, &R5, count).await;
    let (up, down) = R5.ways();
    night.wan.set(R5.node, up, down)?;
    line(told, &seen?, "to first audio at R5 over the satellite", SATELLITE_MS);
    Ok(())
}

pub(super) async fn tell(night: &Night, told: &Told<'_>) -> Result<()> {
    if night.quick {
        let (ground, dish) = tokio::join!(ground(night, told), dish(night, told));
        return ground.and(dish);
    }
    ground(night, told).await?;
    dish(night, told).await
}
