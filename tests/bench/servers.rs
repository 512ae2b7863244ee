//! The two servers under test, each whole and with nothing that would slow it: a node
//! of Weir as it ships, and its peer, Kamailio with rtpengine as Debian ships them
//! (user space, registrations in memory, MD5, one password for everybody so that the
//! peer looks none up). They refuse to outlive their measurement.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tempfile::TempDir;
use weir_tests::capability::tool;
use weir_tests::program::{run, weir, weir_binary};
use weir_tests::wait::{eventually, eventually_every};

use crate::yard::{Process, Yard, between_address, server_address};
use weir_tests::load::sip::User;

const START: Duration = Duration::from_secs(30);
/// Between two questions to a node, each of which is a process.
const LOOK: Duration = Duration::from_millis(200);
const SIP: u16 = 5_060;
/// Where rtpengine takes orders.
const NG: u16 = 2_223;
const PEER_PASSWORD: &str = "bench";

pub(crate) fn sip(server: u8) -> SocketAddr {
    SocketAddr::from((server_address(server), SIP))
}

/// A site of the directory, with so many desk telephones.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Site {
    pub(crate) id: &'static str,
    pub(crate) node: &'static str,
    pub(crate) prefix: u32,
    pub(crate) class: &'static str,
    pub(crate) telephones: u32,
    /// Tables added to the node's configuration.
    pub(crate) tables: &'static str,
    /// Lines added to the directory after the site's keys.
    pub(crate) links: &'static str,
}

impl Site {
    pub(crate) fn numbers(&self) -> impl Iterator<Item = String> {
        let first = self.prefix * 1_000 + 101;
        (first..first + self.telephones).map(|number| number.to_string())
    }

    fn directory(&self) -> Result<String> {
        let Self { id, node, prefix, class, links, .. } = self;
        let mut text = format!(
            "[[site]]\nid = \"{id}\"\nname_zh = \"{id}\"\nname_en = \"{id}\"\n\
             prefix = \"{prefix}\"\n\
             class = \"{class}\"\nnodes = [\"{node}\"]\n{links}\n"
        );
        for number in self.numbers() {
            writeln!(
                text,
                "[[extension]]\nnumber = \"{number}\"\nsite = \"{id}\"\nkind = \"desk_phone\"\n"
            )?;
        }
        Ok(text)
    }
}

/// Nodes of Weir, one a site, each in a namespace of its own.
pub(crate) struct Weir {
    // Before the folder, so that nobody writes there when it goes.
    processes: Vec<Process>,
    folder: TempDir,
    sites: Vec<Site>,
    passwords: BTreeMap<String, String>,
}

impl Weir {
    pub(crate) async fn start(yard: &Yard, sites: &[Site]) -> Result<Self> {
        let folder = tempfile::Builder::new().prefix("weir-bench-").tempdir()?;
        let (processes, passwords) = (Vec::new(), BTreeMap::new());
        let mut weir = Self { processes, folder, sites: sites.to_vec(), passwords };
        for server in 0..u8::try_from(sites.len())? {
            weir.run(yard, server).await?;
        }
        weir.furnish().await.with_context(|| weir.tails())?;
        Ok(weir)
    }

    fn path(&self, server: u8, what: &str) -> Result<PathBuf> {
        let site = self.sites.get(usize::from(server)).context("no such site")?;
        Ok(self.folder.path().join(format!("{}{what}", site.node)))
    }

    async fn run(&mut self, yard: &Yard, server: u8) -> Result<()> {
        let site = *self.sites.get(usize::from(server)).context("no such site")?;
        let config = self.path(server, ".toml")?;
        let alone = self.sites.len() == 1;
        let links = if alone { server_address(server) } else { between_address(server) };
        let text = format!(
            "name = \"{}\"\nsite = \"{}\"\ndata = {:?}\nlisten = \"{links}:7001\"\n[sip]\n\
             listen = \"{}\"\nrtp = [16384, 24575]\ndigest = [\"MD5\"]\n{}\n",
            site.node,
            site.id,
            self.path(server, "")?,
            sip(server),
            site.tables
        );
        std::fs::write(&config, text)?;
        let config = config.to_string_lossy().into_owned();
        if server == 0 {
            weir(["init", "--profile", "lan", "-c", &config]).await?.ended_with(0)?;
        } else {
            let made = self.ask(0, &["token", "create", "--role", "learner"]).await?;
            let words = ["join", "--token", made.trim(), "--role", "learner", "-c", &config];
            // It dials the others, so it has to be among them.
            let mut command = yard.command(server, &weir_binary()?)?;
            let log = std::fs::File::create(self.path(server, ".log")?)?;
            let child = command.args(words).stdout(log.try_clone()?).stderr(log).spawn()?;
            let mut joining = Process(child);
            let ended = eventually("it joins", START, async || {
                joining.0.try_wait()?.context("it is joining")
            });
            ensure!(ended.await?.success(), "it was not let in: {}", self.tails());
        }
        let log = self.path(server, ".log")?;
        let process = yard.start(server, &weir_binary()?, &["run", "-c", &config], &log)?;
        self.processes.push(process);
        eventually_every(LOOK, "the node answers", START, async || {
            let said: Value =
                serde_json::from_str(&self.ask(server, &["status", "-o", "json"]).await?)?;
            ensure!(!said["leader"].is_null(), "nobody leads: {said}");
            Ok(())
        })
        .await
        .with_context(|| self.tails())
    }

    pub(crate) async fn ask(&self, server: u8, words: &[&str]) -> Result<String> {
        let socket = self.path(server, "")?.join("weir.sock").to_string_lossy().into_owned();
        let said = weir(words.iter().copied().chain(["-s", &socket])).await?;
        Ok(said.ended_with(0)?.out)
    }

    /// The directory, with `more` behind its sites.
    pub(crate) async fn apply(&self, more: &str) -> Result<()> {
        let text = self.sites.iter().map(Site::directory).collect::<Result<String>>()?;
        let file = self.folder.path().join("directory.toml");
        std::fs::write(&file, text + more)?;
        self.ask(0, &["apply", "-f", &file.to_string_lossy()]).await.map(drop)
    }

    /// The directory, and every number's password.
    async fn furnish(&mut self) -> Result<()> {
        self.apply("").await?;
        for (server, site) in (0_u8..).zip(self.sites.clone()) {
            // The directory may not have come there yet.
            let made = eventually_every(LOOK, "passwords are made", START, async || {
                self.ask(server, &["secret", "make", "--site", site.id, "-o", "json"]).await
            });
            let made: Vec<Value> = serde_json::from_str(&made.await?)?;
            let text = |one: &Value, name: &str| one[name].as_str().unwrap_or_default().to_owned();
            let made = made.iter().map(|one| (text(one, "number"), text(one, "password")));
            self.passwords.extend(made);
        }
        Ok(())
    }

    pub(crate) fn users(&self) -> Result<Vec<User>> {
        let numbers = self.sites.iter().flat_map(Site::numbers).enumerate();
        let user = |(place, number): (usize, String)| {
            let password = self.passwords.get(&number);
            let password = password.with_context(|| format!("{number} has no password"))?.clone();
            Ok(User { number, password, place })
        };
        numbers.map(user).collect()
    }

    /// The end of every log, for a failure.
    pub(crate) fn tails(&self) -> String {
        tails(self.folder.path())
    }

    pub(crate) async fn end(mut self) -> Result<()> {
        for process in self.processes.drain(..) {
            process.end().await?;
        }
        Ok(())
    }
}

fn tails(folder: &Path) -> String {
    let tail = |path: PathBuf| {
        let log = std::fs::read_to_string(path).unwrap_or_default();
        let lines: Vec<&str> = log.lines().collect();
        lines[lines.len().saturating_sub(15)..].join("\n")
    };
    let files = std::fs::read_dir(folder).into_iter().flatten().flatten().map(|file| file.path());
    let logs = files.filter(|path| path.extension().is_some_and(|ending| ending == "log"));
    logs.map(tail).collect::<Vec<_>>().join("\n---\n")
}

/// Registrar and relay; everything else that Kamailio can do is left out.
const KAMAILIO: &str = r#"
debug=1
log_stderror=yes
children=4
disable_tcp=yes
auto_aliases=no
listen=udp:SIP
mpath="MODULES"
loadmodule "kex.so"
loadmodule "tm.so"
loadmodule "sl.so"
loadmodule "rr.so"
loadmodule "pv.so"
loadmodule "maxfwd.so"
loadmodule "textops.so"
loadmodule "siputils.so"
loadmodule "usrloc.so"
loadmodule "registrar.so"
loadmodule "auth.so"
loadmodule "rtpengine.so"
modparam("usrloc", "db_mode", 0)
modparam("auth", "qop", "auth")
modparam("rtpengine", "rtpengine_sock", "udp:127.0.0.1:2223")

request_route {
    if (!mf_process_maxfwd_header("70")) { exit; }
    if (has_totag()) {
        if (loose_route()) {
            if (is_method("BYE")) { rtpengine_delete(); }
            t_relay();
        } else if (is_method("ACK")) {
            if (t_check_trans()) { t_relay(); }
        } else {
            sl_send_reply("404", "Not here");
        }
        exit;
    }
    if (is_method("CANCEL")) { if (t_check_trans()) { t_relay(); } exit; }
    if (!is_method("ACK")) { t_check_trans(); }
    if (is_method("ACK")) { exit; }
    if (!pv_www_authenticate("weir", "PASSWORD", "0")) {
        www_challenge("weir", "1");
        exit;
    }
    consume_credentials();
    if (is_method("REGISTER")) {
        save("location");
        exit;
    }
    if (is_method("INVITE")) {
        record_route();
        if (!lookup("location")) { sl_send_reply("404", "Not found"); exit; }
        rtpengine_manage("replace-origin");
        t_on_reply("ANSWERED");
        t_relay();
    }
    exit;
}

onreply_route[ANSWERED] {
    if (has_body("application/sdp")) { rtpengine_manage("replace-origin"); }
}
"#;

/// Where Debian keeps Kamailio's modules.
fn modules() -> Result<PathBuf> {
    let machines = std::fs::read_dir("/usr/lib")?.flatten().map(|one| one.path());
    let mut folders = machines.map(|one| one.join("kamailio/modules"));
    folders.find(|one| one.is_dir()).context("Kamailio has no modules; install kamailio")
}

/// Kamailio with rtpengine, against which Weir is measured.
pub(crate) struct Peer {
    processes: Vec<Process>,
    folder: TempDir,
}

impl Peer {
    pub(crate) async fn start(yard: &Yard) -> Result<Self> {
        let folder = tempfile::Builder::new().prefix("weir-bench-peer-").tempdir()?;
        let address = server_address(0);
        let interface = format!("--interface={address}");
        let words = [
            "--config-file=none",
            "--foreground",
            "--log-stderr",
            "--log-level=3",
            "--table=-1",
            &interface,
            "--listen-ng=127.0.0.1:2223",
            "--port-min=16384",
            "--port-max=24575",
        ];
        let program = tool("rtpengine", "rtpengine-daemon")?;
        let mut rtpengine =
            yard.start(0, &program, &words, &folder.path().join("rtpengine.log"))?;
        // Kamailio gives up for a minute on one that does not answer at once.
        eventually("rtpengine listens", START, async || {
            rtpengine.runs()?;
            let sockets = std::fs::read_to_string(format!("/proc/{}/net/udp", rtpengine.0.id()))?;
            ensure!(sockets.contains(&format!(":{NG:04X} ")), "not yet");
            Ok(())
        })
        .await
        .with_context(|| tails(folder.path()))?;
        let text = KAMAILIO.replace("SIP", &sip(0).to_string()).replace("PASSWORD", PEER_PASSWORD);
        let text = text.replace("MODULES", &modules()?.to_string_lossy());
        let config = folder.path().join("kamailio.cfg");
        std::fs::write(&config, text)?;
        let (config, log) = (config.to_string_lossy(), folder.path().join("kamailio.log"));
        let pid = folder.path().join("kamailio.pid").to_string_lossy().into_owned();
        let run_folder = folder.path().to_string_lossy().into_owned();
        // In the foreground, with its children.
        let words = ["-DD", "-E", "-f", &config, "-P", &pid, "-Y", &run_folder];
        let kamailio = yard.start(0, &tool("kamailio", "kamailio")?, &words, &log)?;
        let mut peer = Self { processes: vec![kamailio, rtpengine], folder };
        eventually("Kamailio has its children", START, async || {
            peer.processes.iter_mut().try_for_each(Process::runs)?;
            let log = std::fs::read_to_string(&log)?;
            ensure!(yard.servers.members()?.len() > 5, "{log}");
            Ok(())
        })
        .await
        .with_context(|| tails(peer.folder.path()))?;
        Ok(peer)
    }

    pub(crate) fn users(site: &Site) -> Vec<User> {
        let user = |(place, number)| User { number, password: PEER_PASSWORD.to_owned(), place };
        site.numbers().enumerate().map(user).collect()
    }

    pub(crate) async fn version() -> Result<String> {
        let version = async |program: &str, package: &str| {
            let words = ["-W", "-f", "${Version}", package];
            let said = run(tool("dpkg-query", "dpkg")?, words).await?.ended_with(0)?;
            anyhow::Ok(format!("{program} {}", said.out.trim()))
        };
        let relay = version("rtpengine", "rtpengine-daemon").await?;
        Ok(format!("{} + {relay}", version("Kamailio", "kamailio").await?))
    }

    pub(crate) fn tails(&self) -> String {
        tails(self.folder.path())
    }

    pub(crate) async fn end(mut self) -> Result<()> {
        for process in self.processes.drain(..) {
            process.end().await?;
        }
        Ok(())
    }
}
