//! Packets that leave in batches arrive as the datagrams that they were.

use std::net::UdpSocket;

use proptest::prelude::*;

use super::super::segments::{self, arrange, batches};
use super::*;

fn packet(stream: u8, number: u8, length: usize) -> Vec<u8> {
    let mut packet = vec![number; length];
    packet[..2].copy_from_slice(&[0x80, 96]);
    packet[8..12].fill(stream);
    packet
}

fn numbered(packets: impl IntoIterator<Item = (u8, usize)>) -> Vec<Vec<u8>> {
    let numbered = packets.into_iter().zip(0..);
    numbered.map(|((stream, length), number)| packet(stream, number, length)).collect()
}

fn wire() -> WebrtcSocket {
    let socket = demultiplexer::open(SocketAddr::new(HERE, 0), 0, BUFFER_BYTES).unwrap();
    let here = socket.local_addr().unwrap();
    WebrtcSocket { socket, six: false, here, traffic: Arc::default() }
}

fn arrived(count: usize, send: impl FnOnce(SocketAddr)) -> Vec<Vec<u8>> {
    let browser = UdpSocket::bind((HERE, 0)).unwrap();
    browser.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
    send(browser.local_addr().unwrap());
    let mut buffer = vec![0; 65_536];
    let receive = |_| browser.recv(&mut buffer).map(|length| buffer[..length].to_vec()).unwrap();
    (0..count).map(receive).collect()
}

#[test]
fn a_large_frame_among_small_ones_takes_one_call_and_each_two_others_another() {
    let first = [(1, 1_000), (2, 300), (3, 700), (4, 400), (5, 500)];
    let packets = numbered(first.into_iter().chain([(1, 1_000), (1, 1_000), (1, 998)]));
    let arranged = arrange(&packets);
    let lengths = |batch: &[&[u8]]| batch.iter().map(|packet| packet.len()).collect::<Vec<_>>();
    let lengths: Vec<_> = batches(&arranged).map(lengths).collect();
    assert_eq!(lengths, [vec![1_000, 1_000, 1_000, 998], vec![700, 500], vec![400, 300]]);
}

#[test]
fn the_host_takes_a_batch_in_one_call() {
    let (packets, wire) = (numbered([(1, 900), (1, 900), (1, 200)]), wire());
    let send =
        |to| assert_eq!(segments::send(&wire.socket, &arrange(&packets), to).unwrap(), 2_000);
    assert_eq!(arrived(3, send), packets);
}

#[test]
fn a_key_frame_longer_than_a_batch_arrives_whole_and_is_counted_by_packets() {
    let packets = numbered([(1, 40)].into_iter().chain([(1, 1_130); 60]).chain([(1, 900)]));
    let wire = wire();
    assert_eq!(arrived(62, |to| wire.send_rtp(&packets, to)), packets);
    assert_eq!(wire.traffic.packets.load(Ordering::Relaxed), 62);
    assert_eq!(wire.traffic.bytes.load(Ordering::Relaxed), 40 + 60 * 1_130 + 900);
}

#[test]
fn a_batch_that_the_host_refuses_is_sent_packet_by_packet() {
    // Together they are longer than any datagram.
    let (packets, wire) = (numbered([(1, 25_000); 3]), wire());
    assert_eq!(arrived(3, |to| wire.send_rtp(&packets, to)), packets);
    assert_eq!(wire.traffic.unsent.load(Ordering::Relaxed), 0);
}

proptest! {
    #[test]
    fn each_stream_arrives_in_its_order(
        packets in prop::collection::vec((0..4_u8, 100..103_usize), 0..60),
    ) {
        let (packets, wire) = (numbered(packets), wire());
        let arrived = arrived(packets.len(), |to| wire.send_rtp(&packets, to));
        for stream in 0..4 {
            let is_its = |packet: &&Vec<u8>| packet[8] == stream;
            prop_assert!(arrived.iter().filter(is_its).eq(packets.iter().filter(is_its)));
        }
    }
}
