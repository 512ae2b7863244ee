//! `weir copy`: copies of the site's settings, recordings, voicemail, faxes and pictures.

use anyhow::Result;
use chrono::{DateTime, Local};
use weir_http::cli::client::Client;
use weir_http::cli::output::show;
use weir_http::tr;

use super::copy_args::CopyCommand;
use crate::copies::report::{CopiesAnswer, FileAnswer};

pub async fn run(CopyCommand::List { target }: CopyCommand) -> Result<()> {
    let client = Client::new(&target.socket, &target.asking);
    let copies: CopiesAnswer = client.get("/api/v1/copies").await?;
    show(target.asking.output, &copies, text)
}

fn text(copies: &CopiesAnswer) -> String {
    let settings_to = Some(copies.settings_to.join(", ")).filter(|sites| !sites.is_empty());
    let mut text = tr!(
        [
            ("文件副本站点", "files go to"),
            ": {files_to}\n",
            ("设置副本站点", "settings go to"),
            ": {settings_to}\n",
            ("其他站点没有的设置", "settings that no other site has"),
            ": {single_settings}\n"
        ],
        files_to = copies.files_to.as_deref().unwrap_or("–"),
        settings_to = settings_to.as_deref().unwrap_or("–"),
        single_settings = copies.single_settings
    );
    if copies.awaits_settings {
        text += &tr!([
            ("尚未与副本站点核对设置", "the settings have not been compared with their copies yet"),
            "\n"
        ]);
    }
    for (title, files) in [
        (tr!("只有一份", "only one copy"), &copies.single),
        (tr!("本节点缺失", "missing here"), &copies.missing),
    ] {
        text += &format!("{title}: {}\n", files.len());
        text.extend(files.iter().map(line));
    }
    text
}

fn line(file: &FileAnswer) -> String {
    let FileAnswer { kind, id, made_unix_ms, bytes, elsewhere } = file;
    let at = i64::try_from(*made_unix_ms).ok().and_then(DateTime::from_timestamp_millis);
    let at = at.map(|at| at.with_timezone(&Local).format("%Y-%m-%d %H:%M").to_string());
    let copy = if *elsewhere { tr!(["  ", ("有副本", "has a copy")]) } else { String::new() };
    format!("  {}  {kind:<9} {bytes:>10} B  {id}{copy}\n", at.unwrap_or_default())
}
