//! What the device sends to the node: speech, keys, noise, squelch tails and echo, one frame every
//! 20 ms. A radio receives nothing while its transmitter is keyed.

use std::collections::VecDeque;
use std::net::SocketAddr;

use anyhow::{Context, Result, bail};
use serde_json::json;
use weir_fakes::sip::dice::Dice;
use weir_fakes::sip::g711;
use weir_fakes::sip::sdp::Offer;
use weir_fakes::syllables::Syllable;

use crate::noise::Noise;
use crate::{FRAME_SAMPLES, Log, Options, Receive};

/// In the order of their codes (RFC 4733 §3.2).
pub(crate) const KEYS: &str = "0123456789*#";
/// A key is down for four frames; its last packet is sent three times.
const KEY_FRAMES: u16 = 4;
/// The burst of noise when a receiver comes back after the transmitter: 140 ms.
const TAIL_FRAMES: u32 = 7;
const TAIL_RMS: f64 = 3_000.0;
/// An idle line is not digitally silent: -66 dBFS.
const IDLE_RMS: f64 = 16.0;
/// One way over the satellite is 300 ms, and a packet may be held for two frames more.
const SATELLITE_FRAMES: usize = 15;
const JITTER_FRAMES_MAX: u64 = 2;

enum Step {
    Syllable(usize),
    Key(char),
    Pause(u32),
    Mark(u64),
}

type Datagram = (Vec<u8>, SocketAddr);

struct ActiveKey {
    code: u8,
    timestamp: u32,
    frames: u16,
}

/// Produces the sound that a device sends to the node, one frame every 20 ms.
pub(crate) struct Uplink {
    log: Log,
    voice: u8,
    receive: Receive,
    is_satellite: bool,
    random: Dice,
    noise: Noise,
    /// With short-wave noise: whether it whistles.
    short_wave: Option<bool>,
    script: VecDeque<Step>,
    speech: VecDeque<i16>,
    echo: VecDeque<i16>,
    tail_frames: u32,
    is_receiving: bool,
    keys: VecDeque<char>,
    key: Option<ActiveKey>,
    ssrc: u32,
    sequence: u16,
    timestamp: u32,
    has_paused: bool,
    frames: u64,
    /// Each with the frame at which it arrives.
    in_flight: VecDeque<(u64, Datagram)>,
}

impl Uplink {
    pub(crate) fn new(options: &Options, log: &Log) -> Self {
        let mut random = Dice::new(3, &options.number);
        Self {
            log: log.clone(),
            voice: options.voice,
            receive: options.receive,
            is_satellite: options.satellite,
            noise: Noise::new(&options.number),
            short_wave: None,
            script: VecDeque::new(),
            speech: VecDeque::new(),
            echo: VecDeque::new(),
            tail_frames: 0,
            is_receiving: false,
            keys: VecDeque::new(),
            key: None,
            ssrc: random.number(),
            sequence: random.number() as u16,
            timestamp: random.number(),
            has_paused: true,
            frames: 0,
            in_flight: VecDeque::new(),
            random,
        }
    }

    pub(crate) fn command(&mut self, command: &str, value: &str) -> Result<()> {
        match (command, value) {
            ("say", count) => self.script.extend((0..count.parse()?).map(Step::Syllable)),
            ("key", key) => self.script.push_back(Step::Key(key.chars().next().context("no key")?)),
            ("pause", ms) => self.script.push_back(Step::Pause(ms.parse::<u32>()? / 20)),
            ("mark", number) => self.script.push_back(Step::Mark(number.parse()?)),
            ("stop", _) => self.script.clear(),
            ("noise", "on" | "whistle") => self.short_wave = Some(value == "whistle"),
            ("noise", "off") => self.short_wave = None,
            _ => bail!("there is no command {command} {value}"),
        }
        Ok(())
    }

    /// What a satellite telephone plays comes back 12 dB quieter. The way back is in `in_flight`.
    pub(crate) fn echo(&mut self, played: &[i16]) {
        if self.is_satellite && !played.is_empty() {
            if self.echo.is_empty() {
                self.echo.resize(SATELLITE_FRAMES * FRAME_SAMPLES, 0);
            }
            self.echo.extend(played.iter().map(|sample| sample / 4));
        }
    }

    pub(crate) fn squelch_tail(&mut self) {
        self.tail_frames = TAIL_FRAMES;
    }

    /// Takes steps until one fills this frame. A key does not: speech may begin with it.
    fn advance(&mut self) {
        while self.speech.is_empty() {
            match self.script.pop_front() {
                Some(Step::Syllable(index)) => {
                    self.speech.extend(Syllable::nth(self.voice, index).samples());
                }
                Some(Step::Key(key)) => self.keys.push_back(key),
                Some(Step::Mark(number)) => self.log.note_with("mark", json!({ "mark": number })),
                Some(Step::Pause(0)) => {}
                Some(Step::Pause(frames)) => {
                    return self.script.push_front(Step::Pause(frames - 1));
                }
                None => return,
            }
        }
    }

    /// The next frame, and whether a signal is received in it.
    fn frame(&mut self, is_deaf: bool) -> (Vec<i16>, bool) {
        self.advance();
        let (speaks, has_tail) = (!self.speech.is_empty(), self.tail_frames > 0);
        self.tail_frames = self.tail_frames.saturating_sub(1);
        let sample = |_| {
            let speech = f64::from(self.speech.pop_front().unwrap_or(0));
            let echo = f64::from(self.echo.pop_front().unwrap_or(0));
            let noise = match self.short_wave {
                Some(whistles) => self.noise.short_wave(whistles, speaks),
                None => self.noise.hiss() * if has_tail { TAIL_RMS } else { IDLE_RMS },
            };
            if is_deaf { 0 } else { (speech + echo + noise) as i16 }
        };
        let samples = (0..FRAME_SAMPLES).map(sample).collect();
        (samples, !is_deaf && (speaks || has_tail || self.short_wave.is_some()))
    }

    /// The datagrams of these 20 ms.
    pub(crate) fn tick(&mut self, peer: Option<&Offer>, is_deaf: bool) -> Vec<Datagram> {
        let (samples, is_receiving) = self.frame(is_deaf);
        if std::mem::replace(&mut self.is_receiving, is_receiving) != is_receiving
            && self.receive == Receive::Squelch
        {
            self.keys.push_back(if is_receiving { '*' } else { '#' });
        }
        let is_continuous = matches!(self.receive, Receive::Continuous | Receive::Squelch);
        let mut has_audio = false;
        if let Some(peer) = peer.filter(|peer| peer.receives) {
            // A key takes the place of audio, unless that would cut speech.
            let has_key = self.send_key(peer);
            has_audio = is_receiving || (is_continuous && !has_key);
            if has_audio {
                let payload = g711::encode(peer.codec, &samples).unwrap_or_default();
                self.send(peer, peer.payload_type, self.has_paused, self.timestamp, &payload);
            }
        }
        self.has_paused = !has_audio;
        if has_audio || self.key.is_some() || self.receive != Receive::RtpFrozen {
            self.timestamp = self.timestamp.wrapping_add(FRAME_SAMPLES as u32);
        }
        let arrived = self.in_flight.iter().take_while(|(at, _)| *at <= self.frames).count();
        self.frames += 1;
        self.in_flight.drain(..arrived).map(|(_, datagram)| datagram).collect()
    }

    /// Whether a key is down.
    fn send_key(&mut self, peer: &Offer) -> bool {
        if self.key.is_none()
            && let Some(key) = self.keys.pop_front()
        {
            self.log.note_with("key-sent", json!({ "key": key }));
            let timestamp = self.timestamp;
            self.key =
                KEYS.find(key).map(|code| ActiveKey { code: code as u8, timestamp, frames: 0 });
        }
        let (Some(mut key), Some(payload_type)) = (self.key.take(), peer.event) else {
            return false;
        };
        key.frames += 1;
        let is_end = key.frames == KEY_FRAMES;
        let [high, low] = (key.frames * FRAME_SAMPLES as u16).to_be_bytes();
        let payload = [key.code, u8::from(is_end) << 7 | 10, high, low];
        for _ in 0..if is_end { 3 } else { 1 } {
            self.send(peer, payload_type, key.frames == 1, key.timestamp, &payload);
        }
        self.key = Some(key).filter(|_| !is_end);
        true
    }

    fn send(&mut self, peer: &Offer, kind: u8, marker: bool, timestamp: u32, payload: &[u8]) {
        self.sequence = self.sequence.wrapping_add(1);
        let mut bytes = vec![0x80, kind | u8::from(marker) << 7];
        bytes.extend(self.sequence.to_be_bytes());
        bytes.extend(timestamp.to_be_bytes());
        bytes.extend(self.ssrc.to_be_bytes());
        bytes.extend(payload);
        let delay = match self.is_satellite {
            true => SATELLITE_FRAMES as u64 + self.random.between(0..=JITTER_FRAMES_MAX),
            false => 0,
        };
        self.in_flight.push_back((self.frames + delay, (bytes, peer.source)));
    }
}
