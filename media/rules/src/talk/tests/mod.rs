//! Sites in virtual time, with links that delay and can be cut. Every frame that somebody says is
//! unlike any other, so what a terminal is sent shows whose words they are, and which.

mod cuts;
mod floors;
mod radios;
mod sounds;

use std::collections::{BTreeMap, BTreeSet, VecDeque};

use weir_model::codec;

use super::*;

const GROUP: &str = "1700";
const TURN_MAX_MS: u64 = 20_000;

fn site(name: &str) -> SiteId {
    name.parse().unwrap()
}

#[derive(Debug, Clone, Copy, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "nearly all of them are sound")]
enum Heard {
    Nothing,
    Sound(VoiceFrame),
    Key(char),
}

#[derive(Default)]
struct FakeIo {
    mouths: BTreeMap<TerminalId, VecDeque<VoiceFrame>>,
    /// These send silence while they have nothing to say, as most telephones do.
    streaming: BTreeSet<TerminalId>,
    keys: BTreeMap<TerminalId, Vec<char>>,
    ears: BTreeMap<TerminalId, Vec<Heard>>,
    links: BTreeMap<(String, SiteId), VecDeque<VoiceFrame>>,
    leaving: Vec<(String, SiteId, VoiceFrame)>,
    recorded: Vec<(ConversationId, VoiceFrame)>,
}

impl TalkIo for FakeIo {
    fn receive(
        &mut self,
        terminal: TerminalId,
        wants_sound: bool,
        keys: &mut Vec<char>,
    ) -> Option<VoiceFrame> {
        keys.extend(self.keys.remove(&terminal).unwrap_or_default());
        let said = self.mouths.get_mut(&terminal).and_then(VecDeque::pop_front);
        let silence = self.streaming.contains(&terminal).then_some(SILENCE);
        said.or(silence).filter(|_| wants_sound || !keys.is_empty())
    }

    fn send(&mut self, terminal: TerminalId, output: TalkOutput<'_>) {
        self.ears.entry(terminal).or_default().push(match output {
            TalkOutput::Nothing => Heard::Nothing,
            TalkOutput::Sound(frame) => Heard::Sound(*frame),
            TalkOutput::Key { digit, .. } => Heard::Key(digit),
        });
    }

    fn record(&mut self, _: &str, _: &str, talk: ConversationId, frame: &VoiceFrame) {
        self.recorded.push((talk, *frame));
    }

    fn open_link(&mut self, group: &str, site: &SiteId) -> Option<u16> {
        self.links.entry((group.to_owned(), site.clone())).or_default();
        Some(1)
    }

    fn connect_link(&mut self, group: &str, site: &SiteId, _: u16) {
        self.open_link(group, site);
    }

    fn close_link(&mut self, group: &str, site: &SiteId) {
        self.links.remove(&(group.to_owned(), site.clone()));
    }

    fn receive_link(&mut self, group: &str, site: &SiteId) -> Option<VoiceFrame> {
        self.links.get_mut(&(group.to_owned(), site.clone()))?.pop_front()
    }

    fn send_link(&mut self, group: &str, site: &SiteId, frame: &VoiceFrame) {
        self.leaving.push((group.to_owned(), site.clone(), *frame));
    }
}

#[expect(clippy::large_enum_variant, reason = "nearly all of them are voice")]
enum Packet {
    Message { bytes: Vec<u8>, is_reply: bool },
    Voice(String, VoiceFrame),
}

struct Network {
    now_ms: u64,
    delay_ms: u64,
    sites: BTreeMap<SiteId, (TalkSite, FakeIo)>,
    /// These reach nobody.
    cut: BTreeSet<SiteId>,
    on_the_way: VecDeque<(u64, SiteId, SiteId, Packet)>,
    homes: BTreeMap<u64, SiteId>,
    /// Who said a frame, and the how-manyth of his words it was.
    words: BTreeMap<VoiceFrame, (u64, usize)>,
    events: Vec<TalkEvent>,
    voice_packets: usize,
}

fn member(group: &str, priority: u8) -> Membership {
    Membership { group: group.into(), priority, volume_percent: 100, is_by_voice: false }
}

impl Network {
    /// The sites grant the floor in this order.
    fn new(names: &[&str], delay_ms: u64) -> Self {
        let order: Vec<SiteId> = names.iter().map(|name| site(name)).collect();
        let setup = GroupSetup { sites: order.clone(), turn_max_ms: TURN_MAX_MS, priority_min: 0 };
        let start = |(nth, name): (u64, &SiteId)| {
            let mut talk = TalkSite::new(name.clone(), nth << 40);
            talk.set_groups([GROUP, "1701"].map(|group| (group.into(), setup.clone())).into());
            talk.set_reach(order.iter().filter(|other| *other != name).cloned().collect());
            (name.clone(), (talk, FakeIo::default()))
        };
        Self {
            now_ms: 100_000,
            delay_ms,
            sites: (1..).zip(&order).map(start).collect(),
            cut: BTreeSet::new(),
            on_the_way: VecDeque::new(),
            homes: BTreeMap::new(),
            words: BTreeMap::new(),
            events: Vec::new(),
            voice_packets: 0,
        }
    }

    fn home(&mut self, who: u64) -> &mut (TalkSite, FakeIo) {
        self.sites.get_mut(&self.homes[&who]).unwrap()
    }

    fn connect(&mut self, at: &str, who: u64, kind: TerminalKind, groups: Vec<Membership>) {
        self.homes.insert(who, site(at));
        let (now_ms, number) = (self.now_ms, who.to_string());
        self.home(who).0.set_terminal(now_ms, TerminalId(who), &number, kind, groups);
    }

    fn telephone(&mut self, at: &str, who: u64, priority: u8) {
        self.connect(at, who, TerminalKind::Telephone, vec![member(GROUP, priority)]);
        self.home(who).1.streaming.insert(TerminalId(who));
    }

    /// From now on it sends packets only while it speaks.
    fn suppress_silence(&mut self, who: u64) {
        self.home(who).1.streaming.remove(&TerminalId(who));
    }

    fn radio(&mut self, at: &str, who: u64, radio: Radio) {
        let into = Membership { is_by_voice: true, ..member(GROUP, 3) };
        self.connect(at, who, TerminalKind::Radio(radio.into()), vec![into]);
    }

    fn press(&mut self, who: u64, keys: &str) {
        self.home(who).1.keys.entry(TerminalId(who)).or_default().extend(keys.chars());
    }

    fn play(&mut self, who: u64, frames: Vec<VoiceFrame>) {
        self.home(who).1.mouths.entry(TerminalId(who)).or_default().extend(frames);
    }

    /// Returns the words, as [`Self::heard_by`] names them.
    fn say(&mut self, who: u64, ms: u32) -> Vec<(u64, usize)> {
        self.say_over(who, sounds::speech(ms), Vec::new())
    }

    fn say_over(
        &mut self,
        who: u64,
        mut frames: Vec<VoiceFrame>,
        noise: Vec<VoiceFrame>,
    ) -> Vec<(u64, usize)> {
        let mut said = Vec::new();
        for (at, frame) in frames.iter_mut().enumerate() {
            let is_word = *frame != SILENCE;
            for (sample, noise) in frame.iter_mut().zip(noise.get(at).unwrap_or(&SILENCE)) {
                *sample += noise;
            }
            if is_word {
                let nth = self.words.len();
                frame[..2].copy_from_slice(&[(nth % 200) as i16, (nth / 200) as i16]);
                self.words.insert(*frame, (who, nth));
                said.push((who, nth));
            }
        }
        self.play(who, frames);
        said
    }

    /// All that it was sent since it was last asked.
    fn sent_to(&mut self, who: u64) -> Vec<Heard> {
        self.home(who).1.ears.remove(&TerminalId(who)).unwrap_or_default()
    }

    fn words_in(&self, sent: &[Heard]) -> Vec<(u64, usize)> {
        let word = |heard: &Heard| match heard {
            Heard::Sound(frame) => self.words.get(frame).copied(),
            Heard::Nothing | Heard::Key(_) => None,
        };
        sent.iter().filter_map(word).collect()
    }

    fn heard_by(&mut self, who: u64) -> Vec<(u64, usize)> {
        let sent = self.sent_to(who);
        self.words_in(&sent)
    }

    fn speaker_at(&self, name: &str) -> Option<u64> {
        let floor = self.sites[&site(name)].0.floors().into_iter().next()?;
        floor.speaker.map(|(request, _)| request.number.parse().unwrap())
    }

    fn turns(&self) -> Vec<(u64, BurstEnd)> {
        let turn = |event: &TalkEvent| match event {
            TalkEvent::Burst(turn) => Some((turn.speaker.parse().unwrap(), turn.end)),
            _ => None,
        };
        self.events.iter().filter_map(turn).collect()
    }

    fn post(&mut self, from: &SiteId, to: SiteId, packet: Packet) {
        self.on_the_way.push_back((self.now_ms + self.delay_ms, from.clone(), to, packet));
    }

    fn deliver(&mut self, from: SiteId, to: &SiteId, packet: Packet) {
        if self.cut.contains(&from) || self.cut.contains(to) {
            return;
        }
        let (talk, io) = self.sites.get_mut(to).unwrap();
        match packet {
            Packet::Voice(group, frame) => {
                self.voice_packets += 1;
                io.links.entry((group, from)).and_modify(|link| link.push_back(frame));
            }
            Packet::Message { bytes, is_reply } => {
                talk.handle_message(self.now_ms, &from, &codec::decode(&bytes).unwrap(), io);
                if !is_reply {
                    let bytes = codec::encode(&talk.reply(self.now_ms, &from, io)).unwrap();
                    self.post(to, from, Packet::Message { bytes, is_reply: true });
                }
            }
        }
    }

    fn run(&mut self, ms: u32) {
        for _ in 0..ticks(ms) {
            self.now_ms += TICK_MS;
            while self.on_the_way.front().is_some_and(|(due_ms, ..)| *due_ms <= self.now_ms) {
                let (_, from, to, packet) = self.on_the_way.pop_front().unwrap();
                self.deliver(from, &to, packet);
            }
            for name in self.sites.keys().cloned().collect::<Vec<_>>() {
                let (talk, io) = self.sites.get_mut(&name).unwrap();
                talk.tick(self.now_ms, io);
                let (events, voice) = (talk.take_events(), std::mem::take(&mut io.leaving));
                for event in events {
                    let TalkEvent::Send(to, message) = event else {
                        self.events.push(event);
                        continue;
                    };
                    let bytes = codec::encode(&message).unwrap();
                    self.post(&name, to, Packet::Message { bytes, is_reply: false });
                }
                for (group, to, frame) in voice {
                    self.post(&name, to, Packet::Voice(group, frame));
                }
            }
        }
    }

    /// A whole turn at a telephone's key.
    fn talk(&mut self, who: u64, ms: u32) -> Vec<(u64, usize)> {
        self.press(who, "*");
        let said = self.say(who, ms);
        self.run(ms);
        self.press(who, "#");
        said
    }
}
