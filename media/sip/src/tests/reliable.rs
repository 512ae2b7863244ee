//! Reliable provisional answers and UPDATE, machine by machine, in simulated time.

use super::answering::{ANSWER, OFFER, ask, incoming, play, talking, texts};
use super::device::field;
use super::machine::{origin, seen};
use super::renewing::{calling, reply};
use super::*;
use crate::dialog::leg_command::LegCommand;
use crate::dialog::sip_leg::SipLeg;

pub(super) fn sound(version: u32, port: u16, formats: &str) -> String {
    format!(
        "v=0\r\no=- 7 {version} IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
         m=audio {port} RTP/AVP {formats}\r\n"
    )
}

/// The code that a request is answered with at once, if any, and all else that follows from it.
fn asks(leg: &mut SipLeg, now_ms: u64, what: (&str, u32), fields: &str, body: &str) -> Vec<String> {
    let request = ask(what.0, what.1, "ours", fields, body);
    let (answer, out) = leg.handle_request(now_ms, &request, &origin(&request));
    answer.map(|answer| answer.code.to_string()).into_iter().chain(seen(&out)).collect()
}

#[test]
fn early_media_is_repeated_until_its_prack_and_the_answer_waits_for_that() {
    let (mut leg, ..) = incoming("Require: 100rel\r\n", OFFER);
    let out = leg.handle_command(0, LegCommand::Ring { code: 183, sdp: ANSWER.into() });
    let progress = texts(&out).remove(0);
    assert_eq!(field(&progress, "Require"), "100rel");
    let rseq: u32 = field(&progress, "RSeq").parse().unwrap();
    assert!(leg.handle_command(0, LegCommand::Ring { code: 180, sdp: String::new() }).is_empty());
    assert!(leg.handle_command(0, LegCommand::Answer { sdp: ANSWER.into() }).is_empty());
    let repeated: Vec<u64> = play(&mut leg, 4_000).into_iter().map(|(at_ms, _)| at_ms).collect();
    assert_eq!(repeated, [500, 1_500, 3_500]);
    let rack = |rseq: u32| format!("RAck: {rseq} 1 INVITE\r\n");
    assert_eq!(asks(&mut leg, 4_000, ("PRACK", 2), &rack(rseq + 1), ""), ["481"]);
    assert_eq!(asks(&mut leg, 4_000, ("PRACK", 3), &rack(rseq), ""), ["200", "200"]);
    assert!(leg.dialog().is_some());
}

#[test]
fn provisional_answers_go_one_at_a_time_and_a_lost_prack_loses_no_call() {
    let (mut leg, ..) = incoming("Require: 100rel\r\n", OFFER);
    let out = leg.handle_command(0, LegCommand::Ring { code: 180, sdp: String::new() });
    let rack = format!("RAck: {} 1 INVITE\r\n", field(&texts(&out)[0], "RSeq"));
    leg.handle_command(0, LegCommand::Ring { code: 183, sdp: ANSWER.into() });
    assert_eq!(asks(&mut leg, 0, ("PRACK", 2), &rack, ""), ["200", "183"]);
    leg.handle_command(0, LegCommand::Answer { sdp: ANSWER.into() });
    assert_eq!(play(&mut leg, 32_000).pop(), Some((32_000, "200".into())));
}

#[test]
fn each_reliable_answer_is_acknowledged_once_and_in_order() {
    let (mut leg, invite) = calling(ReinvitePolicy::Ask);
    let mut hears = |status: &str, rseq: u32, body: &str| {
        let fields = format!("Require: 100rel\r\nRSeq: {rseq}\r\n");
        leg.handle_response(0, &reply(&invite, status, &fields, body))
    };
    assert_eq!(seen(&hears("183 Progress", 7, OFFER)), ["PRACK", "ringing 183"]);
    assert!(hears("183 Progress", 7, OFFER).is_empty());
    assert!(hears("180 Ringing", 9, "").is_empty());
    let out = hears("180 Ringing", 8, "");
    assert_eq!(field(&texts(&out)[0], "RAck"), "8 1 INVITE");
    let out = leg.handle_response(0, &reply(&invite, "200 OK", "", ""));
    assert_eq!(seen(&out), ["ACK", "answered"]);
    assert_eq!(leg.dialog().unwrap().terms.remote_sdp, OFFER.as_bytes());
    assert_eq!(field(&texts(&leg.hang_up(0, None))[0], "CSeq"), "4 BYE");
}

#[test]
fn a_caller_that_moves_before_the_answer_is_followed() {
    let (first, moved) = (sound(1, 7_000, "8"), sound(2, 7_002, "8"));
    let (mut leg, ..) = incoming("", &first);
    assert_eq!(asks(&mut leg, 0, ("UPDATE", 2), "", &moved), ["500"]);
    assert_eq!(asks(&mut leg, 0, ("UPDATE", 3), "", ""), ["200"]);
    leg.handle_command(0, LegCommand::Ring { code: 183, sdp: sound(1, 4_000, "8") });
    assert_eq!(asks(&mut leg, 0, ("UPDATE", 4), "", &sound(2, 7_002, "0")), ["488"]);
    assert_eq!(asks(&mut leg, 0, ("UPDATE", 5), "", &moved), ["200"]);
    leg.handle_command(0, LegCommand::Answer { sdp: sound(1, 4_000, "8") });
    let out = leg.handle_ack(0, &ask("ACK", 1, "ours", "", ""));
    assert_eq!(seen(&out), ["confirmed 0".to_owned(), format!("changed {}", moved.len())]);
}

#[test]
fn update_refreshes_a_session_and_changes_it_without_an_ack() {
    let timer = "Supported: timer\r\nSession-Expires: 90;refresher=uac\r\n";
    let mut leg = talking(timer);
    assert_eq!(asks(&mut leg, 45_000, ("UPDATE", 2), timer, ""), ["200"]);
    assert_eq!(leg.next_ms(), 105_000, "the session lasts from the refresh on");
    let brief = "Supported: timer\r\nSession-Expires: 30\r\n";
    assert_eq!(asks(&mut leg, 45_000, ("UPDATE", 3), brief, ""), ["422"]);
    assert_eq!(asks(&mut leg, 45_000, ("UPDATE", 4), timer, OFFER), ["200"]);
    assert_eq!(asks(&mut leg, 45_000, ("UPDATE", 5), timer, "v=0\r\n"), ["100", "changed 5"]);
    assert_eq!(asks(&mut leg, 45_000, ("UPDATE", 6), timer, "v=1\r\n"), ["500"]);
    let out = leg.handle_command(45_000, LegCommand::AcceptReinvite { sdp: ANSWER.into() });
    assert_eq!(seen(&out), ["200", "confirmed 0"]);
    assert!(play(&mut leg, 100_000).is_empty(), "nothing is repeated, and no ACK is missed");
    leg.handle_command(100_000, LegCommand::Reinvite { sdp: ANSWER.into() });
    assert_eq!(asks(&mut leg, 100_000, ("UPDATE", 7), timer, "v=2\r\n"), ["491"]);
}
