//! A duty room has shifts. Whose telephone rings is the judge, and what the next shift is shown.

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use weir_tests::people::{People, Trunk};
use weir_tests::phones::Baresip;
use weir_tests::program::run;
use weir_tests::wait::eventually_every;

use super::basin::people;
use super::now_ms;
use super::recording::ANSWERS;
use super::sites::{COMMANDER, HQ, LOOK, PATIENCE, R3, Site, Sites};
use super::supervision::desk;
use crate::calls::{heard_s, hears};

const MOBILE: &str = "13900000002";
const PEOPLE: &str = r#"
[[person]]
id = "li"
name = "李青松"
roles = [{ role = "site_duty", sites = ["R3"] }]
contacts = { extension = "5111", mobile = "13900000001" }

[[person]]
id = "wu"
name = "吴敏"
roles = [{ role = "site_duty", sites = ["R3"] }]
contacts = { extension = "5112", mobile = "13900000002" }

[[extension]]
number = "5111"
site = "R3"
kind = "desk_phone"

[[extension]]
number = "5112"
site = "R3"
kind = "desk_phone"

[[trunk]]
number = "5290"
site = "R3"

[[recording]]
site = "R3"
numbers = ["5102"]

[[duty]]
site = "HQ"
roll_call_sites = ["R3", "RC"]
"#;

/// Li's shift began an hour ago, and Wu has the next.
fn directory() -> Result<String> {
    let began = now_ms()? / 60_000 - 60;
    let (day, hour, minute) = (began / 1_440, began / 60 % 24, began % 60);
    let [first, second] = if day % 2 == 0 { ["li", "wu"] } else { ["wu", "li"] };
    Ok(format!(
        "{}{PEOPLE}\n[[duty]]\nsite = \"R3\"\nfirst_day = \"1970-01-01\"\nutc_offset = \"+00:00\"\n\
         starts = [\"{hour}:{minute:02}\"]\nalarm_after_s = 1\nteams = [\n\
         {{ leader = {COMMANDER:?}, officers = [{first:?}] }},\n\
         {{ leader = {COMMANDER:?}, officers = [{second:?}] }}]\n",
        people()?
    ))
}

async fn duty(sites: &mut Sites, site: &Site, who: &str, words: &[&str]) -> Result<Value> {
    sites.json(site.node, &[&["duty"], words, &["--as", who]].concat()).await
}

/// Waits until a command shows this at a JSON pointer.
async fn shows(
    sites: &mut Sites,
    (site, words): (&Site, &[&str]),
    pointer: &str,
    expected: Value,
) -> Result<Value> {
    eventually_every(LOOK, &format!("{pointer} is {expected}"), PATIENCE, async || {
        let shown = sites.json(site.node, words).await?;
        ensure!(shown.pointer(pointer) == Some(&expected), "{shown}");
        Ok(shown)
    })
    .await
}

/// Answers the next call, and types once the node has begun to speak.
async fn answers_and_types(phone: &mut Baresip, keys: &str) -> Result<()> {
    let before = heard_s(phone)?;
    phone.called(PATIENCE).await?;
    phone.answer()?;
    phone.talks(PATIENCE).await?;
    hears("the node's prompt", before + 0.5, || heard_s(phone)).await?;
    keys.chars().try_for_each(|key| phone.press(key))?;
    phone.over(PATIENCE).await?;
    Ok(())
}

async fn the_roll_is_called(sites: &mut Sites, li: &mut Baresip) -> Result<()> {
    li.dial("*10*2468")?;
    li.talks(PATIENCE).await?;
    li.over(PATIENCE).await?;
    li.forget();
    sites.cluster.ask(R3.node, &["duty", "roll-call", "HQ", "--as", "li"]).await?.ended_with(3)?;
    duty(sites, &HQ, COMMANDER, &["roll-call"]).await?;
    answers_and_types(li, "2468#").await?;
    let tables = (&HQ, &["duty", "roll-calls"][..]);
    let shown = shows(sites, tables, "/roll_calls/0/rows/0/state", json!("present")).await?;
    let rows = &shown["roll_calls"][0]["rows"];
    ensure!(rows[0]["name"] == "李青松" && rows[1]["state"] == "waiting", "{shown}");
    li.forget();
    Ok(())
}

async fn an_alarm_rings_the_officer(sites: &mut Sites, li: &mut Baresip) -> Result<()> {
    let (mut caller, mut called) = (desk(sites, "5102").await?, desk(sites, "5103").await?);
    caller.dial("5103")?;
    called.called(PATIENCE).await?;
    called.answer()?;
    caller.talks(PATIENCE).await?;
    let pids = [caller.pid(), called.pid()].map(|pid| pid.to_string());
    let signal = async |name| {
        run("sh", ["-c", "kill -s \"$0\" \"$1\" \"$2\"", name, &pids[0], &pids[1]]).await
    };
    signal("STOP").await?.ended_with(0)?;
    answers_and_types(li, "1").await?;
    shows(sites, (&R3, &["alarm", "list"]), "/alarms/0/acknowledged/name", json!("李青松")).await?;
    signal("CONT").await?.ended_with(0)?;
    caller.hang_up()?;
    li.forget();
    sites.is_quiet(&R3).await
}

#[tokio::test(flavor = "multi_thread")]
async fn roll_calls_alarms_and_calls_for_help_ring_whoever_has_the_shift() -> Result<()> {
    let mut sites = Sites::open(&[HQ, R3], &directory()?).await?;
    let account = sites.account("5290")?;
    let line = Trunk::new("5290", &account.password, account.registrar, 4).with(MOBILE, ANSWERS);
    let mut outside = People::start(&sites.folder("outside"), &[], &[line], 11)?;
    outside.all_registered(PATIENCE).await?;
    let (mut li, wu) = (desk(&mut sites, "5111").await?, desk(&mut sites, "5112").await?);
    let mut caller = desk(&mut sites, "5101").await?;
    the_roll_is_called(&mut sites, &mut li).await?;
    an_alarm_rings_the_officer(&mut sites, &mut li).await?;
    ensure!(!wu.was_called(), "the officer of the next shift was rung");

    duty(&mut sites, &R3, "li", &["replace", "li", "wu"]).await?;
    caller.dial("112")?;
    wu.called(PATIENCE).await?;
    let mobile = outside.answered(MOBILE, PATIENCE).await?;
    caller.talks(PATIENCE).await?;
    ensure!(!li.was_called() && outside.calls()?.len() == 1, "others were rung before {mobile:?}");
    caller.hang_up()?;
    let last = eventually_every(LOOK, "the call is proposed for the log", PATIENCE, async || {
        let shift = duty(&mut sites, &R3, "wu", &["show"]).await?;
        let lines = shift["proposed"].as_array().context("no lines")?;
        let call = lines.iter().find(|line| line["how"] == "telephone");
        Ok((call.cloned().with_context(|| format!("{shift}"))?, shift["proposed"].to_string()))
    });
    let (call, all) = last.await?;
    ensure!(
        call["party"] == "5101" && all.contains("李青松 在岗") && all.contains("告警"),
        "{all}"
    );
    sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shift_is_swapped_logged_and_handed_over_without_headquarters() -> Result<()> {
    let mut sites = Sites::open(&[HQ, R3], &directory()?).await?;
    let order = ["write", "请核查溢洪道", "--site", "R3", "--how", "fax", "--follow"];
    let entry = duty(&mut sites, &HQ, COMMANDER, &order).await?["entries"][0]["id"].clone();
    let (entry, log) = (entry.as_str().context("no entry")?, (&R3, &["duty", "show"][..]));
    shows(&mut sites, log, "/entries/0/written/name", json!("林国栋")).await?;
    sites.cluster.node(HQ.node)?.kill()?;

    duty(&mut sites, &R3, "li", &["conditions", "water", "库水位 98.2 m"]).await?;
    duty(&mut sites, &R3, "li", &["append", entry, "correction", "是泄洪洞"]).await?;
    for (who, role) in [("wu", "outgoing"), (COMMANDER, "leader"), ("r3.a", "incoming")] {
        sites.cluster.ask(R3.node, &["duty", "sign", role, "--as", who]).await?.ended_with(3)?;
    }
    for (who, role) in [("li", "outgoing"), ("wu", "incoming"), (COMMANDER, "leader")] {
        duty(&mut sites, &R3, who, &["sign", role]).await?;
    }
    let closed = duty(&mut sites, &R3, "wu", &["append", entry, "result", "无异常"]).await?;
    let has_matter = |items: &Value| items.to_string().contains("请核查溢洪道");
    ensure!(!has_matter(&closed["open"]) && has_matter(&closed["hand_over"]["items"]), "{closed}");
    ensure!(closed["handed_over"] == true && closed["entries"][0]["content"] == "请核查溢洪道");

    // The node and this story have the same zone.
    let tomorrow = run("date", ["-d", "+24 hours", "+%Y-%m-%d %H:%M"]).await?.ended_with(0)?.out;
    duty(&mut sites, &R3, "li", &["replace", "li", "wu", "--swap-with", tomorrow.trim()]).await?;
    sites.cluster.node(R3.node)?.kill()?;
    sites.cluster.node(R3.node)?.start().await?;
    let list = duty(&mut sites, &R3, "li", &["list", "--days", "4"]).await?;
    let shifts = list["shifts"].as_array().context("no shifts")?;
    let officers: Vec<_> =
        shifts.iter().map(|shift| shift["officers"][0]["person"].clone()).collect();
    ensure!(officers == ["wu", "li", "li", "wu"], "{list}");
    sites.cluster.node(HQ.node)?.start().await?;
    let from_afar = (&HQ, &["duty", "show", "--site", "R3"][..]);
    shows(&mut sites, from_afar, "/hand_over/signatures/2/written/name", json!("林国栋")).await?;
    shows(&mut sites, from_afar, "/reports/water/text", json!("库水位 98.2 m")).await?;
    sites.end()
}
