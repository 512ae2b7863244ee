//! The pair and its site: two nodes that are the whole cluster, each on a machine of its
//! own, and two loudspeakers. It refuses to say who serves before both nodes and the
//! network say the same.

use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use tokio::time::Instant;
use weir_tests::api::{Api, Half};
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::phones::Account;
use weir_tests::ports::Ports;
use weir_tests::speakers::{Speaker, Speakers};
use weir_tests::spoken;
use weir_tests::wait::eventually_every;

use super::lan::{APART, INTERFACE, Lan, MASK, NODES, SHARED, WITNESS, address};
use crate::calls::{self, PATIENCE};
use crate::page;

/// Between two looks at a node.
const LOOK: Duration = Duration::from_millis(20);
const SPEAKERS: [&str; 2] = ["5411", "5412"];
/// Beside the site and its telephones: who may page, one zone, and what it hears.
const ZONE: &str = r#"
[[person]]
id = "lin.guodong"
name = "林国栋"
roles = [{ role = "commander", sites = "all" }]

[[zone]]
id = "5401"
site = "R3"
name_zh = "坝顶"
name_en = "Dam crest"
speakers = { count = 2, first = "5411" }

[[plan]]
id = "P-38-page"
name_zh = "红色预警(仅广播)"
name_en = "Red warning, page only"
level = "red"
authority = ["commander"]

[[plan.step]]
id = "s1"
kind = "pa.play"
zones = ["$SITE*"]
audio = "aud-red"
repeat = 2
island_ok = true
evidence = { grade = "receiving", within_s = 60 }
"#;

/// Who serves, and who would go on.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Parts {
    pub(super) serving: &'static str,
    pub(super) standby: &'static str,
}

/// A site with two nodes, each on its own machine, and two loudspeakers.
pub(super) struct Pair {
    pub(super) site: calls::Site,
    pub(super) speakers: Speakers,
    red: Vec<i16>,
    /// Last: what is in its namespaces has ended before.
    pub(super) lan: Lan,
}

/// A node with its file; it has not begun. Telephones find it at `sip`.
pub(super) fn node(cluster: &Cluster, place: Place<'_>, sip: &str) -> Result<Node> {
    let own = address(place.name)?;
    let ports = Ports {
        listen: format!("{own}:7000").parse()?,
        metrics: format!("{own}:9100").parse()?,
        sip: format!("{sip}:5060").parse()?,
        https: format!("{own}:8443").parse()?,
        webrtc: format!("{own}:7500").parse()?,
    };
    let node = Node::at(cluster.folder(), place, ports)?;
    node.serves_https()?;
    node.speaks_sip()?;
    // As at the other sites with telephones.
    node.configure("digest = [\"MD5\"]")?;
    Ok(node)
}

/// What the second node is to the first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Second {
    /// It takes the site's address over.
    Beside,
    /// It has an address of its own, and gives back what it took over.
    Guardian,
}

/// One of the pair.
fn prepared(cluster: &Cluster, name: &str, second: Second) -> Result<Node> {
    let (service, guardian) = match second {
        Second::Beside => (SHARED, String::new()),
        Second::Guardian => {
            let guardian = format!("\nguardian = {:?}", address(NODES[1])?);
            (if name == NODES[0] { SHARED } else { APART }, guardian)
        }
    };
    let node = node(cluster, Place { name, site: "R3" }, service)?;
    let own = address(name)?;
    let partner = address(NODES[usize::from(name == NODES[0])])?;
    node.configure(&format!(
        "[pair]\naddress = \"{service}{MASK}\"\ninterface = {INTERFACE:?}\nown = {own:?}\n\
         partner = {partner:?}\nwitnesses = [{WITNESS:?}]{guardian}"
    ))?;
    Ok(node)
}

/// Both run and vote.
async fn founded(lan: &Lan, second: Second, program: Option<&Path>) -> Result<Cluster> {
    let mut cluster = Cluster::empty()?;
    for (before, name) in NODES.into_iter().enumerate() {
        let mut node = prepared(&cluster, name, second)?;
        if program.is_some() {
            node.becomes(program);
        } else if second == Second::Beside {
            let id = "34020000002000000001";
            node.configure(&format!("[gb28181]\nlisten = \"{SHARED}:5070\"\nid = {id:?}"))?;
        }
        let words = match before {
            0 => ["init", "--profile", "lan"].map(str::to_owned).to_vec(),
            _ => {
                let token = cluster.token(NODES[0], "voter", None).await?;
                ["join", "--token", &token, "--role", "voter"].map(str::to_owned).to_vec()
            }
        };
        let node = lan.at(name)?.block_on(async || {
            node.command(&words.iter().map(String::as_str).collect::<Vec<_>>()).await?;
            node.spawn()?;
            Ok(node)
        })?;
        cluster.adopt(node);
        cluster.has_voters(before + 1);
        cluster.node(name)?.answers().await?;
        cluster.leader(&[]).await?;
    }
    cluster.settled().await?;
    Ok(cluster)
}

async fn half(api: &mut Api) -> Result<Half> {
    api.status().await?.pair.context("it says nothing of a pair")
}

/// Waits until one node serves, the other one stands by, and the site's address is at the
/// first alone.
async fn settled(cluster: &mut Cluster, lan: &Lan) -> Result<Parts> {
    let mut apis = [cluster.node(NODES[0])?.api(), cluster.node(NODES[1])?.api()];
    eventually_every(LOOK, "one serves, its partner stands by", PATIENCE, async || {
        let [first, second] = &mut apis;
        let halves = [half(first).await?, half(second).await?];
        let parts = match halves.each_ref().map(|half| half.part.as_str()) {
            ["serving", "standby"] => Parts { serving: NODES[0], standby: NODES[1] },
            ["standby", "serving"] => Parts { serving: NODES[1], standby: NODES[0] },
            _ => bail!("they say {halves:?}"),
        };
        let known = halves[0].partner.as_deref() == Some(NODES[1])
            && halves[1].partner.as_deref() == Some(NODES[0]);
        ensure!(known, "they take others for their partners: {halves:?}");
        let holders = lan.holders()?;
        ensure!(holders == [parts.serving], "{parts:?}, and {SHARED} is at {holders:?}");
        Ok(parts)
    })
    .await
}

impl Pair {
    /// One serves, the other one stands by, and both loudspeakers are registered.
    pub(super) async fn open() -> Result<Self> {
        Self::with(Second::Beside, None).await
    }

    /// Both nodes are this program; `None`: the one that is judged.
    pub(super) async fn with(second: Second, program: Option<&Path>) -> Result<Self> {
        let lan = Lan::open()?;
        let cluster = founded(&lan, second, program).await?;
        let red = page::RED;
        let sound = format!("\n[[audio]]\nid = \"aud-red\"\nlang = \"zh-CN\"\ntext = {red:?}\n");
        let directory = calls::directory(&NODES) + &sound + ZONE;
        let mut site = calls::Site::furnished(cluster, NODES[0], &directory).await?;
        site.cluster.directory_everywhere().await?;
        settled(&mut site.cluster, &lan).await?;
        let mut horns = Vec::new();
        for number in SPEAKERS {
            let Account { number, password, registrar } = site.account(number)?;
            horns.push(Speaker::new(&number, &password, registrar, "horn-rtcp"));
        }
        let folder = site.folder("speakers");
        let speakers = lan.devices()?.enter(|| Speakers::start(&folder, &horns, 7))?;
        let red = spoken::chinese(site.cluster.folder(), red).await?;
        let mut pair = Self { site, speakers, red, lan };
        pair.speakers.all_registered(PATIENCE).await?;
        page::staged(&mut pair.site.cluster, &NODES).await?;
        Ok(pair)
    }

    /// See [`settled`].
    pub(super) async fn settled(&mut self) -> Result<Parts> {
        settled(&mut self.site.cluster, &self.lan).await
    }

    /// Waits until the only one left serves. It is asked from now on.
    pub(super) async fn takes_over(&mut self, name: &'static str) -> Result<()> {
        let (silent, mut api) = (Instant::now(), self.site.cluster.node(name)?.api());
        let half = eventually_every(LOOK, &format!("{name} takes over"), PATIENCE, async || {
            let half = half(&mut api).await?;
            ensure!(half.part == "serving", "it says {half:?}");
            Ok(half)
        })
        .await?;
        eprintln!("pair: {name} serves after {:?}: {half:?}", silent.elapsed());
        self.site.node = name;
        Ok(())
    }

    /// Stops it in the middle of everything, and nothing of it is left on the network.
    pub(super) async fn freeze(&mut self, name: &str) -> Result<()> {
        self.site.cluster.node(name)?.freeze().await?;
        self.lan.unplug(name)
    }

    /// It goes on where it was stopped, and its network is there.
    pub(super) async fn thaw(&mut self, name: &str) -> Result<()> {
        self.lan.plug(name)?;
        self.site.cluster.node(name)?.thaw().await
    }

    /// Kills its process. Its machine goes on, and may still answer for an address.
    pub(super) fn kill(&mut self, name: &str) -> Result<()> {
        self.site.cluster.node(name)?.kill()
    }

    /// Ends its process in good order.
    pub(super) async fn stop(&mut self, name: &str) -> Result<()> {
        let status = self.site.cluster.node(name)?.terminate().await?;
        ensure!(status.success(), "{name} ended with {status}");
        Ok(())
    }

    /// Starts a node that was killed.
    pub(super) async fn start(&mut self, name: &str) -> Result<()> {
        let node = self.site.cluster.node(name)?;
        self.lan.at(name)?.enter(|| node.spawn())?;
        node.answers().await.map(drop)
    }

    /// Pages the site through this node; the run.
    pub(super) async fn page(&mut self, from: &str) -> Result<String> {
        page::launch(&mut self.site.cluster, from, "real").await
    }

    /// Waits until the page has sounded for a second everywhere.
    pub(super) async fn sounds(&self) -> Result<()> {
        eventually_every(LOOK, "the page sounds everywhere", PATIENCE, async || {
            let calls = self.speakers.calls()?;
            let sounding = calls.iter().filter(|call| call.rtp.packets > 0).count();
            ensure!(sounding == SPEAKERS.len(), "{calls:?}");
            Ok(())
        })
        .await
    }

    /// The page was heard whole, at once and only once.
    pub(super) async fn paged(&mut self, run: &str) -> Result<()> {
        let step = page::first_step(&mut self.site.cluster, self.site.node, run).await?;
        ensure!(step["state"] == "done", "{step}");
        page::heard_red_twice(&self.speakers, &self.red, &SPEAKERS.map(str::to_owned)).await
    }

    /// The page is over, and no loudspeaker was called a second time, whatever it heard: each
    /// program has a voice of its own.
    pub(super) async fn sounded_once(&mut self, run: &str) -> Result<()> {
        let step = page::first_step(&mut self.site.cluster, self.site.node, run).await?;
        ensure!(step["state"] == "done", "{step}");
        for number in SPEAKERS {
            let calls = self.speakers.calls_of(number)?;
            ensure!(calls.len() == 1 && calls[0].rtp.packets > 0, "{number}: {calls:?}");
        }
        Ok(())
    }

    /// The page was cut off with its node, and its partner repeated it once, marked.
    pub(super) async fn paged_again(&mut self, run: &str) -> Result<()> {
        let step = page::first_step(&mut self.site.cluster, self.site.node, run).await?;
        page::repeated_once_and_marked(&step)?;
        page::heard_red_again(&self.speakers, &self.red, &SPEAKERS.map(str::to_owned))
    }

    pub(super) fn end(self) -> Result<()> {
        self.site.cluster.end()
    }
}
