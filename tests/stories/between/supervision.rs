//! A dispatcher listens to a call, speaks into it, takes it over and releases it, as far as the
//! table lets him; in emergency mode urgent calls go first. Who hears which tone is the judge.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, ensure};
use weir_tests::exported::Exported;
use weir_tests::people::{Dials, People, Trunk};
use weir_tests::phones::{Answers, Baresip, Codec};
use weir_tests::wait::eventually_every;

use super::Speaker;
use super::basin::{all_hear, people as directory};
use super::recording::{ANSWERS, export, found, is_saved, talk};
use super::sites::{COMMANDER, HQ, LOOK, PATIENCE, R3, R5, Site, Sites};
use crate::calls::hears;

const CALLER: Speaker = ("r3.a", "5101", 1_000);
const CALLED: Speaker = ("r3.c", "5103", 1_550);
/// What every baresip plays.
const DESK_HZ: u32 = 440;
const RIGHTS: &str = r#"
[[person]]
id = "chen.jing"
name = "陈静"
roles = [{ role = "dispatcher", sites = "all" }]

[[person]]
id = "li.qingsong"
name = "李青松"
roles = [{ role = "site_duty", sites = ["R3"] }]

[[extension]]
number = "1001"
site = "HQ"
kind = "desk_phone"
owner = "chen.jing"

[[extension]]
number = "5001"
site = "R3"
kind = "desk_phone"
owner = "li.qingsong"

[[supervision]]
id = "dispatchers"
role = "dispatcher"
verbs = ["listen", "whisper", "barge_in", "take_over"]
targets = ["others"]

[[supervision]]
id = "duty"
role = "site_duty"
verbs = ["release"]
targets = ["others"]
announce = ["release"]

[[trunk]]
number = "5290"
site = "R3"
calls_max = 2
reserved = 1
"#;

pub(super) async fn desk(sites: &mut Sites, number: &str) -> Result<Baresip> {
    let (account, folder) = (sites.account(number)?, sites.folder(number));
    let mut phone = Baresip::start(&folder, &account, Answers::ByHand, Codec::Pcma).await?;
    phone.registered(PATIENCE).await?;
    Ok(phone)
}

async fn is_refused(phone: &mut Baresip, dialled: &str, code: &str) -> Result<()> {
    phone.dial(dialled)?;
    let why = phone.over(PATIENCE).await?;
    ensure!(why.contains(code), "dialling {dialled}, {} was told {why}", phone.number);
    Ok(())
}

async fn they_hear(people: &People, what: &str, [caller, called]: [&[u32]; 2]) -> Result<()> {
    let set = |tones: &[u32]| tones.iter().copied().collect::<BTreeSet<u32>>();
    let expected = BTreeMap::from([(CALLER.1.into(), set(caller)), (CALLED.1.into(), set(called))]);
    all_hear(people, what, PATIENCE, &expected).await
}

pub(super) async fn journal_says(sites: &mut Sites, site: &Site, sentences: &[&str]) -> Result<()> {
    eventually_every(LOOK, "the journal says it", PATIENCE, async || {
        let facts =
            sites.json(site.node, &["journal", "tail", "--limit", "200"]).await?.to_string();
        let missing = sentences.iter().find(|one| !facts.contains(**one));
        ensure!(missing.is_none(), "{missing:?} is not in {facts}");
        Ok(())
    })
    .await
}

/// For how long a telephone has heard a tone beside others, by tenths of a second.
fn heard_s(phone: &Baresip, hz: u32) -> Result<f64> {
    let waves = phone.heard()?;
    let wave = waves.last().context("no sound yet")?;
    let tenths = wave.samples.chunks_exact(wave.rate as usize / 10);
    let shares = tenths.map(|tenth| weir_tests::hearing::tone(tenth, wave.rate, hz.into()).ratio);
    Ok(shares.filter(|share| *share > 0.3).count() as f64 / 10.0)
}

/// For how long it has heard sound that is not the other telephone's tone.
fn speech_s(phone: &Baresip) -> Result<f64> {
    let waves = phone.heard()?;
    let wave = waves.last().context("no sound yet")?;
    let is_speech = |tenth: &&[i16]| {
        tenth.iter().any(|sample| sample.unsigned_abs() > 1_000)
            && weir_tests::hearing::tone(tenth, wave.rate, DESK_HZ.into()).ratio < 0.1
    };
    Ok(wave.samples.chunks_exact(wave.rate as usize / 10).filter(is_speech).count() as f64 / 10.0)
}

async fn call_of(sites: &mut Sites, site: &Site, dialled: &str) -> Result<String> {
    let calls = sites.json(site.node, &["call", "list"]).await?;
    let call = calls.as_array().into_iter().flatten().find(|call| call["dialled"] == dialled);
    Ok(call.and_then(|call| call["id"].as_str()).with_context(|| format!("{calls}"))?.to_owned())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_dispatcher_listens_speaks_and_takes_over_as_far_as_he_may() -> Result<()> {
    let policy = "[[recording]]\nsite = \"R3\"\nnumbers = [\"5103\"]\n";
    let mut sites = Sites::open(&[HQ, R3], &(directory()? + RIGHTS + policy)).await?;
    let (mut dispatcher, mut duty) =
        (desk(&mut sites, "1001").await?, desk(&mut sites, "5001").await?);
    let mut clerk = desk(&mut sites, "5102").await?;
    is_refused(&mut dispatcher, "*315101", "404").await?;
    let cast = [
        sites.person(CALLER.1, &[])?.speaking(CALLER.2).dialling(Dials::to(CALLED.1)),
        sites.person(CALLED.1, ANSWERS)?.speaking(CALLED.2),
    ];
    let people = sites.gather("people", &cast, &[DESK_HZ]).await?;
    talk(&people, &[CALLER, CALLED], 0).await?;
    let call = call_of(&mut sites, &R3, CALLED.1).await?;
    let said = sites.cluster.ask(R3.node, &["call", "end", &call, "--as", "chen.jing"]).await?;
    ensure!(said.code != Some(0) && said.err.contains("you may not release"), "{}", said.err);
    journal_says(&mut sites, &R3, &["陈静 (API) may not release the call of 5101"]).await?;
    is_refused(&mut clerk, "*315101", "403").await?;
    is_refused(&mut duty, "*335101", "403").await?;

    dispatcher.dial("*315103")?;
    dispatcher.talks(PATIENCE).await?;
    hears("the dispatcher hears the caller", 1.5, || heard_s(&dispatcher, CALLER.2)).await?;
    hears("the dispatcher hears the other", 1.5, || heard_s(&dispatcher, CALLED.2)).await?;
    they_hear(&people, "nobody hears who listens", [&[CALLED.2], &[CALLER.2]]).await?;
    dispatcher.press('2')?;
    they_hear(&people, "one hears who whispers", [&[CALLED.2], &[CALLER.2, DESK_HZ]]).await?;
    dispatcher.press('3')?;
    they_hear(&people, "both hear who barges in", [&[CALLED.2, DESK_HZ], &[CALLER.2, DESK_HZ]])
        .await?;
    dispatcher.press('5')?;
    journal_says(&mut sites, &R3, &["陈静 (1001) may not release the call of 5103"]).await?;
    dispatcher.press('4')?;
    people.over(CALLED.1, PATIENCE).await?;
    let only_him = BTreeMap::from([(CALLER.1.to_owned(), BTreeSet::from([DESK_HZ]))]);
    all_hear(&people, "the caller talks to the dispatcher", PATIENCE, &only_him).await?;
    hears("the dispatcher", heard_s(&dispatcher, CALLER.2)? + 1.0, || {
        heard_s(&dispatcher, CALLER.2)
    })
    .await?;
    // Now a dispatcher is in the call, who stands above the duty officer.
    is_refused(&mut duty, "*355101", "403").await?;
    dispatcher.hang_up()?;

    let said = ["(5102) may not listen to", "allowed to whisper in the call of 5103, unannounced"];
    journal_says(&mut sites, &R3, &[said[0], said[1], "allowed to take over"]).await?;
    // The call, the whisper, the barge-in, and both sites after he has taken over.
    let recording = found(&mut sites, &R3, "陈静", "his words are recorded", is_saved(5)).await?;
    let exported = export(&mut sites, &R3, &recording).await?;
    ensure!(exported.seconds_of(CALLER.2)[0] >= 2.0, "the caller is not alone on the left");
    let file = sites.folder("of-caller.tar");
    let id = recording["id"].as_str().context("no id")?;
    let words = ["recording", "export", id, &file.to_string_lossy(), "--as", CALLER.0];
    sites.cluster.ask(R3.node, &words).await?.ended_with(0)?;
    let (of_caller, whisper) = (Exported::unpack(&file).await?, &recording["parts"][1]["sha256"]);
    let has_whisper = |one: &Exported| one.hashes.iter().any(|hash| whisper == hash);
    ensure!(has_whisper(&exported) && !has_whisper(&of_caller), "the caller hears the whisper");
    ensure!(of_caller.hashes.len() == 4, "the caller lacks what he has heard");
    let alarms = sites.json(R3.node, &["alarm", "list"]).await?;
    ensure!(alarms["alarms"][0].is_null(), "{alarms}");
    sites.end()
}

/// A line of two channels, of which one is reserved.
#[tokio::test(flavor = "multi_thread")]
async fn in_emergency_mode_urgent_calls_go_first_and_all_are_recorded() -> Result<()> {
    const MOBILES: [&str; 3] = ["13900000001", "13900000002", "13900000003"];
    let mut sites = Sites::open(&[HQ, R3], &(directory()? + RIGHTS)).await?;
    let account = sites.account("5290")?;
    let line = Trunk::new("5290", &account.password, account.registrar, 8);
    let line = MOBILES.iter().fold(line, |line, mobile| line.with(mobile, ANSWERS));
    let mut outside = People::start(&sites.folder("outside"), &[], &[line], 11)?;
    outside.all_registered(PATIENCE).await?;
    let (mut first, mut second) =
        (desk(&mut sites, "5101").await?, desk(&mut sites, "5102").await?);
    let mut duty = desk(&mut sites, "5001").await?;
    for (phone, mobile) in [(&mut first, MOBILES[0]), (&mut second, MOBILES[1])] {
        phone.dial(mobile)?;
        phone.talks(PATIENCE).await?;
    }

    // The site is cut off, and has no majority.
    sites.cluster.node(HQ.node)?.kill()?;
    sites.json(R3.node, &["emergency", "on", R3.id, "--as", "li.qingsong"]).await?;
    duty.dial(MOBILES[2])?;
    duty.talks(PATIENCE).await?;
    second.over(PATIENCE).await?;
    outside.over(MOBILES[1], PATIENCE).await?;
    ensure!(first.in_call(), "the older office call was given up too");
    let calls = sites.json(R3.node, &["call", "list"]).await?;
    ensure!(calls[0]["recorded"] == true && calls[1]["recorded"] == true, "{calls}");
    duty.hang_up()?;
    outside.over(MOBILES[2], PATIENCE).await?;
    is_refused(&mut second, MOBILES[1], "503").await?;
    journal_says(&mut sites, &R3, &["李青松 (5001) takes the outside line of 5102"]).await?;

    duty.dial("*355101")?;
    first.over(PATIENCE).await?;
    journal_says(&mut sites, &R3, &["allowed to release the call of 5101, announced"]).await?;

    outside.over(MOBILES[0], PATIENCE).await?;
    first.forget();
    second.forget();
    second.dial("5101")?;
    first.called(PATIENCE).await?;
    first.answer()?;
    second.talks(PATIENCE).await?;
    let call = call_of(&mut sites, &R3, "5101").await?;
    sites.json(R3.node, &["call", "end", &call, "--as", "li.qingsong"]).await?;
    first.over(PATIENCE).await?;
    journal_says(&mut sites, &R3, &["(API) is allowed to release the call of 5102, announced"])
        .await?;

    // It outlives the node, and headquarters turns it off when it is back.
    sites.cluster.node(R3.node)?.kill()?;
    for site in [R3, HQ] {
        sites.cluster.node(site.node)?.start().await?;
    }
    for (site, count) in [(R3, 1), (HQ, 1), (R3, 0)] {
        if count == 0 {
            sites.json(HQ.node, &["emergency", "off", R3.id, "--as", COMMANDER]).await?;
        }
        eventually_every(LOOK, &format!("{} knows of {count}", site.id), PATIENCE, async || {
            let on = sites.json(site.node, &["emergency", "list"]).await?;
            ensure!(on["sites"].as_array().map(Vec::len) == Some(count), "{on}");
            Ok(())
        })
        .await?;
    }
    sites.end()
}

/// The dispatcher calls in from headquarters; it is the far end of the link that is full.
#[tokio::test(flavor = "multi_thread")]
async fn an_urgent_call_takes_the_satellite_and_the_others_hear_why() -> Result<()> {
    let mut sites = Sites::open(&[HQ, R5.narrow()], &(directory()? + RIGHTS)).await?;
    let (mut dispatcher, mut wanted) =
        (desk(&mut sites, "1001").await?, desk(&mut sites, "7102").await?);
    let (mut clerk, mut colleague) =
        (desk(&mut sites, "7101").await?, desk(&mut sites, "1101").await?);
    clerk.dial("1101")?;
    colleague.called(PATIENCE).await?;
    colleague.answer()?;
    clerk.talks(PATIENCE).await?;
    is_refused(&mut dispatcher, "7102", "503").await?;

    sites.json(R5.node, &["emergency", "on", R5.id, "--as", COMMANDER]).await?;
    let before = [speech_s(&clerk)?, speech_s(&colleague)?];
    dispatcher.dial("7102")?;
    wanted.called(PATIENCE).await?;
    wanted.answer()?;
    dispatcher.talks(PATIENCE).await?;
    for (phone, before) in [&clerk, &colleague].into_iter().zip(before) {
        phone.over(PATIENCE).await?;
        let heard = speech_s(phone)? - before;
        ensure!(heard >= 2.0, "{} was spoken to for {heard} s", phone.number);
    }
    journal_says(&mut sites, &R5, &["陈静 (1001) takes the satellite channel of 7101"]).await?;
    sites.end()
}
