//! Stories of calls between two sites: two bridges, two ends, two telephones and
//! a stream that does what the story wants.

mod bytes;
mod codecs;
mod hands;
mod random;
mod stories;
mod streams;
mod words;

use core::net::SocketAddr;
use std::collections::VecDeque;

use weir_model::id::SiteId;

use super::*;
use crate::call::{
    self, Addresses, Bridge, CallEndReason, CallLimits, CallRecord, CallSide, Dial, Group, Ids,
    LegId, NotPlaced, Route,
};
use crate::sip::reason::Reason;
use crate::sip::sdp;
use crate::sip::sdp::Direction;

pub(super) const S: u64 = 1_000;
pub(super) const SAME: Path = Path { same: true, wide: true };
pub(super) const THIN: Path = Path { same: false, wide: false };
const KEY: CallKey = CallKey([7; 16]);

pub(super) fn at(address: &str) -> SocketAddr {
    address.parse().unwrap()
}

pub(super) fn said(host: u8, formats: &str, direction: &str) -> String {
    format!(
        "v=0\r\no=- {host} 1 IN IP4 10.0.0.{host}\r\ns=-\r\nc=IN IP4 10.0.0.{host}\r\nt=0 0\r\n\
         m=audio 4000 RTP/AVP {formats}\r\na=rtpmap:101 telephone-event/8000\r\n\
         a=rtpmap:111 opus/48000/2\r\na=ptime:20\r\na={direction}\r\n"
    )
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Hook {
    On,
    Rings,
    Talks,
    Refused(u16),
    Over,
}

/// A telephone that answers what it is asked.
#[derive(Debug)]
pub(super) struct Phone {
    pub(super) host: u8,
    pub(super) formats: &'static str,
    pub(super) hook: Hook,
    /// The newest description that it was told.
    pub(super) told: String,
    pub(super) early: bool,
    pub(super) keys: Vec<Vec<u8>>,
    pub(super) declined: Vec<u16>,
    /// Refuses every change.
    pub(super) stubborn: bool,
}

impl Phone {
    fn new(host: u8) -> Self {
        Self {
            host,
            formats: "8 0 101",
            hook: Hook::On,
            told: String::new(),
            early: false,
            keys: Vec::new(),
            declined: Vec::new(),
            stubborn: false,
        }
    }

    pub(super) fn says(&self, direction: &str) -> String {
        said(self.host, self.formats, direction)
    }

    pub(super) fn heard(&self) -> sdp::Audio {
        sdp::read(&self.told).unwrap().audio
    }

    pub(super) fn is_out(&self) -> bool {
        matches!(self.hook, Hook::On | Hook::Over | Hook::Refused(_))
    }
}

/// A site: a bridge between its telephone and its end.
#[derive(Debug)]
pub(super) struct Site {
    pub(super) bridge: Option<Bridge>,
    pub(super) far: Option<RemoteLeg>,
    pub(super) phone: Phone,
    pub(super) records: Vec<CallRecord>,
    pub(super) over: bool,
    pub(super) told: Vec<RemoteLegEvent>,
    pub(super) joins: Vec<(u16, Telephone, SocketAddr)>,
    path: Path,
}

impl Site {
    fn new(host: u8) -> Self {
        Self {
            bridge: None,
            far: None,
            phone: Phone::new(host),
            records: Vec::new(),
            over: false,
            told: Vec::new(),
            joins: Vec::new(),
            path: SAME,
        }
    }

    pub(super) fn why(&self) -> Option<CallEndReason> {
        match self.records.last() {
            Some(CallRecord::Ended { why, .. }) => Some(*why),
            _ => None,
        }
    }
}

/// A dials, B is called.
pub(super) const A: usize = 0;
pub(super) const B: usize = 1;

#[derive(Debug)]
enum Post {
    Frame(Vec<u8>),
    First(Vec<u8>),
    Opened,
    NotOpened,
    Lost,
}

#[derive(Debug)]
struct Letter {
    at_ms: u64,
    to: usize,
    /// The stream that carries it.
    stream: u32,
    post: Post,
}

#[derive(Debug)]
pub(super) struct World {
    pub(super) now_ms: u64,
    pub(super) sites: [Site; 2],
    letters: VecDeque<Letter>,
    /// The newest stream, and the one that each end believes in.
    streams: u32,
    pub(super) ends: [Option<u32>; 2],
    /// A new stream may be opened.
    pub(super) reach: bool,
    pub(super) delay_ms: u64,
    /// B's end is told twice of everything.
    pub(super) twice: bool,
    /// B lets nobody in.
    pub(super) closed: bool,
    pub(super) opens: u32,
}

fn far_leg(site: usize) -> CallSide {
    if site == A { CallSide::Callee(LegId(1)) } else { CallSide::Caller }
}

fn phone_leg(site: usize) -> CallSide {
    if site == A { CallSide::Caller } else { CallSide::Callee(LegId(1)) }
}

fn route(number: &str, at: Option<&str>) -> Route {
    let at = at.map(|site| SiteId::new(site).unwrap());
    let numbers = vec![Dial { number: number.into(), dial: None, at }];
    Route { groups: vec![Group::new(numbers, 60 * S)], emergency: false }
}

fn bridge(site: usize, offer: &str, now_ms: u64) -> Bridge {
    let addresses = match site {
        A => Addresses { a: at("203.0.113.1:30000"), b: at("203.0.113.1:30002") },
        _ => Addresses { a: at("203.0.113.2:30000"), b: at("203.0.113.2:30002") },
    };
    let route = if site == A { route("5402", Some("R4")) } else { route("5402", None) };
    let limits = CallLimits { change_ms: 15 * S, ..CallLimits::default() };
    Bridge::new(route, offer.into(), addresses, Ids { a: 1, b: 2 }, limits, now_ms)
}

impl World {
    pub(super) fn new() -> Self {
        Self {
            now_ms: 1_000,
            sites: [Site::new(1), Site::new(2)],
            letters: VecDeque::new(),
            streams: 0,
            ends: [None, None],
            reach: true,
            delay_ms: 20,
            twice: false,
            closed: false,
            opens: 0,
        }
    }

    pub(super) fn paths(mut self, path: Path) -> Self {
        self.sites.iter_mut().for_each(|site| site.path = path);
        self
    }

    /// A's telephone dials B's.
    pub(super) fn dial(&mut self) {
        let offer = self.sites[A].phone.says("sendrecv");
        self.sites[A].phone.hook = Hook::Rings;
        self.sites[A].bridge = Some(bridge(A, &offer, self.now_ms));
        self.input(A, call::CallInput::Begin);
    }

    pub(super) fn talking() -> Self {
        let mut world = Self::new();
        world.dial();
        world.wait(S);
        world.picks_up();
        world.wait(S);
        assert_eq!(world.hooks(), [Hook::Talks, Hook::Talks]);
        world
    }

    pub(super) fn hooks(&self) -> [Hook; 2] {
        [self.sites[A].phone.hook, self.sites[B].phone.hook]
    }

    pub(super) fn whys(&self) -> [Option<CallEndReason>; 2] {
        [self.sites[A].why(), self.sites[B].why()]
    }

    pub(super) fn hear(&mut self, site: usize, event: call::LegEvent) {
        self.input(site, call::CallInput::Leg { leg: phone_leg(site), event });
    }

    pub(super) fn rings(&mut self) {
        self.hear(B, call::LegEvent::Ringing { code: 180, sdp: String::new() });
    }

    pub(super) fn picks_up(&mut self) {
        let sdp = self.sites[B].phone.says("sendrecv");
        self.sites[B].phone.hook = Hook::Talks;
        self.hear(B, call::LegEvent::Answered { sdp });
    }

    pub(super) fn refuses(&mut self, code: u16) {
        self.sites[B].phone.hook = Hook::Over;
        self.hear(B, call::LegEvent::Refused { code });
    }

    pub(super) fn hangs_up(&mut self, site: usize) {
        self.sites[site].phone.hook = Hook::Over;
        self.hear(site, call::LegEvent::Ended);
    }

    pub(super) fn changes(&mut self, site: usize, direction: &str) {
        let sdp = self.sites[site].phone.says(direction);
        self.hear(site, call::LegEvent::Reinvite { sdp });
    }

    pub(super) fn input(&mut self, site: usize, input: call::CallInput) {
        let Some(bridge) = self.sites[site].bridge.as_mut() else { return };
        for output in bridge.step(self.now_ms, input) {
            self.carry_out(site, output);
        }
    }

    fn deed(&mut self, site: usize, deed: RemoteLegCommand) {
        self.far(site, RemoteLegInput::Command(deed));
    }

    pub(super) fn far(&mut self, site: usize, input: RemoteLegInput) {
        let Some(far) = self.sites[site].far.as_mut() else { return };
        for output in far.step(self.now_ms, input) {
            self.far_says(site, output);
        }
    }

    fn carry_out(&mut self, site: usize, output: call::CallOutput) {
        use call::CallOutput;
        let to_phone = |leg: CallSide| leg == phone_leg(site);
        match output {
            CallOutput::Dial { id, offer, ring_ms, .. } => self.place(site, id, offer, ring_ms),
            CallOutput::Ring { sdp, .. } if site == A => {
                self.sites[A].phone.early |= sdp.is_some();
                self.sites[A].phone.told = sdp.unwrap_or_default();
            }
            CallOutput::Ring { code, sdp } => self.deed(B, RemoteLegCommand::Ring { code, sdp }),
            CallOutput::Answer { sdp } if site == A => {
                (self.sites[A].phone.hook, self.sites[A].phone.told) = (Hook::Talks, sdp);
                self.hear(A, call::LegEvent::Acked { sdp: String::new() });
            }
            CallOutput::Answer { sdp } => self.deed(B, RemoteLegCommand::Answer { sdp }),
            CallOutput::Refuse { code, .. } if site == A => {
                self.sites[A].phone.hook = Hook::Refused(code);
            }
            CallOutput::RefuseMedia { leg, error } if to_phone(leg) => {
                self.sites[site].phone.hook = Hook::Refused(error.code());
            }
            CallOutput::RefuseMedia { error, .. } => {
                self.deed(
                    site,
                    RemoteLegCommand::Refuse { code: error.code(), reason: error.to_string() },
                );
            }
            CallOutput::Refuse { code, reason: words } => {
                self.deed(B, RemoteLegCommand::Refuse { code, reason: words.into() });
            }
            CallOutput::Reinvite { leg, sdp } if to_phone(leg) => self.phone_changes(site, sdp),
            CallOutput::Reinvite { sdp, .. } => self.deed(site, RemoteLegCommand::Reinvite { sdp }),
            CallOutput::AcceptReinvite { leg, sdp } if to_phone(leg) => {
                self.sites[site].phone.told = sdp
            }
            CallOutput::AcceptReinvite { sdp, .. } => {
                self.deed(site, RemoteLegCommand::AcceptReinvite { sdp })
            }
            CallOutput::RejectReinvite { leg, code } if to_phone(leg) => {
                self.sites[site].phone.declined.push(code);
            }
            CallOutput::RejectReinvite { code, .. } => {
                self.deed(site, RemoteLegCommand::Refuse { code, reason: String::new() });
            }
            CallOutput::Info { leg, body, .. } if to_phone(leg) => {
                self.sites[site].phone.keys.push(body);
            }
            CallOutput::Info { content_type, body, .. } => {
                self.deed(site, RemoteLegCommand::Info { content_type, body })
            }
            CallOutput::HangUp { leg, .. } if to_phone(leg) => {
                self.sites[site].phone.hook = Hook::Over
            }
            CallOutput::HangUp { reason, .. } => {
                self.deed(site, RemoteLegCommand::HangUp { reason })
            }
            CallOutput::Record(record) => self.sites[site].records.push(record),
            CallOutput::Over => self.sites[site].over = true,
            // Nobody takes calls here that ring elsewhere.
            CallOutput::SetTarget { .. } | CallOutput::AnswerPickup { .. } => {}
        }
    }

    fn place(&mut self, site: usize, dial: call::DialId, offer: String, ring_ms: u64) {
        if site == B {
            self.sites[B].phone.hook = Hook::Rings;
            self.sites[B].phone.told = offer;
            return self.input(B, call::CallInput::Placed { dial, legs: vec![LegId(1)] });
        }
        let dialling = OutgoingSetup {
            key: KEY,
            from: "5401".into(),
            from_name: "甲".into(),
            dialled: "5402".into(),
            emergency: false,
            max_forwards: 69,
            offer,
            channel: 11,
            answer_within_ms: ring_ms + 5 * S,
        };
        let end = AudioEndpoint::new(3, at("203.0.113.1:40000"), self.sites[A].path);
        match RemoteLeg::dial(self.now_ms, dialling, end) {
            Ok(far) => {
                self.sites[A].far = Some(far);
                self.input(A, call::CallInput::Placed { dial, legs: vec![LegId(1)] });
                self.far(A, RemoteLegInput::Begin);
            }
            Err(_) => {
                self.input(A, call::CallInput::NotPlaced { dial, why: NotPlaced::Unreachable });
            }
        }
    }

    fn phone_changes(&mut self, site: usize, sdp: String) {
        if self.sites[site].phone.stubborn {
            return self.hear(site, call::LegEvent::ReinviteRejected { code: 488 });
        }
        let offered = sdp::read(&sdp).unwrap().audio;
        let direction = Direction::Both.answering(offered.direction);
        self.sites[site].phone.told = sdp;
        let sdp = self.sites[site].phone.says(direction.name());
        self.hear(site, call::LegEvent::ReinviteAccepted { sdp });
    }

    fn far_says(&mut self, site: usize, output: RemoteLegOutput) {
        match output {
            RemoteLegOutput::Open { first } => self.open(first),
            RemoteLegOutput::Send(message) => {
                let Some(stream) = self.ends[site] else { return };
                let bytes = message.bytes().unwrap();
                if self.twice && site == A {
                    self.post(1 - site, stream, Post::Frame(bytes.clone()));
                }
                self.post(1 - site, stream, Post::Frame(bytes));
            }
            RemoteLegOutput::Cut => self.let_go(site),
            RemoteLegOutput::Notify(event) => {
                self.sites[site].told.push(event.clone());
                if self.sites[site].bridge.is_some() && !self.sites[site].over {
                    let heard = event.to_leg_event();
                    self.input(site, call::CallInput::of_remote(far_leg(site), heard));
                }
            }
            RemoteLegOutput::ConnectAudio { channel, telephone, towards } => {
                self.sites[site].joins.push((channel, telephone, towards));
            }
            RemoteLegOutput::Over => {
                self.let_go(site);
                self.sites[site].far = None;
            }
        }
    }

    fn post(&mut self, to: usize, stream: u32, post: Post) {
        let at_ms = self.now_ms + self.delay_ms;
        self.letters.push_back(Letter { at_ms, to, stream, post });
    }

    fn open(&mut self, first: IntersiteMessage) {
        self.let_go(A);
        self.opens += 1;
        self.streams += 1;
        let stream = self.streams;
        self.ends[A] = Some(stream);
        if self.reach {
            self.post(B, stream, Post::First(first.bytes().unwrap()));
            self.post(A, stream, Post::Opened);
        } else {
            self.post(A, stream, Post::NotOpened);
        }
    }

    fn let_go(&mut self, site: usize) {
        if let Some(stream) = self.ends[site].take() {
            self.post(1 - site, stream, Post::Lost);
        }
    }

    /// The stream breaks; what is on its way never comes.
    pub(super) fn breaks(&mut self) {
        self.letters.clear();
        for site in [A, B] {
            if self.ends[site].take().is_some() {
                self.far(site, RemoteLegInput::Lost);
            }
        }
    }

    fn arrives(&mut self, bytes: &[u8], stream: u32) {
        let first = IntersiteMessage::read(bytes).unwrap();
        if self.ends[B].is_some() {
            // An older stream: a newer takes its place.
            self.ends[B] = None;
        }
        let known = self.sites[B].far.is_some();
        match (&first.body, known) {
            (MessageBody::Setup(_) | MessageBody::Resume { .. }, true) => {
                self.ends[B] = Some(stream);
                self.far(B, RemoteLegInput::Resumed { expects: first.expects });
            }
            (MessageBody::Setup(setup), false) if !self.closed => {
                self.ends[B] = Some(stream);
                let end = AudioEndpoint::new(4, at("203.0.113.2:40000"), self.sites[B].path);
                let (far, offer) = RemoteLeg::called(self.now_ms, setup, 22, end).unwrap();
                self.sites[B].far = Some(far);
                self.far(B, RemoteLegInput::Begin);
                self.sites[B].bridge = Some(bridge(B, &offer, self.now_ms));
                (self.sites[B].over, self.sites[B].records) = (false, Vec::new());
                self.input(B, call::CallInput::Begin);
            }
            _ => {
                let answer = match first.body {
                    MessageBody::Setup(_) => RemoteLeg::refusal(503, "满 / full"),
                    _ => RemoteLeg::unknown_call(),
                };
                self.post(A, stream, Post::Frame(answer.bytes().unwrap()));
            }
        }
    }

    fn delivers(&mut self, letter: Letter) {
        let Letter { to, stream, post, .. } = letter;
        let current = self.ends[to] == Some(stream);
        match post {
            Post::First(bytes) => self.arrives(&bytes, stream),
            Post::Opened if current => self.far(to, RemoteLegInput::Opened),
            Post::NotOpened if current => {
                self.ends[to] = None;
                self.far(to, RemoteLegInput::NotOpened);
            }
            Post::Lost if current => {
                self.ends[to] = None;
                self.far(to, RemoteLegInput::Lost);
            }
            Post::Frame(bytes) if current => {
                self.far(to, RemoteLegInput::Frame(IntersiteMessage::read(&bytes).unwrap()));
            }
            Post::Opened | Post::NotOpened | Post::Lost | Post::Frame(_) => {}
        }
    }

    fn next_ms(&self) -> Option<u64> {
        let letters = self.letters.iter().map(|letter| letter.at_ms);
        let sites = self.sites.iter().flat_map(|site| {
            let bridge = site.bridge.as_ref().filter(|_| !site.over).and_then(Bridge::next_ms);
            [bridge, site.far.as_ref().and_then(RemoteLeg::next_ms)]
        });
        letters.chain(sites.flatten()).min()
    }

    pub(super) fn wait(&mut self, ms: u64) {
        let until_ms = self.now_ms + ms;
        let mut turns = 0;
        while let Some(next_ms) = self.next_ms().filter(|next_ms| *next_ms <= until_ms) {
            turns += 1;
            assert!(turns < 100_000, "it never rests: {self:?}");
            self.now_ms = self.now_ms.max(next_ms);
            if let Some(at) = self.letters.iter().position(|letter| letter.at_ms <= self.now_ms) {
                let letter = self.letters.remove(at).unwrap();
                self.delivers(letter);
                continue;
            }
            for site in [A, B] {
                self.far(site, RemoteLegInput::Tick);
                self.input(site, call::CallInput::Tick);
            }
        }
        self.now_ms = until_ms;
    }

    /// Nobody is left in the line, and nothing is left of the call.
    pub(super) fn is_over(&self) -> bool {
        self.sites.iter().all(|site| {
            site.phone.is_out() && site.far.is_none() && (site.over || site.bridge.is_none())
        })
    }
}
