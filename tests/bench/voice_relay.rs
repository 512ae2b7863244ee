//! Calls within a site, of a node and of its peer by turns, in the same minutes and
//! from the same telephones. It refuses a figure when sound was lost on the way.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, anyhow, ensure};
use tokio::time::{MissedTickBehavior, interval};
use weir_tests::wait::eventually_every;

use crate::plans::float;
use crate::report::{Both, Figure, Report};
use crate::servers::{Peer, Site, Weir, sip};
use crate::voice::{Much, heard, pass, port};
use crate::yard::{Meter, SOURCES, Yard, source};
use weir_tests::load::phones::{Call, Phones, repeated};
use weir_tests::load::sip::User;
use weir_tests::load::sound::{Post, Sound};

const NOTES: &str = "\
relay: so many G.711 calls at once, both sides speaking, 50 packets a second each. Load and
  server in network namespaces and control groups of their own, a veth between. % of a core:
  the server group's processor time (cpuacct: softirqs in its tasks included; a veth hands a
  packet on in its sender's time, so a server pays for delivering to the telephones and they
  for delivering to it), less that of an idle run of the same length, by calls. Memory: Pss
  of all processes, less that before the first call; kernel buffers are not in it.
setup: from the first INVITE to the 200 at the caller, challenge and a callee that answers at
  once included, at 20 calls a second.
mouth to ear: clicks of 10 calls, from the sample at the microphone to its playing behind a
  fixed receive buffer of 40 ms after the first packet; 20 ms of packet in it, sound cards and
  switches are not.
register: REGISTER, challenge, REGISTER, 200, from 64 addresses, 64 at once, for 8 s or until
  6,000 were done, which takes about a second; the load has the
  same cores, so both rates are this machine's and less than a server alone would do.";

/// Between two calls that begin.
const EVERY: Duration = Duration::from_millis(50);
const LOOK: Duration = Duration::from_secs(1);
const PATIENCE: Duration = Duration::from_secs(30);
pub(crate) const SETTLES: Duration = Duration::from_secs(2);
/// The number of calls in which both sides send clicks.
const CLICKING: usize = 10;
const AT_ONCE: usize = 64;
/// Most registrations sent to one server. Weir keeps 8,192 answered challenges for five minutes;
/// real telephones reuse theirs.
const REGISTERS_MOST: u32 = 6_000;
const REGISTERS: Duration = Duration::from_secs(8);
/// Less than that of the sound heard: overload.
pub(crate) const LEAST: f64 = 0.999;
/// More clicks late than that: the buffer named is too short here.
const LATE: f64 = 0.01;

/// What was measured of a server.
struct Measured {
    cpu_percent: f64,
    memory_kb: f64,
    setup_ms: f64,
    ear_ms: f64,
    /// `None`: some were refused.
    registers: Option<f64>,
}

const RATE: &str = "voice.register.rate";
type Of = fn(&Measured) -> Option<f64>;
const FIGURES: [(&str, &str, Of); 5] = [
    ("voice.relay.cpu", "% of a core a call", |one| Some(one.cpu_percent)),
    ("voice.relay.memory", "kB a call", |one| Some(one.memory_kb)),
    ("voice.setup.p95", "ms", |one| Some(one.setup_ms)),
    ("voice.mouth_to_ear.lan.p95", "ms, 40 ms of buffer in it", |one| Some(one.ear_ms)),
    (RATE, "1/s", |one| one.registers),
];

pub(crate) fn percentile(mut values: Vec<f64>, percent: usize) -> Result<f64> {
    values.sort_by(f64::total_cmp);
    let at = (values.len() * percent / 100).min(values.len().saturating_sub(1));
    values.get(at).copied().context("nothing was measured")
}

/// Everybody's telephones and their sound.
pub(crate) struct Load {
    phones: Phones,
    pub(crate) sound: Sound,
}

impl Load {
    /// `callers_speak_opus`: and nothing else, so that their calls are converted.
    pub(crate) async fn new(users: &[User], callers_speak_opus: bool) -> Result<Self> {
        let (mut posts, mut numbers) = (Vec::new(), HashMap::new());
        for (nth, user) in users.iter().enumerate() {
            let post = Post::new(source(0, user.place), port(nth)?)?;
            let is_opus = callers_speak_opus && nth % 2 == 0;
            let post = Arc::new(if is_opus { post.with_opus_only()? } else { post });
            posts.push(post.clone());
            numbers.insert(user.number.clone(), post);
        }
        let addresses: Vec<_> = (0..usize::from(SOURCES)).map(|nth| source(0, nth)).collect();
        let phones = Phones::new(&addresses, sip(0), Arc::new(numbers)).await?;
        let clicking = if callers_speak_opus { 0 } else { CLICKING * 2 };
        let load = Self { phones, sound: Sound::start(posts, clicking)? };
        // A password that was just agreed on is known to the registrar a moment later.
        eventually_every(LOOK, "everybody is registered", PATIENCE, async || {
            load.phones.register(users, 16).await
        })
        .await?;
        Ok(load)
    }

    /// Each number calls the next one.
    pub(crate) async fn call(&self, users: &[User]) -> Result<Vec<Call>> {
        let mut ticks = interval(EVERY);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut calls = Vec::new();
        for pair in users.chunks_exact(2) {
            ticks.tick().await;
            calls.push(self.phones.call(&pair[0], &pair[1].number).await?);
        }
        Ok(calls)
    }
}

async fn measure(name: &str, much: Much, yard: &Yard, users: &[User]) -> Result<Measured> {
    let repeats = repeated();
    let load = Load::new(users, false).await?;
    pass(SETTLES).await;
    let memory = yard.servers.memory_kb()?;
    let meter = Meter::begin(&yard.servers)?;
    pass(much.lasting).await;
    let idle = meter.cores()?;
    let calls = load.call(users).await?;
    pass(SETTLES).await;
    load.sound.clicks();
    let (meter, before) = (Meter::begin(&yard.servers)?, load.sound.count());
    pass(much.lasting).await;
    let (busy, count) = (meter.cores()?, load.sound.count().since(before));
    let memory_kb = (yard.servers.memory_kb()? - memory) / f64::from(much.calls);
    let clicks = load.sound.clicks();
    heard(count.sent, count.heard, LEAST)?;
    ensure!(!clicks.delays_ms.is_empty(), "of {} clicks none was heard", clicks.sent);
    let late = float(clicks.late) / float(u64::try_from(clicks.delays_ms.len())?);
    ensure!(late <= LATE, "{} clicks came too late for their buffer", clicks.late);
    let setups: Vec<f64> = calls.iter().map(|call| call.setup.as_secs_f64() * 1_000.0).collect();
    for call in calls {
        call.hang_up().await?;
    }
    let meter = Meter::begin(&yard.servers)?;
    let registers = load.phones.register_for(users, AT_ONCE, REGISTERS, REGISTERS_MOST).await;
    let each_us = meter.cores()? / registers.as_ref().copied().unwrap_or(f64::NAN) * 1_000_000.0;
    let registers = registers.inspect_err(|error| eprintln!("  {name}: {error:#}")).ok();
    eprintln!(
        "  {name}: idle {:.2} % of a core, with calls {:.2} %; {} packets sent, {} heard; set-up \
         {:.2} ms in the middle; clicks {} sent, {} heard, {} late; a registration {each_us:.0} us \
         of its core; {} requests repeated",
        idle * 100.0,
        busy * 100.0,
        count.sent,
        count.heard,
        percentile(setups.clone(), 50)?,
        clicks.sent,
        clicks.delays_ms.len(),
        clicks.late,
        repeated() - repeats
    );
    Ok(Measured {
        cpu_percent: (busy - idle) * 100.0 / f64::from(much.calls),
        memory_kb,
        setup_ms: percentile(setups, 95)?,
        ear_ms: percentile(clicks.delays_ms, 95)?,
        registers,
    })
}

async fn ours(much: Much, yard: &Yard, site: &Site) -> Result<Measured> {
    let weir = Weir::start(yard, &[*site]).await?;
    let users = weir.users()?;
    let measured = measure("Weir", much, yard, &users).await;
    let measured = measured.inspect_err(|_| eprintln!("{}", weir.tails()))?;
    weir.end().await?;
    Ok(measured)
}

async fn theirs(much: Much, yard: &Yard, site: &Site) -> Result<Measured> {
    let peer = Peer::start(yard).await?;
    let users = Peer::users(site);
    let measured = measure("peer", much, yard, &users).await;
    let measured = measured.inspect_err(|_| eprintln!("{}", peer.tails()))?;
    peer.end().await?;
    Ok(measured)
}

pub(crate) async fn run(much: Much, report: &Report) -> Result<()> {
    eprintln!("{NOTES}\n  {} calls, {:?} idle and under load each", much.calls, much.lasting);
    let site = Site {
        id: "R3",
        node: "r3",
        prefix: 5,
        class: "reservoir",
        telephones: much.calls * 2,
        tables: "",
        links: "",
    };
    let yard = Yard::open(1).await?;
    let we = ours(much, &yard, &site).await?;
    let peer = match theirs(much, &yard, &site).await {
        Ok(they) => Some((Peer::version().await?, they)),
        Err(error) => {
            eprintln!("  未测得 / NOT MEASURED, the peer: {error:#}");
            None
        }
    };
    for (name, unit, of) in FIGURES {
        let Some(ours) = of(&we) else {
            report.missing_if(&[name], Err(anyhow!("the node refused some, see above")));
            continue;
        };
        let they = peer.as_ref().and_then(|(peer, they)| Some((peer.clone(), of(they)?)));
        let figure = match they {
            None => Figure::alone(name, ours, unit),
            Some((peer, theirs)) => {
                let more = name == RATE;
                let beside = if more { Figure::more_is_better } else { Figure::less_is_better };
                beside(name.into(), unit, Both { peer, ours, theirs })
            }
        };
        report.figure(&figure).await?;
    }
    Ok(())
}
