//! Telephones call each other through a node: baresip, PJSIP and sipp, none of
//! which knows Weir. What they say and what they heard is the judge.

mod backup;
mod cameras;
mod changeover;
mod defaults;
mod emergency;
pub(crate) mod hotline;
mod kamailio;
mod lines;
mod many;
mod office;
mod outlived;
mod recording;
mod refused;
mod rights;
mod stopped;
mod stranger;
mod talk;
mod transfer;
mod voicemail;
mod without_weir;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::cluster::Cluster;
use weir_tests::disk;
use weir_tests::hearing::{Tone, tone};
use weir_tests::node::{Node, Place};
use weir_tests::phones::{Account, Answers, Baresip, Codec, Conduct, Pjsua, User, Wave};
use weir_tests::wait::eventually_every;

pub(crate) const PATIENCE: Duration = Duration::from_secs(30);
/// What every telephone plays.
const TONE_HZ: f64 = 440.0;
/// Share of what somebody heard that is the tone: whatever this machine did meanwhile, and where
/// it had nothing else to do.
const MOSTLY: f64 = 0.8;
const WHOLLY: f64 = 0.95;
/// Longest missing audio that nobody would call a gap.
const GAP_MS: u64 = 60;
/// From the last word before a node died to the first one after: whoever goes on has
/// noticed it and has read what it knew.
const DEAD_MS: u64 = 1_000;
/// Between two looks at a node, where looking costs it a question.
pub(crate) const LOOK: Duration = Duration::from_millis(50);
const G722: &str = "G722/16000/1";
pub(crate) const PCMA: &str = "PCMA/8000/1";

/// One site and its two people on duty, best first.
const DIRECTORY: &str = r#"
[[site]]
id = "R3"
name_zh = "青峰水库"
name_en = "Qingfeng reservoir"
prefix = "5"
class = "reservoir"
nodes = ["r3"]

[[person]]
id = "li.qingsong"
name = "李青松"
roles = [{ role = "site_duty", sites = ["R3"] }]
contacts = { extension = "5001" }

[[person]]
id = "gao.yanfei"
name = "高燕飞"
roles = [{ role = "site_duty", sites = ["R3"] }]
rank = 5
contacts = { extension = "5101" }
"#;

/// The directory of R3, driven by these nodes, with desk telephones 5001 and 5101 to 5199.
pub(crate) fn directory(nodes: &[&str]) -> String {
    let mut text = DIRECTORY.replace("[\"r3\"]", &format!("{nodes:?}"));
    for number in std::iter::once(5001).chain(5101..=5199) {
        let owner = match number {
            5001 => "owner = \"li.qingsong\"\n",
            5101 => "owner = \"gao.yanfei\"\n",
            _ => "",
        };
        text += &format!(
            "\n[[extension]]\nnumber = \"{number}\"\nsite = \"R3\"\nkind = \"desk_phone\"\n\
             {owner}"
        );
    }
    text
}

/// R3 with its telephones, as one of its nodes shows it.
pub(crate) struct Site {
    pub(crate) cluster: Cluster,
    /// Which is asked.
    pub(crate) node: &'static str,
    passwords: BTreeMap<String, String>,
}

impl Site {
    /// With one node.
    async fn open() -> Result<Self> {
        Self::open_with(Node::speaks_sip_apart).await
    }

    async fn open_with(speaks_sip: impl Fn(&Node) -> Result<()>) -> Result<Self> {
        Self::open_on(None, speaks_sip).await
    }

    /// Its node's file says nothing of how telephones show their passwords.
    async fn open_by_default() -> Result<Self> {
        Self::open_as(None, Node::speaks_sip_apart).await
    }

    /// Its node lives on a disk image, or on this machine's disk.
    async fn open_on(image: Option<u64>, speaks_sip: impl Fn(&Node) -> Result<()>) -> Result<Self> {
        // baresip 1.0 gives up at a challenge that it cannot answer, though the next
        // one is MD5.
        let knows_md5 = |node: &Node| node.configure("digest = [\"MD5\"]");
        Self::open_as(image, |node| speaks_sip(node).and_then(|()| knows_md5(node))).await
    }

    async fn open_as(image: Option<u64>, configure: impl Fn(&Node) -> Result<()>) -> Result<Self> {
        let mut cluster = Cluster::empty()?;
        let mut node = Node::new(cluster.folder(), Place { name: "r3", site: "R3" })?;
        if let Some(mib) = image {
            node.live_on(&disk::image(&cluster.folder().join("r3.ext4"), mib).await?);
        }
        configure(&node)?;
        node.command(&["init", "--profile", "lan"]).await?;
        cluster.adopt(node);
        cluster.node("r3")?.start().await?;
        cluster.leader(&[]).await?;
        Self::furnished(cluster, "r3", &directory(&["r3"])).await
    }

    /// With nodes that run: they get this directory, and its devices their passwords.
    pub(crate) async fn furnished(
        cluster: Cluster,
        node: &'static str,
        directory: &str,
    ) -> Result<Self> {
        let mut site = Self { cluster, node, passwords: BTreeMap::new() };
        site.furnish(directory).await?;
        Ok(site)
    }

    /// Devices that are new get their passwords.
    async fn furnish(&mut self, directory: &str) -> Result<()> {
        self.apply(directory).await?;
        let made = self.json(&["secret", "make", "--site", "R3"]).await?;
        let text = |one: &Value, name: &str| one[name].as_str().unwrap_or_default().to_owned();
        let made = made.as_array().context("no secrets")?;
        let made = made.iter().map(|one| (text(one, "number"), text(one, "password")));
        self.passwords.extend(made);
        Ok(())
    }

    pub(crate) async fn apply(&mut self, directory: &str) -> Result<()> {
        let file = self.cluster.folder().join("directory.toml");
        std::fs::write(&file, directory)?;
        let file = file.to_string_lossy().into_owned();
        self.cluster.ask(self.node, &["apply", "-f", &file]).await?.ended_with(0)?;
        Ok(())
    }

    pub(crate) async fn json(&mut self, words: &[&str]) -> Result<Value> {
        let mut words = words.to_vec();
        words.extend(["-o", "json"]);
        let said = self.cluster.ask(self.node, &words).await?.ended_with(0)?;
        serde_json::from_str(&said.out).with_context(|| format!("not JSON: {}", said.out))
    }

    fn sip(&mut self) -> Result<SocketAddr> {
        Ok(self.cluster.node(self.node)?.ports.sip)
    }

    pub(crate) fn folder(&self, name: &str) -> PathBuf {
        self.cluster.folder().join(name)
    }

    fn user(&self, number: &str) -> Result<User> {
        let password = self.passwords.get(number);
        let password = password.with_context(|| format!("{number} has no password"))?.clone();
        Ok(User { number: number.to_owned(), password })
    }

    pub(crate) fn account(&mut self, number: &str) -> Result<Account> {
        let sip = self.sip()?;
        Ok(Account::new(number, &self.user(number)?.password, sip))
    }

    async fn baresip(&mut self, number: &str, answers: Answers) -> Result<Baresip> {
        self.baresip_in(number, answers, Codec::Pcma).await
    }

    async fn baresip_in(
        &mut self,
        number: &str,
        answers: Answers,
        codec: Codec,
    ) -> Result<Baresip> {
        let account = self.account(number)?;
        let folder = self.folder(number);
        let mut phone = Baresip::start(&folder, &account, answers, codec).await?;
        phone.registered(PATIENCE).await?;
        Ok(phone)
    }

    pub(crate) async fn pjsua(&mut self, number: &str, conduct: &Conduct) -> Result<Pjsua> {
        let account = self.account(number)?;
        let phone = Pjsua::start(&self.folder(number), &account, conduct).await?;
        phone.registered(PATIENCE).await?;
        Ok(phone)
    }

    /// The calls under way, as `weir call list` shows them.
    async fn calls(&mut self) -> Result<Vec<Value>> {
        let said = self.json(&["call", "list"]).await?;
        Ok(said.as_array().with_context(|| format!("no list: {said}"))?.clone())
    }

    /// Waits until one call is under way and in this state.
    async fn call_is(&mut self, state: &str) -> Result<Value> {
        eventually_every(LOOK, &format!("the call is {state}"), PATIENCE, async || {
            let mut calls = self.calls().await?;
            ensure!(calls.len() == 1 && calls[0]["state"] == state, "the node shows {calls:?}");
            Ok(calls.remove(0))
        })
        .await
    }

    /// Waits until no call is under way.
    pub(crate) async fn is_quiet(&mut self) -> Result<()> {
        eventually_every(LOOK, "no call is left", PATIENCE, async || {
            let calls = self.calls().await?;
            ensure!(calls.is_empty(), "the node shows {calls:?}");
            Ok(())
        })
        .await
    }

    /// The kinds of what the journal says of calls, in order.
    async fn call_facts(&mut self) -> Result<Vec<String>> {
        let said = self.json(&["journal", "tail", "--limit", "500"]).await?;
        let facts = said.as_array().with_context(|| format!("no facts: {said}"))?;
        let kinds = facts.iter().filter_map(|fact| fact["kind"].as_str());
        Ok(kinds.filter(|kind| kind.starts_with("Call")).map(str::to_owned).collect())
    }

    /// Waits until the journal has all these words: a call does not wait for its facts.
    async fn journal_says(&mut self, words: &[&str]) -> Result<()> {
        eventually_every(LOOK, "it is written down", PATIENCE, async || {
            let journal = self.json(&["journal", "tail", "--limit", "100"]).await?.to_string();
            for said in words {
                ensure!(journal.contains(*said), "{said} is not in {journal}");
            }
            Ok(())
        })
        .await
    }

    /// Waits until so many ended calls are written down.
    async fn ended_facts(&mut self, calls: usize) -> Result<Vec<String>> {
        eventually_every(LOOK, "the end of every call is written down", PATIENCE, async || {
            let facts = self.call_facts().await?;
            let ended = facts.iter().filter(|kind| *kind == "CallEnded").count();
            ensure!(ended == calls, "the journal shows {facts:?}");
            Ok(facts)
        })
        .await
    }
}

/// Waits until a telephone has heard so much of the tone.
pub(crate) async fn hears(what: &str, seconds: f64, heard: impl Fn() -> Result<f64>) -> Result<()> {
    let patience = PATIENCE + Duration::from_secs_f64(seconds);
    eventually_every(LOOK, &format!("{what} hears {seconds} s"), patience, async || {
        let heard = heard()?;
        ensure!(heard >= seconds, "{heard} s");
        Ok(())
    })
    .await
}

/// How long a wave holds the tone.
pub(crate) fn tone_s(wave: &Wave) -> f64 {
    tone(&wave.samples, wave.rate, TONE_HZ).seconds
}

/// How long anything at all was heard, in steps of a tenth of a second.
pub(crate) fn loud_s(wave: &Wave) -> f64 {
    let step = usize::try_from(wave.rate / 10).unwrap_or_default().max(1);
    let is_loud = |part: &&[i16]| part.iter().any(|sample| sample.unsigned_abs() > 1_000);
    wave.samples.chunks(step).filter(is_loud).count() as f64 / 10.0
}

/// How long a baresip heard the tone so far.
pub(crate) fn decoded_s(phone: &Baresip) -> Result<f64> {
    Ok(phone.heard()?.iter().map(tone_s).sum())
}

/// How long a baresip heard any sound so far.
pub(crate) fn heard_s(phone: &Baresip) -> Result<f64> {
    Ok(phone.heard()?.iter().map(loud_s).sum())
}

/// How long a PJSIP heard the tone so far.
pub(crate) fn recorded_s(phone: &Pjsua) -> Result<f64> {
    Ok(tone_s(&phone.heard_so_far()?))
}

/// Waits until two PJSIPs have each heard so much more of the tone than until now.
pub(crate) async fn hear_on(pair: [&Pjsua; 2], seconds: f64) -> Result<()> {
    let until_s = [recorded_s(pair[0])?, recorded_s(pair[1])?];
    for (phone, until_s) in pair.into_iter().zip(until_s) {
        hears(&phone.number, until_s + seconds, || recorded_s(phone)).await?;
    }
    Ok(())
}

/// What was heard is the tone, and at least half of these seconds of it; acceptance wants it
/// whole.
pub(crate) fn is_the_tone(who: &str, samples: &[i16], rate: u32, seconds: f64) -> Result<Tone> {
    let heard = tone(samples, rate, TONE_HZ);
    let is_there = heard.ratio >= MOSTLY && heard.seconds >= seconds / 2.0;
    ensure!(is_there, "{who} heard {heard:?}, not {seconds} s of the tone");
    timing::at_most(&format!("{who}: longest gap, ms"), heard.longest_gap_ms, GAP_MS);
    let missing_s = (seconds - heard.seconds).max(0.0);
    timing::at_most(&format!("{who}: missing of {seconds} s of the tone"), missing_s, 0.0);
    timing::at_most(&format!("{who}: share that is not the tone"), 1.0 - heard.ratio, 1.0 - WHOLLY);
    Ok(heard)
}

/// Whoever talked while a node died heard the tone before and after; acceptance judges how
/// much was missing between.
pub(crate) fn talked_on(who: &str, wave: &Wave) -> Result<()> {
    let all = tone(wave.part(0.5, wave.seconds() - 0.3), wave.rate, TONE_HZ);
    timing::at_most(&format!("{who} heard nothing, ms"), all.longest_gap_ms, DEAD_MS);
    heard_last(who, wave)
}

/// The tone was there until somebody hung up; acceptance judges the very last second.
pub(crate) fn heard_last(who: &str, wave: &Wave) -> Result<()> {
    let last = |seconds: f64| {
        let until_s = wave.seconds() - 0.3;
        tone(wave.part(until_s - seconds, until_s), wave.rate, TONE_HZ)
    };
    let heard = last(3.0);
    ensure!(heard.ratio >= MOSTLY && heard.seconds >= 0.5, "{who} heard {heard:?} at last");
    let gap_ms = last(1.0).longest_gap_ms;
    timing::at_most(&format!("{who}: longest gap in the last second, ms"), gap_ms, GAP_MS);
    timing::at_most(&format!("{who}: missing of the last second"), 0.9 - last(1.0).seconds, 0.0);
    Ok(())
}

/// A baresip heard the tone in one stretch; acceptance wants every packet of it.
pub(crate) fn heard_all(phone: &Baresip, seconds: f64) -> Result<()> {
    let heard = phone.heard()?;
    ensure!(heard.len() == 1, "{} heard {} stretches", phone.number, heard.len());
    let tone = is_the_tone(&phone.number, &heard[0].samples, heard[0].rate, seconds)?;
    timing::at_most(&format!("{}: missing packets", phone.number), tone.breaks, 0);
    Ok(())
}
