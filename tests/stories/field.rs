//! A reservoir issues field links, which headquarters serves through its edge and sends by its SMS
//! gateway.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use hyper::Method;
use serde_json::{Value, json};
use tokio::time::timeout;
use weir_tests::browser::trusting;
use weir_tests::cluster::Cluster;
use weir_tests::edge::{Edge, EdgePorts, node_fingerprint};
use weir_tests::http::{HttpClient, request};
use weir_tests::node::{Node, Place};
use weir_tests::ports;
use weir_tests::sms::{Gateway, Sms};
use weir_tests::wait::eventually;

const PATIENCE: Duration = Duration::from_secs(30);
const DIRECTORY: &str = r#"
[[person]]
id = "li"
name = "李青松"
roles = [{ role = "site_duty", sites = ["R3"] }]
[[person]]
id = "wang"
name = "王堤"
contacts = { mobile = "13800000007" }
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
"#;

async fn ask(cluster: &mut Cluster, line: &str) -> Result<Value> {
    let words: Vec<&str> = line.split(' ').chain(["--as", "li", "-o", "json"]).collect();
    Ok(serde_json::from_str(&cluster.ask("r3", &words).await?.ended_with(0)?.out)?)
}

/// Returns the link's id and its token.
async fn issue(cluster: &mut Cluster, edge: &Edge, minutes: u32) -> Result<(String, String)> {
    let line = format!("field issue R3 --person wang --minutes {minutes}");
    let link = eventually("it is issued", PATIENCE, async || ask(cluster, &line).await).await?;
    let page = format!("https://{}/g/HQ/field#", edge.ports.https);
    let token = link["url"].as_str().and_then(|url| url.strip_prefix(&page));
    let both = link["id"].as_str().zip(token).with_context(|| link.to_string())?;
    Ok((both.0.to_owned(), both.1.to_owned()))
}

/// `route` is a method, and a path below headquarters' pages.
pub(crate) async fn as_guest(
    edge: &Edge,
    token: &str,
    route: &str,
    body: String,
) -> Result<(u16, Value)> {
    let (method, path) = route.split_once(' ').context("a method and a path")?;
    let (to, method) = (edge.ports.https, method.parse::<Method>()?);
    let asked = request(method, &to.to_string(), &format!("/g/HQ/{path}"))
        .header("authorization", format!("Bearer {token}"))
        .header("content-type", "application/json")
        .body(body.into())?;
    let tls = trusting(&edge.certificate())?;
    let answer = async { anyhow::Ok(HttpClient::tls(to, &tls).await?.send(asked).await?) };
    let answer = timeout(PATIENCE, answer).await??;
    Ok((answer.status().as_u16(), serde_json::from_slice(answer.body()).unwrap_or_default()))
}

async fn comes_to_open(edge: &Edge, token: &str) -> Result<Value> {
    eventually("the link opens the state", PATIENCE, async || {
        let (status, state) = as_guest(edge, token, "GET field/state", String::new()).await?;
        ensure!(status == 200 && state["name"] == "王堤", "{status} {state}");
        Ok(state)
    })
    .await
}

async fn opens_nothing(edge: &Edge, token: &str, why: &str) -> Result<()> {
    for route in ["GET field/state", "POST field/whip", "DELETE field/whip", "POST field/position"]
    {
        let (status, said) = as_guest(edge, token, route, String::new()).await?;
        let problem = format!("urn:weir:problem:field-link-{why}");
        ensure!(status == 401 && said["type"] == *problem, "{route}: {status} {said}");
    }
    Ok(())
}

/// Founds hq1, with an edge and an SMS gateway.
pub(crate) async fn found(cluster: &mut Cluster, sms: &Sms, entries: &str) -> Result<Edge> {
    let (free, folder) = (ports::free()?, cluster.folder().to_owned());
    let ports = EdgePorts { tunnel: free.sip, https: free.https, webrtc: free.webrtc };
    let mut edge = Edge::init(&folder.join("edge"), ports).await?;
    let mut hq1 = Node::new(&folder, Place { name: "hq1", site: "HQ" })?;
    let (token, directory) = (folder.join("sms.token"), folder.join("directory.toml"));
    std::fs::write(&token, "secret")?;
    std::fs::write(&directory, entries)?;
    hq1.configure(&format!("[sms]\nurl = \"{}/messages\"\ntoken = {token:?}", sms.url()))?;
    hq1.speaks_sip()?;
    hq1.configure(&edge.dial_table(ports.tunnel))?;
    hq1.command(&["init", "--profile", "lan"]).await?;
    edge.admit("HQ", &node_fingerprint(hq1.config()).await?, "")?;
    edge.spawn(&folder.join("edge.log"))?;
    hq1.start().await?;
    cluster.adopt(hq1);
    cluster.leader(&[]).await?;
    cluster.ask("hq1", &["apply", "-f", &directory.to_string_lossy()]).await?.ended_with(0)?;
    Ok(edge)
}

#[tokio::test(flavor = "multi_thread")]
async fn through_the_edge_an_expired_revoked_or_altered_link_opens_nothing() -> Result<()> {
    let mut cluster = Cluster::empty()?;
    let sms = Sms::start(&cluster.folder().join("gateway"), &Gateway::new("secret")).await?;
    let edge = found(&mut cluster, &sms, DIRECTORY).await?;
    cluster.join(Place { name: "r3", site: "R3" }, "learner").await?;
    let (id, good) = issue(&mut cluster, &edge, 60).await?;
    let (gone, revoked) = issue(&mut cluster, &edge, 60).await?;
    let (_, brief) = issue(&mut cluster, &edge, 2).await?;
    for _ in 0..2 {
        ask(&mut cluster, &format!("field sms {id} --idempotency-key once")).await?;
    }
    let sent = eventually("the SMS arrives", PATIENCE, async || {
        sms.deliveries()?.pop().context("none has")
    })
    .await?;
    ensure!(sms.posts()?.len() == 1 && sent.to == "13800000007", "{sent:?}");
    ensure!(sent.text.ends_with(&format!("/g/HQ/field#{good}")), "{sent:?}");

    comes_to_open(&edge, &brief).await?;
    let now_ms = comes_to_open(&edge, &revoked).await?["now_ms"].clone();
    let position = json!({ "lat": 30.5, "lon": 114.25, "accuracy_m": 8, "at_ms": now_ms });
    ensure!(as_guest(&edge, &good, "POST field/position", position.to_string()).await?.0 == 204);
    ask(&mut cluster, &format!("field revoke {gone}")).await?;
    eventually("R3 sees the position, and that HQ has closed a link", PATIENCE, async || {
        let shown = ask(&mut cluster, &format!("field show {id}")).await?;
        ensure!(shown["live"]["position"]["lon"] == 114.25, "{shown}");
        let shown = ask(&mut cluster, &format!("field show {gone}")).await?;
        ensure!(shown["state"] == "revoked" && shown["is_undelivered"] == false, "{shown}");
        Ok(())
    })
    .await?;
    opens_nothing(&edge, &revoked, "invalid").await?;

    let hq1 = cluster.node("hq1")?;
    hq1.kill()?;
    hq1.configure("[trial]\ncertificate_life_s = 31536000\nclock_ahead_s = 121")?;
    hq1.start().await?;
    comes_to_open(&edge, &good).await?;
    let altered = format!("{}{}", if good.starts_with('A') { 'B' } else { 'A' }, &good[1..]);
    for (token, why) in [(&brief, "expired"), (&revoked, "invalid"), (&altered, "invalid")] {
        opens_nothing(&edge, token, why).await?;
    }
    let mut logs = std::fs::read_to_string(cluster.folder().join("edge.log"))?;
    for node in cluster.nodes() {
        logs += &node.log()?;
    }
    ensure!(!logs.contains(&good), "the token is in a log");
    cluster.end()
}
