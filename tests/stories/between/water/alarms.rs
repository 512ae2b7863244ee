//! Alarms wake the right person, once.

use anyhow::{Result, ensure};
use serde_json::Value;
use weir_tests::people::{Does, Way};
use weir_tests::station::{Channel, Report, now_s};

use super::super::sites::{COMMANDER, HQ, PATIENCE, R3};
use super::{Basin, list, text};

const GAUGES: usize = 20;
/// A call reads out four alarms.
const CALLS: usize = GAUGES / 4;
const POLICY: &str = r#"
[[duty]]
site = "R3"
alarm_after_s = 6

[[roster]]
id = "R3.leaders"
members = [{ person = "r3.a" }]

[[escalation]]
site = "R3"
rosters = ["R3.leaders"]
next_after_s = 5
auto_start = ["blue"]

[[plan]]
id = "P-30"
name_zh = "蓝色响应"
name_en = "Blue response"
level = "blue"
authority = ["commander"]
step = [{ id = "wait", kind = "delay", s = 600 }]

[[alarm_input]]
id = "seepage"
name = "廊道集水井水位高"
site = "R3"
alarm = "yellow"
plan = "P-30"
"#;

fn gauge(nth: usize) -> String {
    format!("00623102{nth:02}")
}

fn directory() -> String {
    let station = |nth| {
        format!(
            "[[station]]\nid = {:?}\nname = \"{nth} 号站\"\nsite = \"R3\"\nclear_after_s = 0\n\
             limit = [{{ kind = \"warning\", value = 10, alarm = \"blue\", plan = \"P-30\" }}]\n",
            gauge(nth)
        )
    };
    (0..GAUGES).map(station).collect::<String>() + POLICY
}

async fn all_report(basin: &Basin, minutes_ago: u64, level: f64) -> Result<()> {
    let mut channel = Channel::tcp(basin.listens["R3"]).await?;
    for nth in 0..GAUGES {
        channel.report(&Report::new(&gauge(nth), now_s() - minutes_ago * 60, level)).await?;
    }
    Ok(())
}

fn alarms(shown: &Value) -> &[Value] {
    list(&shown["alarms"])
}

async fn a_contact_is_shelved(basin: &mut Basin) -> Result<()> {
    for _ in 0..2 {
        basin.sites.json(R3.node, &["alarm", "input", "seepage", "on"]).await?;
    }
    let shown = basin.until(&HQ, &["alarm", "list"], |shown| alarms(shown).len() == 1).await?;
    let (alarm, id) = (&shown["alarms"][0], text(&shown["alarms"][0]["id"])?);
    ensure!(alarm["plan"] == "P-30" && alarm["started_plan"] == false, "{alarm}");
    let shelve = ["alarm", "shelve", &id, "--minutes", "30", "--reason", "检修", "--as", COMMANDER];
    basin.sites.json(HQ.node, &shelve).await?;
    basin
        .until(&R3, &["alarm", "list"], |shown| shown["alarms"][0]["shelved"]["name"] == "林国栋")
        .await?;
    let shown = alarms_after_a_bounce(basin).await?;
    ensure!(
        alarms(&shown).len() == 2
            && alarms(&shown).iter().all(|one| one["shelved"]["reason"] == "检修"),
        "{shown}"
    );
    let open = basin.sites.json(R3.node, &["duty", "show"]).await?["open"].to_string();
    ensure!(open.matches("（已结束，未确认）廊道").count() == 1, "{open}");
    Ok(())
}

async fn alarms_after_a_bounce(basin: &mut Basin) -> Result<Value> {
    for state in ["off", "on"] {
        basin.sites.json(R3.node, &["alarm", "input", "seepage", state]).await?;
    }
    basin.sites.json(R3.node, &["alarm", "list"]).await
}

async fn shelving_outlasts_an_acknowledged_alarm_and_ends_for_all(basin: &mut Basin) -> Result<()> {
    let shown = basin.sites.json(R3.node, &["alarm", "list"]).await?;
    for alarm in alarms(&shown) {
        let id = text(&alarm["id"])?;
        basin.sites.json(R3.node, &["alarm", "acknowledge", &id, "--as", COMMANDER]).await?;
    }
    let shown = alarms_after_a_bounce(basin).await?;
    let shelved = alarms(&shown).iter().filter(|one| one["shelved"]["reason"] == "检修").count();
    ensure!(shelved == 3, "{shown}");
    let id = text(&shown["alarms"][0]["id"])?;
    for minutes in ["0", "30"] {
        let shelve =
            ["alarm", "shelve", &id, "--minutes", minutes, "--reason", "检修", "--as", COMMANDER];
        basin.sites.json(R3.node, &shelve).await?;
    }
    let shown = alarms_after_a_bounce(basin).await?;
    ensure!(alarms(&shown).len() == 2, "the first two were not brought back: {shown}");
    Ok(())
}

async fn a_removed_contact_ends_its_alarm(basin: &mut Basin) -> Result<()> {
    let file = basin.sites.cluster.folder().join("directory.toml");
    std::fs::write(&file, std::fs::read_to_string(&file)?.replace("seepage", "sump"))?;
    let apply = ["apply", "-f", &file.to_string_lossy()];
    basin.sites.cluster.ask(HQ.node, &apply).await?.ended_with(0)?;
    let are_over = |shown: &Value| {
        alarms(shown).len() == 2 && alarms(shown).iter().all(|one| one["cleared_ms"].is_u64())
    };
    basin.until(&HQ, &["alarm", "list"], are_over).await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn twenty_gauges_are_one_plan_and_one_call_that_goes_up_the_ranks() -> Result<()> {
    let mut basin = Basin::open(&[HQ, R3], &directory(), |_| String::new()).await?;
    let officer = basin.sites.person("5111", &[Does::NeverAnswers {}])?;
    let leader = basin.sites.person("5101", &vec![Does::presses("1", Way::Rfc4733); CALLS])?;
    let people = basin.sites.gather("people", &[officer, leader], &[]).await?;
    all_report(&basin, 2, 10.2).await?;
    let by_leader = |shown: &Value| {
        let is_done =
            |one: &&Value| one["acknowledged"]["who"] == "r3.a" && one["started_plan"] == true;
        alarms(shown).iter().filter(is_done).count()
    };
    let mut shown = Value::Null;
    for call in 1..=CALLS {
        let is_taken = |shown: &Value| by_leader(shown) >= call * GAUGES / CALLS;
        shown = basin.until(&HQ, &["alarm", "list"], is_taken).await?;
    }
    let flood = text(&shown["alarms"][0]["flood"])?;
    ensure!(alarms(&shown).iter().all(|one| one["flood"] == flood), "{shown}");
    people.over("5111", PATIENCE).await?;
    ensure!(people.calls_to("5101")?.len() == CALLS, "{:?}", people.calls()?);
    let has_level = |shift: &Value| shift["open"].to_string().contains("newest good level 10.2 m");
    basin.until(&R3, &["duty", "show"], has_level).await?;

    basin.sites.cluster.node(R3.node)?.kill()?;
    basin.sites.cluster.node(R3.node)?.start().await?;
    basin.until(&R3, &["reading", "intake"], |shown| shown["listen"].is_string()).await?;
    all_report(&basin, 1, 9.5).await?;
    basin.until(&HQ, &["alarm", "list"], |shown| alarms(shown).is_empty()).await?;
    let history = basin.history(&R3).await?;
    ensure!(
        history.len() == GAUGES && history.iter().all(|(_, cleared)| *cleared == 1),
        "{history:?}"
    );
    let runs = basin.sites.json(R3.node, &["plan", "status"]).await?;
    let mut plans = list(&runs["activations"])
        .iter()
        .map(|run| text(&run["plan"]))
        .collect::<Result<Vec<_>>>()?;
    plans.sort();
    ensure!(plans == [&["P-30"][..], &["page.alarm-call"; 1 + CALLS]].concat(), "{runs}");
    a_contact_is_shelved(&mut basin).await?;
    shelving_outlasts_an_acknowledged_alarm_and_ends_for_all(&mut basin).await?;
    a_removed_contact_ends_its_alarm(&mut basin).await?;
    basin.sites.end()
}
