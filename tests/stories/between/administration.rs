//! The directory is looked after by several people at once, with files and in the browser, and
//! nobody's change is lost.

use std::process::Stdio;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use weir_tests::capability;
use weir_tests::wait::eventually_every;

use super::basin::people;
use super::broadcast::type_secret;
use super::sites::{COMMANDER, HQ, LOOK, PATIENCE, R3, R5, Sites};

const PASSWORD: &str = "qinglan-2026-night";
const ADMINISTRATORS: &str = r#"
[[person]]
id = "xi.tong"
name = "席彤"
roles = [{ role = "system_admin", sites = "all" }]

[[person]]
id = "an.quan"
name = "安泉"
roles = [{ role = "security_admin", sites = "all" }]
"#;
const BOOK: &str =
    "防汛通讯录\t\t\r\n单位\t姓名\t手机\r\n上湾村\t江满仓\t199 0000 0125\r\n\t江 春\t1.99E+10\r\n";

/// As Excel saves "Unicode text".
fn book(sites: &Sites) -> Result<String> {
    let file = sites.folder("通讯录.txt");
    let units = "\u{feff}".encode_utf16().chain(BOOK.encode_utf16());
    std::fs::write(&file, units.flat_map(u16::to_le_bytes).collect::<Vec<_>>())?;
    Ok(file.to_string_lossy().into_owned())
}

/// The directory's file, exported anew under this name.
async fn exported(sites: &mut Sites, name: &str) -> Result<(String, String)> {
    let file = sites.folder(name).to_string_lossy().into_owned();
    sites.json(HQ.node, &["directory", "export", "-f", &file]).await?;
    Ok((std::fs::read_to_string(&file)?, file))
}

async fn history(sites: &mut Sites, node: &str) -> Result<Vec<Value>> {
    let history = sites.json(node, &["directory", "history"]).await?;
    history["revisions"].as_array().cloned().context("no revisions")
}

#[tokio::test(flavor = "multi_thread")]
async fn older_files_merge_telephone_books_come_in_once_and_a_change_is_undone() -> Result<()> {
    let mut sites = Sites::open(&[HQ, R3], &people()?).await?;
    let (first, mine) = exported(&mut sites, "mine.toml").await?;
    let odd = sites.folder("odd.toml").to_string_lossy().into_owned();
    std::fs::write(
        &odd,
        format!("{first}\n[[audio]]\nid = 'a'\nlang = 'en'\ntext = 'in {{minute'\n"),
    )?;
    let dry = sites.cluster.ask(HQ.node, &["apply", "-f", &odd, "--dry-run"]).await?;
    let real = sites.cluster.ask(HQ.node, &["apply", "-f", &odd]).await?;
    ensure!(real.code != Some(0) && (dry.code, &dry.err) == (real.code, &real.err), "{dry:?}");
    let (_, theirs) = exported(&mut sites, "theirs.toml").await?;
    let renamed = |text: &str, id: &str, name: &str| {
        text.replace(&format!("name = \"{id}\""), &format!("name = \"{name}\""))
    };
    std::fs::write(&theirs, renamed(&renamed(&first, "hq.a", "甲"), "hq.b", "乙"))?;
    sites.json(HQ.node, &["apply", "-f", &theirs, "--as", COMMANDER, "--note", "改名"]).await?;

    std::fs::write(&mine, renamed(&renamed(&first, "hq.b", "丙"), "r3.a", "丁"))?;
    let refused = sites.cluster.ask(HQ.node, &["apply", "-f", &mine]).await?.ended_with(3)?;
    ensure!(refused.err.contains("~ person hq.b\n    name: \"乙\" → \"丙\""), "{}", refused.err);
    sites.json(HQ.node, &["apply", "-f", &mine, "--on-conflict", "file"]).await?;
    let (merged, _) = exported(&mut sites, "merged.toml").await?;
    let has = |text: &str| ["甲", "乙", "丙", "丁"].map(|name| text.contains(name));
    ensure!(has(&merged) == [true, false, true, true], "{merged}");

    let file = book(&sites)?;
    let shown = sites.json(HQ.node, &["phone-book", "import", &file]).await?;
    ensure!(shown["questions"][0]["key"] == "C4" && shown["result"]["version"] == 3, "{shown}");
    let import = ["phone-book", "import", &file, "--answer", "C4=19900000126", "--apply"];
    sites.json(HQ.node, &import).await?;
    let workbook = sites.folder("book.xlsx").to_string_lossy().into_owned();
    sites.json(HQ.node, &["phone-book", "export", "-f", &workbook]).await?;
    for again in [&file, &workbook] {
        let second = sites.json(HQ.node, &["phone-book", "import", again, "--apply"]).await?;
        ensure!(
            second["result"] == json!({"dry_run": false, "version": 4, "edits": []}),
            "{second}"
        );
        ensure!(second.to_string().contains("江满仓"), "{second}");
    }

    // Somebody has changed one of its entries since; the later change can be undone.
    sites.cluster.ask(HQ.node, &["directory", "undo", "2"]).await?.ended_with(3)?;
    sites.json(HQ.node, &["directory", "undo", "3"]).await?;
    let (undone, _) = exported(&mut sites, "undone.toml").await?;
    ensure!(
        has(&undone) == [true, true, false, false] && undone.contains("19900000126"),
        "{undone}"
    );
    sites.cluster.directory_everywhere().await?;
    let kept = history(&mut sites, R3.node).await?;
    ensure!(kept == history(&mut sites, HQ.node).await? && kept.len() == 5, "{kept:?}");
    let second = (&kept[3]["name"], &kept[3]["note"], &kept[3]["count"]);
    ensure!(second == (&json!("林国栋"), &json!("改名"), &json!(2)), "{second:?}");
    sites.end()
}

/// `tests/browser/administration.mjs` adds, imports, grants and undoes.
#[tokio::test(flavor = "multi_thread")]
async fn two_administrators_run_the_directory_from_the_browser() -> Result<()> {
    let mut sites = Sites::open(&[HQ.with_console()], &(people()? + ADMINISTRATORS)).await?;
    for person in ["xi.tong", "an.quan"] {
        type_secret(&mut sites, &HQ, PASSWORD, &["person", "passwd", person]).await?;
    }
    let script = std::env::var("CARGO_MANIFEST_DIR")? + "/browser/administration.mjs";
    let mut browser = tokio::process::Command::new("node");
    browser.arg(script).arg(capability::tool("chromium", "chromium")?);
    browser.arg(format!("https://{}/", sites.cluster.node(HQ.node)?.ports.https));
    browser.args([PASSWORD, &book(&sites)?]).stdin(Stdio::null()).kill_on_drop(true);
    let ended = tokio::time::timeout(6 * PATIENCE, browser.output()).await??;
    ensure!(ended.status.success(), "{}", String::from_utf8_lossy(&ended.stderr));

    let (text, _) = exported(&mut sites, "after.toml").await?;
    let added = "id = \"gao.yanfei\"\nname = \"高燕飞\"\n\
        contacts = { mobile = \"19900000116\", offices = [\"08715550116x8012\"] }\n\
        roles = [{ role = \"dispatcher\", sites = \"all\" }]\nunit = \"<b>管理处</b>\"\n";
    for wanted in [added, "mobile = \"19900000126\"", "id = \"R3.talk\""] {
        ensure!(text.contains(wanted), "{wanted} is not in {text}");
    }
    let by: Vec<_> =
        history(&mut sites, HQ.node).await?.iter().map(|one| one["by"].clone()).collect();
    ensure!(json!(by) == json!(["an.quan", "xi.tong", "xi.tong", "xi.tong", null]), "{by:?}");
    sites.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn a_book_of_8000_people_crosses_a_satellite_once_and_is_undone_from_there() -> Result<()> {
    let mut sites = Sites::open(&[HQ, R5], &people()?).await?;
    let row = |nth: u32| {
        let letter = |at: u32| char::from_u32(0x5000 + at).unwrap_or('甲');
        let (name, unit) = (format!("王{}{}", letter(nth / 100), letter(nth % 100)), nth / 20);
        format!("{name},第{unit}防汛办公室,网格员,199{:08},0871555{nth:04}\n", nth * 7_919)
    };
    let file = sites.folder("county.csv").to_string_lossy().into_owned();
    let rows: String = (0..8_000).map(row).collect();
    std::fs::write(&file, format!("姓名,单位,职务,手机,办公电话\n{rows}"))?;
    let before = sites.json(HQ.node, &["status"]).await?;
    let done = sites.json(HQ.node, &["phone-book", "import", &file, "--apply"]).await?;
    ensure!(done["result"]["version"] == 2, "v{}", done["result"]["version"]);
    eventually_every(LOOK * 4, "the book is at R5", PATIENCE * 2, async || {
        let newest = &history(&mut sites, R5.node).await?[0];
        ensure!(newest["count"] == 8_000, "{} entries", newest["count"]);
        Ok(())
    })
    .await?;
    sites.json(R5.node, &["directory", "undo", "2"]).await?;
    let said = sites.cluster.ask(R5.node, &["outlet", "list", "--site", HQ.id]).await?.err;
    ensure!(said.contains("does not vote"), "{said}");
    let (text, _) = exported(&mut sites, "after.toml").await?;
    ensure!(text.contains(COMMANDER) && !text.contains("网格员"), "the book is still there");
    let after = sites.json(HQ.node, &["status"]).await?;
    let entries = after["applied"].as_u64().zip(before["applied"].as_u64());
    // The two changes, and perhaps a batch of journal heads or two.
    ensure!(entries.is_some_and(|(after, before)| after - before <= 4), "{before} {after}");
    sites.end()
}
