//! Faxes that come in, from machines and gateways of every habit.

use anyhow::{Result, ensure};
use serde_json::Value;
use weir_tests::node::Place;
use weir_tests::program::run;
use weir_tests::wait::eventually;

use super::office::{COUNTY, OFFICER, Office, PATIENCE, id};
use super::paper::{self, Bitmap};

fn pages(count: usize, height: usize) -> Vec<Bitmap> {
    (1..=count).map(|seed| Bitmap::drawn(seed, height)).collect()
}

/// Two pages come whole. Returns what the machine says of the call.
async fn comes(
    office: &mut Office,
    from: &str,
    rows_per_inch: u32,
    habits: &[&str],
) -> Result<Value> {
    let pages = pages(2, 2 * rows_per_inch as usize);
    let machine = office.sender(from, (&pages, rows_per_inch), habits)?;
    let (ended, fax) = (machine.says("ended", 0).await?, office.arrived(1).await?);
    ensure!(
        ended["ok"] == true && fax["is_complete"] == true && fax["pages"] == 2,
        "{ended} {fax}"
    );
    ensure!(fax["number"] == from && (fax["transport"] == "t38") == ended["t38"], "{ended} {fax}");
    office.holds(&fax, &pages, rows_per_inch, 1).await?;
    if habits.contains(&"--back-to-audio") {
        ensure!(machine.events("accepted")?.last().is_some_and(|last| last["t38"] == false));
    }
    Ok(ended)
}

#[tokio::test(flavor = "multi_thread")]
async fn over_g711_when_the_machine_refuses_t38() -> Result<()> {
    let mut office = Office::open().await?;
    let ended = comes(&mut office, "5102", 98, &["--t38", "refuse", "--no-ecm"]).await?;
    ensure!(
        ended["t38"] == false && ended["bit_rate"] == 9_600 && ended["reinvites"] == 1,
        "{ended}"
    );
    office.site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn over_mu_law_at_a_site_that_has_t38_off() -> Result<()> {
    let mut office = Office::open_with("t38 = false\n", |_| Ok(())).await?;
    let ended = comes(&mut office, COUNTY, 196, &["--t38", "offer", "--pcmu", "--refresh"]).await?;
    ensure!(ended["t38"] == false && ended["reinvites"] == 0, "{ended}");
    office.site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn from_a_gateway_that_loses_packets_refreshes_and_returns_to_audio() -> Result<()> {
    let mut office = Office::open().await?;
    let habits = ["--gateway", "--loss", "10", "--refresh", "--back-to-audio"];
    let ended = comes(&mut office, COUNTY, 196, &habits).await?;
    ensure!(ended["t38"] == true && ended["dropped"].as_u64() > Some(20), "{ended}");
    office.site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn with_t38_in_the_first_offer_and_no_error_correction() -> Result<()> {
    let mut office = Office::open().await?;
    let ended =
        comes(&mut office, "5102", 98, &["--t38", "initial", "--no-ecm", "--loss", "5"]).await?;
    ensure!(ended["t38"] == true && ended["ecm"] == false && ended["reinvites"] == 0, "{ended}");
    office.site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn over_g711_with_a_lost_packet_now_and_then() -> Result<()> {
    let mut office = Office::open().await?;
    let ended = comes(&mut office, COUNTY, 196, &["--t38", "refuse", "--loss", "0.2"]).await?;
    ensure!(ended["t38"] == false && ended["dropped"].as_u64() > Some(0), "{ended}");
    office.site.cluster.end()
}

async fn keeps_the_first_page(office: &mut Office, pages: &[Bitmap]) -> Result<()> {
    let fax = office.arrived(1).await?;
    let says_so = fax["reason"].as_str().is_some_and(|why| why.contains("broke off after"));
    ensure!(fax["state"] == "received" && fax["is_complete"] == false && says_so, "{fax}");
    office.holds(&fax, &pages[..1], 196, 1).await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sender_that_hangs_up_leaves_the_page_that_came() -> Result<()> {
    let (mut office, pages) = (Office::open().await?, pages(3, 200));
    let _machine = office.sender(COUNTY, (&pages, 196), &["--pages", "1"])?;
    keeps_the_first_page(&mut office, &pages).await?;
    office.site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_sender_that_falls_silent_is_hung_up_on() -> Result<()> {
    let (mut office, pages) = (Office::open().await?, pages(3, 800));
    let machine = office.sender(COUNTY, (&pages, 196), &[])?;
    machine.says("page", 0).await?;
    drop(machine);
    keeps_the_first_page(&mut office, &pages).await?;
    office.site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_confirmed_page_outlives_the_node() -> Result<()> {
    let (mut office, pages) = (Office::open().await?, pages(3, 800));
    let machine = office.sender(COUNTY, (&pages, 196), &[])?;
    machine.says("page", 0).await?;
    office.site.cluster.node("r3")?.kill()?;
    office.site.cluster.node("r3")?.start().await?;
    keeps_the_first_page(&mut office, &pages).await?;
    office.site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_confined_worker_that_dies_takes_only_its_call_with_it() -> Result<()> {
    let (mut office, pages) = (Office::open().await?, pages(3, 800));
    let machine = office.sender(COUNTY, (&pages, 196), &[])?;
    machine.says("page", 0).await?;
    let node = office.site.cluster.node("r3")?.pid()?.to_string();
    let worker = run("pgrep", ["-P", &node, "-f", "fax-worker"]).await?.ended_with(0)?.out;
    let status = std::fs::read_to_string(format!("/proc/{}/status", worker.trim()))?;
    ensure!(status.contains("Seccomp:\t2") && status.contains("NoNewPrivs:\t1"), "{status}");
    ensure!(!std::fs::read_to_string(format!("/proc/{node}/maps"))?.contains("spandsp"));
    run("kill", ["-KILL", worker.trim()]).await?.ended_with(0)?;
    keeps_the_first_page(&mut office, &pages).await?;
    machine.says("ended", 0).await?;
    office.site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn headquarters_reads_and_handles_a_site_s_fax_and_a_stranger_does_not() -> Result<()> {
    let more = r#"
[[site]]
id = "HQ"
name_zh = "总部"
prefix = "1"
class = "headquarters"
nodes = ["hq1"]

[[person]]
id = "ma.xiaolan"
name = "马晓兰"
roles = [{ role = "dispatcher", sites = "all" }]

[[person]]
id = "he.ping"
name = "何平"
roles = [{ role = "site_duty", sites = ["HQ"] }]

[[fax]]
number = "1800"
site = "HQ"
"#;
    let mut office = Office::open_with(more, |_| Ok(())).await?;
    office.add_node(Place { name: "hq1", site: "HQ" }).await?;
    let file = office.file("pdf", &paper::pdf(&[1]))?;
    office.ask(&["send", "1800", &file]).await?.ended_with(3)?.said(&["between sites"])?;
    comes(&mut office, COUNTY, 98, &[]).await?;
    let (fax, copy) = (id(&office.arrived(1).await?)?, office.file("pdf", &[])?);
    let (original, cluster) = (office.saved(&fax).await?, &mut office.site.cluster);
    eventually("headquarters has the pages", PATIENCE, async || {
        cluster.ask("hq1", &["fax", "save", &fax, &copy, "--as", "ma.xiaolan"]).await?.ended_with(0)
    })
    .await?;
    ensure!(std::fs::read(&copy)? == std::fs::read(original)?);
    for words in [["save", &fax, &copy], ["handle", &fax, "--note=x"]] {
        cluster
            .ask("hq1", &[&["fax"], &words[..], &["--as", "he.ping"]].concat())
            .await?
            .ended_with(3)?;
    }
    cluster.ask("hq1", &["fax", "handle", &fax, "--as", "ma.xiaolan"]).await?.ended_with(0)?;
    eventually("the site knows the handler", PATIENCE, async || {
        let shown = cluster.ask("r3", &["fax", "show", &fax]).await?.out;
        ensure!(shown.contains("马晓兰"), "{shown}");
        Ok(())
    })
    .await?;
    cluster.ask("r3", &["fax", "handle", &fax, "--as", OFFICER]).await?.ended_with(3)?;
    office.site.cluster.end()
}
