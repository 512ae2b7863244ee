//! One node behind two edges: it reaches one by QUIC, and the other through a firewall that passes
//! only TCP. Guests get their page and report positions, and reach nothing else.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use hyper::Method;
use serde_json::{Value, json};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio::time::timeout;
use weir_tests::browser::trusting;
use weir_tests::cluster::Cluster;
use weir_tests::edge::{Edge, EdgePorts, node_fingerprint};
use weir_tests::http::{HttpClient, request};
use weir_tests::node::{Node, Place};
use weir_tests::ports;
use weir_tests::tracker::{VehicleTerminal, report_by_app};
use weir_tests::wait::eventually;

const PATIENCE: Duration = Duration::from_secs(30);
const TERMINAL: &str = "13800000119";
const DIRECTORY: &str = r#"
[[person]]
id = "lin"
name = "林国栋"
roles = [{ role = "commander", sites = "all" }, { role = "admin", sites = "all" }]
[[site]]
id = "HQ"
name_zh = "流域防汛指挥中心"
name_en = "Basin flood command"
prefix = "1"
class = "headquarters"
nodes = ["hq1"]
"#;
/// Each is answered at the node's own HTTPS.
const INNER_PATHS: [&str; 6] = [
    "/",
    "/index.html",
    "/favicon.svg",
    "/api/v1/status",
    "/api/v1/edge",
    "/api/v1/map/tianditu/vec/1/1/1",
];
/// What is put before an inner path.
const DETOURS: [&str; 9] = [
    "",
    "/g/HQ",
    "/g/HQ/../..",
    "/g/HQ/%2e%2e/%2E%2E",
    "/g/HQ/check/../../..",
    "/g/HQ/assets/../..",
    "/g/HQ/assets/..%2f..",
    "/g/HQ/assets/%252e%252e%5c..",
    "//g/HQ/",
];

/// An HTTPS address and the one certificate that it may show.
struct Entrance {
    address: SocketAddr,
    tls: tokio_rustls::TlsConnector,
}

impl Entrance {
    fn to(edge: &Edge) -> Result<Self> {
        Ok(Self { address: edge.ports.https, tls: trusting(&edge.certificate())? })
    }

    async fn get(&self, path: &str) -> Result<(u16, String)> {
        let asked = request(Method::GET, &self.address.to_string(), path);
        let asked = asked.body(Default::default())?;
        let answer = async {
            anyhow::Ok(HttpClient::tls(self.address, &self.tls).await?.send(asked).await?)
        };
        let answer = timeout(PATIENCE, answer).await?.with_context(|| path.to_owned())?;
        Ok((answer.status().as_u16(), String::from_utf8_lossy(answer.body()).into_owned()))
    }

    async fn serves_the_page(&self) -> Result<()> {
        let (status, page) = self.get("/g/HQ/check").await?;
        ensure!(status == 200 && page.contains("手机自检"), "{status} {page}");
        let script = page.split("src=\"./").nth(1).and_then(|rest| rest.split('"').next());
        let (status, _) = self.get(&format!("/g/HQ/{}", script.context("no script")?)).await?;
        ensure!(status == 200, "its script: {status}");
        Ok(())
    }

    async fn serves_nothing_else(&self) -> Result<()> {
        for detour in DETOURS {
            for path in INNER_PATHS.into_iter().chain(["/metrics", "/livez"]) {
                let (status, body) = self.get(&format!("{detour}{path}")).await?;
                ensure!(status == 404, "{detour}{path}: {status} {body}");
            }
        }
        Ok(())
    }
}

async fn ask(cluster: &mut Cluster, line: &str) -> Result<Value> {
    let words: Vec<&str> = line.split(' ').chain(["-o", "json"]).collect();
    Ok(serde_json::from_str(&cluster.ask("hq1", &words).await?.ended_with(0)?.out)?)
}

/// Waits until the node's tunnels are these.
async fn carriers_are(cluster: &mut Cluster, wanted: Value) -> Result<()> {
    eventually(&format!("the tunnels are {wanted}"), PATIENCE, async || {
        let edges = &ask(cluster, "guests status").await?["edges"];
        ensure!(json!([edges[0]["carrier"], edges[1]["carrier"]]) == wanted, "{edges}");
        Ok(())
    })
    .await
}

async fn truck_is_at(cluster: &mut Cluster, at: [f64; 2]) -> Result<()> {
    let shown = ask(cluster, "tracker positions").await?;
    ensure!(shown[0]["position"]["at"] == json!(at), "{shown}");
    Ok(())
}

async fn pass_only_tcp(firewall: TcpListener, to: SocketAddr) {
    let mut passing = JoinSet::new();
    while let Ok((mut near, _)) = firewall.accept().await {
        passing.spawn(async move {
            tokio::io::copy_bidirectional(&mut near, &mut TcpStream::connect(to).await?).await
        });
    }
}

async fn new_edge(cluster: &Cluster, name: &str) -> Result<Edge> {
    let free = ports::free()?;
    let ports = EdgePorts { tunnel: free.sip, https: free.https, webrtc: free.webrtc };
    Edge::init(&cluster.folder().join(name), ports).await
}

/// Returns hq1, which does not run yet, and its fingerprint.
async fn new_node(cluster: &Cluster, tables: &str) -> Result<(Node, String)> {
    let node = Node::new(cluster.folder(), Place { name: "hq1", site: "HQ" })?;
    let (apps, terminals) = (ports::free()?.https, node.ports.sip);
    node.serves_https()?;
    node.configure(&format!("[tracking]\nosmand = \"{apps}\"\njt808 = \"{terminals}\""))?;
    node.configure(tables)?;
    node.command(&["init", "--profile", "lan"]).await?;
    let fingerprint = node_fingerprint(node.config()).await?;
    Ok((node, fingerprint))
}

/// Starts hq1, with a van that has a terminal and a truck on duty. Returns the truck's key.
async fn set_out(cluster: &mut Cluster, mut node: Node) -> Result<String> {
    node.start().await?;
    cluster.adopt(node);
    cluster.leader(&[]).await?;
    let file = cluster.folder().join("directory.toml");
    std::fs::write(&file, DIRECTORY)?;
    cluster.ask("hq1", &["apply", "-f", &file.to_string_lossy()]).await?.ended_with(0)?;
    let add = format!("tracker add-vehicle van --terminal {TERMINAL} --as lin");
    eventually("a van is added", PATIENCE, async || ask(cluster, &add).await).await?;
    ask(cluster, "tracker add-vehicle truck --as lin").await?;
    ask(cluster, "tracker start truck --hours 2 --as lin").await?;
    let issued = ask(cluster, "tracker key truck --as lin").await?;
    Ok(issued["key"].as_str().context("no key")?.to_owned())
}

#[tokio::test(flavor = "multi_thread")]
async fn guests_reach_only_their_own_routes_and_a_killed_edge_comes_back() -> Result<()> {
    let mut cluster = Cluster::empty()?;
    let (mut near, mut far) = (new_edge(&cluster, "near").await?, new_edge(&cluster, "far").await?);
    let (plain, log) = (ports::free()?, cluster.folder().join("edges.log"));
    let (firewall, apps, terminals) = (plain.metrics, plain.https, plain.sip);
    let mut tasks = JoinSet::new();
    tasks.spawn(pass_only_tcp(TcpListener::bind(firewall).await?, far.ports.tunnel));
    let dials = near.dial_table(near.ports.tunnel) + &far.dial_table(firewall);
    let tables = format!("[edge]\nallow = [\"position\", \"osmand\"]\n{dials}");
    let (hq1, node) = new_node(&cluster, &tables).await?;
    let port =
        |kind, at| format!("[[port]]\nkind = \"{kind}\"\nlisten = \"{at}\"\nsite = \"HQ\"\n");
    near.admit("HQ", &node, &(port("osmand", apps) + &port("jt808", terminals)))?;
    far.admit("HQ", &node, "")?;
    near.spawn(&log)?;
    far.spawn(&log)?;
    let key = set_out(&mut cluster, hq1).await?;
    carriers_are(&mut cluster, json!(["quic", "tcp"])).await?;

    let hq1 = cluster.node("hq1")?;
    let tls = trusting(&hq1.data().join("https/cert.pem"))?;
    let inside = Entrance { address: hq1.ports.https, tls };
    inside.serves_the_page().await?;
    for path in INNER_PATHS {
        ensure!(matches!(inside.get(path).await?.0, 200 | 401), "the node has no {path}");
    }
    for (edge, lon) in [(&near, 114.25), (&far, 114.5)] {
        let entrance = Entrance::to(edge)?;
        entrance.serves_the_page().await?;
        entrance.serves_nothing_else().await?;
        let report = |key: &str| format!("/g/HQ/position?id={key}&lat=30.5&lon={lon}");
        ensure!(entrance.get(&report("wrong")).await?.0 == 403, "a wrong key is taken");
        ensure!(entrance.get(&report(&key)).await?.0 == 200, "the position is refused");
        let is_shown = async || truck_is_at(&mut cluster, [lon, 30.5]).await;
        eventually("the truck is on the map", PATIENCE, is_shown).await?;
    }

    // The node's file allows the one plain port and not the other.
    eventually("an app reports by the plain port", PATIENCE, async || {
        // Its time has whole seconds, so a report may count as older than the last.
        ensure!(report_by_app(apps, &key, [114.75, 30.5]).await? == 200);
        truck_is_at(&mut cluster, [114.75, 30.5]).await
    })
    .await?;
    let register = async |at| VehicleTerminal::connect(at, TERMINAL).await?.register().await;
    ensure!(register(terminals).await.is_err(), "JT/T 808 passes");
    register(cluster.node("hq1")?.ports.sip).await.context("at the node's own port")?;

    near.kill();
    Entrance::to(&far)?.serves_the_page().await?;
    ask(&mut cluster, "board set gate open").await?;
    near.admit("HQ", &node, "")?;
    near.spawn(&log)?;
    let entrance = Entrance::to(&near)?;
    eventually("the edge serves again", PATIENCE, async || entrance.serves_the_page().await)
        .await?;
    for closed in [apps, terminals] {
        ensure!(TcpStream::connect(closed).await.is_err(), "{closed} is open unasked");
    }
    let logged = std::fs::read_to_string(&log)? + &cluster.node("hq1")?.log()?;
    ensure!(!logged.contains(&key) && !logged.contains("panicked"), "{logged}");
    cluster.end()
}
