//! Somebody sends whom he talks to on: PJSIP transfers, baresip is transferred.

use anyhow::{Result, ensure};
use weir_tests::phones::{Answers, Baresip, Conduct, Pjsua};

use super::hotline::queue_shows;
use super::{PATIENCE, PCMA, Site, decoded_s, directory, hears};

/// 5101 has called 5102, and both talk.
async fn talk(caller: &mut Baresip, desk: &Pjsua) -> Result<()> {
    caller.dial("5102")?;
    desk.talks(PATIENCE).await?;
    caller.talks(PATIENCE).await
}

/// Both have heard another second of each other.
async fn hear_each_other(one: &Baresip, other: &Baresip) -> Result<()> {
    let before = (decoded_s(one)?, decoded_s(other)?);
    hears(&one.number, before.0 + 1.0, || decoded_s(one)).await?;
    hears(&other.number, before.1 + 1.0, || decoded_s(other)).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_desk_sends_its_caller_on_to_a_number_or_to_whom_it_asked_first() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let mut desk = site.pjsua("5102", &Conduct::answers(&[PCMA], Some(0))).await?;
    let mut third = site.baresip("5103", Answers::ByHand).await?;

    talk(&mut caller, &desk).await?;
    desk.transfer("5103")?;
    let shown = third.called(PATIENCE).await?;
    ensure!(shown.contains("5101"), "who is called sees {shown}, not the caller");
    third.answer()?;
    third.talks(PATIENCE).await?;
    desk.over(PATIENCE).await?;
    hear_each_other(&caller, &third).await?;
    let call = site.call_is("talked").await?;
    ensure!(call["from"] == "5101" && call["by"] == "5103", "the node shows {call}");
    third.hang_up()?;
    caller.over(PATIENCE).await?;
    site.is_quiet().await?;

    desk.forget();
    third.forget();
    talk(&mut caller, &desk).await?;
    desk.consult("5103")?;
    third.called(PATIENCE).await?;
    third.answer()?;
    third.talks(PATIENCE).await?;
    desk.talks(PATIENCE).await?;
    desk.connect()?;
    desk.over(PATIENCE).await?;
    hear_each_other(&caller, &third).await?;
    caller.hang_up()?;
    third.over(PATIENCE).await?;
    site.is_quiet().await?;
    site.cluster.end()
}

const GROUP_AND_QUEUE: &str = r#"
[[group]]
number = "5600"
site = "R3"
members = ["5102"]

[[queue]]
number = "5800"
site = "R3"
name = "防汛热线"
agents = ["5110"]

[[recording]]
site = "R3"
numbers = ["5600"]
"#;

/// He has reached the group by forwarding, and the desk asks the queue first.
#[tokio::test(flavor = "multi_thread")]
async fn who_is_sent_on_from_a_recorded_group_to_a_queue_is_served_and_recorded() -> Result<()> {
    let mut site = Site::open().await?;
    site.apply(&(directory(&["r3"]) + GROUP_AND_QUEUE)).await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let mut desk = site.pjsua("5102", &Conduct::answers(&[PCMA], Some(0))).await?;
    let away = Conduct { forward_to: Some("5600"), ..Conduct::answers(&[PCMA], None) };
    let _away = site.pjsua("5103", &away).await?;
    let mut agent = site.baresip("5110", Answers::ByHand).await?;
    caller.dial("5103")?;
    desk.talks(PATIENCE).await?;
    desk.consult("5800")?;
    desk.talks(PATIENCE).await?;
    desk.connect()?;
    desk.over(PATIENCE).await?;
    site.call_is("talked").await?;
    queue_shows(&mut site, "the desk has left it", |queue| {
        ["abandoned", "abandoned_short"].iter().any(|one| queue["figures"][one] == 1)
    })
    .await?;
    site.json(&["queue", "ready", "5110"]).await?;
    let shown = agent.called(PATIENCE).await?;
    ensure!(shown.contains("5101"), "the agent sees {shown}, not the caller");
    agent.answer()?;
    hear_each_other(&caller, &agent).await?;
    let call = site.call_is("talked").await?;
    ensure!(call["by"] == "5110" && call["recorded"] == true, "the node shows {call}");
    site.cluster.end()
}

/// Some telephones cannot ask first.
#[tokio::test(flavor = "multi_thread")]
async fn a_plain_telephone_sends_its_caller_on() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let mut desk = site.baresip("5102", Answers::ByHand).await?;
    let mut third = site.baresip("5103", Answers::ByHand).await?;
    caller.dial("5102")?;
    desk.called(PATIENCE).await?;
    desk.answer()?;
    desk.talks(PATIENCE).await?;
    desk.transfer("5103")?;
    let shown = third.called(PATIENCE).await?;
    ensure!(shown.contains("5101"), "who is called sees {shown}, not the caller");
    third.answer()?;
    third.talks(PATIENCE).await?;
    desk.over(PATIENCE).await?;
    hear_each_other(&caller, &third).await?;
    third.hang_up()?;
    caller.over(PATIENCE).await?;
    site.is_quiet().await?;
    site.cluster.end()
}

/// Nobody is lost because somebody is busy.
#[tokio::test(flavor = "multi_thread")]
async fn who_is_not_reached_comes_back_to_the_desk() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let mut desk = site.pjsua("5102", &Conduct::answers(&[PCMA], Some(0))).await?;
    let mut third = site.baresip("5103", Answers::ByHand).await?;
    talk(&mut caller, &desk).await?;
    desk.transfer("5103")?;
    third.called(PATIENCE).await?;
    third.hang_up()?;
    let before = decoded_s(&caller)?;
    hears("5101", before + 1.0, || decoded_s(&caller)).await?;
    ensure!(caller.in_call(), "the caller was lost");
    let call = site.call_is("talked").await?;
    ensure!(call["from"] == "5101" && call["by"] == "5102", "the node shows {call}");
    caller.hang_up()?;
    site.is_quiet().await?;
    site.cluster.end()
}

/// Its own telephone says where to; nobody is sent round in a circle.
#[tokio::test(flavor = "multi_thread")]
async fn a_forwarded_telephone_rings_another() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let third = site.baresip("5103", Answers::ByHand).await?;
    let forwards = |to| Conduct { forward_to: Some(to), ..Conduct::answers(&[PCMA], None) };
    let _away = site.pjsua("5102", &forwards("5103")).await?;
    caller.dial("5102")?;
    let shown = third.called(PATIENCE).await?;
    ensure!(shown.contains("5101"), "who is called sees {shown}, not the caller");
    caller.hang_up()?;
    third.over(PATIENCE).await?;
    let _one = site.pjsua("5104", &forwards("5105")).await?;
    let _other = site.pjsua("5105", &forwards("5104")).await?;
    caller.dial("5104")?;
    let why = caller.over(PATIENCE).await?;
    ensure!(why.contains("480"), "in a circle it was told {why}");
    site.is_quiet().await?;
    site.cluster.end()
}
