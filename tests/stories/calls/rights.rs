//! Who has a device's password calls nobody outside that the device may not call.

use anyhow::{Result, ensure};
use weir_tests::phones::{Answers, Conduct};

use super::{PATIENCE, PCMA, Site, directory};

/// A line outside, and a loudspeaker on a pole.
const MORE: &str = r#"
[[extension]]
number = "5290"
site = "R3"
kind = "trunk"

[[zone]]
id = "5401"
site = "R3"
name_zh = "坝顶"
name_en = "Dam crest"
speakers = { count = 1, first = "5411" }
"#;

#[tokio::test(flavor = "multi_thread")]
async fn a_loudspeakers_password_reaches_help_and_no_number_outside() -> Result<()> {
    let mut site = Site::open().await?;
    site.furnish(&(directory(&["r3"]) + MORE)).await?;
    let line = site.pjsua("5290", &Conduct::answers(&[PCMA], Some(0))).await?;
    let desk = site.baresip("5001", Answers::ByHand).await?;
    let mut speaker = site.baresip("5411", Answers::ByHand).await?;
    for _ in 0..5 {
        speaker.dial("13900000000")?;
        let why = speaker.over(PATIENCE).await?;
        ensure!(why.contains("403"), "the loudspeaker was told {why}");
    }
    speaker.dial("112")?;
    desk.called(PATIENCE).await?;
    speaker.hang_up()?;

    let mut person = site.baresip("5102", Answers::ByHand).await?;
    person.dial("00442079460958")?;
    let why = person.over(PATIENCE).await?;
    ensure!(why.contains("403") && !line.in_call(), "calling abroad it was told {why}");
    person.dial("13900000000")?;
    person.talks(PATIENCE).await?;
    person.hang_up()?;

    site.journal_says(&[
        "5411 → 13900000000",
        "5102 → 00442079460958",
        "不能拨打外线",
        "calls no numbers outside",
        "密码",
    ])
    .await?;
    let found = site.cluster.ask("r3", &["doctor", "-o", "json"]).await?.out;
    ensure!(found.contains("calls-refused") && found.contains("5411"), "the doctor says {found}");
    site.is_quiet().await?;
    site.cluster.end()
}
