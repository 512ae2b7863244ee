//! Talk groups on a real node: from a telephone's key to the voice at another, and how many
//! listeners a core serves. It refuses a figure when a listener did not hear the speaker.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use tokio::time::{MissedTickBehavior, interval};
use weir_tests::load::phones::Phones;
use weir_tests::load::sip::User;
use weir_tests::load::sound::{Post, Sound};
use weir_tests::phones::Account;
use weir_tests::radio::{Radio, RadioEvent};
use weir_tests::wait::eventually_every;

use crate::plans::float;
use crate::report::{Figure, Report};
use crate::servers::{Site, Weir, sip};
use crate::settings::number;
use crate::voice::{Much, heard, pass, port};
use crate::voice_relay::{SETTLES, percentile};
use crate::yard::{Meter, SOURCES, Yard, source};

pub(crate) const PRESS: &str = "voice.talk.press_to_audio.p95";
pub(crate) const LISTENERS: &str = "voice.talk.listeners";
const NOTES: &str = "\
press to audio: a telephone sends its key `*` (RFC 4733) and begins to speak in the same 20 ms;
  until the first voiced packet arrives at another telephone, whose own buffer is not in it.
listeners: telephones that dialled one open group and send G.711 all the time, as telephones do;
  one more speaks. Listeners by cores used (as for relay, idle run without calls subtracted).";
const GROUP: &str = "5000";
const DIRECTORY: &str = "[[talk_group]]\nnumber = \"5000\"\nname = \"巡堤\"\nsites = [\"R3\"]\n\
                         members = [\"5101\", \"5102\"]\ntalk_time_max_s = 300\nopen = true\n";
const WAIT_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(500);
const DIAL_INTERVAL: Duration = Duration::from_millis(20);
/// The least share of the packets due that a listener must receive.
const HEARD_SHARE_MIN: f64 = 0.995;
/// The least share of a listener's frames that are voiced. Three quarters of the speaker's are.
const VOICED_SHARE_MIN: f64 = 0.65;

async fn start(yard: &Yard, telephones: u32) -> Result<(Weir, Vec<User>)> {
    let class = "reservoir";
    let site = Site { id: "R3", node: "r3", prefix: 5, class, telephones, tables: "", links: "" };
    let weir = Weir::start(yard, &[site]).await?;
    weir.apply(DIRECTORY).await?;
    let users = weir.users()?;
    Ok((weir, users))
}

/// A telephone with keys that has dialled the group.
async fn member(folder: &tempfile::TempDir, user: &User) -> Result<Radio> {
    let account = Account::new(&user.number, &user.password, sip(0));
    let radio = Radio::start(folder.path(), &account, &format!("--ip {}", source(0, user.place)))?;
    let has = |event: RadioEvent| move |events: &[RadioEvent]| events.contains(&event);
    radio.until(0, "registers", WAIT_TIMEOUT, has(RadioEvent::Registered)).await?;
    radio.send(&format!("dial {GROUP}"))?;
    radio.until(0, "is in the group", WAIT_TIMEOUT, has(RadioEvent::Connected)).await?;
    Ok(radio)
}

fn times_ms(radio: &Radio, event: &RadioEvent) -> Result<Vec<u64>> {
    Ok(radio.entries()?.iter().filter(|one| one.event == *event).map(|one| one.t_ms).collect())
}

pub(crate) async fn press_to_audio(report: &Report) -> Result<()> {
    eprintln!("{NOTES}");
    let (yard, folder) = (Yard::open(1).await?, tempfile::tempdir()?);
    let (weir, users) = start(&yard, 2).await?;
    let (speaker, listener) =
        (member(&folder, &users[0]).await?, member(&folder, &users[1]).await?);
    pass(SETTLES).await;
    let mut delays_ms = Vec::new();
    for _ in 0..number("BENCH_TALK_PRESSES", 40, 1_000)? {
        speaker.perform("key *, say 1, key #, pause 700", WAIT_TIMEOUT).await?;
        let pressed_ms = times_ms(&speaker, &RadioEvent::KeySent { key: '*' })?.pop();
        let pressed_ms = pressed_ms.context("no key was sent")?;
        let sounds_ms = times_ms(&listener, &RadioEvent::Sound)?;
        let heard_ms = sounds_ms.into_iter().find(|at_ms| *at_ms >= pressed_ms);
        delays_ms.push(float(heard_ms.context("a press was not heard")? - pressed_ms));
    }
    let events = listener.events(0)?;
    let whole = events.iter().filter(|event| matches!(event, RadioEvent::Syllable { .. })).count();
    ensure!(whole == delays_ms.len(), "of {} first syllables {whole} were heard", delays_ms.len());
    eprintln!("  {whole} presses: {} ms in the middle", percentile(delays_ms.clone(), 50)?);
    weir.end().await?;
    report.figure(&Figure::alone(PRESS, percentile(delays_ms, 95)?, "ms")).await
}

pub(crate) async fn listeners(much: Much, report: &Report) -> Result<()> {
    let count = number("BENCH_TALK_LISTENERS", 400, 880)?;
    // The speaker has one turn.
    let lasting = much.lasting.min(Duration::from_secs(240));
    let (yard, folder) = (Yard::open(1).await?, tempfile::tempdir()?);
    let (weir, users) = start(&yard, count + 1).await?;
    let (first, users) = users.split_first().context("no telephones")?;
    let post = |user: &User| Ok(Arc::new(Post::new(source(0, user.place), port(user.place)?)?));
    let posts: Vec<Arc<Post>> = users.iter().map(post).collect::<Result<_>>()?;
    let numbers: HashMap<_, _> =
        users.iter().map(|one| one.number.clone()).zip(posts.clone()).collect();
    let addresses: Vec<_> = (0..usize::from(SOURCES)).map(|nth| source(0, nth)).collect();
    let phones = Phones::new(&addresses, sip(0), Arc::new(numbers)).await?;
    let sound = Sound::start(posts.clone(), 0)?;
    let register = async || phones.register(users, 16).await;
    eventually_every(POLL_INTERVAL, "everybody is registered", WAIT_TIMEOUT, register).await?;
    pass(SETTLES).await;
    let meter = Meter::begin(&yard.servers)?;
    pass(lasting).await;
    let idle = meter.cores()?;

    let (mut ticks, mut calls) = (interval(DIAL_INTERVAL), Vec::new());
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    for user in users {
        ticks.tick().await;
        calls.push(phones.call(user, GROUP).await?);
    }
    let speaker = member(&folder, first).await?;
    speaker.send("key *, say 1000")?;
    pass(SETTLES).await;
    let voiced_before: Vec<u64> = posts.iter().map(|post| post.voiced()).collect();
    let (meter, before) = (Meter::begin(&yard.servers)?, sound.count());
    pass(lasting).await;
    let (busy, packets) = (meter.cores()?, sound.count().since(before));
    let voiced = posts.iter().zip(voiced_before).map(|(post, before)| post.voiced() - before);
    let voiced_share = float(voiced.min().unwrap_or(0)) / (lasting.as_secs_f64() * 50.0);
    eprintln!(
        "  {count} listeners: idle {:.2} % of a core, with a speaker {:.2} %; {} packets sent, {} \
         heard; the least voiced share {voiced_share:.2}",
        idle * 100.0,
        busy * 100.0,
        packets.sent,
        packets.heard
    );
    heard(packets.sent, packets.heard, HEARD_SHARE_MIN)?;
    // The listeners' own sound has no pauses, so all frames would be voiced if it got through.
    ensure!((VOICED_SHARE_MIN..0.9).contains(&voiced_share), "not all heard the speaker alone");
    drop(sound);
    weir.end().await?;
    let listeners = (f64::from(count) / (busy - idle)).round();
    report.figure(&Figure::alone(LISTENERS, listeners, "listeners a core")).await
}
