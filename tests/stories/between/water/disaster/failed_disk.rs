//! A site's disk fills, and a machine runs from an older copy of its data.

use anyhow::{Result, ensure};
use serde_json::Value;
use weir_tests::program::run;
use weir_tests::{capability, disk};

use super::super::super::sites::{COMMANDER, HQ, R3, RC};
use super::super::{Basin, list};
use super::has_active;

const IMAGE_MIB: u64 = 256;
const INPUT: &str = r#"
[[alarm_input]]
id = "seepage"
name = "渗流"
site = "R3"
alarm = "orange"
"#;

#[tokio::test(flavor = "multi_thread")]
async fn what_a_full_disk_refuses_has_not_happened_and_the_centre_is_told() -> Result<()> {
    capability::loop_mounts().await?;
    let mut basin = Basin::open(&[HQ, RC, R3], INPUT, |_| String::new()).await?;
    let image = disk::image(&basin.sites.folder("r3.ext4"), IMAGE_MIB).await?;
    basin.run(&R3, "li", "alarm input seepage on").await?;
    let node = basin.sites.cluster.node(R3.node)?;
    node.terminate().await?;
    let (from, image_name) = (node.mount().to_string_lossy().into_owned(), image.to_string_lossy());
    std::fs::remove_file(node.socket()).ok();
    run("mkfs.ext4", ["-q", "-F", "-m", "0", "-d", &from, &image_name]).await?.ended_with(0)?;
    node.live_on(&image);
    node.start().await?;
    let folder = node.disk();
    disk::fill_wholly(&folder, &folder.join("node"))?;
    node.kill()?;
    node.start().await?;

    let spoken =
        format!("order spoken R3 --from HQ --speaker {COMMANDER} --outflow 400 --read-back");
    for line in [&spoken, "duty write 县防办来电", "alarm input seepage off"] {
        basin.is_refused(&R3, ("li", line), "nothing was changed").await?;
    }
    basin.until(&HQ, &["alarm", "list"], |shown| has_active(shown, "disk_failed")).await?;

    let node = basin.sites.cluster.node(R3.node)?;
    std::fs::remove_file(node.disk().join("filler"))?;
    node.terminate().await?;
    node.start().await?;
    let shift = basin.run(&R3, "li", "duty write 磁盘已清理").await?;
    ensure!(list(&shift["entries"]).len() == 1, "{shift}");
    let orders = basin.run(&R3, "li", "order list").await?;
    ensure!(orders["orders"].as_array().is_some_and(Vec::is_empty), "{orders}");
    ensure!(has_active(&basin.run(&R3, "li", "alarm list").await?, "input"), "it was cleared");
    let is_over = |shown: &Value| {
        let all = list(&shown["alarms"]).iter();
        all.filter(|one| one["kind"] == "disk_failed" && !one["cleared_ms"].is_null()).count() == 1
    };
    basin.until(&HQ, &["alarm", "list"], is_over).await?;
    basin.sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_clone_of_a_node_is_named_by_doctor_and_an_alarm() -> Result<()> {
    let mut basin = Basin::open(&[HQ, RC, R3], "", |_| String::new()).await?;
    let (clone, node) = (basin.sites.folder("clone"), basin.sites.cluster.node(R3.node)?);
    node.terminate().await?;
    let data = node.data();
    run("cp", ["-a".as_ref(), data.as_os_str(), clone.as_os_str()]).await?.ended_with(0)?;
    node.start().await?;
    for nth in 0..20 {
        basin.run(&R3, "li", &format!("journal note 第{nth}条")).await?;
    }
    basin.is_kept_elsewhere(&R3).await?;
    ensure!(!basin.findings(&R3).await?.contains(&"identity-shared".into()), "there is no clone");

    let node = basin.sites.cluster.node(R3.node)?;
    node.kill()?;
    std::fs::remove_dir_all(&data)?;
    std::fs::rename(&clone, &data)?;
    node.start().await?;
    basin.until(&HQ, &["alarm", "list"], |shown| has_active(shown, "identity_shared")).await?;
    ensure!(basin.findings(&R3).await?.contains(&"identity-shared".into()), "doctor is silent");
    basin.sites.end()
}
