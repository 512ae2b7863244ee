//! The emulated wide-area network as the stories hold it: namespaces joined by the
//! emulator, whose links they change and count. It refuses to go on when the
//! emulator has ended.

use std::collections::BTreeMap;
use std::io::{BufRead, BufReader, Write};
use std::net::Ipv4Addr;
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::sync::{Mutex, PoisonError};

use anyhow::{Context, Result, ensure};
use serde::Serialize;
use weir_tests::netns::{self, Namespace};

use crate::emulator::{Opening, Order, Place, Seen, Way};

/// A site of the network, its own address and its link: up, down.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Link {
    pub(crate) site: &'static str,
    pub(crate) address: Ipv4Addr,
    pub(crate) up: Way,
    pub(crate) down: Way,
}

/// What passes between the stories and the emulator. Each answers at once.
struct Wire {
    ways: BTreeMap<&'static str, (Way, Way)>,
    orders: ChildStdin,
    answers: BufReader<ChildStdout>,
}

/// The emulated wide-area network, whose links the stories change and measure.
pub(crate) struct Wan {
    wire: Mutex<Wire>,
    process: Child,
    /// After the emulator, whose devices are in them.
    namespaces: BTreeMap<&'static str, Namespace>,
}

impl Wan {
    /// # Errors
    /// When a capability of this machine is missing; says which and the remedy.
    pub(crate) fn open(links: &[Link], seed: u64) -> Result<Self> {
        netns::sweep()?;
        let mut namespaces = BTreeMap::new();
        for link in links {
            namespaces.insert(link.site, Namespace::new(link.site)?);
        }
        let place = |link: &Link| Place {
            name: link.site.to_owned(),
            netns: namespaces[link.site].name().to_owned(),
            address: link.address,
            up: link.up,
            down: link.down,
        };
        let opening = Opening { places: links.iter().map(place).collect(), seed };
        let program = std::env::current_exe()?;
        // A network does not slow down because its computers are busy.
        let mut command = first(&program);
        let mut process =
            command.arg("emulate").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let orders = process.stdin.take().context("no standard input")?;
        let answers = BufReader::new(process.stdout.take().context("no standard output")?);
        let ways = links.iter().map(|link| (link.site, (link.up, link.down))).collect();
        let wire = Mutex::new(Wire { ways, orders, answers });
        let wan = Self { wire, process, namespaces };
        let ready = wan.wire.lock().unwrap_or_else(PoisonError::into_inner).ask(&opening)?;
        ensure!(ready.contains("ready"), "the emulator says {ready}");
        Ok(wan)
    }

    pub(crate) fn at(&self, site: &str) -> Result<&Namespace> {
        self.namespaces.get(site).with_context(|| format!("no site {site}"))
    }

    fn change(
        &self,
        site: &'static str,
        how: impl FnOnce(&mut (Way, Way)) -> (Way, Way),
    ) -> Result<()> {
        let mut wire = self.wire.lock().unwrap_or_else(PoisonError::into_inner);
        let known = wire.ways.get_mut(site).with_context(|| format!("no site {site}"))?;
        let (up, down) = how(known);
        let order = Order::Set { site: site.to_owned(), up: Some(up), down: Some(down) };
        let said = wire.ask(&order)?;
        ensure!(said.contains("done"), "the emulator says {said}");
        Ok(())
    }

    /// The link is like that from now on.
    ///
    /// # Errors
    /// When the emulator has ended.
    pub(crate) fn set(&self, site: &'static str, up: Way, down: Way) -> Result<()> {
        self.change(site, |known| {
            *known = (up, down);
            *known
        })
    }

    /// Nothing passes, up or down, as told.
    ///
    /// # Errors
    /// When the emulator has ended.
    pub(crate) fn cut(&self, site: &'static str, up: bool, down: bool) -> Result<()> {
        self.change(site, |(way_up, way_down)| {
            (Way { cut: up, ..*way_up }, Way { cut: down, ..*way_down })
        })
    }

    /// Two sites hear nothing of each other, or do again; both hear the others.
    ///
    /// # Errors
    /// When the emulator has ended.
    pub(crate) fn part(&self, sites: [&'static str; 2], apart: bool) -> Result<()> {
        let mut wire = self.wire.lock().unwrap_or_else(PoisonError::into_inner);
        let said = wire.ask(&Order::Part { sites: sites.map(str::to_owned), apart })?;
        ensure!(said.contains("done"), "the emulator says {said}");
        Ok(())
    }

    /// As it was before it was cut.
    ///
    /// # Errors
    /// When the emulator has ended.
    pub(crate) fn heal(&self, site: &'static str) -> Result<()> {
        self.cut(site, false, false)
    }

    /// # Errors
    /// When the emulator has ended.
    pub(crate) fn seen(&self) -> Result<Seen> {
        let mut wire = self.wire.lock().unwrap_or_else(PoisonError::into_inner);
        let said = wire.ask(&Order::Seen {})?;
        serde_json::from_str(&said).with_context(|| format!("the emulator says {said}"))
    }
}

impl Wire {
    fn ask(&mut self, order: &impl Serialize) -> Result<String> {
        writeln!(self.orders, "{}", serde_json::to_string(order)?)?;
        self.orders.flush()?;
        let mut line = String::new();
        self.answers.read_line(&mut line)?;
        ensure!(!line.is_empty(), "the emulator has ended; the reason stands above");
        Ok(line)
    }
}

/// A program that goes first where this machine lets it; says so where it does not.
fn first(program: &Path) -> Command {
    if !realtime() {
        eprintln!(
            "不能以实时优先级运行网络模拟器，时延可能失准；请以 root 运行并授予 SYS_NICE / the \
             emulator gets no real-time priority, so that a busy machine blurs its delays: run \
             this as root, in a container with SYS_NICE"
        );
        return Command::new(program);
    }
    let mut command = Command::new("chrt");
    command.args(["--fifo", "20"]).arg(program);
    command
}

/// Whether this machine lets us go first.
pub(crate) fn realtime() -> bool {
    let tried = Command::new("chrt").args(["--fifo", "20", "true"]).stderr(Stdio::null()).status();
    tried.is_ok_and(|how| how.success())
}

impl Drop for Wan {
    fn drop(&mut self) {
        // Its devices vanish with it; it may have ended by itself.
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}
