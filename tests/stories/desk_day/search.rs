//! A year of a busy centre: ten million facts, and every kind of question within a second.

use std::path::Path;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_consensus::disk::RocksDisk;
use weir_consensus::site::{Journal, Writer};
use weir_model::directory::Level;
use weir_model::id::{ActivationId, CallId, Hash, IntentId, NodeId, WallMs};
use weir_model::intent::Mode;
use weir_model::journal::{ActivationEnd, CallEnd, FactBody, NewFact};
use weir_tests::api::Api;
use weir_tests::cluster::Cluster;
use weir_tests::wait::eventually_every;

use crate::between::now_ms;

const FACTS: u64 = 10_000_000;
const PEOPLE: u64 = 2_000;
/// Facts of one moment and one sync: 450 calls, 96 notes and two runs.
const BATCH: u64 = 1_000;
const YEAR_MS: u64 = 365 * 86_400_000;
const INDEX_PATIENCE: Duration = Duration::from_secs(1_800);
const SCATTER: u128 = 0x9E37_79B9_7F4A_7C15_F39C_C060_5CED_C835;
const SURNAMES: &str = "王李张刘陈杨黄赵吴周徐孙马朱胡郭何林罗高";
const GIVEN: &str = "青松文慧国栋晓岚满仓燕飞春志强秀英建军丽";
const MATTERS: [&str; 4] = ["闸门巡查正常", "库水位上涨", "左岸道路塌方", "gauge read by hand"];

fn name(person: u64) -> String {
    let letter = |all: &str, nth: u64| all.chars().nth((nth % 20) as usize);
    [letter(SURNAMES, person), letter(GIVEN, person / 20), letter(GIVEN, person / 400)]
        .into_iter()
        .flatten()
        .collect()
}

fn directory() -> String {
    let site = "[[site]]\nid = \"HQ\"\nname_zh = \"总部\"\nprefix = \"1\"\nclass = \"headquarters\"\n\
                nodes = [\"hq1\"]\n";
    let person = |nth: u64| {
        let (name, mobile) = (name(nth), mobile(nth));
        format!("[[person]]\nid = \"p{nth}\"\nname = {name:?}\ncontacts.mobile = {mobile:?}\n")
    };
    site.to_owned() + &(0..PEOPLE).map(person).collect::<String>()
}

fn mobile(person: u64) -> String {
    format!("199{:08}", person % PEOPLE)
}

/// No two calls have the same.
fn caller(call: u64) -> String {
    format!("13{:09}", call * 7_919 % 1_000_000_000)
}

fn fact(number: u64, at: WallMs) -> Result<FactBody> {
    let pair = number / 2;
    // Any part of an id tells it from the others, as with random ones.
    let (id, is_first) = (u128::from(pair).wrapping_mul(SCATTER), number.is_multiple_of(2));
    let id = id.to_be_bytes();
    let (from, dialled, call) = (caller(pair), mobile(pair), CallId(id));
    let (activation, who) = (ActivationId(id), format!("p{}", number / 7 % PEOPLE).parse()?);
    Ok(match (number % BATCH, is_first) {
        (..900, true) => {
            FactBody::CallAnswered { call, from, by: dialled.clone(), dialled, emergency: false }
        }
        (..900, false) => FactBody::CallEnded {
            call,
            from,
            by: Some(dialled.clone()),
            dialled,
            why: CallEnd::CallerHungUp,
            talked_ms: Some(number % 600_000),
            emergency: false,
            missed: false,
        },
        (..996, _) if number == 900 => {
            FactBody::DutyNote { who: None, text: "上湾村管涌".into() }
        }
        (..996, _) => {
            let text = format!("{} {}", MATTERS[(number % 4) as usize], number % 977);
            FactBody::DutyNote { who: Some(who), text }
        }
        (_, true) => FactBody::ActivationStarted {
            activation,
            intent: IntentId(id),
            agreed: None,
            plan: "P-1".parse()?,
            version: Hash::default(),
            level: Level::Blue,
            mode: Mode::Drill,
            who,
            since: at,
        },
        (_, false) => {
            FactBody::ActivationEnded { activation, how: ActivationEnd::Completed, since: at }
        }
    })
}

/// Through the node's own code, on the store of one that does not run.
async fn write_year(store: &Path, facts: u64, from_ms: u64) -> Result<()> {
    let (node, site, at) = (NodeId(1), "HQ".parse()?, WallMs(from_ms));
    let writer = Writer { node, site, at, seen: 0, known: None };
    let (mut journal, _) = Journal::open(RocksDisk::open(store)?, writer).await?;
    for first in (0..facts).step_by(BATCH as usize) {
        let at = WallMs(from_ms + YEAR_MS / (facts / BATCH) * (first / BATCH));
        let sealed = |number: u64| {
            let salt = Some(u128::from(number).to_be_bytes());
            Ok(NewFact { body: fact(number, at)?, about: None, salt })
        };
        let batch: Result<Vec<NewFact>> = (first..first + BATCH).map(sealed).collect();
        journal.append(batch?, at, 0, &[]).await?;
    }
    Ok(())
}

async fn search(api: &mut Api, query: &str) -> Result<Value> {
    let escape = |byte: u8| match byte.is_ascii_graphic() {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    let query: String = query.bytes().map(escape).collect();
    let (status, answer) = api.plain(&format!("/api/v1/journal/search?{query}")).await?;
    ensure!(status.is_success(), "{answer}");
    Ok(serde_json::from_str(&answer)?)
}

/// With how many lines each finds.
fn questions(facts: u64, from_ms: u64) -> Vec<(String, usize)> {
    let spring = from_ms + YEAR_MS / 4;
    vec![
        (String::new(), 50),
        ("words=管涌".into(), 1),
        (format!("words={}", caller(facts / 4 + 7)), 1),
        ("words=塌方".into(), 50),
        ("words=gauge hand".into(), 50),
        (format!("words={}", name(1_234)), 50),
        ("words=塌方 上涨".into(), 0),
        ("words=通话 塌方".into(), 0),
        ("words=决口".into(), 0),
        ("person=p77".into(), 50),
        ("person=p130&kind=note&words=闸门".into(), 50),
        ("kind=plan&site=HQ".into(), 50),
        (format!("kind=call&from_ms={spring}&until_ms={}", spring + 86_400_000), 50),
    ]
}

#[tokio::test(flavor = "multi_thread")]
async fn ten_million_facts_are_searched_within_a_second() -> Result<()> {
    let asked = std::env::var("WEIR_SEARCH_FACTS").ok().and_then(|count| count.parse().ok());
    let (facts, from_ms) = (asked.unwrap_or(FACTS), now_ms()? - YEAR_MS);
    let mut cluster = Cluster::found("lan").await?;
    let file = cluster.folder().join("directory.toml");
    std::fs::write(&file, directory())?;
    cluster.ask("hq1", &["apply", "-f", &file.to_string_lossy()]).await?.ended_with(0)?;
    let node = cluster.node("hq1")?;
    node.terminate().await?;
    write_year(&node.data().join("store"), facts, from_ms).await?;
    // The second start has nothing of the index in memory.
    for life in ["indexed", "ready again"] {
        let began = Instant::now();
        node.start().await?;
        eventually_every(Duration::from_secs(2), "all is indexed", INDEX_PATIENCE, async || {
            let left = search(&mut node.api(), "words=管涌").await?["unindexed"].clone();
            ensure!(left == 0, "{left} are left");
            Ok(())
        })
        .await?;
        eprintln!("search: {facts} facts {life} after {:?}", began.elapsed());
        if life == "indexed" {
            node.terminate().await?;
        }
    }
    for (query, count) in questions(facts, from_ms) {
        let began = Instant::now();
        let found = search(&mut node.api(), &query).await?;
        let (took, lines) = (began.elapsed(), found["lines"].as_array().context("no lines")?.len());
        eprintln!("search: {:>4} ms, {lines:>2} lines: {query}", took.as_millis());
        let is_whole = lines == count && (count == 50 || found["next"].is_null());
        ensure!(is_whole || (facts < FACTS && count == 50), "{query}: {found}");
        timing::at_most("a search, ms", took.as_millis(), 1_000);
    }
    cluster.end()
}
