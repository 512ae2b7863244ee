//! Conferences with real telephones: SIP and RTP over sockets, in real time. Two
//! sites are joined by a way in memory that can be cut.

mod hostile;
mod joining;
mod meeting;
mod phone;
mod sites;
mod takeover;

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, Ordering};

use md5::{Digest as _, Md5};
use sha2::Sha256;
use tokio::runtime::Handle;
use weir_media_rules::conference::Dial;
use weir_sip::{
    Account, Accounts, Algorithm, IncomingCall, SavedBinding, Sip, SipConfig, SipLimits,
};
use wire::ConferenceRequest;

use super::*;
use crate::leg::Leg;
use crate::rtp::Ports;
use crate::rtp::mixer::config::MixerConfig;
use phone::{Mood, Phone};

/// Only ends a hang.
const PATIENCE: Duration = Duration::from_secs(60);
const ROOM: &str = "6500";
const ASKING: f64 = 1_300.0;

/// Loopback has many addresses: no other test takes the ports of a node that died.
fn host() -> IpAddr {
    let [.., high, low] = std::process::id().to_be_bytes();
    IpAddr::from([127, 81, high, low | 1])
}

fn site(name: &str) -> SiteId {
    SiteId::new(name).unwrap()
}

fn person(at: &str, who: &str, numbers: &[&str]) -> Invited {
    let dial = |number: &&str| Dial { number: (*number).to_owned(), dial: None, at: None };
    Invited { who: who.into(), dials: numbers.iter().map(dial).collect(), site: site(at) }
}

/// A second of a tone that nobody else hums.
fn announcement() -> BTreeMap<Codec, Clip> {
    let sample = |n: u32| {
        let at = f64::from(n) / 8_000.0;
        (phone::LOUD * (std::f64::consts::TAU * ASKING * at).sin()) as i16
    };
    let bytes: Vec<u8> = (0..16_000).map(|n| crate::codec::g711::a_encode(sample(n))).collect();
    [(Codec::Pcma, Clip::new(Codec::Pcma, bytes.into()).unwrap())].into()
}

fn order(members: Vec<Invited>) -> ConferenceOrder {
    ConferenceOrder {
        room: 7,
        number: ROOM.into(),
        title: "会商".into(),
        members,
        min_join: 0,
        min_by_ms: 0,
        chair: None,
        confirm: None,
        open: false,
        ring_within: Duration::from_secs(60),
        clips: announcement(),
        from: ROOM.into(),
        from_name: "会商 conference".into(),
    }
}

/// Waits for what some task brings about.
async fn until(what: &str, mut done: impl FnMut() -> bool) {
    let mut every = tokio::time::interval(Duration::from_millis(10));
    let waiting = async {
        while !done() {
            every.tick().await;
        }
    };
    let limit = tokio::time::timeout(PATIENCE, waiting).await;
    assert!(limit.is_ok(), "not in time: {what}");
}

/// One of them, and where what it does is done.
type There = (Conferences, IntersiteAudioThread, Handle);

/// Sites, and the one way between them.
#[derive(Clone, Default)]
struct Net {
    sites: Arc<Mutex<BTreeMap<SiteId, There>>>,
    cut: Arc<AtomicBool>,
    /// Two requests for sound, of which the second overtakes the first.
    crossing: Arc<watch::Sender<Crossing>>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum Crossing {
    #[default]
    Never,
    Wanted,
    /// The first one waits.
    Held,
    Overtaken,
    /// Whoever asked twice has closed one of them.
    Closed,
}

fn node(name: &SiteId) -> NodeId {
    NodeId(u64::from(name.as_str().as_bytes()[0]))
}

impl Net {
    fn of(&self, name: &SiteId) -> Option<There> {
        self.sites.lock().unwrap().get(name).cloned()
    }

    fn moves(&self, from: Crossing, to: Crossing) -> bool {
        self.crossing.send_if_modified(|now| {
            let moves = *now == from;
            if moves {
                *now = to;
            }
            moves
        })
    }

    fn ask(&self, own: SiteId) -> Ask {
        let net = self.clone();
        Arc::new(move |to, body| {
            let (net, own) = (net.clone(), own.clone());
            Box::pin(async move {
                let there = net.of(&to).filter(|_| !net.cut.load(Ordering::Relaxed));
                let (there, _, life) = there.ok_or("cut")?;
                let request = ConferenceRequest::read(&body).map_err(|error| error.to_string())?;
                let asks = matches!(request, ConferenceRequest::AudioLink { .. });
                if asks && net.moves(Crossing::Wanted, Crossing::Held) {
                    let mut crossing = net.crossing.subscribe();
                    let overtaken = crossing.wait_for(|now| *now >= Crossing::Overtaken);
                    let _now = overtaken.await.map_err(|error| error.to_string())?;
                }
                // What begins there lives there.
                let asked = async move { there.handle_request(node(&own), own, body).await };
                let answer = life.spawn(asked).await.map_err(|error| error.to_string())?;
                match request {
                    ConferenceRequest::AudioLink { .. } => {
                        _ = net.moves(Crossing::Held, Crossing::Overtaken)
                    }
                    ConferenceRequest::AudioLinkClosed { .. } => {
                        net.moves(Crossing::Overtaken, Crossing::Closed);
                    }
                    ConferenceRequest::Open(_)
                    | ConferenceRequest::Tell(_)
                    | ConferenceRequest::TellRecorded(_)
                    | ConferenceRequest::Speakers { .. }
                    | ConferenceRequest::TakePart { .. }
                    | ConferenceRequest::Order { .. } => {}
                }
                if net.cut.load(Ordering::Relaxed) { Err("cut".to_owned()) } else { Ok(answer) }
            })
        })
    }

    fn send(&self, own: SiteId) -> crate::intersite::audio::SendDatagram {
        let net = self.clone();
        Arc::new(move |to, body| {
            let sites = net.sites.lock().unwrap();
            let there = sites.iter().find(|(site, _)| node(site) == to);
            let there = there.filter(|_| !net.cut.load(Ordering::Relaxed));
            there.map(|(_, (_, audio_links, _))| audio_links.received(node(&own), body)).is_some()
        })
    }

    fn link(&self, up: bool) {
        self.cut.store(!up, Ordering::Relaxed);
        let sites = self.sites.lock().unwrap();
        for (own, (here, ..)) in &*sites {
            sites.keys().filter(|other| *other != own).for_each(|other| here.linked(other, up));
        }
    }
}

struct Site {
    sip: Sip,
    mixer: Mixer,
    conferences: Conferences,
    news: mpsc::Receiver<ConferenceEventRecord>,
    reports: mpsc::Sender<ConferenceReport>,
    told: mpsc::Receiver<ConferenceReport>,
    kept: mpsc::Receiver<ConferenceSave>,
    turned_away: mpsc::Receiver<RefusedCall>,
    phones: TaskTracker,
    tasks: TaskTracker,
    stop: CancellationToken,
    /// Telephones hear the last word before SIP falls silent.
    quiet: CancellationToken,
    _accounts: watch::Sender<Arc<Accounts>>,
}

fn limits() -> ConferenceLimits {
    ConferenceLimits {
        ring_ms: 8_000,
        confirm_ms: 5_000,
        redials: 1,
        redial_ms: 1_000,
        busy_ms: 1_000,
        audio_link_ms: 1_000,
        share_ms: 50,
        placing_timeout_ms: 1_000,
        orphan_ms: 1_500,
        ..ConferenceLimits::default()
    }
}

fn accounts(numbers: &[&str]) -> Arc<Accounts> {
    let account = |number: &&str| {
        let text = format!("{number}:weir:secret-{number}");
        let (md5, sha256) = (Md5::digest(&text).into(), Sha256::digest(&text).into());
        ((*number).to_owned(), Account { md5, sha256 })
    };
    Arc::new(Accounts { by_number: numbers.iter().map(account).collect(), ..Accounts::default() })
}

fn room_at(number: &str) -> Option<SiteId> {
    let homes = [("6", "HQ"), ("7", "R1")];
    homes.iter().find_map(|(prefix, name)| number.starts_with(prefix).then(|| site(name)))
}

/// A site knows numbers of its own people, whatever another says.
fn reach(invited: Invited) -> Option<Invited> {
    let known = [("wang", "5101"), ("zhao", "5102")];
    let known = known.into_iter().find(|(who, _)| invited.dials.is_empty() && *who == invited.who);
    Some(match known {
        Some((who, number)) => person(invited.site.as_str(), who, &[number]),
        None => invited,
    })
}

/// 5008 is another telephone of li's; 5009 and 5109 are nobody's, and no guests.
fn guest(number: &str, _room: &str) -> Guest {
    let person = (number == "5008").then(|| "li".to_owned());
    Guest { person, enters: !["5008", "5009", "5109"].contains(&number) }
}

fn dials_a_room(incoming: IncomingCall) -> RoomCall {
    let IncomingCall { to: number, from, offer, source, call, .. } = incoming;
    RoomCall { id: None, number, from, offer, address: source.ip(), leg: Leg::Sip(call) }
}

fn sip_config(listen: SocketAddr) -> SipConfig {
    SipConfig {
        listen,
        advertise: None,
        realm: "weir".into(),
        algorithms: Algorithm::ALL.to_vec(),
        emergency: Vec::new(),
        limits: SipLimits::default(),
    }
}

impl Site {
    async fn open(name: &str, numbers: &[&str], net: &Net) -> Self {
        Self::at(SocketAddr::new(host(), 0), Vec::new(), name, numbers, net).await
    }

    async fn at(
        listen: SocketAddr,
        bindings: Vec<SavedBinding>,
        name: &str,
        numbers: &[&str],
        net: &Net,
    ) -> Self {
        let name = site(name);
        let (tasks, stop) = (TaskTracker::new(), CancellationToken::new());
        let (told, accounts) = watch::channel(accounts(numbers));
        let (arriving, mut arrivals) = mpsc::channel(64);
        let quiet = CancellationToken::new();
        let config = sip_config(listen);
        let sip = Sip::start(config, accounts, bindings, arriving, &tasks, quiet.clone());
        let sip = sip.await.unwrap();
        let ports = Ports::new(host(), &(20_000..=50_000)).unwrap();
        let (hears, mixer_events) = mpsc::channel(256);
        let mixer =
            Mixer::start(ports.clone(), MixerConfig::default(), hears, &tasks, stop.clone());
        let mixer = mixer.unwrap();
        let audio_links =
            IntersiteAudioThread::start(ports, net.send(name.clone()), &tasks, stop.clone())
                .unwrap();
        let (calls, rooms) = mpsc::channel(64);
        tasks.spawn(async move {
            while let Some(incoming) = arrivals.recv().await {
                let _ = calls.send(dials_a_room(incoming)).await;
            }
        });
        let ((records, newspaper), (keeper, kept)) = (mpsc::channel(256), mpsc::channel(256));
        let (refused, turned_away) = mpsc::channel(256);
        let parts = ConferenceParts {
            recorder: None,
            site: name.clone(),
            dialler: sip.clone().into(),
            mixer: mixer.clone(),
            mixer_events,
            audio_links: audio_links.clone(),
            ask: net.ask(name.clone()),
            clips: Arc::new(|_, _| Box::pin(async { announcement() })),
            peer_of: Arc::new(|site| Some(node(site))),
            room_at: Arc::new(room_at),
            reach: Arc::new(reach),
            guest: Arc::new(guest),
            rooms,
            records,
            refused,
            limits: limits(),
            saves: Some(keeper),
        };
        let conferences = Conferences::start(parts, &tasks, stop.clone());
        let there = (conferences.clone(), audio_links, Handle::current());
        net.sites.lock().unwrap().insert(name.clone(), there);
        let (reports, told_reports) = mpsc::channel(64);
        Self {
            sip,
            mixer,
            conferences,
            news: newspaper,
            reports,
            told: told_reports,
            kept,
            turned_away,
            phones: TaskTracker::new(),
            tasks,
            stop,
            quiet,
            _accounts: told,
        }
    }

    async fn phone(&self, number: &str, hz: f64) -> Phone {
        let phone = Phone::new(self.sip.local(), number, hz, &self.phones).await;
        until("registered", || phone.seen().registered && self.sip.is_registered(number)).await;
        phone
    }

    async fn hold(&self, order: ConferenceOrder) {
        self.conferences.open(order, self.reports.clone()).unwrap();
        until("shown", || self.view().is_some()).await;
    }

    fn view(&self) -> Option<ConferenceView> {
        self.conferences.views().into_iter().next()
    }

    fn member(&self, who: &str) -> MemberView {
        let view = self.view().expect("no conference");
        let found = view.members.into_iter().find(|member| member.who == who);
        found.unwrap_or_else(|| panic!("{who} is no member"))
    }

    fn state(&self, who: &str) -> MemberState {
        self.member(who).state
    }

    /// Everything ends in time when the node stops.
    async fn close(self) {
        self.stop.cancel();
        until("all conferences are over", || self.view().is_none()).await;
        self.quiet.cancel();
        self.tasks.close();
        let ended = tokio::time::timeout(PATIENCE, self.tasks.wait()).await;
        assert!(ended.is_ok(), "a task outlived the node");
    }
}
