//! The two-byte passwords in the frames of stations. The directory is copied to every site, so they
//! lie in a file of the node.

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::{Context, ensure};
use weir_core::text_file;
use weir_model::directory::narrow;
use weir_model::id::StationId;
use weir_model::text;

const FILE_MAX_BYTES: u64 = 1 << 20;
const ALL_OTHERS: &str = "*";

/// The passwords of stations. A station without one is not admitted.
#[derive(Default)]
pub struct StationPasswords(BTreeMap<String, u16>);

impl StationPasswords {
    /// What is wrong with the file is said without its passwords.
    pub fn read(path: &Path) -> anyhow::Result<Self> {
        let shown = path.display();
        let is_short = !std::fs::metadata(path).is_ok_and(|file| file.len() > FILE_MAX_BYTES);
        ensure!(
            is_short,
            text!("{shown} 超过 1 MiB，请检查路径", "{shown} is longer than 1 MiB; check the path")
        );
        let wrong = |what: &str| {
            text!(
                "{shown} 有误{what}；每行写 测站编号 = \"1A2B\"（四位十六进制）",
                "{shown} is wrong{what}; write STATION = \"1A2B\" on each line, with four \
                 hexadecimal digits"
            )
            .to_string()
        };
        let table = toml::from_str::<BTreeMap<String, String>>(&text_file::read(path)?).ok();
        let password = |(station, text): (String, String)| {
            let text = narrow(&text);
            let password =
                u16::from_str_radix(text.trim(), 16).ok().filter(|_| text.trim().len() == 4);
            Ok((narrow(&station), password.with_context(|| wrong(&format!(" ({station})")))?))
        };
        table
            .with_context(|| wrong(""))?
            .into_iter()
            .map(password)
            .collect::<anyhow::Result<_>>()
            .map(Self)
    }

    pub(crate) fn admits(&self, station: &StationId, password: u16) -> bool {
        self.0.get(station.as_str()).or(self.0.get(ALL_OTHERS)) == Some(&password)
    }
}
