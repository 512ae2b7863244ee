//! What telephones say and hear, without a telephone: G.711 frames at their times,
//! packets counted, what is missing behind a fixed buffer, and clicks whose way from
//! mouth to ear is measured by what is in them, not by headers. One thread for all. It
//! shares no code with Weir, and it refuses to wait for a packet that does not come.

use std::collections::HashMap;
use std::net::{Ipv4Addr, SocketAddr, SocketAddrV4, UdpSocket};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use weir_media::codec::libopus::{Frames, OpusEncoder, OpusPacket};

pub const FRAME: usize = 160;
/// Frames go out spread over as many milliseconds as one lasts.
const SLICES: usize = 20;
/// Between the first packet's coming and its being played: the fixed buffer of a
/// plain desk telephone.
pub const BUFFER: Duration = Duration::from_millis(40);
const FRAME_TIME: Duration = Duration::from_millis(20);
const FRAME_MS: u64 = 20;
const FRAME_SAMPLES: u32 = 160;
/// Whoever listens closely looks every so many milliseconds.
const CLOSELY: usize = 4;
/// Behind its place by more than that, a frame is missing.
const TOO_LATE: Duration = Duration::from_millis(60);
/// Later than that, this thread was held up.
const HELD: Duration = Duration::from_millis(20);
const SAMPLE: Duration = Duration::from_micros(125);
const SILENCE: u8 = 0xd5;
/// How a click begins; its number follows.
const CLICK: [u8; 2] = [0x2a, 0xaa];
const CLICK_BYTES: usize = 6;
/// A click a second, in this frame of fifty.
const CLICK_FRAME: u64 = 7;
const PCMA: u8 = 8;
pub(super) const OPUS: u8 = 111;
const HEAD: usize = 12;
/// Ten seconds.
const RECEIVED_MAX: usize = 80_000;

/// One telephone's sound.
#[derive(Debug)]
pub struct Post {
    pub at: SocketAddr,
    rtp: UdpSocket,
    /// Held, so that reports find a port; not read.
    _rtcp: UdpSocket,
    aim: Mutex<Option<SocketAddr>>,
    sent: AtomicU64,
    heard: AtomicU64,
    /// How many of the G.711 packets heard were not silent.
    voiced: AtomicU64,
    /// A stream begins.
    fresh: AtomicBool,
    longest_gap_ms: AtomicU64,
    /// What it says over and over, if it speaks Opus and nothing else.
    opus: Vec<Vec<u8>>,
    /// What it plays instead of speech, in Hz.
    tone_hz: Option<u32>,
    /// With a tone: the A-law that came last.
    received: Mutex<Vec<u8>>,
}

impl Post {
    /// # Errors
    /// When the ports are taken.
    pub fn new(ip: Ipv4Addr, port: u16) -> Result<Self> {
        let rtp = UdpSocket::bind((ip, port)).with_context(|| format!("{ip}:{port}"))?;
        rtp.set_nonblocking(true)?;
        let rtcp = UdpSocket::bind((ip, port + 1))?;
        let at = SocketAddr::V4(SocketAddrV4::new(ip, port));
        let (sent, heard) = (AtomicU64::new(0), AtomicU64::new(0));
        let (fresh, longest_gap_ms) = (AtomicBool::new(true), AtomicU64::new(0));
        let aim = Mutex::new(None);
        let (opus, tone_hz, received, voiced) = Default::default();
        Ok(Self {
            at,
            rtp,
            _rtcp: rtcp,
            aim,
            sent,
            heard,
            voiced,
            fresh,
            longest_gap_ms,
            opus,
            tone_hz,
            received,
        })
    }

    /// It plays a tone, and keeps what it hears.
    #[must_use]
    pub fn with_tone(self, hz: u32) -> Self {
        Self { tone_hz: Some(hz), ..self }
    }

    /// The samples that came since this was asked last, at 8 kHz.
    pub fn take_received(&self) -> Vec<i16> {
        let mut received = self.received.lock().unwrap_or_else(PoisonError::into_inner);
        received.drain(..).map(from_a_law).collect()
    }

    /// # Errors
    /// When libopus fails.
    pub fn with_opus_only(self) -> Result<Self> {
        let mut encoder = OpusEncoder::new(Frames::Ms20, 24_000, false)?;
        let encode = |frame: u32| {
            // At 16 kHz.
            let samples = (frame * 320..).take(2 * FRAME).map(|at| sample(at / 2) as i16);
            match encoder.encode(&samples.collect::<Vec<_>>())? {
                OpusPacket::Silence => anyhow::bail!("it is taken for silence"),
                OpusPacket::Sound(packet) => Ok(packet),
            }
        };
        Ok(Self { opus: (0..50).map(encode).collect::<Result<_>>()?, ..self })
    }

    pub(super) fn speaks_opus(&self) -> bool {
        !self.opus.is_empty()
    }

    /// It speaks to there from now on.
    pub fn aim(&self, to: Option<SocketAddr>) {
        self.fresh.store(true, Ordering::Relaxed);
        *self.aim.lock().unwrap_or_else(PoisonError::into_inner) = to;
    }

    /// What it sent and heard so far.
    pub fn count(&self) -> Count {
        let of = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        Count { sent: of(&self.sent), heard: of(&self.heard) }
    }

    /// How many of the packets that it heard so far were not silent.
    pub fn voiced(&self) -> u64 {
        self.voiced.load(Ordering::Relaxed)
    }

    /// The longest stretch of sound that never came or came too late, since this was
    /// asked last. Only of posts that listen closely.
    pub fn longest_gap_ms(&self) -> u64 {
        self.longest_gap_ms.swap(0, Ordering::Relaxed)
    }

    /// Where it speaks to.
    pub fn aimed(&self) -> Option<SocketAddr> {
        *self.aim.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// What all sent and heard so far.
#[derive(Debug, Clone, Copy, Default)]
pub struct Count {
    pub sent: u64,
    pub heard: u64,
}

impl Count {
    pub fn since(self, before: Self) -> Self {
        Self { sent: self.sent - before.sent, heard: self.heard - before.heard }
    }
}

/// Clicks that came, and those that came too late for their place in the buffer.
#[derive(Debug, Clone, Default)]
pub struct Clicks {
    pub sent: u64,
    pub late: u64,
    pub delays_ms: Vec<f64>,
}

/// Sends and receives the RTP of all load telephones on one thread, and measures loss and delay.
pub struct Sound {
    posts: Vec<Arc<Post>>,
    stop: Arc<AtomicBool>,
    clicks: Arc<Mutex<Clicks>>,
    held_ms: Arc<AtomicU64>,
    thread: Option<JoinHandle<()>>,
}

impl Sound {
    /// Starts the thread. The first `clicking` telephones click in silence, each once
    /// a second; the others speak.
    ///
    /// # Errors
    /// When there is no thread to be had.
    pub fn start(posts: Vec<Arc<Post>>, clicking: usize) -> Result<Self> {
        Self::begin(posts, clicking, false)
    }

    /// As [`Self::start`], all speaking and listening closely, for gaps.
    ///
    /// # Errors
    /// When there is no thread to be had.
    pub fn listening(posts: Vec<Arc<Post>>) -> Result<Self> {
        Self::begin(posts, 0, true)
    }

    fn begin(posts: Vec<Arc<Post>>, clicking: usize, closely: bool) -> Result<Self> {
        let (stop, clicks): (Arc<AtomicBool>, Arc<Mutex<Clicks>>) = Default::default();
        let held_ms = Arc::<AtomicU64>::default();
        let held = held_ms.clone();
        let all = Voices { closely, held, ..Voices::new(posts.clone(), clicking, clicks.clone()) };
        let ended = stop.clone();
        let thread = std::thread::Builder::new().name("sound".into());
        let thread = Some(thread.spawn(move || all.run(&ended))?);
        Ok(Self { posts, stop, clicks, held_ms, thread })
    }

    /// For how long this machine kept the thread from its work, beyond what a gap
    /// allows: what came late meanwhile was not judged.
    pub fn held_ms(&self) -> u64 {
        self.held_ms.load(Ordering::Relaxed)
    }

    pub fn count(&self) -> Count {
        let of = |which: fn(&Post) -> &AtomicU64| {
            self.posts.iter().map(|post| which(post).load(Ordering::Relaxed)).sum()
        };
        Count { sent: of(|post| &post.sent), heard: of(|post| &post.heard) }
    }

    /// The clicks since this was asked last.
    pub fn clicks(&self) -> Clicks {
        std::mem::take(&mut *self.clicks.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

impl Drop for Sound {
    fn drop(&mut self) {
        self.stop.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            // It has said what it had to say.
            let _ = thread.join();
        }
    }
}

/// How the playing of a stream began.
#[derive(Debug, Clone, Copy)]
struct Playing {
    arrived: Duration,
    timestamp: u32,
}

struct Voice {
    post: Arc<Post>,
    frames: u64,
    playing: Option<Playing>,
    /// Behind the buffer of a listener who minds gaps: how it began, and what was
    /// played last.
    played: Option<(Playing, u32)>,
}

/// What the thread has.
struct Voices {
    all: Vec<Voice>,
    clicking: usize,
    speech: Vec<[u8; FRAME]>,
    captured: HashMap<u32, Duration>,
    clicks: Arc<Mutex<Clicks>>,
    began: Instant,
    closely: bool,
    held: Arc<AtomicU64>,
    /// Until then what comes late may be our own fault.
    blind: Duration,
}

impl Voices {
    fn new(posts: Vec<Arc<Post>>, clicking: usize, clicks: Arc<Mutex<Clicks>>) -> Self {
        let voice = |post| Voice { post, frames: 0, playing: None, played: None };
        let all = posts.into_iter().map(voice).collect();
        let (speech, captured) = (speech(), HashMap::new());
        let (closely, held, blind) = (false, Arc::default(), Duration::ZERO);
        let began = Instant::now();
        Self { all, clicking, speech, captured, clicks, began, closely, held, blind }
    }

    fn run(mut self, stop: &AtomicBool) {
        let mut tick: u64 = 0;
        while !stop.load(Ordering::Relaxed) {
            let due = Duration::from_millis(tick);
            if let Some(wait) = due.checked_sub(self.began.elapsed()) {
                std::thread::park_timeout(wait);
            }
            self.was_held(due);
            let slice = usize::try_from(tick).unwrap_or(0) % SLICES;
            for nth in 0..self.all.len() {
                let turn = nth % SLICES == slice;
                let closely = self.closely && nth % CLOSELY == slice % CLOSELY;
                if turn || closely || nth < self.clicking {
                    self.listen(nth);
                }
                if turn {
                    self.speak(nth, due);
                }
            }
            tick += 1;
        }
    }

    fn was_held(&mut self, due: Duration) {
        let now = self.began.elapsed();
        let late = now.saturating_sub(due);
        if late > HELD {
            if now > self.blind {
                let ms = u64::try_from(late.as_millis()).unwrap_or(u64::MAX);
                self.held.fetch_add(ms, Ordering::Relaxed);
            }
            self.blind = now + late + TOO_LATE;
        }
    }

    fn speak(&mut self, nth: usize, due: Duration) {
        let Some(to) = self.all[nth].post.aimed() else { return };
        let frame = self.all[nth].frames;
        let number = u32::try_from(frame).unwrap_or(0);
        let mut packet = [SILENCE; HEAD + FRAME];
        packet[..4].copy_from_slice(&[0x80, PCMA, 0, 0]);
        packet[2..4].copy_from_slice(&number.to_be_bytes()[2..]);
        packet[4..8].copy_from_slice(&number.wrapping_mul(160).to_be_bytes());
        packet[8..12].copy_from_slice(&u32::try_from(nth).unwrap_or(0).to_be_bytes());
        if let Some(hz) = self.all[nth].post.tone_hz {
            for (byte, at) in packet[HEAD..].iter_mut().zip(number % 50 * FRAME_SAMPLES..) {
                let angle = std::f64::consts::TAU * f64::from(hz) * f64::from(at) / 8_000.0;
                *byte = a_law(8_000.0 * angle.sin());
            }
        } else if nth >= self.clicking {
            let which = usize::try_from(frame).unwrap_or(0) + nth;
            packet[HEAD..].copy_from_slice(&self.speech[which % self.speech.len()]);
        } else if frame % 50 == CLICK_FRAME {
            self.click(nth, frame / 50, due, &mut packet[HEAD..]);
        }
        let voice = &mut self.all[nth];
        voice.frames += 1;
        let mut length = packet.len();
        if voice.post.speaks_opus() {
            let sound = &voice.post.opus[number as usize % voice.post.opus.len()];
            (packet[1], length) = (OPUS, HEAD + sound.len());
            packet[4..8].copy_from_slice(&number.wrapping_mul(960).to_be_bytes());
            packet[HEAD..length].copy_from_slice(sound);
        }
        if voice.post.rtp.send_to(&packet[..length], to).is_ok() {
            voice.post.sent.fetch_add(1, Ordering::Relaxed);
        }
    }

    /// The microphone hears it somewhere within the frame that is sent at `due`.
    fn click(&mut self, nth: usize, second: u64, due: Duration, frame: &mut [u8]) {
        let second = u32::try_from(second & 0xffff).unwrap_or(0);
        let id = u32::try_from(nth).unwrap_or(0) << 16 | second;
        let at = usize::try_from(id.wrapping_mul(2_654_435_761) >> 8).unwrap_or(0);
        let at = at % (FRAME - CLICK_BYTES);
        frame[at..at + 2].copy_from_slice(&CLICK);
        frame[at + 2..at + CLICK_BYTES].copy_from_slice(&id.to_be_bytes());
        let samples = u32::try_from(at).unwrap_or(0);
        self.captured.insert(id, (due + SAMPLE * samples).saturating_sub(FRAME_TIME));
        self.clicks.lock().unwrap_or_else(PoisonError::into_inner).sent += 1;
    }

    fn listen(&mut self, nth: usize) {
        let mut packet = [0; 1_500];
        while let Ok(length) = self.all[nth].post.rtp.recv(&mut packet) {
            let arrived = self.began.elapsed();
            let Some(sound) = packet.get(HEAD..length) else { continue };
            // A generator of comfort noise is no voice.
            if packet[1] & 0x7f != if self.all[nth].post.speaks_opus() { OPUS } else { PCMA } {
                continue;
            }
            self.all[nth].post.heard.fetch_add(1, Ordering::Relaxed);
            // Every 16th sample is enough to tell, and keeps this thread light.
            let is_voiced = sound.iter().step_by(16).any(|code| from_a_law(*code).abs() > 1_000);
            self.all[nth].post.voiced.fetch_add(is_voiced.into(), Ordering::Relaxed);
            if self.all[nth].post.tone_hz.is_some() {
                let received = &self.all[nth].post.received;
                let mut received = received.lock().unwrap_or_else(PoisonError::into_inner);
                let room = RECEIVED_MAX.saturating_sub(received.len());
                received.extend(sound.iter().take(room));
            }
            let timestamp = u32::from_be_bytes([packet[4], packet[5], packet[6], packet[7]]);
            let begun = Playing { arrived, timestamp };
            if self.closely {
                self.all[nth].play(begun, arrived <= self.blind);
            }
            if nth >= self.clicking {
                continue;
            }
            let playing = *self.all[nth].playing.get_or_insert(begun);
            if let Some(at) = sound.iter().position(|sample| *sample != SILENCE) {
                self.heard_click(playing, begun, at, &sound[at..]);
            }
        }
    }

    fn heard_click(&mut self, playing: Playing, now: Playing, at: usize, sound: &[u8]) {
        let Some([a, b, id @ ..]) = sound.first_chunk::<CLICK_BYTES>() else { return };
        let Some(captured) = self.captured.remove(&u32::from_be_bytes(*id)) else { return };
        if [*a, *b] != CLICK {
            return;
        }
        let samples = now.timestamp.wrapping_sub(playing.timestamp);
        let samples = samples.saturating_add(u32::try_from(at).unwrap_or(0));
        let played = playing.arrived + BUFFER + SAMPLE * samples;
        let mut clicks = self.clicks.lock().unwrap_or_else(PoisonError::into_inner);
        if played < now.arrived {
            clicks.late += 1;
        } else {
            clicks.delays_ms.push(played.saturating_sub(captured).as_secs_f64() * 1_000.0);
        }
    }
}

impl Voice {
    /// Plays a frame, or leaves it out because its turn is over. A frame that came late
    /// while this thread was held up is played all the same.
    fn play(&mut self, now: Playing, blind: bool) {
        if self.post.fresh.swap(false, Ordering::Relaxed) {
            self.played = None;
        }
        let Some((first, last)) = self.played else {
            self.played = Some((now, now.timestamp));
            return;
        };
        let ahead = now.timestamp.wrapping_sub(last);
        // Over again, or out of turn.
        if ahead == 0 || ahead > u32::MAX / 2 {
            return;
        }
        let due = first.arrived + SAMPLE * now.timestamp.wrapping_sub(first.timestamp);
        if now.arrived > due + TOO_LATE && !blind {
            return;
        }
        let missing = u64::from(ahead / FRAME_SAMPLES).saturating_sub(1) * FRAME_MS;
        self.post.longest_gap_ms.fetch_max(missing, Ordering::Relaxed);
        let first = if now.arrived < due { now } else { first };
        self.played = Some((first, now.timestamp));
    }
}

/// A second of something like speech, without a pause, in A-law.
fn speech() -> Vec<[u8; FRAME]> {
    let mut frames = Vec::new();
    for frame in 0..50_u32 {
        let mut bytes = [0; FRAME];
        for (byte, at) in bytes.iter_mut().zip(frame * 160..) {
            *byte = a_law(sample(at));
        }
        frames.push(bytes);
    }
    frames
}

/// ITU-T G.711, of a sample of 16 bits.
fn a_law(sample: f64) -> u8 {
    let magnitude = (sample.abs() / 8.0).min(4_095.0) as u16;
    let segment = (16 - magnitude.leading_zeros()).saturating_sub(5);
    let low = if segment < 2 { magnitude >> 1 } else { magnitude >> segment };
    let code = u8::try_from(segment << 4).unwrap_or(0) | u8::try_from(low & 15).unwrap_or(0);
    let sign = if sample < 0.0 { 0 } else { 0x80 };
    (code | sign) ^ 0x55
}

fn from_a_law(code: u8) -> i16 {
    let word = i16::from(code ^ 0x55);
    let (segment, step) = ((word >> 4) & 7, word & 15);
    let size = if segment == 0 { step * 16 + 8 } else { (step * 16 + 0x108) << (segment - 1) };
    if word & 0x80 == 0 { -size } else { size }
}

/// One sample of a voice-like signal at 8 kHz.
fn sample(at: u32) -> f64 {
    let t = f64::from(at) / 8_000.0;
    let pitch = 130.0 + 30.0 * (t * std::f64::consts::TAU).sin();
    let loud = 0.15 + 0.85 * (t * 3.0 * std::f64::consts::TAU).sin().abs();
    let voice = (1..12_u32).map(|k| {
        let hz = pitch * f64::from(k);
        let formant = 1.0 / (1.0 + ((hz - 600.0) / 400.0).powi(2));
        formant * (std::f64::consts::TAU * hz * t).sin()
    });
    voice.sum::<f64>() * loud * 3_000.0
}
