//! Network namespaces, one a site or one a machine, and doing things inside them:
//! whatever is started or opened there stays there. Named with this process's id, so
//! that what a killed run left behind is found and swept by the next. It refuses to
//! touch the namespace of a process that still runs.

use std::fs::File;
use std::ops::Deref;
use std::os::fd::AsFd;
use std::path::PathBuf;
use std::process::{Command, Stdio};

use anyhow::{Context, Result, anyhow, ensure};
use rustix::thread::{LinkNameSpaceType, move_into_link_name_space};

/// How the name of every namespace of ours begins.
const PREFIX: &str = "weir-story-";

fn ip(words: &[&str]) -> Result<String> {
    let said = Command::new("ip").args(words).output().context(
        "缺少 ip，请安装 iproute2 / ip is missing; as root: apt-get install -y iproute2",
    )?;
    let err = String::from_utf8_lossy(&said.stderr);
    ensure!(said.status.success(), "ip {}: {}", words.join(" "), err.trim());
    Ok(String::from_utf8_lossy(&said.stdout).into_owned())
}

/// A network namespace. It vanishes with everything that runs in it.
#[derive(Debug)]
pub struct Namespace(Inside);

/// The way into one, for whoever outlives nothing in it.
#[derive(Debug, Clone)]
pub struct Inside(String);

/// What runs in it is killed, and it is deleted.
pub fn remove(name: &str) {
    let pids = ip(&["netns", "pids", name]).unwrap_or_default();
    for pid in pids.split_whitespace() {
        // Gone already, then.
        let _ = Command::new("kill").args(["-s", "KILL", pid]).status();
    }
    let _ = ip(&["netns", "delete", name]);
}

/// Removes what killed runs left behind.
///
/// # Errors
/// When namespaces cannot be listed.
pub fn sweep() -> Result<()> {
    let listed = ip(&["netns", "list"])?;
    for line in listed.lines() {
        let name = line.split_whitespace().next().unwrap_or_default();
        let Some(rest) = name.strip_prefix(PREFIX) else { continue };
        let pid = rest.split('-').next().unwrap_or_default();
        if !PathBuf::from(format!("/proc/{pid}")).exists() {
            remove(name);
        }
    }
    Ok(())
}

impl Namespace {
    /// # Errors
    /// When this machine gives out none; says what to do.
    pub fn new(place: &str) -> Result<Self> {
        let name = format!("{PREFIX}{}-{place}", std::process::id());
        ip(&["netns", "add", &name]).context(
            "不能新建网络命名空间；请以 root 运行，容器须有 SYS_ADMIN / cannot make a network \
             namespace: run this as root, in a container with SYS_ADMIN (WEIR_SKIP=wan leaves \
             these stories out)",
        )?;
        let made = Self(Inside(name));
        made.ip(&["link", "set", "lo", "up"])?;
        Ok(made)
    }

    pub fn name(&self) -> &str {
        &self.0.0
    }
}

impl Deref for Namespace {
    type Target = Inside;

    fn deref(&self) -> &Inside {
        &self.0
    }
}

impl Inside {
    pub fn door(&self) -> String {
        format!("/run/netns/{}", self.0)
    }

    /// What `ip` says with these words about the network in it.
    ///
    /// # Errors
    /// When it refuses them.
    pub fn ip(&self, words: &[&str]) -> Result<String> {
        ip(&[&["-n", &self.0], words].concat())
    }

    /// The fakes in it go first: a telephone does not slow down because the judge's
    /// computer is busy. Where the machine does not allow that, they take their turn.
    pub fn hurry(&self) {
        for pid in ip(&["netns", "pids", &self.0]).unwrap_or_default().split_whitespace() {
            let name = std::fs::read_to_string(format!("/proc/{pid}/comm")).unwrap_or_default();
            if name.starts_with("fake-") {
                let words = ["--all-tasks", "--fifo", "--pid", "5", pid];
                let _ = Command::new("chrt").args(words).stderr(Stdio::null()).status();
            }
        }
    }

    /// Runs `inside` on a thread that is in it, and waits for that. What it starts or
    /// opens is in there too.
    ///
    /// # Errors
    /// When it cannot be entered, or `inside` fails or panics.
    pub fn enter<T: Send>(&self, inside: impl FnOnce() -> Result<T> + Send) -> Result<T> {
        let entered = || -> Result<T> {
            let door = File::open(self.door())?;
            let kind = Some(LinkNameSpaceType::Network);
            move_into_link_name_space(door.as_fd(), kind).context("setns")?;
            inside()
        };
        std::thread::scope(|scope| scope.spawn(entered).join())
            .map_err(|_| anyhow!("a panic inside {}", self.0))?
    }

    /// As [`Self::enter`], for what waits.
    ///
    /// # Errors
    /// When it cannot be entered, or `inside` fails or panics.
    pub fn block_on<T: Send>(&self, inside: impl AsyncFnOnce() -> Result<T> + Send) -> Result<T> {
        self.enter(|| {
            let mut runtime = tokio::runtime::Builder::new_current_thread();
            runtime.enable_all().build()?.block_on(inside())
        })
    }
}

impl Drop for Namespace {
    fn drop(&mut self) {
        remove(self.name());
    }
}
