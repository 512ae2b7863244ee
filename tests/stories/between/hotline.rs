//! One queue for callers and agents at three sites, one of them behind a satellite. What the
//! agents' telephones saw is the judge.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::people::{Call, Dials, Does, People};
use weir_tests::phones::{Answers, Baresip, Codec};
use weir_tests::wait::eventually_every;

use super::basin::{all_hear, people as directory};
use super::recording::ANSWERS;
use super::sites::{HQ, LOOK, PATIENCE, R3, R5, Site, Sites};

const SITES: [Site; 3] = [HQ, R3, R5];
const QUEUE: &str = "1800";
const NAME: &str = "Flood line";

fn site_of(number: &str) -> Site {
    SITES.into_iter().find(|site| number.starts_with(site.prefix)).unwrap_or(HQ)
}

/// Spread over the sites in turn.
fn numbers(count: usize, first: usize) -> Vec<String> {
    (0..count).map(|nth| format!("{}{}", SITES[nth % 3].prefix, first + nth / 3)).collect()
}

fn telephones(numbers: &[String]) -> String {
    let telephone = |number: &String| {
        let site = site_of(number).id;
        format!("[[extension]]\nnumber = {number:?}\nsite = {site:?}\nkind = \"desk_phone\"\n")
    };
    numbers.iter().map(telephone).collect()
}

async fn queue_shows(
    sites: &mut Sites,
    site: &Site,
    what: &str,
    patience: Duration,
    fits: impl Fn(&Value) -> bool,
) -> Result<Value> {
    eventually_every(LOOK * 3, &format!("at {}, {what}", site.id), patience, async || {
        let queue = sites.json(site.node, &["queue", "list"]).await?["queues"][0].clone();
        ensure!(fits(&queue), "{queue}");
        Ok(queue)
    })
    .await
}

/// Nobody was offered twice, no agent had two callers, and nobody was overtaken by more callers
/// than can be offered at one moment.
fn judge(people: &People, callers: &[String], agents: usize) -> Result<()> {
    let mut dialled = Vec::new();
    for caller in callers {
        dialled.push((people.made_once_by(caller)?.answered_ms.context("unanswered")?, caller));
    }
    dialled.sort();
    let mut offers: Vec<Call> = people.calls()?;
    offers.sort_by_key(|call| call.invited_ms);
    let turns: BTreeMap<&str, usize> =
        offers.iter().enumerate().map(|(nth, call)| (call.invite.from.as_str(), nth)).collect();
    ensure!(offers.len() == callers.len() && turns.len() == callers.len(), "offered: {turns:?}");
    for (nth, one) in offers.iter().enumerate() {
        let mut earlier = offers[..nth].iter().filter(|other| other.number == one.number);
        ensure!(!earlier.any(|other| other.overlaps(one)), "{} had two callers", one.number);
        ensure!(one.acked_ms.is_some(), "{one:?} did not come about");
        ensure!(one.invite.from_name.contains(NAME), "{:?} lacks the queue's name", one.invite);
    }
    let (mut overtaken_max, mut late_ms) = (0, 0);
    for (nth, (_, caller)) in dialled.iter().enumerate() {
        let own = turns[caller.as_str()];
        let before = dialled[nth..].iter().map(|(_, later)| turns[later.as_str()]);
        let before: Vec<usize> = before.filter(|turn| *turn < own).collect();
        let first = before.iter().min().map_or(own, |turn| *turn);
        overtaken_max = overtaken_max.max(before.len());
        late_ms = late_ms.max(offers[own].invited_ms - offers[first].invited_ms);
    }
    eprintln!("hotline: {} callers, overtaken by {overtaken_max} at most", callers.len());
    ensure!(overtaken_max < agents, "somebody was overtaken by {overtaken_max}");
    timing::at_most("rung after a later caller, ms", late_ms, 4_000);
    Ok(())
}

/// With `WEIR_LONG_HOTLINE`: a hundred callers and eight agents, for ten minutes.
#[tokio::test(flavor = "multi_thread")]
async fn callers_of_three_sites_are_served_once_and_in_order() -> Result<()> {
    let is_long = std::env::var_os("WEIR_LONG_HOTLINE").is_some();
    let (count, staff, talk_ms) = if is_long { (100, 8, 42_000) } else { (12, 3, 3_000) };
    let (callers, agents) = (numbers(count, 300), numbers(staff, 200));
    let queue = format!(
        "[[queue]]\nnumber = {QUEUE:?}\nsite = \"HQ\"\nname = {NAME:?}\nagents = {agents:?}\n\
         wrap_up_s = 1\n"
    );
    let directory = directory()? + &telephones(&callers) + &telephones(&agents) + &queue;
    let places = if is_long { SITES.map(Site::crowded) } else { SITES };
    let mut sites = Sites::open(&places, &directory).await?;
    let mut cast = Vec::new();
    for (nth, agent) in (0..).zip(&agents) {
        let serves = Does::Answers { after_ms: 300, stays_ms: Some(talk_ms + nth * 700) };
        cast.push(sites.person(agent, &[serves])?.with_lines(2));
    }
    for (nth, caller) in (0..).zip(&callers) {
        let dials = Dials { after_ms: nth * 400, ..Dials::to(QUEUE) };
        cast.push(sites.person(caller, &[])?.dialling(dials));
    }
    let people = sites.gather("people", &cast, &[]).await?;
    let all_wait = |queue: &Value| queue["figures"]["waiting"] == count;
    queue_shows(&mut sites, &HQ, "all wait", PATIENCE * 3, all_wait).await?;
    for agent in &agents {
        sites.json(site_of(agent).node, &["queue", "ready", agent]).await?;
    }
    let patience = PATIENCE * 3 + Duration::from_millis(2 * talk_ms * (count / staff) as u64);
    let is_done = |queue: &Value| queue["figures"]["handled"] == count;
    let queue = queue_shows(&mut sites, &R3, "all are served", patience, is_done).await?;
    let figures = &queue["figures"];
    eprintln!("hotline: {figures}");
    let is_counted =
        ["entered", "answered", "agent_hung_up"].iter().all(|one| figures[one] == count);
    ensure!(is_counted && figures["abandoned"] == 0 && queue["is_whole"] == true, "{queue}");
    judge(&people, &callers, staff)?;
    for site in SITES {
        sites.is_quiet(&site).await?;
    }
    sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_cut_site_serves_its_own_callers_and_others_reach_the_mailbox() -> Result<()> {
    let (caller, agent) = (("", "7101", 1_700), ("", "7102", 1_920));
    let queue = "[[queue]]\nnumber = \"1800\"\nsite = \"HQ\"\nagents = [\"7102\"]\n\
                 voicemail = \"1102\"\nwait_s = 600\n";
    let mut sites = Sites::open(&SITES, &(directory()? + queue)).await?;
    sites.json(HQ.node, &["telephone", "set", "1102", "--voicemail", "on"]).await?;
    sites.json(R5.node, &["queue", "ready", agent.1]).await?;
    let shows = |status: &'static str| move |queue: &Value| queue["agents"][0]["status"] == status;
    queue_shows(&mut sites, &HQ, "his telephone is off", PATIENCE, shows("unavailable")).await?;
    let cast = [sites.person(agent.1, ANSWERS)?.speaking(agent.2)];
    let staff = sites.gather("agent", &cast, &[caller.2]).await?;
    queue_shows(&mut sites, &HQ, "the agent is free", PATIENCE, shows("free")).await?;
    sites.cluster.ask(R5.node, &["link", "cut"]).await?.ended_with(0)?;
    let cast = [sites.person(caller.1, &[])?.speaking(caller.2).dialling(Dials::to(QUEUE))];
    let people = sites.gather("cut", &cast, &[agent.2]).await?;
    for (listeners, own, other) in [(&people, caller, agent), (&staff, agent, caller)] {
        let tones = [(own.1.to_owned(), [other.2].into())].into();
        all_hear(listeners, "caller and agent talk", PATIENCE, &tones).await?;
    }
    let there = queue_shows(&mut sites, &R5, "he talks", PATIENCE, shows("talking")).await?;
    ensure!(there["is_whole"] == false && there["figures"]["answered"] == 1, "{there}");

    queue_shows(&mut sites, &HQ, "nobody is known", PATIENCE, shows("unknown")).await?;
    let cast = [sites.person("5101", &[])?.speaking(1_000).dialling(Dials::to(QUEUE))];
    let _other = sites.gather("other", &cast, &[]).await?;
    eventually_every(LOOK, "the caller speaks to the mailbox", PATIENCE, async || {
        let calls = sites.json(HQ.node, &["call", "list"]).await?;
        ensure!(calls[0]["from"] == "5101" && calls[0]["by"] == "*121102", "{calls}");
        Ok(())
    })
    .await?;
    sites.cluster.ask(R5.node, &["link", "heal"]).await?.ended_with(0)?;
    let is_summed =
        |queue: &Value| queue["figures"]["answered"] == 1 && queue["figures"]["overflowed"] == 1;
    queue_shows(&mut sites, &HQ, "both are counted", PATIENCE * 2, is_summed).await?;
    sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn agents_of_another_site_are_shown_the_caller_are_paused_and_call_back() -> Result<()> {
    const HOTLINE: &str = r#"
        [[queue]]
        number = "1800"
        site = "HQ"
        name = "Flood line"
        agents = ["1101", "1102"]
        call_back = true
        announce_s = 10

        [[menu]]
        number = "1801"
        site = "HQ"

        [[menu.step]]
        say = "请输入水库编号。"
        collect = 3
        then = "1800"
    "#;
    let mut sites = Sites::open(&[HQ, R3], &(directory()? + HOTLINE)).await?;
    let refuses = [403, 500].map(|code| Does::Refuses { code });
    let cast = [sites.person("1101", &refuses)?, sites.person("1102", ANSWERS)?.speaking(900)];
    let agents = sites.gather("agents", &cast, &[440]).await?;
    let (account, folder) = (sites.account("5101")?, sites.folder("5101"));
    let mut caller = Baresip::start(&folder, &account, Answers::ByHand, Codec::Pcma).await?;
    caller.registered(PATIENCE).await?;
    sites.json(HQ.node, &["queue", "ready", "1101"]).await?;
    caller.dial("1801")?;
    caller.talks(PATIENCE).await?;
    for key in "318".chars() {
        caller.press(key)?;
    }
    let is_paused = |queue: &Value| queue["agents"][0]["reason"] == "no_answer";
    queue_shows(&mut sites, &HQ, "who refuses is paused", PATIENCE, is_paused).await?;
    let offers = agents.calls_to("1101")?;
    let is_shown = |call: &Call| call.invite.from_name == format!("{NAME} 318");
    ensure!(offers.len() == 2 && offers.iter().all(is_shown), "{offers:?}");

    // The key counts once it has been offered.
    eventually_every(LOOK * 5, "he has left his number", PATIENCE * 2, async || {
        caller.press('1')?;
        let queues = sites.json(R3.node, &["queue", "list"]).await?;
        ensure!(queues["queues"][0]["figures"]["call_backs"] == 1, "{queues}");
        Ok(())
    })
    .await?;
    caller.hang_up()?;
    caller.over(PATIENCE).await?;
    caller.forget();
    sites.json(HQ.node, &["queue", "ready", "1102"]).await?;
    caller.called(PATIENCE).await?;
    caller.answer()?;
    let tones = [("1102".to_owned(), [440].into())].into();
    all_hear(&agents, "the agent hears who was called", PATIENCE, &tones).await?;
    let shown = agents.answered("1102", PATIENCE).await?.invite;
    ensure!(shown.from == "5101" && shown.from_name == "回呼 318", "{shown:?}");
    sites.end()
}
