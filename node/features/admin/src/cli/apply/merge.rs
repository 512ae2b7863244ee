//! An exported file brings what was edited in it; what others changed since the export stays.

use anyhow::Result;
use weir_http::cli::client::{Client, ClientError};
use weir_http::cli::output::localized;
use weir_http::tr;
use weir_model::directory::{Directory, OnConflict, Origin};

use super::Mistaken;
use crate::api::directory_history::VersionAnswer;
use crate::cli::directory_args::OnConflictArg;
use crate::cli::edit_text::edit_lines;

/// What the directory is to become.
pub(crate) async fn merged(
    client: &Client<'_>,
    now: &Directory,
    file: &Directory,
    origin: &Origin,
    on_conflict: Option<OnConflictArg>,
) -> Result<Directory> {
    let unknown = Mistaken::UnknownOrigin(origin.version);
    let path = format!("/api/v1/directory/versions/{}", origin.version);
    let VersionAnswer { cluster, directory: base } = match client.get(&path).await {
        Err(ClientError::Problem(problem)) if problem.status == 404 => return Err(unknown.into()),
        answer => answer?,
    };
    if origin.cluster.is_some() && origin.cluster != cluster.map(|id| id.to_string()) {
        return Err(unknown.into());
    }
    let choice = match on_conflict {
        Some(OnConflictArg::File) => OnConflict::TakeFile,
        Some(OnConflictArg::Cluster) | None => OnConflict::KeepCluster,
    };
    let merged = now.merge(&base, file, choice);
    if base.version < now.version {
        eprintln!(
            "{}",
            tr!(
                "文件导出自 v{version}，现为 v{now_version}；其间的更改保留",
                "the file is of v{version} and the directory at v{now_version}; changes in \
                 between stay",
                version = base.version,
                now_version = now.version
            )
        );
    }
    for conflict in &merged.conflicts {
        eprint!(
            "{}",
            tr!(
                [("冲突（集群 → 文件）", "conflict (cluster → file)"), ": {edit_lines}"],
                edit_lines = edit_lines(conflict)
            )
        );
    }
    if on_conflict.is_none() && !merged.conflicts.is_empty() {
        return Err(Mistaken::Conflicts(merged.conflicts.len()).into());
    }
    // Each side may be right by itself, and both together wrong.
    let problems = now.draft_of(&merged.wanted).problems;
    problems.iter().for_each(|problem| eprintln!("{}", localized(problem)));
    match problems.len() {
        0 => Ok(merged.wanted),
        count => Err(Mistaken::Mistakes(count).into()),
    }
}
