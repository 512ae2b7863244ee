//! `weir voice`: from a model hub to a folder, and from there into a node. The hub is a mock, and
//! the model and its packages are stand-ins.

use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;
use tokio::process::Command;
use tokio::task::JoinSet;
use tokio::time::timeout;
use weir_tests::cluster::Cluster;
use weir_tests::program::{Finished, run, weir_binary};
use weir_tests::wait::eventually;

/// Making a Python environment takes seconds of a processor.
const PATIENCE: Duration = Duration::from_secs(120);
const STAND_IN: &str = include_str!("../speech/stand_in.py");
const FILES: &str = "/onnx-community/Kokoro-82M-v1.0-ONNX/resolve/main/";
const DIRECTORY: &str = r#"
[[site]]
id = "HQ"
name_zh = "指挥中心"
prefix = "6"
class = "headquarters"
nodes = ["hq1"]

[[audio]]
id = "aud-dam"
lang = "zh-CN"
text = "请撤离坝顶。"

[[audio]]
id = "aud-river"
lang = "zh-CN"
text = "请撤离河道。"
"#;

/// Serves the files of `folder`. The first download breaks off in the middle.
async fn hub(listener: TcpListener, folder: PathBuf) -> Result<()> {
    let mut missing = 3;
    loop {
        let mut stream = BufReader::new(listener.accept().await?.0);
        let mut head = String::new();
        while stream.read_line(&mut head).await? > 2 {}
        let path = head.split(' ').nth(1).and_then(|path| path.strip_prefix(FILES));
        let file = std::fs::read(folder.join(path.context("another repository")?))?;
        let range = head.lines().find_map(|line| line.strip_prefix("Range: bytes="));
        let from: usize = range.map_or(Ok(0), |from| from.trim_end_matches('-').parse())?;
        let (status, length) = (if from == 0 { 200 } else { 206 }, file.len() - from);
        let head = format!("HTTP/1.1 {status} OK\r\nContent-Length: {length}\r\n\r\n");
        let body = &file[from..file.len() - std::mem::take(&mut missing)];
        stream.write_all(&[head.as_bytes(), body].concat()).await?;
    }
}

/// `weir voice` in `folder`, which knows no source but `hub` and the stand-in's packages.
async fn voice(folder: &Path, hub: &str, words: &str) -> Result<Finished> {
    let mut command = Command::new(weir_binary()?);
    command.arg("voice").args(words.split(' ')).current_dir(folder).env_clear();
    command.envs([("PATH", "/usr/bin:/bin"), ("HF_ENDPOINT", hub), ("npm_config_offline", "true")]);
    command.env("PIP_NO_INDEX", "1").env("PIP_FIND_LINKS", folder.join("hub/wheels"));
    let done = timeout(PATIENCE, command.kill_on_drop(true).output()).await??;
    let [out, err] = [done.stdout, done.stderr].map(|said| String::from_utf8_lossy(&said).into());
    Ok(Finished { code: done.status.code(), out, err })
}

#[tokio::test]
async fn place_names_are_read_however_they_were_typed_and_saved() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let at = folder.path().to_string_lossy().into_owned();
    let script = format!("{at}/kokoro.py");
    std::fs::write(&script, include_str!("../../ops/speech/kokoro.py"))?;
    let test = include_str!("../speech/names.py");
    run("/usr/bin/python3", ["-X", "utf8", "-c", test, &script, &at]).await?.ended_with(0).map(drop)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_voice_is_fetched_and_installed_and_a_damaged_one_changes_nothing() -> Result<()> {
    let mut cluster = Cluster::found("lan").await?;
    let folder = cluster.folder().to_owned();
    let at = |name: &str| folder.join(name).to_string_lossy().into_owned();
    run("/usr/bin/python3", ["-X", "utf8", "-c", STAND_IN, &at("hub")]).await?.ended_with(0)?;
    let (listener, mut tasks) = (TcpListener::bind("127.0.0.1:0").await?, JoinSet::new());
    let url = format!("http://{}", listener.local_addr()?);
    tasks.spawn(hub(listener, folder.join("hub")));
    std::fs::write(at("directory.toml"), DIRECTORY)?;
    cluster.ask("hq1", &["apply", "-f", &at("directory.toml")]).await?.ended_with(0)?;
    let found = cluster.ask("hq1", &["doctor"]).await?.out;
    ensure!(found.contains("2 (aud-dam, aud-river); run weir voice install"), "{found}");

    voice(&folder, &url, "fetch stick --checksums hub/SHA256SUMS").await?.ended_with(0)?;
    let install = "install -c hq1.toml --to opt/voice -o json";
    let before = std::fs::read_to_string(at("hq1.toml"))?;
    std::fs::copy(at("hub/onnx/small.onnx"), at("hub/onnx/model_quantized.onnx"))?;
    let refused = voice(&folder, &url, install).await?.ended_with(1)?;
    refused.said(&["onnx/model_quantized.onnx has the SHA-256", "校验和不符"])?;
    ensure!(!folder.join("opt").exists() && std::fs::read_to_string(at("hq1.toml"))? == before);

    tasks.shutdown().await;
    std::fs::rename(at("hub/SHA256SUMS"), at("SHA256SUMS"))?;
    std::fs::remove_dir_all(at("hub"))?;
    let install = format!("{install} --from stick --checksums SHA256SUMS");
    let done = voice(&folder, &url, &install).await?.ended_with(0)?;
    let done: Value = serde_json::from_str(&done.out)?;
    ensure!(done["setting"] == "added" && done["voice"] == "zf_test", "{done}");
    std::fs::write(at("stick/voices/zf_test.bin"), "--vo")?;
    voice(&folder, &url, &install).await?.ended_with(1)?.said(&["zf_test.bin has the SHA-256"])?;
    ensure!(std::fs::read_dir(at("opt/voice"))?.count() == 2, "more than a voice and its link");

    // The text that the voice cannot speak stays with espeak-ng, and does not hold up the other.
    cluster.node("hq1")?.terminate().await?;
    cluster.node("hq1")?.start().await?;
    eventually("one text is spoken anew", PATIENCE, async || {
        let list = cluster.ask("hq1", &["sound", "list", "-o", "json"]).await?.out;
        let list: Value = serde_json::from_str(&list)?;
        let sounds = list["sounds"].as_array().context("no sounds")?;
        let is_there =
            |voice: &str| sounds.iter().any(|one| one["voice"] == voice && one["here"] == true);
        ensure!(is_there("natural") && is_there("standard"), "{list}");
        Ok(())
    })
    .await?;
    let found = cluster.ask("hq1", &["doctor"]).await?.out;
    ensure!(found.contains("no sound for that") && found.contains("misheard: 1 ("), "{found}");
    cluster.end()
}
