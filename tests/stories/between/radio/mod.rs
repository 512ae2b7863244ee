//! Radios and talk groups. Every member is a `fake-radio` with a voice of its own; what each sent
//! on the air or played in its earpiece is the judge.

mod bearers;
mod bridges;
mod console;
mod floor;
mod group_calls;
mod kit;
mod outages;
mod plans;
mod voices;

use std::collections::BTreeMap;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use weir_fakes::syllables::{Syllable, VOICES};
use weir_tests::radio::{Radio, RadioEvent};
use weir_tests::wait::eventually_every;

use super::basin::people;
use super::outlived::now_ms;
use super::sites::{COMMANDER, HQ, LOOK, PATIENCE, R3, R5, Site, Sites};

/// The group that most stories use.
const GROUP: &str = "1700";
/// A turn has so many syllables: more than there are contours.
const SYLLABLES: usize = 6;
/// Longer than any guard time. An echo or a squelch tail that took the floor shows within it.
const GUARD_PAUSE: &str = "pause 1000";

/// A telephone or a radio.
#[derive(Debug, Clone, Copy)]
struct Member {
    number: &'static str,
    /// The extension as which it registers.
    account: &'static str,
    /// The options that `fake-radio` is started with.
    options: &'static str,
    /// The keys of the member's `[[radio]]` entry; a telephone has none.
    settings: Option<&'static str>,
}

const fn telephone(number: &'static str) -> Member {
    Member { number, account: number, options: "", settings: None }
}

const fn radio(number: &'static str, options: &'static str, settings: &'static str) -> Member {
    Member { number, account: number, options, settings: Some(settings) }
}

/// These gateways hang for 400 ms before their squelch tail, which the guard time has to cover.
const fn rtp_radio(number: &'static str) -> Member {
    radio(number, "--keying rtp --receive rtp", "")
}

const fn short_wave(number: &'static str) -> Member {
    radio(
        number,
        "--keying rtp",
        "kind = \"short_wave\"\nreceive_detection = \"level\"\nguard_ms = 800",
    )
}

const SATELLITE: Member = Member {
    number: "5192",
    account: "5290",
    options: "--satellite",
    settings: Some(
        "kind = \"satellite\"\nreceive_detection = \"level\"\nthrough = \"5290\"\ndial \
         = \"17400000001\"\n\
         fen_per_minute = 160",
    ),
};

impl Member {
    const fn with(self, options: &'static str) -> Self {
        Self { options, ..self }
    }

    /// What it adds to a directory that has the telephones of [`people`].
    fn records(&self, known: &str) -> Result<String> {
        let Self { number, account, .. } = self;
        let site = [HQ, R3, R5].into_iter().find(|site| account.starts_with(site.prefix));
        let (site, mut text) = (site.context("no site")?.id, String::new());
        if !known.contains(&format!("number = {account:?}")) {
            let kind = if self.settings.is_some() { "gateway" } else { "desk_phone" };
            text += &format!("[[extension]]\nnumber = {account:?}\nsite = {site:?}\n");
            text += &format!("kind = {kind:?}\n");
        }
        if let Some(settings) = self.settings {
            text +=
                &format!("[[radio]]\nnumber = {number:?}\nname = \"电台{number}\"\n{settings}\n");
        }
        Ok(text)
    }
}

/// A `[[talk_group]]`, with `more` keys.
fn group(number: &str, sites: &[Site], members: &[Member], more: &str) -> String {
    let sites: Vec<_> = sites.iter().map(|site| site.id).collect();
    let members: Vec<_> = members.iter().map(|member| member.number).collect();
    format!(
        "\n[[talk_group]]\nnumber = {number:?}\nname = \"巡堤{number}\"\nsites = {sites:?}\n\
         members = {members:?}\n{more}\n"
    )
}

struct Device {
    radio: Radio,
    voice: u8,
    is_radio: bool,
    /// A satellite telephone has none, and gets silence between turns as telephones do.
    has_transmitter: bool,
    /// All that it should have heard since [`Net::since_ms`].
    expected: Vec<Syllable>,
}

/// Sites with their members.
struct Net {
    sites: Sites,
    devices: BTreeMap<&'static str, Device>,
    since_ms: u64,
}

impl Net {
    /// All members are registered, but for those that are offline.
    async fn open(sites: &[Site], members: &[Member], more: &str) -> Result<Self> {
        let mut directory = people()? + more + "\n";
        let known = people()?;
        for member in members {
            directory += &member.records(&known)?;
        }
        let sites = Sites::open(sites, &directory).await?;
        let mut net = Self { sites, devices: BTreeMap::new(), since_ms: 0 };
        for member in members {
            let account = net.sites.account(member.account)?;
            net.start(member, &account)?;
        }
        for member in members.iter().filter(|member| !member.options.contains("--offline")) {
            net.has(member.number, 0, &RadioEvent::Registered).await?;
        }
        Ok(net)
    }

    fn start(&mut self, member: &Member, account: &weir_tests::phones::Account) -> Result<()> {
        // Neighbours in a story get voices that are far apart.
        let voice = u8::try_from(self.devices.len() * 3)? % VOICES;
        let options = format!("{} --voice {voice}", member.options);
        let radio = Radio::start(self.sites.cluster.folder(), account, &options)?;
        let (is_radio, has_transmitter) = (member.settings.is_some(), options.contains("--keying"));
        let device = Device { radio, voice, is_radio, has_transmitter, expected: Vec::new() };
        self.devices.insert(member.number, device);
        Ok(())
    }

    fn device(&self, number: &str) -> Result<&Device> {
        self.devices.get(number).with_context(|| format!("the story has no {number}"))
    }

    fn radio(&self, number: &str) -> Result<&Radio> {
        Ok(&self.device(number)?.radio)
    }

    async fn perform(&self, number: &str, commands: &str) -> Result<()> {
        self.radio(number)?.perform(commands, PATIENCE).await
    }

    async fn has(&self, number: &str, since_ms: u64, event: &RadioEvent) -> Result<()> {
        let what = format!("has {event:?}");
        self.radio(number)?.until(since_ms, &what, PATIENCE, |all| all.contains(event)).await
    }

    /// Waits until a telephone was played tones of about these pitches, in this order.
    async fn hears_tones(&self, number: &str, since_ms: u64, wanted_hz: &[u32]) -> Result<()> {
        let fits = |events: &[RadioEvent]| {
            let is_wanted =
                |run: &[u32]| run.iter().zip(wanted_hz).all(|(a, b)| a.abs_diff(*b) < 20);
            tones(events).windows(wanted_hz.len()).any(is_wanted)
        };
        self.radio(number)?
            .until(since_ms, &format!("hears {wanted_hz:?} Hz"), PATIENCE, fits)
            .await
    }

    /// Waits until the last syllables that each listener has heard since then are this speaker's.
    async fn follow(&self, speaker: &str, listeners: &[&str], since_ms: u64) -> Result<()> {
        let voice = self.device(speaker)?.voice;
        let fits = |events: &[RadioEvent]| {
            let heard = syllables(events);
            heard.last_chunk::<4>().is_some_and(|last| last.iter().all(|one| one.voice == voice))
        };
        for listener in listeners {
            let what = format!("hears {speaker}, voice {voice}");
            self.radio(listener)?.until(since_ms, &what, PATIENCE, fits).await?;
        }
        Ok(())
    }

    async fn dial(&self, numbers: &[&str], dialled: &str) -> Result<()> {
        let since_ms = now_ms()?;
        for number in numbers {
            self.radio(number)?.send(&format!("dial {dialled}"))?;
            self.has(number, since_ms, &RadioEvent::Connected).await?;
        }
        Ok(())
    }

    /// An order of the commander. `line` is a command whose words have no blanks.
    async fn order(&mut self, site: &Site, line: &str) -> Result<Value> {
        let words: Vec<&str> = line.split(' ').chain(["--as", COMMANDER]).collect();
        self.sites.json(site.node, &words).await
    }

    /// Waits until what a command shows fits.
    async fn shows(
        &mut self,
        site: &Site,
        line: &str,
        fits: impl Fn(&Value) -> bool,
    ) -> Result<Value> {
        let words: Vec<&str> = line.split(' ').collect();
        eventually_every(LOOK, &format!("`{line}` at {} fits", site.id), PATIENCE, async || {
            let shown = self.sites.json(site.node, &words).await?;
            ensure!(fits(&shown), "{shown}");
            Ok(shown)
        })
        .await
    }

    /// Waits until headquarters shows these members as listening to a group.
    async fn listen(&mut self, group: &str, numbers: &[&str]) -> Result<Value> {
        let all_listen = |shown: &Value| {
            numbers.iter().all(|number| row(&shown["members"], number)["state"] == "listening")
        };
        self.shows(&HQ, &format!("talk show {group}"), all_listen).await
    }

    /// How many records of a kind a site has written in its journal.
    async fn records(&mut self, site: &Site, kind: &str) -> Result<usize> {
        let facts = self.sites.json(site.node, &["journal", "tail", "--limit", "500"]).await?;
        let fits =
            |fact: &&Value| fact["site"] == site.id && fact["body"]["Record"]["kind"] == kind;
        Ok(list(&facts).iter().filter(fits).count())
    }

    /// From now on, what is heard is judged afresh.
    fn forget(&mut self) -> Result<()> {
        self.devices.values_mut().for_each(|device| device.expected.clear());
        self.since_ms = now_ms()?;
        Ok(())
    }

    /// A whole turn: a telephone asks by key and speaks without waiting for the tone.
    async fn turn(&mut self, speaker: &str, members: &[&str]) -> Result<()> {
        let commands = match self.device(speaker)?.is_radio {
            true => format!("say {SYLLABLES}"),
            false => format!("key *, pause 100, say {SYLLABLES}, key #"),
        };
        self.turn_by(speaker, &commands, members).await
    }

    /// The other `members` hear every syllable of it, and nobody hears anything else.
    async fn turn_by(&mut self, speaker: &str, commands: &str, members: &[&str]) -> Result<()> {
        self.perform(speaker, &format!("{GUARD_PAUSE}, {commands}")).await?;
        let voice = self.device(speaker)?.voice;
        for (number, device) in &mut self.devices {
            if *number != speaker && members.contains(number) {
                device.expected.extend((0..SYLLABLES).map(|index| Syllable::nth(voice, index)));
            }
        }
        self.all_have_heard().await.with_context(|| format!("in the turn of {speaker}"))?;
        self.is_quiet().await.with_context(|| format!("after the turn of {speaker}"))
    }

    async fn all_have_heard(&self) -> Result<()> {
        eventually_every(LOOK, "all have heard what was said", PATIENCE, async || {
            let mut wrong = Vec::new();
            for (number, device) in &self.devices {
                let heard = syllables(&device.radio.events(self.since_ms)?);
                if heard != device.expected {
                    let (heard, expected) = (spelled(&heard), spelled(&device.expected));
                    wrong.push(format!("{number} heard [{heard}], not [{expected}]"));
                }
            }
            ensure!(wrong.is_empty(), "{}", wrong.join("\n"));
            Ok(())
        })
        .await
    }

    /// Waits until no node shows a speaker, and no radio is keyed or gets packets.
    async fn is_quiet(&self) -> Result<()> {
        eventually_every(LOOK, "the floor is free", PATIENCE, async || {
            for node in self.sites.cluster.nodes().iter().filter(|node| node.runs()) {
                let shown: Value =
                    serde_json::from_str(&node.api().plain("/api/v1/talk").await?.1)?;
                let is_free = |group: &Value| group["floor"]["speaker"].is_null();
                ensure!(list(&shown["groups"]).iter().all(is_free), "{}: {shown}", node.name);
            }
            for (number, device) in self.devices.iter().filter(|(_, device)| device.has_transmitter)
            {
                let (mut is_keyed, mut has_flow) = (false, false);
                for event in device.radio.events(0)? {
                    match event {
                        RadioEvent::Keyed | RadioEvent::Unkeyed => {
                            is_keyed = event == RadioEvent::Keyed
                        }
                        RadioEvent::FlowBegan => has_flow = true,
                        RadioEvent::FlowEnded { .. } => has_flow = false,
                        _ => {}
                    }
                }
                ensure!(!is_keyed && !has_flow, "{number}: keyed {is_keyed}, packets {has_flow}");
            }
            Ok(())
        })
        .await
    }

    /// Nothing more is heard, and no radio was sent packets that carried no speech.
    async fn nothing_between_turns(&self) -> Result<()> {
        let any = self.devices.keys().next().context("no members")?;
        self.perform(any, &format!("{GUARD_PAUSE}, {GUARD_PAUSE}")).await?;
        self.is_quiet().await?;
        self.all_have_heard().await?;
        for (number, device) in self.devices.iter().filter(|(_, device)| device.has_transmitter) {
            let events = device.radio.events(self.since_ms)?;
            let mut flows = events.split(|event| *event == RadioEvent::FlowBegan).skip(1);
            let is_empty = flows.any(|flow| syllables(flow).is_empty());
            ensure!(!is_empty, "{number} was sent packets between turns: {events:?}");
        }
        Ok(())
    }
}

fn numbers(members: &[Member]) -> Vec<&'static str> {
    members.iter().map(|member| member.number).collect()
}

fn syllables(events: &[RadioEvent]) -> Vec<Syllable> {
    let syllable = |event: &RadioEvent| match *event {
        RadioEvent::Syllable { voice, contour } => Some(Syllable { voice, contour }),
        _ => None,
    };
    events.iter().filter_map(syllable).collect()
}

fn tones(events: &[RadioEvent]) -> Vec<u32> {
    let hz = |event: &RadioEvent| match event {
        RadioEvent::Tone { hz, .. } => Some(*hz),
        _ => None,
    };
    events.iter().filter_map(hz).collect()
}

/// A letter for the voice and a digit for the contour: `a0 a1 d0`.
fn spelled(syllables: &[Syllable]) -> String {
    let spell = |one: &Syllable| format!("{}{}", char::from(b'a' + one.voice), one.contour);
    syllables.iter().map(spell).collect::<Vec<_>>().join(" ")
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

/// The element that has this number, or null.
fn row<'a>(rows: &'a Value, number: &str) -> &'a Value {
    list(rows).iter().find(|row| row["number"] == number).unwrap_or(&Value::Null)
}

fn text(value: &Value) -> Result<String> {
    Ok(value.as_str().with_context(|| format!("{value} is no text"))?.to_owned())
}
