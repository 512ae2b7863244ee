//! What the cluster agrees on, told as stories: the log is a list of proposals.

use std::collections::BTreeSet;

use super::decision::{Answer, Author, Decision, Outcome, Proposal};
use super::member::{Candidate, MemberRole, Profile};
use super::refusal::Refusal;
use super::*;
use crate::directory::{ChangeSet, Directory};
use crate::id::{
    ClusterId, Extension, Hash, NodeId, NodeName, PersonId, RequestKey, SiteId, WallMs,
};

struct Log {
    state: State,
    answers: Answers,
    index: u64,
}

fn candidate(name: &str, role: MemberRole, satellite: bool) -> Candidate {
    Candidate {
        name: NodeName::new(name).unwrap(),
        site: SiteId::new("HQ").unwrap(),
        role,
        addresses: vec![],
        public_key: name.as_bytes().to_vec(),
        satellite,
    }
}

fn key(number: u64) -> RequestKey {
    let mut key = [0; 16];
    key[..8].copy_from_slice(&number.to_be_bytes());
    RequestKey(key)
}

impl Log {
    fn founded() -> Self {
        let mut log = Self { state: State::default(), answers: Answers::default(), index: 0 };
        let first = candidate("hq1", MemberRole::Voter, false);
        let cluster = ClusterId([1; 16]);
        log.from(1, Decision::Found { cluster, profile: Profile::Lan, first }).unwrap();
        log
    }

    fn propose(&mut self, proposal: &Proposal) -> Answer {
        self.index += 1;
        self.state.apply(&mut self.answers, self.index, proposal).answer
    }

    fn from(&mut self, node: u64, decision: Decision) -> Result<Outcome, Refusal> {
        let proposal = Proposal {
            key: key(self.index),
            since: self.index,
            at: WallMs(1000 * self.index),
            author: Author { node: NodeId(node), person: None },
            decision,
        };
        self.propose(&proposal).result
    }

    fn mint(&mut self, by: u64, secret: u8, role: MemberRole) -> Result<Outcome, Refusal> {
        let secret_hash = Hash([secret; 32]);
        self.from(by, Decision::MintToken { secret_hash, role, expires: WallMs(60_000) })
    }

    fn join(&mut self, secret: u8, candidate: Candidate) -> Result<Outcome, Refusal> {
        self.from(1, Decision::Join { secret_hash: Hash([secret; 32]), candidate })
    }
}

#[test]
fn a_proposal_sent_again_is_answered_again_and_carried_out_once() {
    let mut log = Log::founded();
    let proposal = Proposal {
        key: key(77),
        since: 1,
        at: WallMs(5),
        author: Author { node: NodeId(1), person: None },
        decision: Decision::Post { key: "gate".into(), text: "30%".into() },
    };
    let first = log.propose(&proposal);
    assert_eq!(log.propose(&proposal), first);
    assert_eq!(log.state.board["gate"].revision, 1);
}

#[test]
fn a_stolen_site_node_lets_nobody_in_and_throws_nobody_out() {
    let mut log = Log::founded();
    log.mint(1, 9, MemberRole::Learner).unwrap();
    log.join(9, candidate("r5", MemberRole::Learner, true)).unwrap();
    assert_eq!(log.mint(2, 8, MemberRole::Voter), Err(Refusal::VotersOnly));
    let removal = Decision::RemoveMember { node: NodeId(1) };
    assert_eq!(log.from(2, removal), Err(Refusal::VotersOnly));
    assert_eq!(log.state.members.len(), 2);
}

#[test]
fn a_learner_says_where_it_went_and_moves_nobody_else() {
    let mut log = Log::founded();
    log.mint(1, 9, MemberRole::Learner).unwrap();
    log.join(9, candidate("r5", MemberRole::Learner, true)).unwrap();
    let to = |node, address: &str| Decision::MoveMember {
        node: NodeId(node),
        addresses: vec![address.parse().unwrap()],
    };
    assert_eq!(log.from(2, to(2, "10.5.0.9:7100")), Ok(Outcome::Moved));
    assert_eq!(log.from(2, to(1, "10.5.0.9:7100")), Err(Refusal::VotersOnly));
    let node = NodeId(3);
    assert_eq!(log.from(3, to(3, "10.5.0.9:7100")), Err(Refusal::MemberUnknown { node }));
    let moved = log.state.members.values().filter(|one| !one.addresses.is_empty());
    assert_eq!(moved.map(|one| one.id).collect::<Vec<_>>(), [NodeId(2)]);
}

#[test]
fn a_learners_token_makes_no_voter_and_a_satellite_never_votes() {
    let mut log = Log::founded();
    log.mint(1, 9, MemberRole::Learner).unwrap();
    let voter = candidate("rc1", MemberRole::Voter, false);
    assert_eq!(log.join(9, voter), Err(Refusal::TokenRole { allows: MemberRole::Learner }));
    log.mint(1, 8, MemberRole::Voter).unwrap();
    let dish = candidate("r5", MemberRole::Voter, true);
    assert_eq!(log.join(8, dish), Err(Refusal::SatelliteVoter));
}

#[test]
fn roles_change_together_and_somebody_always_votes() {
    let mut log = Log::founded();
    for (secret, name, satellite) in [(9, "rc1", false), (8, "r5", true)] {
        log.mint(1, secret, MemberRole::Learner).unwrap();
        log.join(secret, candidate(name, MemberRole::Learner, satellite)).unwrap();
    }
    let set = |roles: &[(u64, MemberRole)]| {
        let roles = roles.iter().map(|&(node, role)| (NodeId(node), role)).collect();
        Decision::SetRoles { roles }
    };
    let before = log.state.members.clone();
    let with_a_dish = set(&[(2, MemberRole::Voter), (3, MemberRole::Voter)]);
    assert_eq!(log.from(1, with_a_dish), Err(Refusal::SatelliteVoter));
    assert_eq!(log.from(1, set(&[(1, MemberRole::Learner)])), Err(Refusal::LastVoter));
    let removal = Decision::RemoveMember { node: NodeId(1) };
    assert_eq!(log.from(1, removal), Err(Refusal::LastVoter));
    assert_eq!(log.from(2, set(&[(2, MemberRole::Voter)])), Err(Refusal::VotersOnly));
    assert_eq!(log.state.members, before);
    let change = set(&[(2, MemberRole::Voter), (1, MemberRole::Learner)]);
    assert_eq!(log.from(1, change), Ok(Outcome::RolesSet));
    assert_eq!(log.state.members[&NodeId(2)].role, MemberRole::Voter);
    assert_eq!(log.state.members[&NodeId(1)].role, MemberRole::Learner);
}

#[test]
fn a_token_opens_once_and_only_in_time() {
    let mut log = Log::founded();
    log.mint(1, 9, MemberRole::Learner).unwrap();
    let joined = log.join(9, candidate("r4", MemberRole::Learner, true));
    assert_eq!(joined, Ok(Outcome::Joined { node: NodeId(2) }));
    // The same node asks again: its first answer was lost.
    assert_eq!(log.join(9, candidate("r4", MemberRole::Learner, true)), joined);
    let other = log.join(9, candidate("r6", MemberRole::Learner, true));
    assert_eq!(other, Err(Refusal::TokenUsed { by: NodeId(2) }));
    log.mint(1, 7, MemberRole::Learner).unwrap();
    log.index = 61;
    let late = log.join(7, candidate("r6", MemberRole::Learner, true));
    assert_eq!(late, Err(Refusal::TokenExpired { expired: WallMs(60_000) }));
}

#[test]
fn a_full_board_gives_up_its_oldest_wiped_line_first() {
    let mut log = Log::founded();
    let post = |key: String, text: &str| Decision::Post { key, text: text.into() };
    for number in 0..BOARD_LINES {
        log.from(1, post(format!("line-{number}"), "x")).unwrap();
    }
    let full = Err(Refusal::BoardFull { most: BOARD_LINES });
    assert_eq!(log.from(1, post("one more".into(), "x")), full);
    log.from(1, post("line-7".into(), "")).unwrap();
    log.from(1, post("one more".into(), "x")).unwrap();
    assert!(!log.state.board.contains_key("line-7"));
    assert_eq!(log.state.board.len(), BOARD_LINES);
}

#[test]
fn a_state_reads_back_as_it_was_kept() {
    let mut log = Log::founded();
    log.mint(1, 9, MemberRole::Learner).unwrap();
    log.join(9, candidate("r5", MemberRole::Learner, true)).unwrap();
    log.from(1, Decision::Post { key: "gate".into(), text: "闸门 30%".into() }).unwrap();
    log.from(1, Decision::RemoveMember { node: NodeId(2) }).unwrap();
    assert_eq!(log.state.removed_at, log.index);
    let pairs = log.state.encode_all(&log.answers).unwrap();
    let (state, answers) = State::decode_all(pairs.iter().map(|(k, r)| (k, r))).unwrap();
    assert_eq!((state, answers), (log.state, log.answers));
}

fn with_a_phone() -> Log {
    use crate::directory::{Change, ExtensionKind, ExtensionRecord, Record};
    let mut log = Log::founded();
    let site = crate::directory::Site {
        id: SiteId::new("HQ").unwrap(),
        name_zh: "总部".into(),
        name_en: None,
        prefix: "1".into(),
        class: crate::directory::SiteClass::Headquarters,
        links: vec![],
        nodes: vec![],
    };
    let phone = ExtensionRecord {
        number: Extension::new("1001").unwrap(),
        site: site.id.clone(),
        kind: ExtensionKind::DeskPhone,
        owner: None,
    };
    let changes = [Record::Site(site), Record::Extension(phone)].map(Change::Put).to_vec();
    log.from(1, Decision::EditDirectory { based_on: 0, changes: ChangeSet { changes } }).unwrap();
    log
}

/// Storage writes what was touched, and a node that starts again has nothing else.
#[test]
fn a_plan_whose_sound_changes_is_written_with_its_new_version() {
    use crate::directory::{Change, Record as Kept, read};
    let mut log = Log::founded();
    let demo = read(include_str!("../../../../ops/deploy/demo/directory.toml")).unwrap();
    let changes = ChangeSet { changes: Directory::default().diff(&demo) };
    log.from(1, Decision::EditDirectory { based_on: 0, changes }).unwrap();

    let before = log.state.directory.clone();
    let mut audio = before.audio["aud-red"].clone();
    audio.text.push_str("请勿乘车。");
    let changes = ChangeSet { changes: vec![Change::Put(Kept::Audio(audio))] };
    let proposal = Proposal {
        key: key(77),
        since: 1,
        at: WallMs(5),
        author: Author { node: NodeId(1), person: None },
        decision: Decision::EditDirectory { based_on: 1, changes },
    };
    let applied = log.state.apply(&mut log.answers, log.index + 1, &proposal);
    let now = &log.state.directory;
    assert_eq!(now.plans["P-38-page"].version, 2);
    for at in now.records().map(|record| record.reference()) {
        let written = applied.touched.contains(&RecordKey::Directory(at.clone()));
        assert_eq!(written, now.get(&at) != before.get(&at), "{at}");
    }
}

#[test]
fn a_device_gets_a_secret_only_where_a_number_is() {
    let mut log = with_a_phone();
    let secret = SipSecret { md5: [1; 16], sha256: [2; 32] };
    let set = |number: &str| Decision::Secrets {
        secrets: vec![(Extension::new(number).unwrap(), secret.clone())],
    };
    assert_eq!(log.from(1, set("1001")), Ok(Outcome::Secrets));
    let refused = log.from(1, set("1999")).unwrap_err();
    assert_eq!(refused.code(), "number-unknown");
    assert_eq!(log.state.secrets.len(), 1);
    // Nobody reads a secret in a log.
    assert!(!format!("{:?}", log.state).contains("[1, 1"));
    let (back, _) = State::decode_all(log.state.encode_all(&log.answers).unwrap()).unwrap();
    assert_eq!(back, log.state);
}

#[test]
fn a_full_table_of_sounds_forgets_only_what_nothing_names() {
    let mut log = with_a_phone();
    let rendering = |n: u64| Rendering {
        file: Hash::of(&[&n.to_be_bytes()]),
        bytes: 1,
        ms: 1,
        codecs: vec![],
        by: NodeId(1),
    };
    let of = |n: u64| Hash::of(&[b"of", &n.to_be_bytes()]);
    let all = (0..RENDERINGS as u64).map(|n| (of(n), rendering(n))).collect();
    log.from(1, Decision::Stage { renderings: all }).unwrap();
    assert_eq!(log.state.renderings.len(), RENDERINGS);
    let one_more = vec![(of(1 << 20), rendering(1))];
    log.from(1, Decision::Stage { renderings: one_more }).unwrap();
    assert_eq!(log.state.renderings.len(), 1);
    let (back, _) = State::decode_all(log.state.encode_all(&log.answers).unwrap()).unwrap();
    assert_eq!(back, log.state);
}

/// A password is somebody's of the directory, is kept under its own key, comes
/// back from storage, and never shows in what a log prints.
#[test]
fn a_password_is_kept_for_people_of_the_directory_and_never_printed() {
    use crate::directory::{Change, ChangeSet, Contacts, Person, Record as Kept};
    let mut log = Log::founded();
    let person = PersonId::new("li").unwrap();
    let phc = Phc::new("$argon2id$v=19$m=8,t=1,p=1$c2FsdHNhbHQ$aGFzaA");
    let set = |phc: &Phc| Decision::SetPassword { person: person.clone(), phc: phc.clone() };
    assert!(matches!(log.from(1, set(&phc)), Err(Refusal::PersonUnknown { .. })));

    let li = Person {
        id: person.clone(),
        name: "li".into(),
        roles: vec![],
        rank: 9,
        contacts: Contacts::default(),
    };
    let changes = ChangeSet { changes: vec![Change::Put(Kept::Person(li))] };
    log.from(1, Decision::EditDirectory { based_on: 0, changes }).unwrap();
    assert_eq!(log.from(1, set(&Phc::new("secret"))), Err(Refusal::PasswordForm));
    assert_eq!(log.from(1, set(&phc)), Ok(Outcome::PasswordSet));
    assert_eq!(log.state.passwords.get(&person), Some(&phc));
    assert!(!format!("{:?} {:?}", set(&phc), log.state).contains("aGFzaA"));

    let pairs = log.state.encode_all(&log.answers).unwrap();
    let (again, _) = State::decode_all(pairs).unwrap();
    assert_eq!(again.passwords, log.state.passwords);
}

#[test]
fn a_copy_that_goes_on_with_one_node_has_the_same_hash_until_people_decide() {
    let mut log = Log::founded();
    log.mint(1, 7, MemberRole::Learner).unwrap();
    log.join(7, candidate("r5", MemberRole::Learner, true)).unwrap();
    log.mint(1, 8, MemberRole::Voter).unwrap();
    log.from(1, Decision::Post { key: "gate".into(), text: "30%".into() }).unwrap();
    let mut copy = log.state.clone();
    let only = candidate("hq1", MemberRole::Voter, false);
    let id = copy.go_on_with(only, NodeId(9)).unwrap();
    assert_eq!(id, NodeId(10), "an id that a journal names is taken again");
    assert_eq!(copy.members.keys().collect::<Vec<_>>(), [&id], "an old member is let in");
    assert!(copy.tokens.is_empty(), "an old token lets somebody in");
    assert_eq!(copy.hash(), log.state.hash());
    log.from(1, Decision::Post { key: "gate".into(), text: "35%".into() }).unwrap();
    assert_ne!(copy.hash(), log.state.hash());
}

/// Who follows learns of what people see, once, and of nothing that is secret.
#[test]
fn a_decision_is_told_once_and_a_token_never() {
    let mut log = Log::founded();
    let proposal = |number, decision| Proposal {
        key: key(number),
        since: 1,
        at: WallMs(5),
        author: Author { node: NodeId(1), person: None },
        decision,
    };
    let mut told = |number, decision| {
        log.index += 1;
        let proposal = proposal(number, decision);
        let applied = log.state.apply(&mut log.answers, log.index, &proposal);
        log.state.event(&proposal, &applied)
    };
    let post = || Decision::Post { key: "gate".into(), text: "30%".into() };
    let event = told(77, post()).unwrap();
    assert_eq!(event.revision, 2);
    assert!(matches!(&event.changes[..], [EventKind::Line { key, line: Some(line) }]
        if key == "gate" && line.text == "30%" && line.revision == 1));
    assert_eq!(told(77, post()), None, "asked again, nothing happened");
    let (secret_hash, role) = (Hash([3; 32]), MemberRole::Learner);
    let mint = Decision::MintToken { secret_hash, role, expires: WallMs(60_000) };
    assert_eq!(told(78, mint), None);
    let join = Decision::Join { secret_hash, candidate: candidate("r3", role, false) };
    let joined = told(79, join).unwrap();
    assert!(matches!(&joined.changes[..], [EventKind::Member { node: NodeId(2), .. }]));
    let gone = told(80, Decision::RemoveMember { node: NodeId(2) }).unwrap();
    assert_eq!(gone.changes, [EventKind::MemberGone { node: NodeId(2) }]);
    let refused = told(81, Decision::Post { key: String::new(), text: "x".into() });
    assert_eq!(refused, None);
}

/// Until a person raises the level, everything that is kept and sent can be read by the first
/// release; a state that was raised says so, and an older program names the reason.
#[test]
fn a_state_is_as_old_programs_read_it_until_the_level_is_raised() {
    let versions = |log: &Log| -> BTreeSet<u8> {
        let pairs = log.state.encode_all(&log.answers).unwrap();
        pairs.iter().flat_map(|(key, record)| [key[1], record[1]]).collect()
    };
    let mut log = Log::founded();
    log.from(1, Decision::Post { key: "gate".into(), text: "30 %".into() }).unwrap();
    assert_eq!((log.state.level(), versions(&log)), (1, BTreeSet::from([1])));

    let raised = log.from(1, Decision::RaiseLevel { level: 2 });
    assert_eq!(raised, Ok(Outcome::Level { level: 2 }));
    // It is never lowered.
    assert_eq!(log.from(1, Decision::RaiseLevel { level: 1 }), Ok(Outcome::Level { level: 2 }));
    assert_eq!(versions(&log), BTreeSet::from([1, 2]));
    let (back, _) = State::decode_all(log.state.encode_all(&log.answers).unwrap()).unwrap();
    assert_eq!(back, log.state);
}

/// What a newer program added is left out and named; all else is there to telephone with.
#[test]
fn a_state_of_a_newer_program_is_read_as_far_as_it_is_known() {
    let mut log = Log::founded();
    log.from(1, Decision::Post { key: "gate".into(), text: "30 %".into() }).unwrap();
    let mut pairs = log.state.encode_all(&log.answers).unwrap();
    pairs.push((vec![3, 9, 200], vec![4, 9, 200, 1, 2, 3]));
    let (state, answers, newer) = State::decode_known(pairs.clone()).unwrap();
    assert_eq!((state, answers), (log.state, log.answers));
    assert!(newer.is_some_and(|error| error.is_newer()));
    assert!(State::decode_all(pairs).is_err());
}

#[test]
fn a_level_that_this_program_does_not_know_is_neither_read_nor_written() {
    use crate::codec::{decode, encode};
    use crate::format::NEWEST_LEVEL;

    let raise = |level| Proposal {
        key: key(1),
        since: 0,
        at: WallMs(0),
        author: Author { node: NodeId(1), person: None },
        decision: Decision::RaiseLevel { level },
    };
    assert!(encode(&raise(NEWEST_LEVEL + 1)).unwrap_err().is_newer());
    let mut bytes = encode(&raise(NEWEST_LEVEL)).unwrap();
    assert_eq!(bytes.pop(), Some(NEWEST_LEVEL));
    bytes.push(NEWEST_LEVEL + 1);
    assert!(decode::<Proposal>(&bytes).unwrap_err().is_newer());
}

#[test]
fn only_a_new_cluster_records_by_default() {
    let raised = |mut log: Log, levels: &[u8]| {
        for level in levels {
            log.from(1, Decision::RaiseLevel { level: *level }).unwrap();
        }
        let pairs = log.state.encode_all(&log.answers).unwrap();
        State::decode_all(pairs).unwrap().0.records_by_default
    };
    assert!(raised(Log::founded(), &[3]));
    assert!(!raised(Log::founded(), &[2, 3]), "it was founded at level 2");
    assert!(!raised(with_a_phone(), &[3]), "it was in use at level 1");
}

#[test]
fn the_history_gives_older_directories_back_after_a_restart_and_forgets_the_oldest() {
    let mut log = Log::founded();
    let phc = Phc::new("$argon2id$v=19$m=8,t=1,p=1$c2FsdHNhbHQ$aGFzaA");
    let last = u64::try_from(REVISIONS_MAX).unwrap() + 2;
    for version in 1..=last {
        let wanted =
            format!("[[person]]\nid = \"p{version}\"\nname = \"甲\"\nunit = \"{version}\"");
        let changes = log.state.directory.diff(&crate::directory::read(&wanted).unwrap());
        let (changes, note) = (ChangeSet { changes }, format!("第 {version} 次"));
        log.from(1, Decision::ReviseDirectory { based_on: version - 1, changes, note }).unwrap();
        let person: PersonId = format!("p{version}").parse().unwrap();
        log.from(1, Decision::SetPassword { person, phc: phc.clone() }).unwrap();
    }
    assert_eq!(log.state.passwords.len(), 1, "a password goes with its person");
    let (state, _) = State::decode_all(log.state.encode_all(&log.answers).unwrap()).unwrap();
    assert_eq!(state, log.state);
    for directory in [&state.directory, &log.state.directory] {
        let names = ["p1", "p2"].map(|id| directory.name_of(&id.parse().unwrap()));
        assert_eq!(names, ["p1", "甲"], "a removed person has a name while the history lasts");
    }
    let oldest = state.directory_at(2).unwrap();
    assert_eq!(oldest.people.keys().map(|id| id.as_str()).collect::<Vec<_>>(), ["p2"]);
    assert_eq!(oldest.details(&"p2".parse().unwrap()).unit, "2");
    assert_eq!((state.directory_at(1), state.directory_at(last + 1)), (None, None));
    let (revision, edits) = state.revisions(7).next().unwrap();
    let told: Vec<_> = edits.iter().map(|one| (one.key.id.as_str(), one.after.is_some())).collect();
    assert_eq!((revision.note.as_str(), told), ("第 7 次", vec![("p6", false), ("p7", true)]));
    assert_eq!(state.revisions(u64::MAX).count(), REVISIONS_MAX);
}
