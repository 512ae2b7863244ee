//! Answers, flows and allowances.

use std::net::SocketAddr;

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::allowance::Allowance;
use super::answer::rewrite;
use super::flows::{BYTES_PER_S_MAX, FLOWS_MAX, Flows, SILENCE_TIMEOUT_MS};

const ANSWER: &str = "v=0\r\no=str0m-0.24 7 2 IN IP4 10.3.0.2\r\ns=-\r\na=ice-lite\r\n\
    m=video 9 UDP/TLS/RTP/SAVPF 102\r\nc=IN IP6 fd00::2\r\na=rtcp:9 IN IP4 10.3.0.2\r\n\
    a=ice-ufrag:Ab3d\r\na=mid:0\r\n\
    a=candidate:f1 1 udp 2130706175 10.3.0.2 8189 typ host\r\n\
    a=candidate:f2 1 udp 2130706174 fd00::2 8189 typ host\r\na=end-of-candidates\r\n\
    m=application 0 UDP/DTLS/SCTP webrtc-datachannel\r\na=mid:1\r\n\
    m=audio 9 UDP/TLS/RTP/SAVPF 111\r\na=ice-ufrag:Ab3d\r\na=mid:2\r\n\
    a=candidate:f1 1 udp 2130706175 10.3.0.2 8189 typ host\r\na=end-of-candidates\r\n";
const REQUEST: &[u8] = &[0, 1, 0, 0, 0x21, 0x12, 0xa4, 0x42, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12];
const RTP: &[u8] = &[0x80; 1_200];

fn at(addresses: &[&str]) -> Vec<SocketAddr> {
    addresses.iter().map(|one| one.parse().unwrap()).collect()
}

#[test]
fn an_answer_names_the_edge_in_each_accepted_line_and_no_inner_address() {
    let (udp, tcp) = (at(&["203.0.113.7:3478", "[2001:db8::7]:3478"]), at(&["203.0.113.7:443"]));
    let public = rewrite(ANSWER, &udp, &tcp).unwrap();
    assert_eq!((public.ufrag.as_str(), public.port), ("Ab3d", 8189));
    let candidates = "a=candidate:1 1 udp 2130706431 203.0.113.7 3478 typ host\r\n\
        a=candidate:2 1 udp 2130706175 2001:db8::7 3478 typ host\r\n\
        a=candidate:3 1 tcp 1526726143 203.0.113.7 443 typ host tcptype passive\r\n\
        a=end-of-candidates\r\n";
    let expected = format!(
        "v=0\r\no=str0m-0.24 7 2 IN IP4 0.0.0.0\r\ns=-\r\na=ice-lite\r\n\
         m=video 9 UDP/TLS/RTP/SAVPF 102\r\nc=IN IP4 0.0.0.0\r\na=rtcp:9 IN IP4 0.0.0.0\r\n\
         a=ice-ufrag:Ab3d\r\na=mid:0\r\n{candidates}\
         m=application 0 UDP/DTLS/SCTP webrtc-datachannel\r\na=mid:1\r\n\
         m=audio 9 UDP/TLS/RTP/SAVPF 111\r\na=ice-ufrag:Ab3d\r\na=mid:2\r\n{candidates}"
    );
    assert_eq!(public.sdp, expected);
    assert_eq!(rewrite(ANSWER, &[], &[]), None);
    assert_eq!(rewrite(&ANSWER.replace("ice-ufrag", "x"), &udp, &tcp), None);
}

fn passes(flows: &mut Flows<u32, u32>, now_ms: u64, id: u32, packet: &[u8]) -> bool {
    flows
        .admit(now_ms, id, packet, || Some(id))
        .inspect(|socket| assert_eq!(**socket, id))
        .is_some()
}

#[test]
fn only_binding_requests_pass_until_the_node_has_answered() {
    let mut flows = Flows::new(0);
    assert!(!passes(&mut flows, 0, 1, RTP) && flows.sockets().count() == 0);
    assert!(passes(&mut flows, 0, 1, REQUEST) && !passes(&mut flows, 0, 1, RTP));
    flows.answered(1, 1);
    assert!(passes(&mut flows, 1, 1, RTP) && passes(&mut flows, 1, 1, &[22, 254, 253]));
    for other in [&b""[..], b"OPTIONS sip:", &[0x80; 2_001]] {
        assert!(!passes(&mut flows, 1, 1, other));
    }
}

#[test]
fn strangers_displace_no_guest_and_keep_no_session_alive() {
    let mut flows = Flows::new(0);
    assert!(passes(&mut flows, 0, 0, REQUEST));
    flows.answered(10, 0);
    for id in 1..100 {
        assert!(passes(&mut flows, u64::from(id) * 100, id, REQUEST));
    }
    assert_eq!(flows.sockets().count(), FLOWS_MAX);
    assert!(passes(&mut flows, 10_000, 0, RTP));
    assert!(!flows.is_over(SILENCE_TIMEOUT_MS + 9) && flows.is_over(SILENCE_TIMEOUT_MS + 10));
}

#[test]
fn a_mobile_that_keeps_changing_its_address_keeps_its_session() {
    let mut flows = Flows::new(0);
    for id in 0..50 {
        let now_ms = u64::from(id) * 5_000;
        assert!(!flows.is_over(now_ms) && passes(&mut flows, now_ms, id, REQUEST));
        flows.answered(now_ms, id);
        assert!(passes(&mut flows, now_ms, id, RTP));
        assert!(id == 0 || passes(&mut flows, now_ms, id - 1, RTP));
    }
}

#[test]
fn a_flood_is_cut_to_the_rate_of_a_session() {
    let mut flows = Flows::new(0);
    assert!(passes(&mut flows, 0, 0, REQUEST));
    flows.answered(0, 0);
    let offered = (0..4_000).flat_map(|now_ms| [now_ms; 10]);
    let bytes = offered.filter(|now_ms| passes(&mut flows, *now_ms, 0, RTP)).count() * RTP.len();
    // Four seconds, and the one that the bucket holds.
    assert!((bytes as u64).abs_diff(5 * BYTES_PER_S_MAX) < 10_000, "{bytes}");
}

#[test]
fn a_small_allowance_fills_again_however_often_it_is_asked() {
    let mut allowance = Allowance::new(2);
    let granted: Vec<u64> = (0..1_600).filter(|now_ms| allowance.take(*now_ms, 1)).collect();
    assert_eq!(granted, [0, 1, 500, 1_000, 1_500]);
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(44), ..Default::default() })]

    #[test]
    fn no_order_of_an_answers_lines_lets_an_inner_address_out(
        lines in prop::collection::vec(prop::sample::select(Vec::from_iter(ANSWER.lines())), 0..40),
        noise in "\\PC{0,20}",
    ) {
        let answer = format!("{}\r\n{noise}", lines.join("\r\n"));
        if let Some(public) = rewrite(&answer, &at(&["203.0.113.7:3478"]), &[]) {
            prop_assert!(!public.sdp.contains("10.3.0.2") && !public.sdp.contains("fd00::2"));
            prop_assert!(public.sdp.contains("203.0.113.7 3478"));
        }
    }
}
