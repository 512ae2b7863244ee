//! A GB/T 28181 camera, recorder or lower platform that knows no Weir, with the faults of real ones
//! as switches. It draws its own picture, and writes down what it was asked and what it heard.

mod answers;
mod catalog;
mod live;
mod picture;
mod program_stream;
mod talk;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use serde::Deserialize;
use serde_json::json;
use tokio::time::{sleep, timeout};
use weir_fakes::gb::agent::{Agent, Dialog};
use weir_fakes::gb::{MANSCDP, document, fields, local_time, locked};
use weir_fakes::head::Head;
use weir_fakes::ledger::Ledger;
use weir_fakes::options::{Options, orders};
use weir_fakes::sip::digest::{Asked, Challenge, Hash};
use weir_fakes::sip::wire::{Link, Transport};

const USAGE: &str = "\
fake-gb-device --platform ADDRESS --id ID --password PASSWORD --ledger FILE [--platform-id ID]
  [--listen ADDRESS] [--sip udp|tcp] [--channels N] [--maker NAME] [--keepalive-s N] [--at LON,LAT]
  [--colour R,G,B] [--hz N] [--film H265-WITH-DELIMITERS] [--quirks NAME,NAME]
Orders on standard input: alarm N, remove N, garble N, broken-xml, silence";
const RETRY_INTERVAL: Duration = Duration::from_secs(1);
const EXPIRES_S: u64 = 3_600;

/// The numbers are those of issues of wvp-GB28181-pro.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Quirk {
    /// Hikvision: stray memory in `Address`, with `<` and control characters (541, 903).
    RawAddress,
    /// An item is closed twice, and the body ends in NUL (1320).
    StrayEnd,
    /// `Content-Length` of a catalogue's page is too small (920).
    ShortLength,
    /// The catalogue's pages come backwards, and one comes twice.
    ShuffledPages,
    /// The stream has another SSRC than was agreed (159, 1119).
    OwnSsrc,
    /// Hikvision: packets of stream 0xBD, and a counter in the pack header's stuffing.
    PrivatePackets,
    /// Refuses media over TCP.
    UdpOnly,
    /// Dahua: fetches talk-back over a TCP connection that it makes.
    TalkTcp,
    /// Takes talk-back only in a program stream.
    TalkPs,
    /// Dahua: wants sound after the 200, and acknowledges only then (1514).
    LateAck,
}

struct Device {
    agent: Arc<Agent>,
    platform: SocketAddr,
    platform_id: String,
    password: String,
    maker: String,
    quirks: Vec<Quirk>,
    keepalive: Duration,
    place: Vec<f64>,
    colour: Vec<f64>,
    hz: f64,
    film: Vec<Vec<u8>>,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    /// Channels by id.
    heads: BTreeMap<String, Head>,
    /// Channels whose stream is noise.
    garbled: BTreeSet<String>,
    /// Channels that owe a key frame.
    keys_owed: BTreeSet<String>,
    /// By Call-ID.
    sessions: HashMap<String, live::Session>,
    /// The dialog and its `Event`, by `CmdType`.
    subscriptions: HashMap<String, (Dialog, String)>,
    sn: u32,
}

fn channel_id(device: &str, nth: u32) -> String {
    format!("{}131{}{nth:05}", &device[..10], &device[18..])
}

impl Device {
    fn has(&self, quirk: Quirk) -> bool {
        self.quirks.contains(&quirk)
    }

    fn dialog(&self) -> Dialog {
        self.agent.dialog(&self.platform_id, &self.platform_id[..10])
    }

    fn notice(&self, command: &str, id: &str, rest: &str) -> Vec<u8> {
        let mut state = locked(&self.state);
        state.sn += 1;
        document("Notify", command, &state.sn.to_string(), id, rest)
    }

    async fn tell(&self, body: Vec<u8>) -> Result<()> {
        let request = self.agent.request(&mut self.dialog(), "MESSAGE").carrying(MANSCDP, body);
        let response = self.agent.ask(&request, self.platform).await?;
        ensure!(response.code() == Some(200), "MESSAGE: {}", response.start);
        Ok(())
    }

    async fn register(&self, dialog: &mut Dialog) -> Result<()> {
        let agent = &self.agent;
        let request = |dialog: &mut Dialog| {
            let request = agent.request(dialog, "REGISTER");
            request.with("Contact", agent.contact()).with("Expires", EXPIRES_S)
        };
        let first = agent.ask(&request(dialog), self.platform).await?;
        ensure!(first.code() == Some(401), "REGISTER without a password: {}", first.start);
        let challenge = Challenge::read(first.get("WWW-Authenticate"), Hash::Md5);
        let (number, password) = (&agent.id, &self.password);
        let asked = Asked { number, password, method: "REGISTER", uri: &dialog.uri };
        let proof = challenge.context("no MD5")?.answer(asked, Hash::Md5, 1, &agent.token());
        let second =
            agent.ask(&request(dialog).with("Authorization", proof), self.platform).await?;
        ensure!(second.code() == Some(200), "REGISTER: {}", second.start);
        let (date, expires) = (second.get("Date"), second.get("Expires"));
        agent.note("registered", json!({ "date": date, "own_date": local_time(), "for": expires }));
        Ok(())
    }

    /// Registers again when a keepalive fails, the connection is new, or half the time is over.
    async fn stay_registered(self: Arc<Self>) -> Result<()> {
        let mut connections = self.agent.local.subscribe();
        if self.agent.is_tcp && connections.borrow().port() == 0 {
            connections.changed().await?;
        }
        let to = format!("<sip:{}@{}>", self.agent.id, self.agent.domain());
        let mut dialog = Dialog { to, ..self.dialog() };
        loop {
            let stay = timeout(Duration::from_secs(EXPIRES_S / 2), self.stay(&mut dialog));
            tokio::select! {
                _ = connections.changed() => {}
                ended = stay => if let Ok(Err(why)) = ended {
                    self.agent.note("unregistered", json!({ "why": why.to_string() }));
                    sleep(RETRY_INTERVAL).await;
                },
            }
        }
    }

    async fn stay(&self, dialog: &mut Dialog) -> Result<()> {
        self.register(dialog).await?;
        let well = "<Status>OK</Status>\r\n<Info>\r\n</Info>\r\n";
        loop {
            self.tell(self.notice("Keepalive", &self.agent.id, well)).await?;
            sleep(self.keepalive).await;
        }
    }

    async fn obey(self: Arc<Self>, order: String) -> Result<()> {
        let (word, nth) = order.split_once(' ').unwrap_or((&order, "1"));
        let channel = channel_id(&self.agent.id, nth.parse()?);
        match word {
            "alarm" => {
                let head = fields(&[
                    ("AlarmPriority", "1"),
                    ("AlarmMethod", "5"),
                    ("AlarmTime", &local_time()),
                    ("AlarmDescription", "有人进入闸区"),
                ]);
                let rest = format!("{head}<Info>\r\n<AlarmType>6</AlarmType>\r\n</Info>\r\n");
                self.tell(self.notice("Alarm", &channel, &rest)).await?;
            }
            "remove" => _ = locked(&self.state).heads.remove(&channel),
            "garble" => _ = locked(&self.state).garbled.insert(channel),
            "broken-xml" => {
                let whole = self.notice("Alarm", &channel, "");
                for body in [&whole[..60], b"<<\xff\x00></", &b"<Notify>".repeat(500)] {
                    let _refusal_is_right = self.tell(body.to_vec()).await;
                }
            }
            _ => bail!("{USAGE}"),
        }
        self.agent.note("obeyed", json!({ "order": order }));
        Ok(())
    }
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> Result<()> {
    let options = Options::read(USAGE)?;
    let (id, platform): (String, _) = (options.needed("--id")?, options.needed("--platform")?);
    let platform_id: String = options.or("--platform-id", "34020000002000000001")?;
    let is_id = |id: &str| id.len() == 20 && id.is_ascii();
    ensure!(is_id(&id) && is_id(&platform_id), "an id has 20 digits");
    let is_tcp = options.or::<String>("--sip", "udp")? == "tcp";
    let transport = if is_tcp { Transport::Tcp } else { Transport::Udp };
    let link = Link::open(transport, options.or("--listen", "127.0.0.1:0")?, platform).await?;
    let ledger = Ledger::open(&options.needed::<PathBuf>("--ledger")?)?;
    let channels = 1..=options.or("--channels", "1")?;
    let heads = channels.map(|nth| (channel_id(&id, nth), Head::default())).collect();
    let film = options.maybe::<PathBuf>("--film")?.map(std::fs::read).transpose()?;
    let (agent, mut requests) = Agent::start(id, link, None, ledger)?;
    let device = Arc::new(Device {
        agent: agent.clone(),
        platform,
        platform_id,
        password: options.needed("--password")?,
        maker: options.or("--maker", "Hikvision")?,
        quirks: serde_json::from_value(json!(options.list::<String>("--quirks", "")?))?,
        keepalive: Duration::from_secs(options.or("--keepalive-s", "60")?),
        place: options.list("--at", "")?,
        colour: options.list("--colour", "120,160,200")?,
        hz: options.or("--hz", "500")?,
        film: film.map(|film| picture::frames_of_h265(&film)).unwrap_or_default(),
        state: Mutex::new(State { heads, ..State::default() }),
    });
    ensure!(device.colour.len() == 3, "{USAGE}");
    agent.begin(device.clone().stay_registered());
    let mut orders = orders();
    loop {
        tokio::select! {
            Some((request, from)) = requests.recv() => device.answer(&request, from).await,
            Some(order) = orders.recv() => match order.as_str() {
                // As when the power fails: no BYE, and no last REGISTER.
                "silence" => return Ok(()),
                _ => agent.begin(device.clone().obey(order)),
            },
        }
    }
}
