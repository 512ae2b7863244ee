//! Whether the service can use the node's file and what it names. Root, who checks it, can use
//! everything.

use std::collections::BTreeSet;
use std::fs::{self, Metadata};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use weir_core::config::Config;
use weir_core::host::secret_files::password_files;
use weir_model::cluster::refusal::BilingualText;

const READ: u32 = 0o4;
const WRITE: u32 = 0o2;
const PASS: u32 = 0o1;
/// The unit hides them from the service, whatever their rights are.
const HOMES: [&str; 2] = ["/root", "/home"];

/// Whether the owner of the data folder, who is the service's user, may do that.
fn may(node: &Metadata, about: &Metadata, bit: u32) -> bool {
    let mode = about.mode();
    let (owner, group, others) = (mode >> 6 & bit != 0, mode >> 3 & bit != 0, mode & bit != 0);
    match () {
        () if node.uid() == 0 => true,
        () if node.uid() == about.uid() => owner,
        () if node.gid() == about.gid() => group,
        // It may be in further groups, but not in root's.
        () => others || (group && about.gid() != 0),
    }
}

/// What keeps the service from its own file and from those that it names, each with its remedy.
pub(crate) fn kept_out(file: &Path, config: &Config) -> Vec<BilingualText> {
    let Ok(node) = fs::metadata(&config.data) else { return Vec::new() };
    let service = ServiceUser { node, data: &config.data };
    let tls = config.tls.iter().flat_map(|tls| [tls.cert.as_path(), tls.key.as_path()]);
    // A bare name is looked for in PATH.
    let speech = config.speech.iter().map(|speech| speech.program.as_path());
    let speech = speech.filter(|program| program.components().count() > 1);
    let named = password_files(config).chain(config.authority_files()).chain(tls).chain(speech);
    let named: BTreeSet<&Path> = named.collect();
    let own = service.unreadable(file, "，服务无法启动", ", and the service will not start");
    let named = named.into_iter().filter_map(|path| service.unreadable(path, "", ""));
    let backup = config.backup.as_ref().and_then(|backup| service.unwritable(&backup.folder));
    own.into_iter().chain(named).chain(backup).collect()
}

struct ServiceUser<'a> {
    /// The data folder's owner and group.
    node: Metadata,
    data: &'a Path,
}

impl ServiceUser<'_> {
    fn is_denied(&self, path: &Path, bit: u32) -> bool {
        fs::metadata(path).is_ok_and(|about| !may(&self.node, &about, bit))
    }

    /// `so_zh` and `so` say what follows from it.
    fn unreadable(&self, file: &Path, so_zh: &str, so: &str) -> Option<BilingualText> {
        let path = file.canonicalize().ok()?;
        let is_closed =
            |part: &&Path| self.is_denied(part, if *part == path { READ } else { PASS });
        let closed: Vec<String> = path
            .ancestors()
            .filter(is_closed)
            .map(|part| format!("'{}'", part.display()))
            .collect();
        if closed.is_empty() {
            return None;
        }
        let (file, data, closed) = (file.display(), self.data.display(), closed.join(" "));
        let command = format!("chgrp --reference='{data}' {closed} && chmod g+rX {closed}");
        let (remedy_zh, remedy) = match HOMES.iter().any(|home| path.starts_with(home)) {
            true => (
                format!("请把它移出 {}", HOMES.join(" 和 ")),
                format!("move it out of {}", HOMES.join(" and ")),
            ),
            false => (format!("请执行 {command}"), format!("run {command}")),
        };
        Some(BilingualText {
            zh: format!("节点的用户读不到 {file}{so_zh}；{remedy_zh}"),
            en: format!("the node's user cannot read {file}{so}; {remedy}"),
        })
    }

    fn unwritable(&self, folder: &Path) -> Option<BilingualText> {
        if !self.is_denied(folder, WRITE) {
            return self.unreadable(folder, "", "");
        }
        let (folder, data) = (folder.display(), self.data.display());
        let remedy = format!("chown --reference='{data}' '{folder}' && chmod u+rwx '{folder}'");
        Some(BilingualText {
            zh: format!("节点的用户无权写入备份目录 {folder}；请执行 {remedy}"),
            en: format!("the node's user cannot write backups to {folder}; run {remedy}"),
        })
    }
}
