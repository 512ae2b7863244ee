//! What an office does with calls all day: forward, pick up, park, ring in groups. baresip and
//! PJSIP dial the codes that people know.

use anyhow::{Result, ensure};
use weir_tests::phones::{Answers, Baresip, Conduct, Pjsua};

use super::{PATIENCE, PCMA, Site, decoded_s, directory, heard_s, hears};

/// Both hear another second of each other.
async fn hear_each_other(one: &Baresip, other: &Baresip) -> Result<()> {
    let before = (decoded_s(one)?, decoded_s(other)?);
    hears(&one.number, before.0 + 1.0, || decoded_s(one)).await?;
    hears(&other.number, before.1 + 1.0, || decoded_s(other)).await
}

/// Dials a code and hears what was done.
async fn dials_code(phone: &mut Baresip, code: &str) -> Result<()> {
    let before = heard_s(phone)?;
    phone.dial(code)?;
    phone.talks(PATIENCE).await?;
    hears(&phone.number, before + 1.0, || heard_s(phone)).await?;
    phone.over(PATIENCE).await?;
    Ok(())
}

/// Dials a code, and hangs up as soon as it is answered: it is done then.
async fn asks_for(phone: &mut Pjsua, code: &str) -> Result<()> {
    phone.dial(code)?;
    phone.talks(PATIENCE).await?;
    phone.hang_up()?;
    phone.over(PATIENCE).await?;
    Ok(())
}

/// Nobody has to learn anything anew who uses a softphone.
#[tokio::test(flavor = "multi_thread")]
async fn a_softphone_dials_the_same_codes() -> Result<()> {
    let mut site = Site::open().await?;
    let mut soft = site.pjsua("5102", &Conduct::answers(&[PCMA], None)).await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let mut third = site.baresip("5103", Answers::ByHand).await?;

    asks_for(&mut soft, "*57*5103").await?;
    caller.dial("5102")?;
    third.called(PATIENCE).await?;
    caller.hang_up()?;
    third.over(PATIENCE).await?;
    asks_for(&mut soft, "*57").await?;
    asks_for(&mut soft, "*56").await?;
    caller.dial("5102")?;
    let why = caller.over(PATIENCE).await?;
    ensure!(why.contains("486"), "it was told {why}");
    asks_for(&mut soft, "*56").await?;

    // It takes a call that rings elsewhere, parks it and takes it back.
    third.forget();
    caller.dial("5103")?;
    third.called(PATIENCE).await?;
    soft.dial("**5103")?;
    soft.talks(PATIENCE).await?;
    caller.talks(PATIENCE).await?;
    third.over(PATIENCE).await?;
    soft.transfer("*7")?;
    soft.over(PATIENCE).await?;
    soft.dial("*7")?;
    soft.talks(PATIENCE).await?;
    let before = decoded_s(&caller)?;
    hears("5101", before + 1.0, || decoded_s(&caller)).await?;
    soft.hang_up()?;
    caller.over(PATIENCE).await?;
    site.is_quiet().await?;

    // Who refused is called once he has used his telephone.
    third.forget();
    soft.dial("5103")?;
    third.called(PATIENCE).await?;
    third.hang_up()?;
    soft.over(PATIENCE).await?;
    asks_for(&mut soft, "*59").await?;
    caller.forget();
    third.dial("5101")?;
    caller.called(PATIENCE).await?;
    soft.forget();
    third.hang_up()?;
    let shown = soft.called(PATIENCE).await?;
    ensure!(shown.contains("5103"), "who is called back sees {shown}");
    soft.hang_up()?;
    site.is_quiet().await?;

    // Its person uses it by the number of another telephone, and speaks by the intercom.
    dials_code(&mut third, "*10*1357").await?;
    asks_for(&mut soft, "*11*5103*1357").await?;
    caller.forget();
    soft.dial("*95101")?;
    let shown = caller.called(PATIENCE).await?;
    ensure!(shown.contains("5103"), "who is called sees {shown}");
    soft.hang_up()?;
    caller.over(PATIENCE).await?;
    asks_for(&mut soft, "*11").await?;
    site.is_quiet().await?;
    site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn calls_go_where_their_person_has_said() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let mut away = site.baresip("5102", Answers::ByHand).await?;
    let mut third = site.baresip("5103", Answers::ByHand).await?;

    dials_code(&mut away, "*57*5103").await?;
    caller.dial("5102")?;
    let shown = third.called(PATIENCE).await?;
    ensure!(shown.contains("5101"), "who is called sees {shown}, not the caller");
    third.answer()?;
    caller.talks(PATIENCE).await?;
    hear_each_other(&caller, &third).await?;
    caller.hang_up()?;
    third.over(PATIENCE).await?;
    ensure!(!away.was_called(), "5102 rang though its calls go on");

    // Set at the telephone, changed at the node.
    let list = site.json(&["telephone", "list"]).await?;
    let of = |list: &serde_json::Value| {
        let all = list["telephones"].as_array().cloned().unwrap_or_default();
        all.into_iter().find(|one| one["number"] == "5102").unwrap_or_default()
    };
    ensure!(of(&list)["always"] == "5103", "the node shows {list}");
    let set =
        ["telephone", "set", "5102", "--always", "off", "--no-answer", "5103", "--after", "5"];
    site.json(&set).await?;
    third.forget();
    caller.dial("5102")?;
    away.called(PATIENCE).await?;
    third.called(PATIENCE).await?;
    away.over(PATIENCE).await?;
    caller.hang_up()?;
    third.over(PATIENCE).await?;
    site.is_quiet().await?;

    // Nobody is sent round in a circle, and nobody forwards to where he may not call.
    site.json(&["telephone", "set", "5102", "--no-answer", "off", "--always", "5103"]).await?;
    site.json(&["telephone", "set", "5103", "--always", "5102"]).await?;
    away.forget();
    third.forget();
    caller.dial("5102")?;
    third.called(PATIENCE).await?;
    caller.hang_up()?;
    third.over(PATIENCE).await?;
    let abroad = ["telephone", "set", "5102", "--always", "0085223456789"];
    let refused = site.cluster.ask("r3", &abroad).await?.ended_with(3)?;
    ensure!(refused.err.contains("abroad") || refused.err.contains("line"), "{}", refused.err);
    site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn who_wants_no_calls_is_rung_in_need_only() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5102", Answers::ByHand).await?;
    let mut officer = site.baresip("5001", Answers::ByHand).await?;
    dials_code(&mut officer, "*56").await?;
    officer.forget();
    caller.dial("5001")?;
    let why = caller.over(PATIENCE).await?;
    ensure!(why.contains("486") && !officer.was_called(), "it was told {why}");
    caller.dial("112")?;
    officer.called(PATIENCE).await?;
    caller.hang_up()?;
    officer.over(PATIENCE).await?;
    dials_code(&mut officer, "*56").await?;
    officer.forget();
    caller.dial("5001")?;
    officer.called(PATIENCE).await?;
    caller.hang_up()?;
    site.is_quiet().await?;
    site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_call_is_picked_up_and_parked() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let mut desk = site.pjsua("5102", &Conduct::answers(&[PCMA], None)).await?;
    let mut third = site.baresip("5103", Answers::ByHand).await?;

    caller.dial("5102")?;
    desk.called(PATIENCE).await?;
    third.dial("**5102")?;
    third.talks(PATIENCE).await?;
    caller.talks(PATIENCE).await?;
    desk.over(PATIENCE).await?;
    hear_each_other(&caller, &third).await?;
    let call = site.call_is("talked").await?;
    ensure!(call["from"] == "5101" && call["by"] == "5103", "the node shows {call}");
    caller.hang_up()?;
    third.over(PATIENCE).await?;
    site.is_quiet().await?;
    third.dial("**5102")?;
    let why = third.over(PATIENCE).await?;
    ensure!(why.contains("404"), "nobody rings, and it was told {why}");

    desk.forget();
    caller.dial("5102")?;
    desk.called(PATIENCE).await?;
    desk.answer()?;
    caller.talks(PATIENCE).await?;
    desk.transfer("*7")?;
    desk.over(PATIENCE).await?;
    let before = heard_s(&caller)?;
    hears("who is parked", before + 1.0, || heard_s(&caller)).await?;
    third.dial("*75102")?;
    third.talks(PATIENCE).await?;
    hear_each_other(&caller, &third).await?;
    third.hang_up()?;
    caller.over(PATIENCE).await?;
    site.is_quiet().await?;
    site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_group_rings_one_after_the_other() -> Result<()> {
    let mut site = Site::open().await?;
    let group = r#"
[[group]]
number = "5600"
site = "R3"
name = "防汛值班"
members = ["5102", "5103"]
order = "longest_idle"
ring_s = 5
then = "5104"
"#;
    site.furnish(&(directory(&["r3"]) + group)).await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let mut first = site.baresip("5102", Answers::ByHand).await?;
    let second = site.baresip("5103", Answers::ByHand).await?;
    let last = site.baresip("5104", Answers::ByHand).await?;
    caller.dial("5600")?;
    first.called(PATIENCE).await?;
    first.answer()?;
    caller.talks(PATIENCE).await?;
    caller.hang_up()?;
    first.over(PATIENCE).await?;
    site.is_quiet().await?;
    // Who has not talked yet comes first.
    first.forget();
    caller.dial("5600")?;
    second.called(PATIENCE).await?;
    first.called(PATIENCE).await?;
    last.called(PATIENCE).await?;
    second.over(PATIENCE).await?;
    caller.hang_up()?;
    site.is_quiet().await?;
    site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lamp_shows_who_talks() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let mut called = site.baresip("5102", Answers::ByHand).await?;
    let mut watcher = site.pjsua("5103", &Conduct::answers(&[PCMA], None)).await?;
    watcher.watch("5102")?;
    watcher.lamp("5102", "idle", PATIENCE).await?;
    watcher.forget();
    caller.dial("5102")?;
    watcher.lamp("5102", "busy", PATIENCE).await?;
    called.answer()?;
    caller.talks(PATIENCE).await?;
    watcher.forget();
    caller.hang_up()?;
    watcher.lamp("5102", "idle", PATIENCE).await?;
    site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn who_was_busy_is_called_once_he_is_free() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let mut wanted = site.pjsua("5102", &Conduct::answers(&[PCMA], Some(0))).await?;
    let mut third = site.baresip("5103", Answers::ByHand).await?;
    third.dial("5102")?;
    third.talks(PATIENCE).await?;
    caller.dial("5102")?;
    let why = caller.over(PATIENCE).await?;
    ensure!(why.contains("486"), "it was told {why}");
    dials_code(&mut caller, "*59").await?;
    caller.forget();
    wanted.forget();
    third.hang_up()?;
    let shown = caller.called(PATIENCE).await?;
    ensure!(shown.contains("5102"), "who is called back sees {shown}");
    ensure!(!wanted.in_call(), "5102 was called before anybody wanted to talk");
    caller.answer()?;
    let shown = wanted.called(PATIENCE).await?;
    ensure!(shown.contains("5101"), "who is called sees {shown}");
    wanted.talks(PATIENCE).await?;
    let before = decoded_s(&caller)?;
    hears("5101", before + 1.0, || decoded_s(&caller)).await?;
    caller.hang_up()?;
    wanted.over(PATIENCE).await?;
    site.is_quiet().await?;
    site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_signs_in_keeps_his_number_at_another_telephone() -> Result<()> {
    let mut site = Site::open().await?;
    let mut own = site.baresip("5102", Answers::ByHand).await?;
    let mut desk = site.baresip("5103", Answers::ByHand).await?;
    let mut other = site.baresip("5101", Answers::ByHand).await?;
    dials_code(&mut own, "*10*2468").await?;
    desk.dial("*11*5102*1111")?;
    let why = desk.over(PATIENCE).await?;
    ensure!(why.contains("403"), "a wrong code: {why}");
    dials_code(&mut desk, "*11*5102*2468").await?;

    desk.dial("5101")?;
    let shown = other.called(PATIENCE).await?;
    ensure!(shown.contains("5102"), "who is called sees {shown}");
    desk.hang_up()?;
    other.over(PATIENCE).await?;
    site.is_quiet().await?;
    own.forget();
    desk.forget();
    other.dial("5102")?;
    own.called(PATIENCE).await?;
    desk.called(PATIENCE).await?;
    desk.answer()?;
    other.talks(PATIENCE).await?;
    own.over(PATIENCE).await?;
    hear_each_other(&other, &desk).await?;
    other.hang_up()?;
    desk.over(PATIENCE).await?;

    dials_code(&mut desk, "*11").await?;
    desk.forget();
    other.forget();
    desk.dial("5101")?;
    let shown = other.called(PATIENCE).await?;
    ensure!(shown.contains("5103"), "who is called sees {shown}");
    desk.hang_up()?;
    site.is_quiet().await?;
    let journal = site.json(&["journal", "tail", "--limit", "200"]).await?.to_string();
    ensure!(!journal.contains("2468"), "the journal tells the code");
    site.cluster.end()
}

/// As baresip and most desk telephones do it: by what the INVITE says.
#[tokio::test(flavor = "multi_thread")]
async fn the_intercom_asks_the_telephone_to_answer_by_itself() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let called = site.pjsua("5102", &Conduct::answers(&[PCMA], None)).await?;
    caller.dial("*95102")?;
    called.called(PATIENCE).await?;
    caller.hang_up()?;
    called.over(PATIENCE).await?;
    // It writes its log to the end when it ends.
    called.heard().await?;
    let log = std::fs::read_to_string(site.folder("5102").join("pjsua.log"))?;
    for asked in ["answer-after=0", "info=alert-autoanswer", "Answer-Mode: Auto"] {
        ensure!(log.contains(asked), "it was not asked by {asked}");
    }
    site.cluster.end()
}
