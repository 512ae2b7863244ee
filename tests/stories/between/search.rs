//! The journal answers questions, and an incident leaves a report that others can check.

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::program::run;
use weir_tests::wait::eventually_every;

use super::basin::people;
use super::sites::{COMMANDER, HQ, LOOK, PATIENCE, R3, Site, Sites};
use super::supervision::desk;

const MORE: &str = r#"
[[person]]
id = "li"
name = "李青松"
roles = [{ role = "site_duty", sites = ["R3"] }]

[[plan]]
id = "P-wait"
name_zh = "泄洪准备"
name_en = "Spillway readiness"
level = "blue"
authority = ["commander"]
[[plan.step]]
id = "s1"
kind = "delay"
s = 1
island_ok = true
"#;
/// More than the index holds in memory.
const FILLERS: usize = 4_200;
const AT_ONCE: usize = 6;

/// Waits until a search finds so many lines.
async fn finds(sites: &mut Sites, site: &Site, words: &[&str], count: usize) -> Result<Value> {
    eventually_every(LOOK, &format!("{words:?} finds {count}"), PATIENCE * 2, async || {
        let found = sites.json(site.node, &[&["journal", "search"], words].concat()).await?;
        let is_right = found["lines"].as_array().is_some_and(|lines| lines.len() == count);
        ensure!(is_right && found["unindexed"] == 0, "{found}");
        Ok(found)
    })
    .await
}

async fn fill(sites: &mut Sites) -> Result<()> {
    let mut writers = tokio::task::JoinSet::new();
    for writer in 0..AT_ONCE {
        let mut api = sites.cluster.node(R3.node)?.api();
        writers.spawn(async move {
            for number in (writer..FILLERS).step_by(AT_ONCE) {
                api.note(&format!("巡坝 {number:05}")).await?;
            }
            anyhow::Ok(())
        });
    }
    writers.join_all().await.into_iter().collect()
}

#[tokio::test(flavor = "multi_thread")]
async fn what_was_written_is_found_after_a_restart_and_not_after_its_erasure() -> Result<()> {
    let mut sites = Sites::open(&[HQ, R3], &(people()? + MORE)).await?;
    let note = ["journal", "note", "上湾村 13900000125 报告 Seepage", "--as", "li"];
    let id = sites.json(R3.node, &note).await?["id"].clone();
    sites.json(HQ.node, &["journal", "note", "总部询问上湾村"]).await?;
    fill(&mut sites).await?;
    finds(&mut sites, &HQ, &["上湾"], 2).await?;
    sites.cluster.node(HQ.node)?.kill()?;
    sites.cluster.node(HQ.node)?.start().await?;
    for (words, count) in [
        (&["上湾", "--site", "R3"][..], 1),
        (&["１３９-0000-0125", "SEEP"], 1),
        (&["--person", "li", "--kind", "note"], 1),
        (&["上湾", "--as", "li"], 1),
        (&["湾上"], 0),
        (&["上湾", "--until", "2020-01-01"], 0),
        (&["巡坝", "04199"], 1),
        (&["巡坝", "--limit", "1200"], 1_200),
    ] {
        finds(&mut sites, &HQ, words, count).await?;
    }
    sites.json(R3.node, &["journal", "erase", id.as_str().context("no id")?]).await?;
    finds(&mut sites, &HQ, &["13900000125"], 0).await?;
    finds(&mut sites, &R3, &["--person", "li", "erased"], 1).await?;

    sites.cluster.node(R3.node)?.kill()?;
    eventually_every(LOOK, "R3's journal is said to be missing", PATIENCE, async || {
        let missing = sites.json(HQ.node, &["journal", "search", "上湾"]).await?["missing"].clone();
        ensure!(missing[0]["site"] == R3.id && missing[0]["until_ms"].is_u64(), "{missing}");
        Ok(())
    })
    .await?;
    sites.end()
}

/// Unpacks a bundle, changes a word in one of its journals, and packs it again.
async fn tampered(sites: &Sites, bundle: &str) -> Result<String> {
    let folder = sites.folder("unpacked").to_string_lossy().into_owned();
    let script = "mkdir \"$0\" && cd \"$0\" && tar -xf \"$1\" && LC_ALL=C sed -i s/gate-3/gate-4/ \
                  journals/* && tar -cf \"$0.tar\" .";
    run("sh", ["-c", script, &folder, bundle]).await?.ended_with(0)?;
    Ok(folder + ".tar")
}

/// R3 has no part in the incident, and finishes its action while headquarters is down.
async fn an_action_is_done_at_a_cut_off_site(sites: &mut Sites) -> Result<()> {
    let opened = sites
        .json(HQ.node, &["incident", "open", "停电", "--site", "HQ", "--as", COMMANDER])
        .await?;
    let id = opened["id"].as_str().context("no id")?;
    let assign = format!("incident assign {id} 送回发电机 --to li --due 2999/1/5 --as {COMMANDER}");
    let assign: Vec<_> = assign.split(' ').chain(["--idempotency-key", "once"]).collect();
    let added = sites.json(HQ.node, &assign).await?;
    ensure!(sites.json(HQ.node, &assign).await? == added && added["action"]["due"] == "2999-01-05");
    eventually_every(LOOK, "it waits for its person at R3", PATIENCE, async || {
        let tasks = sites.json(R3.node, &["task", "list", "--as", "li"]).await?.to_string();
        ensure!(tasks.contains("送回发电机"), "{tasks}");
        Ok(())
    })
    .await?;
    sites.cluster.node(HQ.node)?.kill()?;
    let item = added["id"].as_str().context("no id")?;
    sites.json(R3.node, &["incident", "done", id, item, "已送回", "--as", "li"]).await?;
    sites.cluster.node(HQ.node)?.start().await?;
    finds(sites, &HQ, &["送回发电机"], 2).await?;
    let review = sites.json(HQ.node, &["incident", "review", id]).await?;
    ensure!(review["items"][0]["note"] == "已送回", "{review}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn an_incident_has_one_timeline_and_a_bundle_that_names_a_changed_byte() -> Result<()> {
    let mut sites = Sites::open(&[HQ, R3], &(people()? + MORE)).await?;
    sites.json(R3.node, &["journal", "note", "before it"]).await?;
    let open = ["incident", "open", "7·31 洪水", "--site", "R3", "--as", COMMANDER];
    let id = sites.json(HQ.node, &open).await?["id"].as_str().context("no id")?.to_owned();
    sites.start("P-wait", &R3).await?;
    let (mut caller, mut called) =
        (desk(&mut sites, "5101").await?, desk(&mut sites, "5102").await?);
    caller.dial("5102")?;
    called.called(PATIENCE).await?;
    called.answer()?;
    caller.talks(PATIENCE).await?;
    caller.hang_up()?;
    sites.writes(&R3, "CallEnded", 1).await?;
    sites.json(R3.node, &["journal", "note", "gate-3 is open"]).await?;
    sites.json(HQ.node, &["journal", "note", "elsewhere"]).await?;
    sites.json(HQ.node, &["incident", "note", &id, "<已报省厅>", "--as", COMMANDER]).await?;
    let expected = ["incident", "plan", "call", "note", "note"];
    eventually_every(LOOK, "the timeline has a line for each", PATIENCE, async || {
        let shown = sites.json(HQ.node, &["incident", "show", &id]).await?;
        let lines = shown["lines"].as_array().context("no lines")?;
        let kinds: Vec<_> = lines.iter().map(|line| line["kind"].clone()).collect();
        ensure!(kinds == expected && lines[1]["outcomes"][0].is_object(), "{shown}");
        ensure!(lines[1]["line_zh"] == "林国栋 启动“泄洪准备”（实战）", "{shown}");
        Ok(())
    })
    .await?;

    let [pdf, word, bundle] = ["r.pdf", "r.docx", "r.tar"].map(|name| sites.folder(name));
    for (file, begins) in [(&pdf, "%PDF"), (&word, "PK"), (&bundle, "incident.facts")] {
        sites.json(HQ.node, &["incident", "export", &id, &file.to_string_lossy()]).await?;
        ensure!(std::fs::read(file)?.starts_with(begins.as_bytes()), "{}", file.display());
    }
    let (bundle, status) = (bundle.to_string_lossy(), sites.json(HQ.node, &["status"]).await?);
    let key = status["key"].as_str().context("no key")?;
    let changed = tampered(&sites, &bundle).await?;
    let weir = weir_tests::program::weir_binary()?;
    run(&weir, ["incident", "verify", &bundle, "--key", key]).await?.ended_with(0)?;
    let refused = run(&weir, ["incident", "verify", &changed]).await?.ended_with(1)?;
    ensure!(refused.err.contains("journals/n2.1.facts was changed"), "{}", refused.err);
    sites.json(HQ.node, &["incident", "lesson", &id, "too quiet", "--as", COMMANDER]).await?;
    let later = sites.folder("later.tar").to_string_lossy().into_owned();
    sites.json(HQ.node, &["incident", "export", &id, &later]).await?;
    let has_lesson = "tar -xOf \"$0\" incident.facts | grep -aq 'too quiet'";
    run("sh", ["-c", has_lesson, &later]).await?.ended_with(0)?;
    an_action_is_done_at_a_cut_off_site(&mut sites).await?;
    sites.end()
}
