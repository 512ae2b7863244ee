//! A telephone's lamp shows a number of another site. PJSIP reads what the lamp is told.

use anyhow::Result;
use weir_tests::phones::{Conduct, Pjsua};

use super::basin::people;
use super::sites::{HQ, PATIENCE, R5, Sites};
use crate::calls::PCMA;

async fn phone(sites: &mut Sites, number: &str) -> Result<Pjsua> {
    let (account, conduct) = (sites.account(number)?, Conduct::answers(&[PCMA], Some(0)));
    let phone = Pjsua::start(&sites.folder(number), &account, &conduct).await?;
    phone.registered(PATIENCE).await?;
    Ok(phone)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_lamp_shows_a_telephone_behind_the_satellite_and_goes_off_in_a_cut() -> Result<()> {
    let mut sites = Sites::open(&[HQ, R5], &people()?).await?;
    let mut watcher = phone(&mut sites, "1101").await?;
    let (mut caller, _called) =
        (phone(&mut sites, "7101").await?, phone(&mut sites, "7102").await?);
    watcher.watch("7102")?;
    watcher.lamp("7102", "idle", PATIENCE).await?;
    caller.dial("7102")?;
    watcher.lamp("7102", "busy", PATIENCE).await?;
    watcher.forget();
    sites.cluster.ask(R5.node, &["link", "cut"]).await?.ended_with(0)?;
    caller.hang_up()?;
    watcher.lamp("7102", "offline", PATIENCE).await?;
    sites.cluster.ask(R5.node, &["link", "heal"]).await?.ended_with(0)?;
    watcher.lamp("7102", "idle", 2 * PATIENCE).await?;
    sites.end()
}
