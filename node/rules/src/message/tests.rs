//! Messages between three sites, in virtual time.

use weir_model::directory::read;
use weir_model::id::NodeId;

use super::*;

const EXPIRES: u64 = 1_800_000;

fn site(id: &str) -> SiteId {
    id.parse().unwrap()
}

fn entry(at: u64, event: MessageEvent, texts: &[&str]) -> RecordEntry<MessageEvent> {
    let texts = texts.iter().map(ToString::to_string).collect();
    RecordEntry { node: NodeId(1), site: site("R5"), at: WallMs(at), who: None, event, texts }
}

/// Written at R5, which reports to RC, which reports to HQ.
fn facts() -> Vec<RecordEntry<MessageEvent>> {
    let terms = MessageTerms {
        route: ["R5", "RC", "HQ"].map(site).into(),
        expires: WallMs(EXPIRES),
        addressee_count: 1,
        cause: None,
        is_verbatim: false,
        is_of_plan: false,
    };
    let addressed = MessageEvent::Addressed { first: 0, channels: vec![MessageChannel::Sms] };
    vec![
        entry(0, addressed, &["县防办", "13900000009"]),
        entry(0, MessageEvent::Composed { terms }, &["", "转移"]),
    ]
}

fn sum(facts: impl IntoIterator<Item = RecordEntry<MessageEvent>>) -> OutgoingMessage {
    let mut message = OutgoingMessage::default();
    facts.into_iter().for_each(|fact| message.fold(fact));
    message
}

/// Lets each site act until none notes anything: the holder, the state, and the sites that send.
fn play(
    facts: &mut Vec<RecordEntry<MessageEvent>>,
    now: u64,
    cut_off: &str,
    outlets: [OutletCondition; 3],
) -> (String, DeliveryState, Vec<&'static str>) {
    for _ in 0..10 {
        let (message, before, mut senders) = (sum(facts.clone()), facts.len(), Vec::new());
        let (_, addressee, progress) = message.deliveries().next().unwrap();
        for (id, outlet) in ["R5", "RC", "HQ"].into_iter().zip(outlets) {
            let is_reachable = |other: &SiteId| ![id, other.as_str()].contains(&cut_off);
            let courier =
                Courier { site: &site(id), now: WallMs(now), is_reachable: &is_reachable };
            match courier.next(
                &message.composed().unwrap().terms,
                message.is_cancelled,
                addressee,
                &progress,
                outlet,
            ) {
                Some(CourierMove::RecordStatus(status, reason)) => {
                    let event = MessageEvent::Progressed { addressees: vec![0], status };
                    facts.push(entry(now, event, &[&reason]));
                }
                Some(CourierMove::Send) => senders.push(id),
                Some(CourierMove::QueryOutcome) | None => {}
            }
        }
        if facts.len() == before {
            assert_eq!(message, sum(facts.iter().rev().cloned()), "in any order");
            return (progress.status.holder.to_string(), progress.status.state, senders);
        }
    }
    panic!("it goes round: {facts:#?}");
}

use DeliveryState::{Cancelled, Expired, Failed, Sending, Waiting};
use OutletCondition::{Down, Missing, Ready};

#[test]
fn it_waits_for_the_link_and_leaves_at_the_first_site_that_can_send_it() {
    let (mut facts, outlets) = (facts(), [Missing, Missing, Ready]);
    assert_eq!(play(&mut facts, 1, "R5", outlets), ("R5".into(), Waiting, vec![]));
    assert_eq!(play(&mut facts, 2, "", outlets), ("HQ".into(), Waiting, vec!["HQ"]));
}

#[test]
fn a_centre_out_of_reach_is_passed_over_and_not_forgotten() {
    let (mut facts, outlets) = (facts(), [Missing, Ready, Missing]);
    assert_eq!(play(&mut facts, 1, "RC", outlets), ("HQ".into(), Waiting, vec![]));
    assert_eq!(play(&mut facts, 2, "", outlets), ("RC".into(), Waiting, vec!["RC"]));
}

#[test]
fn what_has_expired_or_is_cancelled_does_not_leave() {
    let outlets = [Ready; 3];
    assert_eq!(play(&mut facts(), EXPIRES, "", outlets), ("R5".into(), Expired, vec![]));
    let mut cancelled = [facts(), vec![entry(1, MessageEvent::Cancelled, &[])]].concat();
    assert_eq!(play(&mut cancelled, 2, "", outlets), ("R5".into(), Cancelled, vec![]));
}

#[test]
fn it_comes_back_to_a_gateway_that_is_down_when_there_is_no_other() {
    assert_eq!(play(&mut facts(), 1, "", [Down, Ready, Ready]).2, ["RC"]);
    assert_eq!(play(&mut facts(), 1, "", [Missing; 3]).1, Failed);
    let mut facts = facts();
    assert_eq!(
        play(&mut facts, 1, "", [Down, Missing, Missing]),
        ("R5".into(), Waiting, vec!["R5"])
    );
}

#[test]
fn an_outlet_that_rests_holds_up_only_what_it_did_not_take() {
    let (mut facts, resting) = (facts(), [OutletCondition::BackingOff; 3]);
    assert_eq!(play(&mut facts, 1, "", resting).2, ["R5"]);
    let status = sum(facts.clone())
        .deliveries()
        .next()
        .unwrap()
        .2
        .status
        .next_revision(Sending)
        .next_revision(Waiting);
    facts.push(entry(1, MessageEvent::Progressed { addressees: vec![0], status }, &[]));
    assert!(play(&mut facts, 9_000, "", resting).2.is_empty());
    assert!(play(&mut facts, 1_000, "", [Ready; 3]).2.is_empty());
    assert_eq!(play(&mut facts, 9_000, "", [Ready; 3]).2, ["R5"]);
}

#[test]
fn what_was_begun_is_never_begun_again_nor_called_expired() {
    let mut facts = facts();
    let status = sum(facts.clone()).deliveries().next().unwrap().2.status.next_revision(Sending);
    facts.push(entry(1, MessageEvent::Progressed { addressees: vec![0], status }, &[]));
    for now in [2, EXPIRES] {
        assert_eq!(play(&mut facts, now, "", [Ready; 3]), ("R5".into(), Sending, vec![]));
    }
}

#[test]
fn a_paused_outlet_is_given_nothing_and_a_centre_steps_in() {
    let paused = OutletCondition::Paused;
    assert_eq!(play(&mut facts(), 1, "", [paused, Ready, Ready]).2, ["RC"]);
    let alone = play(&mut facts(), 1, "", [paused, Missing, Missing]);
    assert_eq!(alone, ("R5".into(), Waiting, vec![]));
}

#[test]
fn what_is_reported_as_undelivered_has_failed_whatever_else_is_reported() {
    let (mut facts, sent) = (facts(), DeliveryState::Sent);
    let status = sum(facts.clone()).deliveries().next().unwrap().2.status.next_revision(sent);
    facts.push(entry(1, MessageEvent::Progressed { addressees: vec![0], status }, &[]));
    for (report, state) in
        [(DeliveryReport::Delivered, sent), (DeliveryReport::Undelivered, Failed)]
    {
        let event = MessageEvent::Reported { addressees: vec![0], report, is_of_plan: false };
        facts.push(entry(2, event, &[]));
        assert_eq!(play(&mut facts, 3, "", [Ready; 3]), ("R5".into(), state, vec![]));
        assert_eq!(sum(facts.clone()).report(0), Some(report));
    }
}

#[test]
fn nothing_leaves_before_all_addressees_are_known() {
    assert!(!sum(facts().split_off(1)).is_open());
}

#[test]
fn people_are_named_as_they_are_known_and_each_address_gets_one() {
    let directory = read(
        r#"
        site = [{ id = "R5", name_zh = "云岭", prefix = "7", class = "reservoir", nodes = [] }]
        person = [
            { id = "wu", name = "吴敏", contacts = { mobile = "+8613900000001" } },
            { id = "li", name = "李青" },
            { id = "li2", name = "李青" },
        ]
        roster = [{ id = "heads", members = [{ person = "wu" }, { person = "li" }] }]
        recipient = [{ id = "county", name = "县防办", channel = "fax", address = "0871-555 0100" }]
        "#,
    );
    let book = AddressBook { directory: &directory.unwrap(), site: &site("R5") };
    let resolve = |typed: &str| {
        let all = book.resolve(&typed.split('|').map(String::from).collect::<Vec<_>>())?;
        Ok(all.iter().map(|one| format!("{} {}", one.channel, one.address)).collect::<Vec<_>>())
    };
    assert_eq!(
        resolve("heads|吴敏|139 0000 0001|县防办|fax：５５５0101|a@example.org").unwrap(),
        ["sms +8613900000001", "sms ", "fax 08715550100", "fax 5550101", "mail a@example.org"]
    );
    assert_eq!(resolve("李青"), Err(AddressError::Ambiguous("李青".into())));
    assert_eq!(resolve("robot:any"), Err(AddressError::Unknown("robot:any".into())));
    assert_eq!(resolve(" "), Err(AddressError::Nobody));
}

#[test]
fn only_a_sure_failure_is_sent_again_unnamed_and_only_once() {
    use DeliveryState::{Failed, Sending, Unknown};
    let (mut message, again) = (sum(facts()), RecordId([1; 16]));
    let counts = |message: &OutgoingMessage, again| {
        [&[][..], &[0]].map(|named| message.resendable(named, again, |one| one.status.state).len())
    };
    for (state, unnamed_and_named) in [(Sending, [0, 0]), (Unknown, [0, 1]), (Failed, [1, 1])] {
        message = sum(facts());
        let status = message.deliveries().next().unwrap().2.status.next_revision(state);
        message.fold(entry(1, MessageEvent::Progressed { addressees: vec![0], status }, &[""]));
        assert_eq!(counts(&message, again), unnamed_and_named);
    }
    message.fold(entry(2, MessageEvent::Resent { addressees: vec![0], message: again }, &[]));
    assert_eq!(counts(&message, again), [1, 1], "the same request again");
    assert_eq!(counts(&message, RecordId([2; 16])), [0, 0]);
}

#[test]
fn a_holder_that_stays_cut_off_past_the_expiry_leaves_the_outcome_unknown() {
    let status = sum(facts()).deliveries().next().unwrap().2.status;
    let state = |now, is_up| status.known_state(WallMs(EXPIRES), WallMs(now), |_| is_up);
    assert_eq!(state(EXPIRES, false), Waiting);
    assert_eq!(state(10 * EXPIRES, true), Waiting);
    assert_eq!(state(10 * EXPIRES, false), DeliveryState::Unknown);
}
