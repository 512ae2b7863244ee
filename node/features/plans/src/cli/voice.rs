//! `weir voice`: runs the installer of the natural voice, and names the voice in the node's file.
//! The voice is a Python program, and so is its installer. A `[speech]` that somebody else wrote is
//! never changed.

use std::fs::OpenOptions;
use std::io::Write as _;
use std::path::{Path, PathBuf, absolute};
use std::process::{Command, Stdio};

use anyhow::{Context, Result, anyhow};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use weir_core::config::Config;
use weir_core::text_file;
use weir_http::cli::output::show;
use weir_http::tr;
use weir_model::text;

use super::voice_args::{VoiceArgs, VoiceCommand};

const INSTALLER: &str = include_str!("../../../../../ops/speech/install.py");
const SPEAKER: &str = include_str!("../../../../../ops/speech/kokoro.py");
const PINNED_CHECKSUMS: &str = include_str!("../../../../../ops/speech/SHA256SUMS");
/// Without `weir node drain`, which the only voter among several nodes refuses.
const RESTART: &str = "systemctl restart weir";

#[derive(Debug, Serialize, Deserialize)]
struct FetchedVoice {
    folder: String,
    voices: Vec<String>,
}

#[derive(Debug, Serialize, Deserialize)]
struct InstalledVoice {
    program: String,
    voice: String,
}

/// What became of `[speech]` in the node's file.
#[derive(Debug, Clone, Copy, Serialize)]
#[serde(rename_all = "kebab-case")]
enum SpeechSetting {
    Added,
    AlreadySet,
    /// The file names another program, or cannot be written.
    ToBeWritten,
}

#[derive(Debug, Serialize)]
struct VoiceSummary {
    #[serde(flatten)]
    installed: InstalledVoice,
    config: PathBuf,
    setting: SpeechSetting,
}

pub fn run(command: VoiceCommand) -> Result<()> {
    match command {
        VoiceCommand::Install { config, from, to, voice, args } => {
            // A wrong file is named before the download, not after it.
            Config::load(&config.config)?;
            let (from, to) = (from.map(absolute).transpose()?, absolute(to)?);
            let (from, to) = (serde_json::to_value(from)?, serde_json::to_value(to)?);
            let request = json!({ "install": true, "from": from, "to": to, "voice": voice });
            let installed: InstalledVoice = ask_installer(&args, request).context(text!(
                "语音未安装，一切保持原样",
                "the voice is not installed, and nothing has changed"
            ))?;
            let setting = set_speech(&config.config, &installed.program);
            let summary = VoiceSummary { installed, config: config.config, setting };
            show(args.printing.output, &summary, next_steps)
        }
        VoiceCommand::Fetch { folder, args } => {
            let to = serde_json::to_value(absolute(folder)?)?;
            let fetched = ask_installer(&args, json!({ "install": false, "to": to }))?;
            show(args.printing.output, &fetched, |FetchedVoice { folder, .. }| {
                tr!([
                    ("已下载并校验；请在节点上执行", "downloaded and checked; on the node, run:"),
                    "\nweir voice install --from '{folder}'"
                ])
            })
        }
    }
}

/// The installer bounds each of its own waits.
fn ask_installer<T: DeserializeOwned>(args: &VoiceArgs, mut request: Value) -> Result<T> {
    request["checksums"] = args.checksums.as_deref().map(text_file::read).transpose()?.into();
    request["pinned"] = PINNED_CHECKSUMS.into();
    request["script"] = SPEAKER.into();
    let python = args.python.display();
    let cannot = || {
        text!(
            "{python} 未能运行安装程序；请执行 apt-get install python3-venv",
            "{python} did not run the installer; run apt-get install python3-venv"
        )
    };
    let mut installer = Command::new(&args.python)
        .args(["-I", "-X", "utf8", "-c", INSTALLER])
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .spawn()
        .with_context(cannot)?;
    // It stays open: the installer takes its end for the end of this process, and clears up.
    let mut input = installer.stdin.take();
    let sent = input.as_mut().map(|input| writeln!(input, "{request}"));
    let answer = installer.wait_with_output().with_context(cannot)?.stdout;
    sent.transpose().with_context(cannot)?;
    let answer: Result<T, String> = serde_json::from_slice(&answer).with_context(cannot)?;
    answer.map_err(|why| anyhow!(why))
}

fn speech_table(program: &str) -> String {
    format!("[speech]\nprogram = {}\n", toml::Value::from(program))
}

/// Appends, so that the file keeps its comments, its owner and its mode.
fn set_speech(file: &Path, program: &str) -> SpeechSetting {
    let is_set = || {
        let speech = Config::load(file).map(|config| config.speech);
        speech.map(|speech| speech.map(|one| one.program == Path::new(program)))
    };
    let append = || -> std::io::Result<bool> {
        let mut out = OpenOptions::new().append(true).open(file)?;
        let before = out.metadata()?.len();
        let written = out.write_all(format!("\n{}", speech_table(program)).as_bytes());
        // The disk may be full, or the file in UTF-16.
        let is_good = written.is_ok() && matches!(is_set(), Ok(Some(true)));
        if !is_good {
            out.set_len(before)?;
        }
        out.sync_all().map(|()| is_good)
    };
    match is_set() {
        Ok(Some(true)) => SpeechSetting::AlreadySet,
        Ok(None) if append().unwrap_or(false) => SpeechSetting::Added,
        Ok(_) | Err(_) => SpeechSetting::ToBeWritten,
    }
}

fn next_steps(summary: &VoiceSummary) -> String {
    let (InstalledVoice { program, voice }, file) = (&summary.installed, summary.config.display());
    let step = match summary.setting {
        SpeechSetting::Added => {
            tr!("已写入 {file}；请在空闲时重启节点", "{file} names it now; restart the idle node:")
        }
        SpeechSetting::AlreadySet => tr!(
            "{file} 已在使用它；此前已由自然语音朗读的文字，修改后才会重读。\
             节点若尚未使用自然语音，请重启",
            "{file} names it already; a text that a natural voice has spoken stays until it is \
             edited. If the node does not use it yet, restart it:"
        ),
        SpeechSetting::ToBeWritten => tr!(
            [
                (
                    "{file} 未改动；请把其中的 [speech] 写成如下两行，然后重启节点",
                    "{file} is unchanged; make its [speech] these two lines, then restart the \
                     node:"
                ),
                "\n{speech_table}"
            ],
            speech_table = speech_table(program).trim_end()
        ),
    };
    tr!([
        ("已安装自然语音 {voice}", "the natural voice {voice} is installed"),
        "\n{step}\n{RESTART}\n",
        (
            "此后 espeak-ng 朗读过的文字会自动重读，进度见 weir sound list",
            "texts that espeak-ng has spoken are then spoken anew; weir sound list shows how far \
             that is"
        )
    ])
}
