//! A site with a fax number, and the fax machines around it.

use std::fs::File;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::process::{Child, Command};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::ports;
use weir_tests::program::{Finished, weir_binary};
use weir_tests::wait::eventually_every;

use super::paper::{self, Bitmap};
use crate::calls::{Site, directory};

/// A fax takes twenty seconds before its first page and after its last.
pub(super) const PATIENCE: Duration = Duration::from_secs(120);
const LOOK: Duration = Duration::from_millis(250);
pub(super) const OFFICER: &str = "li.qingsong";
pub(super) const FAX: &str = "5800";
pub(super) const PUBLIC_FAX: &str = "051688123480";
pub(super) const COUNTY: &str = "051687650001";
pub(super) const STATION_ID: &str = "0516 88123480";

/// A `fake-fax`; dropped, it is killed.
pub(crate) struct Machine {
    process: Child,
    ledger: PathBuf,
}

impl Machine {
    pub(crate) fn start(words: &[&str], ledger: PathBuf) -> Result<Self> {
        let output = File::options().create(true).append(true).open(&ledger)?;
        let mut command = Command::new(weir_binary()?.with_file_name("fake-fax"));
        let process = command.args(words).stdout(output.try_clone()?).stderr(output).spawn()?;
        Ok(Self { process, ledger })
    }

    pub(crate) fn events(&self, event: &str) -> Result<Vec<Value>> {
        let text = std::fs::read_to_string(&self.ledger)?;
        let all = text.lines().filter_map(|line| serde_json::from_str::<Value>(line).ok());
        Ok(all.filter(|one| one["event"] == event).collect())
    }

    /// Waits for the `nth` such event, counted from 0.
    pub(crate) async fn says(&self, event: &str, nth: usize) -> Result<Value> {
        eventually_every(LOOK, &format!("the fax machine says {event}"), PATIENCE, async || {
            let so_far = || std::fs::read_to_string(&self.ledger).unwrap_or_default();
            self.events(event)?.into_iter().nth(nth).with_context(so_far)
        })
        .await
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        let _ended_by_itself = self.process.kill().and_then(|()| self.process.wait());
    }
}

pub(super) struct Office {
    pub(super) site: Site,
    /// Where the site's line leads.
    carrier: SocketAddr,
    files: u32,
}

impl Office {
    pub(super) async fn open() -> Result<Self> {
        Self::open_with("", |_| Ok(())).await
    }

    /// `more`: keys of its `[[fax]]`, and further sections.
    pub(super) async fn open_with(
        more: &str,
        prepare: impl Fn(&mut Node) -> Result<()>,
    ) -> Result<Self> {
        let mut cluster = Cluster::empty()?;
        let mut node = Node::new(cluster.folder(), Place { name: "r3", site: "R3" })?;
        node.speaks_sip_apart()?;
        prepare(&mut node)?;
        node.command(&["init", "--profile", "lan"]).await?;
        cluster.adopt(node);
        cluster.node("r3")?.start().await?;
        cluster.leader(&[]).await?;
        // Another address than the extensions', which the node would take for the line's.
        let carrier = SocketAddr::from((Ipv4Addr::new(127, 0, 0, 2), ports::free()?.sip.port()));
        let sections = format!(
            "\n[[trunk]]\nnumber = \"5290\"\nsite = \"R3\"\nservers = [\"{carrier}\"]\ncalls_max \
             = 1\n\
             numbers = [{{ outside = \"{PUBLIC_FAX}\", inside = \"{FAX}\" }}]\n\n\
             [[fax]]\nnumber = \"{FAX}\"\nsite = \"R3\"\nstation_id = \"0516-88123480\"\n{more}"
        );
        let site = Site::furnished(cluster, "r3", &(directory(&["r3", "r3b"]) + &sections)).await?;
        Ok(Self { site, carrier, files: 0 })
    }

    /// Another node, which speaks SIP too.
    pub(super) async fn add_node(&mut self, place: Place<'_>) -> Result<()> {
        let cluster = &mut self.site.cluster;
        let node = Node::new(cluster.folder(), place)?;
        node.speaks_sip_apart()?;
        node.command(&["join", "--token", &cluster.token("r3", "learner", None).await?]).await?;
        cluster.adopt(node);
        cluster.node(place.name)?.start().await?;
        cluster.directory_everywhere().await
    }

    pub(super) fn file(&mut self, extension: &str, bytes: &[u8]) -> Result<String> {
        self.files += 1;
        let path = self.site.folder(&format!("{}.{extension}", self.files));
        std::fs::write(&path, bytes)?;
        Ok(path.to_string_lossy().into_owned())
    }

    /// At an extension, or as [`COUNTY`] behind the carrier.
    pub(super) fn machine(&mut self, number: &str, words: &[&str]) -> Result<Machine> {
        let (ledger, node) = (self.file("jsonl", &[])?, self.site.cluster.node("r3")?.ports.sip);
        let (key, value) = match number {
            COUNTY => ("--listen", self.carrier.to_string()),
            _ => ("--password", self.site.account(number)?.password),
        };
        let own = ["--node", &node.to_string(), "--number", number, key, &value];
        Machine::start(&[&own[..], words].concat(), ledger.into())
    }

    /// A machine sends these pages to the site's fax number.
    pub(super) fn sender(
        &mut self,
        number: &str,
        pages: (&[Bitmap], u32),
        habits: &[&str],
    ) -> Result<Machine> {
        let file = self.file("tif", &paper::tiff(pages.0, pages.1))?;
        let to = if number == COUNTY { PUBLIC_FAX } else { FAX };
        self.machine(number, &[&["--send", &file, "--to", to], habits].concat())
    }

    /// A machine that the node can reach.
    pub(super) async fn receiver(&mut self, number: &str, habits: &[&str]) -> Result<Machine> {
        let folder = self.site.folder(number);
        std::fs::create_dir_all(&folder)?;
        let machine =
            self.machine(number, &[&["--receive", &*folder.to_string_lossy()], habits].concat())?;
        machine.says(if number == COUNTY { "listening" } else { "registered" }, 0).await?;
        Ok(machine)
    }

    /// `weir fax …` by the duty officer.
    pub(super) async fn ask(&mut self, words: &[&str]) -> Result<Finished> {
        self.site.cluster.ask("r3", &[&["fax"], words, &["--as", OFFICER]].concat()).await
    }

    pub(super) async fn fax(&mut self, words: &[&str]) -> Result<Value> {
        self.site.json(&[&["fax"], words, &["--as", OFFICER]].concat()).await
    }

    /// Returns the id.
    pub(super) async fn send(&mut self, to: &str, document: &[u8]) -> Result<String> {
        let file = self.file("pdf", document)?;
        id(&self.fax(&["send", to, &file, "--subject", "泄洪通知"]).await?)
    }

    async fn get(&mut self, path: &str) -> Result<Value> {
        let (_, text) = self.site.cluster.node("r3")?.api().plain(path).await?;
        Ok(serde_json::from_str(&text)?)
    }

    /// Waits until it is in this state.
    pub(super) async fn becomes(&mut self, id: &str, state: &str) -> Result<Value> {
        eventually_every(LOOK, &format!("the fax is {state}"), PATIENCE, async || {
            let fax = self.get(&format!("/api/v1/faxes/{id}")).await?;
            ensure!(fax["state"] == state, "{fax}");
            Ok(fax)
        })
        .await
    }

    /// Waits until so many have come in, and returns the newest.
    pub(super) async fn arrived(&mut self, count: usize) -> Result<Value> {
        eventually_every(LOOK, &format!("{count} faxes have come in"), PATIENCE, async || {
            let list = self.get("/api/v1/faxes").await?;
            let all = list["faxes"].as_array().context("no list")?.iter();
            let incoming: Vec<_> = all.filter(|fax| fax["direction"] == "in").collect();
            ensure!(incoming.len() == count, "{list}");
            Ok(incoming[0].clone())
        })
        .await
    }

    pub(super) async fn saved(&mut self, id: &str) -> Result<PathBuf> {
        let file = self.file("pdf", &[])?;
        let said = self.ask(&["save", id, &file, "-o", "json"]).await?.ended_with(0)?;
        ensure!(serde_json::from_str::<Value>(&said.out)?["file"] == file.as_str(), "{said:?}");
        Ok(file.into())
    }

    /// The stored PDF has every pixel of these pages, and a reader shows them in their true size.
    pub(super) async fn holds(
        &mut self,
        fax: &Value,
        pages: &[Bitmap],
        rows_per_inch: u32,
        first_seed: usize,
    ) -> Result<()> {
        let pdf = self.saved(&id(fax)?).await?;
        ensure!(paper::images(&pdf).await? == pages, "other pixels were stored: {fax}");
        for (nth, (shown, page)) in paper::rendered(&pdf).await?.iter().zip(pages).enumerate() {
            let height = page.height * 100 / rows_per_inch as usize;
            let size = (shown.width, shown.height);
            ensure!(
                size.0.abs_diff(847) <= 1 && size.1.abs_diff(height) <= 1,
                "a page is {size:?}"
            );
            ensure!(shown.shows(first_seed + nth, 1.0), "page {nth} looks different");
        }
        Ok(())
    }

    /// The machine has printed the pixels of the stored PDF, and these show the seeds.
    pub(super) async fn delivered(
        &mut self,
        id: &str,
        ended: &Value,
        seeds: &[usize],
    ) -> Result<()> {
        let sent = self.becomes(id, "sent").await?;
        ensure!(ended["ok"] == true && ended["station_id"] == STATION_ID, "{ended}");
        ensure!(sent["pages_sent"] == seeds.len(), "{sent}");
        let printed = paper::printed(ended["file"].as_str().context("no file")?.as_ref()).await?;
        ensure!(
            printed == paper::images(&self.saved(id).await?).await?,
            "other pixels were printed"
        );
        let is_right = |(page, seed): (&Bitmap, &usize)| {
            page.height.abs_diff(2_292) < 4 && page.shows(*seed, paper::A4_SHARE)
        };
        ensure!(
            printed.len() == seeds.len() && printed.iter().zip(seeds).all(is_right),
            "other pages"
        );
        Ok(())
    }

    pub(super) async fn shift(&mut self) -> Result<Value> {
        self.site.json(&["duty", "show", "--as", OFFICER]).await
    }
}

pub(super) fn id(fax: &Value) -> Result<String> {
    Ok(fax["id"].as_str().with_context(|| format!("no id in {fax}"))?.to_owned())
}
