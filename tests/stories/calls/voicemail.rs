//! Callers who reach nobody: they hear why, or leave a message that its person hears.

use anyhow::{Context, Result, ensure};
use weir_tests::phones::{Answers, Baresip, Conduct};
use weir_tests::wait::eventually_every;

use super::{LOOK, PATIENCE, PCMA, Site, directory, hears, loud_s, recorded_s};

/// The data rate of A-law.
const BYTES_PER_SECOND: u64 = 8_000;

fn heard_s(phone: &Baresip) -> Result<f64> {
    Ok(phone.heard()?.iter().map(loud_s).sum())
}

/// Waits until so much of a message is on the node's disk.
pub(super) async fn is_written(site: &mut Site, seconds: u64) -> Result<()> {
    let drafts = site.cluster.node("r3")?.data().join("voicemail/drafts");
    eventually_every(LOOK, &format!("{seconds} s are on the disk"), PATIENCE, async || {
        let files = std::fs::read_dir(&drafts).context("no draft")?;
        let voices = files.filter_map(|file| Some(file.ok()?.path()));
        let voice = voices.filter(|path| path.extension().is_some_and(|end| end == "al"));
        let bytes: u64 = voice.filter_map(|path| Some(path.metadata().ok()?.len())).sum();
        ensure!(bytes >= seconds * BYTES_PER_SECOND, "{bytes} bytes");
        Ok(())
    })
    .await
}

/// The only message there is.
pub(super) async fn message(site: &mut Site) -> Result<serde_json::Value> {
    eventually_every(LOOK, "there is a message", PATIENCE, async || {
        let list = site.json(&["voicemail", "list"]).await?;
        let messages = list["messages"].as_array().context("no list")?;
        ensure!(messages.len() == 1, "{list}");
        Ok(messages[0].clone())
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn who_is_not_reached_finds_a_message_of_whoever_called() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let mut away = site.pjsua("5102", &Conduct::answers(&[PCMA], None)).await?;
    site.json(&["telephone", "set", "5102", "--voicemail", "on"]).await?;
    caller.dial("5102")?;
    away.called(PATIENCE).await?;
    away.hang_up()?;
    caller.talks(PATIENCE).await?;
    hears("the caller hears the greeting", 1.0, || heard_s(&caller)).await?;
    caller.press('#')?;
    is_written(&mut site, 3).await?;
    caller.press('#')?;
    caller.over(PATIENCE).await?;
    let left = message(&mut site).await?;
    let seconds = left["seconds"].as_u64().unwrap_or_default();
    ensure!(left["from"] == "5101" && left["mailbox"] == "5102" && seconds >= 3, "{left}");
    ensure!(left["heard"] == false, "{left}");

    // He hears what the caller's telephone played.
    away.dial("*12")?;
    away.talks(PATIENCE).await?;
    hears("5102 hears the message", 2.0, || recorded_s(&away)).await?;
    eventually_every(LOOK, "the message was heard", PATIENCE, async || {
        let now = message(&mut site).await?;
        ensure!(now["heard"] == true, "{now}");
        Ok(())
    })
    .await?;
    away.hang_up()?;
    away.over(PATIENCE).await?;
    let id = left["id"].as_str().context("no id")?;
    site.json(&["voicemail", "remove", id]).await?;
    let list = site.json(&["voicemail", "list"]).await?;
    ensure!(list["messages"].as_array().is_some_and(Vec::is_empty), "{list}");
    site.is_quiet().await?;
    site.cluster.end()
}

/// What was said until then is there when the node is back.
#[tokio::test(flavor = "multi_thread")]
async fn a_message_outlives_the_node_that_takes_it() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    site.json(&["telephone", "set", "5102", "--voicemail", "on"]).await?;
    // Its telephone is off.
    caller.dial("5102")?;
    caller.talks(PATIENCE).await?;
    caller.press('#')?;
    is_written(&mut site, 2).await?;
    site.cluster.node("r3")?.kill()?;
    site.cluster.node("r3")?.start().await?;
    let left = message(&mut site).await?;
    ensure!(left["seconds"].as_u64().unwrap_or_default() >= 2, "{left}");
    site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn whoever_is_refused_hears_why() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    // A number that nobody has, and one whose telephone is off.
    for (number, code) in [("5999", "404"), ("5104", "480")] {
        let before = heard_s(&caller)?;
        caller.dial(number)?;
        let why = caller.over(PATIENCE).await?;
        ensure!(why.contains(code), "calling {number} it was told {why}, not {code}");
        let heard = heard_s(&caller)? - before;
        ensure!(heard >= 1.0, "calling {number} it heard {heard} s");
    }
    site.is_quiet().await?;
    site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_number_goes_to_another_without_settings_code_and_messages() -> Result<()> {
    let mut site = Site::open().await?;
    let mut own = site.baresip("5101", Answers::ByHand).await?;
    let mut other = site.baresip("5102", Answers::ByHand).await?;
    for number in ["5101", "5102"] {
        site.json(&["telephone", "set", number, "--voicemail", "on", "--busy", "5103"]).await?;
    }
    own.dial("*10*2468")?;
    own.talks(PATIENCE).await?;
    other.dial("*125101")?;
    other.talks(PATIENCE).await?;
    hears("the caller hears the greeting", 1.0, || heard_s(&other)).await?;
    other.press('#')?;
    is_written(&mut site, 3).await?;
    other.press('#')?;
    other.over(PATIENCE).await?;
    message(&mut site).await?;

    let given_on = directory(&["r3"])
        .replace("owner = \"gao.yanfei\"", "owner = \"li.qingsong\"")
        .replace("extension = \"5101\"", "extension = \"5103\"");
    site.apply(&given_on).await?;
    eventually_every(LOOK, "only the shared telephone is forwarded", PATIENCE, async || {
        let all = site.json(&["telephone", "list"]).await?;
        let all = all["telephones"].as_array().context("no list")?;
        let forwarded: Vec<_> = all.iter().filter(|one| one["busy"] == "5103").collect();
        ensure!(forwarded.len() == 1 && forwarded[0]["number"] == "5102", "{forwarded:?}");
        Ok(())
    })
    .await?;
    let list = site.json(&["voicemail", "list"]).await?;
    ensure!(list["messages"].as_array().is_some_and(Vec::is_empty), "{list}");
    other.forget();
    other.dial("*11*5101*2468")?;
    let why = other.over(PATIENCE).await?;
    ensure!(why.contains("403"), "her code: {why}");
    site.cluster.end()
}
