//! A GB/T 28181 camera turns when its node is killed. Its next keep-alive is a minute away, so it
//! does not know, and does not register again.

use anyhow::{Result, ensure};
use hyper::Method;
use serde_json::json;

use super::lan::{NODES, SHARED, address};
use super::site::{Pair, Parts};
use crate::platforms::{Fake, ask, comes_to_say};

const DEVICE: &str = "34020000001180000001";
const CAMERA: &str = r#"
[[person]]
id = "lin.guodong"
name = "林国栋"
roles = [{ role = "commander", sites = "all" }, { role = "admin", sites = "all" }]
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
"#;

pub(super) async fn is_stopped_by_the_partner(mut pair: Pair) -> Result<()> {
    let Parts { serving: old, standby: new } = pair.settled().await?;
    pair.site.node = old;
    pair.site.apply(&(crate::calls::directory(&NODES) + CAMERA)).await?;
    pair.site.cluster.directory_everywhere().await?;
    let folder = pair.site.cluster.folder().to_owned();
    let node = &*pair.site.cluster.node(old)?;
    let password = json!({ "of": "gb_site", "id": "R3", "password": "secret-word" });
    let saved = ask(node, Method::PUT, "camera-passwords", password).await?;
    ensure!(saved == r#"{"silent":[]}"#, "{saved}");
    let line =
        format!("--platform {SHARED}:5070 --id {DEVICE} --listen {}:5062", address("phones")?);
    let runtime = tokio::runtime::Handle::current();
    let device = pair.lan.devices()?.enter(|| {
        let _entered = runtime.enter();
        Fake::start(&folder, "fake-gb-device", &line)
    })?;
    comes_to_say(node, "gb-devices?site=R3", &["\"is_whole\":true"]).await?;

    let noted = pair.site.cluster.node(new)?.data().join("camera-movements.json");
    let node = &*pair.site.cluster.node(old)?;
    let began = tokio::time::Instant::now();
    while !noted.exists() && began.elapsed() < crate::calls::PATIENCE {
        let order = json!({ "action": "move", "pan": 50 });
        ask(node, Method::POST, "cameras/dome/steering", order).await?;
    }
    pair.kill(old)?;
    let killed_ms = std::time::UNIX_EPOCH.elapsed()?.as_millis();
    pair.takes_over(new).await?;
    let stopped = device.notes("stopped", |_| true).await?;
    let after_ms =
        stopped["t_ms"].as_u64().map(u128::from).and_then(|ms| ms.checked_sub(killed_ms));
    eprintln!("pair: the camera stopped {after_ms:?} ms after the kill");
    ensure!(after_ms.is_some(), "its own node stopped it: {stopped}");
    comes_to_say(
        pair.site.cluster.node(new)?,
        "gb-devices?site=R3",
        &["\"online\":0", "\"has_password\":true"],
    )
    .await?;
    pair.end()
}
