//! A node's process dies, and the people on its telephones talk on.

use anyhow::{Result, ensure};
use tokio::time::Instant;
use weir_tests::phones::{Answers, Conduct};

use super::{PATIENCE, PCMA, Site, decoded_s, hear_on, hears, loud_s, recorded_s, talked_on};

const TALK_S: f64 = 1.5;

/// `kill -9` while one pair talks and another is on hold. The next life goes on with both
/// at the same ports: nobody is rung, nobody is told, and whoever hangs up later ends the
/// call for both sides. The journal has one answer and one end a call.
#[tokio::test(flavor = "multi_thread")]
async fn a_talk_and_a_call_on_hold_outlive_their_process() -> Result<()> {
    let mut site = Site::open().await?;
    let conduct = Conduct::answers(&[PCMA], Some(100));
    let mut pairs = Vec::new();
    for (from, to) in [("5101", "5102"), ("5103", "5104")] {
        let mut caller = site.pjsua(from, &conduct).await?;
        let callee = site.pjsua(to, &conduct).await?;
        caller.dial(to)?;
        caller.talks(PATIENCE).await?;
        hears(to, TALK_S, || recorded_s(&callee)).await?;
        pairs.push((caller, callee));
    }
    let [(talker, listener), (holder, held)] = &mut pairs[..] else { unreachable!() };
    holder.hold()?;
    held.sound_is("held_there", 1, PATIENCE).await?;
    site.cluster.node("r3")?.kill()?;
    let killed = Instant::now();
    site.cluster.node("r3")?.start().await?;
    let back = killed.elapsed();
    let calls = site.calls().await?;
    ensure!(calls.len() == 2, "the node shows {calls:?}");

    hear_on([talker, listener], TALK_S).await?;
    holder.resume()?;
    held.sound_is("active", 2, PATIENCE).await?;
    hear_on([holder, held], TALK_S).await?;

    listener.hang_up()?;
    talker.over(PATIENCE).await?;
    holder.hang_up()?;
    held.over(PATIENCE).await?;
    site.is_quiet().await?;
    eprintln!("outlived: back after {back:?}");
    for (caller, callee) in pairs.drain(..1) {
        talked_on("5101", &caller.heard().await?)?;
        talked_on("5102", &callee.heard().await?)?;
    }
    let facts = site.ended_facts(2).await?;
    let count = |kind: &str| facts.iter().filter(|one| *one == kind).count();
    ensure!(count("CallAnswered") == 2 && count("CallEnded") == 2, "the journal has {facts:?}");
    site.cluster.end()
}

/// `kill -9` while a transfer rings, while another one does that nobody will answer, and while a
/// call is parked; then once more while they talk. baresip is who is sent on: it drops packets
/// whose numbers go back.
#[tokio::test(flavor = "multi_thread")]
async fn transfers_and_a_parked_call_outlive_their_process() -> Result<()> {
    let mut site = Site::open().await?;
    let (prompt, slow) = (Conduct::answers(&[PCMA], Some(0)), Conduct::answers(&[PCMA], None));
    let (mut third, mut absent) =
        (site.pjsua("5111", &slow).await?, site.pjsua("5112", &slow).await?);
    let mut taker = site.pjsua("5113", &slow).await?;
    let mut callers = Vec::new();
    for (from, to) in [("5101", "5111"), ("5102", "5112"), ("5103", "*7")] {
        let mut caller = site.baresip(from, Answers::ByHand).await?;
        let mut own = site.pjsua(&from.replace("510", "512"), &prompt).await?;
        caller.dial(&own.number)?;
        own.talks(PATIENCE).await?;
        own.transfer(to)?;
        callers.push((caller, own));
    }
    third.called(PATIENCE).await?;
    absent.called(PATIENCE).await?;
    callers[2].1.over(PATIENCE).await?;
    let (saved, parked) = (site.cluster.node("r3")?.data().join("calls"), &callers[2].0);
    let music_s = || Ok(parked.heard()?.iter().map(loud_s).sum::<f64>());
    hears("who is parked", music_s()? + 1.0, music_s).await?;
    ensure!(std::fs::read_dir(saved)?.count() == 3, "not all three are saved");
    site.cluster.node("r3")?.kill()?;
    site.cluster.node("r3")?.start().await?;

    callers[1].1.hang_up()?;
    callers[1].1.over(PATIENCE).await?;
    callers[1].1.forget();
    third.answer()?;
    absent.hang_up()?;
    let shown = callers[1].1.called(PATIENCE).await?;
    ensure!(shown.contains("5102"), "who has sent him on is rung by {shown}");
    taker.dial("*75123")?;
    for _life in 0..2 {
        for ((caller, _), other) in callers.iter().zip([&third, &callers[1].1, &taker]) {
            hears(&other.number, recorded_s(other)? + 1.0, || recorded_s(other)).await?;
            hears(&caller.number, decoded_s(caller)? + 1.0, || decoded_s(caller)).await?;
        }
        site.cluster.node("r3")?.kill()?;
        site.cluster.node("r3")?.start().await?;
    }
    callers.iter_mut().try_for_each(|(caller, _)| caller.hang_up())?;
    site.is_quiet().await?;
    site.cluster.end()
}

/// A node that is asked to stop ends its calls, and has written that down when it is gone.
#[tokio::test(flavor = "multi_thread")]
async fn a_call_that_rings_while_its_node_stops_is_in_the_journal() -> Result<()> {
    let mut site = Site::open().await?;
    let mut caller = site.baresip("5101", Answers::ByHand).await?;
    let called = site.baresip("5102", Answers::ByHand).await?;
    caller.dial("5102")?;
    called.called(PATIENCE).await?;
    let node = site.cluster.node("r3")?;
    ensure!(node.terminate().await?.success(), "it did not stop well");
    node.start().await?;
    site.ended_facts(1).await?;
    site.cluster.end()
}
