//! A site with one node and twenty calls, whose telephones each have an address of
//! their own on the loopback net, and others who come, call and go. It starts them and
//! asks them; it judges nothing.

use std::collections::{BTreeMap, HashMap};
use std::fmt::Write as _;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, bail, ensure};
use serde_json::Value;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpSocket;
use tokio::time::timeout;
use weir_tests::cluster::Cluster;
use weir_tests::load::phones::{Call, Phones};
use weir_tests::load::sip::{Challenge, Message, User};
use weir_tests::load::sound::{Count, Post, Sound};
use weir_tests::node::{Node, Place};
use weir_tests::scrape::Metrics;
use weir_tests::wait::{eventually, eventually_every};

pub(super) const PATIENCE: Duration = Duration::from_secs(60);
pub(super) const LOOK: Duration = Duration::from_millis(250);
pub(super) const CALLS: usize = 20;
/// Addresses of telephones.
const PLACES: usize = 8;
/// Who comes and goes, two by two; the last three are somebody else's business.
const GUESTS: usize = 8;
const FIRST: usize = 5_101;
const FIRST_PORT: u16 = 33_000;
/// A telephone that was broken into, and whom it calls.
pub(super) const TRAITOR: &str = "5190";
pub(super) const CALLEE: &str = "5191";
/// On TCP.
const WIRED: &str = "5192";

const DIRECTORY: &str = r#"
[[site]]
id = "R3"
name_zh = "青峰水库"
name_en = "Qingfeng reservoir"
prefix = "5"
class = "reservoir"
nodes = ["r3"]
"#;

/// An address of this run alone; `net` tells telephones, flooders and victims apart.
pub(super) fn address(net: u32, nth: usize) -> Ipv4Addr {
    let own = std::process::id();
    let (a, b) = (1 + own % 250, own / 250 % 60 * 4 + net);
    let [a, b] = [a, b].map(|part| u8::try_from(part).unwrap_or(1));
    Ipv4Addr::new(127, a, b, u8::try_from(nth).unwrap_or(0) + 1)
}

pub(super) fn telephones(nth: usize) -> Ipv4Addr {
    address(0, nth % PLACES)
}

/// A site with one node and twenty calls, whose telephones each have their own loopback address.
pub(super) struct Site {
    cluster: Cluster,
    pub(super) sip: SocketAddr,
    pub(super) pid: u32,
    metrics: SocketAddr,
    phones: Phones,
    /// Those of the calls two by two, then guests.
    users: Vec<User>,
    passwords: BTreeMap<String, String>,
    posts: Arc<HashMap<String, Arc<Post>>>,
    sound: Sound,
    calls: Vec<Call>,
}

fn directory(numbers: &[String]) -> Result<String> {
    let mut text = DIRECTORY.to_owned();
    for number in numbers {
        writeln!(
            text,
            "\n[[extension]]\nnumber = {number:?}\nsite = \"R3\"\nkind = \"desk_phone\""
        )?;
    }
    Ok(text)
}

async fn node(cluster: &mut Cluster, numbers: &[String]) -> Result<BTreeMap<String, String>> {
    let node = Node::new(cluster.folder(), Place { name: "r3", site: "R3" })?;
    node.speaks_sip()?;
    node.configure("digest = [\"MD5\"]")?;
    node.command(&["init", "--profile", "lan"]).await?;
    cluster.adopt(node);
    cluster.node("r3")?.start().await?;
    cluster.leader(&[]).await?;
    let file = cluster.folder().join("directory.toml");
    std::fs::write(&file, directory(numbers)?)?;
    let file = file.to_string_lossy().into_owned();
    cluster.ask("r3", &["apply", "-f", &file]).await?.ended_with(0)?;
    let words = ["secret", "make", "--site", "R3", "-o", "json"];
    let made: Value = serde_json::from_str(&cluster.ask("r3", &words).await?.ended_with(0)?.out)?;
    let text = |one: &Value, name: &str| one[name].as_str().unwrap_or_default().to_owned();
    let made = made.as_array().context("no secrets")?;
    Ok(made.iter().map(|one| (text(one, "number"), text(one, "password"))).collect())
}

impl Site {
    /// Everybody is registered, and the calls are up.
    pub(super) async fn open() -> Result<Self> {
        let mut cluster = Cluster::empty()?;
        let mut numbers: Vec<String> =
            (FIRST..FIRST + CALLS * 2 + GUESTS).map(|number| number.to_string()).collect();
        numbers.extend([TRAITOR, CALLEE, WIRED].map(str::to_owned));
        let passwords = node(&mut cluster, &numbers).await?;
        let (mut users, mut posts) = (Vec::new(), HashMap::new());
        for (place, number) in numbers.iter().enumerate() {
            let port = FIRST_PORT + u16::try_from(place)? * 2;
            posts.insert(number.clone(), Arc::new(Post::new(telephones(place), port)?));
            let password = passwords.get(number).context("no password")?.clone();
            users.push(User { number: number.clone(), password, place });
        }
        let (posts, there) = (Arc::new(posts), cluster.node("r3")?);
        let (sip, pid, metrics) = (there.ports.sip, there.pid()?, there.metrics());
        let places: Vec<_> = (0..PLACES).map(telephones).collect();
        let phones = Phones::new(&places, sip, posts.clone()).await?;
        let sound = Sound::listening(posts.values().cloned().collect())?;
        let calls = Vec::new();
        let mut site =
            Self { cluster, sip, pid, metrics, phones, users, passwords, posts, sound, calls };
        eventually_every(LOOK, "everybody is registered", PATIENCE, async || {
            site.phones.register(&site.users, 8).await
        })
        .await?;
        for pair in 0..CALLS {
            let (from, to) = (&site.users[pair * 2], &site.users[pair * 2 + 1].number);
            let call = site.phones.call(from, to).await?;
            site.calls.push(call);
        }
        Ok(site)
    }

    pub(super) fn folder(&self, name: &str) -> PathBuf {
        self.cluster.folder().join(name)
    }

    pub(super) fn password(&self, number: &str) -> Result<String> {
        Ok(self.passwords.get(number).context("no password")?.clone())
    }

    pub(super) async fn metrics(&self) -> Result<Metrics> {
        Metrics::of(self.metrics).await
    }

    /// Telephones in calls.
    fn talking(&self) -> impl Iterator<Item = &Arc<Post>> {
        let users = self.users.iter().take(CALLS * 2);
        users.filter_map(|user| self.posts.get(&user.number))
    }

    /// By telephone in a call.
    pub(super) fn counts(&self) -> Vec<Count> {
        self.talking().map(|post| post.count()).collect()
    }

    /// Waits until everybody in a call has heard more than that.
    pub(super) async fn all_hear_on(&self, before: &[Count]) -> Result<()> {
        eventually("everybody in a call hears on", PATIENCE, async || {
            let now = self.counts();
            let deaf = before.iter().zip(&now).filter(|(then, now)| now.heard <= then.heard);
            let deaf = deaf.count();
            ensure!(deaf == 0, "{deaf} hear nothing");
            Ok(())
        })
        .await
    }

    /// Packets that came for the node's SIP and that its system dropped, because the node was
    /// not there to read them (the last column of `/proc/net/udp`).
    pub(super) fn unread(&self) -> Result<u64> {
        let SocketAddr::V4(sip) = self.sip else { bail!("{} is not IPv4", self.sip) };
        let own = format!("{:08X}:{:04X}", u32::from_le_bytes(sip.ip().octets()), sip.port());
        let sockets = std::fs::read_to_string("/proc/net/udp")?;
        let mut unread = None;
        for line in sockets.lines() {
            let words: Vec<&str> = line.split_whitespace().collect();
            if words.get(1) == Some(&own.as_str()) {
                let drops: u64 = words.last().context("no drops")?.parse()?;
                unread = Some(unread.unwrap_or(0) + drops);
            }
        }
        unread.with_context(|| format!("nobody listens at {own}"))
    }

    /// The longest of all since this was asked last.
    pub(super) fn longest_gap_ms(&self) -> u64 {
        self.talking().map(|post| post.longest_gap_ms()).max().unwrap_or_default()
    }

    pub(super) fn held_ms(&self) -> u64 {
        self.sound.held_ms()
    }

    /// Where telephones in calls hear.
    pub(super) fn ears(&self) -> Vec<SocketAddr> {
        self.talking().map(|post| post.at).collect()
    }

    /// Where the node hears telephones in calls.
    pub(super) fn relay(&self) -> Vec<SocketAddr> {
        self.talking().filter_map(|post| post.aimed()).collect()
    }

    /// One registers anew, and two guests call each other for a moment.
    pub(super) async fn somebody_calls(&self, turn: usize) -> Result<()> {
        let user = &self.users[turn % self.users.len()];
        self.phones.register(std::slice::from_ref(user), 1).await?;
        let guest = CALLS * 2 + turn * 2 % GUESTS;
        let (from, to) = (&self.users[guest], &self.users[guest + 1].number);
        let call = self.phones.call(from, to).await?;
        call.hang_up().await
    }

    /// A telephone on TCP registers over a connection of its own; how long that took.
    pub(super) async fn somebody_registers_by_wire(&self, from: Ipv4Addr) -> Result<Duration> {
        let began = Instant::now();
        let exchange = async {
            let socket = TcpSocket::new_v4()?;
            socket.bind(SocketAddr::from((from, 0)))?;
            let mut stream = socket.connect(self.sip).await?;
            let user = User { number: WIRED.to_owned(), password: self.password(WIRED)?, place: 0 };
            let (here, uri) = (stream.local_addr()?, format!("sip:{}", self.sip));
            let mut more = String::new();
            for number in 1..=3 {
                let text = format!(
                    "REGISTER {uri} SIP/2.0\r\nVia: SIP/2.0/TCP {here};branch=z9hG4bKt{number}\r\n\
                     Max-Forwards: 70\r\nFrom: <sip:{WIRED}@{0}>;tag=t\r\n\
                     To: <sip:{WIRED}@{0}>\r\nCall-ID: {here}\r\nCSeq: {number} REGISTER\r\n\
                     Contact: <sip:{WIRED}@{here};transport=tcp>\r\nExpires: 60\r\n{more}\
                     Content-Length: 0\r\n\r\n",
                    self.sip
                );
                stream.write_all(text.as_bytes()).await?;
                let mut bytes = vec![0; 8_192];
                let length = stream.read(&mut bytes).await?;
                ensure!(length > 0, "the connection was closed");
                let answer = Message::read(&bytes[..length]).context("no SIP")?;
                match Challenge::of(&answer) {
                    Some(challenge) => more = challenge.answered(&user, "REGISTER", &uri)?,
                    None => {
                        ensure!(answer.status == Some(200), "{}", answer.first);
                        return Ok(());
                    }
                }
            }
            anyhow::bail!("challenged over and over")
        };
        timeout(PATIENCE, exchange).await.context("no answer")??;
        Ok(began.elapsed())
    }

    /// Every call is still up and is hung up by its caller; nothing is left.
    pub(super) async fn end(mut self) -> Result<()> {
        for call in std::mem::take(&mut self.calls) {
            call.hang_up().await.context("a call was lost")?;
        }
        eventually("no call is left", PATIENCE, async || {
            let open = self.metrics().await?.sum("weir_sip_calls", "");
            ensure!(open == 0, "{open} are");
            Ok(())
        })
        .await?;
        self.cluster.end()
    }
}
