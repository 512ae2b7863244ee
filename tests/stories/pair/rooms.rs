//! Conferences of the pair's site and a second one, which has one node and stands on the same
//! network. What everybody heard is the judge: the tones of those beside them and of those at
//! the other site. It refuses to take a conference for whole before all hear all.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_tests::node::Place;
use weir_tests::people::{Does, Event, People, Person, Talk};

use super::lan::{NODES, OTHER, address};
use super::site::{Pair, node};
use crate::between::{Speaker, all_hear, each_other};
use crate::calls::PATIENCE;
use crate::page;

/// From an order, or a death, until all hear all.
const TOGETHER: Duration = Duration::from_secs(60);
const SITE: &str = r#"
[[site]]
id = "RC"
name_zh = "云石市区域指挥中心"
name_en = "Yunshi regional command"
prefix = "2"
class = "regional"
nodes = ["rc1"]
"#;

/// One conference: where it is opened, its number there and everywhere, two people of the
/// pair's site and two of the other one.
struct Room {
    at_other: bool,
    number: &'static str,
    dialled: &'static str,
    people: [Speaker; 4],
}

const ROOMS: [Room; 3] = [
    Room {
        at_other: false,
        number: "501",
        dialled: "5501",
        people: [
            ("r3.a", "5141", 470),
            ("r3.b", "5142", 610),
            ("rc.a", "2101", 730),
            ("rc.b", "2102", 900),
        ],
    },
    Room {
        at_other: true,
        number: "502",
        dialled: "2502",
        people: [
            ("r3.c", "5143", 1_000),
            ("r3.d", "5144", 1_130),
            ("rc.c", "2103", 1_550),
            ("rc.d", "2104", 1_700),
        ],
    },
    Room {
        at_other: false,
        number: "503",
        dialled: "5503",
        people: [
            ("r3.e", "5145", 340),
            ("r3.f", "5146", 1_920),
            ("rc.e", "2105", 2_050),
            ("rc.f", "2106", 2_500),
        ],
    },
];

/// The longest time in which one did not hear another, for each two, in order.
#[derive(Debug, Default)]
pub(super) struct Silences {
    /// Both at the pair's site.
    pub(super) own: Vec<u64>,
    pub(super) across: Vec<u64>,
    /// Both at the other site, whose node lives.
    pub(super) other: Vec<u64>,
}

/// The participants of conferences that span the pair's site and a second one.
pub(super) struct Rooms(People);

/// The other site's node joins and learns of its telephones; their passwords.
async fn joined(pair: &mut Pair) -> Result<BTreeMap<String, String>> {
    let cluster = &mut pair.site.cluster;
    let new = node(cluster, Place { name: OTHER, site: "RC" }, address(OTHER)?)?;
    let token = cluster.token(NODES[0], "learner", None).await?;
    let new = pair.lan.at(OTHER)?.block_on(async || {
        let mut new = new;
        new.command(&["join", "--token", &token, "--role", "learner"]).await?;
        new.spawn()?;
        Ok(new)
    })?;
    cluster.adopt(new);
    cluster.node(OTHER)?.answers().await?;
    cluster.settled().await?;

    let file = cluster.folder().join("directory.toml");
    let mut text = std::fs::read_to_string(&file)? + SITE;
    let people = ROOMS.iter().flat_map(|room| &room.people[2..]);
    for (_, number, _) in people {
        let words = "site = \"RC\"\nkind = \"desk_phone\"\n";
        text += &format!("\n[[extension]]\nnumber = {number:?}\n{words}");
    }
    std::fs::write(&file, text)?;
    cluster.ask(NODES[0], &["apply", "-f", &file.to_string_lossy()]).await?.ended_with(0)?;
    cluster.directory_everywhere().await?;
    page::staged(cluster, &[NODES[0], NODES[1], OTHER]).await?;
    let made = pair.site.json(&["secret", "make", "--site", "RC"]).await?;
    let text = |one: &Value, name: &str| one[name].as_str().unwrap_or_default().to_owned();
    let made = made.as_array().context("no secrets")?;
    Ok(made.iter().map(|one| (text(one, "number"), text(one, "password"))).collect())
}

impl Rooms {
    /// All hear all.
    pub(super) async fn open(pair: &mut Pair) -> Result<Self> {
        let passwords = joined(pair).await?;
        let other = pair.site.cluster.node(OTHER)?.ports.sip;
        let answers = [Does::Answers { after_ms: 100, stays_ms: None }];
        let mut people = Vec::new();
        for (_, number, hz) in ROOMS.iter().flat_map(|room| room.people) {
            let person = match passwords.get(number) {
                Some(password) => Person::new(number, password, other, &answers),
                None => {
                    let own = pair.site.account(number)?;
                    Person::new(number, &own.password, own.registrar, &answers)
                }
            };
            people.push(person.speaking(hz));
        }
        let folder = pair.site.folder("rooms");
        let start = || People::start(&folder, &people, &[], 11);
        let mut people = pair.lan.devices()?.enter(start)?;
        people.all_registered(PATIENCE).await?;
        for room in &ROOMS {
            let at = if room.at_other { OTHER } else { pair.site.node };
            let numbers = room.people.map(|one| one.1);
            let words = [&["conference", "open", room.number][..], &numbers[..]].concat();
            pair.site.cluster.ask(at, &words).await?.ended_with(0)?;
        }
        let rooms = Self(people);
        rooms.are_whole("all hear all").await?;
        Ok(rooms)
    }

    async fn are_whole(&self, what: &str) -> Result<()> {
        for room in &ROOMS {
            let what = format!("{}: {what}", room.dialled);
            all_hear(&self.0, &what, TOGETHER, &each_other(&room.people)).await?;
        }
        Ok(())
    }

    /// All hear all again, and what they did not hear between two moments of the wall clock.
    pub(super) async fn went_on(&self, from_ms: u64, to_ms: u64) -> Result<Silences> {
        self.are_whole("all hear all after a death").await?;
        let (talks, mut silences) = (self.0.talks()?, Silences::default());
        for room in &ROOMS {
            for (place, (_, number, _)) in room.people.iter().enumerate() {
                let talk: &Talk = talks.get(*number).with_context(|| format!("no {number}"))?;
                for (other, (_, _, hz)) in room.people.iter().enumerate() {
                    let both = match (place < 2, other < 2) {
                        _ if place == other => continue,
                        (true, true) => &mut silences.own,
                        (false, false) => &mut silences.other,
                        _ => &mut silences.across,
                    };
                    both.push(talk.silence_ms(*hz, from_ms, to_ms));
                }
            }
        }
        for all in [&mut silences.own, &mut silences.across, &mut silences.other] {
            all.sort_unstable();
        }
        Ok(silences)
    }

    /// The chair ends them all: everybody was rung once and is hung up on once.
    pub(super) async fn end(self, pair: &mut Pair) -> Result<()> {
        for room in &ROOMS {
            let at = if room.at_other { OTHER } else { pair.site.node };
            let words = ["conference", "end", room.dialled];
            pair.site.cluster.ask(at, &words).await?.ended_with(0)?;
        }
        for (_, number, _) in ROOMS.iter().flat_map(|room| room.people) {
            self.0.over(number, PATIENCE).await?;
        }
        let entries = self.0.entries()?;
        for (_, number, _) in ROOMS.iter().flat_map(|room| room.people) {
            let own = entries.iter().filter(|entry| entry.number == number);
            let [mut rung, mut byes] = [0; 2];
            for entry in own {
                rung += usize::from(matches!(entry.event, Event::Invite(_)));
                byes += usize::from(matches!(entry.event, Event::ByeIn));
            }
            ensure!([rung, byes] == [1, 1], "{number} was rung {rung}, hung up on {byes} times");
        }
        Ok(())
    }
}
