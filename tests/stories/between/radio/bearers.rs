//! Every kind of bearer in one group, the noise of short wave, and a radio that is called directly.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_fakes::syllables::{Syllable, recognize};
use weir_tests::radio::RadioEvent;
use weir_tests::wait::eventually_every;

use super::{
    GROUP, GUARD_PAUSE, HQ, LOOK, Member, Net, PATIENCE, R3, R5, SATELLITE, SYLLABLES, Site, group,
    list, now_ms, numbers, radio, row, rtp_radio, short_wave, spelled, telephone,
};
use crate::between::recording::{export, found};
use crate::between::supervision::journal_says;

const VOX: Member = radio(
    "1191",
    "--keying voice --pcmu",
    "keying = \"voice\"\nreceive_detection = \"level\"\nguard_ms = 800",
);
const DTMF: Member = radio(
    "5190",
    "--keying dtmf --receive squelch",
    "keying = \"dtmf\"\nreceive_detection = \"squelch\"\nguard_ms = 800",
);
const SHORT_WAVE: Member = short_wave("7190");
const ALL: [Member; 8] = [
    telephone("1101"),
    rtp_radio("1190"),
    VOX,
    DTMF,
    rtp_radio("5191").with("--keying rtp --receive rtp-frozen"),
    SATELLITE,
    SHORT_WAVE,
    telephone("7101"),
];

/// Waits until the sites' journals together have so many turns.
async fn journals_have_turns(net: &mut Net, sites: &[Site], count: usize) -> Result<()> {
    eventually_every(LOOK, "each turn is written", PATIENCE, async || {
        let mut written = 0;
        for site in sites {
            written += net.records(site, "talk_turn.ended").await?;
        }
        ensure!(written == count, "{written} of {count} are");
        Ok(())
    })
    .await
}

/// Each speaks once, and the gateway whose timestamps stand still a second time. Echoes, squelch
/// tails and noise take no turn.
#[tokio::test(flavor = "multi_thread")]
async fn all_bearers_of_a_group_hear_the_speaker_and_nobody_else() -> Result<()> {
    let (sites, all) = ([HQ, R3, R5], numbers(&ALL));
    let mut net = Net::open(&sites, &ALL, &group(GROUP, &sites, &ALL, "")).await?;
    net.radio(SHORT_WAVE.number)?.send("noise on")?;
    net.order(&HQ, &format!("talk call {GROUP}")).await?;
    net.listen(GROUP, &all).await?;
    let is_dialled =
        |event: &RadioEvent| matches!(event, RadioEvent::Called { to, .. } if to == "17400000001");
    let events = net.radio(SATELLITE.number)?.events(0)?;
    ensure!(events.iter().any(is_dialled), "the satellite telephone was not dialled: {events:?}");

    for speaker in all.iter().chain(&["5191"]) {
        let since_ms = now_ms()?;
        net.turn(speaker, &all).await?;
        if *speaker == SATELLITE.number {
            let events = net.radio("1101")?.events(since_ms)?;
            let dropouts = events.iter().filter(|event| **event == RadioEvent::Dropout).count();
            timing::at_most("dropouts in the speech of a satellite telephone", dropouts, 2);
        }
    }
    net.nothing_between_turns().await?;
    journals_have_turns(&mut net, &sites, all.len() + 1).await?;
    let shown = net.listen(GROUP, &all).await?;
    let cost_fen =
        row(&shown["members"], SATELLITE.number)["cost_fen"].as_u64().unwrap_or_default();
    ensure!(cost_fen > 0 && cost_fen.is_multiple_of(160), "{shown}");
    net.sites.end()
}

/// 20 s; `WEIR_LONG_NOISE=1` makes it half an hour, or `NOISE_SECONDS`.
fn noise_duration() -> Result<Duration> {
    if std::env::var("WEIR_LONG_NOISE").unwrap_or_default().is_empty() {
        return Ok(Duration::from_secs(20));
    }
    let seconds = std::env::var("NOISE_SECONDS").map_or(Ok(1_800), |text| text.parse());
    Ok(Duration::from_secs(seconds.context("NOISE_SECONDS is not a number")?))
}

#[tokio::test(flavor = "multi_thread")]
async fn noise_on_one_channel_disturbs_nobody_and_speech_gets_through_it() -> Result<()> {
    let noisy = short_wave("1192");
    let members = [telephone("1101"), rtp_radio("1190"), VOX, noisy];
    let all = numbers(&members);
    let mut net = Net::open(&[HQ], &members, &group(GROUP, &[HQ], &members, "")).await?;
    net.dial(&["1101"], GROUP).await?;
    net.listen(GROUP, &all).await?;
    net.perform("1101", GUARD_PAUSE).await?;

    let (since_ms, half) = (now_ms()?, noise_duration()? / 2);
    for kind in ["on", "whistle"] {
        let commands = format!("noise {kind}, pause {}", half.as_millis());
        net.radio(noisy.number)?.perform(&commands, half + PATIENCE).await?;
    }
    for number in &all {
        let mut entries = net.radio(number)?.entries()?;
        entries.retain(|entry| {
            let is_own = matches!(entry.event, RadioEvent::Registered | RadioEvent::Mark { .. });
            entry.t_ms >= since_ms && !is_own
        });
        ensure!(entries.is_empty(), "{number} was disturbed after {since_ms}: {entries:?}");
    }
    println!("radio: {:?} of noise keyed no transmitter and reached no ear", half * 2);

    for speaker in [noisy.number, "1101", noisy.number] {
        net.turn(speaker, &all).await?;
    }
    net.nothing_between_turns().await?;
    journals_have_turns(&mut net, &[HQ], 3).await?;
    net.sites.end()
}

fn selcall(events: &[RadioEvent]) -> String {
    let digit = |event: &RadioEvent| match event {
        RadioEvent::Selcall { digit } => Some(char::from(b'0' + digit)),
        _ => None,
    };
    events.iter().filter_map(digit).collect()
}

/// The only recording that names this number has a whole turn of each speaker.
async fn is_recorded(net: &mut Net, number: &str, speakers: &[&str]) -> Result<()> {
    let is_saved = |one: &Value| one["state"] == "saved";
    let recording = found(&mut net.sites, &HQ, number, "it is saved", is_saved).await?;
    let exported = export(&mut net.sites, &HQ, &recording).await?;
    let heard = [exported.left, exported.right].map(|wave| {
        let step = usize::try_from(wave.rate / 8_000).unwrap_or(1);
        recognize(&wave.samples.into_iter().step_by(step).collect::<Vec<_>>())
    });
    let heard = heard.concat();
    for speaker in speakers {
        let voice = net.device(speaker)?.voice;
        let said: Vec<_> = (0..SYLLABLES).map(|index| Syllable::nth(voice, index)).collect();
        let has_it = heard.windows(SYLLABLES).any(|run| run == said);
        ensure!(has_it, "the recording has [{}], without [{}]", spelled(&heard), spelled(&said));
    }
    Ok(())
}

/// The caller's voice keys the transmitter. Only the first turn has the selective call.
#[tokio::test(flavor = "multi_thread")]
async fn a_telephone_calls_a_radio_with_its_selective_call_on_the_record() -> Result<()> {
    let ccir = radio("1190", "--keying rtp --receive rtp", "guard_ms = 800\nselcall = \"12335\"");
    let zvei = radio(
        "1191",
        "--keying rtp --receive rtp --zvei",
        "guard_ms = 800\nselcall = \"90817\"\nselcall_tones = \"zvei\"",
    );
    let policy = "[[recording]]\nsite = \"HQ\"\nnumbers = [\"1190\"]\n";
    let mut net = Net::open(&[HQ], &[telephone("1101"), ccir, zvei], policy).await?;
    let say = format!("say {SYLLABLES}");
    for (number, code, speakers) in
        [("1190", "12335", &["1101", "1190", "1101"][..]), ("1191", "90817", &["1101"])]
    {
        let since_ms = now_ms()?;
        net.dial(&["1101"], number).await?;
        for speaker in speakers {
            net.turn_by(speaker, &say, &["1101", number]).await?;
        }
        let sent = selcall(&net.radio(number)?.events(since_ms)?);
        ensure!(sent == code, "{number} sent the selective call {sent:?}");
        net.radio("1101")?.send("hang-up")?;
        net.has(number, since_ms, &RadioEvent::Ended).await?;
    }
    net.nothing_between_turns().await?;
    is_recorded(&mut net, "1190", &["1101", "1190"]).await?;
    let has_call = |found: &Value| !list(&found["lines"]).is_empty();
    net.shows(&HQ, "journal search 1190", has_call).await?;
    net.sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn the_turns_of_a_group_are_recorded_and_in_the_journal() -> Result<()> {
    let members = [telephone("1101"), rtp_radio("1190")];
    let policy = format!("[[recording]]\nsite = \"HQ\"\nnumbers = [{GROUP:?}]\n");
    let (all, directory) = (numbers(&members), policy + &group(GROUP, &[HQ], &members, ""));
    let mut net = Net::open(&[HQ], &members, &directory).await?;
    net.dial(&["1101"], GROUP).await?;
    net.listen(GROUP, &all).await?;
    for speaker in &all {
        net.turn(speaker, &all).await?;
    }
    net.radio("1101")?.send("hang-up")?;
    journals_have_turns(&mut net, &[HQ], 2).await?;
    journal_says(&mut net.sites, &HQ, &["电台1190", "hq.a"]).await?;
    // A recording waits half a minute for another turn.
    net.perform("1190", "pause 15000").await?;
    is_recorded(&mut net, GROUP, &all).await?;
    net.sites.end()
}

/// The telephone's endless RTP must not keep the transmitter on.
#[tokio::test(flavor = "multi_thread")]
async fn a_radio_calls_a_telephone_and_is_keyed_only_by_its_voice() -> Result<()> {
    let members = [telephone("1101"), rtp_radio("1190")];
    let mut net = Net::open(&[HQ], &members, "").await?;
    let since_ms = now_ms()?;
    net.dial(&["1190"], "1101").await?;
    for speaker in ["1190", "1101", "1190"] {
        net.turn_by(speaker, &format!("say {SYLLABLES}"), &numbers(&members)).await?;
    }
    net.nothing_between_turns().await?;
    net.radio("1101")?.send("hang-up")?;
    net.has("1190", since_ms, &RadioEvent::Ended).await?;
    net.sites.end()
}
