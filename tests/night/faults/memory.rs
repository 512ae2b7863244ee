//! A process with less memory than it may want, by a control group. It refuses to leave the
//! group behind.

use std::path::PathBuf;

use anyhow::{Context, Result};

/// Where a system keeps the groups, the limit's file, and that of the most used.
const KINDS: [(&str, &str, &str); 2] = [
    ("/sys/fs/cgroup/memory", "memory.limit_in_bytes", "memory.max_usage_in_bytes"),
    ("/sys/fs/cgroup", "memory.max", "memory.peak"),
];

/// A control group that limits the memory of a process.
pub(super) struct Limited {
    folder: PathBuf,
    most: &'static str,
}

impl Limited {
    /// # Errors
    /// When this machine gives out no such group; says what to do.
    pub(super) fn to(bytes: u64) -> Result<Self> {
        let mut last = None;
        for (root, limit, most) in KINDS {
            let folder = PathBuf::from(root).join(format!("weir-faults-{}", std::process::id()));
            let made = std::fs::create_dir(&folder)
                .and_then(|()| std::fs::write(folder.join(limit), bytes.to_string()));
            match made {
                Ok(()) => return Ok(Self { folder, most }),
                Err(error) => last = Some(error),
            }
            // There is none, or it is of the other kind.
            let _ = std::fs::remove_dir(&folder);
        }
        Err(last.context("no kind of control group")?).context(
            "不能限制内存；请以 root 运行，容器须可写 /sys/fs/cgroup / cannot limit memory: run this as root, \
             in a container that may write /sys/fs/cgroup",
        )
    }

    /// A shell command that brings the shell into it, and what it becomes.
    pub(super) fn enter(&self) -> String {
        format!("echo $$ >{}/cgroup.procs", self.folder.display())
    }

    /// The most that was used so far, in bytes.
    pub(super) fn most(&self) -> Result<u64> {
        Ok(std::fs::read_to_string(self.folder.join(self.most))?.trim().parse()?)
    }
}

impl Drop for Limited {
    fn drop(&mut self) {
        // Whoever was in it has ended.
        let _ = std::fs::remove_dir(&self.folder);
    }
}
