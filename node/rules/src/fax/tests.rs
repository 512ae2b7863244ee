//! When a fax is tried again, and when it waits for a person.

use super::*;

const HOUR_MS: u64 = 3_600_000;
const DOCUMENT: FaxDocument =
    FaxDocument { sha256: Hash([7; 32]), bytes: 900, pages: 3, holder: NodeId(1) };

fn fax(events: &[(u64, FaxEvent)]) -> Fax {
    let mut fax = Fax::default();
    for (at, event) in events.iter().cloned() {
        let (site, texts) = ("R3".parse().unwrap(), vec!["5550107".into()]);
        fax.fold(RecordEntry { node: NodeId(1), site, at: WallMs(at), who: None, event, texts });
    }
    fax
}

fn outcome(ending: FaxEnding, pages: u32) -> FaxOutcome {
    FaxOutcome { ending, pages, transport: Some(FaxTransport::T38) }
}

/// Queued for an hour; each attempt takes a second.
fn tried(endings: &[FaxEnding]) -> Vec<(u64, FaxEvent)> {
    let queued = FaxEvent::Queued { document: DOCUMENT, expires: WallMs(HOUR_MS), repeats: None };
    let attempts = (1..).zip(endings).flat_map(|(attempt, ending)| {
        let (at, outcome) = (u64::from(attempt) * 1_000, outcome(*ending, 0));
        [(at - 500, FaxEvent::Dialled { attempt }), (at, FaxEvent::Ended { attempt, outcome })]
    });
    [(0, queued)].into_iter().chain(attempts).collect()
}

#[test]
fn a_busy_number_is_tried_ever_more_rarely_until_the_fax_expires() {
    let due = |attempts: usize, now| fax(&tried(&vec![FaxEnding::Busy; attempts])).due(WallMs(now));
    assert_eq!(due(0, 5), Some((WallMs(5), FaxStep::Dial { attempt: 1 })));
    assert_eq!(due(1, 1_000), Some((WallMs(16_000), FaxStep::Dial { attempt: 2 })));
    assert_eq!(due(2, 2_000), Some((WallMs(32_000), FaxStep::Dial { attempt: 3 })));
    assert_eq!(due(29, 29_000), Some((WallMs(329_000), FaxStep::Dial { attempt: 30 })));
    assert_eq!(due(99, 99_000), Some((WallMs(1_899_000), FaxStep::Dial { attempt: 100 })));
    assert_eq!(due(1, HOUR_MS), Some((WallMs(HOUR_MS), FaxStep::Expire)));
    let expired = fax(&[tried(&[FaxEnding::Busy]), vec![(HOUR_MS, FaxEvent::Expired)]].concat());
    assert_eq!(expired.state(), Some(FaxState::Expired));
    assert!(expired.reason().unwrap().contains("busy") && !expired.is_open());
}

#[test]
fn a_fax_that_may_have_been_printed_is_never_sent_again_unasked() {
    let ends = [
        (FaxEnding::Complete, FaxState::Sent),
        (FaxEnding::BrokeOff, FaxState::Failed),
        (FaxEnding::BadPage, FaxState::Failed),
        (FaxEnding::Refused, FaxState::Failed),
        (FaxEnding::Unconfirmed, FaxState::Unknown),
        (FaxEnding::Interrupted, FaxState::Unknown),
        (FaxEnding::Stopped, FaxState::Cancelled),
    ];
    for (ending, state) in ends {
        let fax = fax(&tried(&[FaxEnding::Busy, ending]));
        assert_eq!((fax.state(), fax.due(WallMs(60_000))), (Some(state), None));
    }
    let dialled = fax(&tried(&[FaxEnding::Busy])[..2]);
    assert_eq!((dialled.state(), dialled.due(WallMs(HOUR_MS))), (Some(FaxState::Sending), None));
}

#[test]
fn a_number_without_a_fax_machine_is_rung_three_times_and_once_without_t38() {
    let twice = fax(&tried(&[FaxEnding::NoFax, FaxEnding::NoFax]));
    assert_eq!(twice.state(), Some(FaxState::Waiting));
    assert!(!twice.may_try_t38() && fax(&tried(&[FaxEnding::Busy])).may_try_t38());
    assert_eq!(fax(&tried(&[FaxEnding::NoFax; 3])).state(), Some(FaxState::Failed));
}

#[test]
fn the_node_that_made_the_call_is_believed_in_whatever_order_facts_come() {
    let mut events = tried(&[FaxEnding::Complete]);
    let outcome = outcome(FaxEnding::Interrupted, 0);
    events.extend([(700, FaxEvent::Cancelled), (800, FaxEvent::Ended { attempt: 1, outcome })]);
    let forwards = fax(&events);
    events.reverse();
    assert_eq!(forwards, fax(&events));
    assert_eq!(forwards.state(), Some(FaxState::Sent));
}

#[test]
fn a_sent_fax_asks_for_its_confirmation_for_a_day() {
    let sent = tried(&[FaxEnding::Complete]);
    assert!(fax(&sent).needs_attention(WallMs(23 * HOUR_MS)));
    assert!(!fax(&sent).needs_attention(WallMs(25 * HOUR_MS)));
    let confirmed = fax(&[sent, vec![(2_000, FaxEvent::Confirmed)]].concat());
    assert!(!confirmed.needs_attention(WallMs(3_000)));
}

#[test]
fn a_received_fax_waits_for_its_handler_and_says_when_it_broke_off() {
    let (began, outcome) = (WallMs(1), outcome(FaxEnding::BrokeOff, 3));
    let received = (9, FaxEvent::Received { began, document: DOCUMENT, outcome });
    let waiting = fax(std::slice::from_ref(&received));
    assert!(waiting.is_open() && waiting.needs_attention(WallMs(900 * HOUR_MS)));
    assert!(waiting.reason().unwrap().contains("after 3 pages"));
    assert!(!fax(&[received, (20, FaxEvent::Handled)]).is_open());
    let missed = fax(&[(9, FaxEvent::Missed { began, outcome })]);
    assert_eq!((missed.state(), missed.is_open()), (Some(FaxState::Failed), false));
    assert_eq!(Fax::default().state(), None);
}

#[test]
fn what_can_be_done_with_a_fax_follows_its_state() {
    use FaxAction::{Again, Cancel, Confirm, Handle};
    let actions = |events: &[(u64, FaxEvent)]| -> Vec<_> {
        [Handle, Confirm, Cancel, Again].into_iter().filter(|one| one.fits(&fax(events))).collect()
    };
    assert_eq!(actions(&tried(&[])), [Cancel]);
    assert_eq!(actions(&tried(&[FaxEnding::Complete])), [Confirm, Again]);
    assert_eq!(actions(&tried(&[FaxEnding::Unconfirmed])), [Confirm, Cancel, Again]);
    let (began, outcome) = (WallMs(1), outcome(FaxEnding::Complete, 3));
    let received = (9, FaxEvent::Received { began, document: DOCUMENT, outcome });
    assert_eq!(actions(std::slice::from_ref(&received)), [Handle, Again]);
    assert_eq!(actions(&[received, (20, FaxEvent::Handled)]), [Again]);
}
