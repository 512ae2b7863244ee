//! What is said between two sites is recorded once, each party at its site, and outlives a node.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::exported::Exported;
use weir_tests::people::{Dials, Does, People};
use weir_tests::wait::eventually_every;

use super::basin::{all_hear, each_other, people as directory};
use super::outlived::now_ms;
use super::sites::{COMMANDER, HQ, LOOK, PATIENCE, R3, RC, Site, Sites};

const CALLER: super::Speaker = ("r3.a", "5101", 1_000);
const CALLED: super::Speaker = ("hq.a", "1101", 470);
const POLICY: &str = r#"
[[recording]]
site = "R3"
people = ["r3.a"]
numbers = ["5500"]
copy_to = "RC"
"#;

pub(super) const ANSWERS: &[Does] = &[Does::Answers { after_ms: 0, stays_ms: None }];

/// The only recording that a site finds by these words, once it fits.
pub(super) async fn found(
    sites: &mut Sites,
    site: &Site,
    words: &str,
    what: &str,
    fits: impl Fn(&Value) -> bool,
) -> Result<Value> {
    eventually_every(LOOK, &format!("at {}, {what}", site.id), PATIENCE, async || {
        let list = sites.json(site.node, &["recording", "list", words]).await?;
        let all = list["recordings"].as_array().context("no list")?;
        ensure!(all.len() == 1 && fits(&all[0]), "{list}");
        Ok(all[0].clone())
    })
    .await
}

pub(super) fn parts(recording: &Value) -> &[Value] {
    recording["parts"].as_array().map_or(&[], Vec::as_slice)
}

pub(super) fn is_saved(count: usize) -> impl Fn(&Value) -> bool {
    move |one| one["state"] == "saved" && parts(one).len() == count
}

pub(super) async fn export(sites: &mut Sites, site: &Site, recording: &Value) -> Result<Exported> {
    let (id, file) = (recording["id"].as_str().context("no id")?, sites.folder("recording.tar"));
    let words = ["recording", "export", id, &file.to_string_lossy(), "--as", COMMANDER];
    sites.cluster.ask(site.node, &words).await?.ended_with(0)?;
    Exported::unpack(&file).await
}

/// Both hear each other, and go on for so long.
pub(super) async fn talk(people: &People, speakers: &[super::Speaker], ms: u64) -> Result<()> {
    all_hear(people, "they hear each other", PATIENCE, &each_other(speakers)).await?;
    let until_ms = now_ms()? + ms;
    eventually_every(LOOK, "they talk on", PATIENCE, async || {
        let talks = people.talks()?;
        let last = talks.get(speakers[0].1).and_then(|talk| talk.looks.last());
        ensure!(last.is_some_and(|(at_ms, _)| *at_ms >= until_ms), "{last:?}");
        Ok(())
    })
    .await
}

/// Against the journals of both sites; then with one byte changed in a part, and in the sound.
async fn verifies_offline(sites: &mut Sites) -> Result<()> {
    let file = sites.folder("recording.tar");
    let mut words = vec!["recording".to_owned(), "verify".into(), file.display().to_string()];
    for site in [HQ, R3] {
        let journal = sites.folder(&format!("{}.journal", site.node)).display().to_string();
        sites.cluster.ask(site.node, &["journal", "export", &journal]).await?.ended_with(0)?;
        let lacks_one = weir_tests::program::weir(&words).await?;
        ensure!((lacks_one.code == Some(0)) == (site.id == HQ.id), "{}", lacks_one.out);
        words.extend(["--journal".into(), journal]);
    }
    let verified = weir_tests::program::weir(&words).await?;
    ensure!(
        verified.code == Some(0) && verified.out.contains("as the journal says"),
        "{verified:?}"
    );
    let whole = std::fs::read(&file)?;
    for (at, name) in [(whole.len() - 9_000, ".part"), (40_000, "recording.wav")] {
        let mut changed = whole.clone();
        changed[at] ^= 0x40;
        std::fs::write(&file, changed)?;
        weir_tests::program::weir(&words).await?.ended_with(1)?.said(&[name, "was changed"])?;
    }
    forgeries_are_named(&file, &words).await
}

/// Packs the unpacked export again, each time with one thing wrong.
async fn forgeries_are_named(file: &Path, verify: &[String]) -> Result<()> {
    let folder = file.with_extension("unpacked");
    let [about, facts] = ["recording.json", "recording.facts"].map(|name| folder.join(name));
    let (true_about, true_facts) = (std::fs::read(&about)?, std::fs::read(&facts)?);
    let mut told: Value = serde_json::from_slice(&true_about)?;
    let part = told["parts"][0]["sha256"].as_str().context("no part")?.to_owned();
    told["recording"]["parties"][0]["name"] = "Somebody else".into();
    told["recording"]["began_ms"] = 1.into();
    let number = true_facts.windows(4).position(|one| one == CALLER.1.as_bytes());
    let mut renumbered = true_facts.clone();
    renumbered[number.context("no number in the facts")?] = b'7';
    // Behind a line of text, each fact has its length in front.
    let (line, records) = true_facts.split_at("weir journal 1\n".len());
    let first = u32::from_be_bytes(*records.first_chunk().context("no fact")?) as usize;
    let shortened = [line, &records[4 + first..]].concat();
    let forgeries: [(_, _, &str, &[&str]); 4] = [
        (
            &serde_json::to_vec(&told)?,
            &true_facts,
            "none",
            &["/parties/0/name says", "/began_ms says 1,"],
        ),
        (&true_about, &true_facts, &part, &["the part", &part, "was left out"]),
        (&true_about, &renumbered, "none", &["recording.facts was changed"]),
        (&true_about, &shortened, "none", &["the journal's fact", "recording.begun"]),
    ];
    for (said, held, left_out, named) in forgeries {
        std::fs::write(&about, said)?;
        std::fs::write(&facts, held)?;
        let (to, from) = (file.to_string_lossy(), folder.to_string_lossy());
        let pack = ["-cf", &to, &format!("--exclude={left_out}.part"), "-C", &from, "."];
        weir_tests::program::run("tar", pack).await?.ended_with(0)?;
        weir_tests::program::weir(verify).await?.ended_with(1)?.said(named)?;
    }
    Ok(())
}

/// Headquarters locks it while the node that holds it is down.
async fn is_locked_through_a_cut(sites: &mut Sites, id: &str) -> Result<()> {
    sites.cluster.node(R3.node)?.kill()?;
    sites.json(HQ.node, &["recording", "lock", id, "--as", COMMANDER]).await?;
    sites.json(HQ.node, &["recording", "note", id, "开闸 3 号孔", "--as", COMMANDER]).await?;
    sites.cluster.node(R3.node)?.start().await?;
    let is_known = |one: &Value| one["locked"] == true && one["listened"][0]["who"] == COMMANDER;
    found(sites, &R3, "开闸", "the lock, the note and the export are known", is_known).await?;
    // Who neither took part nor dispatches finds nothing.
    for (person, count) in [("r3.b", 0), (CALLER.0, 1)] {
        let list = sites.json(R3.node, &["recording", "list", "--as", person]).await?;
        ensure!(list["recordings"].as_array().map(Vec::len) == Some(count), "{person}: {list}");
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_is_recorded_at_both_sites_and_outlives_a_node() -> Result<()> {
    let mut sites = Sites::open(&[HQ, RC, R3], &(directory()? + POLICY)).await?;
    let cast = [
        sites.person(CALLER.1, &[])?.speaking(CALLER.2).dialling(Dials::to(CALLED.1)),
        sites.person(CALLED.1, ANSWERS)?.speaking(CALLED.2),
    ];
    let people = sites.gather("people", &cast, &[]).await?;
    talk(&people, &[CALLER, CALLED], 2_000).await?;
    let killed_ms = now_ms()?;
    sites.cluster.node(R3.node)?.kill()?;
    sites.cluster.node(R3.node)?.start().await?;
    talk(&people, &[CALLER, CALLED], 3_000).await?;
    people.hang_up().await?;

    let recording = found(&mut sites, &HQ, "r3.a", "three parts are saved", is_saved(3)).await?;
    let at_r3: Vec<&Value> = parts(&recording).iter().filter(|one| one["site"] == R3.id).collect();
    let number = |value: &Value| value.as_u64().unwrap_or_default();
    let ends_ms = number(&at_r3[0]["began_ms"]) + number(&at_r3[0]["ms"]);
    timing::at_most("lost by the kill, ms", killed_ms.saturating_sub(ends_ms), 1_000);
    let (caller, began_ms) = (&recording["parties"][0], number(&recording["began_ms"]));
    let gaps = caller["gaps"].as_array().context("no gaps")?;
    let is_stated = |gap: &Value| {
        gap["why"] == "not_recorded"
            && began_ms + number(&gap["from_ms"]) == ends_ms
            && ends_ms + number(&gap["ms"]) == number(&at_r3[1]["began_ms"])
    };
    ensure!(caller["number"] == CALLER.1 && gaps.iter().any(is_stated), "{recording}");

    let is_copied = |one: &Value| {
        let mut of_r3 = parts(one).iter().filter(|part| part["site"] == R3.id);
        of_r3.all(|part| part["copied_to"] == RC.id && part["here"] == true)
    };
    found(&mut sites, &RC, CALLER.1, "its copies have come", is_copied).await?;
    let exported = export(&mut sites, &HQ, &recording).await?;
    let ([left, stray], [astray, right]) =
        (exported.seconds_of(CALLER.2), exported.seconds_of(CALLED.2));
    ensure!(left >= 3.0 && right >= 4.0, "{left} s of the caller, {right} s of the other");
    ensure!(stray + astray == 0.0 && exported.hashes.len() == 3, "a party is on both sides");
    verifies_offline(&mut sites).await?;
    is_locked_through_a_cut(&mut sites, recording["id"].as_str().context("no id")?).await?;
    sites.end()
}

async fn silence_is_acknowledged_at_another_site(sites: &mut Sites) -> Result<()> {
    for (site, is_acknowledged) in [(HQ, false), (R3, true)] {
        let alarm = eventually_every(LOOK, "R3's alarm is shown", PATIENCE, async || {
            let list = sites.json(site.node, &["alarm", "list"]).await?;
            let fits = |one: &&Value| {
                one["site"] == R3.id
                    && one["kind"] == "recording_no_sound"
                    && one["cleared_ms"].is_null()
                    && one["acknowledged"].is_object() == is_acknowledged
            };
            let mut alarms = list["alarms"].as_array().into_iter().flatten();
            alarms.find(fits).cloned().with_context(|| format!("{list}"))
        })
        .await?;
        let id = alarm["id"].as_str().context("no id")?;
        sites.json(site.node, &["alarm", "acknowledge", id, "--as", COMMANDER]).await?;
    }
    Ok(())
}

/// No rule wants it. The other site records its own party when it is asked.
#[tokio::test(flavor = "multi_thread")]
async fn a_call_is_recorded_on_request_and_a_conference_by_its_room() -> Result<()> {
    let mut sites = Sites::open(&[HQ, RC, R3], &(directory()? + POLICY)).await?;
    let two = [("r3.b", "5102", 1_130), CALLED];
    let room = [("r3.c", "5103", 1_550), ("rc.a", "2101", 730)];
    let mut cast =
        vec![sites.person(two[0].1, &[])?.speaking(two[0].2).dialling(Dials::to(CALLED.1))];
    for (_, number, hz) in [CALLED, room[0], room[1]] {
        cast.push(sites.person(number, ANSWERS)?.speaking(hz));
    }
    let mut people = sites.gather("people", &cast, &[]).await?;
    talk(&people, &two, 0).await?;
    let calls = sites.json(HQ.node, &["call", "list"]).await?;
    ensure!(calls[0]["recorded"] == false, "{calls}");
    let call = calls[0]["id"].as_str().context("no call")?;
    sites.json(HQ.node, &["recording", "start", call]).await?;
    sites.json(R3.node, &["conference", "open", "500", room[0].0, room[1].0]).await?;
    talk(&people, &room, 2_500).await?;
    sites.json(HQ.node, &["recording", "stop", call]).await?;
    sites.json(R3.node, &["conference", "end", "5500"]).await?;

    for (words, speakers) in [(two[0].1, two), ("5500", room)] {
        let recording = found(&mut sites, &R3, words, "both are saved", is_saved(2)).await?;
        let exported = export(&mut sites, &R3, &recording).await?;
        let heard: BTreeMap<_, _> = speakers.map(|one| (one.1, exported.seconds_of(one.2))).into();
        let is_once = |[left, right]: &[f64; 2]| left.max(*right) >= 1.5 && left.min(*right) == 0.0;
        ensure!(heard.values().all(is_once), "{heard:?}");
    }
    ensure!(sites.json(HQ.node, &["call", "list"]).await?[0]["recorded"] == false);
    sites.json(HQ.node, &["recording", "start", call]).await?;
    people.terminate().await?;
    silence_is_acknowledged_at_another_site(&mut sites).await?;
    sites.end()
}

/// For how long a tone is a good part of what a channel holds: all but one party share the right.
fn seconds_in_mix(exported: &Exported, hz: u32) -> f64 {
    let turn = std::f64::consts::TAU * f64::from(hz) / f64::from(exported.left.rate);
    let has_tone = |piece: &&[i16]| {
        let (mut re, mut im, mut energy) = (0.0, 0.0, 0.0);
        for (at, sample) in piece.iter().enumerate() {
            let (sample, (sin, cos)) = (f64::from(*sample), (turn * at as f64).sin_cos());
            (re, im, energy) = (re + sample * cos, im + sample * sin, energy + sample * sample);
        }
        let length = piece.len() as f64;
        energy > length * 10_000.0 && 2.0 * (re * re + im * im) / length > energy * 0.2
    };
    let piece = exported.left.rate as usize / 50;
    let channels = [&exported.left, &exported.right].into_iter();
    channels.flat_map(|wave| wave.samples.chunks_exact(piece)).filter(has_tone).count() as f64
        / 50.0
}

/// The other sites know her by her name only, and the third one has no link of its own to hers.
#[tokio::test(flavor = "multi_thread")]
async fn a_conference_that_one_number_has_recorded_has_the_members_of_all_sites() -> Result<()> {
    let policy = "[[recording]]\nsite = \"R3\"\nnumbers = [\"5103\"]\n";
    let mut sites = Sites::open(&[HQ, RC, R3], &(directory()? + "\n" + policy)).await?;
    let room = [("r3.c", "5103", 1_550), ("rc.a", "2101", 730), CALLED];
    let mut cast = Vec::new();
    for (_, number, hz) in room {
        cast.push(sites.person(number, ANSWERS)?.speaking(hz));
    }
    let mut people = sites.gather("people", &cast, &[]).await?;
    sites.json(HQ.node, &["conference", "open", "500", room[0].0, room[1].0, room[2].0]).await?;
    talk(&people, &room, 2_500).await?;
    sites.json(HQ.node, &["conference", "end", "1500"]).await?;

    let recording = found(&mut sites, &R3, "1500", "all are saved", is_saved(3)).await?;
    let exported = export(&mut sites, &R3, &recording).await?;
    let heard: BTreeMap<_, _> = room.map(|one| (one.1, seconds_in_mix(&exported, one.2))).into();
    ensure!(heard.values().all(|seconds| *seconds >= 1.5), "{heard:?}");
    people.terminate().await?;
    sites.end()
}
