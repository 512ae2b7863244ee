//! Who was refused what, who took personal data away, and what API tokens wrote: person, address
//! and route, a line of JSON each, in `access.log` of the data folder. It keeps the newest few
//! thousand, and never lets a request wait for the disk.

use std::collections::HashMap;
use std::fs::{self, OpenOptions};
use std::io::Write;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use axum::extract::Request;
use axum::http::{HeaderMap, Method, StatusCode};
use axum::middleware::Next;
use axum::response::Response;
use serde::Serialize;
use tokio::sync::mpsc;
use tokio::task::spawn_blocking;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_model::id::ApiTokenName;

use crate::clock_and_random;

/// Size at which the log is rotated. One older file is kept.
const FILE_BYTES: u64 = 4 << 20;
/// Lines that may wait for the disk.
const WAITING_MAX: usize = 256;
/// As much of a path as says what was wanted.
const PATH_CHARS_MAX: usize = 200;
/// A program that asks the same again and again is worth a line this often.
const REPEATED_ENTRY_INTERVAL_MS: u64 = 10 * 60_000;
const READERS_MAX: usize = 1_024;

/// What somebody did, or was kept from.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize)]
pub struct Entry {
    /// `refused`, `read` or `wrote`.
    what: &'static str,
    /// `None`: nobody was named.
    person: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    token: Option<ApiTokenName>,
    /// An address, or `weir.sock`.
    from: String,
    method: String,
    path: String,
    status: u16,
}

impl Entry {
    /// The entry for a request, should it be refused with `status`.
    pub fn refusal(from: String, request: &Request, status: StatusCode) -> Self {
        let route = (request.method(), request.uri().path());
        let token = request.extensions().get::<ApiTokenName>().cloned();
        Self { token, ..Self::new(person(request.headers()), from, route, status) }
    }

    fn new(
        person: Option<String>,
        from: String,
        (method, path): (&Method, &str),
        status: StatusCode,
    ) -> Self {
        let path = path.chars().take(PATH_CHARS_MAX).collect();
        let (method, status) = (method.to_string(), status.as_u16());
        Self { what: "refused", person, token: None, from, method, path, status }
    }
}

#[derive(Serialize)]
struct AccessLine<'a> {
    at_ms: u64,
    #[serde(flatten)]
    entry: &'a Entry,
}

/// Clones write to the same file.
#[derive(Debug, Clone)]
pub struct AccessLog(mpsc::Sender<Entry>);

/// Personal data of more than who asks.
fn takes_away(method: &Method, path: &str) -> bool {
    let path = path.strip_prefix("/api/v1/").unwrap_or_default();
    let named = matches!(path, "directory" | "people" | "journal/export");
    method == Method::GET && (named || path.starts_with("backup"))
}

fn person(headers: &HeaderMap) -> Option<String> {
    headers.get("weir-as").map(|name| String::from_utf8_lossy(name.as_bytes()).into_owned())
}

impl AccessLog {
    pub fn start(path: PathBuf, tasks: &TaskTracker, stop: CancellationToken) -> Self {
        let (log, coming) = mpsc::channel(WAITING_MAX);
        tasks.spawn(keep(path, coming, stop));
        Self(log)
    }

    /// Lets a request pass, and notes it if it was refused, took personal data or wrote by token.
    pub async fn around(&self, from: String, request: Request, next: Next) -> Response {
        let entry = Entry::refusal(from, &request, StatusCode::FORBIDDEN);
        let reads = takes_away(request.method(), request.uri().path());
        let writes = entry.token.is_some() && !request.method().is_safe();
        let response = next.run(request).await;
        let status = response.status();
        if status == StatusCode::FORBIDDEN {
            self.write(entry);
        } else if reads && status.is_success() {
            self.write(Entry { what: "read", status: status.as_u16(), ..entry });
        } else if writes && !status.is_client_error() {
            self.write(Entry { what: "wrote", status: status.as_u16(), ..entry });
        }
        response
    }

    pub fn refused(
        &self,
        person: Option<String>,
        from: String,
        route: (&Method, &str),
        status: StatusCode,
    ) {
        self.write(Entry::new(person, from, route, status));
    }

    pub fn write(&self, entry: Entry) {
        if let Err(error) = self.0.try_send(entry) {
            tracing::warn!(
                %error,
                "写入过多或磁盘过慢，access.log 漏记一行 / too many lines or a slow disk: access.log \
                 lacks one"
            );
        }
    }
}

async fn keep(path: PathBuf, mut coming: mpsc::Receiver<Entry>, stop: CancellationToken) {
    let (mut reads, mut fails) = (HashMap::<Entry, u64>::new(), false);
    while let Some(Some(entry)) = stop.run_until_cancelled(coming.recv()).await {
        let at_ms = clock_and_random::wall().0;
        if entry.what == "read" || entry.token.is_some() {
            reads.retain(|_, last| at_ms.saturating_sub(*last) < REPEATED_ENTRY_INTERVAL_MS);
            if reads.contains_key(&entry) {
                continue;
            }
            if reads.len() < READERS_MAX {
                reads.insert(entry.clone(), at_ms);
            }
        }
        let Ok(mut line) = serde_json::to_vec(&AccessLine { at_ms, entry: &entry }) else {
            continue;
        };
        line.push(b'\n');
        let path = path.clone();
        let written = spawn_blocking(move || append(&path, &line));
        // A disk that hangs keeps nobody from stopping.
        let error = match stop.run_until_cancelled(written).await {
            Some(Ok(Ok(()))) => None,
            Some(Ok(Err(error))) => Some(error.to_string()),
            Some(Err(error)) => Some(error.to_string()),
            None => return,
        };
        // Once is enough: a full disk may stay so for days.
        if let Some(error) = error.as_ref().filter(|_| !fails) {
            tracing::warn!(error, "access.log 写不进磁盘 / access.log cannot be written");
        }
        fails = error.is_some();
    }
}

fn append(path: &Path, line: &[u8]) -> std::io::Result<()> {
    if fs::metadata(path).is_ok_and(|file| file.len() >= FILE_BYTES) {
        fs::rename(path, path.with_extension("log.1"))?;
    }
    OpenOptions::new().create(true).append(true).mode(0o600).open(path)?.write_all(line)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_log_of_refused_acts_grows_no_further_than_two_files() {
        let folder = std::env::temp_dir().join(format!("weir-access-{}", std::process::id()));
        fs::create_dir_all(&folder).unwrap();
        let path = folder.join("access.log");
        let line = vec![b'x'; 1 << 20];
        for _ in 0..13 {
            append(&path, &line).unwrap();
        }
        let sizes = fs::read_dir(&folder).unwrap().map(|file| file.unwrap().metadata().unwrap());
        let mut sizes: Vec<u64> = sizes.map(|file| file.len() >> 20).collect();
        sizes.sort_unstable();
        assert_eq!(sizes, [1, 4]);
        fs::remove_dir_all(folder).unwrap();
    }
}
