//! A recorder registers at a reservoir by GB/T 28181, and headquarters offers one of its channels
//! to an upper platform. What the fakes write down is the judge.

mod disaster;

use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use hyper::Method;
use serde_json::{Value, json};
use tokio::io::AsyncWriteExt;
use tokio::process::{Child, Command};
use tokio::time::timeout;
use weir_tests::cluster::Cluster;
use weir_tests::http::{HttpClient, local_request};
use weir_tests::node::{Node, Place};
use weir_tests::ports;
use weir_tests::program::weir_binary;
use weir_tests::wait::eventually;

const PATIENCE: Duration = Duration::from_secs(30);
const DEVICE: &str = "34020000001180000001";
const CHANNEL: &str = "34020000001310100001";
const OFFERED: &str = "42010000001320000001";
const QUIRKS: &str = "raw-address,stray-end,short-length,shuffled-pages,own-ssrc,private-packets";
const DIRECTORY: &str = r#"
[[person]]
id = "lin.guodong"
name = "林国栋"
roles = [{ role = "commander", sites = "all" }, { role = "admin", sites = "all" }]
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
[[gb_device]]
id = "34020000001180000001"
site = "R3"
name = "闸区录像机"
[[camera]]
id = "dome"
site = "R3"
name = "坝顶球机"
url = "gb28181://34020000001180000001/34020000001310100001"
steers = true
[[camera.preset]]
name = "闸门"
token = "2"
on_alarm = true
[[gb_upper]]
id = "province"
site = "HQ"
name = "省平台"
address = "$UPPER"
server_id = "42000000002000000001"
steering = true
[[gb_upper.channel]]
camera = "dome"
id = "42010000001320000001"
"#;

pub(crate) struct Fake {
    process: Child,
    ledger: PathBuf,
}

impl Fake {
    pub(crate) fn start(folder: &Path, program: &str, line: &str) -> Result<Self> {
        let ledger = folder.join(format!("{program}.ledger"));
        let mut command = Command::new(weir_binary()?.with_file_name(program));
        command.args(line.split(' ')).args(["--password", "secret-word", "--ledger"]).arg(&ledger);
        command.current_dir(folder).stdin(Stdio::piped()).kill_on_drop(true);
        Ok(Self { process: command.spawn()?, ledger })
    }

    async fn order(&mut self, order: &str) -> Result<()> {
        let input = self.process.stdin.as_mut().context("it has no input")?;
        Ok(input.write_all(format!("{order}\n").as_bytes()).await?)
    }

    /// Waits for such an event. A fake that has objected to anything has none.
    pub(crate) async fn notes(&self, event: &str, fits: impl Fn(&Value) -> bool) -> Result<Value> {
        eventually(event, PATIENCE, async || {
            let all = std::fs::read_to_string(&self.ledger)?;
            ensure!(!all.contains("objection"), "{all}");
            let mut lines = all.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
            lines.find(|line| line["event"] == event && fits(line)).with_context(|| all.clone())
        })
        .await
    }
}

pub(crate) async fn ask(node: &Node, method: Method, path: &str, body: Value) -> Result<String> {
    let request = local_request(method, &format!("/api/v1/{path}"), Some("lin.guodong"))
        .header("content-type", "application/json")
        .body(if body.is_null() { String::new() } else { body.to_string() }.into())?;
    let answer = async { anyhow::Ok(HttpClient::unix(&node.socket()).await?.send(request).await?) };
    let answer = timeout(PATIENCE, answer).await??;
    let text = String::from_utf8_lossy(answer.body()).into_owned();
    ensure!(answer.status().is_success(), "{path}: {} {text}", answer.status());
    Ok(text)
}

pub(crate) async fn comes_to_say(node: &Node, path: &str, parts: &[&str]) -> Result<()> {
    eventually(path, PATIENCE, async || {
        let said = ask(node, Method::GET, path, Value::Null).await?;
        ensure!(parts.iter().all(|part| said.contains(part)), "{parts:?} in {said}");
        Ok(())
    })
    .await
}

/// Returns the node, and the address at which it speaks GB/T 28181.
fn platform(cluster: &Cluster, place: Place<'_>, id: &str, peer: &str) -> Result<(Node, String)> {
    let secrets = cluster.folder().join(format!("{}.secrets.toml", place.name));
    std::fs::write(&secrets, format!("[{peer}]\npassword = \"secret-word\"\n"))?;
    let (node, listen) = (Node::new(cluster.folder(), place)?, ports::free()?.sip.to_string());
    let (first, last) = ports::sound()?;
    node.configure(&format!(
        "[cameras]\nsecrets = {secrets:?}\n\
         [gb28181]\nlisten = {listen:?}\nid = {id:?}\nmedia_ports = [{first}, {last}]"
    ))?;
    Ok((node, listen))
}

/// Returns the device and the upper platform.
async fn open(cluster: &mut Cluster) -> Result<[Fake; 2]> {
    let (hq, reservoir) = (Place { name: "hq1", site: "HQ" }, Place { name: "r3", site: "R3" });
    let (mut hq1, _) = platform(cluster, hq, "42010000002000000001", "upper-province")?;
    let (r3, listen) = platform(cluster, reservoir, "34020000002000000001", DEVICE)?;
    let province = ports::free()?.sip.to_string();
    let upper =
        Fake::start(cluster.folder(), "fake-gb-upper", &format!("--listen {province} --media ."))?;
    let line = format!("--platform {listen} --id {DEVICE} --channels 5 --quirks {QUIRKS}");
    let device = Fake::start(cluster.folder(), "fake-gb-device", &line)?;
    let directory = cluster.folder().join("directory.toml");
    std::fs::write(&directory, DIRECTORY.replace("$UPPER", &province))?;
    hq1.command(&["init", "--profile", "lan"]).await?;
    hq1.start().await?;
    cluster.adopt(hq1);
    cluster.leader(&[]).await?;
    cluster.ask("hq1", &["apply", "-f", &directory.to_string_lossy()]).await?.ended_with(0)?;
    cluster.admit(r3, "learner").await?;
    Ok([device, upper])
}

#[tokio::test(flavor = "multi_thread")]
async fn a_recorder_with_quirks_is_listed_watched_from_above_and_turned_by_its_alarm() -> Result<()>
{
    let mut cluster = Cluster::empty()?;
    let [mut device, mut upper] = open(&mut cluster).await?;
    let hq1 = &*cluster.node("hq1")?;
    let channels = format!("gb-devices/{DEVICE}/channels?site=R3");
    comes_to_say(hq1, &channels, &["\"total\":5", "溢洪道 2", "坝顶球机 5"]).await?;

    let listed = upper.notes("catalog", |line| line["items"].to_string().contains(OFFERED)).await?;
    ensure!(listed["items"].to_string().contains("坝顶球机"), "{listed}");
    let began = Instant::now();
    // The camera is off line until headquarters has heard that its recorder came.
    for asked in 1.. {
        upper.order(&format!("play {OFFERED} tcp")).await?;
        let answer = eventually("the answer", PATIENCE, async || {
            let all = std::fs::read_to_string(&upper.ledger)?;
            let mut answers = all.lines().filter(|line| line.contains("\"event\":\"answered\""));
            Ok(serde_json::from_str::<Value>(answers.nth(asked - 1).context("none yet")?)?)
        });
        let answer = answer.await?;
        if answer["code"] == 200 {
            break;
        }
        ensure!(answer["code"] == 480 && began.elapsed() < PATIENCE, "{answer}");
    }
    let has_moved = |line: &Value| line["packs"].as_u64() > Some(5) && line["maps"] != 0;
    ensure!(upper.notes("media", has_moved).await?["gaps"] == 0);
    device.notes("invited", |line| line["channel"] == CHANNEL && line["by"] == "tcp").await?;
    upper.order(&format!("ptz {OFFERED} 2 128 0")).await?;
    device.notes("turns", |line| line["with"][0].as_f64() < Some(0.0)).await?;

    // The upper platform never says stop: the alarm outranks it, and a commander the alarm.
    device.order("broken-xml\nalarm 1").await?;
    device.notes("preset", |line| line["with"] == "2").await?;
    comes_to_say(hq1, "alarms", &["有人进入闸区", "dome"]).await?;
    ask(hq1, Method::POST, "cameras/dome/steering", json!({ "action": "move", "tilt": -100 }))
        .await?;
    let turned = device.notes("turns", |line| line["with"][1].as_f64() < Some(0.0)).await?;
    let is_later = |line: &Value| line["t_ms"].as_u64() > turned["t_ms"].as_u64();
    device.notes("stopped", is_later).await?;

    device.order("remove 5").await?;
    device.notes("obeyed", |line| line["order"] == "remove 5").await?;
    ask(hq1, Method::POST, &format!("gb-devices/{DEVICE}/refresh"), json!({ "site": "R3" }))
        .await?;
    comes_to_say(hq1, &channels, &["坝顶球机 5", "\"is_absent\":true"]).await?;
    upper.order(&format!("bye {OFFERED}")).await?;
    upper.notes("media_ended", |_| true).await?;

    device.order("remove 1").await?;
    device.notes("obeyed", |line| line["order"] == "remove 1").await?;
    ask(hq1, Method::POST, &format!("gb-devices/{DEVICE}/refresh"), json!({ "site": "R3" }))
        .await?;
    // The reservoir does not vote, and reads another site's devices all the same.
    comes_to_say(cluster.node("r3")?, "gb-devices?site=HQ", &["42010000002000000001"]).await?;
    eventually("the platform is told that the camera is off", PATIENCE, async || {
        upper.order("catalog").await?;
        let all = std::fs::read_to_string(&upper.ledger)?;
        let last = all.lines().rfind(|line| line.contains("\"Status\"")).unwrap_or_default();
        ensure!(last.contains("OFF"), "{last}");
        Ok(())
    })
    .await?;
    cluster.end()
}
