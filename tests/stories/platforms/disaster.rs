//! A site loses its disk, and then the whole cluster is restored from a backup. Each time the
//! recorder registers again with the password that was typed, and its cameras work as before.

use std::time::Duration;

use anyhow::{Result, ensure};
use hyper::Method;
use serde_json::{Value, json};
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::ports;
use weir_tests::wait::eventually;

use super::{CHANNEL, DEVICE, DIRECTORY, Fake, PATIENCE, ask, comes_to_say};
use crate::backup::make_key;

const ADOPTED: &str = "34020000001310100002";

/// Returns the recorder, once one of its channels has been adopted.
async fn open(cluster: &mut Cluster, site: &str, at_hq: &str) -> Result<Fake> {
    let (listen, (first, last)) = (ports::free()?.sip.to_string(), ports::sound()?);
    let port = format!(
        "[gb28181]\nlisten = {listen:?}\nid = '34020000002000000001'\n\
         media_ports = [{first}, {last}]"
    );
    let mut hq1 = Node::new(cluster.folder(), Place { name: "hq1", site: "HQ" })?;
    let r3 = Node::new(cluster.folder(), Place { name: "r3", site: "R3" })?;
    hq1.configure(at_hq)?;
    if site == "HQ" { &hq1 } else { &r3 }.configure(&port)?;
    let directory = cluster.folder().join("directory.toml");
    let entries = DIRECTORY.split("[[gb_upper]]").next().unwrap_or_default();
    std::fs::write(&directory, entries.replace("site = \"R3\"", &format!("site = {site:?}")))?;
    hq1.command(&["init", "--profile", "lan"]).await?;
    hq1.start().await?;
    cluster.adopt(hq1);
    cluster.leader(&[]).await?;
    cluster.ask("hq1", &["apply", "-f", &directory.to_string_lossy()]).await?.ended_with(0)?;
    if site != "HQ" {
        cluster.admit(r3, "learner").await?;
    }
    let line = format!("--platform {listen} --id {DEVICE} --channels 5 --keepalive-s 1");
    let hq1 = &*cluster.node("hq1")?;
    let password = json!({ "of": "gb_device", "id": DEVICE, "password": "secret-word" });
    let typed = async || ask(hq1, Method::PUT, "camera-passwords", password.clone()).await;
    eventually("the password is taken", PATIENCE, typed).await?;
    let device = Fake::start(cluster.folder(), "fake-gb-device", &line)?;
    let hq1 = &*cluster.node("hq1")?;
    comes_to_say(hq1, &format!("gb-devices/{DEVICE}/channels?site={site}"), &["\"total\":5"])
        .await?;
    let chosen = json!({ "site": site, "channels": [{ "id": ADOPTED, "camera": "spillway" }] });
    ask(hq1, Method::POST, &format!("gb-devices/{DEVICE}/adoption"), chosen).await?;
    Ok(device)
}

async fn works_as_before(cluster: &mut Cluster, site: &str, device: &mut Fake) -> Result<()> {
    let hq1 = &*cluster.node("hq1")?;
    let state = ["\"state\":\"online\"", "\"is_whole\":true"];
    comes_to_say(hq1, &format!("gb-devices?site={site}"), &state).await?;
    let listed = ["\"total\":5", "\"camera\":\"dome\"", "\"camera\":\"spillway\""];
    comes_to_say(hq1, &format!("gb-devices/{DEVICE}/channels?site={site}"), &listed).await?;
    device.order("alarm 1").await?;
    device.notes("preset", |line| line["with"] == "2" && line["channel"] == CHANNEL).await?;
    let picture = async || ask(hq1, Method::GET, "cameras/spillway/snapshot", Value::Null).await;
    eventually("the adopted channel has a picture", PATIENCE, picture).await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_lost_disk_a_device_registers_again_and_its_cameras_work() -> Result<()> {
    let mut cluster = Cluster::empty()?;
    let mut device = open(&mut cluster, "R3", "").await?;
    let compared = cluster.node("r3")?.data().join("copies/compared");
    eventually("the password is sealed at headquarters", PATIENCE, async || {
        ensure!(compared.exists(), "no {}", compared.display());
        Ok(())
    })
    .await?;
    let r3 = cluster.node("r3")?;
    r3.kill()?;
    std::fs::remove_dir_all(r3.data())?;
    let token = eventually("a token is made", Duration::from_secs(60), async || {
        cluster.ask("hq1", &["node", "replace", "r3"]).await?.ended_with(0)
    });
    let token = token.await?.out;
    let r3 = cluster.node("r3")?;
    r3.command(&["join", "--role", "learner", "--token", token.trim()]).await?;
    r3.start().await?;
    works_as_before(&mut cluster, "R3", &mut device).await?;
    cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn after_a_restore_a_device_registers_again_and_its_cameras_work() -> Result<()> {
    let (mut cluster, elsewhere) = (Cluster::empty()?, tempfile::tempdir()?);
    let file = |name: &str| elsewhere.path().join(name).to_string_lossy().into_owned();
    let (folder, key) = (file("usb"), file("backup.key"));
    std::fs::create_dir(&folder)?;
    let daily =
        format!("[backup]\nfolder = {folder:?}\npublic_keys = [{:?}]", make_key(&key).await?);
    let mut device = open(&mut cluster, "HQ", &daily).await?;
    cluster.ask("hq1", &["backup", "run"]).await?.ended_with(0)?;
    let hq1 = cluster.node("hq1")?;
    hq1.kill()?;
    std::fs::remove_dir_all(hq1.data())?;
    hq1.command(&["backup", "restore", &folder, "--key", &key]).await?;
    hq1.start().await?;
    works_as_before(&mut cluster, "HQ", &mut device).await?;
    cluster.end()
}
