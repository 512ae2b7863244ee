//! The night's cluster: five nodes in the namespaces of their sites, loudspeakers and
//! message gateways beside them, sounds on board, R5 behind its dish before
//! any story begins.
//! It refuses to call itself ready before every part has said so.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::{Value, json};
use tokio::sync::Mutex;
use weir_tests::api::Api;
use weir_tests::cluster::Cluster;
use weir_tests::node::{Node, Place};
use weir_tests::people::People;
use weir_tests::people::{Does, Person, Trunk};
use weir_tests::phones::Account;
use weir_tests::program::{Finished, weir};
use weir_tests::sms::{Gateway, Sms};
use weir_tests::speakers::{Call, Fault, Speaker as Horn, Speakers};
use weir_tests::wait::eventually_every;

use crate::api::Door;
use crate::basin::{
    CAMERA, CAMERAS, COMMANDER, HQ, R1, R3, R5, RC, SITES, Site, VOTERS, WITH_HORNS, directory,
    site_of,
};
use crate::camera::Camera;
use crate::report::Report;
use crate::screen::Screen;
use crate::stories::is_short;
use crate::wan::Wan;

/// For whatever must come about: it only ends a hang.
pub(crate) const PATIENCE: Duration = Duration::from_secs(60);
/// Between two looks.
pub(crate) const LOOK: Duration = Duration::from_millis(50);
const TOKEN: &str = "a-token-of-the-gateway";
const PASSWORD: &str = "a-long-night-at-the-dam";
const LINES: usize = 16;
/// For one question to a node that is well.
const ASK: Duration = Duration::from_secs(5);

/// Where a node is spoken to, and what it keeps.
struct Known {
    socket: PathBuf,
    data: PathBuf,
}

/// The night's five nodes and their devices, in the network namespaces of their sites.
pub(crate) struct Night {
    pub(crate) quick: bool,
    /// What is broken on purpose, to show that the judge notices.
    plant: Option<String>,
    pub(crate) horns: BTreeMap<&'static str, Speakers>,
    pub(crate) gateways: BTreeMap<&'static str, Sms>,
    /// By site. They are asked for their pictures or not.
    pub(crate) cameras: BTreeMap<&'static str, Camera>,
    /// The browser, where pictures are looked at.
    screen: Option<Screen>,
    passwords: BTreeMap<String, String>,
    nodes: BTreeMap<&'static str, Known>,
    folder: PathBuf,
    /// Held while a node is killed or comes back, never while a story waits for more.
    cluster: Mutex<Cluster>,
    /// Last: what is in its namespaces has ended before.
    pub(crate) wan: Wan,
}

fn prepared(cluster: &Cluster, site: &Site, gateway: Option<&Sms>) -> Result<Node> {
    let place = Place { name: site.node, site: site.id };
    let node = Node::at(cluster.folder(), place, site.ports())?;
    node.serves_https()?;
    node.speaks_sip()?;
    // baresip 1.0 gives up at a challenge that it cannot answer.
    node.configure("digest = [\"MD5\"]")?;
    node.shows_pictures()?;
    if site.satellite {
        node.configure("[satellite]\nup_kbps = 512")?;
    }
    if let Some(gateway) = gateway {
        let token = cluster.folder().join("sms.token");
        std::fs::write(&token, format!("{TOKEN}\n"))?;
        let url = gateway.url();
        node.configure(&format!("[sms]\nurl = \"{url}/messages\"\ntoken = {token:?}"))?;
    }
    let secrets = cluster.folder().join("cameras.toml");
    let (user, password) = (CAMERA.user, CAMERA.password);
    let of = |camera: &&str| format!("[{camera:?}]\nuser = {user:?}\npassword = {password:?}\n");
    std::fs::write(&secrets, CAMERAS.iter().map(of).collect::<String>())?;
    node.configure(&format!("[cameras]\nsecrets = {secrets:?}"))?;
    Ok(node)
}

/// The files of a folder into another one.
fn copy(from: &Path, to: &Path) -> Result<()> {
    std::fs::create_dir_all(to)?;
    for entry in std::fs::read_dir(from)? {
        let entry = entry?;
        if entry.file_type()?.is_file() {
            std::fs::copy(entry.path(), to.join(entry.file_name()))?;
        }
    }
    Ok(())
}

impl Night {
    /// # Errors
    /// When a part does not come up; says which.
    pub(crate) async fn fall(quick: bool, report: &Report) -> Result<Self> {
        let mut links: Vec<_> = SITES.iter().map(Site::link).collect();
        for link in links.iter_mut().filter(|link| quick && link.site == R5.node) {
            // A short night has no time for a node that joins over a dish.
            (link.up, link.down) = R1.ways();
        }
        let wan = Wan::open(&links, 7)?;
        let cluster = Cluster::empty()?;
        let plant = std::env::var("DEMO_BREAK").ok().filter(|plant| !plant.is_empty());
        let mut night = Self {
            quick,
            plant,
            horns: BTreeMap::new(),
            gateways: BTreeMap::new(),
            cameras: BTreeMap::new(),
            screen: None,
            passwords: BTreeMap::new(),
            nodes: BTreeMap::new(),
            folder: cluster.folder().to_owned(),
            cluster: Mutex::new(cluster),
            wan,
        };
        for site in [R3, R5] {
            let folder = night.folder(&format!("{}-gateway", site.node));
            let gateway = Gateway::new(TOKEN);
            let started = async || Sms::start(&folder, &gateway).await;
            night.gateways.insert(site.id, night.wan.at(site.node)?.block_on(started)?);
        }
        // These load while the nodes find together.
        for site in [R3, R5] {
            let camera = Camera::start(&night, &site)?;
            night.cameras.insert(site.id, camera);
        }
        let at = if is_short(quick) { RC } else { HQ };
        night.screen = Some(Screen::begin(&night, &at)?);
        for site in SITES.iter().filter(|site| !site.satellite) {
            night.admit(site).await?;
        }
        report.note("those on the ground have joined");
        night.furnish().await?;
        report.note("headquarters has spoken every sound");
        for site in SITES.iter().filter(|site| site.satellite) {
            night.admit(site).await?;
        }
        report.note("five nodes have joined");
        night.together().await?;
        report.note("they know each other, everybody's number and every sound");
        for site in WITH_HORNS {
            night.plug_in_horns(&site)?;
        }
        for site in WITH_HORNS {
            let horns = night.horns.get_mut(site.id).context("no loudspeakers")?;
            horns.all_registered(PATIENCE).await?;
            night.wan.at(site.node)?.hurry();
        }
        for camera in night.cameras.values() {
            camera.ready().await?;
        }
        let (up, down) = R5.ways();
        night.wan.set(R5.node, up, down)?;
        report.note("loudspeakers and cameras are there, and R5 is behind its dish");
        Ok(night)
    }

    /// The directory, everybody's passwords and the sounds, which headquarters speaks.
    async fn furnish(&mut self) -> Result<()> {
        let file = self.folder("directory.toml");
        std::fs::write(&file, directory(self.quick)?)?;
        let file = file.to_string_lossy().into_owned();
        self.ask(&HQ, &["apply", "-f", &file]).await?.ended_with(0)?;
        for site in &SITES {
            self.learn_passwords(site).await?;
        }
        let body = json!({ "password": PASSWORD });
        let path = format!("/api/v1/people/{COMMANDER}/password");
        self.door(&HQ)?.post(&path, COMMANDER, &body).await?;
        self.staged(&[HQ]).await
    }

    /// All nodes know each other, hold the directory and have every sound.
    async fn together(&self) -> Result<()> {
        let cluster = self.cluster.lock().await;
        cluster.settled().await?;
        cluster.directory_everywhere().await?;
        self.staged(&SITES).await
    }

    /// Founds the cluster with a site's node, or lets it join.
    async fn admit(&mut self, site: &Site) -> Result<()> {
        let cluster = self.cluster.get_mut();
        let mut node = prepared(cluster, site, self.gateways.get(site.id))?;
        let words = match site == &HQ {
            true => vec!["init".to_owned(), "--profile".to_owned(), "lan".to_owned()],
            false => {
                let token = cluster.token(HQ.node, site.role, None).await?;
                ["join", "--token", &token, "--role", site.role].map(str::to_owned).to_vec()
            }
        };
        let sounds = match site.satellite {
            true => Some(self.nodes.get(HQ.node).context("no headquarters")?.data.join("sounds")),
            false => None,
        };
        let node = self.wan.at(site.node)?.block_on(async || {
            let words: Vec<&str> = words.iter().map(String::as_str).collect();
            node.command(&words).await?;
            if let Some(sounds) = &sounds {
                // By hand, before it is carried up the mountain.
                copy(sounds, &node.data().join("sounds"))?;
            }
            node.spawn()?;
            Ok(node)
        })?;
        let known = Known { socket: node.socket(), data: node.data() };
        self.nodes.insert(site.node, known);
        cluster.adopt(node);
        cluster.node(site.node)?.answers().await?;
        cluster.has_voters(VOTERS.len());
        if site == &HQ { cluster.leader(&[]).await.map(drop) } else { Ok(()) }
    }

    async fn learn_passwords(&mut self, site: &Site) -> Result<()> {
        let made = self.json(&HQ, &["secret", "make", "--site", site.id]).await?;
        let text = |one: &Value, name: &str| one[name].as_str().unwrap_or_default().to_owned();
        let made = made.as_array().context("no secrets")?;
        self.passwords.extend(made.iter().map(|one| (text(one, "number"), text(one, "password"))));
        Ok(())
    }

    fn plug_in_horns(&mut self, site: &Site) -> Result<()> {
        let mut horns = Vec::new();
        for number in site.horns() {
            let Account { number, password, registrar } = self.account(&number)?;
            let horn = Horn::new(&number, &password, registrar, "horn-rtcp");
            let silent = (self.breaks("silent-speaker") && number == "5453")
                || (self.breaks("deaf-site") && *site == R1);
            horns.push(if silent { horn.with(Fault::NoAutoAnswer) } else { horn });
        }
        let folder = self.folder(&format!("{}-speakers", site.node));
        let started = self.wan.at(site.node)?.enter(|| Speakers::start(&folder, &horns, 7))?;
        self.horns.insert(site.id, started);
        Ok(())
    }

    async fn staged(&self, sites: &[Site]) -> Result<()> {
        eventually_every(LOOK * 4, "every node holds every sound", PATIENCE, async || {
            let said = self.json(&HQ, &["sound", "list"]).await?;
            for site in sites {
                let one = &said["nodes"][site.node];
                ensure!(one["have"] == one["of"] && !one["of"].is_null(), "{}: {one}", site.node);
            }
            Ok(())
        })
        .await
    }

    /// Whether this is what is to be broken.
    pub(crate) fn breaks(&self, what: &str) -> bool {
        self.plant.as_deref() == Some(what)
    }

    pub(crate) fn folder(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }

    fn known(&self, site: &Site) -> Result<&Known> {
        self.nodes.get(site.node).with_context(|| format!("no {}", site.node))
    }

    pub(crate) fn data(&self, site: &Site) -> Result<&Path> {
        Ok(&self.known(site)?.data)
    }

    pub(crate) fn door(&self, site: &Site) -> Result<Door> {
        Ok(Door::new(&self.known(site)?.socket))
    }

    pub(crate) fn api(&self, site: &Site) -> Result<Api> {
        Ok(Api::new(&self.known(site)?.socket, ASK))
    }

    pub(crate) fn screen(&self) -> Result<&Screen> {
        self.screen.as_ref().context("no browser")
    }

    /// Runs `weir` with `words` against a site's node.
    pub(crate) async fn ask(&self, site: &Site, words: &[&str]) -> Result<Finished> {
        let socket = self.known(site)?.socket.to_string_lossy();
        weir(words.iter().copied().chain(["-s", &socket])).await
    }

    pub(crate) async fn json(&self, site: &Site, words: &[&str]) -> Result<Value> {
        let words = [words, &["-o", "json"]].concat();
        let said = self.ask(site, &words).await?.ended_with(0)?;
        serde_json::from_str(&said.out).with_context(|| format!("not JSON: {}", said.out))
    }

    pub(crate) fn account(&self, number: &str) -> Result<Account> {
        let password = self.passwords.get(number);
        let password = password.with_context(|| format!("{number} has no password"))?;
        Ok(Account::new(number, password, site_of(number)?.ports().sip))
    }

    pub(crate) fn password(&self) -> &'static str {
        PASSWORD
    }

    /// Somebody of the directory at a telephone, in their site.
    pub(crate) fn person(&self, number: &str, does: &[Does]) -> Result<Person> {
        let Account { number, password, registrar } = self.account(number)?;
        Ok(Person::new(&number, &password, registrar, does))
    }

    /// A trunk behind which everybody does the same.
    pub(crate) fn trunk(&self, number: &str, does: &[Does]) -> Result<Trunk> {
        let Account { number, password, registrar } = self.account(number)?;
        let mut trunk = Trunk::new(&number, &password, registrar, LINES);
        trunk.calls = does.to_vec();
        Ok(trunk)
    }

    /// All at one site, registered; they listen for `tones` beside their own.
    pub(crate) async fn gather(
        &self,
        site: &Site,
        name: &str,
        people: &[Person],
        trunks: &[Trunk],
        tones: &[u32],
    ) -> Result<People> {
        let folder = self.folder(&format!("{}-{name}", site.node));
        let mut started = self
            .wan
            .at(site.node)?
            .enter(|| People::start_listening(&folder, people, trunks, 11, tones))?;
        self.wan.at(site.node)?.hurry();
        started.all_registered(PATIENCE).await?;
        Ok(started)
    }

    /// Kills a site's node.
    pub(crate) async fn kill(&self, site: &Site) -> Result<()> {
        self.cluster.lock().await.node(site.node)?.kill()
    }

    pub(crate) async fn runs(&self, site: &Site) -> Result<bool> {
        Ok(self.cluster.lock().await.node(site.node)?.runs())
    }

    /// Starts a node that was killed.
    pub(crate) async fn spawn(&self, site: &Site) -> Result<()> {
        let mut cluster = self.cluster.lock().await;
        let node = cluster.node(site.node)?;
        self.wan.at(site.node)?.enter(|| node.spawn())
    }

    pub(crate) async fn answers(&self, site: &Site) -> Result<()> {
        self.cluster.lock().await.node(site.node)?.answers().await.map(drop)
    }

    /// Starts a node that was killed, and waits until it answers.
    pub(crate) async fn start(&self, site: &Site) -> Result<()> {
        self.spawn(site).await?;
        self.answers(site).await
    }

    /// Waits until all nodes are well and know each other.
    pub(crate) async fn settled(&self) -> Result<()> {
        self.cluster.lock().await.settled().await
    }

    /// A site's loudspeakers' calls since a moment.
    pub(crate) fn calls_since(&self, site: &Site, since_ms: u64) -> Result<Vec<Call>> {
        let horns = self.horns.get(site.id).context("no loudspeakers")?;
        let calls = horns.calls()?.into_iter();
        Ok(calls.filter(|call| call.invited_ms >= since_ms).collect())
    }

    /// What nodes and fakes wrote, into `target/night`, where the next night finds it.
    ///
    /// # Errors
    /// When it cannot be copied.
    pub(crate) fn keep_evidence(&self) -> Result<PathBuf> {
        let tests = std::env::var("CARGO_MANIFEST_DIR").unwrap_or_else(|_| "tests".to_owned());
        let evidence = PathBuf::from(tests).join("../target/night");
        if evidence.exists() {
            std::fs::remove_dir_all(&evidence)?;
        }
        std::fs::create_dir_all(&evidence)?;
        let mut folders = vec![self.folder.clone()];
        while let Some(folder) = folders.pop() {
            for entry in std::fs::read_dir(&folder)? {
                let path = entry?.path();
                let ending = path.extension().and_then(|ending| ending.to_str());
                if path.is_dir() && folder == self.folder {
                    folders.push(path);
                } else if matches!(ending, Some("log" | "ledger")) {
                    let name = path.strip_prefix(&self.folder)?.to_string_lossy();
                    std::fs::copy(&path, evidence.join(name.replace('/', "-")))?;
                }
            }
        }
        Ok(evidence)
    }

    /// Every node must have come through without a panic.
    pub(crate) async fn end(self) -> Result<()> {
        let Self { horns, gateways, cameras, screen, cluster, wan, .. } = self;
        if let Some(screen) = screen {
            screen.end().await?;
        }
        drop((horns, gateways, cameras));
        let ended = cluster.into_inner().end();
        drop(wan);
        ended
    }
}
