//! Somebody who has signed in stays so when his node restarts or dies, until he signs out.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use hyper::{Method, StatusCode};
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::ServerCertVerifier;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use serde_json::Value;
use weir_tests::browser::Browser;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::program::weir;
use weir_tests::scrape::Metrics;
use weir_tests::wait::{eventually, eventually_every};

use crate::access::{DIRECTORY, PASSWORD, passwd};

const PATIENCE: Duration = Duration::from_secs(30);
/// The alarm itself waits half a minute.
const ALARM_PATIENCE: Duration = Duration::from_secs(90);
const LOOK: Duration = Duration::from_millis(500);

async fn two_consoles() -> Result<Cluster> {
    let mut cluster = Cluster::empty()?;
    let [first, second] = [("hq1", "HQ"), ("r3", "R3")]
        .map(|(name, site)| Node::new(cluster.folder(), Place { name, site }));
    let (first, second) = (first?, second?);
    first.serves_https()?;
    second.serves_https()?;
    first.command(&["init", "--profile", "lan"]).await?;
    cluster.adopt(first);
    cluster.node("hq1")?.start().await?;
    cluster.leader(&[]).await?;
    cluster.admit(second, "learner").await?;
    let file = cluster.folder().join("directory.toml");
    std::fs::write(&file, DIRECTORY)?;
    cluster.ask("hq1", &["apply", "-f", &file.to_string_lossy()]).await?.ended_with(0)?;
    for person in ["ma.xiaolan", "li.qingsong"] {
        passwd(&mut cluster, "hq1", person).await?.ended_with(0)?;
    }
    cluster.settled().await?;
    Ok(cluster)
}

fn browser(cluster: &mut Cluster, node: &str) -> Result<Browser> {
    let node = cluster.node(node)?;
    Browser::open(node.ports.https, &node.data().join("https/cert.pem"))
}

/// Waits until the node answers so.
async fn gets(browser: &Browser, path: &str, status: StatusCode) -> Result<Value> {
    eventually(&format!("{path} answers {status}"), PATIENCE, async || {
        let page = browser.ask(Method::GET, path, String::new()).await?;
        ensure!(page.status == status, "it answers {}", page.status);
        Ok(serde_json::from_slice(&page.body)?)
    })
    .await
}

/// The node looks for changes only while a console follows it.
async fn rests_without_streams(browser: &Browser, node: &Node) -> Result<()> {
    let at = node.metrics();
    let looks = async || anyhow::Ok(Metrics::of(at).await?.sum("weir_console_looks_total", ""));
    ensure!(looks().await? == 0, "it looked before any stream was open");
    let events = browser.events().await?;
    eventually("a stream wakes it", PATIENCE, async || {
        ensure!(looks().await? > 0, "it has not looked");
        Ok(())
    })
    .await?;
    drop(events);
    // A node that is awake looks twice a second.
    let mut last = 0;
    eventually_every(2 * LOOK, "it sleeps again", PATIENCE, async || {
        let now = looks().await?;
        ensure!(std::mem::replace(&mut last, now) == now, "it has looked {now} times");
        Ok(())
    })
    .await
}

/// Whether a browser that trusts the authority of headquarters accepts R3's certificate.
fn is_trusted_from_headquarters(cluster: &mut Cluster) -> Result<bool> {
    let mut pem = |node, file: &str| {
        anyhow::Ok(CertificateDer::from_pem_file(
            cluster.node(node)?.data().join("https").join(file),
        )?)
    };
    let (mut roots, leaf) = (rustls::RootCertStore::empty(), pem("r3", "cert.pem")?);
    roots.add(pem("hq1", "authority.pem")?)?;
    let crypto = rustls::crypto::ring::default_provider().into();
    let browser = WebPkiServerVerifier::builder_with_provider(roots.into(), crypto).build()?;
    let host = ServerName::try_from("r3")?;
    Ok(browser.verify_server_cert(&leaf, &[], &host, &[], UnixTime::now()).is_ok())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_session_outlives_its_node_and_a_sign_out_holds_everywhere() -> Result<()> {
    let mut cluster = two_consoles().await?;
    let (mut first, mut second) = (browser(&mut cluster, "hq1")?, browser(&mut cluster, "r3")?);
    eventually("she signs in", PATIENCE, async || first.sign_in("ma.xiaolan", PASSWORD).await)
        .await?;
    let url = format!("https://{}", cluster.node("hq1")?.ports.https);
    let mut officer = browser(&mut cluster, "r3")?;
    eventually("R3's console knows that of headquarters", PATIENCE, async || {
        officer.sign_in("li.qingsong", PASSWORD).await?;
        let other = gets(&officer, "/api/v1/session/elsewhere", StatusCode::OK).await?;
        ensure!(other["consoles"][0]["url"] == url, "{other}");
        Ok(())
    })
    .await?;
    rests_without_streams(&first, cluster.node("hq1")?).await?;
    cluster.node("hq1")?.kill()?;
    cluster.node("hq1")?.start().await?;
    gets(&first, "/api/v1/overview", StatusCode::OK).await?;
    let other = gets(&first, "/api/v1/session/elsewhere", StatusCode::OK).await?;
    let ticket = other["ticket"].as_str().context("no ticket")?;

    cluster.node("hq1")?.kill()?;
    ensure!(second.resume(&ticket.replacen('e', "f", 1)).await.is_err(), "a changed ticket");
    eventually("she goes on at R3", PATIENCE, async || second.resume(ticket).await).await?;
    ensure!(browser(&mut cluster, "r3")?.resume(ticket).await.is_err(), "a ticket that was used");
    let session = gets(&second, "/api/v1/session", StatusCode::OK).await?;
    ensure!(session["name"] == "马晓岚" && session["node"] == "r3", "{session}");
    second.ask(Method::DELETE, "/api/v1/session", String::new()).await?;
    cluster.node("r3")?.kill()?;
    for node in ["r3", "hq1"] {
        cluster.node(node)?.start().await?;
    }
    gets(&second, "/api/v1/session", StatusCode::UNAUTHORIZED).await?;
    ensure!(second.resume(ticket).await.is_err(), "the ticket works after she has signed out");
    gets(&first, "/api/v1/session", StatusCode::UNAUTHORIZED).await?;

    ensure!(is_trusted_from_headquarters(&mut cluster)?, "R3 has a certificate of its own");
    let (config, data) = (cluster.node("r3")?.config().to_owned(), cluster.node("r3")?.data());
    cluster.node("r3")?.kill()?;
    std::fs::remove_dir_all(data.join("https"))?;
    cluster.node("r3")?.start().await?;
    eventually("R3 makes its own", PATIENCE, async || {
        ensure!(!is_trusted_from_headquarters(&mut cluster)?, "it has the cluster's");
        Ok(())
    })
    .await?;
    weir(["node", "certificate", "-c", &config.to_string_lossy()]).await?.ended_with(0)?;
    ensure!(is_trusted_from_headquarters(&mut cluster)?, "it was not replaced");
    cluster.end()
}

async fn alarms_are(cluster: &mut Cluster, expected: &[(&str, bool)]) -> Result<Value> {
    eventually_every(LOOK, &format!("the alarms are {expected:?}"), ALARM_PATIENCE, async || {
        let listed = cluster.ask("hq1", &["alarm", "list", "-o", "json"]).await?.ended_with(0)?;
        let alarms = serde_json::from_str::<Value>(&listed.out)?["alarms"].take();
        let all = alarms.as_array().into_iter().flatten();
        let shown: Vec<_> = all
            .map(|one| (one["kind"].as_str().unwrap_or(""), one["cleared_ms"].is_u64()))
            .collect();
        ensure!(shown == expected, "{alarms}");
        Ok(alarms)
    })
    .await
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lost_site_is_one_alarm_until_it_is_back_and_somebody_has_seen_it() -> Result<()> {
    let mut cluster = two_consoles().await?;
    cluster.node("r3")?.kill()?;
    let alarms = alarms_are(&mut cluster, &[("site_lost", false)]).await?;
    ensure!(
        alarms[0]["text_zh"].as_str().is_some_and(|text| text.contains("青峰水库")),
        "{alarms}"
    );
    cluster.node("hq1")?.kill()?;
    for node in ["hq1", "r3"] {
        cluster.node(node)?.start().await?;
    }
    alarms_are(&mut cluster, &[("site_lost", true)]).await?;
    let id = alarms[0]["id"].as_str().context("no id")?;
    cluster.ask("hq1", &["alarm", "acknowledge", id, "--as", "ma.xiaolan"]).await?.ended_with(0)?;
    alarms_are(&mut cluster, &[]).await?;
    cluster.end()
}
