//! Nodes and links break, one after the other, while clients write: how long until a write
//! is acknowledged again, how often somebody stood for election, and in the end whether
//! every acknowledged write is there once. `QUICK=1`: each fault once, and no longer than it
//! takes until somebody writes again.

mod disks;
mod field;
mod memory;

use std::os::unix::process::ExitStatusExt;
use std::time::Duration;

use anyhow::{Result, bail, ensure};
use tokio::time::{Instant, interval};
use weir_tests::wait::eventually_every;
use weir_tests::writers::{Writers, shows_each_once};

use crate::basin::{R1, R5, Site, VOTERS};
use crate::emulator::Way;
use crate::report::Report;
use field::{Field, PATIENCE};

const CLIENTS: usize = 8;
/// A voter that is to die gets there so often before.
const CRASH_AFTER: u32 = 200;
const CRASH_SOON: u32 = 40;
/// A short fault still outlasts an election.
const SHORT: Duration = Duration::from_secs(1);
const LOOK: Duration = Duration::from_millis(250);

/// Makes a link worse.
type Spoils = fn(Way) -> Way;

/// What breaks.
#[derive(Debug, Clone, Copy)]
enum Fault {
    LeaderKilled,
    AllKilled,
    /// It stands still for so many ms, and wakes with all that it knew.
    LeaderStopped(u64),
    LeaderCut,
    /// Only one direction: nobody hears it, or it hears nobody.
    LeaderMute,
    LeaderDeaf,
    /// It and another hear nothing of each other; the third hears both.
    Bridge,
}

/// How often, for how long, and what may come of it.
struct Row {
    fault: Fault,
    name: &'static str,
    times: u32,
    holds_ms: u64,
    within: Duration,
    /// Elections each time.
    terms: u64,
}

const fn row(fault: Fault, name: &'static str, times: u32, holds_ms: u64, within_ms: u64) -> Row {
    Row { fault, name, times, holds_ms, within: Duration::from_millis(within_ms), terms: 3 }
}

const ROWS: [Row; 9] = [
    row(Fault::LeaderKilled, "leader killed", 100, 0, 1_000),
    row(Fault::AllKilled, "all killed", 3, 0, 15_000),
    row(Fault::LeaderStopped(500), "leader stopped for 0.5 s", 2, 0, 1_000),
    row(Fault::LeaderStopped(5_000), "leader stopped for 5 s", 2, 0, 1_000),
    row(Fault::LeaderStopped(30_000), "leader stopped for 30 s", 2, 0, 1_000),
    row(Fault::LeaderCut, "leader cut off", 6, 5_000, 2_000),
    row(Fault::LeaderMute, "nobody hears the leader", 4, 20_000, 15_000),
    row(Fault::LeaderDeaf, "the leader hears nobody", 4, 20_000, 15_000),
    row(Fault::Bridge, "leader and one other apart", 4, 20_000, 30_000),
];

/// All of it, line by line, or the part that `FAULTS_ONLY` names: links or disks.
///
/// # Errors
/// When nodes do not come up, or not together again after a fault.
pub(crate) async fn run(quick: bool, report: &Report) -> Result<()> {
    match std::env::var("FAULTS_ONLY").as_deref() {
        Ok("disks") => disks::run(quick, report).await,
        Ok("links") => nodes_and_links(quick, report).await,
        _ => {
            nodes_and_links(quick, report).await?;
            disks::run(quick, report).await
        }
    }
}

async fn nodes_and_links(quick: bool, report: &Report) -> Result<()> {
    let mut field = Field::open().await?;
    report.note("three voters are there");
    let mut writers = Writers::start(CLIENTS, field.cluster.doors(), 40);
    // It need not stand still for longer than others take to elect another one.
    let long = |row: &&Row| matches!(row.fault, Fault::LeaderStopped(5_000..));
    for row in ROWS.iter().filter(|row| !quick || !long(row)) {
        writers.progress(5, PATIENCE).await?;
        let (mut times, mut terms) = (Vec::new(), 0);
        for _ in 0..if quick { 1 } else { row.times } {
            let holds = match row.fault {
                Fault::LeaderStopped(ms) => Duration::from_millis(ms),
                _ => Duration::from_millis(row.holds_ms),
            };
            let holds = if quick { holds.min(SHORT) } else { holds };
            let (serving, elections) = breaks(&mut field, row.fault, holds).await?;
            times.push(serving);
            terms = terms.max(elections);
        }
        times.sort_unstable();
        let (count, most) = (times.len(), times.last().copied().unwrap_or_default());
        let p95 = times[(count * 95).div_ceil(100).saturating_sub(1)];
        let figure = format!(
            "×{count}: written again after {:.2} s at p95, {:.2} s at most (asked {:.1}); {terms} \
             elections at most (asked {})",
            p95.as_secs_f64(),
            most.as_secs_f64(),
            row.within.as_secs_f64(),
            row.terms
        );
        report.timing(p95 <= row.within && terms <= row.terms, row.name, &figure);
    }
    links(&mut field, quick, report).await?;
    crashes(&mut field, quick, report).await?;
    writers.progress(5, PATIENCE).await?;
    let written = writers.finish(PATIENCE).await?;
    for node in field.cluster.nodes() {
        shows_each_once(node, &written, PATIENCE).await?;
    }
    let writes: u64 = written.iter().map(|one| one.revision).sum();
    report.line(writes > 0, "every acknowledged write is there once", &format!("{writes} writes"));
    field.end()?;
    dish(quick, report).await
}

/// Breaks it, measures, mends it and waits until all are together again: how long nobody
/// could write, and how many terms it took.
async fn breaks(field: &mut Field, fault: Fault, holds: Duration) -> Result<(Duration, u64)> {
    let (leader, others) = field.leader().await?;
    let term = field.status(&others[0]).await?.term;
    let since = Instant::now();
    let doors: &[Site] = match fault {
        Fault::AllKilled => &VOTERS,
        _ => &others,
    };
    match fault {
        Fault::LeaderKilled => field.cluster.node(leader.node)?.kill()?,
        Fault::AllKilled => {
            for site in &VOTERS {
                field.cluster.node(site.node)?.kill()?;
            }
            for site in &VOTERS {
                field.spawn(site)?;
            }
        }
        Fault::LeaderStopped(_) => field.cluster.node(leader.node)?.freeze().await?,
        Fault::LeaderCut => field.wan.cut(leader.node, true, true)?,
        Fault::LeaderMute => field.wan.cut(leader.node, true, false)?,
        Fault::LeaderDeaf => field.wan.cut(leader.node, false, true)?,
        Fault::Bridge => field.wan.part([leader.node, others[0].node], true)?,
    }
    let serving = field.serves(doors, since).await?;
    eventually_every(LOOK, "it has lasted", holds + PATIENCE, async || {
        ensure!(since.elapsed() >= holds, "{:?} of {holds:?}", since.elapsed());
        Ok(())
    })
    .await?;
    match fault {
        Fault::LeaderKilled => field.spawn(&leader)?,
        Fault::AllKilled => {}
        Fault::LeaderStopped(_) => field.cluster.node(leader.node)?.thaw().await?,
        Fault::LeaderCut | Fault::LeaderMute | Fault::LeaderDeaf => field.wan.heal(leader.node)?,
        Fault::Bridge => field.wan.part([leader.node, others[0].node], false)?,
    }
    for site in &VOTERS {
        field.cluster.node(site.node)?.answers().await?;
    }
    field.cluster.settled().await?;
    Ok((serving, field.status(&others[0]).await?.term.saturating_sub(term)))
}

/// The links of all voters are bad: writes go on, if slowly.
async fn links(field: &mut Field, quick: bool, report: &Report) -> Result<()> {
    let holds = if quick { SHORT / 2 } else { Duration::from_secs(30) };
    let bad: [(&str, Spoils); 5] = [
        ("30 % of all packets are lost", |way| way.losing(300_000)),
        ("5 % of all packets come with a wrong bit", |way| Way { spoilt_ppm: 50_000, ..way }),
        ("a fifth of all packets comes twice", |way| Way { twice_ppm: 200_000, ..way }),
        ("a fifth of all packets is overtaken", |way| Way { astray_ppm: 200_000, ..way }),
        ("packets over 1,280 bytes vanish", |way| Way { mtu: 1_280, ..way }),
    ];
    for (name, change) in bad {
        for site in &VOTERS {
            let (up, down) = site.ways();
            field.wan.set(site.node, change(up), change(down))?;
        }
        let (began, mut worst, mut count) = (Instant::now(), Duration::ZERO, 0);
        while began.elapsed() < holds {
            worst = worst.max(field.serves(&VOTERS, Instant::now()).await?);
            count += 1;
        }
        for site in &VOTERS {
            let (up, down) = site.ways();
            field.wan.set(site.node, up, down)?;
        }
        let figure = format!("{count} writes, the slowest {:.2} s (asked 30)", worst.as_secs_f64());
        report.timing(worst <= Duration::from_secs(30), name, &figure);
        field.cluster.settled().await?;
    }
    Ok(())
}

/// Voters die at named places on an entry's way: each in turn, and one that leads.
async fn crashes(field: &mut Field, quick: bool, report: &Report) -> Result<()> {
    let after = if quick { CRASH_SOON } else { CRASH_AFTER };
    for place in ["entry-synced", "entry-applied"] {
        for site in &VOTERS {
            field.cluster.node(site.node)?.kill()?;
            field.spawn_to_die(site, &format!("{place}:{after}"))?;
            dies(field, site).await?;
        }
        let figure = format!("{} voters died there, one after the other", VOTERS.len());
        report.line(true, &format!("crash at {place}"), &figure);
    }
    let (leader, followers) = field.leader().await?;
    // Only a leader gets there, and without the third voter one of these two has to lead.
    for site in &VOTERS {
        field.cluster.node(site.node)?.kill()?;
    }
    for site in &followers {
        field.spawn_to_die(site, &format!("entry-decided:{after}"))?;
    }
    let fallen = eventually_every(LOOK, "the next leader dies", PATIENCE, async || {
        for site in &followers {
            if let Ok(ended) = field.cluster.node(site.node)?.ended(LOOK).await {
                ensure!(ended.signal() == Some(9), "{} ended with {ended}", site.node);
                return Ok(*site);
            }
        }
        bail!("both run")
    })
    .await?;
    for site in &VOTERS {
        if *site != fallen && *site != leader {
            field.cluster.node(site.node)?.kill()?;
        }
        field.spawn(site)?;
    }
    for site in &VOTERS {
        field.cluster.node(site.node)?.answers().await?;
    }
    field.cluster.settled().await?;
    report.line(true, "crash at entry-decided", &format!("{} died there, leading", fallen.node));
    Ok(())
}

/// Waits until a node has ended as by SIGKILL, and starts it again.
async fn dies(field: &mut Field, site: &Site) -> Result<()> {
    let ended = field.cluster.node(site.node)?.ended(PATIENCE).await?;
    ensure!(ended.signal() == Some(9), "{} ended with {ended}", site.node);
    field.spawn(site)?;
    field.cluster.node(site.node)?.answers().await?;
    field.cluster.settled().await
}

/// A site behind a satellite, as bad as they get: it follows, and nobody stands for election.
/// In a cluster that has written little: its log crosses the dish whole, but in a short run.
async fn dish(quick: bool, report: &Report) -> Result<()> {
    let mut field = Field::open().await?;
    if quick {
        let (up, down) = R1.ways();
        field.wan.set(R5.node, up, down)?;
    }
    field.admit(&R5).await?;
    field.cluster.settled().await?;
    let way = |kbps| Way { jitter_ms: 40, ..Way::of_ms(280).at(kbps) };
    for (name, loss_ppm, seconds) in
        [("satellite, 2 % lost", 20_000, 180), ("a fade of 15 %", 150_000, 60)]
    {
        field.wan.set(R5.node, way(512).losing(loss_ppm), way(512).losing(loss_ppm))?;
        let term = field.status(&R5).await?.term;
        let (began, holds) = (Instant::now(), Duration::from_secs(if quick { 1 } else { seconds }));
        let (mut alone, mut count) = (0, 0);
        let mut looks = interval(LOOK);
        while began.elapsed() < holds {
            looks.tick().await;
            field.serves(&VOTERS, Instant::now()).await?;
            let status = field.status(&R5).await?;
            let hears = status.leader.is_some() && status.peers.iter().any(|peer| peer.connected);
            alone += u32::from(!hears);
            count += 1;
        }
        let at = field.status(&VOTERS[0]).await?.applied;
        let mut behind = Duration::ZERO;
        let since = Instant::now();
        eventually_every(LOOK, "R5 has all of it", PATIENCE, async || {
            let status = field.status(&R5).await?;
            ensure!(status.applied >= at, "{} of {at}", status.applied);
            behind = since.elapsed();
            Ok(())
        })
        .await?;
        let terms = field.status(&R5).await?.term.saturating_sub(term);
        let figure = format!("all of it is there {:.1} s later", behind.as_secs_f64());
        report.line(count > 0, &format!("{name}: R5 follows"), &figure);
        let figure =
            format!("{count} looks, alone in {alone} (asked 0), {terms} elections (asked 0)");
        report.timing(alone == 0 && terms == 0, name, &figure);
    }
    field.end()
}
