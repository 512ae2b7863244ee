//! Faxes between a node and a machine that knows nothing of Weir, judged by their pixels. A fax
//! takes its real time, so `make test` plays only the story here, and `make accept-water` the rest.

mod documents;
mod incoming;
mod office;
mod outgoing;
pub(crate) mod paper;

use anyhow::{Result, ensure};
use weir_tests::wait::eventually;

pub(crate) use office::Machine;
use office::{COUNTY, OFFICER, Office, PATIENCE, STATION_ID, id};
use paper::Bitmap;

#[tokio::test(flavor = "multi_thread")]
async fn one_comes_into_the_duty_log_while_another_goes_out() -> Result<()> {
    let mut office = Office::open().await?;
    let machine = office.receiver("5102", &["--t38", "offer"]).await?;
    let page = [Bitmap::drawn(1, 96)];
    let county = office.sender(COUNTY, (&page, 196), &[])?;
    let out = office.send("５１０２", &paper::pdf(&[4])).await?;

    let (fax, ended) = (office.arrived(1).await?, county.says("ended", 0).await?);
    ensure!(ended["ok"] == true && ended["station_id"] == STATION_ID, "{ended}");
    ensure!(fax["number"] == COUNTY && fax["station_id"] == COUNTY, "{fax}");
    ensure!(fax["is_complete"] == true && fax["transport"] == "t38", "{fax}");
    office.holds(&fax, &page, 196, 1).await?;
    office.delivered(&out, &machine.says("ended", 0).await?, &[4]).await?;

    let (shift, came) = (office.shift().await?, id(&fax)?);
    let open = shift["open"].to_string();
    ensure!(
        open.contains(&format!("fax/{came}")) && open.contains(&format!("fax/{out}")),
        "{open}"
    );
    ensure!(shift["faxes"].to_string().contains(&format!("/api/v1/faxes/{came}/pdf")), "{shift}");
    let handled = office.fax(&["handle", &came, "--note", "已呈带班领导"]).await?;
    ensure!(handled["handled"]["written"]["who"] == OFFICER, "{handled}");
    office.fax(&["confirm", &out, "--with", "王强"]).await?;
    let shift = office.shift().await?;
    ensure!(!shift["open"].to_string().contains("fax/"), "{shift}");
    eventually("the journal has it all", PATIENCE, async || {
        let found = office.site.json(&["journal", "search", "--kind", "fax"]).await?.to_string();
        for words in [fax["sha256"].as_str().unwrap_or("?"), "已呈带班领导", "has 王强 confirm"]
        {
            ensure!(found.contains(words), "the journal lacks {words}: {found}");
        }
        Ok(())
    })
    .await?;
    office.site.cluster.end()
}
