//! Bridges join groups and single bearers for a time. One that would close a loop is refused.

use anyhow::{Result, ensure};
use serde_json::Value;
use weir_tests::radio::RadioEvent;

use super::{HQ, Net, R3, SATELLITE, SYLLABLES, group, radio, row, rtp_radio, telephone, text};

const ON_CHANNEL_THREE: &str = "guard_ms = 800\nchannel = \"VHF-3\"";

async fn is_refused(net: &mut Net, members: &str) -> Result<()> {
    let outcome = net.order(&HQ, &format!("talk bridge {members}")).await;
    let outcome = outcome.map_err(|error| format!("{error:#}"));
    // A refusal says why, in both languages.
    ensure!(outcome.as_ref().is_err_and(|why| why.contains(" / ")), "{members}: {outcome:?}");
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn a_bridge_joins_groups_and_a_satellite_telephone_and_loops_are_refused() -> Result<()> {
    let dike = [rtp_radio("1190"), rtp_radio("1191")];
    let valley = [rtp_radio("5190")];
    let same_channel = ["1193", "1194"]
        .map(|number| radio(number, "--keying rtp --receive rtp", ON_CHANNEL_THREE));
    let members = [&dike[..], &valley, &[SATELLITE, telephone("1101")], &same_channel].concat();
    let directory = group("1700", &[HQ], &dike, "") + &group("5700", &[R3], &valley, "");
    let mut net = Net::open(&[HQ, R3], &members, &directory).await?;
    net.listen("1700", &["1190", "1191"]).await?;
    net.listen("5700", &["5190"]).await?;
    net.turn("1190", &["1191"]).await?;
    is_refused(&mut net, "1190 1191").await?;
    is_refused(&mut net, "1193 1194").await?;

    let bridge = net.order(&HQ, "talk bridge 1700 5700 5192 1101").await?;
    let (id, number) = (text(&bridge["id"])?, text(&bridge["group"])?);
    let joined = ["1190", "1191", "5190", SATELLITE.number, "1101"];
    net.listen(&number, &joined).await?;
    for speaker in ["5190", SATELLITE.number] {
        net.turn(speaker, &joined).await?;
    }
    net.turn_by("1101", &format!("say {SYLLABLES}"), &joined).await?;
    is_refused(&mut net, "5700 1700").await?;
    is_refused(&mut net, "5192 1193").await?;
    let shows_cost = |shown: &Value| row(&shown["radios"], SATELLITE.number)["cost_fen"] == 160;
    net.shows(&R3, "talk list", shows_cost).await?;

    net.order(&HQ, &format!("talk end {id}")).await?;
    for number in [SATELLITE.number, "1101"] {
        net.has(number, 0, &RadioEvent::Ended).await?;
    }
    net.listen("1700", &["1190", "1191"]).await?;
    net.turn("1191", &["1190"]).await?;
    net.nothing_between_turns().await?;
    for kind in ["talk_call.opened", "talk_call.closed"] {
        let count = net.records(&HQ, kind).await?;
        ensure!(count == 1, "the journal has {count} of {kind}");
    }
    net.sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_conference_takes_a_group_and_a_radio_without_asking_them_for_its_key() -> Result<()> {
    let dike = [rtp_radio("1190"), rtp_radio("1191")];
    let members = [&dike[..], &[rtp_radio("5190"), telephone("1101")]].concat();
    let mut net = Net::open(&[HQ, R3], &members, &group("1700", &[HQ], &dike, "")).await?;
    net.listen("1700", &["1190", "1191"]).await?;
    net.order(&HQ, "conference open 500 1700 5190 1101 --confirm 1").await?;
    net.shows(&HQ, "conference show 500", |shown| shown["joined"] == 2).await?;
    net.has("1101", 0, &RadioEvent::Connected).await?;
    net.perform("1101", "pause 500, key 1").await?;
    net.shows(&HQ, "conference show 500", |shown| shown["joined"] == 3).await?;
    net.forget()?;

    let all = ["1190", "1191", "5190", "1101"];
    net.turn_by("1101", &format!("say {SYLLABLES}"), &all).await?;
    for speaker in ["1190", "5190"] {
        net.turn(speaker, &all).await?;
    }
    net.order(&HQ, "conference end 500").await?;
    net.has("1101", 0, &RadioEvent::Ended).await?;
    net.turn("1191", &["1190"]).await?;
    net.sites.end()
}
