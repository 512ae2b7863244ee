//! An alarm at a reservoir opens a video meeting. Headquarters texts the personal link, and serves
//! it through its edge.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use weir_tests::cluster::Cluster;
use weir_tests::edge::Edge;
use weir_tests::node::{Node, Place};
use weir_tests::people::{Does, People, Person, Way};
use weir_tests::sms::{Gateway, Sms};
use weir_tests::wait::eventually;

use crate::field::{as_guest, found};

const PATIENCE: Duration = Duration::from_secs(30);
const DESK: &str = "5101";
const DIRECTORY: &str = r#"
[[person]]
id = "li"
name = "李青松"
roles = [{ role = "dispatcher", sites = "all" }]
[[person]]
id = "wang"
name = "王堤"
contacts = { extension = "5101", sms = "13800000007" }
[[person]]
id = "zhao"
name = "赵工"
contacts = { sms = "13800000008" }
[[extension]]
number = "5101"
site = "R3"
kind = "desk_phone"
[[site]]
id = "HQ"
name_zh = "总部"
prefix = "1"
class = "headquarters"
nodes = ["hq1"]
[[site]]
id = "R3"
name_zh = "三号库"
prefix = "5"
class = "reservoir"
nodes = ["r3"]
[[roster]]
id = "leaders"
members = [{ person = "wang" }]
[[alarm_input]]
id = "seepage"
name = "渗水"
site = "R3"
alarm = "orange"
[[escalation]]
site = "R3"
conference_from = "orange"
conference = ["leaders"]
conference_video = true
"#;

async fn ask(cluster: &mut Cluster, line: &str) -> Result<Value> {
    let words: Vec<&str> = line.split(' ').chain(["--as", "li", "-o", "json"]).collect();
    Ok(serde_json::from_str(&cluster.ask("r3", &words).await?.ended_with(0)?.out)?)
}

/// Adds r3, and the telephone that is registered there.
async fn add_reservoir(cluster: &mut Cluster) -> Result<People> {
    let r3 = Node::new(cluster.folder(), Place { name: "r3", site: "R3" })?;
    let registrar = r3.ports.sip;
    r3.speaks_sip_apart()?;
    cluster.admit(r3, "learner").await?;
    let made = cluster.ask("hq1", &["secret", "make", "--site", "R3", "-o", "json"]).await?;
    let made: Value = serde_json::from_str(&made.ended_with(0)?.out)?;
    let password = made[0]["password"].as_str().context("no password")?;
    cluster.directory_everywhere().await?;
    let desk = Person::new(DESK, password, registrar, &[Does::presses("1", Way::Rfc4733)]);
    let mut people = People::start(&cluster.folder().join("people"), &[desk], &[], 1)?;
    people.all_registered(PATIENCE).await?;
    Ok(people)
}

async fn take_seat(edge: &Edge, token: &str, device: &str) -> Result<(u16, Value)> {
    let body = json!({ "device": device.repeat(16) });
    as_guest(edge, token, "POST meet/seats", body.to_string()).await
}

async fn waits_in_lobby(edge: &Edge, token: &str, device: &str) -> Result<String> {
    eventually("the link leads to the lobby", PATIENCE, async || {
        let (_, state) = take_seat(edge, token, device).await?;
        ensure!(state["phase"] == "lobby" && state["people"] == json!([]), "{state}");
        Ok(state["seat"].as_str().context("no seat")?.to_owned())
    })
    .await
}

async fn is_admitted(cluster: &mut Cluster, edge: &Edge, token: &str, seat: &str) -> Result<()> {
    let guest = eventually("the host at R3 sees him wait", PATIENCE, async || {
        let shown = ask(cluster, "meeting show 5500").await?;
        Ok(shown["lobby"][0]["guest"].as_str().with_context(|| shown.to_string())?.to_owned())
    })
    .await?;
    ask(cluster, &format!("meeting admit 5500 {guest}")).await?;
    eventually("he is in, and still on his telephone", PATIENCE, async || {
        let (_, state) =
            as_guest(edge, token, &format!("GET meet/seats/{seat}"), String::new()).await?;
        let own = &state["people"][0];
        let is_on_telephone = own["state"] == "joined" && own["by"] == "telephone";
        ensure!(state["phase"] == "in" && own["who"] == "wang" && is_on_telephone, "{state}");
        Ok(())
    })
    .await
}

async fn opens_nothing(edge: &Edge, token: &str, why: &str) -> Result<()> {
    eventually(&format!("the link is {why}"), PATIENCE, async || {
        let (status, said) = take_seat(edge, token, "a").await?;
        let problem = format!("urn:weir:problem:meeting-link-{why}");
        ensure!(status == 401 && said["type"] == *problem, "{status} {said}");
        Ok(())
    })
    .await
}

async fn invite_later(cluster: &mut Cluster, edge: &Edge, sms: &Sms) -> Result<()> {
    for _twice in 0..2 {
        ask(cluster, "conference invite 5500 zhao").await?;
    }
    let sent = eventually("his SMS arrives", PATIENCE, async || {
        sms.deliveries()?.into_iter().find(|one| one.to == "13800000008").context("none has")
    });
    let text = sent.await?.text;
    let (_, token) = text.split_once("/g/HQ/meet#").with_context(|| text.clone())?;
    waits_in_lobby(edge, token, "c").await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn an_alarm_rings_the_roster_and_texts_a_link_that_ends_with_the_meeting() -> Result<()> {
    let mut cluster = Cluster::empty()?;
    let sms = Sms::start(&cluster.folder().join("gateway"), &Gateway::new("secret")).await?;
    let edge = found(&mut cluster, &sms, DIRECTORY).await?;
    let people = add_reservoir(&mut cluster).await?;
    cluster.ask("r3", &["alarm", "input", "seepage", "on"]).await?.ended_with(0)?;
    people.answered(DESK, PATIENCE).await?;
    let sent = eventually("the SMS arrives", PATIENCE, async || {
        sms.deliveries()?.pop().context("none has")
    })
    .await?;
    let (_, token) = sent.text.split_once("/g/HQ/meet#").with_context(|| format!("{sent:?}"))?;

    let seat = waits_in_lobby(&edge, token, "a").await?;
    is_admitted(&mut cluster, &edge, token, &seat).await?;
    // The link may have been forwarded.
    waits_in_lobby(&edge, token, "b").await?;
    let altered = format!("{}{}", if token.starts_with('A') { 'B' } else { 'A' }, &token[1..]);
    opens_nothing(&edge, &altered, "invalid").await?;

    invite_later(&mut cluster, &edge, &sms).await?;

    ask(&mut cluster, "meeting end 5500").await?;
    people.over(DESK, PATIENCE).await?;
    opens_nothing(&edge, token, "expired").await?;
    ensure!(sms.posts()?.len() == 2 && sent.to == "13800000007", "{:?}", sms.posts()?);
    for node in cluster.nodes() {
        ensure!(!node.log()?.contains(token), "the token is in a log");
    }
    cluster.end()
}
