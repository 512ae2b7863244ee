//! Datagrams that nobody asked for.

use weir_media_rules::intersite::audio::{
    AudioFrame, Body, DATAGRAM_MAX, Packer, PackerConfig, SOUND_MAX,
};

use super::*;

fn bundle(channel: u16, seq: u16) -> Bytes {
    let mut packer = Packer::new(PackerConfig::default(), seq);
    let payload = vec![0x11; 160];
    let body = Body::Sound { codec: weir_media_rules::intersite::audio::Codec::Pcma, payload };
    packer.frame(0, AudioFrame { channel, step: seq, begins: false, again: false, body });
    Bytes::from(packer.pack(0).remove(0))
}

#[test]
fn hostile_datagrams_are_counted_and_do_nothing() {
    let (sites, mut clock) = Sites::new(Road::default(), SitePath::Terrestrial);
    let one = &sites.audio_links[0];
    let mut call = sites.call([PCMA, PCMA]);
    let channel = call.audio_links[0].channel();
    let other = one.open(NodeId(3)).unwrap();
    clock.every_tick(3, |_| {});

    one.received(NodeId(9), bundle(channel, 0));
    let mut random = 7_u32;
    for length in 0..100 {
        let noise = (0..length * 10).map(|_| {
            random = random.wrapping_mul(1_664_525).wrapping_add(1_013_904_223);
            random.to_be_bytes()[0]
        });
        one.received(NODES[1], Bytes::from_iter(noise));
    }
    one.received(NODES[1], Bytes::from(vec![80; DATAGRAM_MAX + SOUND_MAX]));
    // Bundles arrive for another peer's call and for a call that does not exist.
    one.received(NodeId(3), bundle(channel, 1));
    one.received(NODES[1], bundle(channel.wrapping_add(1_000), 2));
    // Open, but not joined.
    one.received(NodeId(3), bundle(other.channel(), 3));
    clock.every_tick(1, |_| {});
    let stats = one.stats();
    assert_eq!((stats.strangers, stats.unknown, stats.broken), (1, 3, 101));
    assert_eq!((stats.frames_received, stats.bundles_unsent), (0, 0));

    // The call goes on.
    clock.every_tick(30, |n| {
        call.phones[1].hum(PCMA, 440.0, n);
        call.phones[0].listen();
    });
    assert!(windows(440.0, &call.phones[0].sound(PCMA)).0 >= 15);
}

#[test]
fn a_flood_of_datagrams_is_bounded() {
    let (sites, mut clock) = Sites::new(Road::default(), SitePath::Terrestrial);
    let one = &sites.audio_links[0];
    let call = sites.call([PCMA, PCMA]);
    let channel = call.audio_links[0].channel();
    clock.every_tick(1, |_| {});
    let before = one.stats().bundles_received;
    for seq in 0..20_000 {
        one.received(NODES[1], bundle(channel, seq));
    }
    clock.every_tick(1, |_| {});
    let stats = one.stats();
    let read = stats.bundles_received - before;
    assert!(stats.dropped >= 19_000 && read + stats.dropped >= 20_000, "{stats:?}");
}

#[test]
fn only_the_relays_address_is_believed_at_the_port() {
    let (sites, mut clock) = Sites::new(Road::default(), SitePath::Terrestrial);
    let mut call = sites.call([PCMA, PCMA]);
    let to = call.audio_links[0].address().unwrap();
    let stranger = UdpSocket::bind((Ipv4Addr::new(127, 78, 0, 1), 0)).unwrap();
    clock.every_tick(20, |n| {
        let mut datagram = Vec::new();
        let (seq, timestamp) = (n as u16, n as u32 * 160);
        let payload = &[3; 160];
        packet::RtpPacket { marker: false, payload_type: 8, seq, timestamp, ssrc: 1, payload }
            .write(&mut datagram);
        stranger.send_to(&datagram, to).unwrap();
        call.phones[0].socket.send_to(b"no RTP", to).unwrap();
        call.phones[0].send(96, n * 160, &[3; 160]);
        call.phones[0].send(8, n * 160, &[3; 1_600]);
    });
    let stats = call.audio_links[0].stats();
    assert_eq!((stats.strangers, stats.unusable, stats.frames_sent), (20, 60, 0));
}
