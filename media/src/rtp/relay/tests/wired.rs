//! The relay with its threads, over loopback.

use std::net::UdpSocket;
use std::ops::RangeInclusive;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use super::*;
use crate::rtp::rtcp;

const PATIENCE: Duration = Duration::from_secs(60);

struct Street {
    relay: Relay,
    heard: mpsc::Receiver<RelayEvent>,
    tasks: TaskTracker,
    stop: CancellationToken,
}

fn street(ports: RangeInclusive<u16>, config: RelayConfig, room: usize) -> Street {
    let (heard_by, heard) = mpsc::channel(room);
    let (tasks, stop) = (TaskTracker::new(), CancellationToken::new());
    let ports = Ports::new([127, 0, 0, 9].into(), &ports).unwrap();
    let relay = Relay::start(ports, config, heard_by, &tasks, stop.clone()).unwrap();
    Street { relay, heard, tasks, stop }
}

impl Street {
    /// All threads have ended.
    async fn end(self) {
        self.stop.cancel();
        self.tasks.close();
        timeout(PATIENCE, self.tasks.wait()).await.unwrap();
    }
}

struct Phone {
    rtp: UdpSocket,
    rtcp: UdpSocket,
}

impl Phone {
    fn new(ip: [u8; 4]) -> Self {
        let [rtp, rtcp] = [0; 2].map(|_| {
            let socket = UdpSocket::bind(SocketAddr::new(ip.into(), 0)).unwrap();
            socket.set_read_timeout(Some(PATIENCE)).unwrap();
            socket
        });
        Self { rtp, rtcp }
    }

    fn target(&self) -> RelayPeer {
        let address = |socket: &UdpSocket| socket.local_addr().unwrap();
        RelayPeer { rtp: address(&self.rtp), rtcp: address(&self.rtcp), ..target(A) }
    }

    fn say(&self, to: SocketAddr, sound: Sound) {
        self.rtp.send_to(&sound.bytes(), to).unwrap();
    }

    fn hear(&self) -> (SocketAddr, Out) {
        let mut buffer = [0; 2_000];
        let (len, from) = self.rtp.recv_from(&mut buffer).unwrap();
        let packet = packet::parse(&buffer[..len]).unwrap();
        (from, (packet.marker, packet.seq, packet.timestamp, packet.ssrc))
    }
}

fn rtcp_of(rtp: SocketAddr) -> SocketAddr {
    SocketAddr::new(rtp.ip(), rtp.port() + 1)
}

/// A call between two telephones, aimed.
fn call(street: &Street, number: u64) -> (RelaySession, Phone, Phone) {
    let session = street.relay.open(number).unwrap();
    let (a, b) = (Phone::new([127, 0, 0, 2]), Phone::new([127, 0, 0, 3]));
    session.set_target(Side::A, Some(a.target()));
    session.set_target(Side::B, Some(b.target()));
    (session, a, b)
}

#[tokio::test]
async fn two_telephones_hear_each_other_and_what_they_report() {
    let street = street(23_500..=23_519, RelayConfig::default(), 8);
    let (session, a, b) = call(&street, 1);
    let (to_a, to_b) = (session.address(Side::A), session.address(Side::B));
    for later in 0..20 {
        a.say(to_a, SOUND.later(later));
        b.say(to_b, SOUND.later(later));
        assert_eq!((a.hear().0, b.hear().0), (to_a, to_b));
    }
    let mut report = Vec::new();
    rtcp::write_receiver_report(7, &rtcp::ReportBlock::default(), &mut report);
    a.rtcp.send_to(&report, rtcp_of(to_a)).unwrap();
    let mut buffer = [0; 100];
    let (_, from) = b.rtcp.recv_from(&mut buffer).unwrap();
    assert_eq!(from, rtcp_of(to_b));
    let stats = session.stats();
    assert_eq!((stats.a.packets, stats.b.packets, stats.a.lost), (20, 20, 0));
    assert!(stats.a.last_packet_ago.is_some_and(|ago| ago < PATIENCE));
    assert_eq!((street.relay.stats().sessions, street.relay.stats().send_errors), (1, 0));
    street.end().await;
}

#[tokio::test]
async fn who_is_sent_on_keeps_his_port_and_hears_later_numbers() {
    let street = street(23_700..=23_719, RelayConfig::default(), 8);
    let (first, a, b) = call(&street, 1);
    let known = first.address(Side::A);
    b.say(first.address(Side::B), SOUND);
    let (_, (_, last, ..)) = a.hear();
    let (heard, port) = (first.last_seq(Side::A), first.part(Side::A));
    drop(first);
    let second = street.relay.open_after(2, [Some(heard), None], [port, None]).unwrap();
    second.set_target(Side::A, Some(a.target()));
    second.set_target(Side::B, Some(b.target()));
    b.say(second.address(Side::B), SOUND);
    let (from, (_, seq, ..)) = a.hear();
    assert!(from == known && (1..100).contains(&seq.wrapping_sub(last)), "{from} {seq} {last}");
    a.say(known, SOUND);
    assert_eq!(b.hear().0, second.address(Side::B));
    street.end().await;
}

#[tokio::test]
async fn what_is_left_of_an_earlier_call_of_the_same_host_gives_way() {
    let street = street(23_720..=23_739, RelayConfig::default(), 8);
    let (session, a, b) = call(&street, 1);
    let earlier = Phone::new([127, 0, 0, 2]);
    for phone in [&earlier, &a] {
        phone.say(session.address(Side::A), SOUND);
        b.hear();
    }
    b.say(session.address(Side::B), SOUND);
    assert_eq!(a.hear().0, session.address(Side::A));
    street.end().await;
}

/// Strangers flood one port far faster than any call: others are served in turn.
#[tokio::test]
async fn a_flood_on_one_call_does_not_silence_another() {
    let street = street(23_520..=23_539, RelayConfig::default(), 8);
    let (flooded, ..) = call(&street, 1);
    let (session, a, b) = call(&street, 2);
    let stranger = Phone::new([127, 0, 0, 66]);
    for later in 0..200 {
        for _ in 0..50 {
            stranger.say(flooded.address(Side::A), SOUND);
        }
        a.say(session.address(Side::A), SOUND.later(later));
        assert_eq!(b.hear().0, session.address(Side::B));
    }
    assert!(flooded.stats().a.unknown_sources > 0);
    assert_eq!((flooded.stats().a.packets, session.stats().a.packets), (0, 200));
    street.end().await;
}

#[tokio::test]
async fn keys_are_told_and_a_full_queue_is_counted() {
    let mut street = street(23_540..=23_559, RelayConfig::default(), 1);
    let (session, a, b) = call(&street, 5);
    let key = Sound { payload_type: 101, payload: &[11, 10, 0, 160], ..SOUND };
    for later in 0..3 {
        a.say(session.address(Side::A), key.later(later * 50));
        b.hear();
    }
    let counted = async {
        while street.relay.stats().events_dropped < 2 {
            tokio::task::yield_now().await;
        }
    };
    timeout(PATIENCE, counted).await.unwrap();
    let digit = timeout(PATIENCE, street.heard.recv()).await.unwrap();
    assert!(matches!(digit, Some(RelayEvent::Digit { call: 5, side: Side::A, digit: '#', .. })));
    street.end().await;
}

#[tokio::test]
async fn a_lane_that_is_dropped_gives_its_ports_and_its_place_back() {
    let config = RelayConfig { sessions: 1, ..RelayConfig::default() };
    let street = street(23_560..=23_563, config, 8);
    for number in 0..20 {
        let opened = async {
            loop {
                match street.relay.open(number) {
                    Ok(session) => return session,
                    Err(RelayError::Full(1) | RelayError::Ports(_)) => {
                        tokio::task::yield_now().await;
                    }
                    Err(error) => panic!("{error}"),
                }
            }
        };
        let session = timeout(PATIENCE, opened).await.unwrap();
        assert!(street.relay.open(99).is_err(), "one lane is all there is");
        drop(session);
    }
    let relay = street.relay.clone();
    street.end().await;
    assert!(matches!(relay.open(1), Err(RelayError::Stopped)));
}

#[tokio::test]
async fn hold_and_another_fork_reach_the_thread() {
    let street = street(23_564..=23_579, RelayConfig::default(), 8);
    let (session, a, b) = call(&street, 1);
    let to = session.address(Side::A);
    a.say(to, SOUND);
    let before = b.hear().1;
    session.set_target(Side::B, Some(RelayPeer { is_receiving: false, ..b.target() }));
    let fork = Phone::new([127, 0, 0, 4]);
    session.set_target(Side::B, Some(fork.target()));
    // Orders overtake packets, but never each other.
    let mut later = 0;
    let after = loop {
        later += 1;
        a.say(to, SOUND.later(later));
        fork.rtp.set_read_timeout(Some(Duration::from_millis(20))).unwrap();
        let mut buffer = [0; 2_000];
        if let Ok(len) = fork.rtp.recv(&mut buffer) {
            break packet::parse(&buffer[..len]).unwrap().ssrc;
        }
        assert!(later < 500, "the fork hears nothing");
    };
    assert_eq!(after, before.3);
    street.end().await;
}

/// The thread fails in the middle of two calls: they are told so at once, their ports
/// close, and the next call is carried as ever.
#[tokio::test]
async fn a_thread_that_fails_says_whose_sound_is_gone_and_carries_the_next_call() {
    let config = RelayConfig { sessions: 2, ..RelayConfig::default() };
    let mut street = street(23_580..=23_599, config, 1);
    let (session, a, b) = call(&street, 5);
    let (other, ..) = call(&street, 6);
    let to_a = session.address(Side::A);
    a.say(to_a, SOUND);
    assert_eq!(b.hear().0, session.address(Side::B));
    street.relay.shared.queues[0].restarts.trip();
    a.say(to_a, SOUND.later(1));
    let mut lost = Vec::new();
    while lost.len() < 2 {
        match timeout(PATIENCE, street.heard.recv()).await.unwrap().unwrap() {
            RelayEvent::Lost { call } => lost.push(call),
            other => panic!("{other:?}"),
        }
    }
    assert_eq!((lost, street.relay.stats().thread_restarts), (vec![5, 6], 1));
    // The places are theirs until their handles are closed.
    assert!(matches!(street.relay.open(7), Err(RelayError::Full(2))));
    drop((session, other));
    let waiting = async {
        while street.relay.stats().sessions > 0 {
            tokio::task::yield_now().await;
        }
    };
    timeout(PATIENCE, waiting).await.unwrap();
    let (session, a, b) = call(&street, 8);
    a.say(session.address(Side::A), SOUND);
    assert_eq!(b.hear().0, session.address(Side::B));
    street.end().await;
}
