//! Where load and server are told apart: this process loads from the network
//! namespace that it runs in, servers run in namespaces and a control group of their
//! own, and a cable (veth) lies between. What the group used is read from the
//! kernel, which counts the packets' work too. It refuses a machine that gives no
//! such group, and leaves nothing behind.

use std::fs::File;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use weir_tests::capability::tool;
use weir_tests::program::run;
use weir_tests::wait::eventually;

const PATIENCE: Duration = Duration::from_secs(10);
/// Addresses of the load in each server's net: one each for so many telephones,
/// because servers limit what one source may ask.
pub(crate) const SOURCES: u8 = 64;
const ROOT: &str = "/sys/fs/cgroup";

/// Where the load's addresses are, as a server sees them.
pub(crate) fn source(server: u8, nth: usize) -> Ipv4Addr {
    let last = u8::try_from(nth % usize::from(SOURCES)).unwrap_or(0) + 1;
    Ipv4Addr::new(10, 70 + server, 1, last)
}

pub(crate) fn server_address(server: u8) -> Ipv4Addr {
    Ipv4Addr::new(10, 70 + server, 0, 1)
}

/// A server's address on its second cable, which leads to the other server.
pub(crate) fn between_address(server: u8) -> Ipv4Addr {
    Ipv4Addr::new(10, 90, 0, 1 + server)
}

/// A control group whose processor time is counted.
#[derive(Debug)]
pub(crate) struct Group {
    folder: PathBuf,
    parent: PathBuf,
    /// `cpuacct` of version 1, or `cpu.stat` of version 2.
    first_version: bool,
}

impl Group {
    pub(crate) fn new(name: &str) -> Result<Self> {
        let old = Path::new(ROOT).join("cpuacct");
        let first_version = old.join("cpuacct.usage").is_file();
        let parent = if first_version { old } else { PathBuf::from(ROOT) };
        ensure!(
            first_version || parent.join("cpu.stat").is_file(),
            "本机没有可计量处理器时间的控制组 / no control group here counts processor time"
        );
        let folder = parent.join(format!("weir-bench-{name}-{}", std::process::id()));
        std::fs::create_dir(&folder).with_context(|| {
            format!(
                "无法新建控制组 {0}，请以 root 运行 / cannot make the control group {0}; run this \
                 as root",
                folder.display()
            )
        })?;
        Ok(Self { folder, parent, first_version })
    }

    /// Processor time of all that ever ran in it, softirqs in its tasks included.
    pub(crate) fn worked(&self) -> Result<Duration> {
        if self.first_version {
            let text = std::fs::read_to_string(self.folder.join("cpuacct.usage"))?;
            return Ok(Duration::from_nanos(text.trim().parse()?));
        }
        let text = std::fs::read_to_string(self.folder.join("cpu.stat"))?;
        let usage = text.lines().find_map(|line| line.strip_prefix("usage_usec "));
        Ok(Duration::from_micros(usage.context("no usage_usec")?.trim().parse()?))
    }

    fn take(&self, pid: u32) -> Result<()> {
        Ok(std::fs::write(self.folder.join("cgroup.procs"), pid.to_string())?)
    }

    pub(crate) fn members(&self) -> Result<Vec<u32>> {
        let text = std::fs::read_to_string(self.folder.join("cgroup.procs"))?;
        Ok(text.lines().filter_map(|line| line.parse().ok()).collect())
    }

    /// Memory of its processes, what they share counted once, in kB.
    pub(crate) fn memory_kb(&self) -> Result<f64> {
        let mut sum = 0.0;
        for pid in self.members()? {
            let text = std::fs::read_to_string(format!("/proc/{pid}/smaps_rollup"))?;
            let pss = text.lines().find_map(|line| line.strip_prefix("Pss:"));
            let pss = pss.context("no Pss")?.trim().trim_end_matches("kB").trim();
            sum += pss.parse::<f64>()?;
        }
        Ok(sum)
    }
}

impl Drop for Group {
    fn drop(&mut self) {
        // Whoever is left goes back to where it came from; only an empty one can go.
        for pid in self.members().unwrap_or_default() {
            let _ = std::fs::write(self.parent.join("cgroup.procs"), pid.to_string());
        }
        let _ = std::fs::remove_dir(&self.folder);
    }
}

/// A process that ends with its measurement.
pub(crate) struct Process(pub(crate) Child);

impl Process {
    /// SIGTERM, and gone when this returns; SIGKILL for who does not go.
    pub(crate) async fn end(mut self) -> Result<()> {
        let pid = self.0.id().to_string();
        run("sh", ["-c", "kill -s TERM \"$0\"", &pid]).await?;
        eventually("it ends", PATIENCE, async || self.0.try_wait()?.context("it runs")).await?;
        Ok(())
    }

    pub(crate) fn runs(&mut self) -> Result<()> {
        match self.0.try_wait()? {
            None => Ok(()),
            Some(ended) => bail!("it did not stay: {ended}"),
        }
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // Already gone, then.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// A namespace lasts as long as the process that sleeps in it.
struct Space(Process);

impl Space {
    async fn new() -> Result<Self> {
        let mut command = Command::new(tool("unshare", "util-linux")?);
        command.args(["--net", "sleep", "86400"]).stdin(Stdio::null());
        let child = command.spawn().context("no network namespace")?;
        let space = Self(Process(child));
        let own = std::fs::read_link("/proc/self/ns/net")?;
        eventually("the namespace is there", PATIENCE, async || {
            let its = std::fs::read_link(space.path())?;
            ensure!(its != own, "it is still ours");
            Ok(())
        })
        .await?;
        Ok(space)
    }

    fn pid(&self) -> String {
        self.0.0.id().to_string()
    }

    fn path(&self) -> String {
        format!("/proc/{}/ns/net", self.pid())
    }
}

async fn ip(words: &[&str]) -> Result<()> {
    run(tool("ip", "iproute2")?, words).await?.ended_with(0)?;
    Ok(())
}

/// Network namespaces and a control group that keep the servers apart from the load.
pub(crate) struct Yard {
    spaces: Vec<Space>,
    pub(crate) servers: Group,
    _load: Group,
}

impl Yard {
    /// So many namespaces for servers, each with a cable to here; two have one
    /// between them, too.
    pub(crate) async fn open(count: u8) -> Result<Self> {
        let mut spaces = Vec::new();
        for _ in 0..count {
            spaces.push(Space::new().await?);
        }
        let (servers, load) = (Group::new("server")?, Group::new("load")?);
        load.take(std::process::id())?;
        let yard = Self { spaces, servers, _load: load };
        for server in 0..count {
            yard.cable(server).await?;
        }
        if count == 2 {
            yard.between().await?;
        }
        Ok(yard)
    }

    fn space(&self, server: u8) -> Result<&Space> {
        self.spaces.get(usize::from(server)).context("no such namespace")
    }

    async fn inside(&self, server: u8, words: &[&str]) -> Result<()> {
        let net = format!("--net={}", self.space(server)?.path());
        let ip = tool("ip", "iproute2")?.to_string_lossy().into_owned();
        let words = [&[net.as_str(), "--", &ip], words].concat();
        run(tool("nsenter", "util-linux")?, words).await?.ended_with(0)?;
        Ok(())
    }

    async fn cable(&self, server: u8) -> Result<()> {
        let (near, pid) = (format!("load{server}"), self.space(server)?.pid());
        // The kernel takes its time to remove the cable of a namespace that has ended.
        let _there_was_none = ip(&["link", "delete", &near]).await;
        let far = ["peer", "name", "eth0", "netns", &pid];
        ip(&[&["link", "add", &near, "type", "veth"][..], &far].concat()).await?;
        for nth in 0..usize::from(SOURCES) {
            ip(&["address", "add", &format!("{}/16", source(server, nth)), "dev", &near]).await?;
        }
        ip(&["link", "set", &near, "up"]).await?;
        self.inside(server, &["link", "set", "lo", "up"]).await?;
        let address = format!("{}/16", server_address(server));
        self.inside(server, &["address", "add", &address, "dev", "eth0"]).await?;
        self.inside(server, &["link", "set", "eth0", "up"]).await
    }

    async fn between(&self) -> Result<()> {
        let pid = self.space(1)?.pid();
        let far = ["peer", "name", "wan", "netns", &pid];
        self.inside(0, &[&["link", "add", "wan", "type", "veth"][..], &far].concat()).await?;
        for server in [0, 1] {
            let address = format!("{}/24", between_address(server));
            self.inside(server, &["address", "add", &address, "dev", "wan"]).await?;
            self.inside(server, &["link", "set", "wan", "up"]).await?;
        }
        Ok(())
    }

    /// Packets and bytes (with 14 of Ethernet each) that a server has sent to the
    /// other one.
    pub(crate) async fn carried(&self, server: u8) -> Result<(f64, f64)> {
        let net = format!("--net={}", self.space(server)?.path());
        let words = [&net, "--", "ip", "-s", "-j", "link", "show", "wan"];
        let said = run(tool("nsenter", "util-linux")?, words).await?.ended_with(0)?;
        let said: serde_json::Value = serde_json::from_str(&said.out)?;
        let sent = &said[0]["stats64"]["tx"];
        let number = |name: &str| sent[name].as_f64().with_context(|| format!("no {name}"));
        Ok((number("packets")?, number("bytes")?))
    }

    /// The command line of a program in a server's namespace and the group.
    pub(crate) fn command(&self, server: u8, program: &Path) -> Result<Command> {
        let mut command = Command::new(tool("nsenter", "util-linux")?);
        command.arg(format!("--net={}", self.space(server)?.path())).arg("--");
        command.args(["sh", "-c", "echo $$ >\"$0/cgroup.procs\" && exec \"$@\""]);
        command.arg(&self.servers.folder).arg(program).stdin(Stdio::null());
        Ok(command)
    }

    /// Starts a server; what it says goes into `log`.
    pub(crate) fn start(
        &self,
        server: u8,
        program: &Path,
        words: &[&str],
        log: &Path,
    ) -> Result<Process> {
        let log = File::options().create(true).append(true).open(log)?;
        let mut command = self.command(server, program)?;
        command.args(words).stdout(log.try_clone()?).stderr(log);
        let name = program.display();
        Ok(Process(command.spawn().with_context(|| format!("{name} could not be started"))?))
    }
}

impl Drop for Yard {
    /// A server that did not end by itself may have left children.
    fn drop(&mut self) {
        let left: Vec<String> =
            self.servers.members().unwrap_or_default().iter().map(u32::to_string).collect();
        if left.is_empty() {
            return;
        }
        // Whoever is gone meanwhile is what was wanted.
        let _ = Command::new("sh").args(["-c", "kill -s KILL \"$@\"", "sh"]).args(left).status();
        let since = std::time::Instant::now();
        while since.elapsed() < PATIENCE && !self.servers.members().unwrap_or_default().is_empty() {
            std::thread::park_timeout(Duration::from_millis(10));
        }
    }
}

/// What the servers used of a core over a stretch of time.
pub(crate) struct Meter<'a> {
    group: &'a Group,
    began: std::time::Instant,
    before: Duration,
}

impl<'a> Meter<'a> {
    pub(crate) fn begin(group: &'a Group) -> Result<Self> {
        Ok(Self { group, before: group.worked()?, began: std::time::Instant::now() })
    }

    /// In cores.
    pub(crate) fn cores(&self) -> Result<f64> {
        let worked = self.group.worked()?.saturating_sub(self.before);
        Ok(worked.as_secs_f64() / self.began.elapsed().as_secs_f64())
    }
}
