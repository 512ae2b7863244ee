//! `soak`: half an hour of steady work on three real nodes (calls, pages, conferences,
//! viewers, screens) while everything is counted that must not grow. `SOAK_MINUTES=3`
//! for a try. `DEMO_BREAK=leak` keeps a screen open every three seconds, to show that
//! the judge notices. It refuses to judge latency: this machine may be busy.

mod acts;
mod calls;
mod directory;
mod judge;
mod samples;
mod screens;
mod slope;
mod stage;
mod tally;
mod viewers;

use std::process::ExitCode;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use tokio::task::{JoinSet, LocalSet};
use tokio::time::{Instant, MissedTickBehavior, interval, interval_at};
use tokio_util::sync::CancellationToken;
use weir_tests::camera::{Camera, CameraOptions};
use weir_tests::wait::eventually_every;

use crate::acts::Acts;
use crate::calls::Calls;
use crate::judge::Report;
use crate::screens::Glass;
use crate::stage::{Door, PATIENCE, Stage};
use crate::tally::SipMetrics;
use crate::viewers::Browser;

const MINUTES: f64 = 30.0;
/// The share of the run that is warm-up, after which every pool has its full size.
const WARM: f64 = 1.0 / 6.0;
/// What began before the end comes to its own end within that: a call, above all.
const WIND_DOWN: Duration = Duration::from_secs(120);
/// Before the first call the nodes have nothing to do for so long.
const IDLE: Duration = Duration::from_secs(10);
const LOOK: Duration = Duration::from_secs(1);
const LEAK_EVERY: Duration = Duration::from_secs(3);

/// Lets time pass that is part of the work.
pub(crate) async fn pass(lasting: Duration) {
    interval_at(Instant::now() + lasting, LOOK).tick().await;
}

fn minutes() -> Result<f64> {
    let Ok(text) = std::env::var("SOAK_MINUTES") else { return Ok(MINUTES) };
    let minutes: f64 = text.parse().context("SOAK_MINUTES")?;
    ensure!((1.0..=600.0).contains(&minutes), "SOAK_MINUTES: 1 to 600");
    Ok(minutes)
}

/// The planted fault: signs in and reads, and never lets go.
async fn leak(door: Door) {
    let mut kept = JoinSet::new();
    let mut ticks = interval(LEAK_EVERY);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        ticks.tick().await;
        let Ok(glass) = Glass::at(&door) else { continue };
        kept.spawn(async move {
            let mut wire = glass.connect().await?;
            let cookie = glass.sign_in(&mut wire).await?;
            glass.read(&mut wire, &cookie, WIND_DOWN * 1_000).await
        });
    }
}

async fn play(report: &mut Report) -> Result<()> {
    let minutes = minutes()?;
    let broken = std::env::var("DEMO_BREAK").is_ok_and(|name| name == "leak");
    let (width, height) = (320, 180);
    let options = CameraOptions { width, height, fps: 10, kbit_s: 400, ..Default::default() };
    let camera = Camera::start(options).await?;
    let stage = Stage::set(&camera).await?;
    let (calls, acts) = (Calls::ready(&stage).await?, Acts::ready(&stage).await?);
    let browser = Browser::ready(&stage).await?;
    println!("three nodes, their telephones, loudspeakers, people and screens are there");
    pass(IDLE).await;
    let before = samples::now(&stage.doors).await?;

    let (tally, stop, looked) =
        (SipMetrics::default(), CancellationToken::new(), CancellationToken::new());
    let mut all = JoinSet::new();
    calls.work(&mut all, &tally, &stop);
    acts.work(&mut all, &tally, &stop);
    browser.work(&mut all, &tally, &stop);
    screens::work(&stage, &mut all, &tally, &stop)?;
    let mut leaking = JoinSet::new();
    if broken {
        leaking.spawn(leak(stage.door("r3")?.clone()));
    }
    let lasting = Duration::from_secs_f64(minutes * 60.0);
    let over = async {
        pass(lasting).await;
        looked.cancel();
    };
    let (series, ()) = tokio::join!(samples::take(&stage.doors, &looked), over);
    stop.cancel();
    let ended = async {
        let mut well = true;
        while let Some(one) = all.join_next().await {
            well &= one.is_ok();
        }
        well
    };
    let ended = tokio::time::timeout(WIND_DOWN, ended).await;
    let figure = format!("{ended:?}, {WIND_DOWN:?} at most");
    report.line(ended == Ok(true), "what began came to its end", &figure);
    let held_ms = calls.sound.held_ms();
    let _quiet = eventually_every(LOOK, "everything is at rest", PATIENCE, async || {
        let now = samples::now(&stage.doors).await?;
        ensure!(now.values().all(samples::Sample::at_rest), "something is open");
        Ok(())
    })
    .await;
    pass(IDLE).await;
    let after = samples::now(&stage.doors).await?;
    judge::slopes(report, &series?, minutes * WARM);
    judge::rest(report, &before, &after);
    judge::work(report, &tally, held_ms);
    drop((leaking, calls, acts, browser));
    stage.end()
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<ExitCode> {
    let mut report = Report::default();
    LocalSet::new().run_until(play(&mut report)).await?;
    Ok(if report.sum() { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
