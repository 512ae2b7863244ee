//! What a process holds, as the kernel says it: memory, threads, descriptors. It
//! refuses to ask the process itself.

use std::path::{Path, PathBuf};

use anyhow::{Context, Result};

/// Files that a database opens and closes as it compacts.
const TABLES: [&str; 2] = [".sst", ".log"];

/// One look at a process. Memory in KiB.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Census {
    pub rss: u64,
    /// What is shared counted by its share.
    pub pss: u64,
    /// Memory that no file backs: heap and stacks.
    pub anonymous: u64,
    pub threads: u64,
    /// Without those of the database's own files.
    pub descriptors: u64,
    pub sockets: u64,
    pub tables: u64,
}

impl Census {
    /// # Errors
    /// When there is no such process.
    pub fn of(pid: u32) -> Result<Self> {
        let own = PathBuf::from(format!("/proc/{pid}"));
        let read = |what: &str| {
            let path = own.join(what);
            std::fs::read_to_string(&path).with_context(|| format!("no {}", path.display()))
        };
        let (memory, status) = (read("smaps_rollup")?, read("status")?);
        let mut one = Self {
            rss: number(&memory, "Rss:")?,
            pss: number(&memory, "Pss:")?,
            anonymous: number(&memory, "Anonymous:")?,
            threads: number(&status, "Threads:")?,
            ..Self::default()
        };
        for descriptor in std::fs::read_dir(own.join("fd"))?.flatten() {
            // It may be closed meanwhile.
            let Ok(to) = std::fs::read_link(descriptor.path()) else { continue };
            let to = to.to_string_lossy().into_owned();
            let table = TABLES.iter().any(|ending| to.trim_end().ends_with(ending));
            one.tables += u64::from(table);
            one.descriptors += u64::from(!table);
            one.sockets += u64::from(to.starts_with("socket:"));
        }
        Ok(one)
    }

    /// Adds up two processes as if they were one.
    #[must_use]
    pub fn and(self, other: Self) -> Self {
        Self {
            rss: self.rss + other.rss,
            pss: self.pss + other.pss,
            anonymous: self.anonymous + other.anonymous,
            threads: self.threads + other.threads,
            descriptors: self.descriptors + other.descriptors,
            sockets: self.sockets + other.sockets,
            tables: self.tables + other.tables,
        }
    }
}

fn number(text: &str, name: &str) -> Result<u64> {
    let line = text.lines().find_map(|line| line.strip_prefix(name));
    let word = line.and_then(|line| line.split_whitespace().next());
    word.and_then(|word| word.parse().ok()).with_context(|| format!("the kernel says no {name}"))
}

/// The media workers of a node: its children under that name.
///
/// # Errors
/// When the kernel shows no processes.
pub fn workers(node: u32) -> Result<Vec<u32>> {
    let mut found = Vec::new();
    for one in std::fs::read_dir("/proc")? {
        let name = one?.file_name().to_string_lossy().into_owned();
        let Ok(pid) = name.parse::<u32>() else { continue };
        let read = |what: &str| std::fs::read(format!("/proc/{pid}/{what}"));
        // It may have ended meanwhile.
        let (Ok(stat), Ok(line)) = (read("stat"), read("cmdline")) else { continue };
        let stat = String::from_utf8_lossy(&stat).into_owned();
        // State and parent follow the name, which is in parentheses.
        let mut words = stat.rsplit(')').next().unwrap_or_default().split_whitespace();
        let (state, parent) = (words.next(), words.next());
        let works = line
            .split(|byte| *byte == 0)
            .any(|word| matches!(word, b"media-worker" | b"unpack-worker"));
        if parent == Some(node.to_string().as_str()) && works && state != Some("Z") {
            found.push(pid);
        }
    }
    Ok(found)
}

/// How much lies in a folder, in KiB; files that go meanwhile count nothing.
pub fn folder_kib(folder: &Path) -> u64 {
    let mut sum = 0;
    let mut left = vec![folder.to_owned()];
    while let Some(folder) = left.pop() {
        for one in std::fs::read_dir(folder).into_iter().flatten().flatten() {
            match one.metadata() {
                Ok(about) if about.is_dir() => left.push(one.path()),
                Ok(about) => sum += about.len(),
                Err(_) => {}
            }
        }
    }
    sum / 1_024
}
