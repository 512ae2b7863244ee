//! Tracks frame by frame, and the player against real sockets.

use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;
use weir_media_rules::sip::sdp::PayloadKind;
use weir_model::directory::Codec;

use super::super::rtcp;
use super::super::track::Track;
use super::*;
use crate::packet;

const HERE: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);
const PATIENCE: Duration = Duration::from_secs(60);

/// Everything that a track sends: marker, sequence, time stamp, first byte.
fn packets(track: &mut Track) -> Vec<(bool, u16, u32, u8)> {
    let mut buffer = Vec::new();
    let mut all = Vec::new();
    while !track.is_over() {
        if track.next(&mut buffer) {
            let packet = packet::parse(&buffer).unwrap();
            all.push((packet.marker, packet.seq, packet.timestamp, packet.payload[0]));
        }
    }
    all
}

#[test]
fn a_clip_is_played_so_many_times_with_silence_between() {
    let mut track = Track::new(clip(Codec::Pcma, 3), 8, 2, FIRST);
    let all = packets(&mut track);
    let bytes: Vec<u8> = all.iter().map(|packet| packet.3).collect();
    assert_eq!(bytes[..3], [0, 1, 2]);
    assert!(bytes[3..28].iter().all(|byte| *byte == g711::A_SILENCE));
    assert_eq!(bytes[28..], [0, 1, 2]);
    // Numbers go on through their ends; only the first packet follows silence.
    assert_eq!((all[0].1, all[1].1), (0xffff, 0));
    assert_eq!((all[0].2, all[1].2), (0xffff_ff80, 0x20));
    let marked: Vec<bool> = all.iter().map(|packet| packet.0).collect();
    assert_eq!(marked.iter().filter(|marked| **marked).count(), 1);
    assert!(marked[0]);
}

/// G.722 has no byte for silence: nothing is sent, and time goes on.
#[test]
fn a_codec_without_silence_pauses_by_sending_nothing() {
    let mut track = Track::new(clip(Codec::G722, 2), 9, 2, FIRST);
    let all = packets(&mut track);
    assert_eq!(all.len(), 4);
    assert_eq!(all[2].1, all[1].1.wrapping_add(1));
    assert_eq!(all[2].2, all[1].2.wrapping_add(160 * 26));
    assert_eq!(all.iter().map(|packet| packet.0).collect::<Vec<_>>(), [true, false, true, false]);
}

#[test]
fn nothing_is_played_of_an_empty_clip_or_zero_times() {
    assert!(Track::new(clip(Codec::Pcma, 0), 8, 2, FIRST).is_over());
    assert!(Track::new(clip(Codec::Pcma, 2), 8, 0, FIRST).is_over());
}

#[test]
fn only_a_report_on_our_sound_proves_reception() {
    let sent = |packets: usize| {
        let mut track = Track::new(clip(Codec::Pcma, 200), 8, 1, FIRST);
        (0..packets).for_each(|_| assert!(track.next(&mut Vec::new())));
        track
    };
    let on = |ssrc: u32, past_first: u16| rtcp::ReportBlock {
        ssrc,
        highest_seq: 0x0001_0000 | u32::from(FIRST.seq.wrapping_add(past_first)),
        ..rtcp::ReportBlock::default()
    };
    // A report proves nothing if it names another stream or none, is stuck, or runs ahead.
    assert!(!sent(100).proves_reception(&on(0xbad, 50)));
    assert!(!sent(100).proves_reception(&rtcp::ReportBlock::default()));
    assert!(!sent(100).proves_reception(&on(FIRST.ssrc, 24)));
    assert!(!sent(100).proves_reception(&on(FIRST.ssrc, 100)));
    let mut track = sent(100);
    assert!(track.proves_reception(&on(FIRST.ssrc, 99)));
    assert!(!track.proves_reception(&on(FIRST.ssrc, 99)), "said once");
}

#[test]
fn ports_come_in_even_pairs_and_run_out_with_a_reason() {
    assert!(Ports::new(IpAddr::V4(Ipv4Addr::UNSPECIFIED), &(1..=9)).is_err());
    assert!(Ports::new(HERE, &(7001..=7002)).is_err());
    // A range that the tests of other programs do not use.
    let ports = Ports::new(HERE, &(23_401..=23_405)).unwrap();
    let (one, two) = (ports.pair().unwrap(), ports.pair().unwrap());
    assert_eq!((one.address().port(), two.address().port()), (23_402, 23_404));
    let why = ports.pair().unwrap_err().to_string();
    assert!(why.contains("23402") && why.contains("端口"), "{why}");
    drop(one);
    assert_eq!(ports.pair().unwrap().address().port(), 23_402);
}

/// A player and one device.
struct Bench {
    player: Player,
    heard: mpsc::Receiver<PlayerEvent>,
    counters: Arc<PlayerCounters>,
    rtp: tokio::net::UdpSocket,
    rtcp: tokio::net::UdpSocket,
    tasks: TaskTracker,
}

fn pair() -> MediaPort {
    Ports::new(HERE, &(24_000..=31_999)).unwrap().pair().unwrap()
}

fn nearby() -> tokio::net::UdpSocket {
    let socket = UdpSocket::bind(SocketAddr::new(HERE, 0)).unwrap();
    socket.set_nonblocking(true).unwrap();
    tokio::net::UdpSocket::from_std(socket).unwrap()
}

impl Bench {
    fn new() -> Self {
        let (heard_by, heard) = mpsc::channel(64);
        let counters = Arc::new(PlayerCounters::default());
        let tasks = TaskTracker::new();
        let player = Player::start(heard_by, counters.clone(), &tasks, CancellationToken::new());
        Self { player, heard, counters, rtp: nearby(), rtcp: nearby(), tasks }
    }

    fn play(&self, frames: u8, times: u32) -> PlayingStream {
        self.play_from(pair(), frames, times, None)
    }

    fn play_from(
        &self,
        ports: MediaPort,
        frames: u8,
        times: u32,
        ear: Option<Vec<(u8, PayloadKind)>>,
    ) -> PlayingStream {
        let rtp_to = self.rtp.local_addr().unwrap();
        self.play_to(rtp_to, None, ports, frames, times, ear)
    }

    fn play_to(
        &self,
        rtp_to: SocketAddr,
        nat_address: Option<IpAddr>,
        ports: MediaPort,
        frames: u8,
        times: u32,
        dtmf_formats: Option<Vec<(u8, PayloadKind)>>,
    ) -> PlayingStream {
        let stream = PlayerStream {
            call: 1,
            ports,
            rtp_to,
            rtcp_to: self.rtcp.local_addr().unwrap(),
            nat_address,
            payload_type: 8,
            sound: clip(Codec::Pcma, frames).into(),
            times,
            first: FIRST,
            dtmf_formats,
        };
        self.player.play(stream).unwrap()
    }

    /// The next packet: marker, sequence, time stamp, and when it came.
    async fn packet(&self) -> (bool, u16, u32, Instant) {
        let mut buffer = [0; 1_500];
        let len = timeout(PATIENCE, self.rtp.recv(&mut buffer)).await.unwrap().unwrap();
        let packet = packet::parse(&buffer[..len]).unwrap();
        assert_eq!(packet.ssrc, FIRST.ssrc);
        (packet.marker, packet.seq, packet.timestamp, Instant::now())
    }

    async fn report(&self) -> (Vec<u8>, SocketAddr) {
        let mut buffer = [0; 1_500];
        let received = timeout(PATIENCE, self.rtcp.recv_from(&mut buffer)).await.unwrap().unwrap();
        (buffer[..received.0].to_vec(), received.1)
    }

    async fn hears(&mut self) -> PlayerEvent {
        timeout(PATIENCE, self.heard.recv()).await.unwrap().unwrap()
    }
}

/// Late packets may be late; they must not add up.
#[tokio::test]
async fn a_speaker_gets_a_packet_every_20_ms_without_drift() {
    let mut bench = Bench::new();
    let _sounding = bench.play(100, 9);
    let mut all = Vec::new();
    for _ in 0..50 {
        all.push(bench.packet().await);
    }
    for (i, pair) in all.windows(2).enumerate() {
        let ((_, seq, at, _), (marker, next_seq, next_at, _)) = (pair[0], pair[1]);
        assert_eq!((marker, next_seq), (false, seq.wrapping_add(1)), "packet {i}");
        // A stall of the machine is allowed to leave frames out.
        assert_eq!(next_at.wrapping_sub(at) % 160, 0, "packet {i}");
    }
    assert!(all[0].0, "the first packet is marked");
    let took = all[49].3 - all[0].3;
    let frames = u64::from(all[49].2.wrapping_sub(all[0].2)) / 160;
    let due = Duration::from_millis(20 * frames);
    timing::at_most("clocks that drift apart", took.abs_diff(due), Duration::from_millis(60));
    assert_eq!(bench.hears().await, PlayerEvent::Began { call: 1 });
    assert!(bench.counters.packets_sent() >= 50);
}

#[tokio::test]
async fn a_report_that_follows_ours_is_evidence_of_reception() {
    let mut bench = Bench::new();
    let _sounding = bench.play(250, 9);
    assert_eq!(bench.hears().await, PlayerEvent::Began { call: 1 });
    let (first, node) = bench.report().await;
    assert_eq!(first[1], 200, "a sender's report prompts the device");
    for _ in 0..40 {
        bench.packet().await;
    }
    // A stranger on the same host may guess; only our SSRC counts.
    let mut datagram = Vec::new();
    for ssrc in [0xbad, FIRST.ssrc] {
        let highest_seq = u32::from(FIRST.seq.wrapping_add(35));
        let block = rtcp::ReportBlock { ssrc, highest_seq, ..rtcp::ReportBlock::default() };
        rtcp::write_receiver_report(9, &block, &mut datagram);
        bench.rtcp.send_to(&datagram, node).await.unwrap();
    }
    assert_eq!(bench.hears().await, PlayerEvent::Receiving { call: 1 });
    // A second later, the next report.
    assert_eq!(bench.report().await.0[1], 200);
}

#[tokio::test]
async fn a_speaker_falls_silent_the_moment_it_is_hung_up() {
    let bench = Bench::new();
    let sounding = bench.play(250, 1);
    bench.packet().await;
    drop(sounding);
    let mut goodbye = bench.report().await.0;
    while goodbye.len() < 8 || goodbye[goodbye.len() - 7] != 203 {
        goodbye = bench.report().await.0;
    }
    let sent = bench.counters.packets_sent();
    let mut arrived = 1;
    let mut buffer = [0; 1_500];
    while bench.rtp.try_recv(&mut buffer).is_ok() {
        arrived += 1;
    }
    assert_eq!(arrived, sent);
    assert!(sent < 5, "{sent} packets after the hang-up");
    // No stream, no timer: the task ends with its last handle.
    drop(bench.player);
    bench.tasks.close();
    timeout(PATIENCE, bench.tasks.wait()).await.unwrap();
}

/// The node is held up for 400 ms: twenty packets at once would overrun the
/// small buffer of a horn.
#[tokio::test]
async fn a_stall_is_skipped_not_made_up_for_in_a_burst() {
    let bench = Bench::new();
    let _sounding = bench.play(100, 9);
    bench.packet().await;
    // This runtime has one thread, so the player is held up, too.
    let held = std::time::Instant::now();
    while held.elapsed() < Duration::from_millis(400) {
        std::hint::spin_loop();
    }
    let mut last = bench.packet().await;
    let mut burst = 1;
    let jumped = loop {
        let next = bench.packet().await;
        let step = next.2.wrapping_sub(last.2) / 160;
        assert_eq!(next.1, last.1.wrapping_add(1), "no sequence number is left out");
        if step > 1 || last.0 {
            break (step, next.0 || last.0);
        }
        burst += 1;
        assert!(burst < 60, "never skipped");
        last = next;
    };
    assert!(jumped.1, "the packet after the gap is marked");
    assert!(bench.counters.frames_late() >= 15, "{}", bench.counters.frames_late());
}

/// Its answer names an address that only its own network knows.
#[tokio::test]
async fn a_device_behind_a_nat_is_played_to_where_it_speaks_from() {
    let bench = Bench::new();
    let ports = pair();
    let here = ports.address();
    let _sounding =
        bench.play_to(SocketAddr::from(([127, 0, 0, 77], 4_000)), Some(HERE), ports, 250, 9, None);
    let mut sound = Vec::new();
    packet::RtpPacket {
        marker: false,
        payload_type: 8,
        seq: 1,
        timestamp: 1,
        ssrc: 3,
        payload: &[0],
    }
    .write(&mut sound);
    let stranger = UdpSocket::bind("127.0.0.66:0").unwrap();
    stranger.send_to(&sound, here).unwrap();
    bench.rtp.send_to(&sound, here).await.unwrap();
    bench.packet().await;
}

/// An announcement that wants a key: two are pressed, each told by many packets,
/// while a stranger presses others.
#[tokio::test]
async fn keys_pressed_during_an_announcement_are_heard_once_each() {
    let mut bench = Bench::new();
    let ports = pair();
    let here = ports.address();
    let ear = Some(vec![(8, PayloadKind::Pcma), (101, PayloadKind::Event)]);
    let _sounding = bench.play_from(ports, 200, 9, ear);
    bench.packet().await;
    let stranger = UdpSocket::bind("127.0.0.66:0").unwrap();
    let mut buffer = Vec::new();
    for (seq, (timestamp, code)) in (0..).zip([(1_000, 1), (1_000, 1), (4_000, 2), (4_000, 2)]) {
        let payload = &[code, 0x8a, 3, 32];
        packet::RtpPacket { marker: false, payload_type: 101, seq, timestamp, ssrc: 3, payload }
            .write(&mut buffer);
        bench.rtp.send_to(&buffer, here).await.unwrap();
        buffer[12] += 5;
        stranger.send_to(&buffer, here).unwrap();
    }
    let mut keys = String::new();
    while keys.len() < 2 {
        if let Some(PlayerEvent::Digit { call: 1, digit, .. }) =
            timeout(PATIENCE, bench.heard.recv()).await.unwrap()
        {
            keys.push(digit);
        }
    }
    assert_eq!(keys, "12");
}
