//! The emulator holds what it promises: delay, loss, rate, cuts, and its own timing
//! under load, measured by sockets at both ends. What gets lost, and that nothing comes too
//! soon, is the same on every machine; that it comes in time is judged in runs that judge
//! timing. It knows nothing of Weir.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, UdpSocket};
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};

use crate::emulator::Way;
use crate::report::Report;
use crate::wan::{Link, Wan, realtime};

const GROUND: Ipv4Addr = Ipv4Addr::new(10, 77, 1, 1);
const SATELLITE: Ipv4Addr = Ipv4Addr::new(10, 77, 7, 1);
/// The size of the IP and UDP headers together.
const HEADERS: usize = 28;
const PORT: u16 = 7_000;
/// For a packet that the emulator has let through.
const PATIENCE: Duration = Duration::from_secs(30);
/// After so long without a packet the emulator is asked what became of the others.
const QUIET: Duration = Duration::from_millis(20);
/// As many as a socket holds for a listener who is late.
const AT_ONCE: u32 = 100;
/// The number of packets over which loss is measured.
const COUNTED: u32 = 24_000;
/// How long more is offered than fits.
const FULL_S: u32 = 3;
/// From behind the dish to the ground, or back.
const WAY: Duration = Duration::from_millis(300);

fn satellite() -> (Way, Way) {
    (Way::of_ms(299).at(512).losing(15_000), Way::of_ms(299).at(256).losing(15_000))
}

/// Two sites, and a socket in each.
struct Pair {
    wan: Wan,
    ground: UdpSocket,
    satellite: UdpSocket,
}

/// What came of a flow.
struct Flow {
    /// Numbers that arrived, with how long each was under way.
    arrived: Vec<(u32, Duration)>,
    /// When the first and the last arrived, since it began.
    first: Duration,
    last: Duration,
    /// What the emulator says that it dropped.
    dropped: u64,
}

impl Flow {
    /// Nothing but what the emulator dropped is missing.
    fn is_whole(&self, count: u32) -> bool {
        self.arrived.len() as u64 + self.dropped == u64::from(count)
    }
}

impl Pair {
    fn open() -> Result<Self> {
        let (up, down) = satellite();
        let wan = Wan::open(
            &[
                Link { site: "hq", address: GROUND, up: Way::of_ms(1), down: Way::of_ms(1) },
                Link { site: "r5", address: SATELLITE, up, down },
            ],
            7,
        )?;
        let socket = |site: &str, own: Ipv4Addr, other: Ipv4Addr| {
            wan.at(site)?.enter(|| {
                let socket = UdpSocket::bind((own, PORT))?;
                socket.connect((other, PORT))?;
                Ok(socket)
            })
        };
        let ground = socket("hq", GROUND, SATELLITE)?;
        let satellite = socket("r5", SATELLITE, GROUND)?;
        Ok(Self { wan, ground, satellite })
    }

    /// What the emulator has dropped so far.
    fn dropped(&self) -> Result<u64> {
        let sites = self.wan.seen()?.sites;
        let ways = sites.values().flat_map(|(up, down)| [up, down]);
        Ok(ways.map(|way| way.lost + way.full + way.cut).sum())
    }

    /// Sends `count` packets of `size` bytes (with headers) at `rate` a second, and listens until
    /// each has arrived or was dropped.
    fn flow(&self, up: bool, count: u32, size: usize, rate: u32) -> Result<Flow> {
        let (from, to) = match up {
            true => (&self.satellite, &self.ground),
            false => (&self.ground, &self.satellite),
        };
        let (before, all_sent) = (self.dropped()?, AtomicBool::new(false));
        let began = Instant::now();
        let listen = || -> Result<Flow> {
            first();
            to.set_read_timeout(Some(QUIET))?;
            let zero = Duration::ZERO;
            let mut flow = Flow { arrived: Vec::new(), first: zero, last: zero, dropped: 0 };
            let mut bytes = [0; 2_048];
            while flow.arrived.len() < count as usize {
                let Ok(length) = to.recv(&mut bytes) else {
                    let sent = all_sent.load(Ordering::Acquire);
                    flow.dropped = self.dropped()? - before;
                    if sent && (flow.is_whole(count) || began.elapsed() > flow.last + PATIENCE) {
                        break;
                    }
                    continue;
                };
                flow.last = began.elapsed();
                if flow.arrived.is_empty() {
                    flow.first = flow.last;
                }
                let sent = u64::from_le_bytes(bytes[4..12].try_into()?);
                let number = u32::from_le_bytes(bytes[..4].try_into()?);
                ensure!(length == size - HEADERS, "a packet of {length} bytes");
                let took = flow.last.saturating_sub(Duration::from_nanos(sent));
                flow.arrived.push((number, took));
            }
            Ok(flow)
        };
        std::thread::scope(|scope| {
            let listener = scope.spawn(listen);
            let sender = scope.spawn(|| {
                first();
                let sent = paced(count, rate, |number| {
                    let mut packet = vec![0; size - HEADERS];
                    packet[..4].copy_from_slice(&number.to_le_bytes());
                    let sent = u64::try_from(began.elapsed().as_nanos())?;
                    packet[4..12].copy_from_slice(&sent.to_le_bytes());
                    from.send(&packet)?;
                    Ok(())
                });
                all_sent.store(true, Ordering::Release);
                sent
            });
            sender.join().ok().context("the sender panicked")??;
            listener.join().ok().context("the listener panicked")?
        })
    }

    /// Sends so many small packets upwards, no more at once than a socket holds; which of them
    /// never came.
    fn lost(&self, count: u32) -> Result<Vec<u32>> {
        self.ground.set_read_timeout(Some(PATIENCE))?;
        let up = || Ok::<_, anyhow::Error>(self.wan.seen()?.sites.get("r5").context("no r5")?.0);
        let (mut there, mut bytes, before) = (BTreeSet::new(), [0; 64], up()?);
        for from in (0..count).step_by(AT_ONCE as usize) {
            let until = count.min(from + AT_ONCE);
            for number in from..until {
                self.satellite.send(&number.to_le_bytes())?;
            }
            let mut now = up()?;
            let began = Instant::now();
            while now.packets - before.packets < u64::from(until) {
                ensure!(began.elapsed() < PATIENCE, "the emulator has seen {now:?} of {until}");
                now = up()?;
            }
            while (there.len() as u64) < u64::from(until) - (now.lost - before.lost) {
                self.ground.recv(&mut bytes).context("a packet that was let through is missing")?;
                there.insert(u32::from_le_bytes(bytes[..4].try_into()?));
            }
        }
        Ok((0..count).filter(|number| !there.contains(number)).collect())
    }
}

/// This thread measures, so it goes before what it measures beside; where the machine
/// does not allow that, the emulator has said so.
fn first() {
    if realtime() {
        let own = rustix::thread::gettid().as_raw_nonzero().to_string();
        let _ = Command::new("chrt").args(["--fifo", "--pid", "10", &own]).status();
    }
}

/// Calls `each` for every number, so often a second.
fn paced(count: u32, rate: u32, mut each: impl FnMut(u32) -> Result<()>) -> Result<()> {
    let began = Instant::now();
    for number in 0..count {
        let due = Duration::from_secs_f64(f64::from(number) / f64::from(rate));
        if let Some(early) = due.checked_sub(began.elapsed()) {
            std::thread::park_timeout(early);
        }
        each(number)?;
    }
    Ok(())
}

fn percentile(mut of: Vec<Duration>, share: f64) -> Duration {
    of.sort_unstable();
    let at = (of.len().saturating_sub(1) as f64 * share).round();
    #[expect(clippy::cast_possible_truncation, clippy::cast_sign_loss, reason = "an index")]
    of.get(at as usize).copied().unwrap_or_default()
}

fn ms(duration: Duration) -> f64 {
    duration.as_secs_f64() * 1e3
}

fn delay(pair: &Pair, quick: bool, report: &Report) -> Result<()> {
    let (count, rate) = if quick { (20, 200) } else { (60, 50) };
    let ways = [pair.flow(true, count, 100, rate)?, pair.flow(false, count, 100, rate)?];
    let whole = ways.iter().all(|flow| flow.is_whole(count));
    let times = ways.each_ref().map(|flow| flow.arrived.iter().map(|one| one.1).collect());
    let soonest = times.iter().flat_map(|way: &Vec<Duration>| way).min().copied();
    let soonest = soonest.context("nothing arrived")?;
    let figure = format!("none in less than {:.1} ms (asked 300)", ms(soonest));
    report.line(whole && soonest >= WAY, "emulator: nothing comes too soon", &figure);
    let round = ms(times.into_iter().map(|way| percentile(way, 0.5)).sum());
    let well = (585.0..=615.0).contains(&round);
    let figure = format!("{round:.1} ms (asked 600 ± 15)");
    report.timing(well, "emulator: delay there and back", &figure);
    Ok(())
}

/// Its dice come from a seed: the same packets are lost each time.
fn loss(pair: &Pair, burst: u32, report: &Report) -> Result<()> {
    let way = Way { burst, ..Way::of_ms(1).losing(15_000) };
    pair.wan.set("r5", way, Way::of_ms(1))?;
    let lost = pair.lost(COUNTED)?;
    let runs = lost.iter().filter(|number| !lost.contains(&number.wrapping_sub(1))).count();
    let share = lost.len() as f64 / f64::from(COUNTED) * 100.0;
    let run = lost.len() as f64 / runs.max(1) as f64;
    let figure = format!(
        "{} of {COUNTED}, {share:.2} % (asked 1.5 ± 0.3), {run:.2} in a row (asked {burst} ± 0.5)",
        lost.len()
    );
    let well = (1.2..=1.8).contains(&share) && (run - f64::from(burst)).abs() <= 0.5;
    report.line(well, &format!("emulator: loss, bursts of {burst}"), &figure);
    Ok(())
}

/// More is offered than fits.
fn rate(pair: &Pair, up: bool, quick: bool, report: &Report) -> Result<()> {
    let (way_up, way_down) = satellite();
    pair.wan.set("r5", way_up.losing(0), way_down.losing(0))?;
    let (way, kbps, offered) = if up { ("up", 512.0, 720) } else { ("down", 256.0, 360) };
    let size = 500;
    let rate = offered * 1_000 / 8 / 500;
    let count = rate * if quick { 1 } else { FULL_S };
    let flow = pair.flow(up, count, size, rate)?;
    let takes = |packets: usize| Duration::from_secs_f64((packets * size * 8) as f64 / kbps / 1e3);
    let least = takes(flow.arrived.len()) + WAY;
    let figure = format!(
        "{} of {count} packets in {:.0} ms (asked at least {:.0}), {} dropped",
        flow.arrived.len(),
        ms(flow.last),
        ms(least),
        flow.dropped
    );
    let well = flow.is_whole(count) && flow.last >= least;
    report.line(well, &format!("emulator: no more {way} than fits"), &figure);
    let took = ms(flow.last - flow.first);
    let seen = (flow.arrived.len().saturating_sub(1) * size * 8) as f64 / took.max(1.0);
    let figure = format!("{seen:.0} kbit/s (asked {kbps} ± 5 %)");
    report.timing((seen / kbps - 1.0).abs() <= 0.05, &format!("emulator: rate {way}"), &figure);
    Ok(())
}

fn cuts(pair: &Pair) -> Result<Vec<usize>> {
    pair.wan.set("r5", Way::of_ms(20), Way::of_ms(20))?;
    let mut seen = Vec::new();
    for (up, down) in [(true, false), (false, true), (true, true), (false, false)] {
        pair.wan.cut("r5", up, down)?;
        for upward in [true, false] {
            seen.push(pair.flow(upward, 20, 100, 1_000)?.arrived.len());
        }
    }
    Ok(seen)
}

/// 30 Mbit/s in 3,000 packets a second while two cores are half busy.
fn under_load(pair: &Pair) -> Result<(f64, usize)> {
    pair.wan.set("r5", Way::of_ms(20), Way::of_ms(20))?;
    let over = AtomicBool::new(false);
    let half_busy = || {
        while !over.load(Ordering::Relaxed) {
            let began = Instant::now();
            while began.elapsed() < Duration::from_millis(5) {
                std::hint::spin_loop();
            }
            std::thread::park_timeout(Duration::from_millis(5));
        }
    };
    std::thread::scope(|scope| {
        let loads = [scope.spawn(half_busy), scope.spawn(half_busy)];
        let flow = pair.flow(true, 15_000, 1_250, 3_000);
        over.store(true, Ordering::Relaxed);
        for load in loads {
            let _ = load.join();
        }
        let flow = flow?;
        let late = flow.arrived.iter().map(|one| one.1.saturating_sub(Duration::from_millis(21)));
        Ok((ms(percentile(late.collect(), 0.99)), flow.arrived.len()))
    })
}

/// All of it, line by line; `quick`: without what needs the machine to itself.
pub(crate) fn run(quick: bool, report: &Report) -> Result<()> {
    let pair = Pair::open()?;
    delay(&pair, quick, report)?;
    for burst in [1, 3] {
        loss(&pair, burst, report)?;
    }
    for up in [true, false] {
        rate(&pair, up, quick, report)?;
    }
    let seen = cuts(&pair)?;
    let well = seen == [0, 20, 20, 0, 0, 0, 20, 20];
    let figure = format!("of 20 up and 20 down arrived {seen:?} (up cut, down cut, both, none)");
    report.line(well, "emulator: cuts, each way", &figure);
    if quick {
        return Ok(());
    }
    let (late, count) = under_load(&pair)?;
    let figure = format!(
        "p99 {late:.2} ms late (asked 3), {count} of 15000 packets, 30 Mbit/s, two cores half busy"
    );
    report.timing(late <= 3.0 && count >= 14_950, "emulator: timing under load", &figure);
    Ok(())
}
