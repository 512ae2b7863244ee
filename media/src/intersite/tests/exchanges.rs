//! Two whole exchanges, with telephones that speak SIP over real sockets.

use std::net::SocketAddr;

use tokio::sync::watch;
use weir_sip::{Account, Accounts, Algorithm, Sip, SipConfig, SipLimits};

use super::device::{Device, Hash, field, ha1};
use super::*;
use crate::call::{
    CallEventRecord, Dial, Exchange, ExchangeParts, Group, Origin, Route, RoutingDecision,
};
use crate::leg::{Dialler, HotDeskOf, Leg, RoomCall};
use crate::rtp::relay::Relay;
use crate::rtp::relay::config::RelayConfig;

/// More than a busy machine needs to begin to talk.
const SILENCE: Duration = Duration::from_secs(2);

struct House {
    sip: Sip,
    exchange: Exchange,
    news: mpsc::Receiver<CallEventRecord>,
    rooms: mpsc::Receiver<RoomCall>,
    accounts: watch::Sender<Arc<Accounts>>,
}

/// 5xxx lives at R1, 6xxx at R2; 7001 leads a far caller on to a third site, 500 to
/// a room.
fn router(me: &'static str) -> crate::call::Router {
    Arc::new(move |origin, dialled| {
        let at = match dialled.as_bytes().first() {
            Some(b'5') if me == "R2" => Some("R1"),
            Some(b'6') if me == "R1" => Some("R2"),
            Some(b'7') => Some("R3"),
            _ => None,
        };
        if dialled == "500" {
            return Ok(RoutingDecision::Room { number: dialled.into() });
        }
        let mut behind = None;
        let caller = match origin {
            Origin::Here { .. } => None,
            Origin::Site { node: HERE, number, caller_id } if number.starts_with('5') => {
                behind = caller_id.map(str::to_owned);
                Some("R1")
            }
            Origin::Site { .. } => {
                return Err(Declined { code: 403, reason: "not its own".into() });
            }
        };
        let site = |site: &str| SiteId::new(site).unwrap();
        let numbers = vec![Dial { number: dialled.into(), dial: None, at: at.map(site) }];
        let route = Route { groups: vec![Group::new(numbers, 30_000)], emergency: false };
        let at = caller.map(site);
        let (from_name, caller_id) = (String::new(), behind);
        Ok(RoutingDecision::Call { route, from_name, at, caller_id, outside_max: None })
    })
}

struct HouseSettings {
    /// Whether calls may leave for other sites.
    far: bool,
    silence_max: Duration,
}

async fn house(
    me: &'static str,
    numbers: &[&str],
    town: &mut Town,
    range: std::ops::RangeInclusive<u16>,
    tasks: &TaskTracker,
    stop: &CancellationToken,
    HouseSettings { far, silence_max }: HouseSettings,
) -> House {
    let account = |number: &&str| {
        let (md5, sha256) = ha1(number, "weir", &format!("secret-{number}"));
        ((*number).to_owned(), Account { md5, sha256 })
    };
    let by_number = numbers.iter().map(account).collect();
    let (kept, accounts) = watch::channel(Arc::new(Accounts { by_number, ..Accounts::default() }));
    let config = SipConfig {
        listen: "127.0.0.1:0".parse().unwrap(),
        advertise: None,
        realm: "weir".into(),
        algorithms: Algorithm::ALL.to_vec(),
        emergency: Vec::new(),
        limits: SipLimits::default(),
    };
    let (arriving, arrivals) = mpsc::channel(16);
    let sip = Sip::start(config, accounts, Vec::new(), arriving, tasks, stop.clone());
    let sip = sip.await.unwrap();
    let (hears, relay_events) = mpsc::channel(64);
    let announcer = crate::call::Announcer {
        ports: ports(range.clone()),
        tasks: tasks.clone(),
        stop: stop.clone(),
    };
    let relay = Relay::start(ports(range), RelayConfig::default(), hears, tasks, stop.clone());
    let (news_in, news) = mpsc::channel(64);
    let (enter, rooms) = mpsc::channel(4);
    let parts = ExchangeParts {
        recorder: None,
        dialler: Dialler {
            radios: None,
            lines: None,
            sip: sip.clone(),
            phones: None,
            intersite: far.then(|| town.between.clone()),
            ivr: None,
            hot_desks: HotDeskOf::default(),
        },
        relay: relay.unwrap(),
        relay_events,
        arrivals,
        remote_calls: town.arrivals.take().unwrap(),
        consoles: mpsc::channel(1).1,
        rooms: enter,
        names: Arc::new(|_| String::new()),
        services: mpsc::channel(1).0,
        faxes: mpsc::channel(1).0,
        talk_groups: mpsc::channel(1).0,
        settings: Arc::new(|_| crate::call::NumberSettings::default()),
        music: Arc::new(|| Box::pin(async { None })),
        refusal_prompts: Arc::new(|_, _| Box::pin(async { None })),
        announcer,
        router: router(me),
        records: news_in,
        refused: mpsc::channel(1).0,
        saves: None,
        saved: Vec::new(),
        silence_max,
    };
    let exchange = Exchange::start(parts, tasks, stop.clone());
    House { sip, exchange, news, rooms, accounts: kept }
}

/// Both sites, and a telephone at each: 5001 and 6001, which is registered.
struct Country {
    land: Land,
    here: House,
    there: House,
    a: Device,
    b: Device,
    /// Whom A's calls are from, as they say.
    says: &'static str,
}

impl Country {
    async fn new(first: u16, far: bool) -> Self {
        Self::with(first, far, crate::call::SILENCE_MAX).await
    }

    async fn with(first: u16, far: bool, silence_max: Duration) -> Self {
        let mut land = Land::new(first);
        let (tasks, stop) = (&land.tasks.clone(), &land.stop.clone());
        let range = first + 2_400..=first + 2_499;
        let settings = HouseSettings { far, silence_max };
        let here =
            house("R1", &["5001", "5002"], &mut land.here, range, tasks, stop, settings).await;
        let range = first + 2_500..=first + 2_599;
        let settings = HouseSettings { far: true, silence_max };
        let there = house("R2", &["6001"], &mut land.there, range, tasks, stop, settings).await;
        let a = Device::udp(here.sip.local(), "5001").await;
        let mut b = Device::udp(there.sip.local(), "6001").await;
        b.register_well().await;
        land.until("registered", || there.sip.is_registered("6001")).await;
        Self { land, here, there, a, b, says: "5001" }
    }

    /// A's INVITE, as it was sent.
    async fn dials(&mut self, to: &str) -> String {
        let phone = &mut self.a;
        let nonce = phone.challenge("INVITE", Hash::Md5).await;
        let (contact, auth) =
            (phone.contact(), phone.authorization("INVITE", Hash::Md5, &nonce, "00000001"));
        let offer = said(1, "8 0 101", "sendrecv");
        let text = phone.request("INVITE", &[&contact, &auth]);
        let text = text
            .replace("INVITE sip:weir ", &format!("INVITE sip:{to}@weir "))
            .replace("To: <sip:5001@weir>", &format!("To: <sip:{to}@weir>"))
            .replace("From: <sip:5001@", &format!("From: <sip:{}@", self.says))
            .replace(
                "Content-Length: 0\r\n\r\n",
                &format!(
                    "Content-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{offer}",
                    offer.len()
                ),
            );
        phone.send(text.as_bytes()).await;
        text
    }

    fn within(&mut self, invite: &str, ok: &str, method: &str, more: u32, body: &str) -> String {
        let phone = &mut self.a;
        let (via, from, to) = (phone.via(), field(invite, "From"), field(ok, "To"));
        let (call_id, contact) = (field(invite, "Call-ID"), phone.contact());
        let cseq: u32 = field(invite, "CSeq").split(' ').next().unwrap().parse().unwrap();
        let cseq = cseq + more;
        format!(
            "{method} sip:6001@weir SIP/2.0\r\n{via}\r\nMax-Forwards: 70\r\nFrom: {from}\r\n\
             To: {to}\r\nCall-ID: {call_id}\r\nCSeq: {cseq} {method}\r\n{contact}\r\n\
             Content-Type: application/sdp\r\nContent-Length: {}\r\n\r\n{body}",
            body.len()
        )
    }

    /// The invitation at B, its 200, A's INVITE and the 200 that A got.
    async fn talks(&mut self) -> (String, String, String) {
        let invite = self.dials("6001").await;
        let rings = self.b.expect("INVITE").await;
        self.b.answer(&rings, "180 Ringing", "bee", "").await;
        self.a.expect("SIP/2.0 180").await;
        self.answers(&rings, &said(2, "8 101", "sendrecv")).await;
        let ok = self.a.expect("SIP/2.0 200").await;
        let ack = self.within(&invite, &ok, "ACK", 0, "");
        self.a.send(ack.as_bytes()).await;
        self.b.expect("ACK").await;
        (rings, invite, ok)
    }

    async fn answers(&mut self, request: &str, sdp: &str) {
        // With a type, so that it is read.
        let via: Vec<String> = ["Via", "From", "To", "Call-ID", "CSeq"]
            .iter()
            .map(|name| {
                let tag = if *name == "To" && !field(request, name).contains("tag=") {
                    ";tag=bee"
                } else {
                    ""
                };
                format!("{name}: {}{tag}\r\n", field(request, name))
            })
            .collect();
        let text = format!(
            "SIP/2.0 200 OK\r\n{}{}\r\nContent-Type: application/sdp\r\n\
             Content-Length: {}\r\n\r\n{sdp}",
            via.concat(),
            self.b.contact(),
            sdp.len()
        );
        self.b.send(text.as_bytes()).await;
    }
}

fn sound(message: &str) -> sdp::Audio {
    let body = message.split("\r\n\r\n").nth(1).unwrap();
    sdp::read(body).unwrap().audio
}

fn port_in(address: SocketAddr, range: std::ops::Range<u16>) -> bool {
    range.contains(&address.port())
}

#[tokio::test]
async fn telephones_of_two_sites_talk_hold_and_hang_up() {
    let mut country = Country::new(44_000, true).await;
    let (rings, invite, ok) = country.talks().await;
    assert!(field(&rings, "From").contains("5001"), "{rings}");
    // Each hears the relay of its own site.
    assert!(port_in(sound(&rings).rtp, 46_500..46_600), "{rings}");
    assert!(port_in(sound(&ok).rtp, 46_400..46_500), "{ok}");
    let (one, other) = (country.here.exchange.calls(), country.there.exchange.calls());
    assert_eq!(one[0].at.as_ref().map(SiteId::as_str), Some("R2"));
    assert_eq!(other[0].at.as_ref().map(SiteId::as_str), Some("R1"));
    assert_eq!(one[0].by.as_deref(), Some("6001"));
    let hold = country.within(&invite, &ok, "INVITE", 1, &said(1, "8 101", "sendonly"));
    country.a.send(hold.as_bytes()).await;
    let held = country.b.expect("INVITE").await;
    assert_eq!(sound(&held).direction, Direction::SendOnly);
    country.answers(&held, &said(2, "8 101", "recvonly")).await;
    let agreed = country.a.expect("SIP/2.0 200").await;
    assert_eq!(sound(&agreed).direction, Direction::RecvOnly);
    let state = |house: &House| house.exchange.calls()[0].state;
    assert_eq!(state(&country.here), crate::call::CallState::Held);
    assert_eq!(state(&country.there), crate::call::CallState::Held);
    let bye = country.within(&invite, &ok, "BYE", 2, "");
    country.a.send(bye.as_bytes()).await;
    country.a.expect("SIP/2.0 200").await;
    let bye = country.b.expect("BYE").await;
    country.b.answer(&bye, "200 OK", "", "").await;
    let Country { land, here, there, .. } = country;
    land.until("over", || here.exchange.calls().is_empty() && there.exchange.calls().is_empty())
        .await;
    land.until_empty().await;
    for mut house in [here, there] {
        let facts: Vec<CallEventRecord> =
            std::iter::from_fn(|| house.news.try_recv().ok()).collect();
        assert_eq!(facts.len(), 3, "{facts:?}");
        assert!(facts.iter().all(|one| one.from == "5001" && one.dialled == "6001"));
    }
    land.close().await;
}

/// A villager calls the site that has a line, and is put through to another.
#[tokio::test]
async fn who_calls_through_another_sites_line_is_shown_and_not_the_line() {
    let mut country = Country::new(14_300, true).await;
    country.here.accounts.send_modify(|accounts| {
        Arc::make_mut(accounts).trunks.insert("5001".into());
    });
    country.says = "13812345678";
    country.dials("6001").await;
    let rings = country.b.expect("INVITE").await;
    assert!(field(&rings, "From").contains("<sip:13812345678@"), "{rings}");
    assert_eq!(country.there.exchange.calls()[0].from, "13812345678");
    country.land.close().await;
}

#[tokio::test]
async fn a_busy_telephone_at_the_other_site_is_busy_here() {
    let mut country = Country::new(47_000, true).await;
    country.dials("6001").await;
    let rings = country.b.expect("INVITE").await;
    country.b.answer(&rings, "486 Busy Here", "bee", "").await;
    country.a.expect("SIP/2.0 486").await;
    country.land.until_empty().await;
    country.land.close().await;
}

#[tokio::test]
async fn a_stream_that_breaks_under_a_call_is_not_noticed() {
    let mut country = Country::new(50_000, true).await;
    let (_, invite, ok) = country.talks().await;
    country.land.net.breaks();
    let hold = country.within(&invite, &ok, "INVITE", 1, &said(1, "8 101", "sendonly"));
    country.a.send(hold.as_bytes()).await;
    let held = country.b.expect("INVITE").await;
    assert_eq!(sound(&held).direction, Direction::SendOnly);
    country.answers(&held, &said(2, "8 101", "recvonly")).await;
    country.a.expect("SIP/2.0 200").await;
    country.land.close().await;
}

#[tokio::test]
async fn where_nobody_leads_a_call() {
    let mut country = Country::new(53_000, true).await;
    // Nobody lives at R3.
    country.dials("7001").await;
    country.a.expect("SIP/2.0 480").await;
    // A room, which has the caller as it came.
    country.dials("500").await;
    let room = timeout(WITHIN, country.here.rooms.recv()).await.unwrap().unwrap();
    assert_eq!((room.number.as_str(), room.from.as_str()), ("500", "5001"));
    room.leg.refuse(486, "x").await;
    country.a.expect("SIP/2.0 486").await;
    // Another site's caller goes on to no third one, and as nobody else.
    for (from, to, code) in [("5001", "7001", 482), ("4001", "6001", 403)] {
        let call = OutgoingRemoteCall {
            to: to.into(),
            from: from.into(),
            ..outgoing("R2", &said(1, "8", "sendrecv"))
        };
        let mut call = country.land.here.between.call(call).unwrap();
        assert_eq!(next(&mut call).await, Some(CallEvent::Trying));
        match next(&mut call).await {
            Some(CallEvent::Refused { code: told, reason }) => {
                assert_eq!(told, code);
                assert!(!reason.is_empty());
            }
            other => panic!("{other:?}"),
        }
    }
    // A room has a caller of another site as well.
    let dialled =
        OutgoingRemoteCall { to: "500".into(), ..outgoing("R2", &said(1, "8", "sendrecv")) };
    let mut call = country.land.here.between.call(dialled).unwrap();
    let room = timeout(WITHIN, country.there.rooms.recv()).await.unwrap().unwrap();
    assert!(matches!(room.leg, Leg::Remote(_)), "{room:?}");
    room.leg.refuse(486, "x").await;
    assert_eq!(next(&mut call).await, Some(CallEvent::Trying));
    assert!(matches!(next(&mut call).await, Some(CallEvent::Refused { code: 486, .. })));
    country.land.close().await;
}

#[tokio::test]
async fn a_node_without_other_sites_says_so() {
    let mut country = Country::new(56_000, false).await;
    country.dials("6001").await;
    country.a.expect("SIP/2.0 480").await;
    country.land.close().await;
}

#[tokio::test]
async fn two_telephones_that_lost_their_power_are_let_go() {
    let mut country = Country::with(59_000, true, SILENCE).await;
    country.b = Device::udp(country.here.sip.local(), "5002").await;
    country.b.register_well().await;
    let sip = country.here.sip.clone();
    country.land.until("registered", || sip.is_registered("5002")).await;
    let invite = country.dials("5002").await;
    let rings = country.b.expect("INVITE").await;
    country.answers(&rings, &said(2, "8 101", "sendrecv")).await;
    let ok = country.a.expect("SIP/2.0 200").await;
    let ack = country.within(&invite, &ok, "ACK", 0, "");
    country.a.send(ack.as_bytes()).await;
    // Neither ever sends sound.
    for phone in [&mut country.a, &mut country.b] {
        let bye = phone.expect("BYE").await;
        assert_eq!(field(&bye, "Reason"), "Q.850;cause=27;text=\"No media\"");
        phone.answer(&bye, "200 OK", "", "").await;
    }
    let Country { land, here, .. } = country;
    land.until("over", || here.exchange.calls().is_empty()).await;
    land.close().await;
}

/// It may be muted, or have lost its power: only the latter does not answer.
#[tokio::test]
async fn a_telephone_that_sends_nothing_is_asked_while_the_other_talks_on() {
    let mut country = Country::with(17_300, true, SILENCE).await;
    country.b = Device::udp(country.here.sip.local(), "5002").await;
    country.b.register_well().await;
    let sip = country.here.sip.clone();
    country.land.until("registered", || sip.is_registered("5002")).await;
    let invite = country.dials("5002").await;
    let rings = country.b.expect("INVITE").await;
    country.answers(&rings, &said(2, "8 101", "sendrecv")).await;
    let ok = country.a.expect("SIP/2.0 200").await;
    let (ack, to) = (country.within(&invite, &ok, "ACK", 0, ""), sound(&ok).rtp);
    country.a.send(ack.as_bytes()).await;
    country.b.expect("ACK").await;
    let talks = async {
        let voice = tokio::net::UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let mut every = tokio::time::interval(Duration::from_millis(20));
        for seq in 0_u16.. {
            every.tick().await;
            let [high, low] = seq.to_be_bytes();
            let mut packet = vec![0x80, 8, high, low, 0, 0, high, low, 0, 0, 0, 7];
            packet.resize(172, 0xd5);
            voice.send_to(&packet, to).await.unwrap();
        }
    };
    let asks = tokio::select! {
        () = talks => unreachable!(),
        asks = country.b.expect("INVITE") => asks,
    };
    assert!(field(&asks, "To").contains("tag=bee"), "{asks}");
    assert_eq!(country.here.exchange.calls().len(), 1);
    country.land.close().await;
}

#[tokio::test]
async fn a_silent_call_between_sites_is_asked_before_it_ends() {
    let mut country = Country::with(62_000, true, SILENCE).await;
    country.talks().await;
    let asks = country.b.expect("INVITE").await;
    assert!(field(&asks, "To").contains("tag=bee"), "{asks}");
    country.answers(&asks, &said(2, "8 101", "sendrecv")).await;
    country.b.expect("ACK").await;
    assert_eq!(country.there.exchange.calls().len(), 1);
    country.land.close().await;
}

#[tokio::test]
async fn after_an_attended_transfer_the_other_site_shows_the_caller() {
    let mut country = Country::new(11_300, true).await;
    let mut waiting = Device::udp(country.here.sip.local(), "5002").await;
    waiting.register_well().await;
    country.land.until("registered", || country.here.sip.is_registered("5002")).await;
    let first = country.dials("5002").await;
    let rings = waiting.expect("INVITE").await;
    waiting.answer(&rings, "200 OK", "wait", &said(3, "8 101", "sendrecv")).await;
    let first_ok = country.a.expect("SIP/2.0 200").await;
    let ack = country.within(&first, &first_ok, "ACK", 0, "");
    country.a.send(ack.as_bytes()).await;

    country.a.call_id = "consultation".into();
    let (rings, second, second_ok) = country.talks().await;
    assert!(field(&rings, "P-Asserted-Identity").contains("<sip:5001@"), "{rings}");
    let tag = |header: String| header.split(";tag=").nth(1).unwrap().to_owned();
    let (ours, theirs) = (tag(field(&second, "From")), tag(field(&second_ok, "To")));
    let refer_to = format!(
        "Refer-To: <sip:6001@weir?Replaces=consultation%3Bto-tag%3D{theirs}%3Bfrom-tag%3D{ours}>"
    );
    let refer = country.within(&first, &first_ok, "REFER", 1, "");
    country.a.send(refer.replace("Content-Type: application/sdp", &refer_to).as_bytes()).await;

    let change = country.b.expect("INVITE").await;
    assert!(field(&change, "P-Asserted-Identity").contains("<sip:5002@"), "{change}");
    assert_eq!(country.there.exchange.calls()[0].from, "5002");
    let facts = std::iter::from_fn(|| country.there.news.try_recv().ok());
    let mut callers: Vec<String> = facts.map(|one| one.from).collect();
    callers.dedup();
    assert_eq!(callers, ["5001", "5002"]);
    country.land.close().await;
}
