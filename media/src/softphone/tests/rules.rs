//! The legs' rules by themselves: holds that cross, and whatever comes in any
//! order.

use proptest::prelude::*;
use weir_media_rules::intersite::{CloseReason, RemoteLegCommand, RemoteLegEvent};

use super::super::leg::{ConsoleLeg, ConsoleLegOutput, ConsoleLegState};

const OFFER: &str = "v=0\r\no=- 7 1 IN IP4 127.0.0.1\r\ns=-\r\nc=IN IP4 127.0.0.1\r\nt=0 0\r\n\
                     m=audio 4000 RTP/AVP 8 96 101\r\na=rtpmap:96 opus/48000/2\r\n\
                     a=rtpmap:101 telephone-event/8000\r\n";

fn rung() -> ConsoleLeg {
    ConsoleLeg::rings(1, "127.0.0.1:5000".parse().unwrap(), OFFER).unwrap()
}

fn talking() -> ConsoleLeg {
    let mut leg = rung();
    leg.answer().unwrap();
    leg.take();
    leg
}

fn told(leg: &mut ConsoleLeg) -> Vec<RemoteLegEvent> {
    let tell = |output| match output {
        ConsoleLegOutput::Notify(event) => Some(event),
        ConsoleLegOutput::ConnectAudio(..) | ConsoleLegOutput::Press(_) => None,
    };
    leg.take().into_iter().filter_map(tell).collect()
}

#[test]
fn opus_is_taken_where_it_is_offered_at_all() {
    let mut leg = rung();
    leg.answer().unwrap();
    let events = told(&mut leg);
    let Some(RemoteLegEvent::Answered { sdp }) = events.last() else { panic!("{events:?}") };
    assert!(sdp.contains("RTP/AVP 96"), "{sdp}");
}

#[test]
fn a_hold_that_was_not_agreed_to_is_asked_for_again_and_then_let_be() {
    let mut leg = talking();
    leg.hold(0, true).unwrap();
    let mut now_ms = 0;
    let mut asked = 0;
    while let Some(RemoteLegEvent::Reinvite { .. }) = told(&mut leg).first() {
        asked += 1;
        leg.handle_command(now_ms, RemoteLegCommand::Refuse { code: 491, reason: String::new() });
        now_ms = leg.next_ms().unwrap_or(now_ms);
        leg.tick(now_ms);
    }
    assert_eq!(asked, 5);
    assert_eq!((leg.state, leg.is_held, leg.sounds()), (ConsoleLegState::Talking, true, None));
    // Whoever does not answer at all is asked once more as well.
    leg.hold(now_ms, true).unwrap();
    assert_eq!(told(&mut leg).len(), 1);
    leg.tick(leg.next_ms().unwrap());
    leg.tick(leg.next_ms().unwrap());
    assert_eq!(told(&mut leg).len(), 1);
}

#[test]
fn a_transfer_that_fails_says_why_until_the_next_one_begins() {
    let mut leg = talking();
    let mut said_after = |code: &str| {
        let content_type = crate::intersite::REFER_STATUS_TYPE.into();
        leg.handle_command(0, RemoteLegCommand::Info { content_type, body: code.into() });
        assert!(!leg.is_over());
        leg.transfer_failure.clone().map(|why| why.zh)
    };
    assert_eq!(said_after("404").as_deref(), Some("未能转接：没有这个号码，请核对"));
    assert_eq!(said_after("100"), None);
}

#[test]
fn two_changes_at_once_are_one() {
    let mut leg = talking();
    leg.hold(0, true).unwrap();
    leg.handle_command(1, RemoteLegCommand::Reinvite { sdp: OFFER.into() });
    let events = told(&mut leg);
    assert!(
        matches!(events.last(), Some(RemoteLegEvent::ReinviteRejected { code: 491 })),
        "{events:?}"
    );
    // Held and taken up again before the far side has answered: it hears of both.
    leg.hold(2, false).unwrap();
    assert!(told(&mut leg).is_empty());
    leg.handle_command(3, RemoteLegCommand::AcceptReinvite { sdp: OFFER.into() });
    let events = told(&mut leg);
    let Some(RemoteLegEvent::Reinvite { sdp }) = events.last() else { panic!("{events:?}") };
    assert!(sdp.contains("a=sendrecv"), "{sdp}");
}

#[derive(Debug, Clone)]
enum Step {
    Deed(RemoteLegCommand),
    Answer,
    HangUp,
    Hold(bool),
    Press,
    Lose,
    Tick(u16),
}

fn sdp() -> impl Strategy<Value = String> {
    let directions = ["", "a=sendonly\r\n", "a=recvonly\r\n", "a=inactive\r\n"];
    let whole = prop::sample::select(directions.to_vec()).prop_map(|way| format!("{OFFER}{way}"));
    prop_oneof![4 => whole, 1 => Just(String::new()), 1 => "\\PC{0,30}"]
}

fn step() -> impl Strategy<Value = Step> {
    let deed = prop_oneof![
        (180..184_u16, prop::option::of(sdp()))
            .prop_map(|(code, sdp)| RemoteLegCommand::Ring { code, sdp }),
        sdp().prop_map(|sdp| RemoteLegCommand::Answer { sdp }),
        (400..610_u16).prop_map(|code| RemoteLegCommand::Refuse { code, reason: String::new() }),
        sdp().prop_map(|sdp| RemoteLegCommand::Reinvite { sdp }),
        sdp().prop_map(|sdp| RemoteLegCommand::AcceptReinvite { sdp }),
        Just(RemoteLegCommand::HangUp { reason: None }),
    ];
    prop_oneof![
        8 => deed.prop_map(Step::Deed),
        2 => Just(Step::Answer),
        1 => Just(Step::HangUp),
        3 => any::<bool>().prop_map(Step::Hold),
        1 => Just(Step::Press),
        1 => Just(Step::Lose),
        3 => any::<u16>().prop_map(Step::Tick),
    ]
}

proptest! {
    #[test]
    fn a_call_that_is_over_says_no_more(
        out in any::<bool>(),
        steps in prop::collection::vec(step(), 0..40),
    ) {
        let at = "127.0.0.1:5000".parse().unwrap();
        let mut leg = if out { ConsoleLeg::dials(1, at).unwrap().0 } else { rung() };
        let (mut now_ms, mut finals) = (0, 0);
        for step in steps {
            let over = leg.is_over();
            match step {
                Step::Deed(deed) => leg.handle_command(now_ms, deed),
                Step::Answer => drop(leg.answer()),
                Step::HangUp => drop(leg.hang_up()),
                Step::Hold(held) => drop(leg.hold(now_ms, held)),
                Step::Press => drop(leg.press("1#")),
                Step::Lose => leg.lose(CloseReason::Lost),
                Step::Tick(ms) => {
                    now_ms += u64::from(ms);
                    leg.tick(now_ms);
                }
            }
            let outputs = leg.take();
            prop_assert!(!over || outputs.is_empty(), "{outputs:?}");
            finals += outputs.iter().filter(|output| is_last(output)).count();
            prop_assert!(finals <= 1);
            prop_assert!(leg.sounds().is_none() || !leg.is_over());
            prop_assert_eq!(leg.is_over(), leg.why.is_some());
            prop_assert!(leg.next_ms().is_none() || leg.state == ConsoleLegState::Talking);
        }
    }
}

/// Nothing follows it.
fn is_last(output: &ConsoleLegOutput) -> bool {
    let ConsoleLegOutput::Notify(event) = output else { return false };
    matches!(event, RemoteLegEvent::Refused { .. } | RemoteLegEvent::Ended { .. })
}
