//! What people hand in to be faxed, and what they are told when it cannot be.

use std::os::unix::fs::PermissionsExt;

use anyhow::{Result, ensure};
use weir_tests::program::{run, weir_binary};
use weir_tests::wait::eventually;

use super::office::{COUNTY, Office, PATIENCE};
use super::paper::{self, A4, A4_SHARE, Bitmap};

async fn pages_of(office: &mut Office, document: &[u8]) -> Result<Vec<Bitmap>> {
    let fax = office.send("5102", document).await?;
    office.fax(&["cancel", &fax]).await?;
    paper::rendered(&office.saved(&fax).await?).await
}

#[tokio::test(flavor = "multi_thread")]
async fn pictures_landscape_pages_and_chinese_text_become_fax_pages() -> Result<()> {
    let mut office = Office::open().await?;
    let source = office.file("pdf", &paper::pdf(&[2]))?;
    let mut documents =
        vec![paper::tiff(&[Bitmap::drawn(2, 1_174)], 98), paper::png(&Bitmap::drawn(2, 2_443))];
    for (format, extension) in [("-jpeg", "jpg"), ("-png", "png"), ("-tiff", "tif")] {
        run("pdftoppm", [format, "-r", "72", "-singlefile", &source, &source])
            .await?
            .ended_with(0)?;
        documents.push(std::fs::read(format!("{source}.{extension}"))?);
    }
    documents.push(paper::pdf_of(&[format!("0 1 -1 0 842 0 cm {}", paper::grid(2))], (842, 595)));
    for (nth, document) in documents.iter().enumerate() {
        let pages = pages_of(&mut office, document).await?;
        ensure!(pages.len() == 1 && pages[0].height.abs_diff(1_169) < 4, "document {nth}");
        ensure!(pages[0].shows(2, A4_SHARE), "document {nth} looks different");
    }
    let long = pages_of(&mut office, &paper::png(&Bitmap::drawn(2, 6_900))).await?;
    ensure!(long.len() == 3 && long.iter().all(Bitmap::has_ink), "a long picture: {}", long.len());
    // Black on red and on a photograph's gray paper.
    for ground in ["1 0 0 rg", "0.55 g"] {
        let page = paper::pdf_of(&[format!("{ground} 0 0 595 842 re f {}", paper::grid(2))], A4);
        ensure!(pages_of(&mut office, &page).await?[0].shows(2, A4_SHARE), "on {ground}");
    }
    // In orange, as a warning may be.
    let chinese =
        paper::pdf_of(&["1 0.5 0 rg BT /Song 16 Tf 72 700 Td <6CC46D2A901A77E5> Tj ET".into()], A4);
    ensure!(pages_of(&mut office, &chinese).await?[0].has_ink());
    office.site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn what_cannot_be_faxed_is_refused_with_what_to_do() -> Result<()> {
    let (mut office, good) = (Office::open().await?, paper::pdf(&[1]));
    let png = paper::png(&Bitmap::drawn(1, 16));
    let tiff = paper::tiff(&[Bitmap::drawn(1, 64), Bitmap::drawn(2, 64)], 196);
    let documents = [
        (Vec::new(), "empty"),
        (vec![b'%'; (16 << 20) + 1], "16 MiB"),
        (b"PK\x03\x04 a Word file".to_vec(), "save the document as PDF"),
        (good[..60].to_vec(), "damaged"),
        (png[..png.len() / 2].to_vec(), "damaged"),
        ([&png[..16], &[0, 1, 0, 0, 0, 1, 0, 0], &png[24..]].concat(), "million pixels"),
        (b"II*\0\xff\xff\xff\x7f".to_vec(), "damaged"),
        (tiff[..tiff.len() * 3 / 4].to_vec(), "damaged"),
        (paper::pdf(&[1; 51]), "at most 50 pages"),
        (paper::pdf_of(&[String::new()], A4), "blank"),
    ];
    for (document, words) in documents {
        let file = office.file("pdf", &document)?;
        office.ask(&["send", COUNTY, &file]).await?.ended_with(3)?.said(&[words])?;
    }
    let file = office.file("pdf", &good)?;
    let numbers = [
        ("119", "no fax can go"),
        ("5800", "no fax can go"),
        ("传真", "no fax can go"),
        ("+44 20 7946 0000", "abroad"),
    ];
    for (number, words) in numbers {
        office.ask(&["send", number, &file]).await?.ended_with(3)?.said(&[words])?;
    }
    office
        .site
        .cluster
        .ask("r3", &["fax", "send", COUNTY, &file])
        .await?
        .ended_with(3)?
        .said(&["--as"])?;
    let list = office.fax(&["list"]).await?;
    ensure!(list["faxes"].as_array().is_some_and(Vec::is_empty), "{list}");
    office.site.cluster.end()
}

#[tokio::test(flavor = "multi_thread")]
async fn without_the_library_the_node_runs_and_says_what_to_install() -> Result<()> {
    // An empty file of its name is found first, and cannot be loaded.
    let folder = tempfile::tempdir()?;
    let (script, weir) = (folder.path().join("weir"), weir_binary()?);
    std::fs::write(folder.path().join("libspandsp.so.2"), "")?;
    std::fs::write(
        &script,
        format!("#!/bin/sh\nLD_LIBRARY_PATH={:?} exec {weir:?} \"$@\"\n", folder.path()),
    )?;
    std::fs::set_permissions(&script, PermissionsExt::from_mode(0o755))?;
    let mut office = Office::open_with("", |node| {
        node.becomes(Some(&script));
        Ok(())
    })
    .await?;
    let file = office.file("pdf", &paper::pdf(&[1]))?;
    office
        .ask(&["send", COUNTY, &file])
        .await?
        .ended_with(3)?
        .said(&["apt install libspandsp2"])?;
    let machine = office.sender(COUNTY, (&[Bitmap::drawn(1, 16)], 98), &[])?;
    ensure!(machine.says("refused", 0).await?["code"] == 503);
    eventually("the doctor knows", PATIENCE, async || {
        let found = office.site.cluster.ask("r3", &["doctor", "-o", "json"]).await?.out;
        ensure!(found.contains("fax-unavailable") && found.contains("libspandsp2"), "{found}");
        Ok(())
    })
    .await?;
    office.site.cluster.end()
}
