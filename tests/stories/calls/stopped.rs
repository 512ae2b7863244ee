//! The cluster's part of a node stops, because its disk has failed, and people talk on.

use anyhow::{Context, Result, ensure};
use weir_tests::capability;
use weir_tests::disk;
use weir_tests::node::Node;
use weir_tests::phones::Conduct;
use weir_tests::wait::eventually_every;

use super::{LOOK, PATIENCE, PCMA, Site, hear_on, heard_last, hears, is_the_tone, recorded_s};

const TALK_S: f64 = 1.5;
const IMAGE_MIB: u64 = 192;
/// How much of the failed disk can still be read.
const LEFT_MIB: u64 = 16;

/// Two talk and never notice; two others call each other when nothing can be decided or
/// written down any more.
#[tokio::test(flavor = "multi_thread")]
async fn calls_go_on_and_begin_when_the_disk_has_failed() -> Result<()> {
    capability::loop_mounts().await?;
    let mut site = Site::open_on(Some(IMAGE_MIB), Node::speaks_sip_apart).await?;
    let conduct = Conduct::answers(&[PCMA], Some(100));
    let mut talker = site.pjsua("5101", &conduct).await?;
    let mut listener = site.pjsua("5102", &conduct).await?;
    let (mut later, latest) =
        (site.pjsua("5103", &conduct).await?, site.pjsua("5104", &conduct).await?);
    talker.dial("5102")?;
    talker.talks(PATIENCE).await?;
    hear_on([&talker, &listener], TALK_S).await?;

    let image = site.folder("r3.ext4");
    let node = site.cluster.node("r3")?;
    disk::shrink(&image, node.pid()?, node.mount(), LEFT_MIB).await?;
    eventually_every(LOOK, "consensus stops", PATIENCE, async || {
        let written = site.cluster.ask("r3", &["board", "set", "gate", "30%"]).await?;
        ensure!(written.code != Some(0), "a write was taken");
        let why = site.cluster.node("r3")?.api().status().await?.stopped;
        why.map(drop).context("it does not say that consensus stopped")
    })
    .await?;

    later.dial("5104")?;
    later.talks(PATIENCE).await?;
    hears("5104", TALK_S, || recorded_s(&latest)).await?;
    later.hang_up()?;
    hear_on([&talker, &listener], TALK_S).await?;
    listener.hang_up()?;
    talker.over(PATIENCE).await?;
    site.is_quiet().await?;
    for (who, wave) in [("5101", talker.heard().await?), ("5102", listener.heard().await?)] {
        heard_last(who, &wave)?;
        // Without a gap: nobody notices that the disk has failed.
        let seconds = wave.seconds() - 1.0;
        is_the_tone(who, wave.part(0.5, wave.seconds() - 0.3), wave.rate, seconds)?;
    }
    site.cluster.end()
}

/// The node is started in that state, as by a service that was ended while the disk was full.
#[tokio::test(flavor = "multi_thread")]
async fn telephones_register_and_call_after_a_start_on_a_full_disk() -> Result<()> {
    capability::loop_mounts().await?;
    let mut site = Site::open_on(Some(IMAGE_MIB), Node::speaks_sip_apart).await?;
    let node = site.cluster.node("r3")?;
    disk::fill_wholly(&node.disk(), &node.disk().join("node"))?;
    node.kill()?;
    let why = node.start().await?.stopped.context("it takes part on a full disk")?;
    ensure!(why.contains("the disk is full"), "{why}");

    let conduct = Conduct::answers(&[PCMA], Some(100));
    let mut caller = site.pjsua("5101", &conduct).await?;
    let called = site.pjsua("5102", &conduct).await?;
    caller.dial("5102")?;
    caller.talks(PATIENCE).await?;
    hears("5102", TALK_S, || recorded_s(&called)).await?;
    caller.hang_up()?;
    caller.over(PATIENCE).await?;
    site.cluster.end()
}
