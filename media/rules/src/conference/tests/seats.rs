//! Seats of a video meeting, and the telephones whose place they take.

use super::sites::Net;
use super::*;

impl Bench {
    /// The line is called `seat WHO`.
    fn seat(&mut self, who: &str) {
        let leg = self.leg("", &format!("seat {who}"));
        self.step(ConferenceInput::Seat { leg, who: who.into() });
    }
}

fn two() -> ConferenceSetup {
    setup(vec![person("HQ", "chief", &["5001"]), person("HQ", "li", &["5002"])])
}

#[test]
fn a_seat_ends_the_ringing_needs_no_key_and_counts_once() {
    let mut room = Bench::new(ConferenceSetup { confirm: Some('1'), min_join: 2, ..two() });
    room.answer("5001");
    room.hear("5001", MemberEvent::Key('1'));
    room.seat("chief");
    assert_eq!((room.heard(), room.reports.len()), (vec!["seat chief"], 0));
    room.seat("li");
    assert_eq!(room.reports, [ConferenceReport::Reached { joined: 2 }]);
    room.wait(600_000);
    assert_eq!((room.lines.len(), room.rung.len()), (2, 2));
    let joined = room.records.iter().filter(|one| matches!(one, ConferenceRecord::Joined { .. }));
    assert_eq!(joined.count(), 2);
    room.is_clean();
}

#[test]
fn a_seat_passes_a_lock_stays_mute_and_is_refused_once_removed() {
    let mut room = Bench::new(two());
    room.answer("5002");
    room.order(FocusCommand::Mute { who: "li".into(), mute: true });
    room.order(FocusCommand::Lock(true));
    room.seat("li");
    room.seat("guest");
    assert_eq!((room.sits(true), room.heard()), (vec!["seat li"], vec!["seat guest"]));
    room.order(FocusCommand::Remove { who: "guest".into() });
    room.seat("guest");
    assert!(room.heard().is_empty());
    room.is_clean();
}

#[test]
fn a_lost_seat_has_the_telephone_rung_and_one_that_leaves_does_not() {
    let mut room = Bench::new(two());
    room.place_all();
    room.seat("chief");
    room.seat("li");
    room.hear("seat chief", MemberEvent::Ended);
    room.hear("seat li", MemberEvent::Lost);
    assert_eq!(room.rung, ["chief", "li", "li"]);
}

#[test]
fn a_seat_at_any_site_takes_the_place_of_a_telephone_at_any_other() {
    for (who, home, at) in [("li", "HQ", "R2"), ("wang", "R1", "R2"), ("sun", "R2", "HQ")] {
        let mut net = Net::new();
        net.all_answer();
        net.at("HQ").order(FocusCommand::Mute { who: who.into(), mute: true });
        net.settle();
        net.at(at).seat(who);
        net.settle();
        assert_eq!(net.at(at).sits(true), [format!("seat {who}")]);
        assert_eq!(net.at(home).state(who), MemberState::Elsewhere);
        assert!(net.at(home).sits(true).is_empty(), "{who} still has his telephone");
        assert_eq!(net.joined(), [5, 5, 5]);
        net.is_clean();
    }
}

#[test]
fn a_seat_taken_during_a_cut_keeps_its_place_afterwards() {
    let mut net = Net::new();
    net.all_answer();
    net.link("R1", false);
    net.at("R1").seat("li");
    net.link("R1", true);
    assert_eq!(net.at("HQ").heard(), ["5001"]);
    assert!(net.at("R1").heard().contains(&"seat li"));
}

#[test]
fn the_telephone_is_rung_on_request_though_the_request_overtakes_the_end_of_the_line() {
    for at in ["HQ", "R1"] {
        let mut net = Net::new();
        net.all_answer();
        net.at(at).seat("li");
        net.settle();
        net.at("HQ").order(FocusCommand::Invite(person("HQ", "li", &["5002"])));
        net.settle();
        assert_eq!(net.at("HQ").rung, ["chief", "li"]);
        net.at(at).hear("seat li", MemberEvent::Ended);
        net.settle();
        assert_eq!(net.at("HQ").rung, ["chief", "li", "li"]);
        net.all_answer();
        assert_eq!(net.at("HQ").heard(), ["5001", "5002"]);
        net.is_clean();
    }
}
