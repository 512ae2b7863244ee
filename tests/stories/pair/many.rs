//! A busy site when the node that carries its calls dies: most talk, some are on hold, some
//! ring; a page sounds, and conferences span another site. Everybody's ledger is the judge: no
//! call may be lost, nobody hung up on twice, and afterwards both sides can hang up. How long
//! nothing was heard is judged in runs that judge timing. It refuses to count the silence of a
//! hold as a gap. `DEMO_BREAK` breaks something on purpose,
//! to show that the judge notices: `no-partner`, `slow-partner` or `another-page`.

use std::collections::BTreeMap;
use std::net::UdpSocket;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use weir_tests::people::{Dials, Does, Event, People, Person};
use weir_tests::wait::eventually_every;

use super::lan::{Lan, SHARED, address};
use super::rooms::{Rooms, Silences};
use super::site::{Pair, Parts};
use crate::between::now_ms;
use crate::calls::PATIENCE;

/// Unless `WEIR_PAIR_CALLS` says how many, as `make accept-pair` does.
const CALLS: usize = 24;
/// People on each side of the calls, each with a few of them.
const PEOPLE: usize = 40;
/// Who lets it ring.
const SLOW: &str = "5199";
/// One call after the other.
const EVERY_MS: u64 = 25;
/// Since all have called: how long those talk who are hung up on, hold and ring. The others hang
/// up when they are told to.
const TALKS_MS: u64 = 12_000;
const HELD_MS: u64 = 9_000;
const RINGS_MS: u64 = 10_000;
/// How long those calls talk that rang for a long time.
const SHORT_MS: u64 = 1_000;
const HOLDS_AT_MS: u64 = 500;
/// Between two looks at a ledger of everybody.
const LOOK: Duration = Duration::from_millis(250);
/// For 95 of 100 calls, and until the site's address answers again.
const BACK_WITHIN: Duration = Duration::from_secs(1);
/// Longest missing audio that nobody would call a gap.
const GAP_MS: u64 = 60;

/// How the node dies.
#[derive(Debug, Clone, Copy)]
pub(super) enum Death {
    /// It stands still and its cable is out: no error comes back from it.
    Frozen,
    /// `kill -9`.
    Killed,
}

pub(super) fn calls() -> Result<(usize, bool)> {
    match std::env::var("WEIR_PAIR_CALLS") {
        Ok(calls) => Ok((calls.parse().context("WEIR_PAIR_CALLS")?, true)),
        Err(_) => Ok((CALLS, false)),
    }
}

/// One side of a call, as its telephone saw it.
#[derive(Debug, Default)]
struct Leg {
    answered_ms: Option<u64>,
    /// It holds, or is held.
    held: bool,
    packets: u64,
    gap_ms: u64,
    /// Hung up by itself, and by the other side.
    byes: [usize; 2],
    wrong: Option<String>,
}

fn legs(people: &People) -> Result<BTreeMap<String, Leg>> {
    let mut legs: BTreeMap<String, Leg> = BTreeMap::new();
    for entry in people.entries()? {
        let Some(call_id) = entry.call_id else { continue };
        let leg = legs.entry(call_id).or_default();
        match entry.event {
            Event::Answered { .. } => leg.answered_ms = Some(entry.t_ms),
            Event::Held { .. }
            | Event::Reinvite { sends: false, .. }
            | Event::Reinvite { receives: false, .. } => leg.held = true,
            Event::Rtp(sound) => {
                (leg.packets, leg.gap_ms) = (sound.tally.packets, sound.tally.max_gap_ms);
            }
            Event::ByeOut { .. } => leg.byes[0] += 1,
            Event::ByeIn => leg.byes[1] += 1,
            wrong @ (Event::CallRefused(_) | Event::Refused { .. } | Event::Timeout { .. }) => {
                leg.wrong = Some(format!("{} saw {wrong:?}", entry.number));
            }
            _ => {}
        }
    }
    Ok(legs)
}

/// Everybody calls somebody: of twenty calls one rings, two are held.
fn people(pair: &mut Pair, calls: usize) -> Result<Vec<Person>> {
    let site = &mut pair.site;
    let mut account = |number: &str| site.account(number);
    let mut people = Vec::new();
    let slow = account(SLOW)?;
    let calling_ms = calls as u64 * EVERY_MS;
    let picks_up = Does::Answers { after_ms: calling_ms + RINGS_MS, stays_ms: None };
    people.push(Person::new(SLOW, &slow.password, slow.registrar, &[picks_up]).with_lines(calls));
    for nth in 0..PEOPLE {
        let (caller, callee) = (account(&format!("{}", 5101 + nth))?, 5151 + nth);
        // Half of them are hung up on, the others hang up.
        let stays_ms = (nth % 2 == 1).then_some(calling_ms + TALKS_MS);
        let mut one = Person::new(&caller.number, &caller.password, caller.registrar, &[]);
        one = one.with_lines(calls);
        if nth % 10 == 5 {
            // Who says nothing has nothing to hold.
            one = one.speaking(440);
        }
        for call in (nth..calls).step_by(PEOPLE) {
            let (rings, holds) = (call % 20 == 7, call % 10 == 5);
            one = one.dialling(Dials {
                to: if rings { SLOW.to_owned() } else { callee.to_string() },
                after_ms: call as u64 * EVERY_MS,
                talks_ms: rings.then_some(SHORT_MS),
                gives_up_ms: None,
                holds_at_ms: holds.then_some(HOLDS_AT_MS),
                held_ms: holds.then_some(calling_ms + HELD_MS),
            });
        }
        people.push(one);
        let callee = account(&callee.to_string())?;
        let does = [Does::Answers { after_ms: 100, stays_ms }];
        let other = Person::new(&callee.number, &callee.password, callee.registrar, &does);
        people.push(other.with_lines(calls));
    }
    Ok(people)
}

fn patience(calls: usize) -> Duration {
    PATIENCE + Duration::from_millis(calls as u64 * EVERY_MS)
}

/// Waits until all talk, hold or ring.
async fn all_there(people: &People, calls: usize) -> Result<()> {
    let talk = calls - (0..calls).filter(|call| call % 20 == 7).count();
    let held = (0..calls).filter(|call| call % 10 == 5).count();
    eventually_every(LOOK, "all calls are there", patience(calls), async || {
        let legs = legs(people)?;
        let up = legs.values().filter(|leg| leg.answered_ms.is_some()).count();
        let on_hold = legs.values().filter(|leg| leg.held).count();
        // Who rang for long may talk by now.
        let all = up >= 2 * talk && on_hold == 2 * held && legs.len() == 2 * calls;
        ensure!(all, "{up} answered, {on_hold} on hold, {} in all", legs.len());
        Ok(())
    })
    .await
}

/// Waits until all who have not hung up hear on.
async fn all_hear_on(people: &People) -> Result<()> {
    let before = legs(people)?;
    eventually_every(LOOK, "all who talk hear on", PATIENCE, async || {
        let now = legs(people)?;
        let deaf = before.iter().filter(|(call_id, leg)| {
            let talks = |leg: &Leg| leg.answered_ms.is_some() && !leg.held && leg.byes == [0, 0];
            let heard = |now: &Leg| !talks(now) || now.packets > leg.packets;
            talks(leg) && !now.get(*call_id).is_some_and(heard)
        });
        let deaf = deaf.count();
        ensure!(deaf == 0, "{deaf} hear nothing");
        Ok(())
    })
    .await
}

/// How long it takes from now on until the site's address answers.
async fn answers(lan: &Lan) -> Result<Duration> {
    let own = address("phones")?;
    let socket = lan.devices()?.enter(|| Ok(UdpSocket::bind((own, 0))?))?;
    socket.set_read_timeout(Some(Duration::from_millis(20)))?;
    let (began, local) = (Instant::now(), socket.local_addr()?);
    let asked = tokio::task::spawn_blocking(move || {
        let mut heard = [0; 2_048];
        for turn in 0.. {
            ensure!(began.elapsed() < PATIENCE, "{SHARED} does not answer");
            let options = format!(
                "OPTIONS sip:{SHARED} SIP/2.0\r\n\
                 Via: SIP/2.0/UDP {local};branch=z9hG4bKj{turn};rport\r\nMax-Forwards: 70\r\n\
                 From: <sip:judge@weir>;tag=j\r\nTo: <sip:{SHARED}>\r\n\
                 Call-ID: judge-{turn}\r\nCSeq: 1 OPTIONS\r\nContent-Length: 0\r\n\r\n"
            );
            // A cable that is out refuses it.
            let _lost = socket.send_to(options.as_bytes(), (SHARED, 5060));
            if socket.recv(&mut heard).is_ok() {
                break;
            }
        }
        Ok(began.elapsed())
    });
    asked.await?
}

/// What was seen beside what is asked, a line each.
struct Seen {
    death: Death,
    /// How often it was less.
    short: usize,
}

impl Seen {
    fn line(&mut self, met: bool, seen: &str, asked: &str) {
        let (death, less) = (self.death, if met { "" } else { "NOT MET: " });
        eprintln!("pair: {death:?}: {less}{seen} (asked: {asked})");
        self.short += usize::from(!met);
    }

    /// As [`Self::line`], of how long something took.
    fn timing(&mut self, in_time: bool, seen: &str, asked: &str) {
        self.line(in_time || !timing::is_judged(), seen, asked);
    }

    /// Times of silence, in order.
    fn silences(&mut self, who: &str, sorted_ms: &[u64]) {
        let at = |share: usize| sorted_ms.get(sorted_ms.len() * share / 100).copied();
        let (median, p95) = (at(50).unwrap_or_default(), at(95).unwrap_or(u64::MAX));
        let most = sorted_ms.last().copied().unwrap_or_default();
        let seen = format!(
            "{who}: nothing heard for {median} ms (median), {p95} ms (p95), {most} ms at most"
        );
        self.timing(u128::from(p95) <= BACK_WITHIN.as_millis(), &seen, "1 s (p95)");
    }

    fn calls(&mut self, calls: usize, legs: &BTreeMap<String, Leg>) {
        let wrong: Vec<&String> = legs.values().filter_map(|leg| leg.wrong.as_ref()).collect();
        let otherwise = legs.values().filter(|leg| leg.byes[0] + leg.byes[1] != 1).count();
        // Where nobody hung up, the node did: that call was lost.
        let by_people: usize = legs.values().map(|leg| leg.byes[0]).sum();
        let lost = calls.saturating_sub(by_people);
        let seen = format!(
            "{calls} calls, {} telephones in them: {} went wrong {wrong:?}, {lost} were lost, \
             {otherwise} telephones did not see one BYE",
            legs.len(),
            wrong.len()
        );
        let whole = legs.len() == 2 * calls && by_people == calls;
        let met = whole && wrong.is_empty() && otherwise == 0;
        self.line(met, &seen, "none lost, one BYE each");
        let talked = legs.values().filter(|leg| !leg.held);
        let mut gaps: Vec<u64> = talked.map(|leg| leg.gap_ms).collect();
        gaps.sort_unstable();
        self.silences("who talked", &gaps);
    }

    async fn page(&mut self, pair: &mut Pair, run: &str, died_ms: u64) -> Result<()> {
        let repeated = pair.paged_again(run).await;
        let calls = pair.speakers.calls()?;
        let again = calls.iter().filter_map(|call| call.sounded_ms).max().unwrap_or_default();
        let after_ms = again.saturating_sub(died_ms);
        let seen = match &repeated {
            Ok(()) => format!("the page: repeated once, marked, sounds again after {after_ms} ms"),
            Err(error) => format!("the page: {error:#}"),
        };
        self.line(repeated.is_ok(), &seen, "repeated once, marked, heard whole");
        Ok(())
    }

    async fn rooms(&mut self, rooms: &Rooms, died_ms: u64) -> Result<()> {
        let Silences { own, across, other } = rooms.went_on(died_ms, now_ms()?).await?;
        self.silences("conferences, two at this site", &own);
        self.silences("conferences, one at each site", &across);
        let most = other.last().copied().unwrap_or(u64::MAX);
        let seen =
            format!("conferences, two at the other site: nothing heard for {most} ms at most");
        self.timing(most <= GAP_MS, &seen, "no gap over 60 ms");
        Ok(())
    }
}

/// The serving node dies; how long it takes until the site's address answers again.
async fn dies(pair: &mut Pair, death: Death, parts: Parts, broken: &str) -> Result<Duration> {
    let Parts { serving, standby } = parts;
    match broken {
        "no-partner" => pair.kill(standby)?,
        "slow-partner" => pair.freeze(standby).await?,
        _ => {}
    }
    match death {
        Death::Frozen => pair.freeze(serving).await?,
        Death::Killed => pair.kill(serving)?,
    }
    if broken == "slow-partner" {
        let began = Instant::now();
        eventually_every(LOOK, "the partner has slept", PATIENCE, async || {
            ensure!(began.elapsed() > 2 * BACK_WITHIN);
            Ok(())
        })
        .await?;
        pair.thaw(standby).await?;
        return Ok(answers(&pair.lan).await? + began.elapsed());
    }
    answers(&pair.lan).await
}

/// Kills the node that carries a busy site's calls, and checks that no call is lost.
pub(super) async fn outlive(death: Death, calls: usize) -> Result<()> {
    let mut pair = Pair::open().await?;
    let rooms = Rooms::open(&mut pair).await?;
    let everybody = people(&mut pair, calls)?;
    let folder = pair.site.folder("people");
    let start = || People::start(&folder, &everybody, &[], 7);
    let people = pair.lan.devices()?.enter(start)?;
    all_there(&people, calls).await?;

    let broken = std::env::var("DEMO_BREAK").unwrap_or_default();
    let parts = pair.settled().await?;
    let run = pair.page(parts.serving).await?;
    pair.sounds().await?;
    let died_ms = now_ms()?;
    let back = dies(&mut pair, death, parts, &broken).await?;
    pair.takes_over(parts.standby).await?;
    if broken == "another-page" {
        let words = ["page", "5401", "--audio", "aud-red", "--mode", "real"];
        let words = [&words[..], &["--as", "lin.guodong"]].concat();
        pair.site.cluster.ask(parts.standby, &words).await?.ended_with(0)?;
    }
    let hear = all_hear_on(&people).await;
    people.hang_up().await?;
    let patience = patience(calls) + Duration::from_millis(TALKS_MS + RINGS_MS);
    let ended = eventually_every(LOOK, "everybody has hung up", patience, async || {
        let legs = legs(&people)?;
        let left = legs.values().filter(|leg| leg.byes == [0, 0] && leg.wrong.is_none()).count();
        ensure!(left == 0, "{left} have not");
        Ok(())
    })
    .await;

    let mut seen = Seen { death, short: 0 };
    if let Err(error) = hear {
        seen.line(false, &format!("{error:#}"), "sound after the death");
    }
    if let Err(error) = ended {
        seen.line(false, &format!("{error:#}"), "BYE both ways");
    }
    let words = format!("signalling: the site's address answers after {back:?}");
    seen.timing(back <= BACK_WITHIN, &words, "1 s");
    seen.calls(calls, &legs(&people)?);
    seen.page(&mut pair, &run, died_ms).await?;
    seen.rooms(&rooms, died_ms).await?;
    rooms.end(&mut pair).await?;
    pair.site.is_quiet().await?;
    drop(people);
    ensure!(seen.short == 0, "{death:?}: {} lines say NOT MET", seen.short);
    pair.end()
}
