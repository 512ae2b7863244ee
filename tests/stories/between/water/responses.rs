//! A level of emergency response switches on what the directory says, and a public warning and an
//! incident are things of their own.

use anyhow::{Result, ensure};
use serde_json::json;
use weir_tests::people::{Does, Way};
use weir_tests::station::{Channel, Report, beijing, now_s};

use super::super::sites::{COMMANDER, HQ, PATIENCE, R3};
use super::{Basin, text};

const POLICY: &str = r#"
[[station]]
id = "0062310103"
name = "三号库"
site = "R3"
limit = [{ kind = "warning", value = 10, alarm = "yellow" }]

[[plan]]
id = "P-60"
name_zh = "水污染事件"
name_en = "Pollution"
level = "yellow"
authority = ["dispatcher"]
step = [{ id = "wait", kind = "delay", s = 1 }]

[[duty]]
site = "HQ"
alarm_after_s = 1

[[escalation]]
site = "HQ"
next_after_s = 5

[[response]]
site = "HQ"
incident = [{ kind = "pollution", plans = ["P-60"] }]

[[response.level]]
level = "III"
proposed_by = "yellow"
rosters = ["HQ.talk"]
strength = 2
report_every_min = 240
plans = ["P-60"]
"#;

async fn a_warning_and_an_incident(basin: &mut Basin) -> Result<()> {
    let tomorrow = &beijing(now_s() + 2 * 86_400)[..10];
    let issue = |level| {
        format!(
            "warning issue 山洪 {level} 立即转移 --site R3 --area 上湾村 --authority 县水利局 --until {tomorrow}"
        )
    };
    basin.is_refused(&HQ, "drafter", &issue("red"), "a chief dispatcher").await?;
    let id = text(&basin.run(&HQ, "drafter", &issue("orange")).await?["id"])?;
    basin
        .until(&R3, &["warning", "list"], |shown| shown["warnings"][0]["is_in_force"] == true)
        .await?;
    basin.run(&R3, "li", &format!("warning lift {id}")).await?;
    basin
        .until(&HQ, &["warning", "list"], |shown| shown["warnings"][0]["lifted"]["who"] == "li")
        .await?;
    let incident = basin.run(&R3, "li", "incident open 油污 --kind 水污染 --site R3").await?;
    ensure!(incident["plans"] == json!(["P-60"]), "{incident}");
    let closed =
        basin.run(&R3, "li", &format!("incident close {}", text(&incident["id"])?)).await?;
    ensure!(closed["kind"] == "pollution", "{closed}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn an_alarm_proposes_a_level_and_a_person_declares_it() -> Result<()> {
    let mut basin = Basin::open(&[HQ, R3], POLICY, |_| String::new()).await?;
    let called_up = basin.sites.person("1101", &[Does::presses("1", Way::Rfc4733)])?;
    let people = basin.sites.gather("people", &[called_up], &[]).await?;
    Channel::tcp(basin.listens["R3"])
        .await?
        .report(&Report::new("0062310103", now_s(), 10.2))
        .await?;
    let shown = basin.until(&HQ, &["response", "list"], |shown| shown["proposed"] == "III").await?;
    ensure!(shown["responses"] == json!([]), "{shown}");
    let declare = |level, by| {
        format!("response declare HQ {level} --document 青汛〔2026〕7号 --approved-by {by}")
    };
    basin.is_refused(&HQ, "drafter", &declare("III", "drafter"), "takes the approval").await?;
    basin.is_refused(&HQ, "drafter", &declare("II", "chief"), "takes the approval").await?;
    let declared = basin.run(&HQ, "drafter", &declare("Ⅲ级", "chief")).await?;
    ensure!(declared == basin.run(&HQ, "drafter", &declare("III", "chief")).await?, "{declared}");
    basin.until_alarms(&R3, &["response_declared"]).await?;
    basin.until_alarms(&HQ, &["response_understaffed"]).await?;
    people.pressed("1101", 1, PATIENCE).await?;
    for person in ["drafter", "chief"] {
        basin.run(&HQ, "drafter", &format!("response attend HQ {person}")).await?;
    }
    basin.until_alarms(&HQ, &[]).await?;
    let reported = basin.run(&R3, "li", "response report HQ R3 大坝正常").await?;
    let (at, own) = (reported["reports"][0]["written"]["at_ms"].as_u64(), &reported["sites"][1]);
    ensure!(
        own["site"] == "R3" && own["report_due_ms"].as_u64() == at.map(|at| at + 4 * 3_600_000),
        "{reported}"
    );
    basin
        .until(&HQ, &["response", "list"], |shown| {
            shown["responses"][0]["reports"][0]["text"] == "大坝正常"
        })
        .await?;
    let raised = basin.run(&HQ, "drafter", &declare("II", COMMANDER)).await?;
    ensure!(
        raised["measures"]["strength"] == 2
            && raised["sites"][1]["report_due_ms"] == own["report_due_ms"],
        "{raised}"
    );
    a_warning_and_an_incident(&mut basin).await?;
    let end = format!("response end HQ --document 青汛〔2026〕8号 --approved-by {COMMANDER}");
    basin.is_refused(&R3, "li", &end, "not permitted").await?;
    basin.run(&HQ, "drafter", &end).await?;
    let is_told = |shown: &serde_json::Value| {
        super::list(&shown["alarms"]).iter().any(|one| one["kind"] == "response_ended")
    };
    basin.until(&R3, &["alarm", "list"], is_told).await?;
    basin.until_alarms(&R3, &[]).await?;
    basin.sites.end()
}
