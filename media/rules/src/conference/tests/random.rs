//! Anything at all, in any order.

use proptest::prelude::*;

use super::*;

#[derive(Debug, Clone)]
enum Act {
    Place,
    NotPlace,
    CallIn(usize),
    Hear { leg: u32, event: usize },
    Order { order: usize, who: usize, on: bool, rank: u8 },
    Link { site: usize, up: bool },
    AudioLink { site: usize, up: bool },
    Orphan(bool),
    ChangeHands(usize),
    Branch(usize),
    Told { site: usize, picture: usize, who: usize, epoch: u64 },
    Wait { ms: u64 },
}

const NUMBERS: [&str; 6] = ["5001", "5002", "5003", "139", "9999", ""];
const PEOPLE: [&str; 4] = ["chief", "li", "wang", "nobody"];
const SITES: [&str; 3] = ["R1", "R2", "X"];
const STATES: [MemberState; 3] = [MemberState::Joined, MemberState::Left, MemberState::Ringing];
const EVENTS: [MemberEvent; 11] = [
    MemberEvent::Ringing,
    MemberEvent::Answered,
    MemberEvent::Answered,
    MemberEvent::Refused { code: 486 },
    MemberEvent::Refused { code: 603 },
    MemberEvent::Refused { code: 404 },
    MemberEvent::NoAnswer,
    MemberEvent::Key('1'),
    MemberEvent::Key('2'),
    MemberEvent::Ended,
    MemberEvent::Lost,
];

fn acts() -> impl Strategy<Value = Act> {
    prop_oneof![
        6 => Just(Act::Place),
        1 => Just(Act::NotPlace),
        2 => (0..NUMBERS.len()).prop_map(Act::CallIn),
        8 => (0..30_u32, 0..EVENTS.len()).prop_map(|(leg, event)| Act::Hear { leg, event }),
        3 => (0..8_usize, 0..4_usize, any::<bool>(), 0..3_u8)
            .prop_map(|(order, who, on, rank)| Act::Order { order, who, on, rank }),
        2 => (0..3_usize, any::<bool>()).prop_map(|(site, up)| Act::Link { site, up }),
        1 => (0..3_usize, any::<bool>()).prop_map(|(site, up)| Act::AudioLink { site, up }),
        1 => any::<bool>().prop_map(Act::Orphan),
        1 => (0..NUMBERS.len()).prop_map(Act::ChangeHands),
        1 => (0..3_usize).prop_map(Act::Branch),
        2 => (0..3_usize, 0..3_usize, 0..4_usize, prop_oneof![0..9_u64, any::<u64>()])
            .prop_map(|(site, picture, who, epoch)| Act::Told { site, picture, who, epoch }),
        4 => prop_oneof![0..2_000_u64, 0..100_000_u64].prop_map(|ms| Act::Wait { ms }),
    ]
}

fn ordered(order: usize, who: &str, on: bool) -> FocusCommand {
    let who = who.to_owned();
    match order {
        0 => FocusCommand::Mute { who, mute: on },
        1 => FocusCommand::MuteAll(on),
        2 => FocusCommand::Lecture(on),
        3 => FocusCommand::Lock(on),
        4 => FocusCommand::Remove { who },
        5 => FocusCommand::Invite(person("HQ", &who, &["5003"])),
        6 => FocusCommand::Redial { who },
        _ => FocusCommand::Invite(person("R2", &who, &["5003"])),
    }
}

fn act(room: &mut Bench, act: &Act) {
    match *act {
        Act::Place => room.place_all(),
        Act::NotPlace => {
            if let Some((dial, _)) = room.pending.pop_first() {
                room.step(ConferenceInput::NotPlaced { dial, why: NotPlaced::Unreachable });
            }
        }
        Act::CallIn(number) => {
            // A telephone has one line.
            let number = NUMBERS[number];
            let used = room.lines.values().any(|line| line.number == number)
                || room.pending.values().any(|(_, other)| other == number);
            if !used && !room.over {
                _ = room.call_in(number);
            }
        }
        // Also of legs that are over, or never were.
        Act::Hear { leg, event } => room.hear_leg(LegId(leg), EVENTS[event]),
        Act::Order { order, who, on, rank } => {
            let order = ordered(order, PEOPLE[who], on);
            room.step(ConferenceInput::Order { order, rank });
        }
        Act::Link { site: at, up } => {
            let site = site(SITES[at]);
            room.step(if up {
                ConferenceInput::Linked { site }
            } else {
                ConferenceInput::Cut { site }
            });
        }
        Act::AudioLink { site: at, up } => {
            if !up {
                room.audio_links.remove(&site(SITES[at]));
            }
            room.step(ConferenceInput::AudioLink { site: site(SITES[at]), up });
        }
        Act::Orphan(orphan) => room.step(ConferenceInput::Orphaned(orphan)),
        // What is over is kept for nobody.
        Act::ChangeHands(_) if room.over => {}
        Act::ChangeHands(lost) => room.changes_hands(NUMBERS[lost]),
        Act::Branch(at) => room.step(ConferenceInput::Branch { site: site(SITES[at]) }),
        Act::Told { site: at, picture, who, epoch } => {
            let from = site(SITES[at]);
            let who = PEOPLE[who].to_owned();
            let (state, is_seat) = (STATES[picture], epoch % 2 == 1);
            let seen = RemoteMember { who: who.clone(), site: from.clone(), state, is_seat };
            let mut rules = ConferenceRules::new(from.clone());
            rules.epoch = epoch;
            rules.muted.insert(who);
            let picture = ConferenceSnapshot {
                room: 7,
                from,
                rules,
                agreed: epoch / 2,
                members: vec![seen],
                missing: BTreeSet::new(),
            };
            room.step(ConferenceInput::Snapshot(Box::new(picture)));
        }
        Act::Wait { ms } => {
            // Whoever places calls says so within seconds.
            for _ in 0..ms / 4_000 {
                room.wait(4_000);
                room.place_all();
            }
            room.wait(ms % 4_000);
        }
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(256))]

    #[test]
    fn every_leg_ends_and_nothing_is_said_after(
        acts in prop::collection::vec(acts(), 1..80),
        root in any::<bool>(),
        confirm in any::<bool>(),
        open in any::<bool>(),
        ends in any::<bool>(),
    ) {
        let position = if root {
            TreePosition::Root { branches: ["R1", "R2"].map(site).into() }
        } else {
            TreePosition::Branch { root: site("R1") }
        };
        let members = vec![
            person("HQ", "chief", &["5001"]),
            person("HQ", "li", &["5002", "139"]),
            person("HQ", "wang", &[]),
        ];
        let confirm = confirm.then_some('1');
        let setup = ConferenceSetup { position, confirm, open, min_join: 2, ..setup(members) };
        let mut room = Bench::new(setup);
        for one in &acts {
            act(&mut room, one);
            let sits = room.lines.values().filter(|line| line.seat.is_some()).count();
            let told = room.focus.members.values();
            let joined = told.filter(|member| member.state == MemberState::Joined).count();
            if !room.over {
                prop_assert_eq!(sits, joined);
            }
        }
        room.step(if ends {
            ConferenceInput::Order { order: FocusCommand::End, rank: 0 }
        } else {
            ConferenceInput::Stop
        });
        room.place_all();
        room.wait(3_600_000);
        prop_assert!(room.over, "it does not end");
        prop_assert_eq!(room.focus.next_ms(), None);
        prop_assert_eq!(&room.lines, &BTreeMap::new());
        prop_assert_eq!(&room.audio_links, &BTreeSet::new());
        prop_assert_eq!(&room.breaches, &Vec::<String>::new());
    }
}
